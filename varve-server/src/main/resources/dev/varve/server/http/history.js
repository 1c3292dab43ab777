// The statements that the user has run, kept in the browser.
import { login } from "./api.js";
import { badge, browserStore, button, dateTime, dialog, duration, element, empty, fill, note, shorten } from "./view.js";

const ENTRIES_MAX = 200;
const LENGTH_MAX = 10_000;
const key = () => `history.${login.user}`;
const entries = () => browserStore.get(key()) ?? [];

/** Text that may hold a password is never stored. */
export const mayStore = (sql) => !/\bpassword\s+[eE]?['$]/i.test(sql);

export function remember(sql, millis, failed) {
  if (sql.length > LENGTH_MAX || !mayStore(sql)) return;
  const others = entries().filter((entry) => entry.sql !== sql);
  browserStore.set(key(), [{ sql, millis, failed, time: Date.now() }, ...others].slice(0, ENTRIES_MAX));
}

export function showHistory(choose) {
  const filter = element("input", { type: "search", placeholder: "Search", ariaLabel: "Search the history" });
  const list = element("div.history");
  function draw() {
    const found = entries().filter(({ sql }) => sql.toLowerCase().includes(filter.value.toLowerCase()));
    fill(list, ...found.map(({ sql, millis, failed, time }) => button(element("span",
      element("pre", shorten(sql, 400)),
      element("span.note", `${dateTime(time)} · ${duration(millis / 1000)} `, failed && badge("failed", "bad"))), () => {
      node.close();
      choose(sql);
    })), !found.length && (filter.value ? note("Nothing matches.") : empty("No history yet", "Statements that you run are kept in this browser.")));
  }
  const node = dialog("History", element("div.bar", filter, button("Clear", () => (browserStore.set(key(), []), draw()))), list);
  node.classList.add("wide");
  filter.oninput = draw;
  draw();
}
