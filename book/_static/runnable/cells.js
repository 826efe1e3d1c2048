// Give the cells tagged from-scratch and exercise an editor, and the buttons Run and Reset.
(() => {
  "use strict";

  const { Editor, Output, create, edits, session } = dqRunnable;
  const KEYS = "Ctrl+Enter runs. Esc, then Tab, leaves the editor.";
  const NOT_SAVED = "This browser does not save your edits: copy them before you leave.";
  const FROM_FILE = "To edit and run this code here, open the book through a web server: ";
  const findCode = element => element.querySelector(".cell_input pre");

  function createButton(label, onClick) {
    const button = Object.assign(create("button", "dq-run-button", label), { type: "button" });
    button.addEventListener("click", onClick);
    return button;
  }

  class Cell {
    constructor(element, index, earlier) {
      this.element = element;
      this.isExercise = element.matches(".tag_exercise");
      this.earlier = earlier;
      this.key = null;
      this.isRunning = false;
      this.beforeReset = null;
      this.output = new Output();
      this.editor = new Editor(findCode(element), {
        label: `Python code, editable cell ${index + 1}`,
        onChange: () => this.noteEdit(),
        onRun: () => this.run(),
      });
      this.runButton = createButton("Run", () => (this.isRunning ? session.stop() : this.run()));
      this.runButton.classList.add("dq-run-primary");
      this.resetButton = createButton("Reset", () => this.reset());
      this.status = create("span", "dq-run-status");
      this.status.setAttribute("role", "status");
      const keys = Object.assign(create("span", "dq-run-keys", KEYS), { id: `dq-run-keys-${index}` });
      this.editor.input.setAttribute("aria-describedby", keys.id);
      this.bar = create("div", "dq-run-bar");
      this.bar.append(this.runButton, this.resetButton, this.status, keys);
      const input = element.querySelector(".cell_input");
      input.after(this.bar, this.output.element);
      element.classList.add("dq-runnable");
    }

    restore(key, source) {
      this.key = key;
      if (source !== undefined) this.editor.value = source;
      this.showState(source === undefined ? "" : "Your edit is restored, and not run yet.");
    }

    showState(status) {
      if (this.status.textContent !== status) this.status.textContent = status; // or screen readers repeat it at every key
      this.runButton.textContent = this.isRunning ? "Stop" : "Run";
      this.resetButton.textContent = this.beforeReset === null ? "Reset" : "Undo reset";
    }

    // Returns whether the edit was saved.
    noteEdit() {
      this.beforeReset = null;
      const isSaved = edits.save(this.key, this.editor.isEdited ? this.editor.value : null);
      const status = this.isRunning ? this.status.textContent : "Edited, and not run yet.";
      this.showState(isSaved ? status : NOT_SAVED);
      return isSaved;
    }

    // A second click takes the reset back.
    reset() {
      if (this.isRunning) session.stop();
      const discarded = this.editor.isEdited ? this.editor.value : null;
      this.editor.value = this.beforeReset ?? this.editor.original;
      this.noteEdit();
      this.beforeReset = discarded;
      this.output.clear();
      this.element.classList.remove("dq-has-run");
      this.showState("");
    }

    run() {
      if (this.isRunning) return;
      const sources = this.earlier.map(cell => cell.editor.value);
      if (this.isExercise) sources.push(this.readTest());
      this.isRunning = true;
      this.output.clear();
      this.element.classList.add("dq-has-run");
      session.run([...sources, this.editor.value], (kind, text) => this.handleEvent(kind, text));
    }

    readTest() {
      const tests = [...document.querySelectorAll(".cell.tag_exercise-test")];
      const test = tests.findLast(test => test.compareDocumentPosition(this.element) & Node.DOCUMENT_POSITION_FOLLOWING);
      return test ? findCode(test).textContent : "";
    }

    handleEvent(kind, text) {
      switch (kind) {
        case "loading":
          return this.showState("Loading Python…");
        case "started":
          return this.showState("Running…");
        case "stdout":
        case "stderr":
        case "error":
          return this.output.addText(kind, text);
        case "plot":
          return this.output.addPlot(text);
        case "caption":
          return this.output.addCaption(text);
        case "truncated":
          return this.output.addNote("The output is too long: the rest is not shown.");
        case "failed":
          return this.explainFailure(Number(text));
        case "finished":
          if (this.isExercise) this.output.markVerdict();
          return this.finish(this.output.element.hasChildNodes() ? "" : "Done. This cell prints nothing.");
        case "stopped":
          return this.finish("Stopped.");
        case "crashed":
          this.output.addText("error", `Python could not start, or has crashed: ${text}\nRun starts it again.`);
          return this.finish("");
      }
    }

    finish(status) {
      this.isRunning = false;
      this.showState(status);
    }

    explainFailure(index) {
      const culprit = this.earlier[index];
      if (culprit) {
        const link = createButton("Go to that cell", () => {
          culprit.editor.input.focus();
          culprit.element.scrollIntoView({ block: "center" });
        });
        this.output.addNote("This cell was not run, because an earlier cell that it builds on failed. ", link);
      } else if (this.isExercise && index === this.earlier.length) {
        this.output.addNote("This cell was not run, because its test could not be set up. Reset the earlier cells.");
      }
    }

    // Show an edit whose cell the book has changed since. It stays in storage until the reader decides.
    offerOldEdit(key, source) {
      const offer = create("div", "dq-run-offer");
      const discard = () => {
        edits.save(key, null);
        offer.remove();
        this.runButton.focus();
      };
      const use = () => {
        this.editor.value = source;
        if (this.noteEdit()) discard();
      };
      offer.append(
        create("p", "", "The book has changed since you edited this code. Your version was:"),
        Object.assign(create("pre", "", source), { tabIndex: 0 }),
        createButton("Use my version", use),
        createButton("Discard it", discard),
      );
      this.bar.after(offer);
    }
  }

  function activate(elements) {
    const cells = [];
    for (const element of elements) cells.push(new Cell(element, cells.length, cells.filter(cell => !cell.isExercise)));
    const originals = cells.map(cell => cell.editor.original);
    const keys = edits.listKeys(originals);
    const stored = edits.load();
    cells.forEach((cell, index) => cell.restore(keys[index], stored.get(keys[index])));
    for (const [key, source] of stored) {
      if (!keys.includes(key)) cells[edits.findClosest(source, originals)].offerOldEdit(key, source);
    }
  }

  // Browsers start no worker for a page that was opened from a file.
  function explainMissingButtons(element) {
    const hint = create("p", "dq-run-hint", FROM_FILE);
    hint.append(create("code", "", "make serve"), ".");
    element.append(hint);
  }

  const elements = document.querySelectorAll(".bd-article .cell:is(.tag_from-scratch, .tag_exercise)");
  if (location.protocol === "file:") explainMissingButtons(elements[0]);
  else activate(elements);
})();
