// How each Redis collection is read and changed. A row is an array of binary strings.
import { pairs, randomId, run } from "./api.js";

const PAGE = 100;
const isWhole = (row) => Array.isArray(row) && row[0]?.text !== "";
const atomically = (...commands) => [["MULTI"], ...commands, ["EXEC"]];

const scan = (command, rowsOf) => async (db, key, cursor = "0") => {
  const [[next, items]] = await run(db, [command, key, cursor, "COUNT", PAGE]);
  return { rows: rowsOf(items).filter(isWhole), next: next === "0" ? undefined : next };
};

const range = (command, options, rowsOf) => async (db, key, first = 0) => {
  const [items] = await run(db, [command, key, first, first + PAGE - 1, ...options]);
  const rows = rowsOf(items.filter((item) => item.text !== ""), first);
  return { rows, next: rows.length ? first + rows.length : undefined };
};

/** Another client may have moved a list's elements since they were read. */
async function requireElement(db, key, [index, element]) {
  const [now] = await run(db, ["LINDEX", key, index]);
  if (JSON.stringify(now) !== JSON.stringify(element)) throw new Error("The list has changed. Refresh it first.");
}

/**
 * `inputs` are the values that the user enters, and `values(row)` those of an existing row. `add`,
 * `edit` and `remove` return commands.
 */
export const COLLECTIONS = {
  hash: {
    size: "HLEN", noun: "field", headings: ["Field", "Value"], inputs: ["Field", "Value"],
    read: scan("HSCAN", pairs),
    add: (key, [field, value]) => [["HSET", key, field, value]],
    edit: (key, [old], [field, value]) => atomically(["HSET", key, field, value], ...(field === old ? [] : [["HDEL", key, old]])),
    remove: (key, [field]) => [["HDEL", key, field]],
  },
  list: {
    size: "LLEN", noun: "element", headings: [">Index", "Element"], inputs: ["Element"],
    read: range("LRANGE", [], (items, first) => items.map((item, i) => [String(first + i), item])),
    values: ([, element]) => [element],
    check: requireElement,
    add: (key, [element]) => [["RPUSH", key, element]],
    edit: (key, [index], [element]) => [["LSET", key, index, element]],
    remove: (key, [index], mark = randomId()) => atomically(["LSET", key, index, mark], ["LREM", key, 1, mark]),
  },
  set: {
    size: "SCARD", noun: "member", headings: ["Member"], inputs: ["Member"],
    read: scan("SSCAN", (items) => items.map((item) => [item])),
    add: (key, [member]) => [["SADD", key, member]],
    edit: (key, [old], [member]) => atomically(["SADD", key, member], ...(member === old ? [] : [["SREM", key, old]])),
    remove: (key, [member]) => [["SREM", key, member]],
  },
  zset: {
    size: "ZCARD", noun: "member", headings: ["Member", "Score"], inputs: ["Member", "Score"],
    read: range("ZRANGE", ["WITHSCORES"], pairs),
    add: (key, [member, score]) => [["ZADD", key, score, member]],
    // A transaction would remove the old member even if the score is invalid, so that is tried first.
    edit: (key, _, [member, score]) => [["ZADD", key, score, member]],
    afterEdit: (key, [old], [member]) => (member === old ? [] : [["ZREM", key, old]]),
    remove: (key, [member]) => [["ZREM", key, member]],
  },
  stream: {
    size: "XLEN", noun: "record", headings: ["Id", "Fields"], inputs: ["Field", "Value"],
    async read(db, key, before = "+") {
      const rows = (await run(db, ["XREVRANGE", key, before, "-", "COUNT", PAGE]))[0].filter(isWhole);
      return { rows, next: rows.length ? `(${rows.at(-1)[0]}` : undefined };
    },
    add: (key, [field, value]) => [["XADD", key, "*", field, value]],
    remove: (key, [id]) => [["XDEL", key, id]],
  },
};
