// Polls the server's status and draws the tiles, charts and keyspaces.
import { request } from "./api.js";
import { byId, bytes, compact, count, duration, element, table } from "./view.js";

const HISTORY_SECONDS = 300;
const PLOT = { left: 58, right: 378, top: 10, bottom: 170 };
const CHARTS = [
  { title: "Throughput per second", format: compact, base: 10, series: ["commands", "syncs"] },
  { title: "Latency", format: duration, base: 10, series: ["p50", "p99"] },
  { title: "Memory", format: bytes, base: 2, series: ["store", "heap"] },
];
let points = [];

/** The latest status, or undefined if the user may not read it. */
export let status;

export async function refreshStatus() {
  const now = await request("status");
  if (!status || now.calls < status.calls) points = []; // The counters were reset.
  else if (now.time > status.time) points.push(difference(status, now));
  points = points.filter((point) => point.time > now.time - HISTORY_SECONDS);
  status = now;
  byId("tiles").replaceChildren(...tiles(points.at(-1)));
  byId("charts").replaceChildren(...CHARTS.map(chart));
  byId("keyspaces").replaceChildren(keyspaces());
}

function difference(before, now) {
  const seconds = now.time - before.time;
  const counts = now.latencyCounts.map((total, i) => total - before.latencyCounts[i]);
  return {
    time: now.time,
    commands: (now.calls - before.calls) / seconds,
    syncs: (now.store.log.syncs - before.store.log.syncs) / seconds,
    p50: quantile(counts, now.latencyBounds, 0.5),
    p99: quantile(counts, now.latencyBounds, 0.99),
    store: now.store.memoryBytes,
    heap: now.heapBytes,
  };
}

const sum = (values) => values.reduce((a, b) => a + b, 0);

/** Interpolates within a bucket, as Prometheus does. */
function quantile(counts, bounds, share) {
  let rank = sum(counts) * share;
  for (const [i, upper] of bounds.entries()) {
    const lower = bounds[i - 1] ?? 0;
    if (rank <= counts[i]) return lower + ((upper - lower) * rank) / (counts[i] || 1);
    rank -= counts[i];
  }
  return bounds.at(-1);
}

function tiles(point) {
  return Object.entries({
    "Commands per second": point ? count(point.commands) : "–",
    "Latency, p99": point?.p99 ? duration(point.p99) : "–",
    "Redis keys": count(sum(status.keys)),
    Clients: count(status.clients),
    [`Memory, of ${bytes(status.store.memoryBytesMax)}`]: bytes(status.store.memoryBytes),
    Disk: bytes(status.store.diskBytes),
  }).map(([name, value]) => element("div.card", element("dt", name), element("dd", value)));
}

function shape(tag, attributes, ...children) {
  const node = document.createElementNS("http://www.w3.org/2000/svg", tag);
  Object.entries(attributes).forEach(([name, value]) => node.setAttribute(name, value));
  node.append(...children);
  return node;
}

function chart({ title, format, base, series }) {
  const peak = Math.max(0, ...points.flatMap((point) => series.map((name) => point[name]))) || 1;
  const magnitude = base ** Math.floor(Math.log(peak) / Math.log(base));
  const top = [1, 2, 4, 6, 8, 10, 20].find((step) => step * magnitude >= peak) * magnitude;
  const seconds = Math.max(30, status.time - (points[0] ?? status).time);
  const x = (point) => PLOT.right - ((status.time - point.time) / seconds) * (PLOT.right - PLOT.left);
  const y = (value) => PLOT.bottom - (value / top) * (PLOT.bottom - PLOT.top);
  const plot = shape("svg", { viewBox: "0 0 380 192", role: "img", "aria-label": title },
    shape("text", { x: PLOT.left, y: 188 }, `${Math.round(seconds)} s ago`),
    shape("text", { x: PLOT.right, y: 188, "text-anchor": "end" }, "now"));
  for (const value of [0, 0.25, 0.5, 0.75, 1].map((share) => share * top)) {
    plot.append(
      shape("line", { x1: PLOT.left, x2: PLOT.right, y1: y(value), y2: y(value) }),
      shape("text", { x: PLOT.left - 8, y: y(value) + 4, "text-anchor": "end" }, format(value)));
  }
  series.forEach((name, i) => {
    const line = points.map((point) => `${x(point)},${y(point[name])}`).join(" ");
    const area = `${x(points[0] ?? status)},${PLOT.bottom} ${line} ${PLOT.right},${PLOT.bottom}`;
    plot.append(shape("g", { class: `series${i}` },
      shape("polygon", { points: area }), shape("polyline", { points: line })));
  });
  const legend = series.map((name, i) => element(`span.series${i}`, `● ${name}`));
  return element("div.card", element("div.bar", element("h2", title), ...legend), plot);
}

function keyspaces() {
  const largest = Math.max(1, ...status.keyspaces.map((keyspace) => keyspace.fileBytes));
  return table(
    ["Name", "Engine", "Entries", "Memory", "Disk", "LSM levels"],
    status.keyspaces.map(({ name, engine, entries, memoryBytes, fileBytes, lsm }) => [
      element("pre", name),
      engine,
      (lsm && entries ? "≈ " : "") + count(entries),
      bytes(memoryBytes),
      bytes(fileBytes),
      lsm ? levels(lsm, largest) : "",
    ]));
}

function levels(lsm, largest) {
  const rows = lsm.levels.filter((level) => level.files > 0).map((level) => {
    const bar = element("i");
    bar.style.width = `${3 + (200 * level.bytes) / largest}px`;
    const files = `${level.files} file${level.files === 1 ? "" : "s"}`;
    return element("div.level", `L${level.level}`, bar, `${bytes(level.bytes)}, ${files}`);
  });
  return rows.length ? element("div", ...rows) : element("span.note", "No files yet");
}
