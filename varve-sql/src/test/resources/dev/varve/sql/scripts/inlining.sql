## Scalar functions keep their results
CREATE TABLE t (id integer PRIMARY KEY, name varchar(10), price numeric(6,2)) => ok
INSERT INTO t VALUES (1, 'a', 1.50), (2, 'b', NULL), (3, NULL, 2.25) => ok 3
CREATE FUNCTION named(a text, b text) RETURNS boolean LANGUAGE sql AS 'SELECT a = b' => ok
CREATE FUNCTION fallback(a text, b text) RETURNS text STRICT LANGUAGE sql AS 'SELECT coalesce(a, b)' => ok
CREATE FUNCTION first_of(a integer, b text) RETURNS integer STRICT RETURN a => ok
CREATE FUNCTION rounded(a numeric) RETURNS integer IMMUTABLE RETURN a * 3 => ok
CREATE FUNCTION ratio(a numeric, b bigint) RETURNS numeric IMMUTABLE RETURN a / b => ok
CREATE FUNCTION either(a anyelement, b anyelement) RETURNS anyelement LANGUAGE sql AS 'SELECT coalesce($1, $2)' => ok
CREATE FUNCTION among(a integer, VARIADIC b integer[]) RETURNS boolean RETURN a = ANY (b) => ok
CREATE FUNCTION label(r t, suffix text DEFAULT '!') RETURNS text LANGUAGE sql AS 'SELECT r.name || label.suffix' => ok
SELECT id FROM t WHERE named(name, 'b') => 2
SELECT id FROM t WHERE NOT named(name, 'b') => 1
SELECT fallback(name, 'x'), first_of(id, name), rounded(price), ratio(price, id), either(price, 0.0), label(t) FROM t ORDER BY id => a|1|5|1.50000000000000000000|1.50|a!; b|2|NULL|NULL|0.0|b!; NULL|NULL|7|0.75000000000000000000|2.25|NULL
SELECT id FROM t WHERE among(id, 1, 3) ORDER BY rounded(-id) => 3; 1
SELECT rounded(id / 2), count(*) FROM t GROUP BY rounded(id / 2) HAVING rounded(count(*)) > 3 => 3|2
SELECT a.id, b.id FROM t a LEFT JOIN t b ON named(a.name, b.name) ORDER BY 1 => 1|1; 2|2; 3|NULL
SELECT id FROM t WHERE among((SELECT max(id) FROM t), id) => 3
CREATE FUNCTION factorial_of(n integer) RETURNS bigint LANGUAGE sql AS 'SELECT 1' => ok
CREATE OR REPLACE FUNCTION factorial_of(n integer) RETURNS bigint LANGUAGE sql AS 'SELECT CASE WHEN n < 2 THEN 1 ELSE n * factorial_of(n - 1) END' => ok
SELECT factorial_of(id + 9) FROM t ORDER BY id => 3628800; 39916800; 479001600

## An argument with effects is evaluated once
CREATE SEQUENCE s => ok
CREATE FUNCTION twice(a bigint) RETURNS bigint RETURN a + a => ok
CREATE FUNCTION both_of(a bigint) RETURNS SETOF bigint STABLE LANGUAGE sql AS 'SELECT a UNION ALL SELECT a' => ok
SELECT twice(nextval('s')) FROM generate_series(1, 2) => 2; 4
SELECT * FROM both_of(nextval('s')) => 3; 3
SELECT nextval('s') => 4

## Set-returning functions keep their results
CREATE TABLE t (id integer PRIMARY KEY, g integer, name varchar(10)) => ok
INSERT INTO t SELECT i, i % 3, 'n' || i FROM generate_series(1, 9) i => ok 9
CREATE FUNCTION of_group(n integer) RETURNS SETOF t STABLE LANGUAGE sql AS 'SELECT * FROM t WHERE g = n OR n IS NULL' => ok
CREATE FUNCTION strictly(n integer) RETURNS SETOF t STABLE STRICT LANGUAGE sql AS 'SELECT * FROM t WHERE g = n OR n IS NULL' => ok
CREATE FUNCTION top(n integer, g integer) RETURNS TABLE (a bigint, b text, c integer) STABLE LANGUAGE sql AS 'SELECT id, name, n FROM t WHERE t.g = top.g ORDER BY id DESC LIMIT n' => ok
CREATE FUNCTION totals(n integer, s text) RETURNS SETOF record STABLE LANGUAGE sql AS 'SELECT n, s, sum(n), count(*) FROM t GROUP BY g + n' => ok
CREATE FUNCTION ids() RETURNS SETOF integer STABLE LANGUAGE sql AS 'WITH w AS (SELECT id FROM of_group(1)) SELECT id FROM w UNION ALL SELECT -id FROM w' => ok
CREATE FUNCTION whole() RETURNS SETOF t STABLE LANGUAGE sql AS 'SELECT t FROM t' => ok
SELECT * FROM of_group(1) WHERE id > 1 ORDER BY id => 4|1|n4; 7|1|n7
SELECT (SELECT count(*) FROM of_group(NULL)), (SELECT count(*) FROM strictly(NULL)) => 9|0
SELECT * FROM top(2, 1) WHERE a < 7 => 4|n4|2
SELECT i, f.* FROM generate_series(0, 3) i LEFT JOIN top(i, i) f ON true ORDER BY 1, 2 => 0|NULL|NULL|NULL; 1|7|n7|1; 2|5|n5|2; 2|8|n8|2; 3|NULL|NULL|NULL
SELECT i, f.* FROM generate_series(1, 2) i, totals(i, 'x') f (a integer, b text, c bigint, d bigint) ORDER BY 1 => 1|1|x|3|3; 1|1|x|3|3; 1|1|x|3|3; 2|2|x|6|3; 2|2|x|6|3; 2|2|x|6|3
SELECT f.c, count(*) FROM t LEFT JOIN top(1, 1) f ON f.a = t.id GROUP BY 1 ORDER BY 1 => 1|1; NULL|8
SELECT x, x.x FROM ids() x WHERE x < 4 ORDER BY 1 => -7|-7; -4|-4; -1|-1; 1|1
SELECT f FROM of_group(0) f ORDER BY id => (3,0,n3); (6,0,n6); (9,0,n9)
SELECT * FROM whole() WHERE id = 2 => 2|2|n2
SELECT * FROM top(2, 0) WITH ORDINALITY => 9|n9|2|1; 6|n6|2|2
WITH t AS (SELECT 1 AS id) SELECT count(*) FROM of_group(1), t => 3
SELECT id FROM t WHERE EXISTS (SELECT FROM of_group(t.id) f WHERE f.id > 7) => 2
SELECT t.id FROM t, totals(1, 'x') f (a integer, b text, c bigint, d bigint) WHERE id = 1 FOR UPDATE => 1; 1; 1
CREATE VIEW v AS SELECT * FROM of_group(1) => ok
SELECT count(*) FROM v => 3
UPDATE v SET g = 0 => error 55000
DELETE FROM t USING of_group(2) f WHERE f.id = t.id + 1 => ok 3

## A plan follows the definition and the search path
CREATE SCHEMA other => ok
CREATE TABLE t AS SELECT 1 AS n => ok 1
CREATE TABLE other.t AS SELECT 2 AS n => ok 1
CREATE FUNCTION found() RETURNS SETOF integer STABLE LANGUAGE sql AS 'SELECT n FROM t' => ok
CREATE FUNCTION bound() RETURNS SETOF integer STABLE BEGIN ATOMIC SELECT n FROM t; END => ok
CREATE FUNCTION fixed() RETURNS SETOF integer STABLE SET search_path = other LANGUAGE sql AS 'SELECT n FROM t' => ok
CREATE FUNCTION step(a integer) RETURNS integer RETURN a + 10 => ok
CREATE VIEW v AS SELECT * FROM found() => ok
PREPARE p AS SELECT public.step(a), b, c, v.* FROM public.found() a, public.bound() b, public.fixed() c, public.v => ok
EXECUTE p => 11|1|2|1
CREATE OR REPLACE FUNCTION step(a integer) RETURNS integer RETURN a + 20 => ok
EXECUTE p => 21|1|2|1
SET search_path = other, public => ok
EXECUTE p => 22|1|2|2

## A function reads with the privileges of its caller or its definer
CREATE ROLE inlining_reader => ok
CREATE TABLE t (id integer, secret text) => ok
INSERT INTO t VALUES (1, 'x') => ok 1
CREATE FUNCTION ids() RETURNS SETOF integer STABLE LANGUAGE sql AS 'SELECT id FROM t' => ok
CREATE FUNCTION secrets() RETURNS SETOF text STABLE LANGUAGE sql AS 'SELECT secret FROM t' => ok
CREATE FUNCTION lent() RETURNS SETOF text STABLE SECURITY DEFINER LANGUAGE sql AS 'SELECT secret FROM t' => ok
CREATE FUNCTION definer() RETURNS boolean STABLE SECURITY DEFINER RETURN current_user = 'inlining_reader' => ok
CREATE FUNCTION closed(a integer) RETURNS integer RETURN a => ok
CREATE FUNCTION wrapper(a integer) RETURNS integer RETURN closed(a) => ok
CREATE FUNCTION closed_set() RETURNS SETOF integer STABLE LANGUAGE sql AS 'SELECT 1' => ok
CREATE VIEW v AS SELECT * FROM secrets() => ok
GRANT SELECT (id) ON t TO inlining_reader => ok
GRANT SELECT ON v TO inlining_reader => ok
REVOKE EXECUTE ON FUNCTION closed, closed_set FROM PUBLIC => ok
SET ROLE inlining_reader => ok
SELECT * FROM ids() => 1
SELECT * FROM secrets() => error 42501
SELECT * FROM v => error 42501
SELECT *, definer() FROM lent() => x|f
SELECT closed(id) FROM t => error 42501
SELECT wrapper(id) FROM t => error 42501
SELECT * FROM closed_set() => error 42501
RESET ROLE => ok
DROP OWNED BY inlining_reader => ok
DROP ROLE inlining_reader => ok

## A function sees the rows that its caller's policies allow, in all partitions
CREATE ROLE inlining_tenant => ok
CREATE TABLE t (id integer, owner text) PARTITION BY RANGE (id) => ok
CREATE TABLE low PARTITION OF t FOR VALUES FROM (0) TO (3) => ok
CREATE TABLE high PARTITION OF t FOR VALUES FROM (3) TO (9) => ok
INSERT INTO t VALUES (1, 'inlining_tenant'), (2, 'other'), (3, 'inlining_tenant'), (4, 'other') => ok 4
CREATE FUNCTION mine(owner text) RETURNS boolean STABLE RETURN owner = current_user => ok
CREATE FUNCTION above(id integer) RETURNS SETOF t STABLE LANGUAGE sql AS 'SELECT * FROM t WHERE id > $1' => ok
CREATE VIEW v AS SELECT * FROM above(0) => ok
ALTER TABLE t ENABLE ROW LEVEL SECURITY => ok
CREATE POLICY own ON t USING (mine(owner) AND id > 0) => ok
GRANT SELECT ON t, v TO inlining_tenant => ok
WITH s AS (SELECT * FROM above(0)) SELECT a.id, b.id FROM s a, s b WHERE a.id = 1 AND b.id = 4 => 1|4
SET ROLE inlining_tenant => ok
SELECT id FROM above(1) => 3
SELECT id FROM v WHERE 1 / (id - 2) <> 7 ORDER BY id => 1; 3
RESET ROLE => ok
DROP OWNED BY inlining_tenant => ok
DROP ROLE inlining_tenant => ok
