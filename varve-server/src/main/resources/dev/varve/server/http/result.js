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
import { timeChartView } from "./timechart.js";
import { button, count, duration, element, failure, fill, loading, plural } from "./view.js";

/** The view that the user chose last. A later result opens in it if it can. */
let preferred = "Table";

export function preferView(name) {
  preferred = name;
}

/**
 * Fills `host`, and returns a function that releases the charts.
 *
 * A view is a function of the context below. It returns its `element`, and may have `dispose()`
 * and `update()`, which is called when a filter changes.
 */
export function showResult(host, { result, statements }, { messages, findSimilar, cancel }) {
  const filters = new Map();
  const summary = element("span.summary", { role: "status" });
  const chips = element("div.bar.chips");
  const body = element("div.view", { role: "tabpanel" });
  const context = {
    result,
    ...analyse(result),
    findSimilar,
    filters,

    /** What the views remember while another is shown. */
    settings: {},

    /** Returns the rows that pass all filters, except for the one with this name. */
    rows(except) {
      const tests = [...filters].filter(([name]) => name !== except).map(([, filter]) => filter.test);
      return tests.length ? result.rows.filter((row) => tests.every((test) => test(row))) : result.rows;
    },

    /** Sets or removes a filter, which has a `label` and a `test` for a row. */
    filter(name, filter) {
      if (filter) filters.set(name, filter);
      else filters.delete(name);
      describe();
      view?.update?.();
    },
    load: (rows) => result.load(rows, describe).finally(describe),
    showRow: (row) => showRow(result.columns, row, findSimilar),
  };
  const isPlan = statements.findLast(({ tag }) => /^(EXPLAIN|SELECT|SHOW|FETCH)/.test(tag))?.tag === "EXPLAIN" && result.columns.length === 1;
  const views = Object.entries({
    Plan: isPlan && planView,
    Table: gridView,
    Chart: context.canChart && timeChartView,
    Bars: !isPlan && result.rows.length > 1 && result.columns.length > 0 && barsView,
    Plot: context.canPlot && plotView,
    Summary: !isPlan && result.rows.length > 1 && profileView,
    Messages: messages && (() => ({ element: element("div.messages", ...messages) })),
  }).filter(([, create]) => create);
  let view;
  let generation = 0;

  function describe() {
    const total = plural(result.rows.length, "row");
    summary.textContent = (filters.size ? `${count(context.rows().length)} of ` : "")
      + (result.cut || (result.more && result.isFull) ? `the first ${total}` : result.more ? `${total} so far` : total)
      + ` · ${duration(result.millis / 1000)}`;
    clip.hidden = !filters.get("range")?.column.isTime;
    fill(chips, ...[...filters].map(([name, { label }]) =>
      Object.assign(button(`${label} ×`, () => context.filter(name), "chip"), { title: "Remove this filter" })));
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
      fill(body, element("div.messages", loading("Reading rows…"), button("Stop", () => (result.stopped = true))));
      await context.load(Infinity).catch((error) => (problem = element("div.messages", failure(error))));
    }
    if (own !== generation) return;
    view = create(context);
    fill(body, problem, view.element);
  }

  const tabs = views.map(([name, create]) => element("button", {
    role: "tab",
    onclick() {
      if (name !== "Messages" && !isPlan) preferred = name;
      open(name, create);
    },
    onkeydown(event) {
      const next = { ArrowLeft: this.previousSibling, ArrowRight: this.nextSibling }[event.key];
      next?.focus();
      next?.click();
    },
  }, name));

  const stop = Object.assign(button("Cancel", cancel, "danger"), { hidden: true });
  const save = (format) => Object.assign(button(`↓ ${format}`, async () => {
    stop.hidden = false;
    try {
      await download(format, result.columns, (consume) => (filters.size ? consume(context.rows()) : result.drain(consume)));
    } finally {
      stop.hidden = true;
      describe();
    }
  }), { ariaLabel: `Download as ${format}`, title: `Download as ${format}` });
  const clip = Object.assign(button("↓ MCAP", () => downloadClip(filters.get("range"), result.columns, context.rows())),
    { ariaLabel: "Download as MCAP", title: "Download the messages that were recorded in the selected range" });

  fill(host, element("div.bar.toolbar", element("div.tabs", { role: "tablist" }, ...tabs), summary, chips,
    element("div.bar.end", stop, clip, save("CSV"), save("JSON"))), body);
  describe();
  open(...((!isPlan && views.find(([name]) => name === preferred)) || views[0]));
  return close;
}
