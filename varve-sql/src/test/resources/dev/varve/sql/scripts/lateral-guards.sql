# A join condition on the left rows applies before a lateral function runs.

## Guards
CREATE TABLE t (n int, j jsonb) => ok
INSERT INTO t VALUES (1, 'null'), (2, '{"a": {"b": 1}, "c": 2}') => ok 2
SELECT k FROM t JOIN LATERAL jsonb_object_keys(j) k ON jsonb_typeof(j) = 'object' AND k <> 'c' => a
SELECT n, i FROM t JOIN LATERAL generate_series(1, n) i ON EXISTS (SELECT FROM t u WHERE u.n > t.n) AND i = (SELECT min(u.n) FROM t u WHERE u.n >= i) => 1|1
SELECT n, i FROM t LEFT JOIN LATERAL generate_series(1, n) i ON n > 1 ORDER BY 1, 2 => 1|NULL; 2|1; 2|2
SELECT n, (SELECT count(*) FROM t u JOIN LATERAL generate_series(1, u.n) i ON u.n = t.n) FROM t ORDER BY 1 => 1|1; 2|2
WITH RECURSIVE v (j) AS (SELECT j FROM t UNION SELECT j -> k FROM v JOIN LATERAL jsonb_object_keys(j) k ON jsonb_typeof(j) = 'object') SELECT count(*) FROM v => 5

## The bounds of a range join fail only for a row with a partner
CREATE TABLE event (k int, at int) => ok
CREATE TABLE period (k int, lo int, hi int) => ok
INSERT INTO event SELECT i % 3, i FROM generate_series(1, 900) i => ok 900
INSERT INTO period SELECT i % 3, i, i + 5 FROM generate_series(1, 900) i => ok 900
INSERT INTO period VALUES (77, 0, 2147483647), (NULL, 0, 2147483647), (1, NULL, 5), (1, 5, NULL) => ok 4
INSERT INTO event VALUES (88, 2147483647), (1, NULL) => ok 2
SELECT count(*) FROM event e JOIN period p ON e.k = p.k AND e.at >= p.lo AND e.at < p.hi + 1 => 1797
SELECT count(*) FROM event e JOIN period p ON e.k = p.k AND e.at * 1000 BETWEEN p.lo * 1000 AND p.hi * 1000 => 1797
SELECT count(*), count(e.k), count(p.lo) FROM event e FULL JOIN period p ON e.k = p.k AND e.at + 1 BETWEEN p.lo + 1 AND p.hi + 1 => 1803|1799|1800
SELECT count(*) FROM period p WHERE NOT EXISTS (SELECT FROM event e WHERE e.k = p.k AND e.at > p.lo AND e.at < p.hi + 1) => 7
SELECT count(*), sum(c.at) FROM period p LEFT JOIN LATERAL (SELECT at FROM event e WHERE e.k = p.k AND e.at <= p.hi + 1 ORDER BY at DESC LIMIT 1) c ON true WHERE p.k < 3 => 902|410827
INSERT INTO period VALUES (1, 5000, 2147483647) => ok 1
INSERT INTO event VALUES (2, -2147483648) => ok 1
SELECT count(*) FROM event e JOIN period p ON e.k = p.k AND e.at >= p.lo AND e.at < p.hi + 1 => 1797
SELECT count(*) FROM event e JOIN period p ON e.k = p.k AND e.at >= p.lo AND e.at - 1 < p.hi => 1797
INSERT INTO event VALUES (1, 5001) => ok 1
SELECT count(*) FROM event e JOIN period p ON e.k = p.k AND e.at >= p.lo AND e.at < p.hi + 1 => error 22003
SELECT count(*) FROM event e JOIN period p ON e.k = p.k AND e.at - 1 BETWEEN p.lo AND p.hi => error 22003
