// Finds the statements of a script, so that the one at the cursor can run. The server splits again.
const TOKEN = new RegExp([
  /--.*/, /\/\*/, /[eE]'(?:[^'\\]|\\[^]|'')*'?/, /'[^']*'?/, /"[^"]*"?/, /`[^`]*`?/,
  /(\$(?:[\p{L}_][\p{L}\d_]*)?\$)[^]*?(?:\1|$)/u, /[\p{L}_][\p{L}\d_$]*/u, /\S/u,
].map((pattern) => pattern.source).join("|"), "gu");

function commentEnd(text, from) {
  const mark = /\/\*|\*\//g;
  mark.lastIndex = from;
  for (let depth = 1; depth > 0; ) {
    const found = mark.exec(text);
    if (!found) return text.length;
    depth += found[0] === "/*" ? 1 : -1;
  }
  return mark.lastIndex;
}

/** Returns the `start` and `end` of each statement, with its semicolon but no comment before it. */
export function splitStatements(text) {
  const statements = [];
  let current;
  let previous;
  let blocks = 0; // BEGIN ATOMIC holds semicolons, up to its END.
  TOKEN.lastIndex = 0;
  for (let match; (match = TOKEN.exec(text)); ) {
    const token = match[0].toLowerCase();
    if (token === "/*") TOKEN.lastIndex = commentEnd(text, TOKEN.lastIndex);
    if (token === "/*" || token.startsWith("--") || (token === ";" && !current)) continue;
    if (!current) statements.push(current = { start: match.index });
    current.end = TOKEN.lastIndex;
    if ((token === "atomic" && previous === "begin") || (blocks && token === "case")) blocks++;
    else if (blocks && token === "end") blocks--;
    else if (!blocks && token === ";") current = undefined;
    previous = token;
  }
  return statements;
}

/**
 * Returns the statement at an offset: the one around it, or on its line, or else the one that only
 * blank lines separate from it. A comment on lines of its own belongs to no statement.
 */
export function statementAt(text, offset) {
  const all = splitStatements(text);
  const lineEnd = (from) => `${text}\n`.indexOf("\n", from);
  const isBlank = (from, to) => text.slice(from, to).trim() === "";
  const previous = all.findLast(({ start }) => start <= offset);
  const next = all.find(({ start }) => start > offset);
  if (offset <= previous?.end) return previous;
  if (next?.start < lineEnd(offset)) return next;
  if (previous) return isBlank(lineEnd(previous.end), lineEnd(offset)) ? previous : undefined;
  return next && isBlank(text.slice(0, offset).lastIndexOf("\n") + 1, next.start) ? next : undefined;
}
