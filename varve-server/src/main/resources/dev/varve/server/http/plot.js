// The 2-D plot's controls: what is drawn, its colours, and the filters for a range and an area.
import { figure, seriesColour } from "./charts.js";
import { extent, rangeFilter } from "./columns.js";
import { createSurface } from "./surface.js";
import { button, element, field, fill, plural, select, shorten } from "./view.js";

const SLIDER_STEPS = 1000;
const RAMP = Array.from({ length: 32 }, (_, i) => `oklch(${0.52 + (0.28 * i) / 31} 0.14 ${285 - (215 * i) / 31})`);

function defaults({ shapes, numbers, times, categories }) {
  const named = (pattern) => numbers.find(({ name, varies }) => varies && pattern.test(name));
  const varying = numbers.filter((each) => each.varies);
  const [x, y] = [named(/(^|_)(x|lon|lng|long|longitude)(_deg)?$/i), named(/(^|_)(y|lat|latitude)(_deg)?$/i)];
  const rest = varying.length > 1 ? varying : numbers;
  const colour = times.find((each) => each.varies) ?? categories.find(({ index }) => !numbers.some((each) => each.index === index));
  return { shape: shapes[0], x: x && y ? x : rest[0], y: x && y ? y : rest[1], colour, path: false };
}

/** Returns what to draw for a row, if it has a place. */
function partsOf(row, { shape, x, y }) {
  if (shape) return shape.read(row);
  const pair = [x.read(row), y.read(row)];
  return !pair.includes(null) && [{ kind: "point", rings: [[pair]] }];
}

/** Colours the items and returns the legend. */
function paint(items, column, isCategory) {
  const values = items.map(({ row }) => column?.read(row) ?? null);
  if (!column) {
    const colour = seriesColour(0);
    items.forEach((item) => (item.colour = colour));
    return [];
  }
  if (isCategory) {
    const names = [...new Set(values)].sort();
    const colours = new Map(names.map((name, i) => [name, seriesColour(i)]));
    items.forEach((item, i) => (item.colour = colours.get(values[i])));
    return names.map((name) => {
      const swatch = element("i.swatch");
      swatch.style.background = colours.get(name);
      return element("span", swatch, shorten(name, 24));
    });
  }
  const [least, greatest] = extent(values);
  items.forEach((item, i) =>
    (item.colour = values[i] === null ? "gray" : RAMP[Math.round(((values[i] - least) / (greatest - least || 1)) * (RAMP.length - 1))]));
  const ramp = element("i.ramp");
  ramp.style.background = `linear-gradient(90deg, ${RAMP})`;
  const format = column.isTime ? (seconds) => column.format(Math.floor(seconds)) : figure;
  return least <= greatest ? [element("span", format(least), ramp, format(greatest))] : [];
}

/** Two sliders that select a range of a column. */
function rangeSliders(context, column) {
  const [least, greatest] = extent(context.result.rows.map(column.read));
  const at = (slider) => (Number(slider.value) === SLIDER_STEPS ? greatest : least + ((greatest - least) * slider.value) / SLIDER_STEPS);
  const [from, to] = ["From", "To"].map((ariaLabel) => element("input", { type: "range", max: SLIDER_STEPS, ariaLabel }));
  for (const slider of [from, to]) {
    slider.oninput = () => {
      if (Number(from.value) > Number(to.value)) from.value = to.value = slider.value;
      const whole = Number(from.value) === 0 && Number(to.value) === SLIDER_STEPS;
      context.filter("range", whole ? undefined : rangeFilter(column, at(from), at(to)));
    };
  }
  const track = element("div.range", from, to);
  return {
    element: least < greatest && element("div.bar.sliders", element("span.note", column.name), track),
    update() {
      const filter = context.filters.get("range");
      const bounds = filter?.column === column ? [filter.from, filter.to] : [least, greatest];
      [from, to].forEach((slider, i) => {
        slider.value = Math.round(((bounds[i] - least) / (greatest - least)) * SLIDER_STEPS);
        slider.ariaValueText = column.isTime ? column.format(bounds[i]) : figure(bounds[i]);
        track.style.setProperty(i ? "--to" : "--from", `${(100 * slider.value) / SLIDER_STEPS}%`);
      });
    },
  };
}

export function plotView(context) {
  const { shapes, numbers, times, categories, result, filters } = context;
  const choice = context.settings.plot ??= defaults(context);
  const controls = element("div.bar.controls");
  const legend = element("div.legend");
  const hint = element("span.note");
  const timeline = element("div");
  const colours = [...times, ...categories, ...numbers.filter(({ index }) => !categories.some((each) => each.index === index))];
  let items;
  let sliders;

  function selectArea([left, bottom, right, top]) {
    const inside = ([x, y]) => x >= left && x <= right && y >= bottom && y <= top;
    const chosen = { ...choice };
    const isInside = (parts) => !!parts && parts.some(({ rings }) => rings.some((ring) => ring.some(inside)));
    // A download also tests rows that are not drawn.
    const drawn = new Map(items.map(({ row, parts }) => [row, isInside(parts)]));
    const test = (row) => drawn.get(row) ?? isInside(partsOf(row, chosen));
    const coordinates = (names) => (chosen.shape ? [0, 1].map((i) => `${names[chosen.shape.index]}[${i}]`) : [names[chosen.x.index], names[chosen.y.index]]);
    const sql = (!chosen.shape || result.columns[chosen.shape.index].kind === "POINT") && ((names) =>
      coordinates(names).map((each, i) => `${each} BETWEEN ${[left, bottom][i]} AND ${[right, top][i]}`).join(" AND "));
    const digits = Math.max(0, Math.min(20, 2 - Math.floor(Math.log10(Math.max(right - left, top - bottom)))));
    const corner = (...pair) => `(${pair.map((value) => value.toFixed(digits)).join(", ")})`;
    context.filter("area", { box: [left, bottom, right, top], label: `area: ${corner(left, bottom)} to ${corner(right, top)}`, test, sql });
  }

  const surface = createSurface({
    selectArea,
    open: ({ row }) => context.showRow(row),
    describe: ({ row }) => [...new Set([choice.colour, ...(choice.shape ? [choice.shape] : [choice.x, choice.y]), times[0]])]
      .filter(Boolean).map(({ name, index }) => `${name}: ${shorten(String(row[index] ?? "NULL"), 60)}`).join("\n"),
  });

  function update() {
    const passing = filters.size ? new Set(context.rows()) : undefined;
    items.forEach((item) => (item.faint = passing && !passing.has(item.row)));
    sliders?.update();
    surface.show(items, { path: choice.path, area: filters.get("area")?.box });
  }

  function recolour() {
    fill(legend, ...paint(items, choice.colour, categories.includes(choice.colour)));
    const along = choice.colour && !categories.includes(choice.colour) ? choice.colour : times[0];
    sliders = along && rangeSliders(context, along);
    fill(timeline, sliders?.element);
    update();
  }

  function place() {
    items = result.rows.map((row) => ({ row, parts: partsOf(row, choice) })).filter(({ parts }) => parts);
    hint.textContent = items.length < result.rows.length ? `Not drawn: ${plural(result.rows.length - items.length, "row")} without a place.`
      : "Drag to move, scroll to zoom, Shift+drag to select an area.";
    surface.fit(items);
    recolour();
  }

  function drawControls() {
    const chooser = (label, key, list, none, after) => field(label, select(
      [...(none ? [["", none]] : []), ...list.map(({ index, name }) => [index, name])], choice[key]?.index ?? "", (index) => {
        choice[key] = list.find((each) => String(each.index) === index);
        after();
      }));
    const move = () => {
      pair.forEach((each) => (each.hidden = !!choice.shape));
      place();
      context.filter("area");
    };
    const pair = numbers.length > 1 ? [chooser("X", "x", numbers, "", move), chooser("Y", "y", numbers, "", move)] : [];
    pair.forEach((each) => (each.hidden = !!choice.shape));
    const path = element("input", { type: "checkbox", checked: choice.path, onchange: () => ((choice.path = path.checked), update()) });
    fill(controls,
      shapes.length > 0 && chooser("Place", "shape", shapes, pair.length ? "two numbers" : "", move),
      ...pair,
      chooser("Colour", "colour", colours, "none", recolour),
      element("label.check", path, "Connect"));
  }

  const zoomButton = (label, ariaLabel, factor) => Object.assign(button(label, () => surface.zoom(factor)), { ariaLabel });
  const tools = element("div.bar.tools", surface.selectButton, zoomButton("+", "Zoom in", 0.5), zoomButton("−", "Zoom out", 2),
    button("Fit", () => (surface.fit(items), update())));

  drawControls();
  place();
  addEventListener("theme", recolour);
  return {
    element: element("div.column", controls, element("div.frame", surface.element, tools), timeline,
      element("div.bar.caption", legend, hint)),
    update,
    dispose() {
      removeEventListener("theme", recolour);
      surface.dispose();
    },
  };
}
