// The first page: load, the last hour, and the user's tables and keyspaces.
import { request } from "./api.js";
import { loadRelations, tableLink } from "./catalog.js";
import { axis, mount, seriesColour, timeAxis } from "./charts.js";
import { database, MAIN_DATABASE } from "./session.js";
import { refreshStatus, requireStatus } from "./status.js";
import { keyspaceTable } from "./storage.js";
import { byId, bytes, compact, count, duration, element, empty, fill, link, loading, note, table } from "./view.js";

const HISTORY_SECONDS = 3600;
const GAP_SECONDS = 8;
const TABLES_SHOWN = 50;
const CHARTS = [
  { title: "Throughput per second", format: compact, series: ["commands", "syncs"] },
  { title: "Latency", format: duration, series: ["p50", "p99"], hasGaps: true },
  { title: "Memory", format: bytes, series: ["store", "heap"], steps: Array.from({ length: 45 }, (_, i) => 2 ** i) },
];
let samples = [];
let charts;

const data = ({ series }) => ["time", ...series].map((name) => samples.map((sample) => sample[name]));

function createChart(definition) {
  const { title, format, series, steps, hasGaps } = definition;
  const host = element("div.chart", { role: "img", ariaLabel: title });
  const legend = element("div.legend");
  byId("charts").append(element("div.card", element("div.bar.heading", element("h2", title), legend), host));
  const value = (plot, each, i) => {
    const shown = each ?? (plot.cursor.idx == null ? plot.data[i].at(-1) : null);
    return shown == null ? "–" : format(shown);
  };
  return mount(host, (width, height) => new uPlot({
    width,
    height,
    padding: [8, 24, 0, 0],
    cursor: { drag: { x: false }, y: false },
    legend: { mount: (_, node) => fill(legend, node) },
    scales: {
      x: { range: (_, first, last) => (last ? [Math.min(first, last - 60), last] : [Date.now() / 1e3 - 60, Date.now() / 1e3]) },
      y: { range: (_, __, peak) => [0, peak * 1.1 || 1] },
    },
    axes: [timeAxis(), axis({ size: 60, values: (_, ticks) => ticks.map(format), ...(steps && { incrs: steps }) })],
    series: [{ class: "x" }, ...series.map((label, i) => ({
      label, stroke: seriesColour(i), width: 1.5, value, points: { ...(hasGaps && { show: true }), size: 3, width: 0, fill: seriesColour(i) },
    }))],
  }, data(definition), host));
}

async function followHistory(latest) {
  const last = samples.at(-1);
  if (!latest || latest.time === last?.time) return;
  samples = last && Math.abs(latest.time - last.time) < GAP_SECONDS ? [...samples, latest] : await request("history");
  samples = samples.filter((sample) => sample.time > latest.time - HISTORY_SECONDS);
  charts.forEach((chart, i) => chart.plot?.setData(data(CHARTS[i])));
}

export async function drawOverview() {
  const { sample, keys, clients, store } = await requireStatus();
  fill(byId("tiles"), ...Object.entries({
    "Commands/s": sample ? count(sample.commands) : "–",
    "Latency, p99": sample?.p99 ? duration(sample.p99) : "–",
    "Redis keys": count(keys.reduce((a, b) => a + b, 0)),
    Clients: count(clients),
    [`Memory, of ${bytes(store.memoryBytesMax)}`]: bytes(store.memoryBytes),
    Disk: bytes(store.diskBytes),
  }).map(([name, value]) => element("div.card", element("dt", name), element("dd", value))));
  charts ??= CHARTS.map(createChart);
  await followHistory(sample);
}

async function showTables() {
  const tables = (await loadRelations()).filter((each) => each.isTable).sort((a, b) => b.bytes - a.bytes);
  if (tables.length === 0) {
    return [empty("No tables yet", link("Load a file", "#load"), " or create one with ", link("SQL", "#sql"), ".")];
  }
  return [
    table(["Table", ">Rows", ">Size"], tables.slice(0, TABLES_SHOWN).map((each) =>
      [tableLink(each), each.rows >= 0 ? count(each.rows) : "", each.bytes >= 0 ? bytes(each.bytes) : ""])),
    tables.length > TABLES_SHOWN && note(`The ${TABLES_SHOWN} largest of ${count(tables.length)} tables.`),
  ];
}

export async function showOverview() {
  if (!byId("tables").firstChild) fill(byId("tables"), loading());
  byId("tables-title").textContent = database === MAIN_DATABASE ? "Tables" : `Tables in ${database}`;
  // A follower, or a user of Redis alone, cannot run SQL.
  showTables().catch((error) => [note(error.message)]).then((children) => fill(byId("tables"), ...children));
  try {
    await refreshStatus();
    await drawOverview();
  } catch (error) {
    if (error.status !== 403) throw error;
    fill(byId("charts"), note("Statistics need permission to run VARVE STATS."));
    return;
  }
  const { keyspaces } = (await requireStatus()).store;
  byId("keyspaces").parentNode.hidden = keyspaces.length === 0;
  fill(byId("keyspaces"), keyspaceTable(keyspaces, true));
}
