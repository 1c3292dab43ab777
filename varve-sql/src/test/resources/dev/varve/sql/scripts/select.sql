## Joins and stars
CREATE TABLE a (id integer PRIMARY KEY, x text) => ok
CREATE TABLE b (id integer PRIMARY KEY, y text) => ok
INSERT INTO a VALUES (1, 'p'), (2, 'q'), (3, 'q'), (4, 'r') => ok 4
INSERT INTO b VALUES (2, 'u'), (5, 'v') => ok 2
SELECT j.* FROM (a JOIN b USING (id)) AS j => 2|q|u
SELECT j.k, j.y FROM (a FULL JOIN b USING (id)) j(k), a WHERE a.id = 1 AND k > 3 ORDER BY 1 => 4|NULL; 5|v
SELECT a.x FROM (a JOIN b USING (id)) j => error 42P01
SELECT u.*, a.x FROM a JOIN b USING (id) AS u => 2|q
SELECT u.x FROM a JOIN b USING (id) AS u => error 42703
SELECT s.* FROM b, LATERAL (SELECT b.*) s ORDER BY 1 => 2|u; 5|v
TABLE b ORDER BY id DESC => 5|v; 2|u
SELECT count(*) FROM ONLY a => 4
SELECT count(*) FROM (SELECT FROM a) t => 4
SELECT id FROM a WHERE EXISTS (SELECT FROM b WHERE b.id = a.id) => 2
SELECT count(*) FROM (SELECT FROM a UNION SELECT FROM b) t => 1
SELECT id FROM a ORDER BY x USING >, id USING < => 4; 2; 3; 1
SELECT id FROM a ORDER BY id USING = => error 42809
SELECT x FROM a ORDER BY x FETCH FIRST 2 ROWS WITH TIES => p; q; q
SELECT x FROM a ORDER BY x OFFSET 1 FETCH FIRST ROW WITH TIES => q; q
SELECT count(*) FROM (SELECT x FROM a ORDER BY x OFFSET 2 FETCH FIRST 0 ROWS WITH TIES) t => 0
SELECT x FROM a FETCH FIRST 2 ROWS WITH TIES => error 42601

## TABLESAMPLE
CREATE TABLE t (id integer PRIMARY KEY) => ok
INSERT INTO t SELECT generate_series(1, 2000) => ok 2000
SELECT count(*) BETWEEN 300 AND 700 FROM t TABLESAMPLE BERNOULLI (25) => t
SELECT count(*) FROM t AS s TABLESAMPLE SYSTEM (100) WHERE s.id > 1000 => 1000
SELECT count(*) FROM t TABLESAMPLE SYSTEM (0) => 0
SELECT (SELECT sum(id) FROM t TABLESAMPLE BERNOULLI (50) REPEATABLE (1)) = (SELECT sum(id) FROM t TABLESAMPLE BERNOULLI (50) REPEATABLE (1)) => t
SELECT count(*) FROM t TABLESAMPLE BERNOULLI (101) => error 2202H
SELECT count(*) FROM t TABLESAMPLE other (1) => error 42704
CREATE VIEW v AS SELECT * FROM t => ok
SELECT count(*) FROM v TABLESAMPLE SYSTEM (1) => error 0A000

## Entries without columns
CREATE TABLE bare () => ok
INSERT INTO bare DEFAULT VALUES => ok 1
SELECT EXISTS (SELECT * FROM bare), (SELECT count(*) FROM (SELECT b.* FROM bare b) s) => t|1
SELECT 1, * FROM bare NATURAL JOIN (SELECT) e => 1
SELECT b FROM bare b => ()
UPDATE bare SET x = 1 => error 42703
INSERT INTO bare VALUES (1) => error 42601
INSERT INTO bare DEFAULT VALUES RETURNING 1 => 1
DELETE FROM bare RETURNING 2 => 2; 2

## Options of EXPLAIN
EXPLAIN (COSTS OFF, VERBOSE) SELECT * FROM generate_series(1, 3) => @varve Function Scan on generate_series(1, 3)
EXPLAIN (ANALYZE, TIMING false, SUMMARY 0) VALUES (1), (2) => @varve Values  (rows=2, actual rows=2 loops=1)
EXPLAIN (FORMAT JSON) (VALUES (1) UNION ALL VALUES (2)) LIMIT 1 => @varve [{"Plan": {"Node Type": "Limit 1", "Plan Rows": 1, "Plans": [{"Node Type": "Append", "Plan Rows": 2, "Plans": [{"Node Type": "Values", "Plan Rows": 1}, {"Node Type": "Values", "Plan Rows": 1}]}]}}]
EXPLAIN (ANALYZE, FORMAT JSON, COSTS OFF) VALUES (1) => @varve [{"Plan": {"Node Type": "Values", "Actual Rows": 1.00, "Actual Loops": 1, "Actual Total Time": <<[0-9.]+>>}, "Execution Time": <<[0-9.]+>>}]
EXPLAIN (VALUES (1)) => @varve Values  (rows=1)
EXPLAIN (COLOUR) SELECT 1 => error 42601
EXPLAIN (COSTS maybe) SELECT 1 => error 42601

## Stars in VALUES
SELECT v.* FROM (VALUES (1, 2)) t, LATERAL (VALUES (t.*), (3, 4)) v => 1|2; 3|4
SELECT v.* FROM (VALUES (1, 2)) t, LATERAL (VALUES (t.*), (3)) v => error 42601
## formats of EXPLAIN
CREATE FUNCTION shown(format text) RETURNS text LANGUAGE plpgsql AS $$ DECLARE p text; BEGIN EXECUTE 'EXPLAIN (FORMAT ' || format || ') SELECT * FROM generate_series(1, 9) n WHERE n < 3 LIMIT 1' INTO p; RETURN p; END $$ => ok
SELECT shown('xml')::xml IS DOCUMENT, shown('xml') ~ '<Plans>\s+<Plan>\s+<Node-Type>', shown('yaml') ~ '^- Plan: \n {4}Node Type: ".*\n {4}Plans: \n {6}- Node Type: ' => t|t|t
SELECT shown('html') => error 22023
