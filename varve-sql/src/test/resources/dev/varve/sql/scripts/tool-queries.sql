# What administration tools, mappers and outboxes ask.

## xmin as a row version
CREATE TABLE t (id int PRIMARY KEY, n int) => ok
INSERT INTO t VALUES (1, 0), (2, 0) => ok 2
# From here not under COLUMNS, SEGMENTS, DISTRIBUTED: segments and shards store no xmin.
CREATE TABLE seen AS SELECT id, xmin AS version FROM t => ok 2
UPDATE t SET n = n WHERE id = 1 RETURNING xmin = pg_current_xact_id()::xid => t
UPDATE t SET n = 5 FROM seen s WHERE s.id = t.id AND t.xmin = s.version RETURNING t.id => 2
SELECT count(DISTINCT xmin::text), bool_and(age(xmin) >= 0) FROM t => 2|t
BEGIN => ok
INSERT INTO t VALUES (3, 0) => ok 1
SELECT id FROM t WHERE xmin = pg_current_xact_id()::xid => 3
ROLLBACK => ok
SELECT count(t.xmin) FROM generate_series(1, 5) i LEFT JOIN t ON id = i => 2
SELECT xmin IS NOT NULL FROM pg_class WHERE relname = 't' => t
SELECT count(c.xmin), count(n.xmin), count(a.xmin) FROM pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = relnamespace JOIN pg_attribute a ON attrelid = c.oid AND attnum = 1 WHERE relname = 't' => 1|1|1
SELECT count(d.xmin) FROM pg_class c LEFT JOIN pg_description d ON objoid = c.oid WHERE relname = 't' => 0
SELECT s.xmin FROM (SELECT relname FROM pg_class) s => error 42703

## Snapshots
CREATE TABLE outbox (tx xid8 DEFAULT pg_current_xact_id()) => ok
INSERT INTO outbox DEFAULT VALUES => ok 1
BEGIN => ok
INSERT INTO outbox DEFAULT VALUES => ok 1
SELECT count(*) FROM outbox WHERE tx < pg_snapshot_xmin(pg_current_snapshot()) => 1
COMMIT => ok
SELECT count(*) FROM outbox WHERE pg_visible_in_snapshot(tx, pg_current_snapshot()) => 2
SELECT pg_snapshot_xmax(s), pg_snapshot_xip(s), pg_visible_in_snapshot('13', s) FROM CAST('10:20:12,15' AS pg_snapshot) s => 20|12|t; 20|15|t
SELECT '4294967301'::xid8::xid => 5
SELECT pg_typeof(max(tx)), max(tx) < '18446744073709551615', '18446744073709551615'::xid8 FROM outbox => xid8|t|18446744073709551615
SELECT '20:10:'::pg_snapshot => error 22P02

## Settings and views
SELECT setting, vartype FROM pg_show_all_settings() WHERE name = 'bytea_output' => hex|enum
SELECT pg_is_wal_replay_paused() => error 55000
CREATE VIEW total AS SELECT count(*) FROM generate_series(1, 2) => ok
CREATE FUNCTION take() RETURNS trigger LANGUAGE plpgsql AS 'DECLARE s text COLLATE "C"; BEGIN RETURN NEW; END' => ok
CREATE TRIGGER take INSTEAD OF UPDATE OR DELETE ON total FOR EACH ROW EXECUTE FUNCTION take() => ok
SELECT pg_relation_is_updatable('total', true), pg_relation_is_updatable('total', false), pg_column_is_updatable('total', 1::int2, true) => 20|0|t
CREATE TABLE run (at timestamptz, day date GENERATED ALWAYS AS (at) STORED) => ok
SELECT point(0, 2) |>> point(5, 1), point(0, 2) <^ point(5, 1), box '(0,0),(1,1)' <<| box '(0,2),(1,3)' => t|f|t

## Changing pg_description
CREATE TABLE t (a int, b int) => ok
COMMENT ON TABLE t IS 'cores' => ok
COMMENT ON COLUMN t.a IS 'depth' => ok
UPDATE pg_description d SET description = upper(d.description) WHERE objoid = 't'::regclass => ok 2
UPDATE pg_catalog.pg_description SET objsubid = 2 WHERE objoid = 't'::regclass AND objsubid = 1 => ok 1
UPDATE pg_description SET objsubid = 0 WHERE objoid = 't'::regclass AND objsubid = 2 => error 23505
UPDATE pg_description SET description = NULL WHERE objoid = 't'::regclass => error 23502
DELETE FROM pg_description WHERE description = 'CORES' => ok 1
SELECT obj_description('t'::regclass, 'pg_class'), col_description('t'::regclass, 1), col_description('t'::regclass, 2) => NULL|NULL|DEPTH
SET ROLE pg_monitor => ok
DELETE FROM pg_description => error 42501
RESET ROLE => ok

## The wording of common errors
CREATE FUNCTION message(sql text) RETURNS text LANGUAGE plpgsql AS 'BEGIN EXECUTE sql; EXCEPTION WHEN OTHERS THEN RETURN SQLERRM; END' => ok
CREATE TABLE core (depth int PRIMARY KEY) => ok
CREATE VIEW deep AS TABLE core => ok
SELECT message('TABLE missing'), message('CREATE VIEW core AS SELECT'), message('DROP TABLE core') => relation "missing" does not exist|relation "core" already exists|cannot drop table core because other objects depend on it
SELECT message('UPDATE core SET missing = 1'), message('SELECT core.missing FROM core'), message('SELECT missing.depth FROM core') => column "missing" of relation "core" does not exist|column core.missing does not exist|missing FROM-clause entry for table "missing"
SELECT message($$SELECT 'x'::uuid$$), message($$SELECT 'x'::int$$), message($$SELECT '2020-13-45'::date$$) => invalid input syntax for type uuid: "x"|invalid input syntax for type integer: "x"|date/time field value out of range: "2020-13-45"
SELECT message('INSERT INTO core VALUES (1, 2)'), message('SELECT (VALUES (1), (2))'), message('SET missing = 1') => INSERT has more expressions than target columns|more than one row returned by a subquery used as an expression|unrecognized configuration parameter "missing"

## A long name is found by its first 63 bytes
CREATE TABLE sediment_cores_from_the_lakes_of_the_northern_plateau_by_year_and_depth (n int) => ok
SELECT count(*) FROM sediment_cores_from_the_lakes_of_the_northern_plateau_by_year_a => 0
DROP TABLE sediment_cores_from_the_lakes_of_the_northern_plateau_by_year_a => ok

## Types that drivers probe
SELECT ARRAY[1, 2]::anyarray, 3::anyelement => {1,2}|3
CREATE EXTENSION citext => ok
CREATE TYPE span AS RANGE (SUBTYPE = citext) => ok
CREATE TABLE shelf (letters span, EXCLUDE USING gist (letters WITH &&)) => ok
INSERT INTO shelf VALUES ('[a,F)'), ('[f,M)') => ok 2
INSERT INTO shelf VALUES ('[B,c)') => error 23P01
SELECT letters FROM shelf WHERE letters @> 'G'::citext AND letters = '[F,m)' => [f,M)

## Properties of access methods and indexes
SELECT amname, string_agg(p, ' ' ORDER BY p) FROM pg_am, unnest('{can_order,can_unique,can_multi_col,CAN_EXCLUDE,can_include}'::text[]) p WHERE oid < 5000 AND pg_indexam_has_property(oid, p) GROUP BY 1 ORDER BY 1 => brin|can_multi_col; btree|CAN_EXCLUDE can_include can_multi_col can_order can_unique; gin|can_multi_col; gist|CAN_EXCLUDE can_include can_multi_col; hash|CAN_EXCLUDE; spgist|CAN_EXCLUDE can_include
SELECT pg_indexam_has_property(405, 'can_order'), pg_indexam_has_property(403, 'asc'), pg_indexam_has_property(2, 'can_order'), pg_indexam_has_property(1, 'can_order') => f|NULL|NULL|NULL
CREATE TABLE t (id int PRIMARY KEY, tags int[], r int4range) => ok
CREATE INDEX by_tags ON t USING gin (tags) => ok
CREATE INDEX by_range ON t USING gist (r) => ok
CREATE INDEX by_hash ON t USING hash (id) => ok
SELECT i, array_agg(pg_index_has_property(i::regclass, p) ORDER BY p) FROM unnest('{t,t_pkey,by_tags,by_range,by_hash}'::text[]) i, unnest('{backward_scan,bitmap_scan,can_order,clusterable,index_scan}'::text[]) p GROUP BY 1 ORDER BY 1 => by_hash|{t,t,NULL,f,t}; by_range|{f,t,NULL,t,t}; by_tags|{f,t,NULL,f,f}; t|{NULL,NULL,NULL,NULL,NULL}; t_pkey|{t,t,NULL,t,t}
SELECT age(datfrozenxid) >= 0 FROM pg_database WHERE datname = current_database() => t
