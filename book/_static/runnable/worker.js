// Load Pyodide, NumPy and dqlab from the site, and run cells with page_runner.py. book/_ext/pyodide_files.py writes the files.
const REVALIDATE = { cache: "no-cache" }; // for files that change with the book, not with the folder's name
const READS_PER_CALL = 64;
let python = null;
let runCells = null;
let hasLibrary = false;

function emit(kind, text = "") {
  postMessage({ kind, text });
}

async function download(address, options) {
  const response = await fetch(address, options);
  if (!response.ok) throw new Error(`${address} answered with status ${response.status}`);
  return response.arrayBuffer();
}

// If Pyodide cannot load its WebAssembly, it only logs a warning and waits for ever.
function reportLoadFailure() {
  const warn = console.warn;
  return new Promise((resolve, reject) => {
    console.warn = (...parts) => {
      warn(...parts);
      const error = parts.find(part => part instanceof Error);
      if (error) reject(error);
    };
  });
}

function unpack(archive) {
  python.unpackArchive(archive, "zip", { extractDir: python.runPython("import site; site.getsitepackages()[0]") });
}

// Python reads this "buffer" regularly. WebKit notices that a worker was ended only in a call of its own runtime.
function createInterruptBuffer() {
  let reads = 0;
  return {
    get 0() {
      reads = (reads + 1) % READS_PER_CALL;
      return reads ? 0 : JSON.parse("0");
    },
    set 0(signal) {},
  };
}

async function startPython(folder) {
  const { loadPyodide } = await import(`${folder}pyodide.mjs`);
  const [loaded, ...archives] = await Promise.all([
    Promise.race([loadPyodide({ indexURL: folder }), reportLoadFailure()]),
    download(`${folder}numpy.whl`),
    download(`${folder}helpers.zip`, REVALIDATE),
  ]);
  python = loaded;
  python.setInterruptBuffer(createInterruptBuffer());
  archives.forEach(unpack);
  return python.pyimport("page_runner").run_cells;
}

async function loadLibrary(folder) {
  emit("loading", "dqlab");
  unpack(await download(`${folder}library.zip`, REVALIDATE));
  python.pyimport("importlib").invalidate_caches();
  python.pyimport("without_numba").install();
  hasLibrary = true;
}

onmessage = async ({ data: { cells, exercise, lab, folder } }) => {
  try {
    runCells ??= await startPython(folder);
    if (!hasLibrary && cells.some(cell => /\bdqlab\b/.test(cell))) await loadLibrary(folder);
    emit("started");
    runCells(JSON.stringify(cells), emit, exercise, lab);
    emit("finished");
  } catch (error) {
    emit("crashed", error.message);
  }
};
