// What the charts share: colours, axes, and following the size and the theme.
import { element } from "./view.js";

const SERIES_COLOURS = 8;
const TICKS_MAX = 100;
const FONT = "11px system-ui, sans-serif";

/** Resolves a style variable, which a canvas cannot use. */
export function colour(name) {
  const probe = document.body.appendChild(element("i"));
  probe.style.color = `var(--${name})`;
  const value = getComputedStyle(probe).color;
  probe.remove();
  return value;
}

/** Beyond the theme's colours, the golden angle keeps hues apart, and the lightness alternates. */
export const seriesColour = (i) => (i < SERIES_COLOURS ? colour(`series${i}`) : `oklch(${i % 2 ? 0.58 : 0.74} 0.19 ${(i * 137.5) % 360})`);

/** uPlot adds the step until it reaches the end, which never happens if a double cannot hold the sum. */
function splits(_, __, least, greatest, step) {
  const first = Math.ceil(least / step);
  const length = Math.min(TICKS_MAX, Math.floor(greatest / step) - first + 1);
  return Array.from({ length }, (___, i) => (first + i) * step);
}

export const axis = (options) => styledAxis({ splits, ...options });

function styledAxis(options) {
  const line = { stroke: colour("line"), width: 1 };
  return { stroke: colour("muted"), font: FONT, grid: line, ticks: { ...line, size: 4 }, ...options };
}

const TIME_LABELS = [
  [365 * 86400, "{YYYY}", null, null, null, null, null, null, 1],
  [28 * 86400, "{MMM}", "\n{YYYY}", null, null, null, null, null, 1],
  [86400, "{MMM} {D}", "\n{YYYY}", null, null, null, null, null, 1],
  [60, "{HH}:{mm}", "\n{YYYY}-{MM}-{DD}", null, "\n{MMM} {D}", null, null, null, 1],
  [1, "{HH}:{mm}:{ss}", "\n{YYYY}-{MM}-{DD}", null, "\n{MMM} {D}", null, null, null, 1],
  [0.001, ":{ss}.{fff}", "\n{YYYY}-{MM}-{DD} {HH}:{mm}", null, null, null, "\n{HH}:{mm}", null, 1],
];

export const timeAxis = () => styledAxis({ values: TIME_LABELS, space: 80, size: 42 });

/** Formats an axis value or a coordinate without the noise of binary fractions. */
export const figure = (value) => (Math.abs(value) >= 1e9 ? value.toExponential(3) : String(Number(value.toPrecision(9))));

/** Formats a computed number, or null, with few digits. */
export const brief = (value) => (value === null ? "–" : Math.abs(value) >= 1e15 || (value !== 0 && Math.abs(value) < 1e-6) ? value.toExponential(3)
  : value.toLocaleString("en", Math.abs(value) < 100 ? { maximumSignificantDigits: 4 } : { maximumFractionDigits: 2 }));

/**
 * Keeps a chart in `host`. `build(width, height)` creates it, and does so again when the size or
 * the theme changes. The returned object has the current `plot`, `redraw()` and `dispose()`.
 */
export function mount(host, build) {
  const chart = {
    redraw() {
      if (host.clientWidth === 0) return;
      chart.plot?.destroy();
      chart.plot = build(host.clientWidth, host.clientHeight);
    },
    dispose() {
      observer.disconnect();
      removeEventListener("theme", chart.redraw);
      chart.plot?.destroy();
    },
  };
  const observer = new ResizeObserver(chart.redraw);
  observer.observe(host);
  addEventListener("theme", chart.redraw);
  return chart;
}
