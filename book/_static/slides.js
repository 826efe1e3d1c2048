// Slides: start reveal.js, fit each slide to the screen, and keep the arrow keys working after a click on a control.
(() => {
  "use strict";
  const FONT = 30, SMALLEST_FONT = 16; // px on the 1280 by 720 stage
  const STAGE = { width: 1280, height: 720, margin: 0.1, minScale: 0.1, maxScale: 4, touch: true };
  // A scaled stage is unreadable on a phone. There a slide has the size of the screen, and scrolls.
  const PHONE = { width: "100%", height: "100%", margin: 0, minScale: 1, maxScale: 1, touch: false };
  const small = matchMedia("screen and (max-width: 700px), screen and (max-height: 450px)");
  const isPrint = /print-pdf/.test(location.search), isPreview = /receiver/.test(location.search);
  const isPhone = () => small.matches && !isPrint && !isPreview;

  function chooseLayout() {
    document.documentElement.classList.toggle("dq-phone", isPhone());
    return isPhone() ? PHONE : STAGE;
  }

  function overflows(box) {
    const parts = [box, ...box.querySelectorAll(".dq-columns > div, div.math, mjx-container[display], pre, .dq-table, .pst-scrollable-table-container")];
    return box.scrollHeight > box.clientHeight + 1 || parts.some(part => part.scrollWidth > part.clientWidth + 2);
  }

  // On a phone a wide display shrinks a little, and scrolls if that is not enough.
  function fitFormula(display) {
    const formula = display.querySelector("mjx-math");
    const ratio = formula ? (display.clientWidth - 4) / formula.offsetWidth : 1;
    if (ratio < 1) display.style.fontSize = `${Math.max(ratio, 0.75)}em`;
  }

  function shrink(box) {
    let size = FONT;
    do box.style.fontSize = `${size}px`; while (overflows(box) && --size >= SMALLEST_FONT);
    return size;
  }

  // A picture goes below its formulas if that allows a larger font than beside them.
  function fitStage(box) {
    const beside = shrink(box);
    if (beside >= FONT - 4 || !box.matches("[data-kind=text] > :has(.dq-picture)")) return;
    box.classList.add("dq-rows");
    box.classList.toggle("dq-rows", shrink(box) > beside);
    shrink(box);
  }

  function fit(slide) {
    const box = slide.querySelector(".dq-slide");
    for (const part of [box, ...box.querySelectorAll("div.math")]) part.style.fontSize = "";
    box.classList.remove("dq-rows");
    if (isPhone()) box.querySelectorAll("div.math").forEach(fitFormula);
    else fitStage(box);
    if (overflows(box)) box.tabIndex = 0; // what scrolls must be reachable by keyboard
    else box.removeAttribute("tabindex");
  }

  function fitCurrent() {
    fit(Reveal.getCurrentSlide());
    window.dispatchEvent(new Event("resize")); // dqlab.js then marks what scrolls
  }

  function toggleNotes(event) {
    const showNotes = !Reveal.getConfig().showNotes;
    event.currentTarget.ariaPressed = showNotes;
    Reveal.configure({ showNotes });
    Reveal.layout();
  }

  // A focused input takes the arrow keys. Keyboard users need that; after a click they should turn the page again.
  let usesPointer = false;
  function releaseFocus() {
    if (usesPointer) document.activeElement.blur();
  }

  function listen() {
    Reveal.on("slidechanged", fitCurrent);
    small.addEventListener("change", () => {
      Reveal.configure(chooseLayout());
      fitCurrent();
    });
    document.querySelector(".dq-notes-button").addEventListener("click", toggleNotes);
    document.addEventListener("pointerdown", () => { usesPointer = true; }, true);
    document.addEventListener("keydown", event => {
      usesPointer = false;
      if (event.key !== "Escape" || !event.target.matches("input, select")) return;
      event.target.blur();
      event.stopPropagation();
    }, true);
    document.addEventListener("click", event => event.target.closest("select") || releaseFocus());
    document.addEventListener("change", releaseFocus);
    // An answer, its explanation or another frame of a control changes the size of the content.
    for (const name of ["change", "toggle"]) {
      document.addEventListener(name, () => MathJax.startup.promise.then(() => setTimeout(fitCurrent)), true);
    }
  }

  // Paper cannot wait for an answer, so the question gets a page of its own before the page with its result.
  function printQuestionsFirst() {
    for (const result of document.querySelectorAll(".dq-slide .dq-result")) {
      const slide = result.closest("section");
      const question = slide.cloneNode(true);
      question.querySelectorAll(".dq-result, aside.notes").forEach(part => part.remove());
      question.querySelectorAll("[id]").forEach(part => part.removeAttribute("id"));
      slide.before(question);
    }
  }

  async function start() {
    if (isPrint) printQuestionsFirst();
    const printed = new Promise(resolve => Reveal.on("pdf-ready", resolve));
    await Reveal.initialize({
      ...chooseLayout(), center: false, hash: true, slideNumber: "c/t", transition: "none", navigationMode: "linear",
      controlsTutorial: false, scrollActivationWidth: null, pdfMaxPagesPerSlide: 1, plugins: [RevealNotes],
    });
    if (isPrint) await printed;
    await Promise.allSettled([...document.fonts].filter(font => /MJX/.test(font.family)).map(font => font.load()));
    if (isPrint) document.querySelectorAll(".slides section").forEach(fit);
    fitCurrent();
    if (!isPrint) listen();
    document.documentElement.dataset.ready = "yes";
  }

  window.addEventListener("load", () => MathJax.startup.promise.then(start, start));
})();
