// Draws a bar for each value of a column. Clicking a bar filters the other views.
import { brief } from "./charts.js";
import { extent } from "./columns.js";
import { groupsQuery } from "./rerun.js";
import { quoteText } from "./session.js";
import { element, field, fill, plural, select, shorten } from "./view.js";

const BARS_MAX = 200;
const LABEL_LENGTH = 80;
const sum = (values) => values.reduce((a, b) => a + b, 0);
const AGGREGATES = {
  sum,
  average: (values) => sum(values) / values.length,
  minimum: (values) => extent(values)[0],
  maximum: (values) => extent(values)[1],
};

export const labelOf = (value) => (value === null ? "NULL" : value === "" ? "(empty)" : shorten(value, LABEL_LENGTH));

/** Groups rows by a column's text or null, and leaves out values that were too large to send. */
export const groupsOf = (rows, index) =>
  Map.groupBy(rows.filter((row) => row[index] === null || typeof row[index] === "string"), (row) => row[index]);

/** A result that is already grouped is drawn as it is. In any other, rows are counted. */
function defaults({ result: { columns, rows }, numbers, categories }) {
  const text = columns.findIndex(({ kind }) => kind === "TEXT");
  const isUnique = (index) => groupsOf(rows, index).size === rows.length;
  const first = Math.max(0, text);
  const label = rows.length <= BARS_MAX && isUnique(first) ? first
    : (categories.find(({ index }) => columns[index].kind === "TEXT") ?? categories[0])?.index ?? first;
  const others = numbers.filter(({ index }) => index !== label);
  const value = isUnique(label) ? others.find(({ index }) => index > label) ?? others[0] : undefined;
  return { label, value, aggregate: "average", order: value ? "result" : "largest" };
}

function measure(rows, { value, aggregate }) {
  if (!value) return rows.length;
  const values = rows.map(value.read).filter((each) => each !== null);
  return values.length ? AGGREGATES[aggregate](values) : null;
}

export function barsView(context) {
  const { result: { columns }, numbers, filters } = context;
  const choice = context.settings.bars ??= defaults(context);
  const host = element("div.bars");
  const hint = element("span.note");
  const choose = (name, options, value, parse = (text) => text) => select(options, value, (text) => {
    choice[name] = parse(text);
    draw();
  });
  const combine = field("Combine by", choose("aggregate", Object.keys(AGGREGATES).map((name) => [name, name]), choice.aggregate));

  function bar({ key, size }, least, span) {
    const index = choice.label;
    const name = `value ${index}`;
    const chosen = filters.get(name)?.key === key;
    const mark = element(size < 0 ? "i.negative" : "i");
    Object.assign(mark.style, { marginLeft: `${(100 * (Math.min(0, size) - least)) / span}%`, width: `${(100 * Math.abs(size)) / span}%` });
    const sql = (names) => `${names[index]} ${key === null ? "IS NULL" : `= ${quoteText(key)}`}`;
    const filter = { key, label: `${columns[index].name}: ${labelOf(key)}`, sql, test: (row) => row[index] === key };
    return element("button", { type: "button", ariaPressed: chosen, onclick: () => context.filter(name, chosen ? undefined : filter) },
      element(key ? "span.name" : "span.name.note", labelOf(key)), element("span.number", brief(size)), element("span", mark));
  }

  function draw() {
    const focused = [...host.children].indexOf(document.activeElement);
    const groups = [...groupsOf(context.rows(`value ${choice.label}`), choice.label)];
    const all = groups.map(([key, rows]) => ({ key, size: measure(rows, choice) }));
    if (choice.order === "largest") all.sort((a, b) => (b.size ?? -Number.MAX_VALUE) - (a.size ?? -Number.MAX_VALUE));
    const shown = all.slice(0, BARS_MAX);
    const [least, greatest] = extent([0, ...shown.map(({ size }) => size)]);
    fill(host, ...shown.map((each) => bar(each, least, greatest - least || 1)));
    host.children[focused]?.focus();
    combine.hidden = !choice.value || groups.every(([, rows]) => rows.length === 1);
    hint.textContent = all.length === 0 ? "No row passes the filters."
      : all.length > BARS_MAX ? `The first ${BARS_MAX} of ${plural(all.length, "bar")}.` : "Click a bar to select its rows.";
  }

  const controls = element("div.bar.controls",
    field("For each", choose("label", columns.map(({ name }, index) => [index, name]), choice.label, Number)),
    field("Show", choose("value", [["", "number of rows"], ...numbers.map(({ index, name }) => [index, name])],
      choice.value?.index ?? "", (index) => numbers.find((each) => String(each.index) === index))),
    combine,
    field("Order", choose("order", [["result", "as in the result"], ["largest", "largest first"]], choice.order)));
  draw();
  const rerun = (source) => ({ sql: groupsQuery(source, choice), tab: "Bars" });
  return { element: element("div.column", controls, host, element("div.bar.caption", hint)), update: draw, rerun };
}
