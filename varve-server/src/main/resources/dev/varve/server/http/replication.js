// Shows what follows this store, and what this server follows.
import { report, run, text } from "./api.js";
import { replicaTable, sites } from "./cluster.js";
import { reportPage } from "./page.js";
import { requireStatus } from "./status.js";
import { badge, card, count, element, empty, note, plural, table } from "./view.js";

function consumers(list, newest) {
  const rows = list.map(({ name, position }) => [
    element("code", name),
    count(position),
    position >= newest ? badge("up to date", "good") : badge(`${plural(newest - position, "commit")} behind`, "warn"),
  ]);
  return card("Change feed consumers", [], rows.length > 0 && note("The lag counts all commits of the store, also those to keyspaces that a consumer does not read."), rows.length
    ? table(["Consumer", ">Last acknowledged commit", "State"], rows)
    : empty("No consumers", "A program that reads the change feed under a consumer name appears here with its position."));
}

/** The Redis server that this one follows after REPLICAOF. */
function source(info) {
  const fields = Object.fromEntries(text(info).split("\r\n").map((line) => line.split(/:(.*)/)));
  if (fields.master_link_error === undefined) return undefined;
  const state = fields.master_link_status === "up" ? badge("connected", "good")
    : badge(fields.master_sync_in_progress === "1" ? "copying" : "disconnected", "warn");
  return card("Redis source", [], table(["Server", "State", ">Offset", "Problem"],
    [[`${fields.master_host}:${fields.master_port}`, state, count(fields.slave_repl_offset), fields.master_link_error]]));
}

export const showReplication = reportPage("replication", async () => {
  const { store, replicas, site, layout } = await requireStatus();
  return [
    consumers(await report("VARVE", "CONSUMERS"), store.visibleThrough),
    !layout && source((await run(0, ["INFO", "replication"]))[0]),
    card("Replicas", [], layout ? replicaTable(replicas) : empty("No replicas", "This server is not part of a cluster.")),
    layout && card("Sites", [], ...sites(site)),
  ];
});
