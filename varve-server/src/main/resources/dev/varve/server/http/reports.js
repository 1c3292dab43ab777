// The pages that show one command's or query's reply as a table.
import { report, run, text } from "./api.js";
import { reportPage } from "./page.js";
import { query } from "./session.js";
import { ask, badge, button, bytes, card, dateTime, duration, element, empty, note, shorten, table } from "./view.js";

const STATEMENT_LENGTH = 2000;

/** Returns the buttons that stop a row of pg_stat_activity. */
export function sessionActions({ pid, state }, refresh) {
  const signal = (name) => query(`SELECT pg_catalog.${name}(${Number(pid)})`).then(refresh);
  return element("div.bar.actions",
    state === "active" && button("Cancel", () => signal("pg_cancel_backend")),
    button("Disconnect", () => ask(`Disconnect session ${pid}?`, [note("Its transaction is rolled back.")],
      "Disconnect", () => signal("pg_terminate_backend"))));
}

export const showStatements = reportPage("statements", async (refresh) => {
  const sessions = await query(`
    SELECT pid, usename, application_name, host(client_addr) AS address, state, wait_event_type, query,
      extract(epoch FROM clock_timestamp() - CASE WHEN state = 'active' THEN query_start ELSE xact_start END) AS seconds
    FROM pg_catalog.pg_stat_activity
    WHERE pid <> pg_backend_pid() AND state <> 'idle' ORDER BY seconds DESC NULLS LAST`);
  const rows = sessions.map((each) => [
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
    : empty("Nothing is running", "Statements and open transactions appear here as they happen."))];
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
