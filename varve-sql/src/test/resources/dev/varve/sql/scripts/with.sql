## Changes in WITH
CREATE TABLE live (id integer PRIMARY KEY, v text) => ok
CREATE TABLE archive (id integer PRIMARY KEY, v text) => ok
INSERT INTO live VALUES (1, 'a'), (2, 'b'), (3, 'c') => ok 3
WITH moved AS (DELETE FROM live WHERE id < 3 RETURNING *) INSERT INTO archive SELECT * FROM moved => ok 2
WITH u AS (UPDATE live SET v = 'z' RETURNING id, v) SELECT u.v, live.v FROM u JOIN live USING (id) => z|c
WITH i AS (INSERT INTO live VALUES (4, 'd'), (5, 'e') RETURNING id) SELECT * FROM i LIMIT 0 => (no rows)
WITH i AS (INSERT INTO live VALUES (6, 'f')) SELECT count(*) FROM live => 3
WITH a(k) AS (DELETE FROM archive RETURNING id), b AS (INSERT INTO live SELECT k + 10, 'n' FROM a RETURNING id) SELECT (SELECT sum(k) FROM a), (SELECT count(*) FROM b WHERE id > x) FROM (VALUES (10), (11)) t(x) => 3|2; 3|1
WITH RECURSIVE b AS (SELECT id FROM a), a AS (DELETE FROM live WHERE id > 10 RETURNING id) SELECT * FROM b ORDER BY 1 => 11; 12
WITH d AS (DELETE FROM live WHERE id = 3) UPDATE live SET v = 'kept' WHERE id = 3 => ok 1
SELECT * FROM live ORDER BY id => 3|kept; 4|d; 5|e; 6|f
WITH d AS (DELETE FROM live RETURNING id) SELECT 1 / (id - 6) FROM d => error 22012
WITH d AS (DELETE FROM live) SELECT * FROM d => error 0A000
SELECT * FROM (WITH d AS (DELETE FROM live RETURNING *) SELECT * FROM d) t => error 0A000
CREATE VIEW v AS WITH d AS (DELETE FROM live RETURNING *) SELECT * FROM d => error 0A000
BEGIN READ ONLY => ok
WITH d AS (DELETE FROM live) SELECT 1 => error 25006
ROLLBACK => ok
SELECT count(*) FROM live => 4

## Foreign keys hold at the end of the statement
CREATE TABLE parent (id integer PRIMARY KEY) => ok
CREATE TABLE child (id integer REFERENCES parent) => ok
WITH c AS (INSERT INTO child VALUES (1) RETURNING id) INSERT INTO parent SELECT id FROM c => ok 1
WITH c AS (INSERT INTO child VALUES (2)) SELECT 1 => error 23503
WITH p AS (DELETE FROM parent RETURNING id) DELETE FROM child WHERE id IN (SELECT id FROM p) => ok 1

## A job is claimed once
CREATE TABLE job (id integer PRIMARY KEY, state text) => ok
INSERT INTO job VALUES (1, 'new') => ok 1
BEGIN => ok
WITH c AS (UPDATE job SET state = 'a' WHERE state = 'new' RETURNING id) SELECT count(*) FROM c => 1
b: WITH c AS (UPDATE job SET state = 'b' WHERE state = 'new' RETURNING id) SELECT count(*) FROM c => @blocks
COMMIT => ok
b: ... => 0

## Recursion
WITH RECURSIVE r(n) AS (SELECT 5 UNION ALL SELECT min(n) FROM r WHERE n > 9) SELECT count(*) FROM r => error 42P19
WITH RECURSIVE r(n) AS (SELECT 1 UNION ALL SELECT k FROM (VALUES (1)) t(k) LEFT JOIN r ON n = k) SELECT count(*) FROM r => error 42P19
WITH RECURSIVE r(n) AS (SELECT 1 UNION ALL SELECT (SELECT n FROM r)) SELECT count(*) FROM r => error 42P19
WITH RECURSIVE r(n) AS (SELECT n FROM r UNION ALL SELECT 1) SELECT * FROM r => error 42P19
WITH RECURSIVE r(n) AS (SELECT n FROM r) SELECT * FROM r => error 42P19
WITH RECURSIVE a(n) AS (SELECT 1 UNION SELECT n FROM b), b(n) AS (SELECT 1 UNION SELECT n FROM a) SELECT * FROM a => error 0A000
WITH RECURSIVE a AS (SELECT n * 2 FROM b), b(n) AS ((SELECT 1 UNION ALL SELECT n + 1 FROM b WHERE n < 3)) SELECT * FROM a => 2; 4; 6
WITH a AS MATERIALIZED (SELECT 1 AS n), b AS NOT MATERIALIZED (SELECT n + 1 AS n FROM a) SELECT * FROM b => 2

## SEARCH and CYCLE
CREATE TABLE edge (a integer, b integer) => ok
INSERT INTO edge VALUES (1, 2), (1, 3), (2, 4) => ok 3
WITH RECURSIVE r(n) AS (SELECT 1 UNION ALL SELECT b FROM edge JOIN r ON a = n) SEARCH DEPTH FIRST BY n SET o SELECT * FROM r ORDER BY o => 1|{(1)}; 2|{(1),(2)}; 4|{(1),(2),(4)}; 3|{(1),(3)}
WITH RECURSIVE r(n) AS (SELECT 1 UNION ALL SELECT b FROM edge JOIN r ON a = n) SEARCH BREADTH FIRST BY n SET o SELECT * FROM r ORDER BY o => 1|(0,1); 2|(1,2); 3|(1,3); 4|(2,4)
INSERT INTO edge VALUES (4, 1) => ok 1
WITH RECURSIVE r(n) AS (SELECT 1 UNION ALL SELECT b FROM edge JOIN r ON a = n) CYCLE n SET seen USING path SELECT * FROM r ORDER BY path => 1|f|{(1)}; 2|f|{(1),(2)}; 4|f|{(1),(2),(4)}; 1|t|{(1),(2),(4),(1)}; 3|f|{(1),(3)}
WITH RECURSIVE r(n) AS (SELECT 2 UNION SELECT b FROM r, edge WHERE a = n) SEARCH BREADTH FIRST BY n SET o CYCLE n SET seen TO 'y' DEFAULT 'n' USING path SELECT n, seen FROM r ORDER BY o => 2|n; 4|n; 1|n; 2|y; 3|n
WITH RECURSIVE r(n) AS (SELECT 1 UNION ALL SELECT b FROM edge JOIN r ON a = n) CYCLE m SET seen USING path SELECT * FROM r => error 42601
WITH RECURSIVE r(n) AS (SELECT 1) SEARCH DEPTH FIRST BY n SET o SELECT * FROM r => error 42601
WITH RECURSIVE r(n) AS (SELECT 0 UNION ALL SELECT (n + 1) % 2 FROM r WHERE NOT c) CYCLE n SET c USING p SELECT n, c FROM r => 0|f; 1|f; 0|t
WITH RECURSIVE r(n) AS (SELECT 0 UNION ALL SELECT r.* FROM r) CYCLE n SET c USING p SELECT n, c FROM r => 0|f; 0|t
WITH RECURSIVE r(n) AS MATERIALIZED (SELECT 1 UNION ALL SELECT n + 1 FROM r) SELECT * FROM r LIMIT 2 => 1; 2

## Storing what a change returns
CREATE TABLE t (id integer) => ok
INSERT INTO t VALUES (1), (2), (3) => ok 3
CREATE TABLE gone AS WITH d AS (DELETE FROM t WHERE id = 1 RETURNING id) TABLE d => ok 1
WITH d AS (DELETE FROM t WHERE id = 2 RETURNING id) SELECT * INTO gone2 FROM d => ok 1
CREATE MATERIALIZED VIEW m AS WITH d AS (DELETE FROM t RETURNING id) TABLE d => error 0A000
DECLARE c CURSOR WITH HOLD FOR WITH d AS (DELETE FROM t RETURNING id) TABLE d => error 0A000
SELECT * FROM t, gone, gone2 => 3|1|2

## A stored query keeps the rows of all its readers
CREATE TABLE sales AS SELECT i % 4 AS y, i % 3 AS c, i AS n FROM generate_series(1, 24) i => ok 24
CREATE VIEW yearly AS SELECT 'a' AS kind, y, c, sum(n) AS n FROM sales GROUP BY y, c UNION ALL SELECT 'b', y, c, count(*) FROM sales GROUP BY y, c => ok
WITH s AS (TABLE yearly) SELECT p.c, p.n, q.n FROM s p JOIN s q USING (c) WHERE p.y = 1 AND q.y = 1 + 1 AND p.kind = 'a' AND q.kind = 'b' AND p.n > 15 ORDER BY 1 => 0|30|2; 2|22|2
WITH s AS (TABLE yearly) SELECT count(*), count(q.n) FROM s p LEFT JOIN s q ON p.c = q.c AND p.y = 1 AND q.y = 2 => 30|12
WITH s AS (TABLE yearly) SELECT count(*) FROM s p FULL JOIN s q ON p.c = q.c AND p.y = 1 AND q.y = 2 => 48
WITH s AS (TABLE yearly), u AS (SELECT * FROM s WHERE c = 1) SELECT (SELECT sum(n) FROM u WHERE y = 1), (SELECT sum(n) FROM u WHERE y = 2), (SELECT sum(n) FROM s WHERE y = 3 AND c = 2) => 16|34|36
WITH s AS (SELECT n, rank() OVER (ORDER BY n) r FROM sales ORDER BY n DESC LIMIT 5) SELECT r FROM s WHERE n < 21 UNION ALL SELECT r FROM s WHERE n = 3 => 20
WITH s AS (TABLE sales) SELECT count(*) FROM s WHERE n = 1 AND NOT EXISTS (SELECT FROM (SELECT * FROM s ORDER BY n LIMIT 2) f WHERE n = 9) => 1
SELECT count(*), count(kind) FROM sales LEFT JOIN yearly USING (n) WHERE kind IS NULL OR kind = 'a' => 23|6
