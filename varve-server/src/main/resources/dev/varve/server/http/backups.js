// Lists and makes backups, and verifies the store.
import { report, toBinary } from "./api.js";
import { reportPage } from "./page.js";
import { ask, badge, button, bytes, card, count, dateTime, duration, element, empty, field, note, plural, table } from "./view.js";

/** The server continues a job that outlasts the request. */
async function job(...command) {
  try {
    await report(...command);
  } catch (error) {
    throw error.status === 504 ? new Error("This takes longer than 30 seconds and continues on the server. Refresh later.") : error;
  }
}

function backUp() {
  const name = element("input", { value: "manual", required: true });
  const full = element("input", { type: "checkbox" });
  return ask("Back up now", [
    field("Name", name),
    note("Backups with the same name share the files that have not changed."),
    element("label.check", full, "Copy every file again"),
  ], "Back up", () => job("VARVE", "BACKUP", toBinary(name.value), ...(full.checked ? ["FULL"] : [])));
}

function outcome({ succeededAt, problem }, what) {
  if (problem) return element("p", badge("failed", "bad"), ` ${problem}`);
  return succeededAt ? element("p", badge("passed", "good"), ` ${dateTime(succeededAt * 1000)}`)
    : note(`No ${what} has run since the server started.`);
}

function list({ directory, series }) {
  if (!directory) return [empty("No backup directory", "Start the server with ", element("code", "--backup-dir DIR"), " to make backups here.")];
  const rows = series.flatMap(({ name, backups }) => backups.map((backup) => ({ name, ...backup })))
    .sort((a, b) => Date.parse(b.made) - Date.parse(a.made))
    .map((each) => [each.name, count(each.number), dateTime(each.made), count(each.sequenceNumber), bytes(each.bytes), bytes(each.addedBytes)]);
  return [
    ...series.filter((each) => each.problem).map((each) => element("p.error", `${each.name}: ${each.problem}`)),
    rows.length ? table(["Name", ">Number", "Made", ">Last commit", ">Size", ">Added"], rows)
      : empty("No backups yet", "A backup does not stop reads or writes."),
    note("Backups are in ", element("code", directory), " on the server. ", element("code", "varve restore"), " turns one into a new store."),
  ];
}

export const showBackups = reportPage("backups", async (refresh) => {
  const listing = await report("VARVE", "BACKUPS");
  const { directory, intervalMillis, keep, scheduled, verification } = listing;
  return [
    card("Backups", [button("Refresh", refresh), directory && button("Back up now", () => backUp().then(refresh), "primary")], ...list(listing)),
    card("Schedule", [], ...(intervalMillis
      ? [element("p", `Every ${duration(intervalMillis / 1000)}, keeping the last ${plural(keep, "backup")}.`), outcome(scheduled, "scheduled backup")]
      : [note("None. The setting ", element("code", "backup-interval"), " starts one.")])),
    card("Verification", [button("Verify the store", () => job("VARVE", "VERIFY").then(refresh))], outcome(verification, "verification")),
  ];
});
