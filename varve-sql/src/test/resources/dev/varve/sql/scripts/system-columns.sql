## ctid identifies a row
CREATE TABLE heap (a int, b text) => ok
INSERT INTO heap VALUES (1, 'x'), (1, 'x'), (2, 'y'), (1, 'x'), (2, 'y'), (3, NULL) => ok 6
SELECT ctid, *, pg_typeof(ctid), tableoid = 'heap'::regclass, xmax FROM heap ORDER BY ctid => (0,1)|1|x|tid|t|0; (0,2)|1|x|tid|t|0; (0,3)|2|y|tid|t|0; (0,4)|1|x|tid|t|0; (0,5)|2|y|tid|t|0; (0,6)|3|NULL|tid|t|0
SELECT a FROM heap WHERE ctid = '(0,3)' => 2
SELECT a FROM heap WHERE ctid IN ('(0,3)', '(0,3)', '(9,9)', NULL, '(0,6)') ORDER BY a => 2; 3
SELECT count(*) FROM heap WHERE ctid > '(0,2)' AND ctid < '(1,0)' => 4
SELECT a, min(ctid), max(ctid) FROM heap GROUP BY a ORDER BY a => 1|(0,1)|(0,4); 2|(0,3)|(0,5); 3|(0,6)|(0,6)
SELECT ctid FROM heap GROUP BY a => error 42803
DELETE FROM heap h USING heap g WHERE h.ctid > g.ctid AND h.a = g.a AND h.a = 2 RETURNING h.ctid => (0,5)
DELETE FROM heap WHERE ctid NOT IN (SELECT min(ctid) FROM heap GROUP BY a, b) => ok 2
INSERT INTO heap VALUES (4, 'z') RETURNING ctid => (0,7)
SELECT h.a, g.ctid, g.tableoid IS NULL FROM heap h LEFT JOIN heap g ON g.a = h.a + 3 ORDER BY 1 => 1|(0,7)|f; 2|NULL|t; 3|NULL|t; 4|NULL|t
SELECT ctid FROM heap, heap g => error 42702
SELECT ctid FROM (SELECT * FROM heap) heap => error 42703
CREATE VIEW seen AS SELECT * FROM heap => ok
SELECT ctid FROM seen => error 42703
CREATE VIEW addressed AS SELECT ctid AS place, a FROM heap => ok
# Not under COPIES: a copy may number its rows anew
SELECT * FROM addressed WHERE a = 3 => (0,6)|3
SELECT '(1,65536)'::tid => error 22P02
SELECT '(7,2)'::tid::text, '(7,2)'::tid < '(10,1)' => (7,2)|t
CREATE TABLE jobs (name text, n int, done bool DEFAULT false, PRIMARY KEY (name, n)) => ok
INSERT INTO jobs SELECT 'job' || i % 3, i - 5 FROM generate_series(1, 20) i => ok 20
UPDATE jobs SET done = true WHERE ctid = (SELECT ctid FROM jobs WHERE NOT done ORDER BY n LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING name, n => job1|-4
DELETE FROM jobs WHERE ctid = ANY (ARRAY(SELECT ctid FROM jobs ORDER BY n DESC LIMIT 5)) => ok 5
DELETE FROM jobs WHERE ctid IN (SELECT ctid FROM jobs ORDER BY n DESC LIMIT 5) => ok 5
SELECT count(*), count(DISTINCT j.ctid) FROM jobs j JOIN jobs k ON k.ctid = j.ctid::text::tid => 10|10
WITH changed AS (UPDATE jobs SET n = n + 100 WHERE done RETURNING ctid) SELECT count(ctid) FROM changed => 1
INSERT INTO jobs VALUES ('job1', 96), ('new', 1) ON CONFLICT (name, n) DO UPDATE SET done = false RETURNING name, xmax = 0 AS inserted, ctid IS NULL => job1|f|f; new|t|f
INSERT INTO jobs AS j VALUES ('new', 1) ON CONFLICT (name, n) DO UPDATE SET done = j.ctid IS NOT NULL RETURNING done, (j.xmax::text::bigint > 0) => t|t
CREATE TABLE big (id int PRIMARY KEY, v int) => ok
INSERT INTO big SELECT i, i FROM generate_series(1, 2000) i => ok 2000
EXPLAIN DELETE FROM big WHERE ctid IN (SELECT ctid FROM big LIMIT 5) => @varve <<.*Address Lookup.*>>
EXPLAIN WITH few AS (SELECT ctid FROM big LIMIT 5) UPDATE big SET v = 0 FROM few WHERE big.ctid = few.ctid => @varve <<.*Address Lookup.*>>
