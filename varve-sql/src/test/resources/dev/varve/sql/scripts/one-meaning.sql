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
