// Shows the result of EXPLAIN as a tree, with the time that each step took itself.
import { createTree } from "./tree.js";
import { count, duration, element, note } from "./view.js";

/** A step has a `title`, `steps`, and may have `estimate`, `rows`, `loops` and `millis` over all loops. */
function fromJson(plan) {
  const loops = plan["Actual Loops"];
  const total = (key) => (key in plan ? plan[key] * Math.max(1, loops) : undefined);
  return {
    title: plan["Node Type"], estimate: plan["Plan Rows"], rows: total("Actual Rows"), loops, millis: total("Actual Total Time"),
    steps: (plan.Plans ?? []).map(fromJson),
  };
}

function fromText(lines) {
  const path = [{ steps: [] }];
  for (const line of lines) {
    const [, indent, title, notes = ""] = /^( *)(.*?)(?: {2}\(((?:rows=|actual |never )[^()]*)\))?$/s.exec(line);
    const figure = (pattern) => (pattern.test(notes) ? Number(pattern.exec(notes)[1]) : undefined);
    const step = {
      title, steps: [], estimate: figure(/^rows=(\d+)/), rows: figure(/actual rows=(\d+)/), loops: figure(/loops=(\d+)/), millis: figure(/time=([\d.]+)/),
    };
    path.length = Math.min(path.length, indent.length / 2 + 1);
    path.at(-1).steps.push(step);
    path.push(step);
  }
  return path[0].steps;
}

const totalMillis = (step) => step.millis ?? step.steps.reduce((sum, each) => sum + totalMillis(each), 0);
const ownMillis = (step) => Math.max(0, step.millis - step.steps.reduce((sum, each) => sum + totalMillis(each), 0));

export function planView({ result }) {
  const lines = result.rows.map(([line]) => line);
  const json = result.columns[0].kind === "JSON" && JSON.parse(lines[0])[0];
  const totals = json ? json["Execution Time"] && `Total: ${duration(json["Execution Time"] / 1000)}` : lines.at(-1).startsWith("Total: ") && lines.pop();
  const steps = json ? [fromJson(json.Plan)] : fromText(lines);
  const whole = totalMillis({ steps });
  const figure = (value, format) => element("span.figure", value === undefined ? "" : format(value));

  function share(step) {
    const bar = element("i");
    bar.style.width = `${step.millis === undefined ? 0 : Math.min(100, (100 * ownMillis(step)) / whole)}%`;
    return element("span.share", bar);
  }

  const node = (step, id) => ({
    id,
    open: true,
    label() {
      const [, operation, rest] = /^((?:[A-Z][a-z]+(?:-[A-Z])?\b ?)*)(.*)/s.exec(step.title);
      return [
        element("span.name", element("strong", operation), rest),
        figure(step.estimate, count),
        ...(whole ? [
          figure(step.rows, (rows) => count(rows) + (step.loops > 1 ? ` in ${count(step.loops)} loops` : "")),
          figure(step.millis, () => duration(ownMillis(step) / 1000)),
          share(step),
        ] : []),
      ];
    },
    children: step.steps.length ? () => step.steps.map((each, i) => node(each, `${id}.${i}`)) : undefined,
  });
  const root = element("div", { ariaLabel: "Plan" });
  createTree(root).show(steps.map(node));
  const headings = ["Estimated rows", ...(whole ? ["Actual rows", "Own time"] : [])].map((text) => element("span.figure", text));
  return {
    element: element("div.plan", element("div",
      element("div.node.note", element("span.name", "Step"), ...headings, whole > 0 && element("span.share")), root, totals && note(totals))),
  };
}
