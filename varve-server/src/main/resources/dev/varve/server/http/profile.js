// Summarizes each column of a result: nulls, distinct values, range and distribution.
import { groupsOf, labelOf } from "./bars.js";
import { brief } from "./charts.js";
import { isNumeric, parseNumber } from "./columns.js";
import { summaryQuery } from "./rerun.js";
import { count, element, fill, plural, shorten, table } from "./view.js";

const BINS = 24;
const COMMON = 3;
const VALUE_LENGTH = 24;
const NUMBER_FORMATS = [brief, ...[6, 8, 10, 12, 15, 17].map((digits) => (value) =>
  (Number.isSafeInteger(value) ? count(value) : value.toLocaleString("en",
    { maximumSignificantDigits: digits, notation: Math.abs(Math.log10(Math.abs(value))) > 15 ? "scientific" : "standard" })))];

/** Returns the first format in which the values differ, apart from the rounding error of a mean. */
function distinguishing(values, formats) {
  const span = values.at(-1) - values[0];
  return formats.find((format) => span === 0
    || values.every((a) => values.every((b) => Math.abs(a - b) < span / 1e6 || format(a) !== format(b)))) ?? formats.at(-1);
}

function histogram(sorted, format) {
  const [least, span] = [sorted[0], sorted.at(-1) - sorted[0]];
  // Whole numbers get bins of a whole width, or some would hold more values than others.
  const whole = sorted.every(Number.isSafeInteger);
  const width = whole ? Math.ceil((span + 1) / BINS) : span / BINS || 1;
  const bins = Array(whole ? Math.floor(span / width) + 1 : span ? BINS : 1).fill(0);
  sorted.forEach((value) => bins[Math.min(bins.length - 1, Math.floor((value - least) / width) || 0)]++);
  const tallest = Math.max(...bins);
  return element("div.histogram", { role: "img", ariaLabel: `Histogram: ${bins.join(", ")}` }, ...bins.map((rows, i) => {
    const mark = element("i", { title: `From ${format(least + i * width)}: ${plural(rows, "row")}` });
    mark.style.height = rows ? `max(1px, ${(100 * rows) / tallest}%)` : 0;
    return mark;
  }));
}

function commonest(groups) {
  const sorted = [...groups].sort(([, a], [, b]) => b.length - a.length).slice(0, COMMON);
  if (groups.size > COMMON && sorted[0][1].length === 1) return element("span.note", "All different");
  return element("div.common", ...sorted.map(([value, rows]) =>
    element("div", shorten(labelOf(value), VALUE_LENGTH), element("span.note", ` × ${count(rows.length)}`))));
}

function describe(column, index, rows, time) {
  const groups = groupsOf(rows, index);
  const nulls = groups.get(null)?.length ?? 0;
  groups.delete(null);
  const cells = [element("div", element("strong", column.name), element("div.aside", column.type)), count(nulls), count(groups.size)];
  const read = time?.read ?? (isNumeric(column) && ((row) => parseNumber(row[index])));
  const sorted = Float64Array.from(read ? rows.map(read).filter((value) => value !== null) : []).sort();
  if (sorted.length === 0) return [...cells, commonest(groups), "", "", "", ""];
  const median = sorted[(sorted.length - 1) >> 1] / 2 + sorted[sorted.length >> 1] / 2;
  const figures = [sorted[0], median, sorted.reduce((a, b) => a + b) / sorted.length, sorted.at(-1)];
  const format = distinguishing(figures, !time ? NUMBER_FORMATS
    : (column.kind === "DATE" ? [10] : [19, 23]).map((length) => (value) => time.format(value, length)));
  return [...cells, histogram(sorted, format), ...figures.map((value) => element("span.lines", format(value).replace(" ", "\n")))];
}

export function profileView(context) {
  const host = element("div.messages.profile");
  function draw() {
    const rows = context.rows();
    fill(host, table(["Column", ">Nulls", ">Distinct", "Distribution", ">Minimum", ">Median", ">Mean", ">Maximum"],
      context.result.columns.map((column, index) => describe(column, index, rows, context.times.find((each) => each.index === index)))));
  }
  draw();
  return { element: host, update: draw, rerun: (source) => ({ sql: summaryQuery(source, context.result.columns), tab: "Table" }) };
}
