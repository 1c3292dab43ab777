// How each Redis collection is read and changed. A row is an array of binary strings.
import { pairs, randomId, run, runFitting } from "./api.js";
import { absent, unchanged, YES } from "./edits.js";

const PAGE = 100;
const isWhole = (row) => Array.isArray(row) && row[0]?.text !== "";

const scan = (command, rowsOf) => async (db, key, cursor = "0") => {
  const [next, items] = await runFitting(db, PAGE, (size) => [command, key, cursor, "COUNT", size]);
  return { rows: rowsOf(items).filter(isWhole), next: next === "0" ? undefined : next };
};

const range = (command, options, rowsOf) => async (db, key, first = 0) => {
  const rows = rowsOf(await runFitting(db, PAGE, (size) => [command, key, first, first + size - 1, ...options]), first);
  return { rows, next: rows.length ? first + rows.length : undefined };
};

/** Setting a field removes its expiry, so that is set again. */
async function editField(db, key, [old], [field, value]) {
  const read = ["HPEXPIRETIME", key, "FIELDS", 1, old];
  const [expiry] = await run(db, read);
  return {
    conditions: [unchanged(read, expiry)],
    commands: [["HSET", key, field, value], expiry[0].integer > 0 && ["HPEXPIREAT", key, expiry[0].integer, "FIELDS", 1, field],
      field !== old && ["HDEL", key, old]],
  };
}

/** A transaction would remove the old member even if the score is invalid, so that is tried on no member first. */
async function editMember(db, key, [old], [member, score]) {
  await run(db, ["ZADD", key, "XX", score, randomId()]);
  return { commands: [["ZADD", key, score, member], member !== old && ["ZREM", key, old]] };
}

/**
 * `inputs` are the values that the user enters, and `values(row)` those of an existing row.
 * `shown` is the condition that a row is unchanged, and `free` that a name is unused. `add` returns
 * a command, `remove` several, and `edit` its `commands` and any further `conditions`.
 */
export const COLLECTIONS = {
  hash: {
    size: "HLEN", noun: "field", headings: ["Field", "Value"], inputs: ["Field", "Value"],
    read: scan("HSCAN", pairs),
    shown: (key, [field, value]) => unchanged(["HGET", key, field], value),
    free: (key, [field]) => absent("field", ["HEXISTS", key, field]),
    add: (key, [field, value]) => ["HSET", key, field, value],
    edit: editField,
    remove: (key, [field]) => [["HDEL", key, field]],
  },
  list: {
    size: "LLEN", noun: "element", headings: [">Index", "Element"], inputs: ["Element"],
    read: range("LRANGE", [], (items, first) => items.map((item, i) => [String(first + i), item])),
    values: ([, element]) => [element],
    shown: (key, [index, element]) => unchanged(["LINDEX", key, index], element),
    add: (key, [element]) => ["RPUSH", key, element],
    edit: (_, key, [index], [element]) => ({ commands: [["LSET", key, index, element]] }),
    remove: (key, [index], mark = randomId()) => [["LSET", key, index, mark], ["LREM", key, 1, mark]],
  },
  set: {
    size: "SCARD", noun: "member", headings: ["Member"], inputs: ["Member"],
    read: scan("SSCAN", (items) => items.map((item) => [item])),
    shown: (key, [member]) => unchanged(["SISMEMBER", key, member], YES),
    free: (key, [member]) => absent("member", ["SISMEMBER", key, member]),
    add: (key, [member]) => ["SADD", key, member],
    edit: (_, key, [old], [member]) => ({ commands: [["SADD", key, member], member !== old && ["SREM", key, old]] }),
    remove: (key, [member]) => [["SREM", key, member]],
  },
  zset: {
    size: "ZCARD", noun: "member", headings: ["Member", "Score"], inputs: ["Member", "Score"],
    read: range("ZRANGE", ["WITHSCORES"], pairs),
    shown: (key, [member, score]) => unchanged(["ZSCORE", key, member], score),
    free: (key, [member]) => absent("member", ["ZSCORE", key, member], null),
    add: (key, [member, score]) => ["ZADD", key, score, member],
    edit: editMember,
    remove: (key, [member]) => [["ZREM", key, member]],
  },
  stream: {
    size: "XLEN", noun: "record", headings: ["Id", "Fields"], inputs: ["Field", "Value"],
    async read(db, key, before = "+") {
      const rows = await runFitting(db, PAGE, (size) => ["XREVRANGE", key, before, "-", "COUNT", size]);
      return { rows, next: rows.length ? `(${rows.at(-1)[0]}` : undefined };
    },
    add: (key, [field, value]) => ["XADD", key, "*", field, value],
    remove: (key, [id]) => [["XDEL", key, id]],
  },
};
