// Writes rows as CSV or JSON, and hands files to the browser.
import { isJson, isNumeric, uniqueNames } from "./columns.js";
import { element } from "./view.js";

const PIECE_ROWS = 5000;
const NUMBER = /^-?\d+(\.\d+)?(e[-+]?\d+)?$/i;

/** The type keeps a browser from ever showing the data as a page. */
export function save(parts, name) {
  const href = URL.createObjectURL(new Blob(parts, { type: "application/octet-stream" }));
  element("a", { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

/**
 * Text is always quoted, as a spreadsheet may also split at semicolons and tabs. It gets an
 * apostrophe if a spreadsheet would run it as a formula, or if it looks guarded already. `varve load`
 * has the same rule, and removes exactly that apostrophe.
 */
function csvText(text) {
  return `"${(/^'*(?:[\t\r\n]|\s*[=+\-@＝＋－＠])/.test(text) ? `'${text}` : text).replaceAll('"', '""')}"`;
}

const FORMATS = {
  CSV(columns) {
    const field = (value, i) => (value === null ? "" : isNumeric(columns[i]) && NUMBER.test(value) ? value : csvText(value));
    // The byte order mark makes Excel read UTF-8.
    return { head: `\ufeff${columns.map(({ name }) => csvText(name)).join(",")}\r\n`, row: (row) => `${row.map(field).join(",")}\r\n`, tail: "" };
  },
  JSON(columns) {
    const keys = uniqueNames(columns).map((name) => JSON.stringify(name));
    const isLiteral = (value, column) => isJson(column) || column.kind === "BOOLEAN" || (isNumeric(column) && NUMBER.test(value));
    const member = (value, i) => `${keys[i]}: ${value !== null && isLiteral(value, columns[i]) ? value : JSON.stringify(value)}`;
    let rows = 0;
    return { head: "[", row: (row) => `${rows++ ? "," : ""}\n{${row.map(member).join(", ")}}`, tail: "\n]\n" };
  },
};

/** Saves the rows that `produce(consume)` passes on. */
export async function download(name, columns, produce) {
  const format = FORMATS[name](columns);
  const parts = [format.head];
  await produce((rows) => {
    if (rows.some((row) => row.some((value) => value?.omitted))) {
      throw new Error("The result has values that are too large for the browser. Use varve sql to export it.");
    }
    for (let i = 0; i < rows.length; i += PIECE_ROWS) parts.push(new Blob([rows.slice(i, i + PIECE_ROWS).map(format.row).join("")]));
  });
  save([...parts, format.tail], `result.${name.toLowerCase()}`);
}
