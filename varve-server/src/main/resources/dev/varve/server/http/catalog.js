// Reads the schemas, tables, columns and indexes from pg_catalog.
import { query } from "./session.js";
import { link } from "./view.js";

const USER_SCHEMAS = "n.nspname NOT IN ('pg_catalog', 'information_schema') AND n.nspname NOT LIKE 'pg\\_t%'";
const RELATIONS = `pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace`;
const KINDS = "c.relkind IN ('r', 'v', 'm')";

/**
 * Returns the tables and views. `name` is for SQL: it is quoted, and qualified where the default
 * search path needs that. `rows` and `bytes` are estimates, or -1.
 */
export async function loadRelations() {
  const rows = await query(`
    SELECT c.oid, n.nspname, c.relname, c.relkind, c.oid::regclass::text AS name, c.reltuples,
      pg_catalog.quote_ident(n.nspname) || '.' || pg_catalog.quote_ident(c.relname) AS qualified,
      CASE WHEN c.relkind <> 'v' THEN pg_catalog.pg_total_relation_size(c.oid) END AS bytes
    FROM ${RELATIONS} WHERE ${KINDS} AND ${USER_SCHEMAS} ORDER BY 2, 3`);
  return rows.map((row) => ({
    oid: Number(row.oid),
    schema: row.nspname,
    label: row.relname,
    name: row.name,
    qualified: row.qualified,
    isTable: row.relkind !== "v",
    rows: Number(row.reltuples ?? -1),
    bytes: Number(row.bytes ?? -1),
  }));
}

export const loadDatabases = async () =>
  (await query("SELECT datname FROM pg_catalog.pg_database WHERE NOT datistemplate ORDER BY 1")).map((row) => row.datname);

export const loadSchemas = async () =>
  (await query(`SELECT n.nspname FROM pg_catalog.pg_namespace n WHERE ${USER_SCHEMAS} ORDER BY 1`)).map((row) => row.nspname);

/** Returns a map from each relation's id to its columns. */
export async function loadColumns() {
  const rows = await query(`
    SELECT a.attrelid, a.attnum, a.attname AS label, pg_catalog.quote_ident(a.attname) AS name,
      pg_catalog.format_type(a.atttypid, a.atttypmod) AS type, a.attnotnull
    FROM ${RELATIONS} JOIN pg_catalog.pg_attribute a ON a.attrelid = c.oid
    WHERE ${KINDS} AND ${USER_SCHEMAS} AND a.attnum > 0 AND NOT a.attisdropped ORDER BY 1, 2`);
  return Map.groupBy(rows, (row) => Number(row.attrelid));
}

export const loadIndexes = (oid) => query(`
  SELECT c.relname AS label, i.indisprimary, i.indkey::text AS columns, pg_catalog.pg_get_indexdef(c.oid) AS definition,
    pg_catalog.pg_relation_size(c.oid) AS bytes
  FROM pg_catalog.pg_index i JOIN pg_catalog.pg_class c ON c.oid = i.indexrelid
  WHERE i.indrelid = ${Number(oid)} ORDER BY i.indisprimary DESC, 1`);

/** Leaves out the functions that only the system calls. */
export const loadFunctions = async () => (await query(`
  SELECT DISTINCT proname FROM pg_catalog.pg_proc
  WHERE oid NOT IN (SELECT unnest(ARRAY[typinput::oid, typoutput::oid, typreceive::oid, typsend::oid]) FROM pg_catalog.pg_type)
  ORDER BY 1`)).map((row) => row.proname);

export const tableLink = ({ name }) => link(name, `#sql?table=${encodeURIComponent(name)}`);
