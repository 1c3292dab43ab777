// The pages that show one command's reply as a table.
import { run, text } from "./api.js";
import { byId, bytes, duration, element, handler, table } from "./view.js";

function report(page, title, command, render) {
  return async function show() {
    const [reply] = await run(0, command);
    const refresh = Object.assign(element("button", "Refresh"), { onclick: handler(show) });
    byId(`page-${page}`).replaceChildren(element("div.bar", element("h2", title), refresh), render(reply));
  };
}

export const showClients = report("clients", "Connected clients", ["CLIENT", "LIST"], (reply) => {
  const rows = text(reply).split("\n").slice(0, -1).map((line) => {
    const client = Object.fromEntries(line.split(" ").map((field) => field.split(/=(.*)/)));
    const { id, addr, name, user, db, age, idle, cmd } = client;
    return [id, addr, name, user, db, `${age} s`, `${idle} s`, bytes(client["tot-mem"]), cmd];
  });
  return element("div",
    reply.omitted ? element("p.note", `Showing the first ${rows.length} clients.`) : "",
    table(["Id", "Address", "Name", "User", "Database", "Age", "Idle", "Memory", "Last command"], rows));
});

export const showSlowLog = report("slowlog", "Slow commands", ["SLOWLOG", "GET", 128], (entries) =>
  table(
    ["Time", "Duration", "Client", "Command"],
    entries.filter((entry) => entry.length > 4).map(([, time, micros, words, ...client]) => [
      new Date(time.integer * 1000).toLocaleString(),
      duration(micros.integer / 1e6),
      text(client),
      element("pre", text(words)),
    ]),
    "No command has taken longer than slowlog-log-slower-than."));

export const showAdvice = report("advice", "Tuning advice", ["VARVE", "ADVICE"], (reply) =>
  table(
    ["Keyspace", "Change", "Reason"],
    JSON.parse(text(reply)).map(({ keyspace, change, reason }) => [keyspace ?? "Whole store", change, reason]),
    "The workload so far suggests no change."));
