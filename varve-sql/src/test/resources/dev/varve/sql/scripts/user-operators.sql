# Users' operators, casts and text search configurations.

## Operators
CREATE FUNCTION near(int, text) RETURNS boolean IMMUTABLE RETURN $1::text = $2
CREATE OPERATOR === (LEFTARG = int, RIGHTARG = text, FUNCTION = near)
CREATE OPERATOR === (LEFTARG = int, RIGHTARG = text, FUNCTION = near)
CREATE OPERATOR = (LEFTARG = int, RIGHTARG = text, PROCEDURE = near)
CREATE OPERATOR @@ (RIGHTARG = int, FUNCTION = abs)
CREATE OPERATOR ==> (LEFTARG = int, RIGHTARG = int, FUNCTION = missing)
SELECT 1 === '1', 1 === '2', NULL::int === '1', 1 OPERATOR(public.===) '1', @@ -3, 1 = '01'
SELECT 1 === ANY (ARRAY['2', '1']), 1 = '01'::text, 1 IN (SELECT '1'::text), 1 IN ('2'::text, '1'::text)
SELECT true === 1
CREATE TABLE t (n int, s text, CHECK (n === s))
CREATE VIEW v AS SELECT n FROM t WHERE n === '7'
INSERT INTO t VALUES (7, '7')
INSERT INTO t VALUES (7, '8')
TABLE v
COMMENT ON OPERATOR === (int, text) IS 'as text'
SELECT oprkind, oprleft::regtype, oprresult::regtype, oprcode, obj_description(oid, 'pg_operator') FROM pg_operator WHERE oprname = '==='
DROP FUNCTION near
DROP OPERATOR === (int, text)
DROP OPERATOR @@ (NONE, int)
DROP OPERATOR @@ (NONE, int)

## An operator's schema and dependents
CREATE SCHEMA s
CREATE FUNCTION s.twice(int, int) RETURNS int IMMUTABLE RETURN 2 * ($1 + $2)
CREATE OPERATOR s.#+# (LEFTARG = int, RIGHTARG = int, FUNCTION = s.twice)
SELECT 1 #+# 2
CREATE VIEW v AS SELECT 1 OPERATOR(s.#+#) 2 AS n
ALTER SCHEMA s RENAME TO r
TABLE v
SET search_path = r, public
SELECT 1 #+# 2 * 3
DROP FUNCTION twice CASCADE
TABLE v

## Casts
CREATE TYPE pair AS (a int, b int)
CREATE FUNCTION total(pair) RETURNS int IMMUTABLE RETURN ($1).a + ($1).b
CREATE CAST (pair AS int) WITH FUNCTION total(pair) AS ASSIGNMENT
CREATE CAST (pair AS int) WITH FUNCTION total(pair)
CREATE CAST (pair AS date) WITH FUNCTION total(pair)
CREATE CAST (varchar AS jsonb) WITH INOUT AS IMPLICIT
CREATE TABLE t (n int, doc jsonb)
INSERT INTO t VALUES ((1, 2)::pair, '{"a": 1}'::varchar) RETURNING *
SELECT (3, 4)::pair::int, jsonb_typeof('[]'::varchar)
SELECT abs((3, 4)::pair)
SELECT castcontext, castmethod FROM pg_cast WHERE castsource = 'pair'::regtype
CREATE VIEW v AS SELECT (n, n)::pair::int AS n FROM t
TABLE v
DROP FUNCTION total
DROP CAST (varchar AS jsonb)
DROP CAST (varchar AS jsonb)

## Text search configurations
CREATE EXTENSION unaccent
CREATE TEXT SEARCH CONFIGURATION plain (COPY = french)
CREATE TEXT SEARCH CONFIGURATION plain (COPY = simple)
CREATE TEXT SEARCH CONFIGURATION other (COPY = missing)
ALTER TEXT SEARCH CONFIGURATION plain ALTER MAPPING FOR hword, hword_part, word WITH unaccent, french_stem
ALTER TEXT SEARCH CONFIGURATION plain DROP MAPPING FOR uint
ALTER TEXT SEARCH CONFIGURATION plain ADD MAPPING FOR nonsense WITH simple
SELECT to_tsvector('plain', 'Les 3 forêts gelées'), plainto_tsquery('plain', 'forêt'), 'plain'::regconfig
CREATE TABLE t (body text, words tsvector GENERATED ALWAYS AS (to_tsvector('plain', body)) STORED)
CREATE INDEX ON t USING gin (to_tsvector('plain', body))
INSERT INTO t VALUES ('Les forêts') RETURNING words
SELECT count(*) FROM t WHERE to_tsvector('plain', body) @@ to_tsquery('plain', 'foret')
DROP TEXT SEARCH CONFIGURATION plain
ALTER TEXT SEARCH CONFIGURATION plain RENAME TO bare
INSERT INTO t VALUES ('Les mélèzes') RETURNING words
SET default_text_search_config = 'public.bare'
SELECT to_tsvector('forêts')
