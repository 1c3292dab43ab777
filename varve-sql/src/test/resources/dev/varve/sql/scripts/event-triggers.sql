## sql_drop
CREATE TABLE gone (line text) => ok
CREATE FUNCTION note() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO gone SELECT concat_ws(' ', tg_event, tg_tag, classid::regclass, objsubid, original, normal, object_type, schema_name, object_name, object_identity) FROM pg_event_trigger_dropped_objects() WHERE object_type IN ('table', 'view', 'schema', 'function', 'table column', 'sequence') OR object_name = 'by_b'; END $$ => ok
CREATE EVENT TRIGGER noted ON sql_drop EXECUTE FUNCTION note() => ok
CREATE EVENT TRIGGER noted ON sql_drop EXECUTE FUNCTION note() => error 42710
SELECT note() => error 0A000
CREATE SCHEMA "Site" CREATE TABLE t (id serial, a int, b int) CREATE INDEX by_b ON t (b) CREATE VIEW v AS SELECT a FROM t => ok
CREATE FUNCTION "Site".f(int) RETURNS int LANGUAGE sql AS 'SELECT 1' => ok
DROP TABLE IF EXISTS absent => ok
DROP INDEX "Site".by_b => ok
ALTER TABLE "Site".t DROP a CASCADE => ok
DROP SCHEMA "Site" CASCADE => ok
# Not under RECOVERY: the backup lacks the rows that a trigger has added
SELECT * FROM gone ORDER BY 1 => sql_drop ALTER TABLE pg_class 0 f t view Site v "Site".v; sql_drop ALTER TABLE pg_class 2 t f table column Site "Site".t.a; sql_drop DROP INDEX pg_class 0 t f index Site by_b "Site".by_b; sql_drop DROP SCHEMA pg_class 0 f t sequence Site t_id_seq "Site".t_id_seq; sql_drop DROP SCHEMA pg_class 0 f t table Site t "Site".t; sql_drop DROP SCHEMA pg_namespace 0 t f schema Site "Site"; sql_drop DROP SCHEMA pg_proc 0 f t function Site "Site".f(integer)
DROP FUNCTION note => error 2BP01
DROP FUNCTION note CASCADE => ok
SELECT count(*) FROM pg_event_trigger => 0
## a guard
CREATE TABLE t (id int PRIMARY KEY, n int) => ok
CREATE FUNCTION guard() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'kept'; END $$ => ok
CREATE FUNCTION plain() RETURNS int LANGUAGE sql AS 'SELECT 1' => ok
CREATE EVENT TRIGGER g ON sql_drop EXECUTE FUNCTION plain() => error 42P17
CREATE EVENT TRIGGER g ON sql_drop WHEN TAG IN ('drop table') EXECUTE PROCEDURE guard() => ok
ALTER TABLE t DROP n => ok
DO $$ BEGIN DROP TABLE t; END $$ => error P0001
ALTER EVENT TRIGGER g RENAME TO guard => ok
ALTER EVENT TRIGGER guard ENABLE REPLICA => ok
COMMENT ON EVENT TRIGGER guard IS 'keeps tables' => ok
SELECT evtname, evtevent, evtfoid::regproc, evtenabled, evttags, obj_description(oid, 'pg_event_trigger') FROM pg_event_trigger => guard|sql_drop|guard|R|{"DROP TABLE"}|keeps tables
DROP TABLE t => ok
CREATE ROLE onlooker => ok
SET ROLE onlooker => ok
CREATE EVENT TRIGGER own ON sql_drop EXECUTE FUNCTION guard() => error 42501
DROP EVENT TRIGGER guard => error 42501
RESET ROLE => ok
DROP ROLE onlooker => ok
DROP EVENT TRIGGER guard => ok
DROP EVENT TRIGGER IF EXISTS guard => ok
