## In FROM
SELECT * FROM generate_series(1, 3)
SELECT generate_series FROM pg_catalog.generate_series(5, 1, -2)
SELECT * FROM generate_series(1, 2) AS g => @types
SELECT * FROM generate_series(1, 3000000000, 2000000000) g(n)
SELECT * FROM generate_series(0.5, 1.6, 0.55)
SELECT * FROM generate_series(2147483646, 2147483647)
SELECT * FROM generate_series(timestamp '2024-01-31', timestamp '2024-04-01', '1 month')
SELECT * FROM generate_series(timestamptz '2024-01-01 00:00+00', '2024-01-01 01:00+00', '30 minutes')
SELECT * FROM generate_series(date '2024-01-01', date '2024-01-02', interval '1 day') d
SELECT count(*) FROM generate_series(1, NULL)
SELECT * FROM generate_series(1, 3, 0)
SELECT * FROM generate_series(10, 30, 10) WITH ORDINALITY
SELECT n, i FROM generate_series(10, 20, 10) WITH ORDINALITY AS t(n, i)
SELECT * FROM ROWS FROM (generate_series(1, 3), generate_series(7, 8), upper('x')) WITH ORDINALITY t(a, b, c, n)
SELECT a, b FROM generate_series(1, 3) a, generate_series(a, 2) b ORDER BY 1, 2
SELECT a, b FROM generate_series(1, 3) a LEFT JOIN generate_series(a, 2) b ON b > 1 ORDER BY 1, 2
SELECT * FROM lower('ABC')
SELECT t, t.word FROM lower('ABC') t(word)
SELECT * FROM coalesce(NULL, 4) c
SELECT * FROM generate_series(1, 2) AS t(a integer)
SELECT * FROM generate_series(1, generate_series(1, 2))
SELECT * FROM generate_series(1, 2) t(a, b)
SELECT * FROM no_such_function(1)
SELECT * FROM count(1)

## They stream
SELECT generate_series(1, 9000000000000) LIMIT 2
SELECT * FROM generate_series(1, 9000000000000) LIMIT 2 => @varve 1; 2

## In the select list
CREATE TABLE pack (id integer PRIMARY KEY, n integer)
INSERT INTO pack VALUES (1, 2), (2, 0), (3, 3)
SELECT id, generate_series(1, n) * 10 FROM pack ORDER BY 1, 2
SELECT generate_series(1, 3), generate_series(1, 2)
SELECT generate_series(1, generate_series(1, 3))
SELECT generate_series(1, n) AS k, count(*) FROM pack GROUP BY 1 ORDER BY 1
SELECT count(*), generate_series(1, max(n)) FROM pack
SELECT id, row_number() OVER (ORDER BY id), generate_series(1, n) FROM pack ORDER BY 1, 3
SELECT DISTINCT generate_series(1, n) FROM pack ORDER BY 1 DESC
SELECT id FROM pack ORDER BY generate_series(1, n), id LIMIT 4
SELECT id FROM pack WHERE id IN (SELECT generate_series(2, 9)) ORDER BY 1
SELECT id FROM pack WHERE EXISTS (SELECT generate_series(1, n)) ORDER BY 1
INSERT INTO pack SELECT generate_series(10, 12), 1
SELECT id FROM pack WHERE generate_series(1, 2) = id
SELECT CASE WHEN id = 1 THEN generate_series(1, 2) END FROM pack
SELECT sum(generate_series(1, 2))
SELECT id, generate_series(1, n) FROM pack GROUP BY n
UPDATE pack SET n = generate_series(1, 2)
