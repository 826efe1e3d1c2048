// A runnable cell: its editor, its output, and the buttons Run and Reset.
(() => {
  "use strict";

  const { Editor, Lab, Output, create, createButton, selectNeeded, session, watchEdits, work } = dqRunnable;
  const KEYS = "Ctrl+Enter runs. Ctrl+/ comments. Esc, then Tab, leaves.";
  const NOT_SAVED = "This browser does not save your edits: copy them before you leave.";
  const NOT_KEPT = "This browser could not save the replaced code. Ctrl+Z in the editor brings it back.";
  const NO_EDITOR = "The editor could not be loaded. Reload the page to try again.";
  const OUTDATED = "The code has changed: move a slider to run it.";
  const EARLIER_CHANGED = "Code that this cell uses has changed. Run it again.";
  const BOOKS_OUTPUT = "The output below is the book's, without your edits. Press Run to see yours.";
  const EARLIER_OUTPUT = "The code has changed since the output below. Press Run to renew it.";
  const SOLVED = "✓ Solved";
  const SOLVED_BEFORE = "An earlier answer was right";
  const SOLVED_UNKNOWN = "Solved earlier. Press Run to check this code.";
  const QUIET_MILLISECONDS = 400; // a move that is faster shows no "Running…", which would flicker
  const OFFERS = {
    book: ["The book has changed since you edited this code. Your version was:", "Use my version"],
    file: ["The file that you loaded has another version of this code:", "Use that version"],
    replaced: ["Your earlier version of this code:", "Restore it"],
  };
  const findCode = element => element.querySelector(".cell_input pre");

  class Cell {
    constructor(element, id, index, earlier) {
      this.element = element;
      this.id = id;
      this.isExercise = element.matches(".tag_exercise");
      this.isExample = element.matches(".tag_from-scratch");
      this.isRecipe = element.matches(".tag_in-page:not(.tag_library)"); // later cells may use its classes
      this.earlier = earlier;
      this.used = []; // the earlier cells of the latest run
      this.ran = null; // the code of that run, with theirs; null while the book's output is shown
      this.later = []; // the cells that build on this one
      for (const cell of earlier) cell.later.push(this);
      this.isQuiet = false; // the run is for a move of the lab, which shows its state itself
      this.hasFrame = false;
      this.isSlow = false; // the run has said "Running…"
      this.timer = null;
      this.hasMoved = false; // since the run began
      this.lab = null;
      this.showEdits = null; // in the lab
      this.wayBack = null;
      this.isRunning = false;
      this.isSaved = true;
      this.passed = undefined; // the hash of the code that the tick belongs to, if that is known
      this.judged = null; // the hash of the running code, until it has passed
      this.beforeReset = null;
      this.seen = new Set(); // hashes of the versions that this editor has held
      this.output = new Output();
      const keys = Object.assign(create("span", "dq-run-keys", KEYS), { id: `dq-run-keys-${index}` });
      this.editor = new Editor(findCode(element), {
        attributes: { "aria-label": `Python code, editable cell ${index + 1}`, "aria-describedby": keys.id },
        onChange: () => this.noteEdit(),
        onRun: () => this.run(),
        onFailure: () => this.showState(NO_EDITOR),
      });
      this.base = work.hash(this.editor.original);
      this.runButton = createButton("Run", event => this.runOrStop(event));
      this.runButton.classList.add("dq-run-primary");
      this.resetButton = createButton("Reset", () => {
        this.reset();
        for (const cell of [this, ...this.later]) cell.restoreLab();
      });
      this.tick = Object.assign(create("span", "dq-run-solved", SOLVED), { hidden: true });
      this.status = create("span", "dq-run-status");
      this.status.setAttribute("role", "status");
      this.offers = create("div", "");
      this.outdated = Object.assign(create("p", "dq-run-outdated"), { hidden: true });
      const bar = create("div", "dq-run-bar");
      bar.append(this.runButton, this.resetButton, this.tick, this.status, keys);
      element.querySelector(".cell_input").after(bar, this.offers, this.outdated, this.output.element);
      element.classList.add("dq-runnable");
      if (element.querySelector(".dq-lab")) {
        this.addLab(element.querySelector(".dq-lab"));
        element.querySelector(".cell_output").remove();
      }
    }

    // The first click of a double click turns Run into Stop, so the second is ignored.
    runOrStop(click) {
      if (click.detail > 1) return;
      if (this.isRunning && !this.isQuiet) session.stop();
      else this.run();
    }

    addLab(stored) {
      this.lab = new Lab(stored, { onMove: () => this.move(), onStop: () => this.isRunning && session.stop() });
      if (stored) {
        this.element.prepend(this.output.element, this.lab.element); // errors and offers stay outside the folded code
        this.element.append(this.offers);
      } else {
        this.element.append(this.lab.element);
      }
      const used = stored ? [...this.earlier, this] : this.earlier;
      this.showEdits = watchEdits(this.lab, used, edit => this.redrawAfter(edit));
      this.showEdits();
      for (const cell of stored ? this.earlier : []) cell.addWayBack(this.lab);
    }

    // The code that is replaced may be in an endless loop.
    redrawAfter(edit) {
      if (this.isRunning && this.isSlow) session.stop();
      edit();
      this.move();
    }

    reveal() {
      const code = this.element.querySelector(".cell_input");
      code.closest("details")?.setAttribute("open", "");
      if (!code.offsetParent) location.hash = code.id ||= `code-${this.id}`; // a link lifts the veil of a prediction
      code.scrollIntoView({ block: "center" });
      this.editor.focus();
    }

    // The lab is many screens below the code that its questions ask to change.
    addWayBack(lab) {
      this.wayBack = Object.assign(createButton("Go to the lab", () => lab.focus()), { hidden: true });
      this.resetButton.after(this.wayBack);
    }

    // The earlier cells that run before this one. Recipes check their classes for seconds, and may be broken on
    // purpose, so only those run whose names are used.
    listUsed() {
      const needed = selectNeeded(this.editor.value, this.earlier);
      return this.earlier.filter(cell => needed.includes(cell) || (cell.isExample && !this.isRecipe));
    }

    // An exercise runs on the book's version of the examples, so that its verdict depends on the answer alone.
    listSources() {
      const earlier = this.listUsed().map(({ editor }) => (this.isExercise ? editor.original : editor.value));
      return [...earlier, this.editor.value];
    }

    // Say so if the output is not that of the present code. A lab marks its picture itself.
    markOutput() {
      if (this.lab) return;
      let note = "";
      if (this.ran === null) {
        const cells = this.isExercise ? [this] : [...this.listUsed(), this];
        if (cells.some(cell => cell.editor.isEdited) && this.element.querySelector(".cell_output")) note = BOOKS_OUTPUT;
      } else if (this.ran !== JSON.stringify(this.listSources()) && this.output.element.hasChildNodes()) {
        note = EARLIER_OUTPUT;
      }
      this.outdated.textContent = note;
      this.outdated.hidden = !note;
    }

    // This cell, and those that use it, no longer show the results of its code.
    outdateLater() {
      for (const cell of [this, ...this.later]) cell.markOutput();
      this.showTick();
      for (const cell of this.later) {
        const isIdleRecipe = cell.isRecipe && !cell.isRunning && cell.isSaved;
        if (isIdleRecipe && cell.listUsed().includes(this)) cell.showState(EARLIER_CHANGED);
      }
      if (this.wayBack) this.wayBack.hidden = false;
      for (const { lab, isRunning, showEdits } of [this, ...this.later]) {
        showEdits?.();
        lab?.markOutdated();
        if (!isRunning) lab?.showState(OUTDATED, false);
      }
    }

    // Show what is stored, unless that would lose an edit which could not be stored.
    // A missing edit changes nothing: a tab with another edition of the book may have retired it.
    restore(edit) {
      if (!this.isSaved || edit?.base !== this.base) return;
      this.seen.add(work.hash(edit.source));
      if (edit.source === this.editor.value) return;
      this.editor.value = edit.source;
      this.beforeReset = null;
      this.outdateLater();
      this.showState(this.editor.isEdited ? "This is your saved edit." : "");
    }

    showState(status) {
      if (this.status.textContent !== status) this.status.textContent = status; // or screen readers repeat it at every key
      this.runButton.textContent = this.isRunning && !this.isQuiet ? "Stop" : "Run";
      this.resetButton.textContent = this.beforeReset === null ? "Reset" : "Undo reset";
    }

    hasSeen({ base, source }) {
      return base === this.base && this.seen.has(work.hash(source));
    }

    // Whether an offer is only this editor's typing, retired by a tab with another edition.
    isEcho(offer) {
      return offer.cell === this.id && offer.from === "book" && this.hasSeen(offer);
    }

    // Keep what another tab has stored, before this one overwrites it. Returns whether nothing will be lost.
    keepUnseenEdit() {
      const stored = work.list("edit").get(this.id);
      if (!stored || this.hasSeen(stored)) return true;
      return work.offer({ ...stored, cell: this.id, from: stored.base === this.base ? "replaced" : "book" });
    }

    // Returns whether the edit was saved.
    noteEdit() {
      this.beforeReset = null;
      this.outdateLater();
      const edit = { page: work.page, base: this.base, source: this.editor.value };
      this.isSaved = this.keepUnseenEdit() && work.save("edit", this.id, this.editor.isEdited ? edit : null);
      this.seen.add(work.hash(edit.source));
      if (this.isSaved) discardOffers(offer => this.isEcho(offer));
      dispatchEvent(new Event("dq-work-edited")); // not dq-work-changed, which would redraw every cell at every key
      const status = this.isRunning ? this.status.textContent : "Edited, and not run yet.";
      this.showState(this.isSaved ? status : NOT_SAVED);
      return this.isSaved;
    }

    // Change the code as if the reader had typed.
    edit(source) {
      this.editor.value = source;
      this.noteEdit();
    }

    // Put other code into the editor, and keep the reader's as an offer. Returns whether both were saved.
    replace(source) {
      const replaced = { page: work.page, base: this.base, source: this.editor.value, cell: this.id, from: "replaced" };
      const isKept = !this.editor.isEdited || work.offer(replaced);
      this.editor.value = source;
      if (this.noteEdit()) discardOffers(offer => offer.cell === this.id && offer.source === source);
      dispatchEvent(new Event("dq-work-changed"));
      if (!isKept) this.showState(NOT_KEPT);
      return isKept && this.isSaved;
    }

    // A second click takes the reset back, even in a browser that stores nothing.
    reset() {
      if (this.isRunning) session.stop();
      const discarded = this.editor.isEdited ? this.editor.value : null;
      const isSaved = this.replace(this.beforeReset ?? this.editor.original);
      this.beforeReset = discarded;
      this.ran = null;
      this.outdateLater();
      this.output.clear();
      this.element.classList.remove("dq-has-run");
      this.showState(isSaved ? "" : this.status.textContent);
    }

    // A chapter's lab that has the book's code again shows that code's picture.
    restoreLab() {
      if (!this.lab?.cell || [...this.earlier, this].some(cell => cell.editor.isEdited)) return;
      if (this.lab.hasMoved) return this.move();
      this.lab.markCurrent();
      this.lab.showState("", false);
    }

    // Only the latest position is computed.
    move() {
      if (this.isRunning) this.hasMoved = true;
      else this.run(true);
    }

    run(isMove = false) {
      if (this.isRunning) return;
      this.used = this.listUsed();
      const sources = this.listSources();
      this.ran = JSON.stringify(sources);
      this.judged = work.hash(this.editor.value);
      this.outdated.hidden = true;
      let exercise = "";
      if (this.isExercise) {
        sources.splice(-1, 0, this.readTest());
        exercise = this.editor.original.match(/^check\((\w+), /m)[1];
      }
      this.isRunning = true;
      this.isQuiet = isMove;
      this.hasMoved = false;
      this.hasFrame = false;
      this.isSlow = false;
      if (!isMove) {
        this.output.clear();
        this.showState(""); // a click now stops the run, and the worker may answer late
      }
      this.element.classList.add("dq-has-run");
      session.run(sources, (kind, text) => this.handleEvent(kind, text), exercise, this.lab?.writeRequest(isMove));
    }

    noteStart() {
      const showRunning = () => {
        this.isSlow = true;
        this.showProgress("Running…");
      };
      if (this.isQuiet) this.timer = setTimeout(showRunning, QUIET_MILLISECONDS);
      else showRunning();
    }

    showProgress(status) {
      if (!this.isQuiet) this.showState(status);
      this.lab?.showState(status, true);
      this.lab?.markOutdated();
    }

    showFrame(frame) {
      if (!this.lab) this.addLab(null);
      this.lab.showFrame(frame);
      this.hasFrame = true;
    }

    readTest() {
      const tests = [...document.querySelectorAll(".cell.tag_exercise-test")];
      const test = tests.findLast(test => test.compareDocumentPosition(this.element) & Node.DOCUMENT_POSITION_FOLLOWING);
      return test ? findCode(test).textContent : "";
    }

    handleEvent(kind, text) {
      if (kind !== "stdout" && kind !== "stderr") this.output.flush();
      switch (kind) {
        case "loading":
          return this.showProgress(`Loading ${text}…`);
        case "started":
          return this.noteStart();
        case "rerun":
          return this.output.clear();
        case "lab":
          return this.showFrame(JSON.parse(text));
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
        case "verdict":
          this.suspendTick();
          return this.output.startVerdict(text);
        case "solved":
          return this.noteSolved();
        case "failed":
          return this.explainFailure(Number(text));
        case "finished":
          this.explainMissingName();
          this.finish(this.hasFrame || this.output.element.hasChildNodes() ? "" : "Done. This cell prints nothing.");
          return this.hasMoved && this.run(true);
        case "stopped":
          return this.finish("Stopped.");
        case "crashed":
          this.output.addText("error", `Python could not start, or has crashed: ${text}\nRun starts it again.`);
          return this.finish("");
      }
    }

    finish(status) {
      this.output.flush();
      this.isRunning = false;
      clearTimeout(this.timer);
      this.markOutput(); // the reader may have typed meanwhile
      this.showState(this.isQuiet ? "" : status);
      if (!this.hasFrame) this.lab?.markOutdated();
      this.lab?.showState(this.hasFrame ? "" : status || "No picture: see the message above.", false);
    }

    noteSolved() {
      this.noteTick(this.judged);
      this.judged = null;
      const isSaved = work.save("passed", this.id, this.passed) && work.save("solved", this.id, true);
      if (isSaved) dispatchEvent(new Event("dq-work-changed"));
    }

    // Until the running code is found right, the tick cannot be its own. That of other code stays.
    suspendTick() {
      const mayBeOwn = this.passed === undefined || this.passed === this.judged;
      if (this.tick.hidden || this.judged === null || !mayBeOwn) return;
      this.noteTick("");
      work.save("passed", this.id, "");
      dispatchEvent(new Event("dq-work-edited"));
    }

    noteTick(passed) {
      this.passed = passed;
      this.tick.hidden = false;
      this.showTick();
    }

    showTick() {
      const isPresent = this.passed === work.hash(this.editor.value);
      if (this.passed === undefined) this.tick.textContent = SOLVED_UNKNOWN;
      else this.tick.textContent = isPresent ? SOLVED : SOLVED_BEFORE;
      this.tick.classList.toggle("dq-earlier", !isPresent);
    }

    explainMissingName() {
      const ignoresEdits = this.isExercise && this.earlier.some(cell => cell.editor.isEdited);
      if (ignoresEdits && this.output.element.textContent.includes("NameError")) {
        this.output.addNote("An exercise uses the book's version of the examples. Define your own helpers in this cell.");
      }
    }

    explainFailure(index) {
      const culprit = this.used[index];
      if (!culprit) return;
      const link = createButton("Go to that cell", () => culprit.reveal());
      this.output.addNote("This cell was not run, because an earlier cell that it builds on failed. ", link);
    }

    // Show another version of the code. It stays in storage until the reader decides.
    showOffer(name, { source, from }) {
      const offer = create("div", "dq-run-offer");
      const discard = () => {
        work.save("offer", name, null);
        dispatchEvent(new Event("dq-work-changed"));
        this.runButton.focus();
      };
      const use = () => {
        if (this.replace(source)) discard();
      };
      const [explanation, acceptance] = OFFERS[from];
      offer.append(
        create("p", "", explanation),
        Object.assign(create("pre", "", source), { tabIndex: 0 }),
        createButton(acceptance, use),
        createButton("Discard it", discard),
      );
      this.offers.append(offer);
    }
  }

  function discardOffers(isObsolete) {
    for (const [name, offer] of work.list("offer")) {
      if (isObsolete(offer)) work.save("offer", name, null);
    }
  }

  dqRunnable.Cell = Cell;
})();
