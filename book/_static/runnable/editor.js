// A code editor: a transparent textarea lies over the highlighted code, so that selection, undo and screen readers are the browser's.
(() => {
  "use strict";

  const INDENT = "    ";
  const ENDS_BLOCK = /^\s*(return|raise|break|continue|pass)\b/;
  const OPENS_BLOCK = /[:(\[{]\s*(#.*)?$/;
  // By the class names of Pygments, which colours the code until it is edited. The first pattern that matches wins.
  const TOKENS = {
    c1: /#.*/,
    s2: /(?:\b[rbfRBF]{1,2})?(?:"""[^]*?(?:"""|$)|'''[^]*?(?:'''|$)|"(?:\\.|[^"\\\n])*"?|'(?:\\.|[^'\\\n])*'?)/,
    nf: /\b(?:def|class) +\w+/,
    k: /\b(?:as|assert|break|continue|del|elif|else|except|finally|for|from|global|if|import|lambda|nonlocal|pass|raise|return|try|while|with|yield)\b/,
    kc: /\b(?:True|False|None)\b/,
    ow: /\b(?:and|in|is|not|or)\b/,
    nb: /\b(?:abs|all|any|bool|dict|enumerate|float|int|len|list|max|min|print|range|round|set|sorted|str|sum|tuple|zip)\b/,
    mi: /\b\d[\d_]*\.?\d*(?:e[-+]?\d+)?/,
    o: /\.\w*|[-+*\/%@<>=!&|^~]+/,
  };
  const TOKEN = new RegExp(Object.entries(TOKENS).map(([name, pattern]) => `(?<${name}>${pattern.source})`).join("|"), "g");

  function create(tag, className, text = "") {
    return Object.assign(document.createElement(tag), { className, textContent: text });
  }

  function colourToken(match) {
    const text = match[0];
    const name = Object.keys(TOKENS).find(name => match.groups[name] !== undefined);
    if (name === "nf") return [create("span", "k", text.split(" ")[0]), create("span", name, text.slice(text.indexOf(" ")))];
    if (text.startsWith(".")) return [create("span", name, "."), text.slice(1)]; // x.max is no built-in function
    return [create("span", name, text)];
  }

  function highlight(source) {
    const parts = document.createDocumentFragment();
    let end = 0;
    for (const match of source.matchAll(TOKEN)) {
      parts.append(source.slice(end, match.index), ...colourToken(match));
      end = match.index + match[0].length;
    }
    parts.append(`${source.slice(end)}\n`);
    return parts;
  }

  class Editor {
    constructor(pre, { label, onChange, onRun }) {
      this.original = pre.textContent.replace(/\n$/, "");
      this.originalNodes = [...pre.childNodes];
      this.code = create("span", "dq-editor-code");
      this.code.setAttribute("aria-hidden", "true");
      this.input = create("textarea", "");
      const attributes = { "aria-label": label, autocapitalize: "off", autocomplete: "off", autocorrect: "off", spellcheck: "false", tabindex: "0" };
      for (const [name, value] of Object.entries(attributes)) this.input.setAttribute(name, value);
      const sheet = create("span", "dq-editor");
      sheet.append(this.code, this.input);
      pre.replaceChildren(sheet);
      this.value = this.original;
      this.onRun = onRun;
      this.tabLeaves = true;
      this.input.addEventListener("input", () => {
        this.tabLeaves = false;
        this.paint();
        onChange();
      });
      this.input.addEventListener("keydown", event => this.handleKey(event));
      // A reader who only tabs through the page is not caught: Tab indents once the caret has been placed.
      this.input.addEventListener("pointerdown", () => (this.tabLeaves = false));
      this.input.addEventListener("blur", () => (this.tabLeaves = true));
      this.input.addEventListener("scroll", () => this.input.scrollTo(0, 0)); // the two layers must not shift apart
    }

    get value() {
      return this.input.value;
    }

    set value(source) {
      this.input.value = source;
      this.paint();
    }

    get isEdited() {
      return this.value !== this.original;
    }

    paint() {
      this.code.replaceChildren(...(this.isEdited ? [highlight(this.value)] : this.originalNodes));
    }

    handleKey(event) {
      if (event.isComposing || ["Shift", "Control", "Alt", "Meta"].includes(event.key)) return;
      const hasCommandKey = event.ctrlKey || event.metaKey || event.altKey;
      if (event.key === "Tab" && (this.tabLeaves || hasCommandKey)) return;
      this.tabLeaves = event.key === "Escape";
      if (event.key === "Enter" && (hasCommandKey || event.shiftKey)) this.onRun();
      else if (event.key === "Enter") this.breakLine();
      else if (event.key === "Tab") this.indent(event.shiftKey);
      else if (event.key === "Backspace" && !hasCommandKey && this.followsIndentation()) this.deleteIndent();
      else return;
      event.preventDefault();
    }

    // The text between the start of the line and the caret.
    get lineStart() {
      return this.value.slice(0, this.input.selectionStart).split("\n").pop();
    }

    followsIndentation() {
      return this.input.selectionStart === this.input.selectionEnd && /^ +$/.test(this.lineStart);
    }

    deleteIndent() {
      const caret = this.input.selectionStart;
      this.replace(caret - (this.lineStart.length % INDENT.length || INDENT.length), caret, "");
    }

    breakLine() {
      const line = this.lineStart;
      let indentation = line.match(/^ */)[0];
      if (OPENS_BLOCK.test(line) && !line.trim().startsWith("#")) indentation += INDENT;
      else if (ENDS_BLOCK.test(line)) indentation = indentation.slice(INDENT.length);
      this.replace(this.input.selectionStart, this.input.selectionEnd, `\n${indentation}`);
      this.input.closest("pre").scrollLeft = 0; // on a narrow screen the caret would be out of sight
    }

    indent(isOutwards) {
      const { selectionStart: start, selectionEnd: end } = this.input;
      if (start === end && !isOutwards) return this.replace(start, end, INDENT.slice(this.lineStart.length % INDENT.length));
      const first = start - this.lineStart.length;
      const last = `${this.value}\n`.indexOf("\n", Math.max(start, end - 1));
      const lines = this.value.slice(first, last);
      const shifted = isOutwards ? lines.replace(/^ {1,4}/gm, "") : lines.replace(/^(?=.)/gm, INDENT);
      if (shifted === lines) return;
      this.replace(first, last, shifted);
      const caret = Math.max(first, start + shifted.length - lines.length);
      if (start === end) this.input.setSelectionRange(caret, caret);
      else this.input.setSelectionRange(first, first + shifted.length);
    }

    replace(start, end, text) {
      this.input.setSelectionRange(start, end);
      // execCommand is deprecated, but nothing else keeps the browser's undo history.
      if (document.execCommand(text ? "insertText" : "delete", false, text)) return;
      this.input.setRangeText(text, start, end, "end");
      this.input.dispatchEvent(new Event("input"));
    }
  }

  Object.assign(dqRunnable, { Editor, create });
})();
