// The reader's edits, in the browser's local storage. A key names the page and the book's version of the cell.
(() => {
  "use strict";

  const PREFIX = `dq-code:${location.pathname.replace(/\.html$/, "")}:`;

  // FNV-1a.
  function hash(text) {
    let value = 0x811c9dc5;
    for (const character of text) value = Math.imul(value ^ character.codePointAt(0), 0x01000193);
    return (value >>> 0).toString(36);
  }

  // A key for each cell. Equal cells are told apart by their order.
  function listKeys(originals) {
    const countEarlier = index => originals.slice(0, index).filter(other => other === originals[index]).length;
    return originals.map((original, index) => `${PREFIX}${hash(original)}-${countEarlier(index)}`);
  }

  // All edits of this page, by key.
  function load() {
    try {
      return new Map(Object.entries(localStorage).filter(([key]) => key.startsWith(PREFIX)));
    } catch {
      return new Map(); // the browser forbids storage
    }
  }

  // Store an edit, or remove it if `source` is null. Returns whether that succeeded.
  function save(key, source) {
    try {
      if (source === null) localStorage.removeItem(key);
      else localStorage.setItem(key, source);
      return true;
    } catch {
      return false; // storage is forbidden, or full
    }
  }

  // The index of the cell that an edit of an older version most likely belongs to, by the words that they share.
  function findClosest(source, originals) {
    const listWords = text => new Set(text.match(/\w+/g));
    const words = listWords(source);
    const similarities = originals.map(listWords).map(other => {
      const shared = [...other].filter(word => words.has(word)).length;
      return shared / (words.size + other.size - shared || 1);
    });
    return similarities.indexOf(Math.max(...similarities));
  }

  dqRunnable.edits = { listKeys, load, save, findClosest };
})();
