# The optimizer may move a condition only if it keeps equal keys together, and may evaluate an
# expression that can fail only for rows that the query asks about.

## Keys that ignore case
CREATE COLLATION folded (provider = icu, locale = 'und-u-ks-level2', deterministic = false) => ok
CREATE EXTENSION citext => ok
CREATE TABLE t (s text COLLATE folded, c citext, n int) => ok
INSERT INTO t VALUES ('bo', 'bo', 1), ('Bo', 'Bo', 2), ('BO', 'BO', 4), ('cy', 'cy', 8) => ok 4
SELECT n, r FROM (SELECT s, n, rank() OVER (PARTITION BY s ORDER BY n) r FROM t) q WHERE s COLLATE "C" = 'BO' => 4|3
SELECT n, r FROM (SELECT s, n, rank() OVER (PARTITION BY s ORDER BY n) r FROM t) q WHERE s = 'BO' ORDER BY 1 => 1|1; 2|2; 4|3
SELECT n, total FROM (SELECT s, n, sum(n) OVER (PARTITION BY s) total FROM t) q WHERE ascii(s) = 66 ORDER BY 1 => 2|7; 4|7
SELECT n, total FROM (SELECT c, n, sum(n) OVER (PARTITION BY c) total FROM t) q WHERE c::text = 'Bo' => 2|7
# Not under DISTRIBUTED, PARALLEL, SEGMENTS: the first key to arrive stands for its group.
SELECT sum(n) FROM t GROUP BY s HAVING s COLLATE "C" = 'bo' => 7
SELECT sum(n) FROM t GROUP BY s HAVING s COLLATE "C" = 'bo' EXCEPT SELECT sum(n) FROM t GROUP BY s => (no rows)
# Not under DISTRIBUTED, PARALLEL, SEGMENTS: the first key to arrive stands for its group.
SELECT sum(n) FROM t GROUP BY s HAVING s COLLATE "C" = 'BO' => (no rows)
SELECT sum(n) FROM t GROUP BY s HAVING s COLLATE "C" = 'BO' EXCEPT SELECT sum(n) FROM t GROUP BY s => (no rows)
# Not under DISTRIBUTED, PARALLEL, SEGMENTS: the first key to arrive stands for its group.
SELECT sum(n) FROM t GROUP BY c HAVING c::text = 'bo' => 7
SELECT sum(n) FROM t GROUP BY c HAVING c::text = 'bo' EXCEPT SELECT sum(n) FROM t GROUP BY c => (no rows)
SELECT n FROM (SELECT DISTINCT ON (s) s, n FROM t ORDER BY s, n DESC) q WHERE s COLLATE "C" = 'bo' => (no rows)
SELECT * FROM (SELECT s FROM t WHERE n = 1 EXCEPT SELECT s FROM t WHERE n = 2) q WHERE s COLLATE "C" = 'bo' => (no rows)
SELECT * FROM (SELECT c FROM t WHERE n = 1 EXCEPT ALL SELECT c FROM t WHERE n = 2) q WHERE c::text = 'bo' => (no rows)
SELECT * FROM (SELECT s FROM t WHERE n = 1 INTERSECT SELECT s FROM t WHERE n = 2) q WHERE s COLLATE "C" = 'bo' => bo
SELECT q.n, total FROM (SELECT s, n, sum(n) OVER (PARTITION BY s) total FROM t) q JOIN (VALUES ('Bo')) v (x) ON q.s COLLATE "C" = x => 2|7
SELECT (SELECT sum(total) FROM (SELECT s, sum(n) OVER (PARTITION BY s) total FROM t) q WHERE s COLLATE "C" = x) FROM (VALUES ('Bo'), ('cy')) v (x) => 7; 8
SELECT count(*) FROM t WHERE c IN (SELECT c::text::citext FROM t) => 4
SELECT count(*) FROM t WHERE s IN (SELECT x FROM (VALUES ('bo'::text), ('Bo')) v (x)) => 3
SELECT n, (SELECT ascii(t.c) + ascii(t.s) FROM t u WHERE u.n = 1) FROM t ORDER BY 1 => 1|196; 2|132; 4|132; 8|198

## Equal numbers, intervals and documents that look different
CREATE TABLE t (d numeric, f float8, i interval, j jsonb, a numeric[], p bpchar, n int) => ok
INSERT INTO t VALUES (1.0, 0, '1 day', '1.0', '{1.0}', 'a', 1), (1.00, '-0', '24 hours', '1.00', '{1.00}', 'a ', 2) => ok 2
SELECT * FROM (SELECT d FROM t WHERE n = 1 EXCEPT SELECT d FROM t WHERE n = 2) q WHERE d::text = '1.0' => (no rows)
SELECT * FROM (SELECT f FROM t WHERE n = 1 EXCEPT SELECT f FROM t WHERE n = 2) q WHERE f::text = '0' => (no rows)
SELECT * FROM (SELECT i FROM t WHERE n = 1 EXCEPT SELECT i FROM t WHERE n = 2) q WHERE extract(day FROM i) = 1 => (no rows)
SELECT (SELECT concat(t.d, t.f, t.i, t.j, t.a, octet_length(t.p)) FROM t u WHERE u.n = 1) FROM t ORDER BY n => 1.001 day1.0{1.0}1; 1.00-024:00:001.00{1.00}2
SELECT (SELECT t.d::text FROM t u WHERE u.n = 1), (SELECT t.f::text FROM t u WHERE u.n = 1), (SELECT t.i::text FROM t u WHERE u.n = 1), (SELECT t.j::text FROM t u WHERE u.n = 1), (SELECT t.a::text FROM t u WHERE u.n = 1), (SELECT octet_length(t.p) FROM t u WHERE u.n = 1) FROM t ORDER BY n => 1.0|0|1 day|1.0|{1.0}|1; 1.00|-0|24:00:00|1.00|{1.00}|2
SELECT 1.0::text, 1.00::text, d + 1.0, d + 1.00, i + interval '1 day', i + interval '24 hours', j || '1.0', j || '1.00' FROM t WHERE n = 1 => 1.0|1.00|2.0|2.00|2 days|1 day 24:00:00|[1.0, 1.0]|[1.0, 1.00]
SELECT b.n FROM t a JOIN (SELECT d, n FROM t ORDER BY n) b ON a.d = b.d WHERE a.d::text = '1.0' ORDER BY 1 => 1; 2
SELECT count(*) FROM (VALUES (9007199254740992::float8)) v (x) WHERE x IN (SELECT 9007199254740992 + g FROM generate_series(0, 1) g) => 1
CREATE INDEX ON t (d, f, i) => ok
SELECT d, f, i FROM t WHERE d = 1 AND f = 0 AND i = '1 day' ORDER BY d::text => 1.0|0|1 day; 1.00|-0|24:00:00

## Subqueries that would fail on rows that nothing refers to
CREATE TABLE shop (id int, want int) => ok
CREATE TABLE sale (shop int, total int, quantity int, code text) => ok
INSERT INTO shop VALUES (1, 10), (2, 5), (3, 0), (NULL, 1) => ok 4
INSERT INTO sale SELECT g, 10, CASE g WHEN 2500 THEN 0 ELSE 1 END, CASE g WHEN 2600 THEN 'none' ELSE '7' END FROM generate_series(1, 3000) g => ok 3000
ANALYZE => ok
SELECT sum((SELECT count(*) FROM sale WHERE shop = s.id AND total / quantity > 0)) FROM shop s => 3
SELECT sum((SELECT sum(total) FROM sale WHERE shop = s.id AND code::int = 7)) FROM shop s => 30
SELECT sum((SELECT max(total / quantity) FROM sale WHERE shop = s.id)) FROM shop s => 30
SELECT sum((SELECT total FROM sale WHERE shop = s.id AND ln(quantity) = 0)) FROM shop s => 30
SELECT sum((SELECT count(*) FROM sale WHERE shop = s.id AND total / quantity = s.want)) FROM shop s => 1
SELECT sum((SELECT count(*) FROM sale WHERE shop = s.id AND total % quantity IN (0, 1))) FROM shop s => 3
SELECT sum((SELECT count(*) FROM (SELECT shop, total / quantity price FROM sale) q WHERE shop = s.id AND price > 0)) FROM shop s => 3
SELECT sum((SELECT count(*) FROM (SELECT shop, total / quantity price FROM sale) q WHERE shop = s.id AND price = s.want)) FROM shop s => 1
SELECT sum((SELECT count(*) FROM sale WHERE shop = s.id AND (SELECT total / quantity) > 0)) FROM shop s => 3
SELECT sum((SELECT count(*) FROM sale WHERE s.want <> 0 AND quantity = 10 / s.want)) FROM shop s => 2999
SELECT sum((SELECT count(*) FROM sale WHERE abs(s.want) > 0 AND quantity = 10 / s.want)) FROM shop s => 2999
SELECT count(*) FROM shop s WHERE (SELECT count(*) FROM sale WHERE shop = s.id AND total / quantity > 0) = 1 => 3
SELECT count(*) FROM shop s WHERE id NOT IN (SELECT shop FROM sale WHERE shop = s.id AND total / quantity > 10) => 4
SELECT sum(n) FROM shop s, LATERAL (SELECT count(*) n FROM sale WHERE shop = s.id AND total / quantity > 0) q => 3
SELECT array_agg(ARRAY(SELECT total FROM sale WHERE shop = s.id AND total / quantity > 0) ORDER BY id) FROM shop s WHERE id > 0 => {{10},{10},{10}}
WITH all_sales AS MATERIALIZED (SELECT * FROM sale) SELECT sum((SELECT count(*) FROM all_sales WHERE shop = s.id AND total / quantity > 0)) FROM shop s => 3
INSERT INTO shop VALUES (2500, 1) => ok 1
SELECT sum((SELECT count(*) FROM sale WHERE shop = s.id AND total / quantity > 0)) FROM shop s => error 22012
UPDATE shop s SET want = (SELECT total FROM sale WHERE shop = s.id AND total / quantity > 0) WHERE id < 100 => ok 3
CREATE TABLE reading AS SELECT g / 2 AS shop, CASE WHEN g > 2900 THEN 1e308 ELSE 1 END::float8 AS x FROM generate_series(1, 3000) g => ok 3000
SELECT sum((SELECT sum(x) FROM reading WHERE shop = s.id)) FROM shop s => 6

## Sums that overflow in groups that nothing refers to
CREATE TABLE site AS SELECT g AS id FROM generate_series(1, 40) g => ok 40
CREATE TABLE reading (site int, x float8, span interval, price money, amount numeric) => ok
INSERT INTO reading SELECT g / 2, 1, '1 month', 1, 1.5 FROM generate_series(4, 1200) g => ok 1197
INSERT INTO reading VALUES (1, NULL, NULL, NULL, NULL) => ok 1
INSERT INTO reading SELECT -1, 1e308 + g * 1e300, '2000000000 months', 90000000000000000, 9e131071 FROM generate_series(1, 3) g => ok 3
ANALYZE => ok
SELECT sum((SELECT sum(x) FROM reading WHERE site = s.id)), sum((SELECT avg(x) FROM reading WHERE site = s.id)) FROM site s => 78|39
SELECT sum((SELECT sum(span) FROM reading WHERE site = s.id)), sum((SELECT avg(span) FROM reading WHERE site = s.id)) FROM site s => 6 years 6 mons|3 years 3 mons
SELECT sum((SELECT sum(amount) FROM reading WHERE site = s.id)), sum((SELECT sum(price) FROM reading WHERE site = s.id)) FROM site s => 117.0|$78.00
SELECT sum((SELECT sum(DISTINCT x) + sum(x ORDER BY x) + count(x) FROM reading WHERE site = s.id)) FROM site s => 195
SELECT count(*) FROM site s WHERE (SELECT sum(x) FILTER (WHERE x > 1) FROM reading WHERE site = s.id) IS NULL => 40
INSERT INTO site VALUES (-1), (99999) => ok 2
SELECT count(*) FROM site s WHERE id > 0 AND (SELECT sum(x) FROM reading WHERE site = s.id) = 2 => 39
SELECT count((SELECT sum(x) FROM reading WHERE site = s.id)) FROM site s => error 22003
SELECT count((SELECT avg(x) FROM reading WHERE site = s.id)) FROM site s => error 22003
SELECT count((SELECT sum(DISTINCT x) FROM reading WHERE site = s.id)) FROM site s => error 22003
SELECT count((SELECT sum(span) FROM reading WHERE site = s.id)) FROM site s => error 22008
SELECT count((SELECT sum(amount) FROM reading WHERE site = s.id)) FROM site s => error 22003

## Other rows that a query does not ask about
CREATE TABLE t (n int, d int) => ok
INSERT INTO t SELECT g, CASE g WHEN 9 THEN 0 ELSE 1 END FROM generate_series(1, 40) g => ok 40
SELECT * FROM (SELECT d FROM t EXCEPT SELECT 0) q WHERE 1 / d > 0 => 1
SELECT count(*) FROM (SELECT d FROM t EXCEPT ALL SELECT 0) q WHERE 1 / d > 0 => 39
SELECT d FROM (SELECT d FROM t EXCEPT SELECT d FROM t WHERE n = 9) q JOIN (VALUES (1)) v (x) ON 1 / d = x => 1
SELECT x, d FROM (VALUES (1)) v (x) LEFT JOIN (SELECT d FROM t EXCEPT SELECT 0) q ON 1 / d > 0 => 1|1
SELECT * FROM (SELECT n FROM t EXCEPT SELECT 9) q WHERE 40 / (n - 9) = 40 => 10
SELECT count(*) FROM (SELECT * FROM t WHERE n + 1 <> 10) q WHERE 1 / d > 0 => 39
SELECT sum(r) FROM (SELECT n / d r, n + 1 m FROM t) q WHERE m <> 10 => 811
# From here not under DISTRIBUTED: the results depend on the order in which rows are read.
SELECT n FROM t WHERE n / d > 6 LIMIT 1 => 7
SELECT r FROM (SELECT n / d r FROM t) q WHERE r > 6 LIMIT 1 => 7
SELECT EXISTS (SELECT FROM t WHERE n / d > 6) => t
SELECT n / d FROM t LIMIT 8 => 1; 2; 3; 4; 5; 6; 7; 8
WITH c AS MATERIALIZED (SELECT n / d r FROM t) SELECT r FROM c LIMIT 2 => 1; 2
WITH RECURSIVE r (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM r) (SELECT n FROM r LIMIT 2) UNION ALL (SELECT n FROM r LIMIT 1) => 1; 2; 1
SELECT count(*) FROM t WHERE n / d > 6 => error 22012

## Conditions that PostgreSQL moves although they tell equal keys apart
CREATE TABLE t (d numeric, f float8, i interval, j jsonb, a numeric[], p bpchar, n int) => ok
INSERT INTO t VALUES (1.0, 0, '1 day', '1.0', '{1.0}', 'a', 1), (1.00, '-0', '24 hours', '1.00', '{1.00}', 'a ', 2) => ok 2
SELECT n, r FROM (SELECT d, n, count(*) OVER (PARTITION BY d) r FROM t) q WHERE scale(d) = 2 => 2|1
  differs (stays above a window or grouping) => 2|2
SELECT n, r FROM (SELECT f, n, count(*) OVER (PARTITION BY f) r FROM t) q WHERE f::text = '-0' => 2|1
  differs (stays above a window or grouping) => 2|2
SELECT n, r FROM (SELECT i, n, count(*) OVER (PARTITION BY i) r FROM t) q WHERE extract(day FROM i) = 0 => 2|1
  differs (stays above a window or grouping) => 2|2
SELECT n, r FROM (SELECT j, n, count(*) OVER (PARTITION BY j) r FROM t) q WHERE j::text = '1.00' => 2|1
  differs (stays above a window or grouping) => 2|2
SELECT n, r FROM (SELECT a, n, count(*) OVER (PARTITION BY a) r FROM t) q WHERE a::text = '{1.00}' => 2|1
  differs (stays above a window or grouping) => 2|2
SELECT n, r FROM (SELECT p, n, count(*) OVER (PARTITION BY p) r FROM t) q WHERE p LIKE 'a ' => 2|1
  differs (stays above a window or grouping) => 2|2
# Not under DISTRIBUTED, PARALLEL, SEGMENTS: the first key to arrive stands for its group.
SELECT sum(n) FROM t GROUP BY d HAVING d::text = '1.0' => 1
  differs (stays above a window or grouping) => 3
SELECT sum(n) FROM t GROUP BY d HAVING d::text = '1.0' EXCEPT SELECT sum(n) FROM t GROUP BY d => 1
  differs (stays above a window or grouping) => (no rows)

## A subquery's select list is computed before a join
CREATE TABLE t AS SELECT g AS n, CASE g WHEN 9 THEN 0 ELSE 1 END AS d FROM generate_series(1, 40) g => ok 40
SELECT sum(r) FROM (SELECT n / d r, n FROM t) q JOIN (VALUES (1), (2)) v (n) USING (n) => 3
  differs (also for rows that a later join) => error 22012
SELECT sum(CASE WHEN d <> 0 THEN r END) FROM (SELECT n / d r, d FROM t) q => 811
  differs (also for rows that a later join) => error 22012
