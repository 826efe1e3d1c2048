// In a lab: which of its code the reader has edited, and the change that its third question asks for.
(() => {
  "use strict";

  const { create, createButton } = dqRunnable;
  const DEFINITION = /^(?:def|class) (\w+)|^([\w, ]+?) *=(?!=)/;
  const count = (text, part) => text.split(part).length - 1;
  const substitute = (text, before, after) => text.split(before).join(after);

  // The unindented statements, each with its body. Comments and closing brackets start none.
  function splitStatements(source) {
    return source.split(/\n(?=[^\s#)\]}])/).map(statement => statement.trim());
  }

  function listNames(statements) {
    const definitions = statements.map(statement => statement.match(DEFINITION)).filter(Boolean);
    return [...new Set(definitions.map(([, name, variables]) => name ?? variables))];
  }

  // The functions and variables that differ from the book's, as a button that leads to their cell.
  function linkEdit(cell, source) {
    const before = splitStatements(cell.editor.original);
    const after = splitStatements(source);
    const changed = [...before, ...after].filter(statement => before.includes(statement) !== after.includes(statement));
    const unnamed = cell.lab ? "the lab's code" : "an example";
    const link = createButton(listNames(changed).join(", ") || unnamed, () => cell.reveal());
    link.className = "dq-lab-link";
    return link;
  }

  // One line of the lab for each cell that it runs. It is shown while the cell is edited, and after it was restored.
  class Notice {
    constructor(cell, rerun) {
      this.cell = cell;
      this.text = create("span", "");
      this.button = createButton("", () => rerun(() => cell.reset()));
      this.element = create("p", "dq-lab-edit");
      this.element.append(this.text, this.button);
    }

    show() {
      const { editor, beforeReset } = this.cell;
      this.element.hidden = !editor.isEdited && beforeReset === null;
      this.element.classList.toggle("dq-lab-edited", editor.isEdited);
      if (editor.isEdited) {
        this.text.replaceChildren("Runs with your edit of ", linkEdit(this.cell, editor.value), ".");
        this.button.textContent = "Restore the book's code";
      } else if (beforeReset !== null) {
        this.text.replaceChildren("Restored. Your version of ", linkEdit(this.cell, beforeReset), " is kept.");
        this.button.textContent = "Use it again";
      }
    }
  }

  // The line before and after the question's change, and a button that makes it or takes it back.
  class Change {
    constructor(cell, [before, after], rerun) {
      Object.assign(this, { cell, before, after });
      const line = cell.editor.original.split("\n").find(line => line.includes(before));
      const [start, end] = line.trim().split(before);
      this.element = create("div", "dq-lab-change tex2jax_ignore mathjax_ignore");
      for (const [sign, tag, text] of [["− ", "del", before], ["+ ", "ins", after]]) {
        const row = create("div", "dq-lab-line");
        row.append(sign, start, create(tag, "", text), end);
        this.element.append(row);
      }
      this.button = createButton("", () => rerun(() => this.toggle()));
      this.element.append(this.button);
    }

    get isApplied() {
      const source = this.cell.editor.value;
      return count(source, this.after) === 1 && count(source, this.before) === count(this.after, this.before);
    }

    // The reader's other edits stay. If they have rewritten this very place, their version is kept as an offer.
    toggle() {
      const { cell, before, after } = this;
      const source = cell.editor.value;
      if (this.isApplied) cell.edit(substitute(source, after, before));
      else if (count(source, before) === 1 && !source.includes(after)) cell.edit(substitute(source, before, after));
      else cell.replace(substitute(cell.editor.original, before, after));
    }

    show() {
      this.button.textContent = this.isApplied ? "Undo the change" : "Apply the change";
    }
  }

  // The change stands twice: under the picture, to switch while watching, and under its question.
  function addChanges(lab, cells, rerun) {
    const task = lab.element.closest(".tag_lab")?.parentElement.querySelector(".dq-lab-task");
    if (!task) return [];
    const texts = JSON.parse(task.dataset.change);
    const cell = cells.find(cell => cell.editor.original.includes(texts[0]));
    const inLab = new Change(cell, texts, rerun);
    const fold = create("details", "dq-lab-fold");
    fold.append(create("summary", "", "The change of question 3"), inLab.element);
    lab.element.append(fold);
    const inQuestion = new Change(cell, texts, rerun);
    inQuestion.button.addEventListener("click", () => {
      fold.open = true;
      lab.focus();
    });
    task.append(inQuestion.element);
    const goBack = () => {
      task.scrollIntoView({ block: "center" });
      inQuestion.button.focus({ preventScroll: true });
    };
    inLab.element.append(createButton("Go to question 3", goBack));
    return [inLab, inQuestion];
  }

  // `rerun(edit)` calls `edit` and draws the lab again. Returns a function that shows the present state of `cells`.
  function watchEdits(lab, cells, rerun) {
    const notices = cells.map(cell => new Notice(cell, rerun));
    lab.find("figure").before(...notices.map(notice => notice.element));
    const parts = [...notices, ...addChanges(lab, cells, rerun)];
    return () => parts.forEach(part => part.show());
  }

  dqRunnable.watchEdits = watchEdits;
})();
