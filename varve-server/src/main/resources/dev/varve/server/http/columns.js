// Finds the columns of a result that can be charted, and reads their values.
import { parseShape } from "./shapes.js";

const SAMPLE_ROWS = 2000;
const CATEGORIES_MAX = 24;
const TIME = /^(\d{4}-\d\d-\d\d)(?:[ T](\d\d:\d\d:\d\d)(\.\d+)?)?(?:([+-])(\d\d)(?::(\d\d))?(?::\d\d)?)?$/;

export const isNumeric = ({ kind }) => /^(SMALLINT|INTEGER|BIGINT|DECIMAL|REAL|DOUBLE)$/.test(kind);
export const isJson = ({ type }) => /^jsonb?$/.test(type);
export const isVector = ({ type }) => /^(vector|halfvec)(\(\d+\))?$/.test(type);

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

/**
 * Sorts the columns into `times`, `numbers`, `shapes` and `categories`. Each entry has an `index`,
 * a `name`, a `read(row)` function, and whether it `varies`.
 */
export function analyse({ columns, rows }) {
  const found = { times: [], numbers: [], shapes: [], categories: [] };
  const sample = rows.slice(0, SAMPLE_ROWS);
  columns.forEach((column, index) => {
    const values = sample.map((row) => row[index]).filter((value) => typeof value === "string");
    if (values.length === 0) return;
    const distinct = new Set(values).size;
    const add = (list, parse, more) => list.push({ index, name: column.name, varies: distinct > 1, read: (row) => parse(row[index]), ...more });
    if (/^(DATE|TIMESTAMP)/.test(column.kind) && values.some(parseTime)) {
      // Shifting by the first offset makes an axis show the same clock as the table.
      const shift = offsetOf(TIME.exec(values[0]));
      const parsed = new Map();
      const parse = (text) => parsed.get(text) ?? parsed.set(text, parseTime(text)).get(text);
      add(found.times, (text) => (parse(text) === null ? null : parse(text) + shift), { isTime: true });
    } else if (isNumeric(column)) {
      add(found.numbers, parseNumber, { isWhole: /INT/.test(column.kind) });
    } else if (/^(POINT|TEXT|JSON|OTHER)$/.test(column.kind) && values.slice(0, 20)[/^geometry/.test(column.type) ? "some" : "every"]((value) => parseShape(value, column))) {
      add(found.shapes, (text) => parseShape(text, column));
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
  const format = column.isTime ? formatTime : (value) => String(Number(value.toPrecision(6)));
  const [first, last] = [format(from), format(to)];
  const sameDay = column.isTime && first.slice(0, 10) === last.slice(0, 10);
  return {
    column,
    from,
    to,
    label: `${column.name}: ${first} to ${sameDay ? last.slice(11) : last}`,
    test(row) {
      const value = column.read(row);
      return value !== null && value >= from && value <= to;
    },
  };
}
