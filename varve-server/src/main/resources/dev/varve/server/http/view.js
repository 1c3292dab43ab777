// Builds elements and formats values. Text always becomes text nodes, never markup.
export const byId = (id) => document.getElementById(id);

/** Creates an element from "tag" or "tag.class". */
export function element(name, ...children) {
  const [tag, className = ""] = name.split(".");
  const node = Object.assign(document.createElement(tag), { className });
  node.append(...children);
  return node;
}

export function table(headings, rows, emptyText = "Empty.") {
  const row = (tag, cells) => element("tr", ...cells.map((cell) => element(tag, cell)));
  if (rows.length === 0) return element("p.note", emptyText);
  return element("table", row("th", headings), ...rows.map((cells) => row("td", cells)));
}

function scaled(value, base, units) {
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, value)) / Math.log2(base)));
  return Number((value / base ** power).toPrecision(3)) + units[power];
}

export const count = (value) => Math.round(value).toLocaleString("en");
export const compact = (value) => scaled(value, 1000, ["", "k", "M"]);
export const bytes = (value) => scaled(value, 1024, [" B", " KiB", " MiB", " GiB", " TiB"]);
export const duration = (seconds) => scaled(seconds * 1e6, 1000, [" µs", " ms", " s"]);

export function showProblem(text) {
  Object.assign(byId("problem"), { textContent: text, hidden: !text });
}

/** Wraps an event handler so that its failure is shown on the page. */
export const handler = (action) => async (event) => {
  event?.preventDefault();
  showProblem("");
  try {
    await action();
  } catch (error) {
    showProblem(error.message);
  }
};
