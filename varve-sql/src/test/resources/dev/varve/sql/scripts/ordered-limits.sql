# Limits over sorts, groupings and windows whose input comes in the order of an index.

## Sorts, groupings and windows
CREATE TABLE t (id integer PRIMARY KEY, k integer, x integer) => ok
INSERT INTO t SELECT i, nullif(i / 3, 7), i * 7 % 5 FROM generate_series(1, 1500) i => ok 1500
CREATE INDEX ON t (k) => ok
SELECT id FROM t ORDER BY k, x DESC, id LIMIT 7 => 2; 1; 4; 3; 5; 7; 6
SELECT id FROM t ORDER BY k DESC, x, id LIMIT 5 OFFSET 2 => 22; 1500; 1498; 1499; 1497
SELECT id FROM t ORDER BY k NULLS FIRST, x, id LIMIT 5 => 23; 21; 22; 1; 2
SELECT id FROM t WHERE k = 9 ORDER BY k, x LIMIT 2 => 28; 29
SELECT id FROM t WHERE k > 498 ORDER BY k, x LIMIT 9 => 1498; 1499; 1497; 1500
SELECT id FROM t ORDER BY k, x LIMIT 0 => (no rows)
SELECT k, count(*), sum(x), string_agg(id::text, ',' ORDER BY x) FROM t GROUP BY k ORDER BY k DESC LIMIT 3 => NULL|3|7|23,21,22; 500|1|0|1500; 499|3|8|1498,1499,1497
SELECT k, count(DISTINCT x / 3) FROM t GROUP BY k HAVING sum(x) > 7 ORDER BY k LIMIT 3 => 4|2; 9|2; 14|2
SELECT k, sum(x) FROM t GROUP BY k HAVING min(id) > 1490 ORDER BY k LIMIT 9 => 497|7; 498|5; 499|8; 500|0
SELECT k, x / 3, count(*) FROM t GROUP BY 1, 2 ORDER BY 1, 3 DESC, 2 LIMIT 5 => 0|0|1; 0|1|1; 1|0|2; 1|1|1; 2|0|2
SELECT count(*), min(n) > 0 FROM (SELECT k, count(*) n FROM t GROUP BY k LIMIT 4) s => 4|t
SELECT EXISTS (SELECT FROM t GROUP BY k HAVING count(*) > 3) => f
SELECT k, count(*) FROM t GROUP BY ROLLUP (k) ORDER BY k DESC, 2 LIMIT 3 => NULL|3; NULL|1500; 500|1
SELECT DISTINCT k FROM t ORDER BY k DESC LIMIT 3 => NULL; 500; 499
SELECT DISTINCT ON (k) k, id FROM t ORDER BY k DESC, x DESC LIMIT 3 => NULL|22; 500|1500; 499|1497
SELECT a.id, a.x, count(b.id) FROM t a LEFT JOIN t b ON b.k = a.id GROUP BY a.id ORDER BY a.id LIMIT 3 OFFSET 5 => 6|2|3; 7|4|0; 8|1|3
SELECT id, sum(x) OVER (ORDER BY k), lead(id, 40) OVER (ORDER BY id) FROM t ORDER BY k, id LIMIT 4 => 1|6|41; 2|6|42; 3|10|43; 4|10|44
SELECT id, count(*) OVER (), ntile(500) OVER (ORDER BY id) FROM t ORDER BY id LIMIT 4 => 1|1500|1; 2|1500|1; 3|1500|1; 4|1500|2
SELECT id, sum(x) OVER (ORDER BY id ROWS BETWEEN CURRENT ROW AND UNBOUNDED FOLLOWING) FROM t ORDER BY id LIMIT 2 => 1|3000; 2|2998
SELECT id, row_number() OVER (ORDER BY id DESC) FROM t ORDER BY id LIMIT 2 => 1|1500; 2|1499
SELECT id, rank() OVER (PARTITION BY k ORDER BY x) FROM t ORDER BY k DESC, x LIMIT 5 => 23|1; 21|2; 22|3; 1500|1; 1498|1
SELECT k FROM t ORDER BY k FETCH FIRST 3 ROWS WITH TIES => 0; 0; 1; 1; 1
SELECT k FROM t ORDER BY k DESC OFFSET 2 FETCH FIRST 3 ROWS WITH TIES => NULL; 500; 499; 499; 499
SELECT k FROM t ORDER BY k, x / 9 FETCH FIRST 1 ROW WITH TIES => 0; 0
SELECT k FROM t ORDER BY k FETCH FIRST 0 ROWS WITH TIES => (no rows)
PREPARE page(integer) AS SELECT id, n FROM (SELECT id, row_number() OVER (ORDER BY id) n FROM t) s WHERE n <= $1 AND id % 2 = 0 ORDER BY id DESC => ok
EXECUTE page(5) => 4|4; 2|2
EXECUTE page(-1) => (no rows)
EXECUTE page(NULL) => (no rows)
SELECT (SELECT sum(c) FROM (SELECT count(*) c FROM t WHERE k >= g GROUP BY k ORDER BY k LIMIT 2) s) FROM generate_series(0, 2) g ORDER BY g => 5; 6; 6
CREATE SEQUENCE s => ok
SELECT k, count(nextval('s')) FROM t GROUP BY k ORDER BY k LIMIT 1 => 0|2
SELECT k, 1 / (sum(x) - 100) FROM t GROUP BY k ORDER BY k LIMIT 1 => 0|0
SELECT k, sum(1 / (id - 2)) FROM t GROUP BY k ORDER BY k LIMIT 1 => error 22012

## Keys that are equal and look different
CREATE EXTENSION citext => ok
CREATE TABLE t (id integer PRIMARY KEY, n numeric, c citext, f float8, i interval) => ok
INSERT INTO t SELECT i, round(i / 3, i % 3), CASE i % 2 WHEN 0 THEN 'k' ELSE 'K' END || 1000 + i / 3, i / 3 * (i % 2 * 2 - 1)::float8 ^ (i < 3)::integer, CASE i % 2 WHEN 0 THEN i / 3 * interval '1 day' ELSE i / 3 * interval '24 hours' END FROM generate_series(1, 1500) i => ok 1500
CREATE INDEX ON t (n) => ok
CREATE INDEX ON t (c) => ok
CREATE INDEX ON t (f) => ok
CREATE INDEX ON t (i) => ok
SELECT id FROM t ORDER BY n, id DESC LIMIT 4 => 2; 1; 5; 4
SELECT id FROM t ORDER BY c, id DESC LIMIT 4 => 2; 1; 5; 4
SELECT id FROM t ORDER BY f, id DESC LIMIT 1 => 2
SELECT id FROM t ORDER BY i, id DESC LIMIT 4 => 2; 1; 5; 4
SELECT count(*), min(id) FROM t GROUP BY n ORDER BY n LIMIT 3 => 2|1; 3|3; 3|6
SELECT count(*), min(id) FROM t GROUP BY c ORDER BY c DESC LIMIT 3 => 1|1500; 3|1497; 3|1494
SELECT count(*), min(id) FROM t GROUP BY f ORDER BY f LIMIT 1 => 2|1
SELECT count(*), min(id) FROM t GROUP BY i ORDER BY i LIMIT 3 => 2|1; 3|3; 3|6
SELECT DISTINCT ON (c) c FROM t ORDER BY c, id DESC LIMIT 3 => k1000; K1001; k1002
SELECT sum(id) FROM (SELECT id FROM t ORDER BY n FETCH FIRST 3 ROWS WITH TIES) s => 15
