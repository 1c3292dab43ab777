# What administration tools, mappers and outboxes ask.

## xmin as a row version
CREATE TABLE t (id int PRIMARY KEY, n int)
INSERT INTO t VALUES (1, 0), (2, 0)
CREATE TABLE seen AS SELECT id, xmin AS version FROM t
UPDATE t SET n = n WHERE id = 1 RETURNING xmin = pg_current_xact_id()::xid
UPDATE t SET n = 5 FROM seen s WHERE s.id = t.id AND t.xmin = s.version RETURNING t.id
SELECT count(DISTINCT xmin::text), bool_and(age(xmin) >= 0) FROM t
BEGIN
INSERT INTO t VALUES (3, 0)
SELECT id FROM t WHERE xmin = pg_current_xact_id()::xid
ROLLBACK
SELECT count(t.xmin) FROM generate_series(1, 5) i LEFT JOIN t ON id = i
SELECT xmin IS NOT NULL FROM pg_class WHERE relname = 't'

## Snapshots
CREATE TABLE outbox (tx xid8 DEFAULT pg_current_xact_id())
INSERT INTO outbox DEFAULT VALUES
BEGIN
INSERT INTO outbox DEFAULT VALUES
SELECT count(*) FROM outbox WHERE tx < pg_snapshot_xmin(pg_current_snapshot())
COMMIT
SELECT count(*) FROM outbox WHERE pg_visible_in_snapshot(tx, pg_current_snapshot())
SELECT pg_snapshot_xmax(s), pg_snapshot_xip(s), pg_visible_in_snapshot('13', s) FROM CAST('10:20:12,15' AS pg_snapshot) s
SELECT '20:10:'::pg_snapshot

## Settings and views
SELECT setting, vartype FROM pg_show_all_settings() WHERE name = 'bytea_output'
SELECT pg_is_wal_replay_paused()
CREATE VIEW total AS SELECT count(*) FROM generate_series(1, 2)
CREATE FUNCTION take() RETURNS trigger LANGUAGE plpgsql AS 'DECLARE s text COLLATE "C"; BEGIN RETURN NEW; END'
CREATE TRIGGER take INSTEAD OF UPDATE OR DELETE ON total FOR EACH ROW EXECUTE FUNCTION take()
SELECT pg_relation_is_updatable('total', true), pg_relation_is_updatable('total', false), pg_column_is_updatable('total', 1::int2, true)
CREATE TABLE run (at timestamptz, day date GENERATED ALWAYS AS (at) STORED)
SELECT point(0, 2) |>> point(5, 1), point(0, 2) <^ point(5, 1), box '(0,0),(1,1)' <<| box '(0,2),(1,3)'

## Changing pg_description
CREATE TABLE t (a int, b int)
COMMENT ON TABLE t IS 'cores'
COMMENT ON COLUMN t.a IS 'depth'
UPDATE pg_description d SET description = upper(d.description) WHERE objoid = 't'::regclass
UPDATE pg_catalog.pg_description SET objsubid = 2 WHERE objoid = 't'::regclass AND objsubid = 1
UPDATE pg_description SET objsubid = 0 WHERE objoid = 't'::regclass AND objsubid = 2
UPDATE pg_description SET description = NULL WHERE objoid = 't'::regclass
DELETE FROM pg_description WHERE description = 'CORES'
SELECT obj_description('t'::regclass, 'pg_class'), col_description('t'::regclass, 1), col_description('t'::regclass, 2)
SET ROLE pg_monitor
DELETE FROM pg_description
RESET ROLE

## The wording of common errors
CREATE FUNCTION message(sql text) RETURNS text LANGUAGE plpgsql AS 'BEGIN EXECUTE sql; EXCEPTION WHEN OTHERS THEN RETURN SQLERRM; END'
CREATE TABLE core (depth int PRIMARY KEY)
CREATE VIEW deep AS TABLE core
SELECT message('TABLE missing'), message('CREATE VIEW core AS SELECT'), message('DROP TABLE core')
SELECT message('UPDATE core SET missing = 1'), message('SELECT core.missing FROM core'), message('SELECT missing.depth FROM core')
SELECT message($$SELECT 'x'::uuid$$), message($$SELECT 'x'::int$$), message($$SELECT '2020-13-45'::date$$)
SELECT message('INSERT INTO core VALUES (1, 2)'), message('SELECT (VALUES (1), (2))'), message('SET missing = 1')

## A long name is found by its first 63 bytes
CREATE TABLE sediment_cores_from_the_lakes_of_the_northern_plateau_by_year_and_depth (n int)
SELECT count(*) FROM sediment_cores_from_the_lakes_of_the_northern_plateau_by_year_a
DROP TABLE sediment_cores_from_the_lakes_of_the_northern_plateau_by_year_a
