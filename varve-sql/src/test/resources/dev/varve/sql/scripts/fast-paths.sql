# Statements that reach each threshold and shortcut. ReplayTest plays this file under every
# configuration, and fails if a forced path is not reached.

## Expressions, sorting and grouping
CREATE TABLE v (id integer PRIMARY KEY, g integer, s smallint, b bigint, r real, f float8, n numeric, p numeric(8, 2), t text, c char(3), d date, ts timestamp, o boolean, i interval) => ok
INSERT INTO v VALUES (1, 1, 32767, 9223372036854775807, 1.5, 0, 1.10, 1.25, 'a', 'a', '2024-02-29', '2024-02-29 23:59:59.5', true, '1 day'), (2, 1, -32768, -9223372036854775808, '-0', '-0', 1.1, -999999.99, 'a', 'a ', '2024-02-29', '1999-12-31 23:00', false, '24 hours'), (3, 1, 0, 0, 'NaN', 'NaN', 'NaN', 0, '', '', 'infinity', 'infinity', NULL, '1 month'), (4, 2, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL), (5, 2, 7, 7, 'Infinity', '-Infinity', 123456789012345678901234567890, 999999.99, '€', 'b', '-infinity', '-infinity', true, '-1 day'), (6, NULL, -7, -1, 2.5, 1e308, -0.005, 0.05, 'abcdefghijklmnopq', 'abc', '1969-12-31', '1969-12-31 23:59:59', false, '30 days'), (7, 3, 1, 1, -2.5, 2.5, 0.5, -2.50, 'abcdefghijklmnopp', 'ab', '2024-03-01', '2024-03-01', true, '0'), (8, 3, 2, 4294967296, 0.1, -3.5, 100, 2.50, 'a', 'a', '0001-01-01 BC', '2024-03-01 00:00:01', true, '1 second') => ok 8
SELECT id, s + 1, s / 2, s % -1, b / 3, b % 5, -g FROM v ORDER BY id => 1|32768|16383|0|3074457345618258602|2|-1; 2|-32767|-16384|0|-3074457345618258602|-3|-1; 3|1|0|0|0|0|-1; 4|NULL|NULL|NULL|NULL|NULL|-2; 5|8|3|0|2|2|-2; 6|-6|-3|0|0|-1|NULL; 7|2|0|0|0|1|-3; 8|3|1|0|1431655765|1|-3
ALTER TABLE v ALTER g SET DEFAULT 0 => ok
SELECT s FROM v WHERE id = 1 => 32767
SELECT s + s FROM v => error 22003
SELECT b + 1 FROM v => error 22003
SELECT b - 1 FROM v => error 22003
SELECT b * 2 FROM v => error 22003
SELECT b / -1 FROM v => error 22003
SELECT 1 / s FROM v => error 22012
SELECT f * 10 FROM v => error 22003
SELECT 1 / f FROM v WHERE id <> 3 => error 22012
SELECT r * 3e38::real FROM v => error 22003
SELECT id, 14 / s, b + 1 FROM v WHERE s <> 0 AND id > 2 ORDER BY id => 5|2|8; 6|-2|0; 7|14|2; 8|7|4294967297
SELECT id, r + r, r * 3, r / 3::real, f - f, f / 3 FROM v ORDER BY id => 1|3|4.5|0.5|0|0; 2|-0|-0|-0|0|-0; 3|NaN|NaN|NaN|NaN|NaN; 4|NULL|NULL|NULL|NULL|NULL; 5|Infinity|Infinity|Infinity|NaN|-Infinity; 6|5|7.5|0.8333333|0|3.333333333333333e+307; 7|-5|-7.5|-0.8333333|0|0.8333333333333334; 8|0.2|0.30000000447034836|0.033333335|0|-1.1666666666666667
SELECT id, p + p, p - 0.001, p * p, p * s, p + n, n * 2, p * 0, 1 - p FROM v ORDER BY id => 1|2.50|1.249|1.5625|40958.75|2.35|2.20|0.00|-0.25; 2|-1999999.98|-999999.991|999999980000.0001|32767999672.32|-999998.89|2.2|0.00|1000000.99; 3|0.00|-0.001|0.0000|0.00|NaN|NaN|0.00|1.00; 4|NULL|NULL|NULL|NULL|NULL|NULL|NULL|NULL; 5|1999999.98|999999.989|999999980000.0001|6999999.93|123456789012345678901235567889.99|246913578024691357802469135780|0.00|-999998.99; 6|0.10|0.049|0.0025|-0.35|0.045|-0.010|0.00|0.95; 7|-5.00|-2.501|6.2500|-2.50|-2.00|1.0|0.00|3.50; 8|5.00|2.499|6.2500|5.00|102.50|200|0.00|-1.50
SELECT id, s::numeric, b::numeric, b::float8, b::real, p::float8, p::integer, p::numeric(8, 1), s::numeric(7, 2) FROM v ORDER BY id => 1|32767|9223372036854775807|9.223372036854776e+18|9.223372e+18|1.25|1|1.3|32767.00; 2|-32768|-9223372036854775808|-9.223372036854776e+18|-9.223372e+18|-999999.99|-1000000|-1000000.0|-32768.00; 3|0|0|0|0|0|0|0.0|0.00; 4|NULL|NULL|NULL|NULL|NULL|NULL|NULL|NULL; 5|7|7|7|7|999999.99|1000000|1000000.0|7.00; 6|-7|-1|-1|-1|0.05|0|0.1|-7.00; 7|1|1|1|1|-2.5|-3|-2.5|1.00; 8|2|4294967296|4294967296|4.2949673e+09|2.5|3|2.5|2.00
SELECT id, r::integer, f::bigint, r::float8, r::numeric FROM v WHERE id IN (1, 2, 4, 7, 8) ORDER BY id => 1|2|0|1.5|1.5; 2|0|0|-0|0; 4|NULL|NULL|NULL|NULL; 7|-2|2|-2.5|-2.5; 8|0|-4|0.10000000149011612|0.1
SELECT b::integer FROM v => error 22003
SELECT s::numeric(4, 0) FROM v => error 22003
SELECT p::numeric(7, 1) FROM v => error 22003
SELECT id, CASE WHEN s = 0 THEN NULL WHEN o THEN 7 / s ELSE p END, CASE WHEN f > 0 THEN t ELSE 'no' END, CASE WHEN o THEN 1.50 ELSE 2 END FROM v ORDER BY id => 1|0|no|1.50; 2|-999999.99|no|2; 3|NULL|''|2; 4|NULL|no|2; 5|1|no|1.50; 6|0.05|abcdefghijklmnopq|2; 7|7|abcdefghijklmnopp|1.50; 8|3|no|1.50
SELECT id FROM v WHERE s IN (7, -7, 100000, 0) ORDER BY id => 3; 5; 6
SELECT id FROM v WHERE b NOT IN (-9223372036854775808, 1, 1) ORDER BY id => 1; 3; 5; 6; 8
SELECT id FROM v WHERE s NOT IN (1, NULL) => (no rows)
SELECT id FROM v WHERE d IN ('infinity', '2024-02-29') ORDER BY id => 1; 2; 3
SELECT id, b = ANY ('{7,0}'), t = ANY ('{a,NULL}'), f = ANY ('{NaN,-0}'), n = ANY ('{1.100,NaN}'), i = ANY ('{1 day,720 hours}'), c = ANY ('{"a  "}') FROM v ORDER BY id => 1|f|t|t|t|t|t; 2|f|t|t|t|t|t; 3|t|NULL|t|t|t|f; 4|NULL|NULL|NULL|NULL|NULL|NULL; 5|t|NULL|f|f|f|f; 6|f|NULL|f|f|t|f; 7|f|NULL|f|f|f|f; 8|f|t|f|f|f|t
SELECT id FROM v WHERE f >= 0 AND r <> 1.5 ORDER BY id => 2; 3; 6; 7
SELECT id FROM v WHERE p > 0.049 AND p <= 2.5 AND n <> 1.1 ORDER BY id => 6; 8
SELECT id, extract(year FROM d), to_char(d, 'DD'), upper(t), length(t), t LIKE 'a%', c || '.', coalesce(t, '-') || '.' FROM v ORDER BY id => 1|2024|29|A|1|t|a.|a.; 2|2024|29|A|1|t|a.|a.; 3|Infinity|NULL|''|0|f|.|.; 4|NULL|NULL|NULL|NULL|NULL|NULL|-.; 5|-Infinity|NULL|€|1|f|b.|€.; 6|1969|31|ABCDEFGHIJKLMNOPQ|17|t|abc.|abcdefghijklmnopq.; 7|2024|01|ABCDEFGHIJKLMNOPP|17|t|ab.|abcdefghijklmnopp.; 8|-1|01|A|1|t|a.|a.
SELECT id, extract(month FROM d), coalesce(extract(day FROM d), 0) FROM v WHERE id IN (1, 2, 4, 7) ORDER BY id => 1|2|29; 2|2|29; 4|NULL|0; 7|3|1
SELECT id FROM v WHERE upper(t) <> 'A' OR t IS NULL ORDER BY id => 3; 4; 5; 6; 7
SELECT id, date_trunc('hour', ts), date_trunc('day', ts), date_trunc('week', ts) FROM v ORDER BY id => 1|2024-02-29 23:00:00|2024-02-29 00:00:00|2024-02-26 00:00:00; 2|1999-12-31 23:00:00|1999-12-31 00:00:00|1999-12-27 00:00:00; 3|infinity|infinity|infinity; 4|NULL|NULL|NULL; 5|-infinity|-infinity|-infinity; 6|1969-12-31 23:00:00|1969-12-31 00:00:00|1969-12-29 00:00:00; 7|2024-03-01 00:00:00|2024-03-01 00:00:00|2024-02-26 00:00:00; 8|2024-03-01 00:00:00|2024-03-01 00:00:00|2024-02-26 00:00:00
SELECT id, date_bin('15 minutes', ts, '2001-01-01 00:07') FROM v ORDER BY id => 1|2024-02-29 23:52:00; 2|1999-12-31 22:52:00; 3|infinity; 4|NULL; 5|-infinity; 6|1969-12-31 23:52:00; 7|2024-02-29 23:52:00; 8|2024-02-29 23:52:00
SELECT id FROM v ORDER BY b DESC, id => 4; 1; 8; 5; 7; 3; 6; 2
SELECT id FROM v ORDER BY f NULLS FIRST, id DESC => 4; 5; 8; 2; 1; 7; 6; 3
SELECT id FROM v ORDER BY r DESC NULLS LAST, id => 3; 5; 6; 1; 8; 2; 7; 4
SELECT id FROM v ORDER BY n, id DESC => 6; 7; 2; 1; 8; 5; 3; 4
SELECT id FROM v ORDER BY t COLLATE "C" DESC, id => 4; 5; 6; 7; 1; 2; 8; 3
SELECT id FROM v ORDER BY c, i, o, id => 3; 8; 2; 1; 7; 6; 5; 4
SELECT id FROM v ORDER BY i DESC, d, id => 4; 6; 3; 1; 2; 8; 7; 5
SELECT id, t FROM v WHERE o ORDER BY p DESC LIMIT 2 OFFSET 1 => 8|a; 1|a
SELECT id FROM v ORDER BY f DESC, id LIMIT 3 => 4; 3; 6
SELECT g, count(*), count(s), sum(s), sum(b), avg(s), sum(p), min(p), max(f), min(d), max(t COLLATE "C"), bool_and(o) FROM v GROUP BY g ORDER BY g => 1|3|3|-1|-1|-0.33333333333333333333|-999998.74|-999999.99|NaN|2024-02-29|a|f; 2|2|1|7|7|7.0000000000000000|999999.99|999999.99|-Infinity|-infinity|€|t; 3|2|2|3|4294967297|1.5000000000000000|0.00|-2.50|2.5|0001-01-01 BC|abcdefghijklmnopp|t; NULL|1|1|-7|-1|-7.0000000000000000|0.05|0.05|1e+308|1969-12-31|abcdefghijklmnopq|f
SELECT sum(b), sum(p), avg(p), sum(p * p), min(n), max(r), count(DISTINCT n), count(DISTINCT f), count(DISTINCT i), count(DISTINCT c) FROM v => 4294967302|1.30|0.18571428571428571429|1999999960014.0652|-0.005|NaN|6|6|5|5
SELECT b, count(*) FROM v GROUP BY b ORDER BY b => -9223372036854775808|1; -1|1; 0|1; 1|1; 7|1; 4294967296|1; 9223372036854775807|1; NULL|1
SELECT t, o, count(*) FROM v GROUP BY t, o ORDER BY t COLLATE "C", o => ''|NULL|1; a|f|1; a|t|2; abcdefghijklmnopp|t|1; abcdefghijklmnopq|f|1; €|t|1; NULL|NULL|1
SELECT id * 1000000 / 3000000 * 1000000, sum(id), string_agg(t, ',' ORDER BY id) FROM v GROUP BY 1 ORDER BY 1 => 0|3|a,a; 1000000|12|,€; 2000000|21|abcdefghijklmnopq,abcdefghijklmnopp,a
SELECT DISTINCT ON (g) g, id FROM v ORDER BY g, p DESC => 1|1; 2|4; 3|8; NULL|6
SELECT id, sum(p) OVER (ORDER BY id ROWS BETWEEN 2 PRECEDING AND 1 FOLLOWING), lag(t, 2) OVER (ORDER BY id), rank() OVER (PARTITION BY g ORDER BY f) FROM v ORDER BY id => 1|-999998.74|NULL|1; 2|-999998.74|NULL|1; 3|-999998.74|a|3; 4|0.00|a|2; 5|1000000.04|''|1; 6|999997.54|NULL|1; 7|1000000.04|€|2; 8|0.05|abcdefghijklmnopq|1
SELECT a.id, b.id FROM v a JOIN v b ON a.f = b.r AND a.id <> b.id ORDER BY 1, 2 => 1|2; 7|6
SELECT a.id, b.id FROM v a JOIN v b ON a.i = b.i AND a.id < b.id ORDER BY 1, 2 => 1|2; 3|6
SELECT a.id, b.id FROM v a FULL JOIN v b ON a.s = b.b AND a.o ORDER BY 1, 2 => 1|NULL; 2|NULL; 3|NULL; 4|NULL; 5|5; 6|NULL; 7|7; 8|NULL; NULL|1; NULL|2; NULL|3; NULL|4; NULL|6; NULL|8
SELECT n FROM v WHERE id < 2 OR id > 6 UNION SELECT p FROM v ORDER BY 1 => -999999.99; -2.50; 0.00; 0.05; 0.5; 1.10; 1.25; 2.50; 100; 999999.99; NULL
WITH w AS MATERIALIZED (SELECT id, t FROM v) SELECT count(*), count(b.t) FROM w a, w b WHERE a.id < b.id => 28|25

## Indexes, joins and changes
CREATE TABLE p (id integer PRIMARY KEY, name text) => ok
CREATE TABLE c (id integer PRIMARY KEY, p integer REFERENCES p ON DELETE CASCADE, k integer, x integer CHECK (x >= 0), note text) => ok
INSERT INTO p SELECT i, 'p' || i FROM generate_series(1, 6) i => ok 6
INSERT INTO c SELECT i, nullif(i % 5, 0), i % 3, i * 7 % 11, 'n' || i % 2 FROM generate_series(1, 40) i => ok 40
INSERT INTO p VALUES (7, NULL) => ok 1
CREATE INDEX CONCURRENTLY ON c (k, x) => ok
SELECT name FROM p WHERE id = 2 => p2
SELECT count(*), sum(id) FROM c WHERE k >= 0 => 40|820
SELECT sum(id), min(note) FROM c WHERE k = 1 => 287|n0
SELECT count(*) FROM c WHERE id > 3 AND x > 2 => 27
SELECT name FROM p WHERE 1 = 0 OR id = 2 => p2
PREPARE optional(integer) AS SELECT count(*) FROM c WHERE $1 IS NULL OR k = $1 => ok
EXECUTE optional(1) => 14
SELECT min(id), max(id) FROM c => 1|40
SELECT k, max(x) FROM c GROUP BY k ORDER BY k => 0|10; 1|10; 2|10
SELECT id FROM (SELECT id, row_number() OVER (PARTITION BY p ORDER BY id DESC) n FROM c) s WHERE n = 1 ORDER BY id => 36; 37; 38; 39; 40
SELECT id FROM c WHERE (k, x) IN ((1, 7), (2, 3), (0, NULL), (1, 7)) ORDER BY id => 1; 2; 34; 35
SELECT id FROM c WHERE (k, x) NOT IN ((1, 7), (2, 3), (0, NULL)) AND id < 8 ORDER BY id => 4; 5; 7
SELECT c.id, p.name FROM c LEFT JOIN p ON p.id = c.p WHERE c.id = 7 => 7|p2
SELECT count(*), sum(a.id) FROM c a JOIN p ON a.x = p.id JOIN c b ON b.x = a.id WHERE p.name < 'p4' => 11|52
SELECT id FROM p WHERE id IN (SELECT x FROM c WHERE k = 0 AND id < 20) ORDER BY id => 5; 6; 7
SELECT id FROM p WHERE id NOT IN (SELECT p FROM c) ORDER BY id => (no rows)
SELECT id FROM p WHERE NOT EXISTS (SELECT FROM c WHERE c.p = p.id) ORDER BY id => 5; 6; 7
SELECT id, (SELECT count(*) FROM c WHERE c.p = p.id), (SELECT max(x) + 1 FROM c WHERE c.p = p.id) FROM p ORDER BY id => 1|8|11; 2|8|10; 3|8|11; 4|8|11; 5|0|NULL; 6|0|NULL; 7|0|NULL
SELECT a.attname FROM pg_class r LEFT JOIN (pg_attribute a JOIN pg_type t ON t.oid = a.atttypid) ON a.attrelid = r.oid AND a.attnum > 0 WHERE r.relname = 'p' ORDER BY 1 => id; name
CREATE FUNCTION twice(a integer) RETURNS integer LANGUAGE plpgsql AS 'BEGIN RETURN a * 2; END' => ok
BEGIN => ok
UPDATE c SET x = twice(x), id = id + 100 WHERE k = 1 => ok 14
SAVEPOINT s => ok
DELETE FROM p WHERE id < 3 => ok 2
b: SELECT count(*), sum(x) FROM c => 40|207
SELECT count(*), sum(x) FROM c => 24|170
UPDATE c SET x = x - 1 => error 23514
ROLLBACK TO s => ok
DELETE FROM p WHERE id = 4 => ok 1
COMMIT => ok
INSERT INTO c SELECT i, 1, 5, i, 'new' FROM generate_series(1, 6) i ON CONFLICT (id) DO UPDATE SET x = c.x + excluded.x => ok 6
INSERT INTO c SELECT i, 1, 5, 1, 'twice' FROM generate_series(50, 55) i, generate_series(1, 2) j => error 23505
b: SELECT k, count(*), sum(x), sum(id) FROM c GROUP BY k ORDER BY k => 0|10|63|201; 1|11|118|1330; 2|11|52|217; 5|2|5|5

## A subquery that the plan uses in several places runs once
CREATE SEQUENCE s => ok
CREATE TABLE t (n integer, k integer) => ok
CREATE TABLE u (n integer, k integer) => ok
INSERT INTO t SELECT i, i % 3 FROM generate_series(1, 20) i => ok 20
INSERT INTO u SELECT * FROM t => ok 20
CREATE INDEX ON u (k) => ok
SELECT count(*) FROM t WHERE n > (SELECT nextval('s')) => 19
SELECT count(*) FROM t WHERE n = (SELECT nextval('s')) => 1
SELECT count(*) FROM u WHERE k < (SELECT nextval('s') - 1) => 13
SELECT count(*) FROM t JOIN u USING (n) WHERE t.n = (SELECT nextval('s')) => 1
SELECT count(*) FROM (SELECT n FROM t UNION ALL SELECT n FROM u) a WHERE n <= (SELECT nextval('s')) => 10
SELECT count(*) FROM (SELECT n FROM t UNION ALL SELECT n FROM u) a WHERE n <= ANY (SELECT nextval('s')) => 12
SELECT count(*) FROM u WHERE k = (SELECT nextval('s') - 6) OR k = 0 AND n > 9 => 10
SELECT nextval('s') => 8

## Values of the type record in temporary files
CREATE FUNCTION mixed(n integer) RETURNS record LANGUAGE plpgsql AS $$ DECLARE r record; BEGIN IF n % 2 = 0 THEN SELECT n, 'a' AS t, NULL::date AS d INTO r; ELSE SELECT ARRAY[ROW(n, 1.50)], ROW(ROW(true)) INTO r; END IF; RETURN r; END $$ => ok
SELECT mixed(i) FROM generate_series(1, 4) i ORDER BY i DESC => (4,a,); ("{""(3,1.50)""}","(""(t)"")"); (2,a,); ("{""(1,1.50)""}","(""(t)"")")
SELECT ARRAY[mixed(i)], ROW(mixed(i), i), to_json(lag(mixed(i)) OVER (ORDER BY i)) FROM generate_series(2, 4) i ORDER BY i DESC => {"(4,a,)"}|("(4,a,)",4)|{"array":[{"f1":3,"f2":1.50}],"row":{"f1":{"f1":true}}}; {"(\"{\"\"(3,1.50)\"\"}\",\"(\"\"(t)\"\")\")"}|("(""{""""(3,1.50)""""}"",""(""""(t)"""")"")",3)|{"n":2,"t":"a","d":null}; {"(2,a,)"}|("(2,a,)",2)|NULL
BEGIN => ok
DECLARE c SCROLL CURSOR WITH HOLD FOR SELECT mixed(i) FROM generate_series(1, 5) i => ok
COMMIT => ok
FETCH ABSOLUTE 3 FROM c => ("{""(3,1.50)""}","(""(t)"")")
FETCH FIRST FROM c => ("{""(1,1.50)""}","(""(t)"")")

## Side effects are observed row by row, in any order of the rows
CREATE SEQUENCE s => ok
CREATE TABLE t AS SELECT i AS n FROM generate_series(1, 6) i => ok 6
SELECT set_config('app.n', n::text, false), current_setting('app.n') FROM t => @unordered 1|1; 2|2; 3|3; 4|4; 5|5; 6|6
SELECT nextval('s'), (SELECT currval('s')) FROM t => 1|1; 2|1; 3|1; 4|1; 5|1; 6|1
SELECT nextval('s') FROM t LIMIT 2 OFFSET 3 => 10; 11
SELECT n, a > 0 FROM (SELECT nextval('s') a, n FROM t) q ORDER BY n DESC LIMIT 1 => 6|t
SELECT nextval('s') => 18
CREATE TABLE log (n integer, seen text) => ok
CREATE FUNCTION tally() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM set_config('app.n', current_setting('app.n') || '+', false); RETURN NEW; END $$ => ok
CREATE TRIGGER tally BEFORE INSERT ON log FOR EACH ROW EXECUTE FUNCTION tally() => ok
SET app.n = '' => ok
INSERT INTO log SELECT n, current_setting('app.n') FROM t => ok 6
SELECT length(seen) FROM log ORDER BY 1 => 0; 1; 2; 3; 4; 5

## A limit ends a sort, a grouping and a window in index order
CREATE TABLE t (id integer PRIMARY KEY, k integer) => ok
INSERT INTO t SELECT i, i / 2 FROM generate_series(1, 1200) i => ok 1200
CREATE INDEX ON t (k) => ok
SELECT id FROM t ORDER BY k, -id LIMIT 3 => 1; 3; 2
SELECT k, count(*) FROM t GROUP BY k ORDER BY k LIMIT 2 => 0|1; 1|2
SELECT k FROM t ORDER BY k FETCH FIRST 2 ROWS WITH TIES => 0; 1; 1

## An update is staged as a sorted file
CREATE TABLE t (id integer PRIMARY KEY, s text) => ok
INSERT INTO t VALUES (1, 'a'), (2, 'b'), (3, 'c') => ok 3
UPDATE t SET s = repeat(s, 600) => ok 3
SELECT sum(length(s)) FROM t => 1800

## COPY parses its batches on several threads
CREATE TABLE t (n integer, s text) => ok
COPY t FROM STDIN CSV <<< 1,a{n}2,b{n}3,{n}4,d{n}5,e{n} => ok 5
SELECT * FROM t ORDER BY n => 1|a; 2|b; 3|NULL; 4|d; 5|e

## Functions, shared queries and grouping sets are rewritten
CREATE TABLE t AS SELECT i AS n, i % 2 AS k FROM generate_series(1, 6) i => ok 6
CREATE FUNCTION twice(a integer) RETURNS integer IMMUTABLE RETURN 2 * a => ok
SELECT twice(3) => 6
SELECT count(*) FROM (SELECT 1 AS side UNION ALL SELECT 2) u WHERE side = 2 => 1
WITH s AS (SELECT i FROM generate_series(1, 6) i) SELECT a.i + b.i FROM s a, s b WHERE a.i = 1 AND b.i = 2 => 3
SELECT k, sum(n) FROM t GROUP BY ROLLUP (k) ORDER BY k => 0|12; 1|9; NULL|21

## Functions run on unboxed values, and decimals keep their own scales
CREATE TABLE t (k integer, n numeric(5, 2)) => ok
INSERT INTO t SELECT i % 2, nullif(i % 2, 0) * i / 4.0 FROM generate_series(1, 40) i => ok 40
SELECT k, sum(abs(coalesce(-n, 1))) FROM t GROUP BY k ORDER BY k => 0|20; 1|100.00
SELECT sum(r) FROM (SELECT rank() OVER (PARTITION BY k ORDER BY n) AS r FROM t) q => 230

## A scan skips partitions
CREATE TABLE t (k integer) PARTITION BY LIST (k) => ok
CREATE TABLE t1 PARTITION OF t FOR VALUES IN (1) => ok
CREATE TABLE t2 PARTITION OF t DEFAULT => ok
INSERT INTO t VALUES (1), (2) => ok 2
SELECT k FROM t WHERE k = 2 => 2

## Segment headers answer count, min and max
CREATE TABLE t (n integer) WITH (engine = columnar) => @varve ok
INSERT INTO t SELECT nullif(i, 9) FROM generate_series(1, 9) i => @varve ok 9
SELECT count(*), count(n), min(n), max(n) FROM t => @varve 9|8|1|8

## A change to a segment is merged later
CREATE TABLE t (n integer) WITH (engine = columnar) => @varve ok
INSERT INTO t SELECT generate_series(1, 9) => @varve ok 9
DELETE FROM t WHERE n = 4 => @varve ok 1
SELECT sum(n) FROM t => @varve 41

## Long rows are staged as files
CREATE TABLE t (n integer PRIMARY KEY, s text) => ok
INSERT INTO t SELECT i, repeat('x', 1000) FROM generate_series(1, 3) i => ok 3
SELECT sum(length(s)) FROM t => 3000

## A percentile selects its rank
SELECT percentile_disc(0.3) WITHIN GROUP (ORDER BY i * 37 % 101) FROM generate_series(1, 100) i => 30

## Two bounds are tested together, and DISTINCT skips repeated labels
SELECT sum(i) FROM generate_series(1, 300) i WHERE i > 10 AND i <= 200 => 20045
SELECT count(DISTINCT CASE WHEN i % 3 = 0 THEN 'a' WHEN i > 290 THEN 'b' END) FROM generate_series(1, 300) i => 2

## A condition narrows a full join
SELECT sum(a) + count(b) FROM generate_series(1, 5) a FULL JOIN generate_series(4, 8) b ON a = b WHERE a > 2 => 14
SELECT sum(b) + count(a) FROM generate_series(1, 5) a FULL JOIN generate_series(4, 8) b ON a = b WHERE b < 7 => 17

## A variance reads vectors, and a sort holds repeated texts
SELECT var_pop(i)::integer FROM generate_series(1, 7) i => 4
SELECT CASE WHEN i % 2 = 0 THEN 'a' ELSE 'b' END FROM generate_series(1, 600) i ORDER BY 1 OFFSET 599 => b

## Long values are stored outside their rows
CREATE TABLE t (n integer PRIMARY KEY, b bytea) WITH (engine = lsm) => @varve ok
INSERT INTO t VALUES (1, 'abcdef'), (2, 'gh') => @varve ok 2
SELECT n, length(b), encode(substr(b, 2, 2), 'escape') FROM t ORDER BY n => @varve 1|6|bc; 2|2|h

## A table is copied while it could be written
CREATE TABLE t (n integer, s text UNIQUE) WITH (fillfactor = 90) => ok
INSERT INTO t VALUES (2, '20'), (1, '3') => ok 2
ALTER TABLE t ALTER s TYPE integer USING s::integer => ok
ALTER TABLE t ADD PRIMARY KEY (n) => ok
SELECT n, s FROM t ORDER BY s => 1|3; 2|20

## Sorted, reversed and lateral joins
CREATE TABLE p (id int PRIMARY KEY, a int, b int) => ok
INSERT INTO p SELECT i, i % 7, i % 5 + 2 FROM generate_series(1, 200) i => ok 200
SELECT count(*), sum(x.id), sum(y.id) FROM p x LEFT JOIN p y ON y.a >= x.a AND y.a < x.b WHERE x.id < 9 => 464|2320|46431
SELECT count(x.a) FROM p x LEFT JOIN p y ON y.id = x.a => 200
SELECT a FROM p EXCEPT SELECT id FROM p => 0
SELECT id FROM p x WHERE EXISTS (SELECT FROM p y WHERE y.b = x.id AND y.id = 4) => 6
SELECT * FROM (SELECT id, a, (SELECT max(id) FROM p WHERE id < x.id) FROM p x) s JOIN (VALUES (3)) v (n) ON a = n ORDER BY id LIMIT 2 => 3|3|2|3; 10|3|9|3
SELECT count(*), sum(y.id) FROM p x, LATERAL (SELECT * FROM p WHERE a = x.id AND b = 3) y => 34|3289
SELECT count(*), sum(y.b) FROM p x JOIN LATERAL (SELECT b FROM p WHERE a = x.a AND b < x.b ORDER BY b DESC LIMIT 1) y ON true => 160|560
WITH p AS NOT MATERIALIZED (SELECT id + 1 AS id FROM p), q AS (SELECT min(id) FROM p) SELECT (TABLE q), max(a.id), count(*) FROM p a JOIN p b USING (id) => 2|201|200

## The top of each group, a long roll-up, and groups of two texts
CREATE TABLE c (n int, a text, b text) WITH (engine = columnar) => @varve ok
INSERT INTO c SELECT i, 'a' || i % 3, nullif('b' || i % 5, 'b4') FROM generate_series(1, 600) i => @varve ok 600
VACUUM c => @varve ok
SELECT sum(n) FROM (SELECT n, rank() OVER (PARTITION BY a ORDER BY n DESC) r FROM c) s WHERE r <= 2 => @varve 3585
SELECT count(*), sum(n) FROM (SELECT count(*) n FROM c GROUP BY ROLLUP (a, b)) s => @varve 19|1800
SELECT a, b, count(*) FROM c GROUP BY a, b ORDER BY a, b DESC LIMIT 2 => @varve a0|NULL|40; a0|b3|40

## A commit after that of another session, and a selective filter
CREATE TABLE busy (id int PRIMARY KEY, n int, s text) => ok
INSERT INTO busy SELECT i, i % 50, 's' || i % 7 FROM generate_series(1, 200) i => ok 200
BEGIN => ok
UPDATE busy SET n = -n WHERE n = 49 => ok 4
b: DELETE FROM busy WHERE id = 1 => ok 1
COMMIT => ok
b: SELECT id FROM busy WHERE n < 0 AND s = 's1' => 99

## Long values that a statement does not need
CREATE TABLE page (id int PRIMARY KEY, views int, body text, doc jsonb) => ok
INSERT INTO page VALUES (1, 0, repeat('x', 3000), to_jsonb(repeat('y', 3000))), (2, 0, NULL, NULL) => ok 2
UPDATE page SET views = views + 1 WHERE body IS NOT NULL => ok 1
SELECT views, body IS NULL, doc IS NULL FROM page ORDER BY id => 1|f|f; 0|t|t
SELECT count(body), count(doc), max(length(body)) FROM page => 1|1|3000

## Constraints that are added to a table with rows
CREATE TABLE maker (code text PRIMARY KEY) => ok
CREATE TABLE made (note text, n int, maker text) => ok
INSERT INTO maker VALUES ('a'), ('b') => ok 2
INSERT INTO made VALUES ('x', 1, 'a'), ('y', 2, 'a'), (NULL, 3, NULL), ('z', 4, 'c'), ('z', 5, 'c') => ok 5
ALTER TABLE made ADD FOREIGN KEY (maker) REFERENCES maker => error 23503
ALTER TABLE made ADD CHECK (n < 5 OR maker = 'a') => error 23514
ALTER TABLE made ADD CHECK (false) => error 23514
INSERT INTO maker VALUES ('c') => ok 1
ALTER TABLE made ADD FOREIGN KEY (maker) REFERENCES maker, ADD CHECK (n < 5 OR maker = 'c') => ok
ALTER TABLE made ADD body text => ok
UPDATE made SET body = repeat(md5(n::text), 1000 * n) => ok 5
ALTER TABLE made ADD CHECK (length(body) < 160000) => error 23514
ALTER TABLE made ADD CHECK (length(body) = 32000 * n) => ok
