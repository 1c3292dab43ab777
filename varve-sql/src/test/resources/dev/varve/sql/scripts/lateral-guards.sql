# A join condition on the left rows applies before a lateral function runs.

## Guards
CREATE TABLE t (n int, j jsonb) => ok
INSERT INTO t VALUES (1, 'null'), (2, '{"a": {"b": 1}, "c": 2}') => ok 2
SELECT k FROM t JOIN LATERAL jsonb_object_keys(j) k ON jsonb_typeof(j) = 'object' AND k <> 'c' => a
SELECT n, i FROM t JOIN LATERAL generate_series(1, n) i ON EXISTS (SELECT FROM t u WHERE u.n > t.n) AND i = (SELECT min(u.n) FROM t u WHERE u.n >= i) => 1|1
SELECT n, i FROM t LEFT JOIN LATERAL generate_series(1, n) i ON n > 1 ORDER BY 1, 2 => 1|NULL; 2|1; 2|2
SELECT n, (SELECT count(*) FROM t u JOIN LATERAL generate_series(1, u.n) i ON u.n = t.n) FROM t ORDER BY 1 => 1|1; 2|2
WITH RECURSIVE v (j) AS (SELECT j FROM t UNION SELECT j -> k FROM v JOIN LATERAL jsonb_object_keys(j) k ON jsonb_typeof(j) = 'object') SELECT count(*) FROM v => 5
