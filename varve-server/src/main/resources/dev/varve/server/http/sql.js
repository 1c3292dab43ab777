// The SQL page: runs what is in the editor, and shows the outcome.
import { login } from "./api.js";
import { loadIndexes } from "./catalog.js";
import { createEditor } from "./editor.js";
import { mayStore, remember, showHistory } from "./history.js";
import { lastQuery } from "./rerun.js";
import { preferView, showResult } from "./result.js";
import { catalog, refreshCatalog, startSchema } from "./schema.js";
import { database, quoteName, quoteText, Session } from "./session.js";
import { splitStatements } from "./statements.js";
import { ask, button, byId, count, dialog, duration, element, empty, failure, fill, handler, loading, note, plural, shorten, table, tabStore } from "./view.js";

const SIMILAR_ROWS = 20;
const READ_ONLY_VIOLATION = "25006";
const KEEPS_CATALOG = /^(SELECT|EXPLAIN|SHOW|SET|BEGIN|FETCH)/;
const CHANGES_ROWS = /^(INSERT|UPDATE|DELETE|MERGE)/;
const output = byId("sql-output");
const session = new Session();
let editor;
let running = false;
let dispose;

function show(...children) {
  dispose?.();
  dispose = undefined;
  fill(output, element("div.messages", ...children));
}

function setRunning(now) {
  running = now;
  byId("cancel").hidden = !now;
  byId("transaction").hidden = !session.inTransaction;
  output.ariaBusy = now;
  for (const id of ["run", "run-all", "explain", "analyze", "commit", "rollback"]) byId(id).ariaDisabled = now;
}

function describeError({ state, message, detail, hint, position, start }, locate) {
  const place = locate?.(position < 0 ? start : position, position >= 0);
  return element("div.failure", { role: "alert" },
    element("pre.error", message),
    detail && element("pre", detail),
    hint && element("pre", `Hint: ${hint}`),
    note(`SQLSTATE ${state} `, place && button(`Line ${place.line}, column ${place.column}`, place.visit, "link")));
}

function describeStatements({ statements, ran, error }, sql) {
  const outcome = ({ tag, changed }) => (CHANGES_ROWS.test(tag) ? `${tag}: ${plural(changed, "row")} changed` : `${tag}: done`);
  if (ran === 1 && !error) return [element("p.done", `${outcome(statements[0])} in ${duration(statements[0].millis / 1000)}`)];
  return [
    ran > statements.length && note(`The last ${statements.length} of ${count(ran)} statements.`),
    ran > 0 && table(["Statement", "Outcome", ">Time"], statements.map((each) =>
      [element("pre", shorten(sql.slice(each.start, each.end).replace(/\s+/g, " "), 100)), outcome(each), duration(each.millis / 1000)])),
  ];
}

/** Runs `prefix` and `text` with `run`. `range` is where the editor has that text, if it does. */
async function execute(text, range, prefix = "", run = (sql) => session.run(sql)) {
  if (running) return;
  const sql = prefix + text;
  const before = editor.text();
  const began = performance.now();
  const clock = loading("Running…");
  const timer = setInterval(() => (clock.textContent = `Running for ${((performance.now() - began) / 1000).toFixed(1)} s. Esc cancels.`), 200);
  if (range) editor.markRun(range);
  show(clock);
  setRunning(true);
  try {
    const reply = await run(sql);
    remember(sql, reply.millis, !!reply.error);
    const locate = range && editor.text() === before
      ? (offset, exact) => exact && editor.markError(range.start + Math.max(0, offset - prefix.length)) : undefined;
    const notices = reply.notices.map((notice) => element("pre.notice", notice));
    if (reply.result) {
      const messages = notices.length || reply.ran > 1 ? [...notices, ...describeStatements(reply, sql)] : undefined;
      dispose = showResult(output, reply, { query: lastQuery(sql, reply.statements), messages, findSimilar, runNew, cancel: () => session.cancel() });
    } else {
      show(reply.error && describeError(reply.error, locate), ...notices, ...describeStatements(reply, sql),
        !reply.error && reply.ran === 0 && note("There was no statement to run."));
    }
    if (reply.statements.some(({ tag }) => !KEEPS_CATALOG.test(tag))) refreshCatalog();
  } catch (error) {
    show(failure(error));
    if (error.status === 403 || error.status === 404) refreshCatalog();
  } finally {
    clearInterval(timer);
    setRunning(false);
  }
}

const runRange = (range, ...how) => execute(editor.text().slice(range.start, range.end), range, ...how);

function runCurrent() {
  const range = editor.current();
  if (!range) throw new Error("Put the cursor in a statement, or select one.");
  return runRange(range);
}

const runAll = () => runRange({ start: 0, end: editor.text().length });

/** A setting or a temporary table can change what a name without its schema means. */
const nameOf = (relation) => (session.hasState ? relation.qualified : relation.name);

async function runNew(sql, view = "Table") {
  if (running) return;
  preferView(view);
  await runRange(editor.append(sql));
}

const confirmAnalysis = () => ask("Run this statement?", [note("Analyzing a statement runs it, including the changes that it makes.")], "Analyze");

/** The text does not show whether a function or a view changes data, so a read-only run finds out. */
async function runUnlessChanging(sql) {
  const reply = await session.run(sql, true);
  if (reply.error?.state !== READ_ONLY_VIOLATION) return reply;
  if (await confirmAnalysis()) return session.run(sql);
  throw new Error("The statement was not analyzed. Nothing was changed.");
}

async function explain(analyze) {
  const range = editor.current();
  const text = range ? editor.text().slice(range.start, range.end) : "";
  const statements = splitStatements(text);
  if (statements.length !== 1) throw new Error("Put the cursor in one statement, or select one.");
  const { start } = statements[0];
  const own = /^explain\s*(\([^)]*\)|((analy[sz]e|verbose)\b\s*)*)/i.exec(text.slice(start))?.[0].length ?? 0;
  const changes = analyze && /\b(insert|update|delete|merge|execute|create)\b/i.test(text);
  if (changes && !(await confirmAnalysis())) return;
  await runRange({ start: range.start + start + own, end: range.end }, analyze ? "EXPLAIN ANALYZE " : "EXPLAIN ",
    analyze && !changes ? runUnlessChanging : undefined);
}

/** Searches the column's table with the distance of its vector index, so that the index is used. */
async function findSimilar(column, vector) {
  const relation = catalog.relations.find((each) => each.oid === column.table);
  const vectors = (catalog.columns.get(column.table) ?? []).filter((each) => /\b(vector|halfvec)\b/.test(each.type));
  const source = vectors.length === 1 ? vectors[0] : vectors.find((each) => each.label === column.name);
  if (!relation || !source) throw new Error("To find similar rows, select the vector column of a table under its own name.");
  const index = (await loadIndexes(relation.oid)).find((each) => each.columns === source.attnum && /hnsw|ivfflat|vector/i.test(each.definition));
  const method = index?.definition.replace(/^.*?\(/, "") ?? "cosine";
  const operator = /cosine/.test(method) ? "<=>" : /'dot'|_ip_ops/.test(method) ? "<#>" : /_l1_ops/.test(method) ? "<+>" : "<->";
  await runNew(`SELECT ${source.name} ${operator} ${quoteText(vector)} AS distance, *\nFROM ${nameOf(relation)} ORDER BY 1 LIMIT ${SIMILAR_ROWS};`);
}

function showSchema(shown) {
  byId("page-sql").classList.toggle("browsing", shown);
  byId("schema-toggle").ariaExpanded = shown;
}

function openRelation(relation, view) {
  showSchema(false);
  return runNew(`SELECT * FROM ${nameOf(relation)};`, view);
}

function start() {
  const draft = `draft.${login.user}`;
  const key = (action) => () => void handler(action)();
  editor = createEditor(byId("editor"), tabStore.get(draft) ?? "", {
    "Ctrl-Enter": key(runCurrent), "Cmd-Enter": key(runCurrent), "Shift-Ctrl-Enter": key(runAll), "Shift-Cmd-Enter": key(runAll),
  });
  editor.onChange(() => tabStore.set(draft, mayStore(editor.text()) ? editor.text() : ""));
  startSchema({ open: (relation) => openRelation(relation), insert: editor.insert, describe: (name, definition) => dialog(name, element("pre", definition)) });
  const cancel = () => session.cancel();
  Object.entries({
    run: runCurrent,
    "run-all": runAll,
    explain: () => explain(false),
    analyze: () => explain(true),
    cancel,
    commit: () => execute("COMMIT"),
    rollback: () => execute("ROLLBACK"),
    history: () => showHistory((sql) => (editor.append(sql), editor.focus())),
    "schema-toggle": () => showSchema(byId("schema-toggle").ariaExpanded !== "true"),
  }).forEach(([id, action]) => (byId(id).onclick = handler(action)));
  byId("sql-database").onchange = handler(async ({ target }) => {
    await execute(`USE ${quoteName(target.value)}`);
    target.value = database;
  });
  // A button that was clicked may be gone, and the focus with it.
  addEventListener("keydown", (event) => event.key === "Escape" && (running || session.result?.isReading)
    && !byId("page-sql").hidden && !document.querySelector("dialog") && handler(cancel)(event));
  addEventListener("beforeunload", (event) => session.inTransaction && event.preventDefault());
  addEventListener("pagehide", session.close);
  const keys = (...names) => element("kbd", names.join("+"));
  show(empty("Run a statement, or choose a table",
    keys("Ctrl", "Enter"), " runs the statement at the cursor. ", keys("Ctrl", "Space"), " completes a name."));
}

/** `?table=` shows a table's rows, in the tab `&view=`. A link can never supply SQL, as another site could have made it. */
export async function showSql(parameters) {
  if (!editor) start();
  if (matchMedia("(hover: hover)").matches) editor.focus();
  await refreshCatalog();
  const name = parameters.get("table");
  const tables = catalog.relations.filter((each) => each.isTable);
  const wanted = tables.find((each) => each.name === name) ?? tables.find((each) => each.label === name);
  if (wanted) await openRelation(wanted, parameters.get("view") ?? "Table");
  else if (name) throw new Error("The table in the link does not exist.");
}
