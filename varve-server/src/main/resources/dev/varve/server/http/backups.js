// Lists and makes backups, and verifies the store.
import { report, run, toBinary } from "./api.js";
import { reportPage } from "./page.js";
import { ask, badge, button, bytes, card, count, dateTime, duration, element, empty, field, insist, loading, note, plural, table } from "./view.js";

/** The names of a server's and a cluster's scheduled backups. A file system may ignore case. */
const SCHEDULED = /^scheduled(-[\da-f-]{36})?$/i;

/** The server continues a verification that outlasts the request. */
async function verify() {
  try {
    await report("VARVE", "VERIFY");
  } catch (error) {
    throw error.status === 504 ? new Error("This takes longer than 30 seconds and continues on the server. Refresh later.") : error;
  }
}

const cancel = (name) => run(0, ["VARVE", "BACKUP", toBinary(name), "CANCEL"]);

function backUp() {
  const name = element("input", { value: "manual", required: true });
  const full = element("input", { type: "checkbox" });
  let started;
  async function start() {
    started = name.value;
    if (SCHEDULED.test(started)) throw new Error("Choose another name: the schedule deletes old backups with this one.");
    // The page lists a backup that outlasts the request.
    await report("VARVE", "BACKUP", toBinary(started), ...(full.checked ? ["FULL"] : [])).catch((error) => {
      if (error.status !== 504) throw error;
    });
  }
  return ask("Back up now", [
    field("Name", name),
    note("Backups with the same name share the files that have not changed."),
    element("label.check", full, "Copy every file again"),
  ], "Back up", start, (ended) => insist(() => cancel(started), ended));
}

function outcome({ succeededAt, problem }, what) {
  if (problem) return element("p", badge("failed", "bad"), ` ${problem}`);
  return succeededAt ? element("p", badge("passed", "good"), ` ${dateTime(succeededAt * 1000)}`)
    : note(`No ${what} has run since the server started.`);
}

function list({ directory, running, series }) {
  if (!directory) return [empty("No backup directory", "Start the server with ", element("code", "--backup-dir DIR"), " to make backups here.")];
  const rows = series.flatMap(({ name, backups }) => backups.map((backup) => ({ name, ...backup })))
    .sort((a, b) => Date.parse(b.made) - Date.parse(a.made))
    .map((each) => [each.name, count(each.number), dateTime(each.made), count(each.sequenceNumber), bytes(each.bytes), bytes(each.addedBytes)]);
  const problems = series.filter((each) => each.problem).map((each) => element("p.error", `${each.name}: ${each.problem}`));
  return [
    ...running.map((name) => element("div.bar", loading(`Backing up as ${name}…`), button("Cancel", () => cancel(name), "danger"))),
    ...problems,
    rows.length ? table(["Name", ">Number", "Made", ">Last commit", ">Size", ">Added"], rows)
      : problems.length + running.length === 0 && empty("No backups yet", "A backup does not stop reads or writes."),
    note("Backups are in ", element("code", directory), " on the server. ", element("code", "varve restore"), " turns one into a new store."),
  ];
}

let isBackingUp = false;

export const showBackups = reportPage("backups", async (refresh) => {
  const listing = await report("VARVE", "BACKUPS");
  const { directory, intervalMillis, keep, scheduled, verification } = listing;
  isBackingUp = listing.running.length > 0;
  return [
    card("Backups", [button("Refresh", refresh), directory && button("Back up now", () => backUp().then(refresh), "primary")], ...list(listing)),
    card("Schedule", [], ...(intervalMillis
      ? [element("p", `Every ${duration(intervalMillis / 1000)}, keeping the last ${plural(keep, "backup")}.`), outcome(scheduled, "scheduled backup")]
      : [note("None. The setting ", element("code", "backup-interval"), " starts one.")])),
    card("Verification", [button("Verify the store", () => verify().then(refresh))], outcome(verification, "verification")),
  ];
});

/** Listing the backups costs requests to object storage, so only a running one is followed. */
export const updateBackups = () => isBackingUp && showBackups.update();
