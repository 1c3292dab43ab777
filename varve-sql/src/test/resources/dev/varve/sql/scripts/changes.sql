## RETURNING old and new
CREATE TABLE t (id integer PRIMARY KEY, a integer DEFAULT 7, b text)
INSERT INTO t (id) VALUES (1) RETURNING old.id, new.a, a
INSERT INTO t (id) VALUES (2), (3) RETURNING old.*, new.*
UPDATE t SET a = a + id WHERE id < 3 RETURNING old.a, new.a, (SELECT new.a - old.a) => @unordered
UPDATE t SET id = 9 WHERE id = 3 RETURNING WITH (OLD AS o, NEW AS n) o.id, n.id
INSERT INTO t VALUES (1, 0), (4, 0) ON CONFLICT (id) DO UPDATE SET a = excluded.a RETURNING old.a, new.a
DELETE FROM t WHERE id = 9 RETURNING id, old.id, new.id
UPDATE t AS old SET a = 50 WHERE id = 4 RETURNING old.a
DELETE FROM t RETURNING WITH (OLD AS t) 1
DELETE FROM t RETURNING WITH (OLD AS x, NEW AS x) 1

## Row assignment
CREATE TABLE t (id integer PRIMARY KEY, a integer DEFAULT 7, b text)
INSERT INTO t VALUES (1, 1, 'x'), (2, 2, 'y')
UPDATE t SET (a, b) = ROW(DEFAULT, b || a) WHERE id = 1 RETURNING *
UPDATE t SET (b, a) = (SELECT u.b, u.a FROM t u WHERE u.id = t.id + 1) RETURNING * => @unordered
UPDATE t SET (a, b) = (SELECT n, n::text FROM (SELECT (random() * 1e9)::integer + id AS n) r) RETURNING a::text = b
INSERT INTO t VALUES (1, 5) ON CONFLICT (id) DO UPDATE SET (a, b) = (SELECT excluded.a * 2, 'c') RETURNING *
UPDATE t SET (a, b) = (SELECT a, b FROM t)
UPDATE t SET (a, b) = (SELECT 1)

## Through views
CREATE TABLE item (id integer PRIMARY KEY, price integer DEFAULT 3, secret text DEFAULT 's')
CREATE VIEW cheap AS SELECT price AS cost, id, price * 2 AS twice FROM item WHERE price < 10 ORDER BY id
CREATE VIEW odd AS SELECT id AS k, cost, twice + 1 AS more FROM cheap WHERE id % 2 = 1
INSERT INTO cheap VALUES (5, 1), (20, 3) RETURNING *
INSERT INTO odd (k) VALUES (2), (5) RETURNING *
UPDATE odd SET cost = more WHERE more > 0 RETURNING *, old.cost => @unordered
INSERT INTO cheap VALUES (1, 2) ON CONFLICT (id) DO UPDATE SET cost = cheap.twice + excluded.cost RETURNING *
MERGE INTO odd USING (VALUES (5), (7)) s(n) ON k = n WHEN MATCHED THEN UPDATE SET cost = 0 WHEN NOT MATCHED THEN INSERT (k) VALUES (n)
DELETE FROM cheap WHERE twice < 7
SELECT * FROM item ORDER BY id
UPDATE cheap SET twice = 1
UPDATE cheap SET secret = 'x'
CREATE VIEW total AS SELECT sum(price) FROM item
DELETE FROM total
CREATE VIEW first AS SELECT * FROM item LIMIT 1
UPDATE first SET price = 0
