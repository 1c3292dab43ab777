## creating and dropping
CREATE ROLE a1 => ok
CREATE ROLE a1 => error 42710
CREATE USER a2 WITH PASSWORD 'pw' CONNECTION LIMIT 3 VALID UNTIL '2031-01-01' IN ROLE a1 => ok
CREATE GROUP a3 NOINHERIT CREATEDB USER a2 => ok
CREATE ROLE a4 LOGIN NOLOGIN => error 42601
CREATE ROLE pg_mine => error 42939
CREATE ROLE public => error 42939
CREATE ROLE a4 CONNECTION LIMIT -2 => error 22023
ALTER ROLE a4 LOGIN => error 42704
ALTER ROLE a1 RENAME TO a2 => error 42710
ALTER ROLE a1 RENAME TO a5 => ok
ALTER GROUP a3 DROP USER a2 => ok
ALTER GROUP a3 ADD USER a5 => ok
GRANT a2 TO a3 => error 0LP01
ALTER USER a2 SET statement_timeout = '5s' => ok
ALTER USER a2 SET nothing = 1 => error 42704
ALTER USER a2 RESET ALL => ok
BEGIN => ok
CREATE ROLE a6 => ok
SET ROLE a6 => ok
SELECT current_user => a6
ROLLBACK => ok
SET ROLE a6 => error 22023
DROP ROLE a6 => error 42704
DROP ROLE IF EXISTS a6, a5, a3 => ok
DROP USER a2 => ok
DROP ROLE CURRENT_USER => @varve error 55006

## the current role
CREATE ROLE b1 => ok
CREATE ROLE b2 IN ROLE b1 => ok
CREATE ROLE b3 => ok
CREATE TABLE t (n int) => ok
SET ROLE b1 => ok
SELECT current_user, current_role, current_user = session_user, current_setting('is_superuser') => b1|b1|f|off
SELECT * FROM t => error 42501
SELECT user => b1
SELECT current_role, user FROM (SELECT 1 AS current_role) r(current_role) => @varve 1|b1
RESET ALL => ok
SHOW role => b1
RESET ROLE => ok
SHOW role => none
BEGIN => ok
SET LOCAL ROLE b2 => ok
SELECT current_user => b2
COMMIT => ok
SELECT current_user = session_user => t
SET SESSION AUTHORIZATION b2 => ok
SELECT current_user, session_user => b2|b2
SHOW session_authorization => b2
SET ROLE b3 => error 42501
SELECT set_config('role', 'b3', false) => error 42501
SELECT set_config('role', 'b1', false), current_user => b1|b1
SET ROLE NONE => ok
CREATE ROLE b4 => error 42501
GRANT b1 TO b3 => error 42501
ALTER ROLE b2 PASSWORD 'own' => ok
ALTER ROLE b2 SUPERUSER => error 42501
ALTER ROLE b1 PASSWORD 'other' => error 42501
DISCARD ALL => ok
SELECT count(*) FROM t => 0

## inheritance
CREATE ROLE c1 => ok
CREATE ROLE c2 IN ROLE c1 => ok
CREATE ROLE c3 NOINHERIT IN ROLE c2 => ok
CREATE ROLE c4 => ok
CREATE TABLE t AS SELECT 1 n => ok 1
GRANT SELECT ON t TO GROUP c1 => ok
GRANT c1 TO c4 WITH SET FALSE => ok
SET SESSION AUTHORIZATION c2 => ok
TABLE t => 1
SET SESSION AUTHORIZATION c3 => ok
TABLE t => error 42501
SET ROLE c1 => ok
TABLE t => 1
SET SESSION AUTHORIZATION c4 => ok
TABLE t => 1
SET ROLE c1 => error 42501
RESET SESSION AUTHORIZATION => ok
REVOKE INHERIT OPTION FOR c1 FROM c4 => ok
GRANT pg_read_all_data TO c3 WITH INHERIT TRUE => ok
SET ROLE c4 => ok
TABLE t => error 42501
SET ROLE c3 => ok
TABLE t => 1
DELETE FROM t => error 42501

## delegating roles
CREATE ROLE d1 CREATEROLE => ok
CREATE ROLE d2 => ok
SET SESSION AUTHORIZATION d1 => ok
CREATE ROLE d3 LOGIN => ok
CREATE ROLE d4 SUPERUSER => error 42501
CREATE ROLE d4 CREATEDB => error 42501
ALTER ROLE d2 LOGIN => error 42501
ALTER ROLE d3 NOLOGIN => ok
SET ROLE d3 => error 42501
GRANT d3 TO d2 => ok
GRANT d2 TO d3 => error 42501
GRANT pg_read_all_data TO d1 => error 42501
DROP ROLE d2 => error 42501
RESET SESSION AUTHORIZATION => ok
REVOKE d3 FROM d1 => error 2BP01
REVOKE d3 FROM d1 CASCADE => ok
DROP ROLE d1, d2, d3 => ok

## grant options
CREATE ROLE e1 => ok
CREATE ROLE e2 => ok
CREATE ROLE e3 => ok
CREATE TABLE t AS SELECT 1 n => ok 1
GRANT SELECT ON t TO e1 WITH GRANT OPTION => ok
GRANT SELECT ON t TO PUBLIC WITH GRANT OPTION => error 0LP01
GRANT USAGE ON t TO e1 => error 0LP01
GRANT FLY ON t TO e1 => error 42601
SET ROLE e1 => ok
GRANT SELECT, INSERT ON t TO e2 => ok
SET ROLE e2 => ok
TABLE t => 1
INSERT INTO t VALUES (2) => error 42501
GRANT SELECT ON t TO e3 => ok
SET ROLE e3 => ok
TABLE t => error 42501
GRANT SELECT ON t TO e3 => error 42501
RESET ROLE => ok
REVOKE SELECT ON t FROM e2 => ok
REVOKE SELECT ON t FROM e1 => error 2BP01
DROP ROLE e2 => error 2BP01
REVOKE GRANT OPTION FOR SELECT ON t FROM e1 CASCADE => ok
SET ROLE e1 => ok
TABLE t => 1
SET ROLE e2 => ok
TABLE t => error 42501

## columns
CREATE ROLE f1 => ok
CREATE TABLE t (id int PRIMARY KEY, name text, pin text DEFAULT 'x') => ok
CREATE TABLE u (pin text) => ok
CREATE VIEW v AS SELECT id, pin FROM t => ok
INSERT INTO t VALUES (1, 'a') => ok 1
GRANT SELECT (id, name), INSERT (id, name), UPDATE (name), REFERENCES (id) ON t TO f1 => ok
GRANT SELECT (id) ON v TO f1 => ok
GRANT SELECT ON u TO f1 => ok
GRANT CREATE ON SCHEMA public TO f1 => ok
GRANT SELECT (nope) ON t TO f1 => error 42703
GRANT DELETE (id) ON t TO f1 => error 0LP01
SET ROLE f1 => ok
SELECT id, name FROM t => 1|a
SELECT count(*) FROM t => 1
SELECT * FROM t => error 42501
SELECT t FROM t => error 42501
SELECT to_json(t.*) FROM t => error 42501
SELECT id FROM t WHERE pin = 'x' => error 42501
SELECT id FROM t ORDER BY pin => error 42501
SELECT count(*) FROM t GROUP BY pin => error 42501
SELECT c FROM t x(a, b, c) => error 42501
SELECT 1 FROM t JOIN u USING (pin) => error 42501
SELECT 1 FROM t NATURAL JOIN u => error 42501
SELECT (SELECT pin) FROM t => error 42501
WITH w AS (SELECT pin FROM t) SELECT * FROM w => error 42501
SELECT id FROM v => 1
SELECT pin FROM v => error 42501
INSERT INTO t VALUES (2, 'b') RETURNING id => 2
INSERT INTO t VALUES (3, 'c', 'y') => error 42501
INSERT INTO t VALUES (3, 'c') RETURNING pin => error 42501
UPDATE t SET name = 'z' WHERE id = 1 => ok 1
UPDATE t SET name = pin => error 42501
UPDATE t SET pin = 'y' => error 42501
UPDATE t SET name = 'y' RETURNING old.pin => error 42501
UPDATE t SET name = 'y' RETURNING t => error 42501
UPDATE t SET name = 'y' RETURNING * => error 42501
MERGE INTO t USING u ON t.pin = u.pin WHEN MATCHED THEN UPDATE SET name = 'm' => error 42501
CREATE TABLE child (id int REFERENCES t (id)) => ok
RESET ROLE => ok
DROP VIEW v => ok
ALTER TABLE t DROP name => ok
ALTER TABLE t ADD name text => ok
ALTER TABLE t ALTER pin TYPE varchar(9) => ok
SET ROLE f1 => ok
SELECT name FROM t => error 42501
SELECT pin FROM t => error 42501
SELECT count(id) FROM t => 2
RESET ROLE => ok
REVOKE SELECT ON t FROM f1 => ok
SET ROLE f1 => ok
SELECT id FROM t => error 42501

## owners
CREATE ROLE g1 => ok
CREATE ROLE g2 => ok
CREATE SCHEMA s AUTHORIZATION g1 => ok
CREATE TYPE mood AS ENUM ('ok') => ok
CREATE TABLE t (id serial) => ok
ALTER TABLE t OWNER TO nobody => error 42704
ALTER TABLE t OWNER TO g1 => ok
ALTER TYPE mood OWNER TO g1 => ok
GRANT USAGE ON TYPE mood TO g2 => ok
SET SESSION AUTHORIZATION g1 => ok
INSERT INTO t DEFAULT VALUES => ok 1
CREATE TABLE s.own (n int) => ok
ALTER TABLE t OWNER TO g2 => error 42501
REVOKE DELETE ON t FROM g1 => ok
DELETE FROM t => error 42501
GRANT ALL ON t TO g1 => ok
DELETE FROM t => ok 1
CREATE SCHEMA more => error 42501
REASSIGN OWNED BY g1 TO g2 => error 42501
RESET SESSION AUTHORIZATION => ok
DROP ROLE g1 => error 2BP01
REASSIGN OWNED BY g1 TO g2 => ok
DROP ROLE g1 => ok
ALTER ROLE g2 RENAME TO g3 => ok
SET ROLE g3 => ok
TABLE s.own => (no rows)
RESET ROLE => ok
DROP OWNED BY g3 => ok
TABLE t => error 42P01
DROP ROLE g3 => ok

## default privileges
CREATE ROLE h1 => ok
CREATE ROLE h2 => ok
CREATE SCHEMA s AUTHORIZATION h1 => ok
GRANT USAGE ON SCHEMA s TO h2 => ok
ALTER DEFAULT PRIVILEGES FOR ROLE h1 IN SCHEMA s GRANT SELECT, INSERT ON TABLES TO h2 => ok
ALTER DEFAULT PRIVILEGES FOR ROLE h1 GRANT USAGE ON SEQUENCES TO h2 => ok
ALTER DEFAULT PRIVILEGES IN SCHEMA s GRANT USAGE ON SCHEMAS TO h2 => error 0LP01
CREATE TABLE s.other (n int) => ok
SET ROLE h1 => ok
CREATE TABLE s.t (id serial) => ok
ALTER DEFAULT PRIVILEGES IN SCHEMA s REVOKE ALL ON TABLES FROM h2 => ok
CREATE TABLE s.later (n int) => ok
ALTER DEFAULT PRIVILEGES FOR ROLE h2 GRANT ALL ON TABLES TO h1 => error 42501
SET ROLE h2 => ok
INSERT INTO s.t DEFAULT VALUES RETURNING id => 1
TABLE s.other => error 42501
TABLE s.later => error 42501
RESET ROLE => ok
DROP ROLE h2 => error 2BP01
DROP OWNED BY h2 => ok
DROP ROLE h2 => ok

## a dump names roles of another server
CREATE TABLE t (n int) => ok
ALTER TABLE t OWNER TO i1 => error 42704
SET check_function_bodies = false => ok
ALTER TABLE t OWNER TO i1 => @varve ok
GRANT ALL ON t TO i1 => @varve ok
SELECT rolcanlogin, rolsuper FROM pg_roles WHERE rolname = 'i1' => @varve f|f
SELECT tableowner FROM pg_tables WHERE tablename = 't' => @varve i1
SET SESSION AUTHORIZATION 'i2' => @varve ok
TABLE t => @varve error 42501

## work on another's objects runs as their owner
CREATE ROLE j1 => ok
GRANT CREATE ON SCHEMA public TO j1 => ok
SET ROLE j1 => ok
CREATE FUNCTION checked(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN ASSERT current_user = 'j1'; RETURN n; END $$ => ok
CREATE TABLE t AS SELECT 1 n => ok 1
CREATE MATERIALIZED VIEW m AS SELECT set_config('application_name', 'changed', false) WITH NO DATA => ok
CREATE FUNCTION climb() RETURNS text SECURITY DEFINER LANGUAGE sql AS $$ SELECT set_config('role', 'none', false) $$ => ok
RESET ROLE => ok
CREATE INDEX i ON t (checked(n)) => ok
BEGIN => ok
CREATE INDEX ON t (checked(n + 1)) => ok
COMMIT => ok
REFRESH MATERIALIZED VIEW m => ok
SELECT current_setting('application_name') = 'changed' => f
SELECT climb() => error 42501

## every kind of object has an owner
CREATE ROLE o1 => ok
CREATE TABLE t (id serial PRIMARY KEY) => ok
CREATE VIEW v AS SELECT 1 => ok
CREATE MATERIALIZED VIEW m AS SELECT 1 => ok 1
CREATE SEQUENCE s => ok
CREATE DOMAIN d AS int => ok
CREATE COLLATION c FROM "C" => ok
CREATE PROCEDURE p() LANGUAGE sql AS '' => ok
CREATE AGGREGATE a(text) (sfunc = btrim, stype = text) => ok
ALTER TABLE IF EXISTS ONLY t OWNER TO o1 => ok
ALTER INDEX t_pkey OWNER TO o1 => ok
ALTER TABLE t_pkey OWNER TO o1 => ok
ALTER TABLE v OWNER TO o1 => ok
ALTER MATERIALIZED VIEW m OWNER TO o1 => ok
ALTER SEQUENCE s OWNER TO o1 => ok
ALTER DOMAIN d OWNER TO o1 => ok
ALTER COLLATION c OWNER TO o1 => ok
ALTER PROCEDURE p OWNER TO o1 => ok
ALTER AGGREGATE a(text) OWNER TO o1 => ok
ALTER SCHEMA public OWNER TO o1 => ok
SELECT relname FROM pg_class WHERE relowner = 'o1'::regrole AND relname !~ '^pg_' ORDER BY 1 => m; s; t; t_id_seq; t_pkey; v
SELECT proname FROM pg_proc WHERE proowner = 'o1'::regrole ORDER BY 1 => a; p
DROP OWNED BY o1 => ok
DROP ROLE o1 => ok
