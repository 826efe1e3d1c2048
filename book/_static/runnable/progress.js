// In the sidebar: how many exercises the reader has solved, and the buttons that save and load all work.
(() => {
  "use strict";

  const { chapters, create, createButton, work } = dqRunnable;
  const MAX_FILE_BYTES = 5_000_000; // browsers store no more than about this
  const WARNING = "Safari deletes your work after a week without a visit. Save a copy.";
  // Safari, and the other browsers of an iPhone or iPad. Chromium calls itself AppleWebKit too.
  const IS_WEBKIT = navigator.userAgent.includes("AppleWebKit/") && !navigator.userAgent.includes("Chrome/");
  const contents = document.querySelector(".bd-sidebar-primary .bd-docs-nav");
  if (!contents || location.protocol === "file:") return;

  const links = new Map([...contents.querySelectorAll("a.reference")].map(link => [work.namePage(link.pathname), link]));
  const total = create("p", "dq-work-total");
  const warning = create("p", "dq-work-warning", WARNING);
  const status = create("p", "dq-work-status");
  status.setAttribute("role", "status");

  function showWarning() {
    const hasWork = ["edit", "offer", "solved"].some(kind => work.list(kind).size > 0);
    warning.hidden = !(IS_WEBKIT && hasWork);
  }

  // As in the cell, a tick is for the present code. Other answers that were right are counted apart.
  function readTicks() {
    const solved = work.list("solved");
    const passed = work.list("passed");
    const edits = work.list("edit");
    const hasTick = id => edits.has(id) && passed.get(id) === work.hash(edits.get(id).source);
    return {
      countSolved: ids => ids.filter(id => solved.has(id) && hasTick(id)).length,
      countEarlier: ids => ids.filter(id => solved.has(id) && !hasTick(id)).length,
    };
  }

  function showProgress() {
    showWarning();
    const { countSolved, countEarlier } = readTicks();
    contents.querySelectorAll(".dq-work-count").forEach(count => count.remove());
    for (const [page, { exercise }] of Object.entries(chapters)) {
      const count = countSolved(exercise);
      const earlier = countEarlier(exercise);
      if (count) links.get(page)?.append(create("span", "dq-work-count", ` ✓ ${count} of ${exercise.length}`));
      if (earlier) links.get(page)?.append(create("span", "dq-work-count dq-earlier", ` ${earlier} to check again`));
    }
    const all = Object.values(chapters).flatMap(chapter => chapter.exercise);
    total.textContent = `${countSolved(all)} of ${all.length} coding exercises solved`;
    if (countEarlier(all)) total.append(`, and ${countEarlier(all)} to check again`);
  }

  function saveFile() {
    const address = URL.createObjectURL(new Blob([work.writeFile()], { type: "application/json" }));
    Object.assign(create("a", ""), { href: address, download: "dqlab-work.json" }).click();
    setTimeout(() => URL.revokeObjectURL(address), 60_000);
  }

  function reportLoaded({ edits, solved, conflicts, isComplete }) {
    const { countSolved, countEarlier } = readTicks();
    const earlier = countEarlier(solved) ? ` To check again: ${countEarlier(solved)}.` : "";
    status.textContent = `Loaded. Edited cells: ${edits}. Solved exercises: ${countSolved(solved)}.${earlier}`;
    if (!isComplete) status.textContent = "This browser could not store all of it. Keep the file.";
    const differing = [...conflicts].filter(page => links.has(page));
    if (differing.length) status.append(" Some cells differ from your work here. Choose between the versions in:");
    for (const page of differing) {
      const title = links.get(page).firstChild.textContent;
      status.append(create("br", ""), Object.assign(create("a", "", title), { href: links.get(page).href }));
    }
  }

  async function loadFile(file) {
    try {
      if (file.size > MAX_FILE_BYTES) throw new Error("it is larger than 5 MB");
      reportLoaded(work.readFile(await file.text()));
    } catch (error) {
      status.textContent = `${file.name} was not loaded: ${error.message}.`;
    }
    dispatchEvent(new Event("dq-work-loaded"));
    dispatchEvent(new Event("dq-work-changed"));
  }

  const chooser = Object.assign(create("input", ""), { type: "file", hidden: true });
  chooser.addEventListener("change", async () => {
    if (chooser.files.length) await loadFile(chooser.files[0]);
    chooser.value = ""; // or choosing the same file again would do nothing
  });
  const panel = create("div", "dq-work");
  panel.append(total, createButton("Save my work", saveFile), createButton("Load", () => chooser.click()), chooser, warning, status);
  const search = document.querySelector(".bd-sidebar-primary .search-button-field");
  if (search) search.after(panel); // its box stays in sight while the contents scroll
  else contents.before(panel);

  addEventListener("storage", () => dispatchEvent(new Event("dq-work-changed"))); // in another tab
  addEventListener("dq-work-changed", showProgress);
  addEventListener("dq-work-edited", showProgress);
  showProgress();
})();
