-- A Pandoc filter that keeps the exercises of a reader's notebook, with the code that students complete:
--
--     pandoc local-steps.ipynb --lua-filter book/exercises.lua -o exercises.tex
--
-- With `-M solutions` it keeps their hints and solutions too. It goes by the headings that dqlab/_book/markdown.py writes.

local ENVIRONMENTS = { equation = true, align = true, gather = true, multline = true }
local SYMBOLS = { ["−"] = "-", ["⁺"] = "^+", ["ε"] = "\\varepsilon" } -- the book's text has them, and pdflatex does not

-- The blocks of all cells, without outputs and without folded code, such as the test of an exercise.
local function list_blocks(cells)
  local blocks = pandoc.List()
  for _, cell in ipairs(cells) do
    if cell.classes:includes("markdown") then
      blocks:extend(cell.content)
    elseif cell.classes:includes("code") and not cell.content[1].text:find("^# @title") then
      blocks:insert(cell.content[1])
    end
  end
  return blocks
end

local function keep_exercises(notebook)
  local kept = pandoc.List()
  local is_in_exercise = false
  local is_kept = false
  local is_in_hint = false
  for _, block in ipairs(list_blocks(notebook.blocks)) do
    local title = block.t == "Header" and pandoc.utils.stringify(block)
    local ends_hint = is_in_hint and title == "Continued" -- this heading only closes a fold; the exercise goes on
    if ends_hint then
      is_in_hint = false
      is_kept = true
    elseif title then
      is_in_hint = is_in_exercise and title:find("^Hint")
      local is_exercise = title:find("^Exercise %d")
      local is_answer = is_in_exercise and (title:find("^Hint") or title:find("^Solution"))
      is_in_exercise = is_exercise or is_answer
      is_kept = is_exercise or (is_answer and notebook.meta.solutions)
      block.level = is_exercise and 2 or 3
    end
    if is_kept and not ends_hint then
      kept:insert(block)
    end
  end
  if #kept == 0 then
    error("This notebook has no exercises. Take a chapter from its page's download button, or from the copies of `make lab`.", 0)
  end
  return pandoc.Pandoc(kept, notebook.meta)
end

-- A notebook's links into the book are relative, and would lead nowhere.
local function unlink(link)
  if not link.target:find("^https?://") then
    return link.content
  end
end

-- Notebooks have these environments within $$, and LaTeX rejects them within \[ \].
local function unwrap_environment(formula)
  if FORMAT == "latex" and ENVIRONMENTS[formula.text:match("^\\begin{(%a+)")] then
    return pandoc.RawInline("latex", formula.text)
  end
end

local function typeset_symbols(word)
  for symbol, tex in pairs(SYMBOLS) do
    local before, after = word.text:match("^(.-)" .. symbol .. "(.*)$")
    if before then
      local parts = pandoc.Span({ pandoc.Str(before), pandoc.Math("InlineMath", tex), pandoc.Str(after) })
      return pandoc.walk_inline(parts, { Str = typeset_symbols }).content
    end
  end
end

return { { Pandoc = keep_exercises }, { Link = unlink, Math = unwrap_environment, Str = typeset_symbols } }
