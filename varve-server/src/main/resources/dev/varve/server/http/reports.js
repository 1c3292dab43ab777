// The pages that show one command's or query's reply as a table.
import { report, run, text } from "./api.js";
import { reportPage } from "./page.js";
import { query } from "./session.js";
import { ask, badge, button, bytes, card, dateTime, duration, element, empty, note, plural, shorten, table } from "./view.js";

const STATEMENT_LENGTH = 2000;

/** Returns the buttons that stop a row of pg_stat_activity. */
export function sessionActions({ pid, state }, refresh) {
  const signal = (name) => query(`SELECT pg_catalog.${name}(${Number(pid)})`).then(refresh);
  return element("div.bar.actions",
    state === "active" && button("Cancel", () => signal("pg_cancel_backend")),
    button("Disconnect", () => ask(`Disconnect session ${pid}?`, [note("Its transaction is rolled back.")],
      "Disconnect", () => signal("pg_terminate_backend"))));
}

/** Returns a note if pg_stat_activity has withheld the state of some of these sessions. */
export function hiddenSessions(sessions) {
  const hidden = sessions.filter((each) => each.state === null).length;
  return hidden > 0 && note(`You may not see the activity in ${plural(hidden, "session")} of other users. That needs the role pg_read_all_stats.`);
}

export const showStatements = reportPage("statements", async (refresh) => {
  const sessions = await query(`
    SELECT pid, usename, application_name, host(client_addr) AS address, state, wait_event_type, query,
      extract(epoch FROM clock_timestamp() - CASE WHEN state = 'active' THEN query_start ELSE xact_start END) AS seconds
    FROM pg_catalog.pg_stat_activity
    WHERE pid <> pg_backend_pid() AND state IS DISTINCT FROM 'idle' ORDER BY seconds DESC NULLS LAST`);
  const hidden = hiddenSessions(sessions);
  const rows = sessions.filter((each) => each.state !== null).map((each) => [
    each.pid,
    each.usename,
    [each.application_name, each.address].filter(Boolean).join(", "),
    each.wait_event_type === "Lock" ? badge("waiting for a lock", "warn") : badge(each.state, each.state === "active" ? "good" : "warn"),
    each.seconds === null ? "" : duration(Math.max(0, each.seconds)),
    element("pre", shorten(each.query ?? "", STATEMENT_LENGTH)),
    sessionActions(each, refresh),
  ]);
  return [card("Running statements", [], rows.length
    ? table(["Session", "User", "Client", "State", ">For", "Statement", ""], rows)
    : empty(hidden ? "You are running nothing" : "Nothing is running", "Statements and open transactions appear here as they happen."), hidden)];
});

export const showClients = reportPage("clients", async (refresh) => {
  const [reply] = await run(0, ["CLIENT", "LIST"]);
  const rows = text(reply).split("\n").slice(0, -1).map((line) => {
    const client = Object.fromEntries(line.split(" ").map((field) => field.split(/=(.*)/)));
    const { id, addr, name, user, db, age, idle, cmd } = client;
    return [id, addr, name || client["lib-name"], user, db, `${age} s`, `${idle} s`, bytes(client["tot-mem"]), cmd];
  });
  return [card("Connected clients", [button("Refresh", refresh)],
    reply.omitted && note(`Showing the first ${rows.length} clients.`),
    table([">Id", "Address", "Name", "User", ">Database", ">Age", ">Idle", ">Memory", "Last command"], rows))];
});

export const showSlowLog = reportPage("slowlog", async (refresh) => {
  const [entries] = await run(0, ["SLOWLOG", "GET", 128]);
  const rows = entries.filter((entry) => entry.length > 4).map(([, time, micros, words, ...client]) => [
    dateTime(time.integer * 1000),
    duration(micros.integer / 1e6),
    text(client),
    element("pre", text(words)),
  ]);
  return [card("Slow commands", [button("Refresh", refresh)], rows.length
    ? table(["Time", ">Duration", "Client", "Command"], rows)
    : empty("Nothing was slow", "No command has taken longer than slowlog-log-slower-than."))];
});

export const adviceTable = (advice) => table(["Keyspace", "Change", "Reason"], advice.map(({ keyspace, change, reason }) =>
  [keyspace ?? "Whole store", change, reason].map((each) => element("p.prose", each))));

export const showAdvice = reportPage("advice", async (refresh) => {
  const advice = await report("VARVE", "ADVICE");
  return [card("Tuning advice", [button("Refresh", refresh)], advice.length
    ? adviceTable(advice)
    : empty("No advice", "The workload so far suggests no change."))];
});
