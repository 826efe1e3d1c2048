// Additions to Sphinx's search: both spellings of English, hyphenated terms, questions, pages that lack a word, the library's names, statements by number, the order of results, and readable excerpts.
document.addEventListener("DOMContentLoaded", () => {
  if (typeof Search === "undefined") return;

  const GLOSSARY = "book/appendix/glossary", BIBLIOGRAPHY = "book/appendix/bibliography";
  const KINDS = ["algorithm", "assumption", "corollary", "definition", "exercise", "lemma", "proposition", "remark", "theorem"];
  const NUMBERED = /\b([a-z]{3,})\.? ?((?:\b[a-z]+\.)?\d+(?:\.\d+)?)\b/g;
  const FOLDER_OF = { lin: "differential", mayekar: "precision", tyagi: "precision", reisizadeh: "collaborative", xu: "adaptive" };
  const NUMERAL = /^([a-z]|[iv]+)$/; // Sphinx would mark it inside words, such as the "iv" of "given"
  const LEDGERS = ["book/appendix/errata", "book/appendix/claims"];
  const FIGURES = "book/appendix/figures";
  const HOW_TO = "book/manual/how-to";
  const CHAPTER = /^(?:<[^>]*>)*(\d+)\. /; // a title that begins with a number
  const MAX_QUERIES = 16;
  const HYPHENATED = /\b[a-z]+-[a-z\d]+/g;
  const SHORT_PART = /\b\w{1,3}\b/; // such as "k" or "all", which almost every page has
  // Sphinx ranks a page by the best of the query's words, and these stand in the headings of many pages.
  const QUESTION_WORDS = "an can could do does how i me my our should we what when where which why you your".split(" ");
  // A page may say the same with another of these: "across machines", "between machines".
  const LINKING_WORDS = "about across among between from only over so than through via".split(" ");
  const NAME = /^[a-z_]\w*(\.\w+)*$/i;
  const MEMBER = /\.[A-Z]\w*\.\w+$/; // follows the name of a class
  const LIBRARY = /^(dq|dqlab)\./i;
  const OTHER_LIBRARY = /^(ax|jax|math|matplotlib|np|numpy|pandas|pd|plt|scipy|torch)\./;
  const REFERENCE = /^(api|reference|docs|documentation)$/i;
  const KIND_OF_NAME = /^(class|function|method|module)$/;
  const EXACT_TERM = 100; // Sphinx's score for a query that equals an entry of the index
  const EXACT_NAME = 200;
  const MAX_WEIGHED = 20; // pages; almost every page has one word of a long question
  const IN_TITLE = 3, IN_HEADING = 2; // what a word counts there, relative to one in the text
  const FIRST_IN_TITLE = 4; // the first word of a question often names the task
  // Each rule swaps British and American spelling. It may invent words, because only those in the index are used.
  const SPELLINGS = [
    [/(?<=..[iy])[sz](?=e|ing|a[bt])/, { s: "z", z: "s" }],
    [/(?<=...)ou?r(?=$|s$|ed|ing|hood|al|abl|ite)/, { our: "or", or: "our" }],
    [/(?<=cent|met)(re|er)(?=s?$)/, { re: "er", er: "re" }],
    [/(?<=cent)(r|er)(?=ed|ing)/, { r: "er", er: "r" }],
    [/(?<=^gr)[ae](?=y)/, { a: "e", e: "a" }],
    [/(?<=licen|defen)[cs](?=e)/, { c: "s", s: "c" }],
  ];

  const listStems = text => Search._parseQuery(text.toLowerCase().replace("'s", ""))[1];

  const listNameStems = (title, page) => listStems(`${title} ${page.split("/").pop()}`.replace(/<[^>]*>|-/g, " "));

  const isSmall = word => [QUESTION_WORDS, LINKING_WORDS, stopwords].some(words => words.includes(word));

  // "how do i grade?" becomes "grade". A query of small words alone stays as it is.
  function dropSmallWords(query) {
    return query.replace(/\?$/, "").split(" ").filter(word => !isSmall(word)).join(" ") || query;
  }

  function isIndexed(word) {
    const stem = new Stemmer().stemWord(word);
    return Object.hasOwn(Search._index.terms, stem) || Object.hasOwn(Search._index.titleterms, stem);
  }

  function listSpellings(word) {
    const others = SPELLINGS.map(([pattern, swap]) => word.replace(pattern, found => swap[found]));
    const indexed = [...new Set([word, ...others])].filter(isIndexed);
    return indexed.length ? indexed : [word];
  }

  // Words are respelled one by one, because the book writes "quantization" but "optimisation".
  function listQueries(query) {
    const extend = (starts, part) => starts.flatMap(start => listSpellings(part).map(word => start + word));
    return query.split(/([a-z]+)/).reduce((starts, part) => extend(starts, part).slice(0, MAX_QUERIES), [""]);
  }

  // "allreduce" becomes "all-reduce" if a title or an entry of the index spells it so.
  function hyphenate(query) {
    const headings = Object.keys({ ...Search._index.alltitles, ...Search._index.indexentries }).join(" ").toLowerCase();
    const terms = new Map(headings.match(HYPHENATED)?.map(term => [term.replace("-", ""), term]));
    return query.replace(/[\w-]+/g, word => terms.get(word) ?? word);
  }

  // The index has a hyphenated term as one word. Long parts are also looked up apart: "step-size" finds "step size".
  function listWordings(query) {
    const join = term => (isIndexed(term.replace("-", "")) ? term.replace("-", "") : term);
    const joinShort = term => (SHORT_PART.test(term) ? join(term) : term);
    return [...new Set([query.replace(HYPHENATED, join), query.replace(HYPHENATED, joinShort)])];
  }

  // Titles and entries are compared with the query itself, and the text of pages with its words.
  function find(query) {
    const lookUp = words => Search._performSearch(query, ...Search._parseQuery(words).slice(1));
    return listWordings(dropSmallWords(query)).flatMap(lookUp).map(result => rank(result, query));
  }

  // The pages that have a word in any spelling, those that have it in a heading, and those that newcomers call so.
  function locateWord(word) {
    const { docnames, terms, titleterms } = Search._index;
    const stem = spelling => new Stemmer().stemWord(spelling);
    const stems = [...new Set([word, ...listSpellings(word)])].map(stem);
    const listPages = index => stems.flatMap(stem => (Object.hasOwn(index, stem) ? index[stem] : []));
    const headed = new Set(listPages(titleterms));
    const described = Object.keys(dqSearchWords).filter(page => dqSearchWords[page].split(" ").some(one => stems.includes(stem(one))));
    const called = new Set(described.map(page => docnames.indexOf(`book/${page}`)));
    return { word, stems, headed, called, pages: new Set([...listPages(terms), ...headed, ...called]) };
  }

  // How many different words each page has, relative to the mean.
  function measurePages() {
    const sizes = Search._index.docnames.map(() => 0);
    for (const page of Object.values(Search._index.terms).flat()) sizes[page] += 1;
    const mean = sizes.reduce((sum, size) => sum + size) / sizes.length;
    return sizes.map(size => size / mean);
  }

  // By page, the stems of the glossary's terms that it teaches, if the query has the whole term.
  function listTaught(stems) {
    const taught = Search._index.docnames.map(() => []);
    for (const [entry, places] of Object.entries(Search._index.indexentries)) {
      const pages = places.filter(([, anchor]) => !anchor).map(([page]) => page);
      const own = pages.length && !/\d$|paper$/.test(entry) ? [...listStems(entry)] : []; // not "Theorem 2"
      if (own.every(stem => stems.includes(stem))) pages.forEach(page => taught[page].push(...own));
    }
    return taught;
  }

  // For a query of several words, every page with one of them, the most relevant first. A word counts more if few pages
  // have it, and less below the title of a long page, which has many words by chance. For one word, the pages that
  // newcomers call so.
  function weighPages(query) {
    const { docnames, titles } = Search._index;
    const words = [...new Set(splitQuery(listWordings(dropSmallWords(query)).at(-1).replace(/'s?\b/g, "")))];
    const found = words.filter(word => listStems(word).size).map(locateWord);
    if (found.length < 2) return [...(found[0]?.called ?? [])].map(page => ({ page, weight: 1, missing: [] }));
    const sizes = measurePages();
    const taught = listTaught(found.flatMap(({ stems }) => stems));
    const weighPage = (docname, page) => {
      const named = [...listNameStems(titles[page], docname), ...taught[page]];
      const weighWord = ({ word, stems, headed, called, pages }) => {
        const rarity = Math.log(1 + docnames.length / pages.size);
        if (called.has(page) || stems.some(stem => named.includes(stem))) return rarity * (word === found[0].word ? FIRST_IN_TITLE : IN_TITLE);
        return (rarity * (headed.has(page) ? IN_HEADING : 1) * 2) / (1 + Math.max(sizes[page], 1));
      };
      const weight = found.filter(({ pages }) => pages.has(page)).map(weighWord).reduce((sum, one) => sum + one, 0);
      return { page, weight, missing: found.filter(({ pages }) => !pages.has(page)).map(({ word }) => word) };
    };
    return docnames.map(weighPage).filter(({ weight }) => weight).sort((one, other) => other.weight - one.weight);
  }

  // Sphinx lists only pages that have every word, and scores them by whether one is in a heading. The weight says more,
  // and a page about the subject may lack a word of the question.
  function rescore(results, weighed) {
    const { docnames, filenames, titles } = Search._index;
    const scorePage = weight => Scorer.term + ((Scorer.title - Scorer.term) * weight) / weighed[0].weight;
    const scores = new Map(weighed.map(({ page, weight }) => [docnames[page], scorePage(weight)]));
    const complete = results.map(([page, title, anchor, description, score, file]) => {
      const isByWords = !anchor && score >= Scorer.term && score < Scorer.title + 1;
      return [page, title, anchor, description, isByWords ? (scores.get(page) ?? score) : score, file];
    });
    const best = weighed.slice(0, MAX_WEIGHED).map(({ page, weight, missing }) => {
      const note = missing.length ? ` <small>(without: ${missing.join(", ")})</small>` : ""; // only letters and digits
      return [docnames[page], titles[page] + note, "", null, scorePage(weight), filenames[page]];
    });
    return [...best, ...complete];
  }

  // The entries of the reference. An entry's anchor is its full name, and a module has its name as its title.
  function listEntries() {
    return Object.entries(Search._index.alltitles).flatMap(([title, places]) =>
      places
        .map(([page, anchor]) => ({ page, anchor, name: anchor === title.replaceAll(".", "-") ? title : anchor }))
        .filter(({ name }) => name?.startsWith("dqlab.")),
    );
  }

  // The entries whose names end in these parts, the best first: in the case that was typed, then the shortest path.
  function matchEntries(name) {
    const ending = `.${name}`;
    const hasCase = entry => Number(`.${entry.name}`.endsWith(ending));
    const depth = entry => entry.name.split(".").length;
    return listEntries()
      .filter(entry => `.${entry.name}`.toLowerCase().endsWith(ending.toLowerCase()))
      .sort((one, other) => hasCase(other) - hasCase(one) || depth(one) - depth(other) || one.name.localeCompare(other.name));
  }

  // The entries for code such as "dq.run(...)", "@dq.method", "run.save" or "TopK".
  function lookUpName(typed) {
    const name = typed.replace(/\([^()]*\)|\($/g, "").replace(/^[@.]/, "");
    if (!NAME.test(name)) return [];
    const entries = matchEntries(name.replace(LIBRARY, "dqlab."));
    if (!/[._(@]/.test(typed)) {
      // A plain word is a name only with the name's own capitals: "gossip" and "topk" ask for a chapter.
      return /[A-Z]/.test(name) ? entries.filter(entry => entry.name.endsWith(`.${name}`)) : [];
    }
    if (entries.length || OTHER_LIBRARY.test(name)) return entries;
    // The dot follows a wrong module, as in "dq.TopK", or a variable, as in "result.table", which asks for a method.
    const namesakes = matchEntries(name.split(".").pop());
    const methods = namesakes.filter(entry => MEMBER.test(entry.name));
    return methods.length && !LIBRARY.test(name) ? methods : namesakes;
  }

  // Names come first. A term that a chapter teaches, such as "DIANA", finds the chapter first and the class next.
  function findNames(typed) {
    const { docnames, filenames, indexentries, titles } = Search._index;
    const best = Object.hasOwn(indexentries, typed.toLowerCase()) ? EXACT_TERM - 1 : EXACT_NAME;
    return lookUpName(typed).map(({ page, anchor, name }, at, all) => {
      const title = `${titles[page]} > ${name.replace(LIBRARY, "dq.")}`;
      return [docnames[page], title, `#${anchor}`, null, best - at / all.length, filenames[page]];
    });
  }

  // "ADMM reference" and "docs of the Server class" ask for the entry, even if a chapter teaches the term.
  function findReference(typed) {
    const words = typed.replace(/\?$/, "").split(/\s+/).filter(word => !isSmall(word.toLowerCase()));
    const names = words.filter(word => !REFERENCE.test(word) && !KIND_OF_NAME.test(word));
    return words.some(word => REFERENCE.test(word)) && names.length === 1 ? findNames(`${names[0]}()`) : [];
  }

  // A task in several words, all of which a recipe's heading has. It comes before pages that merely mention them.
  function findRecipes(query) {
    const { alltitles, docnames, filenames, titles } = Search._index;
    const stems = [...listStems(query)];
    if (stems.length < 2) return [];
    return Object.entries(alltitles).flatMap(([title, places]) =>
      places
        .filter(([page]) => docnames[page] === HOW_TO && stems.every(stem => listStems(title).has(stem)))
        .map(([page, anchor]) => [HOW_TO, `${titles[page]} > ${title}`, `#${anchor}`, null, Scorer.title + 1, filenames[page]]),
    );
  }

  // "Lin fig. 4" and its like become the heading that the list of the papers' figures has.
  function nameFigure(query) {
    const [, kind, number] = query.match(/\b(fig|table)(?:ure|\.)? ?(\d)\b/) ?? [];
    const [author] = query.match(/\b(lin|reisizadeh|xu)\b/) ?? [];
    return kind && author ? [`${kind === "fig" ? "figure" : kind} ${number} of ${author} et al.`] : [];
  }

  // "Theorem IV.1" for a query such as "thm. iv.1 of lin et al.".
  function nameStatement(query) {
    for (const [, word, number] of query.matchAll(NUMBERED)) {
      const kind = KINDS.find(kind => kind.startsWith(word.replace("thm", "theorem")) || word === `${kind}s`);
      if (kind) return `${kind[0].toUpperCase()}${kind.slice(1)} ${number.toUpperCase()}`;
    }
    return null;
  }

  // The book's statement of this name, then a paper's in the chapters that teach it, then the pages that mention it.
  // If the query names an author, that paper's comes first. paper_statements.py makes the entries and their anchors.
  function findStatement(name, query) {
    const { docnames, filenames, indexentries, titles } = Search._index;
    const author = Object.keys(FOLDER_OF).find(author => splitQuery(query).includes(author));
    const own = (indexentries[name.toLowerCase()] ?? []).map(([page, anchor]) => (
      [docnames[page], `${titles[page]} > ${name}`, `#${anchor}`, null, EXACT_TERM + 1, filenames[page]]
    ));
    const papers = (indexentries[`${name.toLowerCase()} of a paper`] ?? []).map(([page, anchor, isTaught]) => {
      const isInBox = anchor.startsWith("says-");
      let score = LEDGERS.includes(docnames[page]) ? Scorer.title : Scorer.term;
      if (isTaught) score = docnames[page].startsWith(`book/${FOLDER_OF[author]}/`) ? EXACT_NAME : EXACT_TERM;
      if (isInBox || !anchor) score -= 1;
      const title = isInBox ? `${titles[page]} > What the paper says` : `${titles[page]} (the paper's ${name})`;
      return [docnames[page], title, anchor && `#${anchor}`, null, score, filenames[page]];
    });
    return [...own, ...papers].sort(compare);
  }

  // Among pages with a word of the query in some heading, those that are named after it come first. Less than 1.
  // The first word breaks ties: in "grade assignments" it names the task.
  function measureName(title, page, query) {
    const named = listNameStems(title, page);
    const stems = [...listStems(dropSmallWords(query))];
    const matches = stems.filter(stem => named.has(stem)).length + (named.has(stems[0]) ? 0.5 : 0);
    return matches / (stems.length + 1);
  }

  // Chapters come before the glossary, the lists of claims and errata, and the bibliography.
  function rank([page, title, anchor, description, score, file], query) {
    if (page === FIGURES && anchor && query.endsWith(" et al.")) {
      score = 100;
    } else if (page === GLOSSARY && anchor.startsWith("#term-")) {
      [title, score] = [`${title} > ${anchor.slice("#term-".length).replaceAll("-", " ")}`, Scorer.term - 1];
    } else if (LEDGERS.includes(page) && !page.endsWith(query) && score < 100) {
      score = Math.min(score, Scorer.term - 2);
    } else if (page === BIBLIOGRAPHY && score <= Scorer.term) {
      score = 1;
    } else if (!anchor && score === Scorer.title) {
      score += measureName(title, page, query);
    }
    return [page, title, anchor, description, score, file];
  }

  // Of equal scores, chapters come first, in the order of the book.
  function compare(one, other) {
    const number = ([, title]) => Number(title.match(CHAPTER)?.[1] ?? Number.MAX_SAFE_INTEGER);
    return one[4] - other[4] || number(other) - number(one) || _orderResultsByScoreThenName(one, other);
  }

  // Sphinx displays the last result first, and of equal places the map keeps the last, which has the best score.
  function merge(results) {
    const hasTerm = results.some(([page, , anchor]) => page === GLOSSARY && anchor);
    const wanted = results.filter(([page, , anchor]) => !(hasTerm && page === GLOSSARY && !anchor));
    const places = new Map(wanted.sort(compare).map(result => [result[0] + result[2], result]));
    return [...places.values()].sort(compare);
  }

  if (Search._performSearch) { // older versions of Sphinx keep their own search
    Search.query = typed => {
      const plain = typed.toLowerCase().trim().replace(/\s+/g, " ");
      const name = nameStatement(plain);
      const places = name ? findStatement(name, plain) : [];
      if (places.length) {
        localStorage.removeItem("sphinx_highlight_terms"); // the link's target is marked instead
        const number = name.split(" ")[1];
        _displayNextItem(places, places.length, new Set([number]), new Set([name.toLowerCase()]));
        return;
      }
      const queries = [...new Set([plain, dropSmallWords(plain), hyphenate(plain), ...nameFigure(plain)])].flatMap(listQueries);
      const names = [...findNames(typed.trim()), ...findReference(typed.trim())];
      const complete = [...queries.flatMap(find), ...queries.flatMap(findRecipes), ...names];
      const results = merge(rescore(complete, weighPages(plain)));
      const [, stems, , words] = Search._parseQuery(queries.map(dropSmallWords).flatMap(listWordings).join(" "));
      for (const term of queries.join(" ").match(HYPHENATED) ?? []) {
        stems.add(term); // the excerpt surrounds the last of these that the page has
        words.add(term);
      }
      const marked = [...words].filter(word => !NUMERAL.test(word));
      if (SPHINX_HIGHLIGHT_ENABLED) localStorage.setItem("sphinx_highlight_terms", marked.join(" "));
      _displayNextItem(results, results.length, stems, new Set(marked));
    };
  }

  // What the search shows of a page: its text, without formulas in TeX and the words of buttons.
  Search.htmlToText = (text, anchor) => {
    const page = new DOMParser().parseFromString(text, "text/html");
    page.querySelectorAll(".headerlink, script, style, svg, button, .header-article, .toggle-details__summary, .above-input > summary, .dq-ask").forEach(part => part.remove());
    page.querySelectorAll(".math").forEach(formula => formula.replaceWith("…"));
    const part = (anchor && page.getElementById(anchor.slice(1))) || page.querySelector("article");
    if (part?.matches(".glossary dt")) return `${part.textContent}: ${part.nextElementSibling.textContent}`;
    if (part?.matches(".dq-named")) return (part.closest(".admonition-title")?.parentElement ?? part.closest("p") ?? part).textContent;
    return part ? part.textContent : "";
  };
});
