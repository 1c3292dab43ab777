// Shows a result as a table, a chart, a plot, a summary or a plan. The views share one filter.
import { barsView } from "./bars.js";
import { showRow } from "./cells.js";
import { downloadClip } from "./clip.js";
import { analyse } from "./columns.js";
import { download } from "./download.js";
import { gridView } from "./grid.js";
import { planView } from "./plan.js";
import { plotView } from "./plot.js";
import { profileView } from "./profile.js";
import { rowsQuery, source } from "./rerun.js";
import { timeChartView } from "./timechart.js";
import { button, count, duration, element, empty, failure, fill, loading, plural } from "./view.js";

/** The view that the user chose last. A later result opens in it if it can. */
let preferred = "Table";

export function preferView(name) {
  preferred = name;
}

/**
 * Fills `host`, and returns a function that releases the charts.
 *
 * A view is a function of the context below. It returns its `element`, and may have `dispose()`
 * and `update()`, which is called when a filter changes. Its `rerun(source)` returns the `sql` that
 * does its work on the server, and the `tab` for that result.
 */
export function showResult(host, { result, statements }, { query, messages, findSimilar, runNew, cancel }) {
  const filters = new Map();
  const summary = element("span.summary", { role: "status" });
  const chips = element("div.bar.chips");
  const extent = element("span.note", { role: "status" });
  const again = button("Run again on all rows", rerun, "link");
  const partial = element("div.bar.partial", extent, again);
  const body = element("div.view", { role: "tabpanel" });

  /** Returns a function that keeps the rows which pass the present filters, except for the one with this name. */
  function passing(except) {
    const tests = [...filters].filter(([name]) => name !== except).map(([, filter]) => filter.test);
    return (rows) => (tests.length ? rows.filter((row) => tests.every((test) => test(row))) : rows);
  }

  const context = {
    result,
    ...analyse(result),
    findSimilar,
    filters,

    /** What the views remember while another is shown. */
    settings: {},

    /** Returns the rows that pass all filters, except for the one with this name. */
    rows: (except) => passing(except)(result.rows),

    /** Sets or removes a filter, which has a `label`, a `test` for a row, and may have the same as `sql`. */
    filter(name, filter) {
      if (filter) filters.set(name, filter);
      else filters.delete(name);
      describe();
      view?.update?.();
    },
    load(rows) {
      const loaded = result.load(rows, describe);
      describe();
      return loaded.finally(() => (reanalyse(), describe()));
    },
    showRow: (row) => showRow(result.columns, row, findSimilar),
  };
  const isPlan = statements.findLast(({ tag }) => /^(EXPLAIN|SELECT|SHOW|FETCH)/.test(tag))?.tag === "EXPLAIN" && result.columns.length === 1;
  const views = Object.entries({
    Plan: isPlan && planView,
    Table: gridView,
    Chart: !isPlan && timeChartView,
    Bars: !isPlan && result.rows.length > 1 && result.columns.length > 0 && barsView,
    Plot: !isPlan && plotView,
    Summary: !isPlan && result.rows.length > 1 && profileView,
    Messages: messages && (() => ({ element: element("div.messages", ...messages) })),
  }).filter(([, create]) => create);
  let view;
  let generation = 0;
  const progress = () => `${result.rows.length} ${result.more}`;
  let analysed = progress();
  let downloads = 0;
  const isPossible = (name) => ({ Chart: context.canChart, Plot: context.canPlot })[name] ?? true;

  /** Further rows can change what the columns are good for. */
  function reanalyse() {
    if (analysed === progress()) return;
    analysed = progress();
    Object.assign(context, analyse(result));
    for (const name of ["chart", "plot", "bars"]) delete context.settings[name];
  }

  function describe() {
    tabs.forEach((tab) => (tab.hidden = !isPossible(tab.textContent) && tab.ariaSelected !== "true"));
    stop.hidden = !result.isReading && downloads === 0;
    partial.hidden = !result.cut && !(result.more && result.isFull);
    extent.textContent = `The views, filters and sorting use only the first ${plural(result.rows.length, "row")}.`;
    again.hidden = !query || !(view?.rerun || filters.size);
    const total = plural(result.rows.length, "row");
    summary.textContent = (filters.size ? `${count(context.rows().length)} of ` : "")
      + (result.cut || (result.more && result.isFull) ? `the first ${total}` : result.more ? `${total} so far` : total)
      + ` · ${duration(result.millis / 1000)}`;
    clip.hidden = !filters.get("range")?.column.isTime;
    fill(chips, ...[...filters].map(([name, { label }]) =>
      Object.assign(button(`${label} ×`, () => context.filter(name), "chip"), { title: "Remove this filter" })));
  }

  /** Has the server do what the filters and the view do here. */
  function rerun() {
    const from = source(query, result.columns, [...filters.values()]);
    const { sql, tab } = view?.rerun?.(from) ?? { sql: rowsQuery(from), tab: preferred };
    return runNew(`${sql};`, tab);
  }

  function close() {
    generation++;
    view?.dispose?.();
    view = undefined;
  }

  async function open(name, create) {
    close();
    const own = generation;
    tabs.forEach((tab) => Object.assign(tab, { ariaSelected: tab.textContent === name, tabIndex: tab.textContent === name ? 0 : -1 }));
    let problem;
    if (/Chart|Bars|Plot|Summary/.test(name) && result.more && !result.isFull) {
      fill(body, element("div.messages", loading("Reading rows…")));
      await context.load(Infinity).catch((error) => (problem = element("div.messages", failure(error))));
    }
    if (own !== generation) return;
    reanalyse();
    view = isPossible(name) ? create(context) : { element: empty("These rows have no values to draw") };
    fill(body, problem, view.element);
    describe();
  }

  const tabs = views.map(([name, create]) => element("button", {
    role: "tab",
    onclick() {
      if (name !== "Messages" && !isPlan) preferred = name;
      open(name, create);
    },
    onkeydown(event) {
      const shown = tabs.filter((tab) => !tab.hidden);
      const next = shown[shown.indexOf(this) + { ArrowLeft: -1, ArrowRight: 1 }[event.key]];
      next?.focus();
      next?.click();
    },
  }, name));

  const stop = button("Stop", cancel, "danger");
  const save = (format) => Object.assign(button(`↓ ${format}`, async () => {
    const keep = passing();
    downloads++;
    describe();
    try {
      await download(format, result.columns, (consume) => result.drain((rows) => consume(keep(rows))));
    } finally {
      downloads--;
      describe();
    }
  }), { ariaLabel: `Download as ${format}`, title: `Download as ${format}` });
  const clip = Object.assign(button("↓ MCAP", () => downloadClip(filters.get("range"), result, context.rows())),
    { ariaLabel: "Download as MCAP", title: "Download the messages that were recorded in the selected range" });

  fill(host, element("div.bar.toolbar", element("div.tabs", { role: "tablist" }, ...tabs), summary, chips,
    element("div.bar.end", stop, clip, save("CSV"), save("JSON"))), partial, body);
  describe();
  open(...((!isPlan && views.find(([name]) => name === preferred && isPossible(name))) || views[0]));
  return close;
}
