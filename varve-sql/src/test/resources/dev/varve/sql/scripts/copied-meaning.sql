## Log positions are numbers
SELECT '0/F000000'::pg_lsn >= '0/10000000', 'a/0b'::pg_lsn = 'A/B', '1/00000001'::pg_lsn, 'FFFFFFFF/0'::pg_lsn > '1/0' => f|t|1/1|t
CREATE TABLE mark (at pg_lsn PRIMARY KEY, seen pg_lsn[]) => ok
INSERT INTO mark VALUES ('0/F', '{0/F}'), ('0/10', '{0/10}'), ('80000000/0', NULL), ('9/0', '{}') => ok 4
INSERT INTO mark VALUES ('0/0f') => error 23505
SELECT at FROM mark WHERE at > '0/F' ORDER BY at => 0/10; 9/0; 80000000/0
SELECT seen FROM mark ORDER BY seen => {}; {0/F}; {0/10}; NULL
SELECT min(at), max(at), greatest(min(at), '0/11') FROM mark => 0/F|80000000/0|0/11
SELECT at + 16, at - 1, at - '0/1' FROM mark WHERE at = '9/0' => 9/10|8/FFFFFFFF|38654705663
SELECT '0/1'::pg_lsn - 2 => error 22023
SELECT '0/'::pg_lsn => error 22P02
SELECT '123456789/0'::pg_lsn => error 22P02
SELECT '-1/0'::pg_lsn => error 22P02

## A routine has the collation of its arguments
CREATE COLLATION nocase (provider = icu, locale = 'und-u-ks-level2', deterministic = false) => ok
CREATE TABLE tag (label text COLLATE nocase, plain text) => ok
INSERT INTO tag VALUES ('Red', 'Red') => ok 1
CREATE FUNCTION same(a text, b varchar) RETURNS boolean LANGUAGE sql IMMUTABLE AS 'SELECT a = b' => ok
CREATE FUNCTION via_locals(a text) RETURNS boolean LANGUAGE plpgsql AS 'DECLARE x text := a; y text := upper(a); BEGIN RETURN x = y; END' => ok
CREATE FUNCTION echo(a text) RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN a; END' => ok
CREATE FUNCTION among(a text, VARIADIC b text[]) RETURNS boolean LANGUAGE sql AS 'SELECT 1; SELECT a = ANY (b)' => ok
CREATE FUNCTION spellings(a text) RETURNS SETOF text LANGUAGE sql STABLE AS 'SELECT a UNION SELECT upper(a)' => ok
CREATE FUNCTION pair(a text, OUT x text, OUT n int) LANGUAGE sql AS 'SELECT ''k'', length(a)' => ok
CREATE FUNCTION fixed(a text) RETURNS text LANGUAGE sql AS 'SELECT 1; SELECT 7::text' => ok
CREATE FUNCTION parsed(a text) RETURNS boolean RETURN a = 'red' => ok
CREATE AGGREGATE joined(text) (sfunc = textcat, stype = text) => ok
SELECT same(label, 'red'), same('red', label), same(plain, 'red'), same(plain COLLATE nocase, 'red'), same(label COLLATE "C", 'red') FROM tag => t|t|f|t|f
SELECT via_locals(label), via_locals(plain), echo(label) = 'RED', echo(plain) = 'RED' FROM tag => t|f|t|f
SELECT among(label, 'x', 'red'), among(plain, 'x', 'red'), pair(label), fixed(label), parsed(label) FROM tag => t|f|(k,3)|7|f
SELECT count(*) FROM tag, spellings(label) => 1
SELECT joined(label) = 'RED' FROM tag => t
CREATE INDEX ON tag (plain) WHERE same(label, 'red') => ok
SELECT plain FROM tag WHERE same(label, 'red') AND plain = 'Red' => Red

## CASE guards the computed column of a view in RETURNING
CREATE TABLE part (id int PRIMARY KEY, n int) => ok
CREATE VIEW share AS SELECT id, n, 12 / n AS each, 1 AS one FROM part => ok
INSERT INTO share VALUES (1, 0) RETURNING CASE WHEN n <> 0 THEN (SELECT each) END, old.one, new.one => NULL|NULL|1
INSERT INTO share VALUES (2, 0) RETURNING (SELECT CASE WHEN n <> 0 THEN each END) => NULL
UPDATE share SET n = 3 WHERE id = 1 RETURNING CASE WHEN old.n <> 0 THEN old.each END, new.each => NULL|4
UPDATE share SET n = 0 WHERE id = 1 RETURNING (SELECT old.each), CASE WHEN new.n <> 0 THEN (SELECT new.each) END => 4|NULL
INSERT INTO share VALUES (1, 4) ON CONFLICT (id) DO UPDATE SET n = excluded.n RETURNING new.each => 3
DELETE FROM share WHERE id = 2 RETURNING old.each => error 22012
DELETE FROM share WHERE id = 2 RETURNING new.each, CASE WHEN n <> 0 THEN old.each END => NULL|NULL

## A string that is read as a relation follows that relation
CREATE TABLE zone (id int) => ok
CREATE TABLE audit (subject regclass DEFAULT 'zone' CHECK (subject = coalesce(NULL::regclass, 'zone'))) => ok
CREATE VIEW about_zones AS SELECT subject FROM audit WHERE subject = 'zone'::regclass OR coalesce(subject, 'zone') IS NULL => ok
ALTER TABLE zone RENAME TO zones => ok
INSERT INTO audit DEFAULT VALUES => ok 1
TABLE about_zones => zones
DROP TABLE zones => error 2BP01

## A table's expressions name the table itself
CREATE TABLE origin (source regclass DEFAULT 'origin' CHECK (source = 'origin'::regclass), other regclass CHECK (other = coalesce(other, 'origin'))) => ok
INSERT INTO origin DEFAULT VALUES RETURNING source => origin
INSERT INTO origin VALUES ('pg_class') => error 23514
CREATE TABLE brief (source regclass DEFAULT 'brief') => ok
ALTER TABLE brief RENAME TO briefer => ok
INSERT INTO briefer DEFAULT VALUES RETURNING source => briefer
DROP TABLE briefer => ok
CREATE TABLE lost (source regclass DEFAULT 'nowhere') => error 42P01
CREATE TABLE lost (source regclass CHECK (source = 'nowhere'::regclass)) => error 42P01
SELECT to_regclass('lost') => NULL

## Names in defaults are written so that any search path finds them
CREATE TABLE zoo (id int) => ok
CREATE FUNCTION zero(int) RETURNS int LANGUAGE sql RETURN 0 => ok
CREATE TABLE hook (short regproc DEFAULT 'zero', long regprocedure DEFAULT 'zero(int)') => ok
CREATE FUNCTION about(subject regclass DEFAULT 'zoo') RETURNS text LANGUAGE sql RETURN subject::text => ok
SET search_path = '' => ok
SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 'public.hook'::regclass ORDER BY adnum => 'public.zero'::regproc; 'public.zero(integer)'::regprocedure
SELECT pg_get_function_arguments('public.about'::regproc), public.about() => subject regclass DEFAULT 'public.zoo'::regclass|public.zoo
RESET search_path => ok

## A child's own generation expression
CREATE TABLE shape (id int, sides int GENERATED ALWAYS AS (0) STORED) => ok
CREATE TABLE square (sides int GENERATED ALWAYS AS (4) STORED) INHERITS (shape) => ok
INSERT INTO square VALUES (1) RETURNING sides => 4
# Not under SAVEPOINTS: the version follows the committed definitions.
SELECT current_setting('server_version_num')::int >= 160000 => t

## Options that need a later version
CREATE ROLE meaning_group => ok
CREATE ROLE meaning_member => ok
GRANT meaning_group TO meaning_member WITH INHERIT FALSE => ok
# Not under SAVEPOINTS: the version follows the committed definitions.
SELECT current_setting('server_version_num')::int >= 160000 => t
CREATE TABLE kept (id int) => ok
GRANT MAINTAIN ON kept TO meaning_group => ok
# Not under SAVEPOINTS: the version follows the committed definitions.
SELECT current_setting('server_version_num')::int >= 170000 => t
CREATE PUBLICATION meaning WITH (publish_generated_columns = stored) => ok
# Not under SAVEPOINTS: the version follows the committed definitions.
SELECT current_setting('server_version_num')::int >= 180000 => t
