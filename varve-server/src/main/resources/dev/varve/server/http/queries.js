// Shows pg_stat_statements for the chosen database.
import { reportPage } from "./page.js";
import { query } from "./session.js";
import { ask, button, card, count, duration, element, empty, note, plural, select, shorten, table } from "./view.js";

const TITLE = "Top queries";
const SHOWN = 100;
const STATEMENT_LENGTH = 600;
const ORDERS = [["total_exec_time", "By total time"], ["mean_exec_time", "By mean time"],
  ["max_exec_time", "By longest time"], ["calls", "By calls"], ["rows", "By rows"]];
const DATABASE = "(SELECT oid FROM pg_catalog.pg_database WHERE datname = current_database())";
let order = ORDERS[0][0];

/** Tools, including this one, read the system tables often. */
let showsSystem = false;

function row(each, total) {
  const mark = element("i");
  mark.style.width = `${(100 * each.total_exec_time) / total}%`;
  const time = (millis) => duration(millis / 1000);
  return [element("pre", { title: each.query }, shorten(each.query ?? "", STATEMENT_LENGTH)), each.owner, count(each.calls), count(each.rows),
    time(each.mean_exec_time), time(each.max_exec_time), time(each.total_exec_time),
    element("div.share", `${Math.round((100 * each.total_exec_time) / total)}%`, mark)];
}

export const showQueries = reportPage("queries", async (refresh) => {
  if ((await query("SELECT extname FROM pg_catalog.pg_extension WHERE extname = 'pg_stat_statements'")).length === 0) {
    const install = "CREATE EXTENSION IF NOT EXISTS pg_stat_statements";
    return [card(TITLE, [button("Start tracking", () => query(install).then(refresh), "primary")],
      empty("This database does not track its statements", "Start tracking runs ", element("code", install), "."))];
  }
  const tracked = await query(`SELECT *, pg_get_userbyid(userid) AS owner FROM pg_catalog.pg_stat_statements WHERE dbid = ${DATABASE}`);
  const all = tracked.filter((each) => showsSystem || !/\b(pg_catalog|information_schema)\./.test(each.query));
  const system = element("input", { type: "checkbox", checked: showsSystem, onchange: () => refresh(showsSystem = system.checked) });
  const total = all.reduce((sum, each) => sum + Number(each.total_exec_time), 0);
  const sorting = select(ORDERS, order, (chosen) => refresh(order = chosen));
  const reset = button("Reset", () => ask("Reset the statistics?", [note("The counts and times of this database start again from zero.")],
    "Reset", () => query(`SELECT pg_stat_statements_reset(0, ${DATABASE}, 0)`).then(refresh)));
  return [card(TITLE, [element("label.check", system, "Queries of system tables"),
    Object.assign(sorting, { ariaLabel: "Order" }), button("Refresh", refresh), reset],
    table(["Statement", "User", ">Calls", ">Rows", ">Mean", ">Longest", ">Total", "Share of time"],
      all.sort((a, b) => b[order] - a[order]).slice(0, SHOWN).map((each) => row(each, total || 1)), "No statement has run yet."),
    all.length > SHOWN && note(`The first ${SHOWN} of ${plural(all.length, "statement")}.`))];
});
