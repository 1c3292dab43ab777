// Lists the keyspaces, including those in which SQL and the Redis commands keep their data.
import { reportPage } from "./page.js";
import { requireStatus } from "./status.js";
import { bytes, card, count, element, link, note, plural, table } from "./view.js";

function levels(lsm, largest) {
  const rows = lsm.levels.filter((level) => level.files > 0).map((level) => {
    const bar = element("i");
    bar.style.width = `${3 + (160 * level.bytes) / largest}px`;
    return element("div.level", `L${level.level}`, bar, `${bytes(level.bytes)}, ${plural(level.files, "file")}`);
  });
  return rows.length ? element("div", ...rows) : element("span.note", "No files yet");
}

export function keyspaceTable(keyspaces, plain) {
  const largest = Math.max(1, ...keyspaces.map((keyspace) => keyspace.fileBytes));
  return table(
    ["Name", "Engine", ">Entries", ">Memory", ">Disk", "LSM levels"],
    keyspaces.map(({ name, engine, entries, memoryBytes, fileBytes, lsm }) => [
      plain ? link(name, `#keys?keyspace=${encodeURIComponent(name)}`) : element("code", name),
      engine,
      (lsm && entries ? "≈ " : "") + count(entries),
      bytes(memoryBytes),
      bytes(fileBytes),
      lsm ? levels(lsm, largest) : "",
    ]),
    "None.");
}

export const showStorage = reportPage("storage", async () => {
  const { store, keyspaces } = await requireStatus();
  const internal = keyspaces.slice(0, keyspaces.length - store.keyspaces.length);
  return [
    card("Keyspaces", [], note("Ordered maps that programs use through the Java API or the KV commands."),
      keyspaceTable(store.keyspaces, true)),
    card("Internal keyspaces", [], note("Tables, indexes, Redis keys and users are stored in these."),
      keyspaceTable(internal, false)),
  ];
});
