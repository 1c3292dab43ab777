// Formats JSON without parsing its values, which would round large numbers and drop repeated keys.
import { element } from "./view.js";

const TOKEN = /"(?:[^"\\]|\\.)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s{}[\],:"]+/g;
const INDENT_MAX = 32;
const COLOURED_MAX = 20_000;

/** Returns whether text is a JSON object or array. */
export function isJsonDocument(text) {
  try {
    return /^\s*[{[]/.test(text) && !!JSON.parse(text);
  } catch {
    return false;
  }
}

/** Returns the tokens of valid JSON with white space between them. A list of numbers stays on one line. */
function layout(text) {
  const tokens = text.match(TOKEN) ?? [];
  const out = [];
  let depth = 0;
  const line = () => "\n" + "  ".repeat(Math.min(depth, INDENT_MAX));
  for (let i = 0; i < tokens.length; i++) {
    const token = tokens[i];
    let end = i + 1;
    while (token === "[" && /^[-\d,]/.test(tokens[end] ?? "")) end++;
    if (token === "[" && tokens[end] === "]") {
      out.push("[", tokens.slice(i + 1, end).join("").replaceAll(",", ", "), "]");
      i = end;
    } else if (token === "{" || token === "[") {
      depth++;
      out.push(token + line());
    } else if (token === "}" || token === "]") {
      depth--;
      out.push(line() + token);
    } else {
      out.push(token === "," ? `,${line()}` : token === ":" ? ": " : token);
    }
  }
  return out;
}

export const formatJson = (text) => layout(text).join("");

export function jsonElement(text) {
  const tokens = layout(text);
  if (tokens.length > COLOURED_MAX) return element("pre", tokens.join(""));
  return element("pre", ...tokens.map((token, i) => {
    const kind = token[0] === '"' ? (tokens[i + 1] === ": " ? "key" : "string") : /^[-\w]/.test(token) && "number";
    return kind ? element(`span.json-${kind}`, token) : token;
  }));
}
