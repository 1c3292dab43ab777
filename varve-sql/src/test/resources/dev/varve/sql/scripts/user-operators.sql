# Users' operators, casts and text search configurations.

## Operators
CREATE FUNCTION near(int, text) RETURNS boolean IMMUTABLE RETURN $1::text = $2 => ok
CREATE OPERATOR === (LEFTARG = int, RIGHTARG = text, FUNCTION = near) => ok
CREATE OPERATOR === (LEFTARG = int, RIGHTARG = text, FUNCTION = near) => error 42723
CREATE OPERATOR = (LEFTARG = int, RIGHTARG = text, PROCEDURE = near) => ok
CREATE OPERATOR @@ (RIGHTARG = int, FUNCTION = abs) => ok
CREATE OPERATOR ==> (LEFTARG = int, RIGHTARG = int, FUNCTION = missing) => error 42883
SELECT 1 === '1', 1 === '2', NULL::int === '1', 1 OPERATOR(public.===) '1', @@ -3, 1 = '01' => t|f|NULL|t|3|t
SELECT 1 === ANY (ARRAY['2', '1']), 1 = '01'::text, 1 IN (SELECT '1'::text), 1 IN ('2'::text, '1'::text) => t|f|t|t
SELECT true === 1 => error 42883
CREATE TABLE t (n int, s text, CHECK (n === s)) => ok
CREATE VIEW v AS SELECT n FROM t WHERE n === '7' => ok
INSERT INTO t VALUES (7, '7') => ok 1
INSERT INTO t VALUES (7, '8') => error 23514
TABLE v => 7
COMMENT ON OPERATOR === (int, text) IS 'as text' => ok
SELECT oprkind, oprleft::regtype, oprresult::regtype, oprcode, obj_description(oid, 'pg_operator') FROM pg_operator WHERE oprname = '===' => b|integer|boolean|near|as text
DROP FUNCTION near => error 2BP01
DROP OPERATOR === (int, text) => error 2BP01
DROP OPERATOR @@ (NONE, int) => ok
DROP OPERATOR @@ (NONE, int) => error 42883

## An operator's schema and dependents
CREATE SCHEMA s => ok
CREATE FUNCTION s.twice(int, int) RETURNS int IMMUTABLE RETURN 2 * ($1 + $2) => ok
CREATE OPERATOR s.#+# (LEFTARG = int, RIGHTARG = int, FUNCTION = s.twice) => ok
SELECT 1 #+# 2 => error 42883
CREATE VIEW v AS SELECT 1 OPERATOR(s.#+#) 2 AS n => ok
ALTER SCHEMA s RENAME TO r => ok
TABLE v => 6
SET search_path = r, public => ok
SELECT 1 #+# 2 * 3 => 14
DROP FUNCTION twice CASCADE => ok
TABLE v => error 42P01

## Casts
CREATE TYPE pair AS (a int, b int) => ok
CREATE FUNCTION total(pair) RETURNS int IMMUTABLE RETURN ($1).a + ($1).b => ok
CREATE CAST (pair AS int) WITH FUNCTION total(pair) AS ASSIGNMENT => ok
CREATE CAST (pair AS int) WITH FUNCTION total(pair) => error 42710
CREATE CAST (pair AS date) WITH FUNCTION total(pair) => error 42P17
CREATE CAST (varchar AS jsonb) WITH INOUT AS IMPLICIT => ok
CREATE TABLE t (n int, doc jsonb) => ok
INSERT INTO t VALUES ((1, 2)::pair, '{"a": 1}'::varchar) RETURNING * => 3|{"a": 1}
SELECT (3, 4)::pair::int, jsonb_typeof('[]'::varchar) => 7|array
SELECT abs((3, 4)::pair) => error 42883
SELECT castcontext, castmethod FROM pg_cast WHERE castsource = 'pair'::regtype => a|f
CREATE VIEW v AS SELECT n, (n, n)::pair::int AS total FROM t => ok
TABLE v => 3|6
DROP FUNCTION total => error 2BP01
DROP CAST (varchar AS jsonb) => ok
DROP CAST (varchar AS jsonb) => error 42704

## Text search configurations
CREATE EXTENSION unaccent => ok
CREATE TEXT SEARCH CONFIGURATION plain (COPY = simple) => ok
CREATE TEXT SEARCH CONFIGURATION plain (COPY = simple) => error 23505
CREATE TEXT SEARCH CONFIGURATION other (COPY = missing) => error 42704
ALTER TEXT SEARCH CONFIGURATION plain ALTER MAPPING FOR hword, hword_part, word WITH unaccent, simple => ok
ALTER TEXT SEARCH CONFIGURATION plain DROP MAPPING FOR uint => ok
ALTER TEXT SEARCH CONFIGURATION plain ADD MAPPING FOR nonsense WITH simple => error 22023
SELECT to_tsvector('plain', 'Les 3 forêts gelées'), plainto_tsquery('plain', 'forêt'), 'plain'::regconfig => 'forets':2 'gelees':3 'les':1|'foret'|plain
CREATE TABLE t (body text, words tsvector GENERATED ALWAYS AS (to_tsvector('plain', body)) STORED) => ok
CREATE INDEX ON t USING gin (to_tsvector('plain', body)) => ok
INSERT INTO t VALUES ('Les forêts') RETURNING words => 'forets':2 'les':1
SELECT count(*) FROM t WHERE to_tsvector('plain', body) @@ to_tsquery('plain', 'forets') => 1
DROP TEXT SEARCH CONFIGURATION plain => error 2BP01
ALTER TEXT SEARCH CONFIGURATION plain RENAME TO bare => ok
INSERT INTO t VALUES ('Les mélèzes') RETURNING words => 'les':1 'melezes':2
SET default_text_search_config = 'public.bare' => ok
SELECT to_tsvector('forêts') => 'forets':1
