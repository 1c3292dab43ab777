// Sends a dropped file to the server, shows the tables that it would make, and loads it.
import { randomId, request } from "./api.js";
import { database, MAIN_DATABASE } from "./session.js";
import { ask, badge, button, byId, bytes, card, count, element, failure, fill, handler, link, loading, note, plural, select, shorten, table } from "./view.js";

const PIECE_BYTES = 1 << 20;
const PROGRESS_MILLIS = 500;
const host = byId("upload");

/** The options of `varve load`: name, label, and a placeholder or the choices. */
const OPTIONS = [
  ["table", "Table", "From the file's name"],
  ["key", "Primary key", "A column; none by default"],
];
const MORE_OPTIONS = [
  ["delimiter", "Delimiter", "Detect"],
  ["encoding", "Encoding", "Detect"],
  ["dates", "Order in dates", [["", "Detect"], ["dmy", "Day first"], ["mdy", "Month first"]]],
  ["decimal", "Decimal mark", [["", "Detect"], ["point", "Point"], ["comma", "Comma"]]],
  ["first-year", "First year that two digits mean", "1969"],
  ["skip", "Lines to skip", "0"],
  ["header-rows", "Rows in the header", "Detect"],
  ["totals", "Totals and footers", [["", "Detect"], ["skip", "Leave out"], ["keep", "Load as data"]]],
  ["text", "Columns to keep as text", "zip,phone"],
  ["format", "Format", "Detect"],
  ["sheet", "Sheet of a workbook", "The first"],
  ["entry", "File in a zip archive", "The only one"],
  ["others", "Other options of varve load", "--skip-footer=1 --trim"],
  ["no-header", "The first line is data"],
  ["strict", "Stop at the first bad row"],
  ["skip-unsupported", "Leave out SQLite's rules that cannot be kept"],
];

/** The file on the server, or on its way there. */
let current;

function discard() {
  if (current) request("upload/close", { id: current.id }).catch(() => {});
  current = undefined;
  byId("file").value = "";
  byId("drop").classList.remove("small");
  fill(host);
}

async function send(upload, file) {
  const bar = element("progress", { max: file.size, value: 0, ariaLabel: "Sent" });
  fill(host, card(file.name, [button("Cancel", discard)], element("p", bar, `Sending ${bytes(file.size)}…`)));
  await request("upload", { id: upload.id, name: file.name, size: file.size });
  for (let at = 0; at < file.size && upload === current; at += PIECE_BYTES) {
    await request("upload/append", file.slice(at, at + PIECE_BYTES), { "Upload-Id": upload.id, "Upload-Offset": at });
    bar.value = at + PIECE_BYTES;
  }
}

function optionField([name, label, hint]) {
  // The loader's messages name the flags.
  const flag = name !== "others" && element("code.flag", `--${name}`);
  if (!hint) return element("label.check", element("input", { type: "checkbox", name }), label);
  const control = Array.isArray(hint) ? select(hint, "") : element("input", { placeholder: hint, autocomplete: "off" });
  return element("label.field", element("span", label), flag, Object.assign(control, { name }));
}

const optionsOf = (form) => [...form.querySelectorAll("[name]")].flatMap(({ name, type, checked, value }) => {
  if (name === "others") return value.split(/\s+/).filter(Boolean);
  if (type === "checkbox") return checked ? [`--${name}`] : [];
  return value ? [`--${name}=${value}`] : [];
});

const notes = (lines) => lines.map((line) => element("pre.note", line));

function describePreview({ format, table: name, exists, columns, rows, notes: lines }) {
  return element("div.card.preview",
    element("div.bar.heading", element("h2", name), badge(format), exists ? badge("adds to the existing table", "warn") : badge("new table", "good")),
    ...notes(lines),
    table(columns.map((column) => element("span", element("span.name", column.name), element("span.aside", column.type))),
      rows.map((row) => row.map((value) => (value === null ? element("em.note", "NULL") : shorten(value, 60)))),
      `No rows. The columns are ${columns.map((column) => column.name).join(", ") || "unknown"}.`));
}

function describeOutcome({ tables, notes: lines, error }) {
  return card(error ? "The load stopped" : "Loaded", [],
    error && failure({ message: error }),
    tables.length > 0 && table(["Table", ">Rows loaded", ">Rows rejected", ""], tables.map((each) => [
      link(each.table, `#sql?table=${encodeURIComponent(each.table)}`), count(each.loaded), count(each.rejected), !each.complete && badge("incomplete", "bad"),
    ])),
    ...notes(lines));
}

const mayHaveLoaded = ({ tables }) => tables.length === 0 || tables.some((each) => each.loaded > 0);
const confirmRepetition = () => ask("Load the file again?",
  [note("Any rows that an earlier attempt has loaded are still in the table, and may be added again.")], "Load again");

function offer(upload, file) {
  const { id } = upload;
  const target = { id, database };
  const outcome = element("div.stack");
  const more = element("details", element("summary", "More options"), element("div.options", ...MORE_OPTIONS.map(optionField)));
  const start = element("button.primary", "Load");
  const controls = element("fieldset.stack", element("div.options", ...OPTIONS.map(optionField)), more,
    element("div.bar", start, database !== MAIN_DATABASE && element("span.note", `into the database ${database}`)));
  const form = element("form", controls);
  let previewing = Promise.resolve();

  /** The outcomes of earlier attempts. The server repeats one that has not arrived, and does not load again. */
  const outcomes = [];

  /** Resolves to whether the options are valid. */
  async function preview() {
    fill(outcome, element("div.card", loading("Reading the file…")));
    try {
      fill(outcome, ...(await request("upload/preview", { ...target, options: optionsOf(form) })).map(describePreview));
      return true;
    } catch (error) {
      fill(outcome, element("div.card", failure(error)));
      const named = [...more.querySelectorAll("[name]")].find(({ name }) => error.message.match(/--[a-z-]+/)?.[0] === `--${name}`);
      if (named) {
        more.open = true;
        named.focus();
      }
      return false;
    }
  }

  async function load() {
    const options = optionsOf(form);
    controls.disabled = true;
    const state = loading("Loading…");
    const timer = setInterval(async () => {
      const { task, unit, done, total } = await request("upload/progress", { id }).catch(() => ({}));
      const amount = (value) => (unit === "bytes" ? bytes(value) : `${count(value)} ${unit}`);
      if (task) state.textContent = `${task}: ${amount(done)}${total > 0 ? ` of ${amount(total)}` : ""}`;
    }, PROGRESS_MILLIS);
    try {
      if (!(await previewing) || (outcomes.some(mayHaveLoaded) && !(await confirmRepetition()))) return;
      fill(outcome, card("Loading", [button("Cancel", () => request("upload/cancel", { id }), "danger")], state));
      const reply = await request("upload/load", { ...target, options, seen: outcomes.length });
      outcomes.push(reply);
      if (upload !== current) return;
      // Loading the same file again would add its rows twice.
      if (!reply.error) discard();
      fill(reply.error ? outcome : host, describeOutcome(reply));
      host.querySelector("a")?.focus();
    } catch (error) {
      fill(outcome, element("div.card", failure(error)));
    } finally {
      clearInterval(timer);
      controls.disabled = false;
    }
  }

  form.onchange = () => (previewing = previewing.then(preview));
  form.onsubmit = handler(load);
  fill(host, card(`${file.name}, ${bytes(file.size)}`, [button("Discard", discard)], form), outcome);
  form.onchange();
}

async function accept(files) {
  if (files.length !== 1) throw new Error(`Drop one file at a time, not ${plural(files.length, "file")}.`);
  const [file] = files;
  discard();
  const upload = current = { id: randomId() };
  byId("drop").classList.add("small");
  try {
    await send(upload, file);
    if (upload === current) offer(upload, file);
  } catch (error) {
    if (upload !== current) return;
    discard();
    fill(host, card(file.name, [], failure(error), note("Nothing was loaded.")));
  }
}

const hasFiles = (event) => event.dataTransfer.types.includes("Files") && !document.querySelector("main").hidden;

// A file can be dropped on any page.
addEventListener("dragover", (event) => {
  if (!hasFiles(event)) return;
  event.preventDefault();
  document.body.classList.add("dropping");
}, true);
addEventListener("dragleave", () => document.body.classList.remove("dropping"), true);
addEventListener("drop", (event) => {
  if (!hasFiles(event)) return;
  event.stopPropagation();
  document.body.classList.remove("dropping");
  location.hash = "load";
  handler(() => accept([...event.dataTransfer.files]))(event);
}, true);
addEventListener("beforeunload", (event) => host.querySelector("fieldset:disabled") && event.preventDefault());
addEventListener("pagehide", discard);
byId("file").onchange = handler(({ target }) => target.files.length > 0 && accept([...target.files]));
