// The page's Python: a worker that starts with the first run, and runs one list of cells at a time.
(() => {
  "use strict";

  const { root } = dqRunnable;
  let worker = null;
  let listener = null; // of the current run

  function receive(kind, text) {
    const current = listener;
    if (kind === "stopped" || kind === "crashed") {
      worker?.terminate(); // the only way to end a loop without headers that static hosts do not send
      worker = null;
    }
    if (["finished", "stopped", "crashed"].includes(kind)) listener = null;
    current?.(kind, text);
  }

  function startWorker() {
    const started = new Worker(new URL("_static/runnable/worker.js", root), { type: "module" });
    started.onmessage = ({ data }) => started === worker && receive(String(data.kind), String(data.text));
    started.onerror = event => {
      event.preventDefault();
      if (started === worker) receive("crashed", event.message || "its script did not load");
    };
    return started;
  }

  // `onEvent(kind, text)` gets the events of page_runner.py, "loading" and "started" before them, and at the end
  // one of "finished", "stopped" and "crashed". A run that is still going is stopped. For the rest, see page_runner.py.
  function run(cells, onEvent, exercise = "", lab = "") {
    stop();
    listener = onEvent;
    if (!worker) {
      onEvent("loading", "Python");
      worker = startWorker();
    }
    worker.postMessage({ cells, exercise, lab, folder: new URL(dqRunnable.python, root).href });
  }

  function stop() {
    if (listener) receive("stopped", "");
  }

  dqRunnable.session = { run, stop };
})();
