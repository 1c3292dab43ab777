// Draws numbers over time. Dragging selects a range, which filters the other views too.
import { axis, figure, mount, seriesColour, timeAxis } from "./charts.js";
import { rangeFilter } from "./columns.js";
import { button, element, field, fill, select } from "./view.js";

const SERIES_MAX = 24;

/** Prefers measurements to counters and ids, and one line per group to several. */
function defaults({ times, numbers, categories, result }) {
  const x = times[0] ?? numbers[0];
  const others = numbers.filter((each) => each !== x);
  const y = [others.filter((each) => each.varies && !each.isWhole), others.filter((each) => each.varies), others].find((list) => list.length);
  const repeats = new Set(result.rows.slice(0, 1000).map(x.read)).size < Math.min(1000, result.rows.length) * 0.9;
  const split = repeats ? categories.find((each) => each.index !== x.index && each.index !== y[0].index) : undefined;
  return { x, y: y.slice(0, split ? 1 : 2), split };
}

/** Returns the labels of the lines, and uPlot's columns: the sorted x values, then each line's. */
function lines(rows, { x, y, split }) {
  const placed = rows.map((row) => [x.read(row), row]).filter(([at]) => at !== null).sort((a, b) => a[0] - b[0]);
  const groups = split ? [...new Set(placed.map(([, row]) => split.read(row)))].sort() : [""];
  const shown = groups.slice(0, Math.max(1, Math.floor(SERIES_MAX / y.length)));
  const labels = shown.flatMap((group) => y.map(({ name }) => (!split ? name : y.length > 1 ? `${group}: ${name}` : group)));
  const data = [[], ...labels.map(() => [])];
  for (const [at, row] of placed) {
    const first = 1 + y.length * (split ? shown.indexOf(split.read(row)) : 0);
    if (first < 1) continue;
    // Groups share an x value, but two rows of one group each keep their point.
    if (data[0].at(-1) !== at || data[first]?.at(-1) !== undefined) data.forEach((column, i) => column.push(i ? undefined : at));
    y.forEach((each, i) => (data[first + i][data[0].length - 1] = each.read(row)));
  }
  return { labels, data, hidden: groups.length - shown.length };
}

export function timeChartView(context) {
  const { times, numbers, categories, filters } = context;
  const choice = context.settings.chart ??= defaults(context);
  const controls = element("div.bar.controls");
  const legend = element("div.legend");
  const hint = element("span.note");
  const host = element("div.chart", { role: "img", ariaLabel: "Time chart" });

  const chart = mount(host, (width, height) => {
    const { labels, data, hidden } = lines(context.rows(), choice);
    const { isTime, name, clock, format: formatTime } = choice.x;
    const value = (format) => (_, each) => (each == null ? "–" : format(each));
    hint.textContent = data[0].length === 0 ? "No row passes the filters."
      : hidden ? `${hidden} more groups are not drawn.` : "Drag to select a range; double-click to clear it.";
    // Rows that an area excludes leave gaps, which lines would bridge.
    const dots = filters.has("area");
    const plot = new uPlot({
      width,
      height,
      padding: [12, 24, 0, 0],
      tzDate: (seconds) => uPlot.tzDate(new Date((clock?.(seconds) ?? seconds) * 1000), "Etc/UTC"),
      cursor: { y: false, drag: { setScale: false, dist: 4 } },
      legend: { mount: (_, node) => fill(legend, node) },
      scales: { x: { time: !!isTime } },
      axes: [isTime ? timeAxis() : axis({ space: 90, values: (_, ticks) => ticks.map(figure) }), axis({ size: 68, values: (_, ticks) => ticks.map(figure) })],
      series: [{ label: name, value: value(isTime ? formatTime : figure) }, ...labels.map((label, i) => ({
        label, stroke: seriesColour(i), width: 1.5, value: value(figure),
        ...(dots && { paths: () => null, points: { show: true, size: 3, width: 0, fill: seriesColour(i) } }),
      }))],
      hooks: {
        setSelect: [({ select: { left, width: selected } }) => selected > 0 && setTimeout(() =>
          context.filter("range", rangeFilter(choice.x, plot.posToVal(left, "x"), plot.posToVal(left + selected, "x"))))],
      },
    }, data, host);
    plot.over.addEventListener("dblclick", () => context.filter("range"));
    return plot;
  });

  function change(changes) {
    const focused = [...controls.querySelectorAll("select")].indexOf(document.activeElement);
    Object.assign(choice, changes);
    drawControls();
    controls.querySelectorAll("select")[focused]?.focus();
    chart.redraw();
  }

  function drawControls() {
    const options = (list) => list.map(({ index, name }) => [index, name]);
    const find = (list, index) => list.find((each) => String(each.index) === index);
    const axes = [...times, ...numbers];
    const unused = numbers.filter((each) => !choice.y.includes(each) && each !== choice.x);
    fill(controls,
      field("X", select(options(axes), choice.x.index, (index) => change({ x: find(axes, index) }))),
      field("Y", select(options(numbers), choice.y[0].index, (index) => change({ y: [...new Set([find(numbers, index), ...choice.y.slice(1)])] }))),
      ...choice.y.slice(1).map((each) => button(`${each.name} ×`, () => change({ y: choice.y.filter((other) => other !== each) }), "chip")),
      unused.length > 0 && Object.assign(select([["", "Add a line…"], ...options(unused)], "",
        (index) => change({ y: [...choice.y, find(numbers, index)] })), { ariaLabel: "Add a line" }),
      categories.length > 0 && field("Split by", select([["", "nothing"], ...options(categories)], choice.split?.index ?? "",
        (index) => change({ split: find(categories, index) }))));
  }

  drawControls();
  return { element: element("div.column", controls, host, element("div.bar.caption", legend, hint)), update: chart.redraw, dispose: chart.dispose };
}
