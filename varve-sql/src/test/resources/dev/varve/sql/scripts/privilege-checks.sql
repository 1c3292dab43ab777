## a schema without USAGE
CREATE ROLE pc1 => ok
CREATE SCHEMA shut => ok
CREATE SCHEMA ajar => ok
CREATE TABLE shut.t AS SELECT 1 AS n => ok 1
CREATE TABLE ajar.t AS SELECT 2 AS n => ok 1
CREATE TYPE shut.e AS ENUM ('a') => ok
CREATE COLLATION shut.c FROM "C" => ok
CREATE FUNCTION shut.f() RETURNS int LANGUAGE sql RETURN 1 => ok
CREATE FUNCTION ajar.f() RETURNS int LANGUAGE sql RETURN 2 => ok
CREATE VIEW ajar.v AS SELECT n, shut.f(), 'a'::shut.e FROM shut.t => ok
GRANT USAGE ON SCHEMA ajar TO pc1 => ok
GRANT SELECT ON shut.t, ajar.t, ajar.v TO pc1 => ok
SET search_path = shut, ajar => ok
PREPARE p AS SELECT n, f() FROM t => ok
EXECUTE p => 1|1
SET ROLE pc1 => ok
EXECUTE p => 2|2
SELECT current_schema, current_schemas(false) => ajar|{ajar}
SELECT * FROM v => 1|1|a
SELECT * FROM shut.t => error 42501
SELECT * FROM shut.absent => error 42501
SELECT shut.f() => error 42501
SELECT NULL::shut.e => error 42501
SELECT NULL::e => error 42704
SELECT 'a' COLLATE shut.c => error 42501
SELECT 'shut.t'::regclass => error 42501
SELECT n, f() FROM t => 2|2
b: GRANT USAGE ON SCHEMA shut TO pc1 => ok
SELECT n, f() FROM t => 1|1
EXECUTE p => 1|1
b: REVOKE USAGE ON SCHEMA shut FROM pc1 => ok
SELECT n, f() FROM t => 2|2
EXECUTE p => 2|2

## the sequence of a column
CREATE ROLE pc2 => ok
CREATE TABLE s (id serial, n int) => ok
CREATE TABLE i (id int GENERATED ALWAYS AS IDENTITY, n int) => ok
GRANT INSERT, UPDATE ON s, i TO pc2 => ok
SET ROLE pc2 => ok
INSERT INTO s (n) VALUES (1) => error 42501
INSERT INTO s VALUES (0, 1) => ok 1
UPDATE s SET id = DEFAULT => error 42501
INSERT INTO i (n) VALUES (1) => ok 1
SELECT lastval() => error 42501
b: GRANT USAGE ON SEQUENCE s_id_seq TO pc2 => ok
INSERT INTO s (n) VALUES (1) => ok 1
SELECT lastval() => 1
b: REVOKE USAGE ON SEQUENCE s_id_seq FROM pc2 => ok
INSERT INTO s (n) VALUES (1) => error 42501

## privileges on columns
CREATE ROLE pc3 => ok
CREATE TABLE t (id int PRIMARY KEY, n int CHECK (n < 9), tags int[], hidden text) => ok
INSERT INTO t VALUES (1, 1, '{}', 'x') => ok 1
GRANT SELECT (id), INSERT (id), UPDATE (n, tags) ON t TO pc3 => ok
SET ROLE pc3 => ok
SELECT id FROM t FOR UPDATE => 1
SELECT n FROM t FOR UPDATE => error 42501
UPDATE t SET tags[1] = 5 => ok 1
UPDATE t SET n = n => error 42501
# Not under MOVES, DEPUTY, RECOVERY: a shard shows only the columns that the user may read
UPDATE t SET n = 9 => @detail error 23514 t||t_n_check|Failing row contains (id, n) = (1, 9).
INSERT INTO t (id) VALUES (1) => @detail error 23505 t||t_pkey|Key (id)=(1) already exists.
INSERT INTO t (id) VALUES (1) ON CONFLICT (id) DO UPDATE SET n = 2 => ok 1
INSERT INTO t (id) VALUES (1) ON CONFLICT (id) DO UPDATE SET n = excluded.n => error 42501
b: REVOKE SELECT (id) ON t FROM pc3 => ok
UPDATE t SET n = 3 WHERE true RETURNING 1 => 1
MERGE INTO t USING (SELECT 1) x ON true WHEN MATCHED THEN UPDATE SET n = 4 => ok 1
INSERT INTO t (id) VALUES (1) ON CONFLICT DO NOTHING => ok
INSERT INTO t (id) VALUES (1) ON CONFLICT (id) DO NOTHING => error 42501

## a change through a view
CREATE ROLE pc4 => ok
CREATE TABLE t (a int, b int) => ok
INSERT INTO t VALUES (1, 1) => ok 1
CREATE VIEW v AS SELECT * FROM t => ok
ALTER VIEW v OWNER TO pc4 => ok
GRANT UPDATE (a) ON t TO pc4 => ok
SET ROLE pc4 => ok
UPDATE v SET a = 2 => ok 1
UPDATE v SET b = 2 => error 42501
UPDATE v SET a = 2 WHERE b = 1 => error 42501

## definitions in the information schema
CREATE ROLE pc5 => ok
CREATE TABLE t (n int PRIMARY KEY CHECK (n > 0)) => ok
CREATE VIEW v AS SELECT n FROM t => ok
CREATE FUNCTION f() RETURNS int LANGUAGE sql AS 'SELECT 1' => ok
CREATE FUNCTION g() RETURNS int LANGUAGE sql AS 'SELECT 2' => ok
REVOKE EXECUTE ON FUNCTION g FROM PUBLIC => ok
GRANT SELECT ON t, v TO pc5 => ok
SET ROLE pc5 => ok
SELECT table_name, view_definition FROM information_schema.views WHERE table_schema = 'public' => v|NULL
SELECT routine_name, routine_definition FROM information_schema.routines WHERE routine_schema = 'public' => f|NULL
SELECT count(*) FROM information_schema.check_constraints WHERE constraint_schema = 'public' => 0
SELECT count(*) FROM information_schema.table_constraints WHERE table_schema = 'public' => 0
SELECT count(*) FROM information_schema.view_table_usage WHERE table_schema = 'public' => 0
