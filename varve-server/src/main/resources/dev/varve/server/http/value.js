// Shows and edits the value of a Redis key, or of an entry in a plain keyspace.
import { decode, escapeByte, pairs, run, text, toBinary, toBytes } from "./api.js";
import { absent, changeIf, ofType, runIf, unchanged } from "./edits.js";
import { imageElement, imageFormat, toHex } from "./images.js";
import { formatJson, isJsonDocument, jsonElement } from "./json.js";
import { COLLECTIONS } from "./types.js";
import { ask, badge, button, byId, bytes, count, duration, element, empty, field, fill, note, plural, select, shorten, table } from "./view.js";

const PIECE_BYTES = 64 << 10;
const STRING_BYTES_MAX = 4 << 20;
const host = byId("value");
let generation = 0;

/**
 * An input for a binary string. Text that a text area would alter, such as a carriage return, is
 * edited with escapes, so saving never changes bytes that the user did not touch.
 */
function editor(label, value = "", rows = 1) {
  const plain = decode(value);
  const escaped = plain === undefined || /[\0-\x08\v-\x1f\x7f]/.test(plain);
  const input = element("textarea.code", { rows, spellcheck: false, value: escaped ? value.replace(/[^ -[\]-~]/g, escapeByte) : plain });
  const unescape = (typed) => typed.replace(/\\x([\da-f]{2})/gi, (_, hex) => String.fromCharCode(parseInt(hex, 16)));
  input.onkeydown = (event) => {
    if (event.key !== "Enter" || event.shiftKey || event.isComposing || (rows > 1 && !event.ctrlKey && !event.metaKey)) return;
    event.preventDefault();
    input.form.requestSubmit();
  };
  return {
    element: element("div", field(escaped ? `${label}, with \\xNN for other bytes` : label, input),
      !escaped && isJsonDocument(plain) && button("Format JSON", () => isJsonDocument(input.value) && (input.value = formatJson(input.value)), "link")),
    read: () => (escaped ? unescape(toBinary(input.value)) : toBinary(input.value)),
  };
}

const editors = (labels, values = []) => labels.map((label, i) => editor(label, values[i], /Value|Element/.test(label) ? 8 : 1));

function askFor(title, labels, values, save) {
  const inputs = editors(labels, values);
  return ask(title, inputs.map((input) => input.element), "Save", () => save(inputs.map((input) => input.read())));
}

/** Shows a reply as an image, as formatted JSON or as text. */
function contents(reply, imageSize) {
  if (Array.isArray(reply)) return element("pre", pairs(reply).map((pair) => pair.map(text).join(": ")).join("\n"));
  if (typeof reply === "string") {
    const format = imageFormat(toHex(toBytes(reply.slice(0, 12))));
    if (format) return imageElement(format, () => toBytes(reply), imageSize);
    if (isJsonDocument(decode(reply))) return jsonElement(decode(reply));
  }
  return element("pre", shorten(text(reply), 4 * PIECE_BYTES));
}

function heading(key, facts, actions) {
  return [element("h2.code", text(key) || "(empty name)"),
    element("div.bar.heading", element("span.note", ...facts), element("div.bar.end", ...actions))];
}

const confirmDeletion = (name, action) => ask(`Delete ${shorten(name, 80)}?`, [note("This cannot be undone.")], "Delete", action);

async function documentBody({ db, key, act, change }) {
  const length = Number((await run(db, ["JSON.DEBUG", "MEMORY", key]))[0].integer);
  const [value] = length > PIECE_BYTES ? [] : await run(db, ["JSON.GET", key]);
  if (typeof value !== "string") return { size: bytes(length), body: [note("The document is too large to show. Read its parts with JSON.GET.")] };
  return {
    size: bytes(length),
    action: act("Edit", () => askFor("Edit the document", ["Value"], [value],
      ([edited]) => change([unchanged(["JSON.GET", key], value)], ["JSON.SET", key, "$", edited]))),
    body: [contents(value, 1600)],
  };
}

async function stringBody({ db, key, act, change }) {
  // The digest comes first, so that a change between two pieces also makes an edit fail.
  const [digest, size, start] = await run(db, ["DIGEST", key], ["STRLEN", key], ["GETRANGE", key, 0, PIECE_BYTES - 1]);
  const length = Number(size.integer);
  let value = start;
  for (let at = PIECE_BYTES; length <= STRING_BYTES_MAX && at < length; at += PIECE_BYTES) {
    value += (await run(db, ["GETRANGE", key, at, at + PIECE_BYTES - 1]))[0];
  }
  const whole = value.length === length;
  return {
    size: bytes(length),
    action: whole && act("Edit", () => askFor("Edit the value", ["Value"], [value],
      ([edited]) => change([unchanged(["DIGEST", key], digest)], ["SET", key, edited, "KEEPTTL"]))),
    body: [contents(value, 1600), !whole && note(`The first ${bytes(value.length)}.`)],
  };
}

async function collectionBody({ db, key, act, change }, type) {
  const total = Number((await run(db, [type.size, key]))[0].integer);
  const body = element("div.stack");
  const rows = [];
  async function edit(row, values) {
    const { conditions = [], commands } = await type.edit(db, key, row, values);
    await change([type.shown(key, row), values[0] !== row[0] && type.free?.(key, values), ...conditions], ...commands);
  }
  const remove = (row) => change([type.shown?.(key, row)], ...type.remove(key, row));
  const actions = (row) => element("div.bar.actions",
    type.edit && row.every((cell) => typeof cell === "string") && act("Edit", () => askFor(`Edit the ${type.noun}`, type.inputs, type.values?.(row) ?? row,
      (values) => edit(row, values)), "link"),
    typeof row[0] === "string" && act("Delete", () => confirmDeletion(`the ${type.noun} ${text(row[0])}`, () => remove(row)), "link"));
  async function load(from) {
    const { rows: page, next } = await type.read(db, key, from);
    rows.push(...page.map((row) => [...row.map((cell) => contents(cell, 320)), actions(row)]));
    fill(body, table([...type.headings, ""], rows),
      rows.length < total && element("div.bar", element("span.note", `${count(rows.length)} of ${count(total)}`), next !== undefined && button("Load more", () => load(next))));
  }
  await load();
  return {
    size: plural(total, type.noun),
    action: act(`Add ${type.noun}`, () => askFor(`New ${type.noun}`, type.inputs, [], (values) => change([type.free?.(key, values)], type.add(key, values)))),
    body: [body],
  };
}

function askExpiry({ key, change }, ttl) {
  const seconds = element("input", { type: "number", min: 1, value: ttl > 0 ? ttl : "", placeholder: "Never" });
  return ask("Expiry", [field("Seconds from now; empty for never", seconds)], "Save",
    () => change([], seconds.value ? ["EXPIRE", key, seconds.value] : ["PERSIST", key]));
}

/** `changed(removed, added)` is called when the key is deleted or renamed. */
export async function showKey(db, key, changed) {
  const own = ++generation;
  const refresh = () => showKey(db, key, changed);
  const act = (label, action, kind) => button(label, async () => (await action()) && refresh(), kind);
  const [name, ttl] = (await run(db, ["TYPE", key], ["TTL", key])).map(text);
  if (name === "none") {
    await changed(key);
    fill(host, empty("The key no longer exists"));
    return;
  }
  const change = (conditions, ...commands) => changeIf(db, key, [ofType(key, name), ...conditions.filter(Boolean)], ...commands.filter(Boolean));
  const shown = { db, key, act, change };
  const { size, action, body } = await (COLLECTIONS[name] ? collectionBody : name === "string" ? stringBody : documentBody)(shown, COLLECTIONS[name]);
  if (own !== generation) return;
  const hadFocus = host.contains(document.activeElement);
  const rename = ([to]) => to === key || run(db, ["RENAMENX", key, to]).then(([moved]) => {
    if (moved.integer === "0") throw new Error("A key with this name exists.");
    return changed(key, to);
  });
  fill(host, ...heading(key, [badge(name, `type-${name}`), ` ${size} · ${ttl < 0 ? "no expiry" : `expires in ${duration(ttl)}`}`], [
    action,
    act("Expiry", () => askExpiry(shown, ttl)),
    button("Rename", () => askFor("Rename the key", ["Name"], [key], rename)),
    button("Refresh", refresh),
    button("Delete", () => confirmDeletion(text(key), () => change([], ["DEL", key]).then(() => changed(key))), "danger"),
  ]), ...body);
  if (hadFocus) host.querySelector("button").focus();
}

export async function showEntry(keyspace, key, changed) {
  const own = ++generation;
  const [value] = await run(0, ["KV.GET", keyspace, key]);
  if (own !== generation) return;
  if (value === null) {
    fill(host, empty("The key no longer exists"));
    return;
  }
  // A plain keyspace has no WATCH.
  const change = (command) => runIf(0, [unchanged(["KV.GET", keyspace, key], value)], command);
  const refresh = () => showEntry(keyspace, key, changed);
  const save = ([edited]) => change(["KV.PUT", keyspace, key, edited]).then(refresh);
  fill(host, ...heading(key, [bytes(value.length ?? value.text.length + value.omitted)], [
    typeof value === "string" && button("Edit", () => askFor("Edit the value", ["Value"], [value], save)),
    button("Refresh", refresh),
    button("Delete", () => confirmDeletion(text(key), () => change(["KV.DEL", keyspace, key]).then(() => changed(key))), "danger"),
  ]), contents(value, 1600));
}

/** Asks for a new key of a database or a keyspace, and returns its name unless the user cancels. */
export async function createKey({ db, keyspace }) {
  const name = editor("Name");
  const values = element("div.stack");
  let inputs;
  function showInputs(chosen) {
    inputs = editors(COLLECTIONS[chosen]?.inputs ?? ["Value"]);
    fill(values, ...inputs.map((input) => input.element));
  }
  const type = select(["string", ...Object.keys(COLLECTIONS)].map((each) => [each, each]), "string", showInputs);
  showInputs("string");
  const created = await ask("New key", [name.element, !keyspace && field("Type", type), values], "Create", async () => {
    const key = name.read();
    const entered = inputs.map((input) => input.read());
    if (keyspace) await runIf(0, [absent("key", ["KV.GET", keyspace, key], null)], ["KV.PUT", keyspace, key, ...entered]);
    else await changeIf(db, key, [absent("key", ["EXISTS", key])], COLLECTIONS[type.value]?.add(key, entered) ?? ["SET", key, ...entered]);
  });
  return created ? name.read() : undefined;
}
