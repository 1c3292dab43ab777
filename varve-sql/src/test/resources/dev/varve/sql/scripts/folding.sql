# Conditions with branches that constants or parameters decide.

## Optional filters
CREATE TABLE t (id integer PRIMARY KEY, k integer, name varchar(9), n numeric, f float8, d date) => ok
INSERT INTO t VALUES (1, 1, 'a', 1.0, 'NaN', '2024-01-01'), (2, 1, 'b', 1.00, 0, NULL), (3, 2, NULL, 2, '-0', '2024-03-01'), (4, NULL, 'a', NULL, NULL, '2024-02-01'), (5, 0, '', 0, 1, NULL) => ok 5
CREATE INDEX ON t (k) => ok
CREATE INDEX ON t (name) => ok
CREATE INDEX ON t (n) => ok
PREPARE a(integer, text) AS SELECT id FROM t WHERE ($1 IS NULL OR k = $1) AND (name = $2 OR $2 IS NULL) ORDER BY id => ok
EXECUTE a(1, NULL) => 1; 2
EXECUTE a(NULL, NULL) => 1; 2; 3; 4; 5
EXECUTE a(2, NULL) => 3
EXECUTE a(NULL, 'a') => 1; 4
EXECUTE a(1, 'b') => 2
EXECUTE a(NULL, NULL) => 1; 2; 3; 4; 5
PREPARE b(bigint, bigint) AS SELECT id FROM t WHERE k = coalesce($1, $2, k) ORDER BY id => ok
EXECUTE b(NULL, NULL) => 1; 2; 3; 5
EXECUTE b(NULL, 2) => 3
EXECUTE b(1, 2) => 1; 2
EXECUTE b(5000000000, NULL) => (no rows)
PREPARE c(numeric, float8, text, date) AS SELECT id, n FROM t WHERE n = coalesce($1, n) AND f >= coalesce($2, f) AND name = coalesce(nullif($3, ''), name) AND ($4 IS NULL OR d < $4 + 1) ORDER BY id => ok
EXECUTE c(NULL, NULL, NULL, NULL) => 1|1.0; 2|1.00; 5|0
EXECUTE c(1.000, NULL, '', NULL) => 1|1.0; 2|1.00
EXECUTE c(NULL, 0.5, NULL, NULL) => 1|1.0; 5|0
EXECUTE c(NULL, NULL, 'a', '2024-01-01') => 1|1.0
PREPARE d(integer) AS SELECT id FROM t WHERE k IS NOT DISTINCT FROM $1 ORDER BY id => ok
EXECUTE d(1) => 1; 2
EXECUTE d(NULL) => 4
PREPARE e(integer) AS SELECT id FROM t WHERE k IS DISTINCT FROM $1 ORDER BY id => ok
EXECUTE e(1) => 3; 4; 5
EXECUTE e(NULL) => 1; 2; 3; 5
PREPARE f(text, integer) AS SELECT id FROM t WHERE CASE $1 WHEN 'id' THEN id = $2 WHEN 'k' THEN k = $2 WHEN 'all' THEN true END ORDER BY id => ok
EXECUTE f('id', 1) => 1
EXECUTE f('k', 1) => 1; 2
EXECUTE f('all', NULL) => 1; 2; 3; 4; 5
EXECUTE f('other', 1) => (no rows)
EXECUTE f(NULL, 1) => (no rows)
PREPARE g(integer[]) AS SELECT id FROM t WHERE cardinality($1) = 0 OR k = ANY ($1) ORDER BY id => ok
EXECUTE g('{}') => 1; 2; 3; 4; 5
EXECUTE g('{2,0}') => 3; 5
EXECUTE g(NULL) => (no rows)

## A null test is not false below NOT
CREATE TABLE t (id integer PRIMARY KEY, k integer) => ok
INSERT INTO t VALUES (1, 1), (2, 2), (3, NULL) => ok 3
PREPARE a(boolean) AS SELECT id FROM t WHERE NOT ($1 OR k = 1) ORDER BY id => ok
EXECUTE a(NULL) => (no rows)
EXECUTE a(false) => 2
EXECUTE a(true) => (no rows)
PREPARE b(boolean) AS SELECT id FROM t WHERE ($1 OR k = 1) IS NULL ORDER BY id => ok
EXECUTE b(NULL) => 2; 3
EXECUTE b(false) => 3
PREPARE c(boolean) AS SELECT id FROM t WHERE NOT CASE WHEN $1 THEN k = 1 OR NULL ELSE k = k END ORDER BY id => ok
EXECUTE c(true) => (no rows)
EXECUTE c(NULL) => (no rows)
PREPARE d(integer) AS SELECT id FROM t WHERE (k = coalesce($1, k)) IS NOT TRUE ORDER BY id => ok
EXECUTE d(NULL) => 3
EXECUTE d(2) => 1; 3
PREPARE e(boolean) AS SELECT id FROM t WHERE CASE WHEN k = 1 THEN false WHEN $1 THEN true ELSE k IS NULL END ORDER BY id => ok
EXECUTE e(true) => 2; 3
EXECUTE e(false) => 3
SELECT id FROM t WHERE 1 = 0 OR k = 2 OR NULL => 2
SELECT id FROM t WHERE (1 = 1 OR k = 2) AND (2 < 1 AND k = 1 OR id > 1) ORDER BY id => 2; 3
SELECT id FROM t WHERE k = CASE WHEN 'a' < 'b' THEN 2 ELSE id END => 2

## Errors and effects
CREATE TABLE t (id integer PRIMARY KEY, k integer) => ok
INSERT INTO t VALUES (1, 1), (2, 0), (3, NULL) => ok 3
CREATE INDEX ON t (k) => ok
PREPARE a(text) AS SELECT id FROM t WHERE CASE WHEN $1 = '' THEN true WHEN $1::integer < 0 THEN k IS NULL ELSE k = $1::integer END ORDER BY id => ok
EXECUTE a('') => 1; 2; 3
EXECUTE a('-1') => 3
EXECUTE a('0') => 2
EXECUTE a('x') => error 22P02
EXECUTE a('1') => 1
PREPARE b(integer) AS SELECT id FROM t WHERE $1 = 0 OR 6 / $1 = 3 OR k = 1 ORDER BY id => ok
EXECUTE b(0) => 1; 2; 3
EXECUTE b(2) => 1; 2; 3
EXECUTE b(3) => 1
PREPARE c(boolean) AS SELECT id FROM t WHERE $1 OR (k <> 0 AND 1 / k = 1) ORDER BY id => ok
EXECUTE c(false) => 1
PREPARE d(boolean) AS SELECT id FROM t WHERE 1 / k = 1 OR $1 ORDER BY id => ok
EXECUTE d(false) => error 22012
CREATE SEQUENCE s => ok
PREPARE e(integer) AS SELECT count(*) FROM t WHERE nextval('s') > $1 OR k = 7 => ok
EXECUTE e(1) => 2
SELECT nextval('s') => 4
SET app.k = '' => ok
PREPARE f AS SELECT id FROM t WHERE current_setting('app.k') = '' OR k::text = current_setting('app.k') ORDER BY id => ok
EXECUTE f => 1; 2; 3
SET app.k = '1' => ok
EXECUTE f => 1
PREPARE g AS SELECT id FROM t WHERE extract(hour FROM timestamptz '2024-01-01 00:00+00') = 0 OR k = 1 ORDER BY id => ok
EXECUTE g => 1; 2; 3
SET timezone = 'Asia/Tokyo' => ok
EXECUTE g => 1

## Joins, subqueries, changes and routines
CREATE TABLE t (id integer PRIMARY KEY, k integer) => ok
INSERT INTO t VALUES (1, 2), (2, 3), (3, NULL) => ok 3
PREPARE a(boolean) AS SELECT x.id, y.id FROM t x LEFT JOIN t y ON CASE WHEN $1 THEN y.id = x.k ELSE y.k = x.id END ORDER BY 1, 2 => ok
EXECUTE a(true) => 1|2; 2|3; 3|NULL
EXECUTE a(false) => 1|NULL; 2|1; 3|2
PREPARE b(integer) AS SELECT count(*), count(y.id) FROM t x LEFT JOIN t y ON y.id = x.k WHERE $1 IS NULL OR y.k = $1 => ok
EXECUTE b(NULL) => 3|2
EXECUTE b(3) => 1|1
PREPARE c(integer) AS SELECT id FROM t x WHERE $1 IS NULL OR EXISTS (SELECT FROM t y WHERE y.id = x.k AND ($1 = 0 OR y.k = $1)) ORDER BY id => ok
EXECUTE c(NULL) => 1; 2; 3
EXECUTE c(0) => 1; 2
EXECUTE c(3) => 1
PREPARE d(integer) AS SELECT count(*) FROM t HAVING $1 IS NULL OR count(*) = $1 => ok
EXECUTE d(NULL) => 3
EXECUTE d(2) => (no rows)
PREPARE e(integer) AS UPDATE t SET k = k + 1 WHERE $1 IS NULL OR id = $1 => ok
EXECUTE e(1) => ok 1
EXECUTE e(NULL) => ok 3
CREATE FUNCTION total(wanted integer) RETURNS bigint LANGUAGE plpgsql AS $$ DECLARE r record; BEGIN SELECT wanted AS id INTO r; SELECT sum(k) AS s INTO r FROM t WHERE r.id IS NULL OR id = r.id; RETURN r.s; END $$ => ok
SELECT total(1), total(NULL), total(2), total(9) => 4|8|4|NULL
