// Writes the queries that filter, sort, group or summarize on the server what is too large for the browser.
import { isNumeric, uniqueNames } from "./columns.js";
import { quoteName, quoteText } from "./session.js";
import { splitStatements } from "./statements.js";

const AGGREGATES = { sum: "sum", average: "avg", minimum: "min", maximum: "max" };

/** Returns the last statement of a script that has run, if it can be a subquery. */
export function lastQuery(script, statements) {
  const text = script.slice(statements.at(-1).start, statements.at(-1).end);
  const [{ start, end } = {}] = splitStatements(text);
  const query = text.slice(start, end).replace(/;$/, "");
  return /^SELECT/.test(statements.at(-1).tag) && /^(\(|(select|with|values|table)\b)/i.test(query) ? query : undefined;
}

/**
 * Returns the `names` of a query's columns in SQL, and a `from` clause for its rows that pass some
 * filters. A filter's `sql(names)` is its condition.
 */
export function source(query, columns, filters) {
  const unique = uniqueNames(columns);
  const names = unique.map(quoteName);
  const conditions = filters.map(({ label, sql }) => {
    if (!sql) throw new Error(`The server cannot apply the filter "${label}". Remove it, or write its condition in the query.`);
    return sql(names);
  });
  const aliases = unique.some((name, i) => name !== columns[i].name) ? ` (${names.join(", ")})` : "";
  return { names, from: `FROM (\n${query}\n) AS result${aliases}${conditions.length ? `\nWHERE ${conditions.join(" AND ")}` : ""}` };
}

export const rowsQuery = ({ names, from }, order) =>
  `SELECT * ${from}${order ? `\nORDER BY ${names[order.index]}${order.descending ? " DESC NULLS LAST" : ""}` : ""}`;

export const groupsQuery = ({ names, from }, { label, value, aggregate }) =>
  `SELECT ${names[label]}, ${value ? `${AGGREGATES[aggregate]}(${names[value.index]})` : "count(*)"} ${from}\nGROUP BY 1 ORDER BY 2 DESC NULLS LAST`;

export function summaryQuery({ names, from }, columns) {
  const rows = columns.map((column, i) => {
    const name = names[i];
    const median = (kind) => `percentile_${kind}(0.5) WITHIN GROUP (ORDER BY ${name})`;
    const figures = isNumeric(column) ? [`min(${name})`, median("cont"), `avg(${name})`, `max(${name})`]
      : /^(DATE|TIMESTAMP)/.test(column.kind) ? [`min(${name})`, median("disc"), "NULL", `max(${name})`] : undefined;
    return `  SELECT ${i + 1}, ${quoteText(column.name)}, count(*) - count(${name}), count(DISTINCT ${name}${figures ? "" : "::text"}), `
      + `${(figures ?? Array(4).fill("NULL")).map((figure) => `(${figure})::text`).join(", ")} FROM result`;
  });
  return `WITH result AS MATERIALIZED (SELECT * ${from})\nSELECT name, nulls, "distinct", minimum, median, mean, maximum FROM (\n`
    + `${rows.join("\n  UNION ALL\n")}\n) AS summary (place, name, nulls, "distinct", minimum, median, mean, maximum) ORDER BY place`;
}
