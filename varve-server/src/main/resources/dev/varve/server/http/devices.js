// Shows the devices that sync tables to this server.
import { reportPage } from "./page.js";
import { query } from "./session.js";
import { badge, bytes, card, count, duration, element, empty, failure, note, plural, table } from "./view.js";

/** A connected device reports on each table every 10 seconds. */
const SILENT_SECONDS = 60;
const TABLES_MAX = 2000;

async function loadTables() {
  const [{ present }] = await query(`
    SELECT count(*) AS present FROM pg_catalog.pg_namespace WHERE nspname = 'varve_sync'`);
  if (Number(present) === 0) return [];
  const rows = await query(`
    SELECT *, extract(epoch FROM lag) AS lag_seconds,
      extract(epoch FROM now() - last_contact) AS silence
    FROM varve_sync.status ORDER BY device, table_name LIMIT ${TABLES_MAX}`);
  return rows.map((row) => ({
    device: row.device,
    name: row.table_name,
    error: row.error,
    lag: row.lag === null ? null : Math.max(0, row.lag_seconds),
    ...Object.fromEntries(["received", "pending", "lost", "bytes", "silence"].map((key) => [key, Math.max(0, row[key])])),
  }));
}

const sum = (tables, key) => tables.reduce((total, each) => total + each[key], 0);
const silence = (tables) => Math.min(...tables.map((each) => each.silence));
const seconds = (value) => (value < 1 ? "< 1 s" : duration(Math.round(value)));

function progress({ name, received, pending, lag }) {
  if (lag === null) return badge("starting", "warn");
  const share = pending ? received / (received + pending) : 1;
  return element("span.share", element("progress", { value: share, ariaLabel: `Progress of ${name}` }), `${Math.floor(100 * share)}%`);
}

function state(tables) {
  if (silence(tables) > SILENT_SECONDS) return badge(`offline for ${seconds(silence(tables))}`, "bad");
  if (tables.some((each) => each.error)) return badge("failing", "bad");
  return tables.some((each) => each.pending > 0 || each.lag === null) ? badge("sending", "warn") : badge("up to date", "good");
}

function device([name, tables]) {
  return card(name, [state(tables)], table(["Table", "Progress", ">Received", ">Pending", ">Lag", ">Lost", ">Transferred"],
    tables.map((each) => [
      element("code", each.name),
      progress(each),
      count(each.received),
      count(each.pending),
      each.lag === null ? "" : seconds(each.lag),
      each.lost ? badge(count(each.lost), "bad") : "0",
      bytes(each.bytes),
    ])), ...tables.filter((each) => each.error).map((each) => failure(new Error(`${each.name || name}: ${each.error}`))));
}

export const showDevices = reportPage("devices", async () => {
  const tables = await loadTables();
  if (tables.length === 0) {
    return [card("Devices", [], empty("No devices", "A device appears here once it runs ", element("code", "varve sync"),
      ". Allow it with ", element("code", "SELECT sync_grant('user', 'device', 'table')"), "."))];
  }
  const devices = [...Map.groupBy(tables, (each) => each.device)];
  const online = devices.filter(([, own]) => silence(own) <= SILENT_SECONDS).length;
  return [
    card("Devices", [],
      element("p", `${count(online)} of ${plural(devices.length, "device")} online, with ${plural(sum(tables, "pending"), "row")} pending and ${count(sum(tables, "lost"))} lost.`),
      note("This server has every change that is older than the lag. Lost rows were removed by a device's retention before they were sent. Pending and lost rows are as of the last contact."),
      tables.length === TABLES_MAX && note(`Only the first ${count(TABLES_MAX)} tables are shown. The view varve_sync.status has all.`)),
    ...devices.map(device),
  ];
});
