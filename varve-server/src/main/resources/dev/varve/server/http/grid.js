// Shows a result's rows a page at a time, and reads further ones when they are needed.
import { cellContents } from "./cells.js";
import { isNumeric, parseTime } from "./columns.js";
import { parseInterval } from "./intervals.js";
import { rowsQuery } from "./rerun.js";
import { button, count, element, empty, fill, handler } from "./view.js";

const PAGE_ROWS = 100;
const PAGE_ROWS_MIN = 10;
const PAGE_CELLS = 10_000;

function sorted(rows, column, { index, descending }) {
  const parse = isNumeric(column) ? Number : /^(DATE|TIMESTAMP)/.test(column.kind) ? parseTime : column.kind === "INTERVAL" && parseInterval;
  const read = (text) => (parse ? ({ infinity: Infinity, "-infinity": -Infinity })[text] ?? parse(text) : 0);
  const collator = new Intl.Collator(undefined, { numeric: true });
  // Text decides between numbers that are too close for a double. Nulls come last.
  const compare = (a, b) => a.number - b.number || collator.compare(a.text, b.text) * (a.number < 0 ? -1 : 1);
  const keyed = rows.filter((row) => typeof row[index] === "string").map((row) => ({ row, text: row[index], number: read(row[index]) }));
  keyed.sort(descending ? (a, b) => compare(b, a) : compare);
  return keyed.map(({ row }) => row).concat(rows.filter((row) => typeof row[index] !== "string"));
}

export function gridView(context) {
  const { result, settings } = context;
  const { columns } = result;
  // Large rows, such as images, arrive a few at a time and get shorter pages.
  const size = settings.pageRows ??=
    Math.max(PAGE_ROWS_MIN, Math.min(PAGE_ROWS, Math.floor(PAGE_CELLS / columns.length), result.more ? result.rows.length : Infinity));
  const scroller = element("div.grid");
  const position = element("span.note");
  const previous = button("Previous", () => turn(-1));
  const next = button("Next", () => turn(1));
  const pager = element("div.bar.pager", position, previous, next);
  let rows;
  let first = 0;

  function select() {
    rows = settings.order ? sorted(context.rows(), columns[settings.order.index], settings.order) : context.rows();
  }

  const canRead = () => result.more && !result.isFull && context.filters.size === 0;

  async function turn(step) {
    if (step > 0 && canRead() && first + 2 * size >= rows.length) {
      await context.load(first + 2 * size + 1);
      select();
    }
    if (first + step * size >= 0 && first + step * size < rows.length) first += step * size;
    draw();
  }

  async function sortBy(index) {
    await context.load(Infinity);
    const { order } = settings;
    settings.order = order?.index !== index ? { index } : order.descending ? undefined : { index, descending: true };
    update();
    focus(0, index + 1);
  }

  function heading(column, index) {
    const order = settings.order?.index === index && (settings.order.descending ? "descending" : "ascending");
    return element(isNumeric(column) ? "th.number" : "th", { tabIndex: -1, ariaSort: order || null, title: "Sort the rows" },
      element("span.name", column.name), element("span.aside", column.type));
  }

  function draw() {
    const page = rows.slice(first, first + size);
    fill(scroller, element("table", { role: "grid", ariaLabel: "Result" },
      element("thead", element("tr", element("th.ordinal", { tabIndex: 0, ariaLabel: "Row" }), ...columns.map(heading))),
      element("tbody", ...page.map((row, i) => element("tr", element("td.ordinal", { tabIndex: -1 }, count(first + i + 1)),
        ...columns.map((column, index) =>
          element(isNumeric(column) ? "td.number" : "td", { tabIndex: -1 }, ...cellContents(columns, row, index, context.findSimilar))))))),
    !page.length && (context.filters.size ? empty("No row passes the filters") : empty("No rows")));
    scroller.scrollTop = 0;
    position.textContent = page.length ? `Rows ${count(first + 1)}–${count(first + page.length)}` : "";
    previous.ariaDisabled = first === 0;
    next.ariaDisabled = first + size >= rows.length && !canRead();
    pager.hidden = first === 0 && next.ariaDisabled === "true";
  }

  function focus(row, column) {
    const cell = scroller.firstChild.rows[row]?.cells[column];
    if (!cell) return;
    scroller.querySelector("[tabindex='0']").tabIndex = -1;
    cell.tabIndex = 0;
    cell.focus();
  }

  const activate = (row, column) => (row > 0 ? context.showRow(rows[first + row - 1]) : column > 0 && sortBy(column - 1));
  const place = (event) => {
    const cell = event.target.closest("td, th");
    return cell ? [cell.parentNode.rowIndex, cell.cellIndex] : [];
  };

  scroller.onclick = handler((event) => {
    const [row, column] = place(event);
    if (row === undefined || !getSelection().isCollapsed) return undefined;
    focus(row, column);
    return activate(row, column);
  });
  scroller.onkeydown = (event) => {
    const [row, column] = place(event);
    const action = row !== undefined && {
      ArrowUp: () => focus(row - 1, column),
      ArrowDown: () => focus(row + 1, column),
      ArrowLeft: () => focus(row, column - 1),
      ArrowRight: () => focus(row, column + 1),
      Home: () => focus(row, 0),
      End: () => focus(row, columns.length),
      PageUp: () => turn(-1).then(() => focus(1, column)),
      PageDown: () => turn(1).then(() => focus(1, column)),
      Enter: () => activate(row, column),
    }[event.key];
    if (action) handler(action)(event);
  };

  function update() {
    first = 0;
    select();
    draw();
  }

  update();
  if (canRead() && rows.length < size) handler(() => context.load(size + 1).then(update))();
  return { element: element("div.column", scroller, pager), update, rerun: (source) => ({ sql: rowsQuery(source, settings.order), tab: "Table" }) };
}
