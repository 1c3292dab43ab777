// Runs typed commands and prints their replies in the style of redis-cli.
import { DATABASES, runLines, text } from "./api.js";
import { byId, element, handler } from "./view.js";

const OUTPUT_BLOCKS_MAX = 500;
const input = byId("command");
const database = byId("database");
const history = [];
let recalled = 0;

function format(reply) {
  if (Array.isArray(reply)) {
    const lines = reply.map((item, i) => {
      const label = `${i + 1}) `;
      return label + format(item).replaceAll("\n", "\n" + " ".repeat(label.length));
    });
    return lines.join("\n") || "(empty array)";
  }
  if (typeof reply === "string") return `"${text(reply)}"`;
  return (reply?.integer ? "(integer) " : reply?.error ? "(error) " : "") + text(reply);
}

function print(line, reply) {
  const output = byId("output");
  output.append(element("pre.input", `> ${line}`), element(reply?.error ? "pre.error" : "pre", format(reply)));
  while (output.children.length > OUTPUT_BLOCKS_MAX) output.firstChild.remove();
  output.scrollTop = output.scrollHeight;
}

async function submit() {
  const lines = input.value.split("\n").map((line) => line.trim()).filter(Boolean);
  if (lines.length === 0) return;
  if (/^multi/i.test(lines.findLast((line) => /^(multi|exec|discard)$/i.test(line)))) {
    input.value += "\n"; // A transaction must run in one request, so wait for its end.
    return;
  }
  recalled = history.push(input.value);
  input.value = "";
  const replies = await runLines(database.selectedIndex, lines);
  lines.forEach((line, i) => {
    print(line, replies[i]);
    const selected = /^select\s+(\d+)$/i.exec(line);
    if (selected && replies[i]?.status === "OK") database.selectedIndex = selected[1];
  });
}

export const showConsole = () => input.focus();

database.append(...Array.from({ length: DATABASES }, (_, db) => new Option(`Database ${db}`)));
byId("prompt").onsubmit = handler(submit);
input.onkeydown = (event) => {
  const step = { ArrowUp: -1, ArrowDown: 1 }[event.key];
  if (event.key === "Enter" && !event.shiftKey && !event.isComposing) {
    handler(submit)(event);
  } else if (step && input.value === (history[recalled] ?? "")) {
    event.preventDefault();
    recalled = Math.max(0, Math.min(history.length, recalled + step));
    input.value = history[recalled] ?? "";
  }
};
