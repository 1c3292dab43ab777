// Browses Redis databases and plain keyspaces, one bounded page at a time.
import { DATABASES, run, text, toBinary } from "./api.js";
import { status } from "./overview.js";
import { byId, count, element, handler, table } from "./view.js";

const PAGE = 100;
const SCANS_PER_PAGE = 50;
const pairs = (items) => items.flatMap((item, i) => (i % 2 ? [[items[i - 1], item]] : []));
const TYPES = {
  string: { size: "STRLEN", read: ["GETRANGE", 0, 65535] },
  list: { size: "LLEN", read: ["LRANGE", 0, PAGE - 1], headings: ["Index", "Element"],
    rows: (items) => items.map((item, i) => [String(i), item]) },
  set: { size: "SCARD", read: ["SSCAN", 0, "COUNT", PAGE], headings: ["Member"],
    rows: ([, items]) => items.map((item) => [item]) },
  hash: { size: "HLEN", read: ["HSCAN", 0, "COUNT", PAGE], headings: ["Field", "Value"],
    rows: ([, items]) => pairs(items) },
  zset: { size: "ZCARD", read: ["ZRANGE", 0, PAGE - 1, "WITHSCORES"], headings: ["Member", "Score"],
    rows: pairs },
  stream: { size: "XLEN", read: ["XREVRANGE", "+", "-", "COUNT", PAGE], headings: ["Id", "Fields"],
    rows: (items) => items.filter(Array.isArray) },
};

/** The current search. Its next() returns more keys and sets done at the end. */
let source;

function database(db, pattern) {
  let cursor = "0";
  return {
    async next() {
      const keys = [];
      for (let i = 0; i < SCANS_PER_PAGE && keys.length < PAGE && !this.done; i++) {
        const step = i === 0 ? PAGE : 20 * PAGE;
        const [[next, page]] = await run(db, ["SCAN", cursor, "MATCH", pattern || "*", "COUNT", step]);
        keys.push(...page);
        cursor = next;
        this.done = cursor === "0";
      }
      return keys.sort();
    },
    describe: (key) => describe(db, key),
  };
}

function keyspace(name, prefix) {
  let from = prefix || "\0";
  return {
    async next() {
      const [, page] = await run(0, ["KV.SCAN", name, "FROM", from], ["KV.NEXT", name, PAGE]);
      const read = page.map((entry) => entry[0]).filter((key) => typeof key === "string");
      const keys = read.filter((key) => key.startsWith(prefix));
      this.done = keys.length === 0 || keys.length < read.length;
      from = keys.at(-1) + "\0";
      return keys;
    },
    describe: async (key) => [element("pre", text(await run(0, ["KV.GET", name, key])))],
  };
}

async function describe(db, key) {
  const [name, ttl] = (await run(db, ["TYPE", key], ["TTL", key])).map(text);
  const type = TYPES[name];
  if (!type) return [element("p.note", "The key no longer exists.")];
  const [size, value] = await run(db, [type.size, key], type.read.toSpliced(1, 0, key));
  const rows = type.rows?.(value).map((cells) => cells.map((cell) => element("pre", text(cell))));
  const shown = (rows ?? value).length;
  const facts = [name, `length ${count(size.integer)}`, ttl < 0 ? "no expiry" : `expires in ${count(ttl)} s`];
  if (shown < size.integer) facts.push(`showing ${count(shown)}`);
  return [element("p.note", facts.join(" · ")), rows ? table(type.headings, rows) : element("pre", text(value))];
}

async function loadMore() {
  const current = source;
  byId("more").hidden = true;
  const keys = await current.next();
  if (current !== source) return;
  for (const key of keys) {
    const button = element("button", text(key) || "(empty name)");
    button.onclick = handler(async () =>
      byId("value").replaceChildren(element("h2", text(key)), ...(await current.describe(key))));
    byId("key-list").append(button);
  }
  byId("found").textContent = `Keys: ${count(byId("key-list").children.length)}${source.done ? "" : " so far"}`;
  byId("more").hidden = source.done;
}

function search() {
  const { selectedIndex, value } = byId("source");
  const filter = toBinary(byId("pattern").value);
  const plain = selectedIndex >= DATABASES;
  source = plain ? keyspace(toBinary(value), filter) : database(selectedIndex, filter);
  byId("pattern").placeholder = plain ? "Key prefix" : "Pattern, such as user:*";
  byId("found").textContent = "Keys";
  byId("key-list").replaceChildren();
  byId("value").replaceChildren(element("p.note", "Select a key to see its value."));
  return loadMore();
}

export function showKeys() {
  const select = byId("source");
  const selected = Math.max(0, select.selectedIndex);
  const size = (db) => (status?.keys[db] ? ` (${count(status.keys[db])})` : "");
  select.replaceChildren(
    ...Array.from({ length: DATABASES }, (_, db) => new Option(`Database ${db}${size(db)}`)),
    ...(status?.store.keyspaces ?? []).map(({ name }) => new Option(`Keyspace ${name}`, name)));
  select.selectedIndex = Math.min(selected, select.length - 1);
  return search();
}

byId("search").onsubmit = byId("source").onchange = handler(search);
byId("more").onclick = handler(loadMore);
