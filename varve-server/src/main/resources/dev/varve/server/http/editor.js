// The SQL editor: CodeMirror with completion from the catalog.
import { catalog } from "./schema.js";
import { splitStatements, statementAt } from "./statements.js";
import { element } from "./view.js";

const COMPLETIONS_MAX = 50;
const KEYWORDS = `SELECT FROM WHERE ORDER GROUP BY LIMIT OFFSET HAVING JOIN LEFT RIGHT INNER CROSS LATERAL ASOF USING
  DISTINCT BETWEEN LIKE ILIKE EXISTS CASE WHEN THEN ELSE NULL TRUE FALSE INTERVAL DESC UNION EXCEPT INTERSECT WITH
  RECURSIVE OVER PARTITION LATEST INSERT INTO VALUES UPDATE DELETE RETURNING CONFLICT MERGE CREATE ALTER DROP TABLE
  INDEX VIEW SCHEMA SEQUENCE FUNCTION TRIGGER COLUMN PRIMARY FOREIGN REFERENCES UNIQUE DEFAULT CONSTRAINT TRUNCATE
  GRANT REVOKE BEGIN COMMIT ROLLBACK EXPLAIN ANALYZE SHOW TABLES INTEGER BIGINT BOOLEAN NUMERIC TIMESTAMP TIMESTAMPTZ
  VECTOR SPATIAL`.split(/\s+/);
const SHORT_KEYWORDS = "ADD ALL AND ANY AS ASC DO END FOR FULL IF IN IS KEY NOT ON OR SET TO USE".split(" ");
const NAME = /(?:[\p{L}_][\p{L}\d_$]*|"[^"]+")/u.source;
const SOURCE = new RegExp(`(?:\\b(?:from|join|update|into|table|using)\\s+|,\\s*)((?:${NAME}\\.)?${NAME})(?=(?:\\s+(?:as\\s+)?(${NAME}))?)`, "giu");
const [IN_WORD, IN_QUOTES] = ["[\\p{L}\\d_$]*", '"[^"]*'].map((start) => new RegExp(`(?:(${NAME})\\.)?(${start})$`, "u"));

const unquote = (name) => (name.startsWith('"') ? name.slice(1).replace(/"$/, "") : name.toLowerCase());

/** Returns the relations that a statement names, with their aliases. */
function sources(statement) {
  return [...statement.matchAll(SOURCE)].flatMap(([, name, alias]) => {
    const [label, schema] = name.match(new RegExp(NAME, "gu")).map(unquote).reverse();
    const named = catalog.relations.filter((each) => each.label === label && (!schema || each.schema === schema));
    return named.map((relation) => ({ relation, names: [label, alias && unquote(alias)] }));
  });
}

function candidates(statement, before, qualifier) {
  const columns = ({ relation }) => (catalog.columns.get(relation.oid) ?? []).map(({ label, name, type }) => [label, name, type]);
  const kind = (relation) => (relation.isTable ? "table" : "view");
  if (qualifier) {
    return [
      ...sources(statement).filter(({ names }) => names.includes(qualifier)).flatMap(columns),
      ...catalog.relations.filter((each) => each.schema === qualifier)
        .map((each) => [each.label, each.name.match(new RegExp(`${NAME}$`, "u"))[0], kind(each)]),
    ];
  }
  const relations = catalog.relations.map((each) => [each.label, each.name, kind(each)]);
  if (/\b(from|join|update|into|table)\s+$/i.test(before)) return relations;
  return [
    ...sources(statement).flatMap(columns),
    ...KEYWORDS.map((word) => [word, word, ""]),
    ...relations,
    ...catalog.functions.map((name) => [name, `${name}(`, "function"]),
  ];
}

function complete(editor) {
  const cursor = editor.getCursor();
  if (/comment|string$/.test(editor.getTokenAt(cursor).type)) return undefined;
  const text = editor.getValue();
  const offset = editor.indexFromPos(cursor);
  const line = editor.getLine(cursor.line).slice(0, cursor.ch);
  const [whole, qualifier, typed] = (line.split('"').length % 2 === 0 && IN_QUOTES.exec(line.slice(-260))) || IN_WORD.exec(line.slice(-260));
  const { start, end } = statementAt(text, offset) ?? {};
  const prefix = unquote(typed).toLowerCase();
  const found = new Map();
  for (const [label, name, detail] of candidates(text.slice(start, end), text.slice(start, offset - whole.length), qualifier && unquote(qualifier))) {
    if (label.toLowerCase().startsWith(prefix) && !found.has(name)) found.set(name, [label, detail]);
  }
  // Enter after a whole word must start a new line.
  const isWhole = SHORT_KEYWORDS.includes(prefix.toUpperCase()) || [...found.values()].some(([label]) => label.toLowerCase() === prefix);
  if (isWhole && !editor.state.askedToComplete) return undefined;
  return {
    from: CodeMirror.Pos(cursor.line, cursor.ch - typed.length),
    to: cursor,
    list: [...found].slice(0, COMPLETIONS_MAX).map(([name, [label, detail]]) =>
      ({ text: name, render: (item) => item.append(element("span", label), element("span.aside", detail)) })),
  };
}

export function createEditor(host, value, keys) {
  const suggest = (asked) => {
    editor.state.askedToComplete = asked;
    editor.showHint({ hint: complete, completeSingle: false, closeCharacters: /[\s()[\]{};:>,]/ });
  };
  const editor = CodeMirror(host, {
    value,
    // The mode's own list includes names such as "a" and "name".
    mode: { ...CodeMirror.resolveMode("text/x-pgsql"), keywords: Object.fromEntries([...KEYWORDS, ...SHORT_KEYWORDS].map((word) => [word.toLowerCase(), true])) },
    theme: "varve",
    lineNumbers: true,
    lineWrapping: true,
    matchBrackets: true,
    smartIndent: false,
    screenReaderLabel: "SQL",
    placeholder: "SELECT * FROM …",
    // Tab moves the focus, as elsewhere on the page.
    extraKeys: { Tab: false, "Shift-Tab": false, "Ctrl-Space": () => suggest(true), "Ctrl-/": "toggleComment", "Cmd-/": "toggleComment", ...keys },
  });
  editor.setCursor(editor.lineCount(), 0);
  editor.on("inputRead", (_, change) => {
    const before = editor.getLine(change.from.line).slice(0, editor.getCursor().ch).slice(-260);
    if (change.origin === "+input" && !editor.state.completionActive && /(?<![\p{L}\d_])[\p{L}_"][\p{L}\d_]*[\p{L}\d_.]$/u.test(before)) suggest(false);
  });
  new ResizeObserver(() => editor.refresh()).observe(host);

  let marks = [];
  const clearMarks = () => marks.splice(0).forEach((mark) => mark.clear());
  const mark = (start, end, className) => marks.push(editor.markText(editor.posFromIndex(start), editor.posFromIndex(end), { className }));
  editor.on("changes", clearMarks);

  return {
    text: () => editor.getValue(),
    focus: () => editor.focus(),
    onChange: (listener) => editor.on("changes", listener),

    /** Returns the range of the selection, or of the statement at the cursor, or undefined. */
    current() {
      const [start, end] = ["from", "to"].map((side) => editor.indexFromPos(editor.getCursor(side)));
      return start < end ? { start, end } : statementAt(editor.getValue(), start);
    },

    insert(text) {
      editor.replaceSelection(text);
      editor.focus();
    },

    /** Adds a statement at the end, unless it is there, moves the cursor to it and returns its range. */
    append(statement) {
      const text = editor.getValue();
      const all = splitStatements(text);
      let range = all.find(({ start, end }) => text.slice(start, end) === statement);
      if (!range) {
        const last = all.at(-1);
        if (last && text[last.end - 1] !== ";") editor.replaceRange(";", editor.posFromIndex(last.end));
        const kept = editor.getValue().trimEnd().length;
        editor.replaceRange((kept ? "\n\n" : "") + statement, editor.posFromIndex(kept), editor.posFromIndex(Infinity));
        range = { start: kept && kept + 2, end: editor.getValue().length };
      }
      editor.setCursor(editor.posFromIndex(range.end));
      return range;
    },

    /** Marks what is being run. */
    markRun({ start, end }) {
      editor.closeHint();
      clearMarks();
      if (splitStatements(editor.getValue()).length > 1) mark(start, end, "ran");
    },

    /** Underlines the word at an offset. Returns its line and column, and a function that moves there. */
    markError(offset) {
      const text = editor.getValue();
      const length = /^(?:[\p{L}\d_.$]+|"[^"\n]*"|'[^'\n]*'|\S)/u.exec(text.slice(offset))?.[0].length;
      mark(length ? offset : text.slice(0, offset).trimEnd().length - 1, offset + (length ?? 0), "wrong");
      const position = editor.posFromIndex(offset);
      editor.scrollIntoView(position, 20);
      return { line: position.line + 1, column: position.ch + 1, visit: () => (editor.setCursor(position), editor.focus()) };
    },
  };
}
