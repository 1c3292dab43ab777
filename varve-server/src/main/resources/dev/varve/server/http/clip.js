// Downloads the recorded messages of a selected range of time as MCAP.
import { randomId, request, toBytes } from "./api.js";
import { formatTime } from "./columns.js";
import { save } from "./download.js";
import { database, query, quoteText } from "./session.js";

/** Returns the instants at which the clocks of a zone show these times, which are given as if they were UTC. */
async function instantsIn(zone, times) {
  const columns = times.map((time, i) => `extract(epoch FROM timestamptz '${formatTime(time)}') AS t${i}`);
  return Object.values((await query(`SET TIME ZONE ${quoteText(zone)}; SELECT ${columns}`))[0]).map(Number);
}

/** The clip has all topics. If the rows name a base's devices, it has only those. */
export async function downloadClip(range, { columns, zone }, rows) {
  const bounds = [range.from, range.to];
  const [from, to] = columns[range.column.index].kind === "TIMESTAMPTZ" ? bounds : await instantsIn(zone, bounds);
  const isBase = (await query("SELECT 1 FROM pg_catalog.pg_namespace WHERE nspname = 'varve_sync'")).length > 0;
  const device = columns.findIndex(({ name }) => isBase && name === "device");
  const devices = device < 0 ? [] : [...new Set(rows.map((row) => row[device]))].filter((name) => typeof name === "string");
  const [start, end] = [Math.floor(1000 * from), Math.floor(1000 * to) + 1].map((millis) => new Date(millis).toISOString());
  const options = [`--start=${start}`, `--end=${end}`, ...devices.map((name) => `--device=${name}`)];
  const id = randomId();
  await request("upload", { id, name: "clip.mcap", size: 0 });
  try {
    const { messages, notes } = await request("upload/mcap", { id, database, options });
    if (messages === 0) throw new Error(notes[0] ?? "No message was recorded in this range.");
    const parts = [];
    for (let offset = 0, piece; (piece = atob(await request("upload/read", { id, offset }))); offset += piece.length) {
      parts.push(new Blob([toBytes(piece)]));
    }
    save(parts, "clip.mcap");
    if (notes.length) throw new Error(notes.join("\n"));
  } finally {
    await request("upload/close", { id });
  }
}
