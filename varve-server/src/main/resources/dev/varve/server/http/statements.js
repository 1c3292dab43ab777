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

/** Returns the statement at an offset: the one around it, one later on its line, or the last before it. */
export function statementAt(text, offset) {
  const all = splitStatements(text);
  return all.find(({ start, end }) => start <= offset && offset <= end)
    ?? all.find(({ start }) => start > offset && !text.slice(offset, start).includes("\n"))
    ?? all.findLast(({ end }) => end < offset) ?? all[0];
}
