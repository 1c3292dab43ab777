// Browses Redis databases and plain keyspaces as a tree, one bounded page at a time.
import { attempt, DATABASES, run, runFitting, text, toBinary } from "./api.js";
import { requireStatus } from "./status.js";
import { createTree } from "./tree.js";
import { createKey, showEntry, showKey } from "./value.js";
import { badge, byId, count, element, empty, failure, fill, handler, loading, plural } from "./view.js";

const PAGE = 500;
const SCANS_PER_PAGE = 50;
const TYPES_PER_REQUEST = 250;
const SEPARATOR = /[:/]/g;
const tree = createTree(byId("key-tree"));

/** The current search. Its `next()` returns more keys and sets `done` at the end. */
let source;

function database(db, filter) {
  // Text without wildcards is looked for anywhere in a key.
  const pattern = /[*?[\\]/.test(filter) ? filter : filter ? `*${filter}*` : "*";
  let cursor = "0";
  return {
    async next() {
      const keys = [];
      for (let i = 0; i < SCANS_PER_PAGE && keys.length < PAGE && !this.done; i++) {
        const [next, page] = await runFitting(db, filter && i > 0 ? 4 * PAGE : PAGE, (size) => ["SCAN", cursor, "MATCH", pattern, "COUNT", size]);
        const whole = page.filter((key) => typeof key === "string");
        this.skipped ||= whole.length < page.length;
        keys.push(...whole);
        cursor = next;
        this.done = cursor === "0";
      }
      return keys;
    },
    async readTypes(keys) {
      for (let i = 0; i < keys.length; i += TYPES_PER_REQUEST) {
        const some = keys.slice(i, i + TYPES_PER_REQUEST);
        const replies = await attempt(db, ...some.map((key) => ["TYPE", key])).catch(() => []);
        some.forEach((key, j) => this.types.set(key, replies[j]?.status ?? ""));
      }
    },
    show: (key) => showKey(db, key, changed),
    create: () => createKey({ db }),
  };
}

function keyspace(name, prefix) {
  let from = prefix || "\0";
  return {
    async next() {
      const [, page] = await run(0, ["KV.SCAN", name, "FROM", from], ["KV.NEXT", name, PAGE]);
      const read = page.map((entry) => entry[0]).filter((key) => typeof key === "string");
      const keys = read.filter((key) => key.startsWith(prefix));
      from = keys.at(-1) + "\0";
      this.done = keys.length === 0 || keys.length < read.length;
      if (!this.done && page.length < PAGE) this.done = (await run(0, ["KV.SCAN", name, "FROM", from], ["KV.NEXT", name, 1]))[1].length === 0;
      return keys;
    },
    readTypes() {},
    show: (key) => showEntry(name, key, changed),
    create: () => createKey({ keyspace: name }),
  };
}

/** Returns the longest start of all keys that ends with a separator. */
function commonPath([first, ...others]) {
  let length = first.length;
  for (const key of others) {
    let same = 0;
    while (same < length && key[same] === first[same]) same++;
    length = same;
  }
  return first.slice(0, 1 + Math.max(first.lastIndexOf(":", length - 1), first.lastIndexOf("/", length - 1)));
}

/** Groups keys that continue `prefix` by their next part. A part that only one key has gets no folder. */
async function nodes(from, keys, prefix) {
  const groups = Map.groupBy(keys, (key) => {
    SEPARATOR.lastIndex = prefix.length;
    return SEPARATOR.test(key) ? key.slice(0, SEPARATOR.lastIndex) : `${key}\u0100`;
  });
  const folders = [...groups.values()].filter((members) => members.length > 1).map((members) => [commonPath(members), members]);
  const leaves = [...groups.values()].filter((members) => members.length === 1).flat();
  await from.readTypes(leaves.filter((key) => !from.types.has(key)));
  const name = (path) => element("span.name", { title: text(path) }, text(path.slice(prefix.length)) || "(empty name)");
  return [
    ...folders.map(([path, members]) => ({
      id: `folder ${path}`,
      open: groups.size === 1,
      label: () => [name(path), element("span.aside", count(members.length))],
      children: () => nodes(from, members, path),
    })),
    ...leaves.map((key) => ({
      id: `key ${key}`,
      label: () => [name(key), from.types.get(key) && badge(from.types.get(key), `type-${from.types.get(key).replace(/\W/g, "")}`)],
      activate: () => open(key),
    })),
  ];
}

async function open(key) {
  await source.show(key);
  byId("value").scrollIntoView({ block: "nearest" });
}

async function draw(from) {
  const collator = new Intl.Collator(undefined, { numeric: true });
  const roots = await nodes(from, [...from.keys].sort(collator.compare), "");
  if (from !== source) return;
  byId("found").textContent = plural(from.keys.size, "key") + (from.done ? "" : " so far") + (from.skipped ? "; some long names are left out" : "");
  byId("more").hidden = !!from.done;
  if (roots.length) await tree.show(roots);
  else if (byId("pattern").value) tree.message(empty(from.done ? "No key matches" : "No key matches so far"));
  else tree.message(empty("No keys", "Add one with New key, or from a Redis client."));
}

/** Follows a deletion, a creation or a renaming. */
async function changed(removed, added) {
  for (const key of [removed, added]) source.types.delete(key);
  source.keys.delete(removed);
  if (added !== undefined) source.keys.add(added);
  await Promise.all([draw(source), added === undefined ? showNothing() : open(added)]);
}

const showNothing = () => fill(byId("value"), empty("Choose a key", "Keys are grouped at each colon and slash."));

async function loadMore() {
  const from = source;
  byId("more").hidden = true;
  try {
    (await from.next()).forEach((key) => from.keys.add(key));
    await draw(from);
  } catch (error) {
    if (from === source) tree.message(failure(error));
  }
}

function search() {
  const { selectedIndex, value } = byId("source");
  const filter = toBinary(byId("pattern").value);
  const plain = selectedIndex >= DATABASES;
  source = Object.assign(plain ? keyspace(toBinary(value), filter) : database(selectedIndex, filter), { keys: new Set(), types: new Map() });
  byId("pattern").placeholder = plain ? "Key prefix" : "Text, or a pattern: user:*";
  byId("found").textContent = "";
  tree.message(loading());
  showNothing();
  return loadMore();
}

export async function showKeys(parameters) {
  const status = await requireStatus().catch(() => undefined);
  const select = byId("source");
  const selected = Math.max(0, select.selectedIndex);
  const size = (db) => (status?.keys[db] ? ` (${count(status.keys[db])})` : "");
  const keyspaces = (status?.store.keyspaces ?? []).map(({ name }) => name);
  select.replaceChildren(
    ...Array.from({ length: DATABASES }, (_, db) => new Option(`Database ${db}${size(db)}`)),
    ...keyspaces.map((name) => new Option(`Keyspace ${name}`, name)));
  const linked = keyspaces.indexOf(parameters.get("keyspace"));
  select.selectedIndex = linked < 0 ? Math.min(selected, select.length - 1) : DATABASES + linked;
  return search();
}

byId("search").onsubmit = byId("source").onchange = handler(search);
byId("more").onclick = handler(loadMore);
byId("new-key").onclick = handler(async () => {
  const key = await source.create();
  if (key !== undefined) await changed(undefined, key);
});
