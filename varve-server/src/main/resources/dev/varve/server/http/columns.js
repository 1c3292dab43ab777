// Finds the columns of a result that can be charted, and reads their values.
import { parseShape } from "./shapes.js";

const SHAPE_SAMPLE = 20;
const CATEGORIES_MAX = 24;
const TIME = /^(\d{4}-\d\d-\d\d)(?:[ T](\d\d:\d\d:\d\d)(\.\d+)?)?(?:([+-])(\d\d)(?::(\d\d))?(?::\d\d)?)?$/;

export const isNumeric = ({ kind }) => /^(SMALLINT|INTEGER|BIGINT|DECIMAL|REAL|DOUBLE)$/.test(kind);
export const isJson = ({ type }) => /^jsonb?$/.test(type);
export const isVector = ({ type }) => /^(vector|halfvec)(\(\d+\))?$/.test(type);

/** Returns the columns' names, with a number after each that would repeat. */
export function uniqueNames(columns) {
  const used = new Set();
  return columns.map(({ name }) => {
    let unique = name;
    for (let n = 2; used.has(unique); n++) unique = `${name}_${n}`;
    used.add(unique);
    return unique;
  });
}

const offsetOf = (parts) => (parts?.[4] ? Number(`${parts[4]}1`) * (parts[5] * 3600 + (parts[6] ?? 0) * 60) : 0);

/** Returns the seconds since 1970 of a date or timestamp, or null. */
export function parseTime(text) {
  const parts = typeof text === "string" && TIME.exec(text);
  return parts ? Date.parse(`${parts[1]}T${parts[2] ?? "00:00:00"}Z`) / 1000 + Number(parts[3] ?? 0) - offsetOf(parts) : null;
}

export const formatTime = (seconds) => new Date(Math.round(seconds * 1000)).toISOString().replace("T", " ").replace(/(\.000)?Z$/, "");

export function parseNumber(text) {
  const value = typeof text === "string" ? Number(text) : NaN;
  return Number.isFinite(value) ? value : null;
}

/** Returns the least and the greatest of the values that are not null. */
export function extent(values) {
  let [least, greatest] = [Infinity, -Infinity];
  for (const value of values) {
    if (value !== null && value < least) least = value;
    if (value !== null && value > greatest) greatest = value;
  }
  return [least, greatest];
}

/** Returns how to `parse` a time column, and to show an instant as the table does: its `clock` time, or with `format`. */
function timeColumn(values) {
  const parsed = new Map([...new Set(values)].map((text) => [text, parseTime(text)]));
  // The first value at each change of the offset from UTC.
  const changes = [...parsed].filter(([, seconds]) => seconds !== null).map(([text, seconds]) => [seconds, TIME.exec(text)])
    .sort(([a], [b]) => a - b).filter(([, parts], i, all) => i === 0 || offsetOf(parts) !== offsetOf(all[i - 1][1]));
  const partsAt = (seconds) => (changes.findLast(([from]) => from <= seconds) ?? changes[0])?.[1];
  const clock = (seconds) => seconds + offsetOf(partsAt(seconds));
  const suffix = (seconds) => (changes.length > 1 ? /[+-][\d:]+$/.exec(partsAt(seconds)[0])[0] : "");
  return {
    isTime: true,
    parse: (text) => parsed.get(text) ?? parseTime(text),
    clock,
    format: (seconds, length) => formatTime(clock(seconds)).slice(0, length) + suffix(seconds),
  };
}

/** Counts the different values, up to one more than `limit`. */
function distinctUpTo(limit, values) {
  const seen = new Set();
  values.some((value) => seen.add(value).size > limit);
  return seen.size;
}

/**
 * Sorts the columns into `times`, `numbers`, `shapes` and `categories`. Each entry has an `index`,
 * a `name`, a `read(row)` function, and whether it `varies`.
 */
export function analyse({ columns, rows, more, isFull }) {
  const found = { times: [], numbers: [], shapes: [], categories: [] };
  columns.forEach((column, index) => {
    const values = rows.map((row) => row[index]).filter((value) => typeof value === "string");
    // Until a column has a value, its type tells what the unread rows may bring.
    const isOpen = values.length === 0;
    if (isOpen && (!more || isFull)) return;
    const distinct = distinctUpTo(CATEGORIES_MAX, values);
    const add = (list, parse, others) => list.push({ index, name: column.name, varies: distinct > 1, read: (row) => parse(row[index]), ...others });
    const isShape = (value) => parseShape(value, column);
    if (/^(DATE|TIMESTAMP)/.test(column.kind) && (isOpen || values.some((value) => TIME.test(value)))) {
      const { parse, ...others } = timeColumn(values);
      add(found.times, parse, others);
    } else if (isNumeric(column)) {
      add(found.numbers, parseNumber, { isWhole: /INT/.test(column.kind) });
    } else if (/^(point|geometry)/.test(column.type) ? isOpen || values.some(isShape)
      : !isOpen && /^(TEXT|JSON|OTHER)$/.test(column.kind) && values.slice(0, SHAPE_SAMPLE).every(isShape)) {
      add(found.shapes, isShape);
      return;
    }
    if (distinct > 1 && distinct <= CATEGORIES_MAX && /^(TEXT|BOOLEAN|OTHER|UUID|.*INT.*)$/.test(column.kind)) {
      add(found.categories, (text) => (typeof text === "string" ? text : "NULL"));
    }
  });
  const { times, numbers, shapes } = found;
  return {
    ...found,
    canChart: rows.length > 1 && numbers.length > (times.length ? 0 : 1),
    canPlot: shapes.length > 0 || (rows.length > 1 && numbers.length > 1),
  };
}

/** The filter for a range of a time or number column. */
export function rangeFilter(column, from, to) {
  const format = column.isTime ? column.format : (value) => String(Number(value.toPrecision(6)));
  const [first, last] = [format(from), format(to)];
  const sameDay = column.isTime && first.slice(0, 10) === last.slice(0, 10);
  return {
    column,
    from,
    to,
    label: `${column.name}: ${first} to ${sameDay ? last.slice(11) : last}`,
    sql: (names) => `${column.isTime ? `extract(epoch FROM ${names[column.index]})` : names[column.index]} BETWEEN ${from} AND ${to}`,
    test(row) {
      const value = column.read(row);
      return value !== null && value >= from && value <= to;
    },
  };
}
