// A lab: sliders, and the picture and text of the latest frame. book/_ext/page_labs.py computes the frames.
(() => {
  "use strict";

  const { create, createButton, readPlot } = dqRunnable;
  const HEADER_PIXELS = 64; // a link to the next section leaves about this much of a lab in the window, mostly under the header
  const EMPTY = `<p class="dq-lab-setting"></p><figure class="dq-picture"><div class="dq-lab-stage"></div>
    <div class="dq-lab-notes" aria-live="polite"></div><figcaption></figcaption></figure>`;

  // A slider that stops at round values, and a box that takes any value of the range.
  class Dial {
    constructor(described, onMove, onRefusal) {
      Object.assign(this, described, { onMove, onRefusal });
      this.slider = Object.assign(create("input", ""), { type: "range", max: this.stops.length - 1, autocomplete: "off" });
      this.box = Object.assign(create("input", ""), { type: "text", autocomplete: "off", spellcheck: false });
      this.slider.setAttribute("aria-label", this.name);
      this.box.setAttribute("aria-label", `${this.name}, exact value`);
      this.slider.addEventListener("input", () => this.move(this.stops[this.slider.value]));
      this.box.addEventListener("change", () => this.readBox());
      this.element = create("div", "dq-lab-dial");
      this.element.append(create("code", "", this.name), this.slider, this.box);
      this.show(this.start);
    }

    show(value) {
      const distances = this.stops.map(stop => Math.abs(stop - value));
      this.value = value;
      this.slider.value = distances.indexOf(Math.min(...distances));
      this.slider.setAttribute("aria-valuetext", value);
      this.box.value = value;
      this.box.removeAttribute("aria-invalid");
    }

    move(value) {
      this.value = value;
      this.onMove();
    }

    accepts(value) {
      return value >= this.stops[0] && value <= this.stops.at(-1) && (!this.integer || Number.isInteger(value));
    }

    readBox() {
      const text = this.box.value.trim().replace("−", "-");
      if (text && this.accepts(Number(text))) return this.move(Number(text));
      this.box.setAttribute("aria-invalid", "true");
      this.onRefusal(`${this.name} must be ${this.expected}.`);
    }
  }

  // What is shown may grow, but does not shrink again, so that the text below stays in place during a drag.
  function replaceKeepingHeight(element, children) {
    element.style.minHeight = `${element.getBoundingClientRect().height}px`;
    element.replaceChildren(...children);
  }

  function releaseHeights(lab) {
    for (const part of lab.querySelectorAll("figure > *")) part.style.minHeight = "";
  }

  // Whether the window has room for a lab beside its text. _static/cells.css decides that.
  const isBeside = cell => Boolean(cell) && getComputedStyle(cell).position === "sticky";

  // The two columns also take the place of the page's contents, which fold away while they are in sight.
  function placeBesideText(cell) {
    const section = cell.parentElement;
    const code = cell.querySelector(".dq-lab-code");
    const contents = document.querySelector(".bd-sidebar-secondary");
    let isInSight = false;
    const foldContents = () => contents?.classList.toggle("hide", isInSight && isBeside(cell));
    const noteSight = entries => {
      isInSight = entries.at(-1).isIntersecting;
      foldContents();
    };
    section.classList.add("dq-lab-section");
    new IntersectionObserver(noteSight, { rootMargin: `-${HEADER_PIXELS}px 0px 0px` }).observe(section);
    addEventListener("resize", foldContents);

    // Unfolded code needs the whole width, so the lab goes back above its text, and the window has to follow it.
    let wasBeside = false;
    code.querySelector("summary").addEventListener("click", () => (wasBeside = isBeside(cell)));
    code.addEventListener("toggle", () => {
      foldContents();
      if (!wasBeside && !isBeside(cell)) return;
      wasBeside = false;
      releaseHeights(cell);
      code.scrollIntoView({ block: "nearest", behavior: "instant" });
    });
  }

  class Lab {
    // `element` has the book's first frame; a lab in the reader's own code has none.
    constructor(element, { onMove, onStop }) {
      this.element = element ?? Object.assign(create("div", "dq-lab tex2jax_ignore mathjax_ignore"), { innerHTML: EMPTY });
      this.onMove = onMove;
      this.dials = [];
      this.frame = null;
      this.pin = null;
      this.awaitsPin = false; // Pin was pressed before Python had computed the frame
      this.panel = create("div", "dq-lab-dials");
      this.pinButton = createButton("Pin", () => this.togglePin());
      this.pinButton.title = "Keep these curves, in grey, under the next pictures";
      this.stopButton = createButton("Stop", onStop);
      this.status = create("span", "dq-run-status");
      this.status.setAttribute("role", "status");
      const bar = create("div", "dq-run-bar");
      bar.append(this.pinButton, createButton("Defaults", () => this.restart()), this.stopButton, this.status);
      this.element.prepend(this.panel, bar);
      this.element.classList.add("dq-lab-live");
      dqAddSaveButton(this.find("figure"));
      this.buildDials(JSON.parse(this.element.dataset.sliders ?? "[]"));
      this.showState("", false);
      addEventListener("resize", () => releaseHeights(this.element));
      this.cell = this.element.closest(".tag_lab");
      if (this.cell) placeBesideText(this.cell);
    }

    find(selector) {
      return this.element.querySelector(selector);
    }

    // The dials stay if the code has not changed them: the reader may be dragging one.
    buildDials(described, values = {}) {
      const text = JSON.stringify(described);
      if (text === this.described) return;
      this.described = text;
      this.dials = described.map(one => new Dial(one, () => this.noteMove(), refusal => this.showState(refusal, false)));
      for (const dial of this.dials) dial.show(values[dial.name] ?? dial.start);
      this.panel.replaceChildren(...this.dials.map(dial => dial.element));
    }

    // A box with a refused value shows the one in use again.
    noteMove() {
      for (const dial of this.dials) dial.show(dial.value);
      this.onMove();
    }

    focus() {
      this.element.scrollIntoView({ block: isBeside(this.cell) ? "nearest" : "start" });
      this.dials[0]?.slider.focus({ preventScroll: true });
    }

    writeRequest(isMove) {
      const values = Object.fromEntries(this.dials.map(dial => [dial.name, [dial.start, dial.value]]));
      return JSON.stringify({ values, pinned: this.pin?.curves, isMove });
    }

    restart() {
      for (const dial of this.dials) dial.show(dial.start);
      this.onMove();
    }

    togglePin() {
      const isPinned = Boolean(this.pin) || this.awaitsPin;
      this.pin = isPinned ? null : this.frame?.pin;
      this.awaitsPin = !isPinned && !this.frame;
      this.pinButton.textContent = isPinned ? "Pin" : "Unpin";
      this.onMove();
    }

    showState(status, isRunning) {
      if (this.status.textContent !== status) this.status.textContent = status;
      this.stopButton.setAttribute("aria-disabled", !isRunning);
    }

    // The picture is not that of the sliders and the code.
    markOutdated() {
      this.element.classList.add("dq-lab-outdated");
    }

    markCurrent() {
      this.element.classList.remove("dq-lab-outdated");
    }

    // Whether the picture or the sliders are no longer those that the page came with.
    get hasMoved() {
      return Boolean(this.frame) || this.dials.some(dial => dial.value !== dial.start);
    }

    showFrame(frame) {
      this.frame = frame;
      if (this.awaitsPin) this.pin = frame.pin;
      this.awaitsPin = false;
      this.buildDials(frame.sliders, frame.values);
      const notes = Object.entries({ ...frame.notes, pin: this.pin?.text }).filter(([, text]) => text);
      this.find(".dq-lab-setting").textContent = frame.setting;
      replaceKeepingHeight(this.find(".dq-lab-stage"), frame.plots.map(readPlot));
      replaceKeepingHeight(this.find(".dq-lab-notes"), notes.map(([kind, text]) => create("div", `dq-lab-${kind}`, text)));
      replaceKeepingHeight(this.find("figcaption"), [frame.caption]);
      this.markCurrent();
    }
  }

  dqRunnable.Lab = Lab;
})();
