## Constructors and fields
SELECT ROW(1, 'a b', NULL, ''), (1, true), ROW(), ROW(ROW(1, 'x"y'), ARRAY[1, 2]), ARRAY[ROW(1, 'a')] => (1,"a b",,"")|(1,t)|()|("(1,""x""""y"")","{1,2}")|{"(1,a)"}
SELECT ROW(1), (ROW(1, 'a'::text)).f2 => @types row record, f2 text
SELECT (ROW(1, 2)).f2, (r).f1 FROM (SELECT ROW(7, 8) AS r) s => 2|7
SELECT (ROW(1, 2)).* => 1|2
SELECT (ROW(1)).nope => error 42703
SELECT (1).f1 => error 42809
SELECT '(1,2)'::record => error 0A000
## Whole rows
CREATE TABLE t (id int PRIMARY KEY, name text) => ok
INSERT INTO t VALUES (1, 'a'), (2, NULL) => ok 2
SELECT t, (t).name, ROW(t.*, 0), t::text FROM t ORDER BY t => error 42702
SELECT (t).* FROM t WHERE t IS NOT NULL => 1|a
SELECT a.id, b FROM t a LEFT JOIN t b ON b.id = a.id + 1 ORDER BY 1 => 1|(2,); 2|NULL
SELECT count(b), count(b.*), count(DISTINCT (a.id, b.name)) FROM t a LEFT JOIN t b ON b.id = a.id + 1 => 1|1|2
SELECT array_agg(s ORDER BY id) FROM (SELECT id, id * 2 AS twice FROM t) s => {"(1,2)","(2,4)"}
SELECT * FROM unnest(ARRAY(SELECT t FROM t ORDER BY id)) => 1|a; 2|NULL
## Comparisons
SELECT (1, NULL) IS NULL, (1, NULL) IS NOT NULL, (NULL, NULL) IS NULL, (1, 2) IS NOT NULL, NOT (1, NULL) IS NULL => f|f|t|t|t
SELECT (1, 2) < (1, 3), (1, NULL) < (2, 0), (1, NULL) = (1, 2), (1, NULL) <> (2, 2), (1, NULL) IS DISTINCT FROM (1, NULL), (1, 2) IN ((0, 0), (1, 2)) => t|t|NULL|t|f|t
SELECT a = b, a < c FROM (SELECT ROW(1, NULL::int) a, ROW(1, NULL::int) b, ROW(2, 0) c) s => t|t
SELECT (1, 2) = (SELECT 1, 2), (1, 2) < (SELECT 1, 3), (1, 2) = (SELECT 1, 2 WHERE false) => t|t|NULL
SELECT (1, 2) < ANY (VALUES (0, 0), (1, 3)), (1, 2) > ALL (VALUES (0, 0), (1, NULL)), (1, 2) <> ALL (VALUES (0, 0)) => t|NULL|t
SELECT (1, 2) = (1, 2, 3) => error 42601
SELECT ROW(1, 2) = ANY (ARRAY[ROW(0, 0), ROW(1, 2)]) => t
SELECT (x % 2, 0), count(*) FROM generate_series(1, 5) x GROUP BY 1 ORDER BY 1 DESC => (1,0)|3; (0,0)|2
SELECT 2 BETWEEN SYMMETRIC 3 AND 1, 2 NOT BETWEEN SYMMETRIC 3 AND 4, 2 BETWEEN ASYMMETRIC 3 AND 1 => t|t|f
