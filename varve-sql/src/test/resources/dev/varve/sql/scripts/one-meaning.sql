# Values are kept or rejected, and never invented.

## Numbers that would change
SELECT 1e-300::float8 * 1e-300::float8 => error 22003
SELECT 1e-300::float8 / 1e300::float8 => error 22003
SELECT exp(-1000::float8) => error 22003
SELECT 1e-50::float8::real => error 22003
SELECT stddev(x) FROM (VALUES (1e308::float8), (-1e308)) v(x) => error 22003
SELECT sum(x), pg_typeof(sum(x))::text FROM (VALUES (0.5::real), (0.25::real)) v(x) => 0.75|real

## Serial columns
CREATE TABLE customers (id serial PRIMARY KEY) => ok
CREATE TABLE bills (customer serial REFERENCES customers) => ok
SELECT lastval() => error 55000
INSERT INTO customers DEFAULT VALUES => ok 1
INSERT INTO bills VALUES (NULL) => error 23502
INSERT INTO customers VALUES (2147483647) => ok 1
INSERT INTO customers DEFAULT VALUES RETURNING id => 2

## Integers beside timestamps
CREATE TABLE t (at timestamp) => ok
INSERT INTO t VALUES ('2024-01-01') => ok 1
DELETE FROM t WHERE at > 4102444800 => @varve error 22008
INSERT INTO t VALUES (1700000000000) => @varve error 22008
SELECT count(*) FROM t WHERE at > 1700000000000000 => @varve 1

## Assignments that only Varve accepts are exact
CREATE TABLE t (flag boolean, n int, exact float8[]) => ok
INSERT INTO t (flag) VALUES (5) => @varve error 22P02
INSERT INTO t (n) VALUES ('1.5'::jsonb) => @varve error 22P02
INSERT INTO t VALUES (1, '2'::jsonb, [0.1, 16777217]) RETURNING * => @varve t|2|{0.1,16777217}

## Rows and groups
SELECT b IS NULL, b::text FROM (SELECT 1 k) a LEFT JOIN (SELECT NULL::int n) b ON true => t|()
SELECT b::text FROM (SELECT 1 k) a LEFT JOIN (SELECT NULL::int n) b ON false => NULL
SELECT a, count(*) FROM (VALUES (1), (2)) v(a) GROUP BY ROLLUP (a, a) ORDER BY 1, 2 => 1|1; 1|1; 2|1; 2|1; NULL|2

## Text
SELECT length(N'a '), N'a ' = 'a', X'0F'::text, length(X'0F') => 1|t|00001111|8

## Local times around a change of offset
SET timezone = 'Europe/Berlin' => ok
CREATE TABLE t (at timestamp) => ok
INSERT INTO t VALUES ('2024-03-31 01:59'), ('2024-03-31 02:30'), ('2024-03-31 03:15'), ('2024-10-27 02:30') => ok 4
SELECT at FROM t WHERE at > timestamptz '2024-03-31 03:20+02' ORDER BY 1 => 2024-03-31 02:30:00; 2024-10-27 02:30:00
SELECT at FROM t WHERE at <= timestamptz '2024-03-31 03:20+02' ORDER BY 1 => 2024-03-31 01:59:00; 2024-03-31 03:15:00
SELECT at FROM t WHERE at IN (timestamptz '2024-03-31 03:30+02', timestamptz '2024-10-27 02:30+02') => 2024-03-31 02:30:00

## Text beside citext and char(n)
CREATE EXTENSION IF NOT EXISTS citext => ok
CREATE TABLE t (c char(3), x text, v varchar(3), ci citext) => ok
INSERT INTO t VALUES ('a', 'a ', NULL, 'Ab') => ok 1
SELECT ci = 'ab', ci = 'ab'::text, ci = 'ab'::varchar, ci IN ('ab'::text, 'z'), ci LIKE 'ab'::text FROM t => t|f|f|f|t
SELECT coalesce(ci, 'x') = 'ab', coalesce(ci, 'x'::text) = 'ab' FROM t => t|f
SELECT c = x, c = 'a ', c = 'a '::text, c = 'a '::varchar, c IN ('a '::text, 'b'), x IN (c, 'a ') FROM t => f|t|f|t|t|t
SELECT concat(coalesce(c, x), '.'), concat(coalesce(v, c), '.'), ARRAY[c, x]::text FROM t => a  .|a.|{"a  ","a "}
SELECT CASE WHEN true THEN x ELSE c END || '.', CASE WHEN true THEN x ELSE v END || '.' FROM t => a.|a .
SELECT count(*) FROM (SELECT c FROM t UNION SELECT x FROM t) s => 1
SELECT count(*) FROM (SELECT x FROM t UNION SELECT c FROM t) s => 2
PREPARE as_text(text) AS SELECT ci = $1, c = $1 FROM t => ok
PREPARE as_varchar(varchar) AS SELECT ci = $1, c = $1 FROM t => ok
PREPARE inferred AS SELECT ci = $1, c = $2 FROM t => ok
EXECUTE as_text('ab') => f|f
EXECUTE as_text('a ') => f|f
EXECUTE as_text('a') => f|t
EXECUTE as_varchar('a ') => f|t
EXECUTE inferred('ab', 'a ') => t|t

## Actions follow a key that changes but stays equal
CREATE EXTENSION IF NOT EXISTS citext => ok
CREATE TABLE users (mail citext PRIMARY KEY, rate numeric UNIQUE, note text) => ok
CREATE TABLE uses (follows citext REFERENCES users ON UPDATE CASCADE, stays citext REFERENCES users, rate numeric REFERENCES users (rate) ON UPDATE SET NULL) => ok
INSERT INTO users VALUES ('bob', 1.0) => ok 1
INSERT INTO uses VALUES ('bob', 'bob', 1.0) => ok 1
UPDATE users SET mail = 'bob', rate = 1.0, note = 'same' => ok 1
SELECT follows::text, stays::text, rate::text FROM uses => bob|bob|1.0
UPDATE users SET mail = 'Bob', rate = 1.00 => ok 1
SELECT follows::text, stays::text, rate::text FROM uses => Bob|bob|NULL

## Geometric comparisons
SELECT box '(0,0),(0.1,3)' = box '(0,0),(0.3,1)', box '(0,0),(0.1,3)' > box '(0,0),(0.3,1)', box '(0,0),(1,1)' < box '(0,0),(1,2)' => t|f|t
SELECT lseg '(0,0),(1,1)' = lseg '(0,0),(1,1.0000001)', lseg '(0,0),(1,1)' = lseg '(1,1),(2,2)', line '{0,1,2}' = line '{0,-2,-4}', line '{0,1,2}' = line '{0,1,3}' => t|f|t|f
SELECT b IN (box '(0,0),(2,1)', box '(0,0),(5,5)'), b = ANY (ARRAY[box '(0,0),(2,1)']), b IN (SELECT box '(0,0),(2,1)'), b IS DISTINCT FROM NULL::box FROM (VALUES (box '(0,0),(1,2)')) v(b) => t|t|t|t

## A view's whole row has the table's current columns
CREATE TABLE t (id int PRIMARY KEY, a int) => ok
INSERT INTO t VALUES (1, 5) => ok 1
CREATE VIEW whole AS SELECT k, to_jsonb(t) AS j FROM (VALUES (1), (2)) v(k) LEFT JOIN t ON id = k => ok
CREATE VIEW listed AS SELECT to_jsonb(t) AS j FROM (SELECT * FROM t) t => ok
ALTER TABLE t ADD b int NOT NULL DEFAULT 7 => ok
SELECT k, j::text FROM whole ORDER BY k => 1|{"a": 5, "b": 7, "id": 1}; 2|NULL
SELECT j::text FROM listed => {"a": 5, "id": 1}
ALTER TABLE t RENAME a TO z => ok
SELECT j::text FROM whole WHERE k = 1 => {"b": 7, "z": 5, "id": 1}
