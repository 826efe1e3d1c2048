// node repack.mjs FOLDER TARGET ARCHIVE...: run repack.py in the Pyodide of FOLDER, and write the archives to TARGET.
import { readFileSync, writeFileSync } from "node:fs";
import { join, sep } from "node:path";
import { pathToFileURL } from "node:url";

const [folder, target, ...archives] = process.argv.slice(2);
const read = name => new Uint8Array(readFileSync(join(folder, name)));
const { loadPyodide } = await import(pathToFileURL(join(folder, "pyodide.mjs")));
const python = await loadPyodide({ indexURL: folder + sep, env: { PYTHONHASHSEED: "0" } });
python.unpackArchive(read("numpy.whl"), "zip", { extractDir: python.runPython("import site; site.getsitepackages()[0]") });
python.runPython(readFileSync(new URL("repack.py", import.meta.url), "utf8"));
for (const name of archives) {
  python.FS.writeFile(name, read(name));
  python.globals.get("repack")(name, "repacked");
  writeFileSync(join(target, name), python.FS.readFile("repacked"));
}
