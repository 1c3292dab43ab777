## In FROM
SELECT * FROM generate_series(1, 3) => 1; 2; 3
SELECT generate_series FROM pg_catalog.generate_series(5, 1, -2) => 5; 3; 1
SELECT * FROM generate_series(1, 2) AS g => @types g int4
SELECT * FROM generate_series(1, 3000000000, 2000000000) g(n) => 1; 2000000001
SELECT * FROM generate_series(0.5, 1.6, 0.55) => 0.5; 1.05; 1.60
SELECT * FROM generate_series(2147483646, 2147483647) => 2147483646; 2147483647
SELECT * FROM generate_series(timestamp '2024-01-31', timestamp '2024-04-01', '1 month') => 2024-01-31 00:00:00; 2024-02-29 00:00:00; 2024-03-29 00:00:00
SELECT * FROM generate_series(timestamptz '2024-01-01 00:00+00', '2024-01-01 01:00+00', '30 minutes') => 2024-01-01 00:00:00+00; 2024-01-01 00:30:00+00; 2024-01-01 01:00:00+00
SELECT * FROM generate_series(date '2024-01-01', date '2024-01-02', interval '1 day') d => 2024-01-01 00:00:00+00; 2024-01-02 00:00:00+00
SELECT count(*) FROM generate_series(1, NULL) => 0
SELECT * FROM generate_series(1, 3, 0) => error 22023
SELECT * FROM generate_series(10, 30, 10) WITH ORDINALITY => 10|1; 20|2; 30|3
SELECT n, i FROM generate_series(10, 20, 10) WITH ORDINALITY AS t(n, i) => 10|1; 20|2
SELECT * FROM ROWS FROM (generate_series(1, 3), generate_series(7, 8), upper('x')) WITH ORDINALITY t(a, b, c, n) => 1|7|X|1; 2|8|NULL|2; 3|NULL|NULL|3
SELECT a, b FROM generate_series(1, 3) a, generate_series(a, 2) b ORDER BY 1, 2 => 1|1; 1|2; 2|2
SELECT a, b FROM generate_series(1, 3) a LEFT JOIN generate_series(a, 2) b ON b > 1 ORDER BY 1, 2 => 1|2; 2|2; 3|NULL
SELECT * FROM lower('ABC') => abc
SELECT t, t.word FROM lower('ABC') t(word) => abc|abc
SELECT * FROM coalesce(NULL, 4) c => 4
SELECT * FROM generate_series(1, 2) AS t(a integer) => error 42601
SELECT * FROM generate_series(1, generate_series(1, 2)) => error 0A000
SELECT * FROM generate_series(1, 2) t(a, b) => error 42P10
SELECT * FROM no_such_function(1) => error 42883
SELECT * FROM count(1) => error 42803

## They stream
SELECT generate_series(1, 9000000000000) LIMIT 2 => 1; 2
SELECT * FROM generate_series(1, 9000000000000) LIMIT 2 => @varve 1; 2

## In the select list
CREATE TABLE pack (id integer PRIMARY KEY, n integer) => ok
INSERT INTO pack VALUES (1, 2), (2, 0), (3, 3) => ok 3
SELECT id, generate_series(1, n) * 10 FROM pack ORDER BY 1, 2 => 1|10; 1|20; 3|10; 3|20; 3|30
SELECT generate_series(1, 3), generate_series(1, 2) => 1|1; 2|2; 3|NULL
SELECT generate_series(1, generate_series(1, 3)) => 1; 1; 2; 1; 2; 3
SELECT generate_series(1, n) AS k, count(*) FROM pack GROUP BY 1 ORDER BY 1 => 1|2; 2|2; 3|1
SELECT count(*), generate_series(1, max(n)) FROM pack => 3|1; 3|2; 3|3
SELECT id, row_number() OVER (ORDER BY id), generate_series(1, n) FROM pack ORDER BY 1, 3 => 1|1|1; 1|1|2; 3|3|1; 3|3|2; 3|3|3
SELECT DISTINCT generate_series(1, n) FROM pack ORDER BY 1 DESC => 3; 2; 1
SELECT id FROM pack ORDER BY generate_series(1, n), id LIMIT 4 => 1; 3; 1; 3
SELECT id FROM pack WHERE id IN (SELECT generate_series(2, 9)) ORDER BY 1 => 2; 3
SELECT id FROM pack WHERE EXISTS (SELECT generate_series(1, n)) ORDER BY 1 => 1; 3
INSERT INTO pack SELECT generate_series(10, 12), 1 => ok 3
SELECT id FROM pack WHERE generate_series(1, 2) = id => error 0A000
SELECT CASE WHEN id = 1 THEN generate_series(1, 2) END FROM pack => error 0A000
SELECT sum(generate_series(1, 2)) => error 0A000
SELECT id, generate_series(1, n) FROM pack GROUP BY n => error 42803
UPDATE pack SET n = generate_series(1, 2) => error 0A000

## Rows as results
SELECT * FROM unnest(ARRAY[ROW(1, 'a'::text), NULL]) AS u(n integer, s text) => 1|a; NULL|NULL
SELECT * FROM unnest(ARRAY[ROW(1, 'a'::text)]) AS u(n text, s text) => error 42804
SELECT u, u.s FROM unnest(ARRAY[1, 2], ARRAY['a']) u(n, s) => (1,a)|a; (2,)|NULL
SELECT jsonb_each('{"a": 1}'), (jsonb_each('{"b": 2}')).* => (a,1)|b|2
SELECT e, e.value FROM jsonb_array_elements('[1]') e => 1|1
