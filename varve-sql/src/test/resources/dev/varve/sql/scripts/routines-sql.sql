## Bodies and results
CREATE TABLE item (id int PRIMARY KEY, name text, price numeric(6,2)) => ok
INSERT INTO item VALUES (1, 'bolt', 0.25), (2, 'nut', 0.10), (3, 'gear', 7) => ok 3
CREATE FUNCTION plus(a int, b int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT a + $2' => ok
SELECT plus(1, 2), plus(b=>5, a=>1), plus(NULL, 1), plus('4', '5') => 3|6|NULL|9
SELECT plus(1.5, 2) => error 42883
CREATE FUNCTION plus(a int, b int) RETURNS int LANGUAGE sql AS 'SELECT 0' => error 42723
CREATE OR REPLACE FUNCTION plus(a int, b int) RETURNS text LANGUAGE sql AS 'SELECT 0' => error 42P13
CREATE OR REPLACE FUNCTION plus(x int, b int) RETURNS int LANGUAGE sql AS 'SELECT 0' => error 42P13
CREATE FUNCTION cheap(max numeric) RETURNS SETOF item LANGUAGE sql STABLE AS $$ SELECT * FROM item WHERE price < max ORDER BY id $$ => ok
SELECT * FROM cheap(1) => 1|bolt|0.25; 2|nut|0.10
SELECT cheap(0.2), (cheap(0.2)).name => (2,nut,0.10)|nut
SELECT i.id, count(*) FROM item i, LATERAL cheap(i.price) c GROUP BY 1 ORDER BY 1 => 1|1; 3|2
CREATE FUNCTION named(name text) RETURNS int LANGUAGE sql AS 'SELECT id FROM item WHERE name = named.name' => ok
SELECT named('nut'), named('none') => 2|NULL
CREATE FUNCTION bounds(OUT low numeric, OUT high numeric) LANGUAGE sql AS 'SELECT min(price), max(price) FROM item' => ok
SELECT *, bounds() FROM bounds() => 0.10|7.00|(0.10,7.00)
SELECT * FROM bounds() => @types low numeric, high numeric
CREATE FUNCTION ids() RETURNS TABLE (n int) LANGUAGE sql AS 'SELECT id FROM item ORDER BY 1' => ok
SELECT n, ordinality FROM ids() WITH ORDINALITY => 1|1; 2|2; 3|3
CREATE FUNCTION pair() RETURNS record LANGUAGE sql AS $$ SELECT 1, 'a'::text $$ => ok
SELECT pair() => (1,a)
SELECT * FROM pair() AS p(n int, t text) => 1|a
SELECT * FROM pair() => error 42601
CREATE FUNCTION label(i item) RETURNS text LANGUAGE sql STRICT RETURN i.name || ':' || (i).price => ok
SELECT label(item), label(NULL) FROM item WHERE id = 1 => bolt:0.25|NULL
CREATE FUNCTION restock(n text) RETURNS int LANGUAGE sql BEGIN ATOMIC DELETE FROM item WHERE name = n; INSERT INTO item VALUES (9, n, CASE WHEN n = '' THEN 0 ELSE 1 END) RETURNING id; END => ok
SELECT restock('nut') => 9
ALTER TABLE item RENAME TO part => ok
SELECT restock('nut') => 9
SELECT count(*) FROM cheap(1) => error 42P01
DROP TABLE part => error 2BP01
CREATE FUNCTION bad() RETURNS int LANGUAGE sql AS 'SELECT 1, 2' => error 42P13
CREATE FUNCTION bad() RETURNS int LANGUAGE sql AS 'SELECT x FROM absent' => error 42P01
SET check_function_bodies = off => ok
CREATE FUNCTION bad() RETURNS int LANGUAGE sql AS 'SELECT x FROM absent' => ok
SELECT bad() => error 42P01
CREATE FUNCTION other() RETURNS int LANGUAGE plpython3u AS 'return 1' => @varve error 0A000

## Overloads
CREATE FUNCTION kind(int) RETURNS text LANGUAGE sql RETURN 'int' => ok
CREATE FUNCTION kind(numeric) RETURNS text LANGUAGE sql RETURN 'numeric' => ok
CREATE FUNCTION kind(text) RETURNS text LANGUAGE sql RETURN 'text' => ok
SELECT kind(1), kind(1::bigint), kind(1.5), kind('1'), kind(NULL), kind('a'::varchar) => int|numeric|numeric|text|text|text
SELECT kind(1::smallint) => error 42725
DROP FUNCTION kind => error 42725
CREATE FUNCTION total(scale int DEFAULT 1, VARIADIC n int[] DEFAULT '{}') RETURNS bigint LANGUAGE sql AS 'SELECT scale * sum(x) FROM unnest(n) x' => ok
SELECT total(), total(2, 1, 2, 3), total(1, VARIADIC ARRAY[4, 5]) => NULL|12|9
CREATE FUNCTION twice(anyelement) RETURNS anyarray LANGUAGE sql AS 'SELECT ARRAY[$1, $1]' => ok
SELECT twice(1), twice('a'::text), twice(date '2024-01-01') => {1,1}|{a,a}|{2024-01-01,2024-01-01}
SELECT twice('a') => error 42804
CREATE FUNCTION larger(anycompatible, anycompatible) RETURNS anycompatible LANGUAGE sql AS 'SELECT greatest($1, $2)' => ok
SELECT larger(1, 2.5), larger('a', 'b') => 2.5|b
CREATE FUNCTION ends(r anyrange) RETURNS anyarray LANGUAGE sql AS 'SELECT ARRAY[lower(r), upper(r)]' => ok
SELECT ends(int4range(1, 4)) => {1,4}
CREATE FUNCTION lower(int) RETURNS int LANGUAGE sql RETURN $1 - 1 => ok
CREATE FUNCTION upper(text) RETURNS text LANGUAGE sql RETURN 'mine' => ok
SELECT lower(5), lower('AB'), upper('ab'), public.upper('ab') => 4|ab|AB|mine
CREATE SCHEMA util => ok
ALTER FUNCTION twice SET SCHEMA util => ok
SELECT twice(1) => error 42883
SELECT util.twice(1) => {1,1}
DROP FUNCTION IF EXISTS absent(int), kind(int) => ok
DROP PROCEDURE kind(text) => error 42809

## Stored expressions
CREATE SCHEMA util => ok
CREATE FUNCTION util.norm(t text) RETURNS text LANGUAGE sql IMMUTABLE RETURN lower(trim(t)) => ok
CREATE TABLE tag (name text DEFAULT util.norm(' X ') CHECK (util.norm(name) <> ''), key text GENERATED ALWAYS AS (util.norm(name)) STORED) => ok
CREATE UNIQUE INDEX ON tag (util.norm(name)) => ok
CREATE VIEW keys AS SELECT util.norm(name) AS k FROM tag => ok
INSERT INTO tag VALUES (DEFAULT), (' Red') => ok 2
INSERT INTO tag VALUES ('RED ') => error 23505
INSERT INTO tag VALUES (' ') => error 23514
ALTER FUNCTION util.norm RENAME TO clean => ok
INSERT INTO tag VALUES ('Blue') => ok 1
SELECT * FROM keys ORDER BY 1 => blue; red; x
SELECT pg_get_viewdef('keys') LIKE '%util.clean(name)%' => t
DROP FUNCTION util.clean => error 2BP01
DROP FUNCTION util.clean CASCADE => ok
SELECT * FROM tag ORDER BY 1 => ' Red'; Blue; x
CREATE FUNCTION fickle(text) RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN $1; END' => ok
CREATE INDEX ON tag (fickle(name)) => error 42P17

## Snapshots
CREATE TABLE t (n bigint) => ok
CREATE FUNCTION seen() RETURNS bigint LANGUAGE sql AS 'SELECT count(*) FROM t' => ok
CREATE FUNCTION seen_before() RETURNS bigint LANGUAGE sql STABLE AS 'SELECT count(*) FROM t' => ok
INSERT INTO t VALUES (0), (0), (0) => ok 3
UPDATE t SET n = seen_before() RETURNING n => 3; 3; 3
CREATE FUNCTION note(v int) RETURNS int LANGUAGE sql AS 'INSERT INTO t VALUES (v) RETURNING 10 / v' => ok
SELECT note(g), seen_before() FROM generate_series(1, 2) g => 10|3; 5|3
SELECT note(g) FROM generate_series(3, 0, -1) g => error 22012
SELECT count(*) FROM t => 5
SELECT note(g) FROM generate_series(1, 100) g LIMIT 1 => 10
SELECT count(*) FROM t => 6
SELECT count(*) FROM (SELECT note(g) FROM generate_series(1, 3) g) s => 3
SELECT count(*) FROM t => 9
TRUNCATE t => ok
INSERT INTO t SELECT seen() FROM generate_series(1, 3) RETURNING n => 0; 1; 2
SELECT note(g), seen() FROM generate_series(1, 2) g => 10|4; 5|5
CREATE FUNCTION sly() RETURNS void LANGUAGE sql STABLE AS 'DELETE FROM t' => ok
SELECT sly() => error 0A000

## Aggregates
CREATE FUNCTION glue(text, text) RETURNS text LANGUAGE sql AS $$ SELECT concat_ws(',', $1, $2) $$ => ok
CREATE AGGREGATE group_concat(text) (SFUNC = glue, STYPE = text) => ok
CREATE FUNCTION keep(anyelement, anyelement) RETURNS anyelement LANGUAGE sql STRICT AS 'SELECT $1' => ok
CREATE AGGREGATE earliest(anyelement) (SFUNC = keep, STYPE = anyelement) => ok
CREATE AGGREGATE tally(int) (SFUNC = array_append, STYPE = int[], INITCOND = '{}', FINALFUNC = cardinality) => ok
SELECT group_concat(t ORDER BY n DESC), earliest(n ORDER BY n NULLS FIRST), tally(n) FROM (VALUES (1, 'a'), (NULL, 'b'), (3, 'c')) v(n, t) => b,c,a|1|3
CREATE AGGREGATE product(numeric) (SFUNC = numeric_mul, STYPE = numeric) => ok
SELECT product(n) FROM generate_series(2, 5) n => 120
SELECT tally(1), earliest(1) WHERE false => 0|NULL
SELECT n, tally(n) OVER (ORDER BY n) FROM generate_series(1, 3) n => 1|1; 2|2; 3|3
DROP FUNCTION glue => error 2BP01
DROP AGGREGATE group_concat(text) => ok
DROP FUNCTION glue => ok

## Privileges and settings
CREATE ROLE routines_clerk => ok
CREATE TABLE secret (v text) => ok
INSERT INTO secret VALUES ('hidden') => ok 1
CREATE FUNCTION peek() RETURNS text LANGUAGE sql AS 'SELECT v FROM secret' => ok
CREATE FUNCTION lend() RETURNS text LANGUAGE sql SECURITY DEFINER SET search_path = public SET app.mode = 'x' AS $$ SELECT v || current_setting('app.mode') FROM secret $$ => ok
CREATE FUNCTION climb() RETURNS text LANGUAGE sql SECURITY DEFINER AS $$ SELECT set_config('role', 'none', false) $$ => ok
SELECT peek() => hidden
SET ROLE routines_clerk => ok
SELECT peek() => error 42501
SELECT lend(), current_setting('app.mode'), current_user => hiddenx|''|routines_clerk
SELECT climb() => error 42501
SET session_replication_role = replica => error 42501
DROP FUNCTION lend => error 42501
RESET ROLE => ok
REVOKE EXECUTE ON FUNCTION lend() FROM PUBLIC => ok
SET ROLE routines_clerk => ok
SELECT lend() => error 42501
RESET ROLE => ok
CREATE SCHEMA private => ok
CREATE FUNCTION private.key() RETURNS int SECURITY DEFINER RETURN 7 => ok
CREATE VIEW door AS SELECT private.key() => ok
GRANT SELECT ON door TO PUBLIC => ok
GRANT CREATE ON SCHEMA public TO PUBLIC => ok
SET ROLE routines_clerk => ok
SELECT * FROM door => 7
SELECT private.key() => error 42501
DO $$ DECLARE k int := private.key(); BEGIN END $$ => error 42501
CREATE VIEW mine AS SELECT private.key() => error 42501
CREATE TABLE mine (n int DEFAULT private.key()) => error 42501
CREATE TABLE mine (n int) => ok
ALTER TABLE mine ALTER n TYPE bigint USING private.key() => error 42501
DROP TABLE mine => ok
RESET ROLE => ok
DROP ROLE routines_clerk => ok
