// The SQL console. Each run has its own session, and shows the result of its last statement.
import { runLines, text, toBinary } from "./api.js";
import { byId, count, element, handler, table } from "./view.js";

const input = element("textarea");
const output = element("div.card");
const escapeByte = (character) => "\\x" + character.charCodeAt(0).toString(16).padStart(2, "0");
const note = (message) => element("p.note", message);

function describeError(error) {
  const [, state, message] = /^SQLERR (\w+) \S+ \S+ (.*)/s.exec(error) ?? [];
  return element("pre.error", state ? `${message} (SQLSTATE ${state})` : error);
}

function describeResult([columns, rows, changed, more, open]) {
  if (!Array.isArray(rows)) return [note("The result has too many columns to show.")];
  const whole = rows.filter(Array.isArray);
  const cells = whole.map((row) => row.map((cell) => (cell === null ? element("em", "NULL") : text(cell))));
  // A reply that exceeds the size limit lacks its last items.
  const summary = more?.integer !== "0" ? `The first ${count(whole.length)} rows. Use LIMIT and OFFSET for others.`
    : columns.length ? `${count(whole.length)} ${whole.length === 1 ? "row" : "rows"}`
    : changed.integer === "0" ? "OK" : `${changed.integer} changed`;
  return [
    ...(whole.length ? [table(columns.map((column) => text(column[0] ?? column)), cells)] : []),
    note(summary),
    ...(open?.integer === "1" ? [element("pre.error", "The open transaction was rolled back. End the input with COMMIT.")] : []),
  ];
}

async function submit() {
  if (!input.value.trim()) return;
  output.replaceChildren(note("Running…"));
  try {
    const statements = toBinary(input.value).replace(/[^ !#-[\]-~]/g, escapeByte);
    const [reply] = await runLines(0, [`SQL RUN "${statements}"`]);
    output.replaceChildren(...(reply.error ? [describeError(text(reply))] : describeResult(reply)));
  } catch (error) {
    output.replaceChildren(note("No result."));
    throw error;
  }
}

export const showSql = () => input.focus();

const form = element("form.bar", input, element("button.primary", "Run SQL"));
Object.assign(input, { id: "sql-input", rows: 5, spellcheck: false, placeholder: "SHOW TABLES", ariaLabel: "SQL" });
Object.assign(output, { id: "sql-output", role: "log" });
output.append(note("Ctrl+Enter runs the statements and shows the last result. Enter BEGIN through COMMIT together."));
form.onsubmit = handler(submit);
input.onkeydown = (event) => {
  if (event.key === "Enter" && (event.ctrlKey || event.metaKey)) handler(submit)(event);
};
byId("page-sql").append(form, output);
