// Shows what needs attention now: blocked sessions, prepared transactions, maintenance, slots, subscriptions and backups.
import { reportPage } from "./page.js";
import { hiddenSessions, sessionActions } from "./reports.js";
import { query } from "./session.js";
import { requireStatus } from "./status.js";
import { badge, bytes, card, count, dateTime, duration, element, failure, note, shorten, table } from "./view.js";

const STATEMENT_LENGTH = 300;
const OLD_SECONDS = 60;
const isTrue = (value) => /^t/.test(value);
const prose = (text) => element("p.prose", text ?? "");

/** A prepared transaction has no session, and blocks as number 0. */
const blockerName = (pid) => (pid === "0" ? "a prepared transaction" : pid);

/** Lists each holder before the sessions that wait for it. */
async function blocking(refresh) {
  const sessions = (await query(`
    SELECT pid, usename, application_name, state, query, array_to_string(pg_blocking_pids(pid), ' ') AS blockers,
      extract(epoch FROM clock_timestamp() - xact_start) AS age
    FROM pg_catalog.pg_stat_activity WHERE pid <> pg_backend_pid() ORDER BY age DESC NULLS LAST`))
    .map((each) => ({ ...each, pid: String(each.pid), blockers: each.blockers?.match(/\d+/g) ?? [] }));
  const waitersOf = (holder) => sessions.filter((each) => each.blockers.includes(holder.pid));
  const ordered = new Set();
  const visit = (session) => ordered.has(session) || (ordered.add(session), waitersOf(session).forEach(visit));
  sessions.filter((each) => !each.blockers.length && waitersOf(each).length).forEach(visit);
  sessions.filter((each) => each.blockers.length || (each.age > OLD_SECONDS && each.state !== "active")).forEach(visit);
  const role = (each) => (each.blockers.length ? badge(`waits for ${shorten(each.blockers.map(blockerName).join(", "), 24)}`, "warn")
    : waitersOf(each).length ? badge(`blocks ${count(waitersOf(each).length)}`, "bad") : badge("left open", "warn"));
  const hidden = hiddenSessions(sessions);
  return element("div", table(["Session", "State", "User", ">Open for", "Statement", ""], [...ordered].map((each) => [
    each.pid,
    element("div", role(each), element("div.aside", each.state ?? "")),
    prose([each.usename, each.application_name].filter(Boolean).join(", ")),
    each.age === null ? "" : duration(Math.max(1, Math.round(each.age))),
    element("pre", shorten(each.query ?? "", STATEMENT_LENGTH)),
    sessionActions(each, refresh),
  ]), hidden ? "No session is blocked." : "No session is blocked, and none has left a transaction open."), hidden);
}

async function prepared() {
  const rows = await query(`SELECT gid, owner, database, extract(epoch FROM clock_timestamp() - prepared) AS age
    FROM pg_catalog.pg_prepared_xacts ORDER BY prepared`);
  return element("div", table(["Transaction", "Owner", "Database", ">Prepared for"], rows.map((each) =>
    [...[each.gid, each.owner, each.database].map(prose), duration(Math.max(1, Math.round(each.age)))]), "There are no prepared transactions."),
  rows.length > 0 && note("Each keeps its locks until ", element("code", "COMMIT PREPARED"), " or ", element("code", "ROLLBACK PREPARED"), "."));
}

function progress({ command, unit, done, total }) {
  const amount = unit === "bytes" ? bytes(Number(done)) : `${count(done)} ${unit}`;
  return total > 0 ? element("span.share", element("progress", { value: done / total, ariaLabel: `Progress of ${command}` }),
    `${Math.floor((100 * done) / total)}%, ${amount}`) : done > 0 ? amount : "";
}

async function maintenance(refresh) {
  const tasks = await query(`
    SELECT pid, command, relname::text, phase, unit, done, total FROM pg_catalog.pg_stat_progress_maintenance
    UNION ALL SELECT pid, command, nullif(relid, 0)::regclass::text, 'copying', 'rows', tuples_processed, NULL
      FROM pg_catalog.pg_stat_progress_copy
    UNION ALL SELECT NULL, 'MOVE TO ' || upper(engine), NULL, coalesce(waiting_for, phase), 'entries', entries_done, entries_total
      FROM pg_catalog.pg_stat_progress_engine_move`);
  return table(["Work", "Table", "Phase", "Progress", ""], tasks.map((each) => [each.command ?? "", prose(each.relname), prose(each.phase),
    progress(each), each.pid === null ? "" : sessionActions({ pid: each.pid, state: "active" }, refresh)]), "No maintenance is running.");
}

async function slots() {
  const rows = await query(`SELECT slot_name, active, wal_status, safe_wal_size, pg_current_wal_lsn() - restart_lsn AS lag
    FROM pg_catalog.pg_replication_slots ORDER BY lag DESC`);
  return table(["Slot", "State", ">Behind", ">Left until lost"], rows.map((each) => [
    prose(each.slot_name),
    each.wal_status === "lost" ? badge("lost", "bad") : isTrue(each.active) ? badge("connected", "good") : badge("no consumer", "warn"),
    ...[each.lag, each.safe_wal_size].map((size) => (size === null ? "" : bytes(Math.max(0, size)))),
  ]), "There are no slots.");
}

async function subscriptions() {
  const rows = await query(`SELECT s.subname, subenabled, pid, last_error, extract(epoch FROM latest_end_time) AS confirmed
    FROM pg_catalog.pg_subscription s LEFT JOIN pg_catalog.pg_stat_subscription ON subid = s.oid ORDER BY 1`);
  return table(["Subscription", "State", "Last confirmed", "Problem"], rows.map((each) => [
    prose(each.subname),
    each.last_error ? badge("failing", "bad") : each.pid !== null ? badge("connected", "good")
      : badge(isTrue(each.subenabled) ? "connecting" : "disabled", "warn"),
    each.confirmed === null ? "" : dateTime(each.confirmed * 1000),
    prose(each.last_error),
  ]), "There are no subscriptions.");
}

async function backups() {
  const { schedules } = await requireStatus();
  const state = ({ problem, late, succeededAt }) => (problem ? badge("failed", "bad")
    : late ? badge("overdue", "bad") : succeededAt ? badge("passed", "good") : badge("scheduled"));
  return element("div", !schedules.some((each) => each.task === "backup") && note("No backups are scheduled. The setting ", element("code", "backup-interval"), " starts them."),
    table(["Job", "State", ">Every", "Last success", "Problem"], schedules.map((each) => [each.task, state(each),
      duration(each.intervalMillis / 1000), each.succeededAt ? dateTime(each.succeededAt * 1000) : "", prose(each.problem)]), ""));
}

const SECTIONS = { "Who blocks whom": blocking, "Prepared transactions": prepared, "Running maintenance": maintenance,
  "Replication slots": slots, Subscriptions: subscriptions, "Backups and verification": backups };

/** A section that fails does not hide the others. */
export const showHealth = reportPage("health", async (refresh) => {
  const cards = [];
  for (const [title, draw] of Object.entries(SECTIONS)) cards.push(card(title, [], await draw(refresh).catch(failure)));
  return cards;
});
