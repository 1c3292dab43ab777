## sql_drop
CREATE TABLE gone (line text)
CREATE FUNCTION note() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO gone SELECT concat_ws(' ', tg_event, tg_tag, classid::regclass, objsubid, original, normal, object_type, schema_name, object_name, object_identity) FROM pg_event_trigger_dropped_objects() WHERE object_type IN ('table', 'view', 'schema', 'function', 'table column', 'sequence') OR object_name = 'by_b'; END $$
CREATE EVENT TRIGGER noted ON sql_drop EXECUTE FUNCTION note()
CREATE EVENT TRIGGER noted ON sql_drop EXECUTE FUNCTION note()
SELECT note()
CREATE SCHEMA "Site" CREATE TABLE t (id serial, a int, b int) CREATE INDEX by_b ON t (b) CREATE VIEW v AS SELECT a FROM t
CREATE FUNCTION "Site".f(int) RETURNS int LANGUAGE sql AS 'SELECT 1'
DROP TABLE IF EXISTS absent
DROP INDEX "Site".by_b
ALTER TABLE "Site".t DROP a CASCADE
DROP SCHEMA "Site" CASCADE
SELECT * FROM gone ORDER BY 1
DROP FUNCTION note
DROP FUNCTION note CASCADE
SELECT count(*) FROM pg_event_trigger
## a guard
CREATE TABLE t (id int PRIMARY KEY, n int)
CREATE FUNCTION guard() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'kept'; END $$
CREATE FUNCTION plain() RETURNS int LANGUAGE sql AS 'SELECT 1'
CREATE EVENT TRIGGER g ON sql_drop EXECUTE FUNCTION plain()
CREATE EVENT TRIGGER g ON sql_drop WHEN TAG IN ('drop table') EXECUTE PROCEDURE guard()
ALTER TABLE t DROP n
DO $$ BEGIN DROP TABLE t; END $$
ALTER EVENT TRIGGER g RENAME TO guard
ALTER EVENT TRIGGER guard ENABLE REPLICA
COMMENT ON EVENT TRIGGER guard IS 'keeps tables'
SELECT evtname, evtevent, evtfoid::regproc, evtenabled, evttags, obj_description(oid, 'pg_event_trigger') FROM pg_event_trigger
DROP TABLE t
CREATE ROLE onlooker
SET ROLE onlooker
CREATE EVENT TRIGGER own ON sql_drop EXECUTE FUNCTION guard()
DROP EVENT TRIGGER guard
RESET ROLE
DROP ROLE onlooker
DROP EVENT TRIGGER guard
DROP EVENT TRIGGER IF EXISTS guard
