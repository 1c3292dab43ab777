// The tree of schemas, tables, columns and indexes beside the editor.
import { loadColumns, loadDatabases, loadFunctions, loadIndexes, loadRelations, loadSchemas } from "./catalog.js";
import { database } from "./session.js";
import { createTree } from "./tree.js";
import { byId, bytes, compact, element, empty, failure, handler, link, loading, note } from "./view.js";

const SHORT_TYPES = [[" with time zone", "tz"], [" without time zone", ""], ["character varying", "varchar"], ["double precision", "double"]];

/** What the tree and the completion know. */
export const catalog = { schemas: [], relations: [], columns: new Map(), functions: [] };

const tree = createTree(byId("schema-tree"));
const name = (text, title = text) => element("span.name", { title }, text);
const aside = (text) => element("span.aside", text);
let actions;
let generation = 0;

async function relationChildren({ oid, isTable }) {
  const indexes = isTable ? await loadIndexes(oid) : [];
  const key = indexes.find((index) => index.indisprimary === "true")?.columns.split(" ") ?? [];
  const columns = (catalog.columns.get(oid) ?? []).map((column) => ({
    id: `${oid}.${column.attnum}`,
    label: () => [
      name(column.label, `${column.name} ${column.type}${column.attnotnull === "true" ? " NOT NULL" : ""}`),
      key.includes(column.attnum) && element("span.mark", { title: "Part of the primary key" }, "key"),
      aside(SHORT_TYPES.reduce((type, [long, short]) => type.replace(long, short), column.type)),
    ],
    activate: () => actions.insert(column.name),
  }));
  const group = {
    id: `${oid} indexes`,
    open: true,
    label: () => [element("span.name.note", "Indexes")],
    children: () => indexes.map((index) => ({
      id: `${oid} index ${index.label}`,
      label: () => [name(index.label, index.definition), aside(index.indisprimary === "true" && index.bytes === "0" ? "in the table" : bytes(index.bytes))],
      activate: () => actions.describe(index.label, index.definition),
    })),
  };
  return indexes.length ? [...columns, group] : columns;
}

const relationNode = (relation) => ({
  id: relation.oid,
  label: () => [name(relation.label), aside(relation.isTable
    ? [relation.rows >= 0 && `${compact(relation.rows)} ${relation.rows === 1 ? "row" : "rows"}`, relation.bytes >= 0 && bytes(relation.bytes)].filter(Boolean).join(" · ")
    : "view")],
  children: () => relationChildren(relation),
  activate: () => actions.open(relation),
});

function draw() {
  const filter = byId("schema-filter").value.trim().toLowerCase();
  const matches = (each) => each.label.toLowerCase().includes(filter);
  const found = catalog.relations.filter((each) => matches(each) || catalog.columns.get(each.oid)?.some(matches));
  if (catalog.relations.length === 0 && catalog.schemas.length <= 1) {
    return tree.message(empty("No tables yet", link("Load a file", "#load"), ", or run CREATE TABLE."));
  }
  if (filter && found.length === 0) return tree.message(note("No table or column matches."));
  const bySchema = Map.groupBy(found, (each) => each.schema);
  return tree.show(catalog.schemas.filter((schema) => !filter || bySchema.has(schema)).map((schema) => ({
    id: `schema ${schema}`,
    open: true,
    label: () => [element("strong.name", schema), aside(String(bySchema.get(schema)?.length ?? "empty"))],
    children: () => (bySchema.get(schema) ?? []).map(relationNode),
  })));
}

export async function refreshCatalog() {
  const own = ++generation;
  try {
    const [databases, schemas, relations, columns] = await Promise.all([loadDatabases(), loadSchemas(), loadRelations(), loadColumns()]);
    if (own !== generation) return;
    byId("sql-database").replaceChildren(...databases.map((each) => new Option(`Database ${each}`, each, false, each === database)));
    byId("sql-database").parentNode.hidden = databases.length < 2;
    Object.assign(catalog, { schemas, relations, columns });
    await draw();
    if (catalog.functions.length === 0) catalog.functions = await loadFunctions();
  } catch (error) {
    if (own === generation) tree.message(failure(error));
  }
}

/** Sets what happens to a relation (`open`), a column (`insert`) and an index (`describe`). */
export function startSchema(handlers) {
  actions = handlers;
  tree.message(loading());
  byId("schema-filter").oninput = handler(draw);
  byId("schema-refresh").onclick = () => {
    catalog.functions = [];
    refreshCatalog();
  };
}
