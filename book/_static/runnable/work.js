// The reader's work, in the browser's local storage and in a file. No key contains the site's address.
//
//   dq-work:edit:ID     {page, base, source}: an edit of the cell ID; `base` is a hash of the book's code at that time
//   dq-work:offer:NAME  {page, base, source, cell, from}: a version that waits for the reader's decision
//   dq-work:solved:ID   true: the exercise ID has passed its test
//   dq-work:passed:ID   the hash of the code that passed it last; "" if no known code does. Older editions stored none
//
// An edit becomes an offer if the book's code for its cell changes, the reader presses Reset, or two edits conflict.
// Edits from release 0.4 have no ids, and are matched by their code.
// "Save my work" writes JSON with format: "dqlab-work", version: 1, `edits` (by id, as above), `offers`, `solved`
// and `passed` (by id).
// Loading adds to the browser's work; progress.js refuses files above 5 MB.
(() => {
  "use strict";

  const PREFIX = "dq-work:";
  const RELEASED_KEY = /^dq-code:(.*):(\w+)-\d+$/; // of release 0.4: the page's path, and the hash of the cell
  const FORMAT = "dqlab-work";
  const VERSION = 1;
  const root = new URL(document.documentElement.dataset.content_root, location.href);

  // The name of the page at a path of this site, such as "book/precision/simq"; null for a path outside it.
  function namePage(path) {
    return path.startsWith(root.pathname) ? path.slice(root.pathname.length).replace(/\.html$/, "") : null;
  }

  // FNV-1a.
  function hash(text) {
    let value = 0x811c9dc5;
    for (const character of text) value = Math.imul(value ^ character.codePointAt(0), 0x01000193);
    return (value >>> 0).toString(36);
  }

  function listStored() {
    try {
      return Object.entries(localStorage);
    } catch {
      return []; // the browser forbids storage
    }
  }

  const isText = value => typeof value === "string";
  const isVersion = value => isText(value?.source) && isText(value.page) && isText(value.base);
  const VALIDATORS = { edit: isVersion, offer: isVersion, solved: value => value === true, passed: isText };

  // All records of one kind, by name.
  function list(kind) {
    const start = `${PREFIX}${kind}:`;
    const records = new Map();
    for (const [key, text] of listStored().filter(([key]) => key.startsWith(start))) {
      try {
        const value = JSON.parse(text);
        if (VALIDATORS[kind](value)) records.set(key.slice(start.length), value);
      } catch {
        continue; // a damaged record must not hide the others
      }
    }
    return records;
  }

  // Store a record, or remove it if `value` is null. Returns whether that succeeded.
  function save(kind, name, value) {
    try {
      if (value === null) localStorage.removeItem(`${PREFIX}${kind}:${name}`);
      else localStorage.setItem(`${PREFIX}${kind}:${name}`, JSON.stringify(value));
      return true;
    } catch {
      return false; // storage is forbidden, or full
    }
  }

  // Offers are named by their content, so that loading a file twice adds none.
  function offer({ page, base, source, cell, from }) {
    const record = { page, base, source, cell: isText(cell) ? cell : "", from: ["file", "replaced"].includes(from) ? from : "book" };
    return save("offer", `${hash(page + record.cell)}-${hash(source)}`, record);
  }

  // Release 0.4 stored edits without ids. As offers they are part of a saved file before their page is opened again.
  function migrate() {
    for (const [key, source] of listStored()) {
      const [, path, base] = key.match(RELEASED_KEY) ?? [];
      const page = path && namePage(path);
      if (page && offer({ page, base, source })) localStorage.removeItem(key);
    }
  }

  function writeFile() {
    const edits = Object.fromEntries(list("edit"));
    const content = { format: FORMAT, version: VERSION, edits, offers: [...list("offer").values()], solved: [...list("solved").keys()] };
    return JSON.stringify({ ...content, passed: Object.fromEntries(list("passed")) }, null, 1);
  }

  function parseFile(text) {
    let content = null;
    try {
      content = JSON.parse(text);
    } catch {
      throw new Error("it is not a file from Save my work, or it is cut short");
    }
    if (content?.format !== FORMAT) throw new Error("it is not a file from Save my work");
    if (content.version > VERSION) throw new Error("it comes from a newer edition of the book");
    const { edits, offers, solved } = content;
    const hasParts = edits instanceof Object && Array.isArray(offers) && Array.isArray(solved);
    const isIntact = hasParts && [...Object.values(edits), ...offers].every(isVersion) && solved.every(isText);
    if (!isIntact) throw new Error("it is damaged");
    return content;
  }

  // Add a file's work to this browser's. An edit that differs from one here becomes an offer; their pages are returned.
  function readFile(text) {
    const { edits, offers, solved, passed } = parseFile(text);
    const present = list("edit");
    const conflicts = new Set();
    const successes = [...offers.map(offer), ...solved.map(id => save("solved", id, true))];
    for (const id of solved) {
      const keepsOwnAnswer = present.has(id) && list("passed").get(id);
      if (isText(passed?.[id]) && !keepsOwnAnswer) successes.push(save("passed", id, passed[id]));
    }
    for (const [id, { page, base, source }] of Object.entries(edits)) {
      if (!present.has(id)) {
        successes.push(save("edit", id, { page, base, source }));
      } else if (present.get(id).source !== source) {
        successes.push(offer({ page, base, source, cell: id, from: "file" }));
        conflicts.add(page);
      }
    }
    return { edits: Object.keys(edits).length, solved, conflicts, isComplete: successes.every(Boolean) };
  }

  function create(tag, className, text = "") {
    return Object.assign(document.createElement(tag), { className, textContent: text });
  }

  function createButton(label, onClick) {
    const button = Object.assign(create("button", "dq-run-button", label), { type: "button" });
    button.addEventListener("click", onClick);
    return button;
  }

  migrate();
  const work = { page: namePage(location.pathname), namePage, hash, list, save, offer, writeFile, readFile };
  Object.assign(dqRunnable, { root, work, create, createButton });
})();
