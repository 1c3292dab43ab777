## RETURNING old and new
CREATE TABLE t (id integer PRIMARY KEY, a integer DEFAULT 7, b text) => ok
INSERT INTO t (id) VALUES (1) RETURNING old.id, new.a, a => NULL|7|7
INSERT INTO t (id) VALUES (2), (3) RETURNING old.*, new.* => NULL|NULL|NULL|2|7|NULL; NULL|NULL|NULL|3|7|NULL
UPDATE t SET a = a + id WHERE id < 3 RETURNING old.a, new.a, (SELECT new.a - old.a) => @unordered 7|8|1; 7|9|2
UPDATE t SET id = 9 WHERE id = 3 RETURNING WITH (OLD AS o, NEW AS n) o.id, n.id => 3|9
INSERT INTO t VALUES (1, 0), (4, 0) ON CONFLICT (id) DO UPDATE SET a = excluded.a RETURNING old.a, new.a => 8|0; NULL|0
DELETE FROM t WHERE id = 9 RETURNING id, old.id, new.id => 9|9|NULL
UPDATE t AS old SET a = 50 WHERE id = 4 RETURNING old.a => 50
DELETE FROM t RETURNING WITH (OLD AS t) 1 => error 42712
DELETE FROM t RETURNING WITH (OLD AS x, NEW AS x) 1 => error 42712

## Row assignment
CREATE TABLE t (id integer PRIMARY KEY, a integer DEFAULT 7, b text) => ok
INSERT INTO t VALUES (1, 1, 'x'), (2, 2, 'y') => ok 2
UPDATE t SET (a, b) = ROW(DEFAULT, b || a) WHERE id = 1 RETURNING * => 1|7|x1
UPDATE t SET (b, a) = (SELECT u.b, u.a FROM t u WHERE u.id = t.id + 1) RETURNING * => @unordered 1|2|y; 2|NULL|NULL
UPDATE t SET (a, b) = (SELECT n, n::text FROM (SELECT (random() * 1e9)::integer + id AS n) r) RETURNING a::text = b => t; t
INSERT INTO t VALUES (1, 5) ON CONFLICT (id) DO UPDATE SET (a, b) = (SELECT excluded.a * 2, 'c') RETURNING * => 1|10|c
UPDATE t SET (a, b) = (SELECT a, b FROM t) => error 21000
UPDATE t SET (a, b) = (SELECT 1) => error 42601

## Through views
CREATE TABLE item (id integer PRIMARY KEY, price integer DEFAULT 3, secret text DEFAULT 's') => ok
CREATE VIEW cheap AS SELECT price AS cost, id, price * 2 AS twice FROM item WHERE price < 10 ORDER BY id => ok
CREATE VIEW odd AS SELECT id AS k, cost, twice + 1 AS more FROM cheap WHERE id % 2 = 1 => ok
INSERT INTO cheap VALUES (5, 1), (20, 3) RETURNING * => 5|1|10; 20|3|40
INSERT INTO odd (k) VALUES (2), (5) RETURNING * => 2|3|7; 5|3|7
UPDATE odd SET cost = more WHERE more > 0 RETURNING *, old.cost => @unordered 1|11|23|5; 5|7|15|3
INSERT INTO cheap VALUES (1, 2) ON CONFLICT (id) DO UPDATE SET cost = cheap.twice + excluded.cost RETURNING * => 7|2|14
MERGE INTO odd USING (VALUES (5), (7)) s(n) ON k = n WHEN MATCHED THEN UPDATE SET cost = 0 WHEN NOT MATCHED THEN INSERT (k) VALUES (n) => ok 2
DELETE FROM cheap WHERE twice < 7 => ok 2
SELECT * FROM item ORDER BY id => 1|11|s; 2|7|s; 3|20|s
UPDATE cheap SET twice = 1 => error 0A000
UPDATE cheap SET secret = 'x' => error 42703
CREATE VIEW total AS SELECT sum(price) FROM item => ok
DELETE FROM total => error 55000
CREATE VIEW first AS SELECT * FROM item LIMIT 1 => ok
UPDATE first SET price = 0 => error 55000

## CHECK OPTION
CREATE TABLE t (id integer PRIMARY KEY, n integer DEFAULT -1) => ok
CREATE TABLE allowed (id integer) => ok
INSERT INTO allowed VALUES (1), (2), (3) => ok 3
CREATE VIEW positive AS SELECT id, n, n * 2 AS twice FROM t WHERE n > 0 => ok
CREATE VIEW small AS SELECT * FROM positive WHERE twice < 20 WITH LOCAL CHECK OPTION => ok
CREATE VIEW listed AS SELECT * FROM small s WHERE EXISTS (SELECT 1 FROM allowed a WHERE a.id = s.id) WITH CHECK OPTION => ok
INSERT INTO small VALUES (9, 0) => ok 1
INSERT INTO small VALUES (8, 10) => error 44000
INSERT INTO small VALUES (8, NULL) => error 44000
INSERT INTO listed VALUES (1, 1), (2, 2) => ok 2
INSERT INTO listed VALUES (3) => error 44000
INSERT INTO listed VALUES (4, 1) => error 44000
UPDATE listed SET id = id + 2 => error 44000
UPDATE listed SET n = n + 7 => ok 2
INSERT INTO listed VALUES (1, 1) ON CONFLICT (id) DO UPDATE SET n = 50 => error 44000
INSERT INTO listed VALUES (1, 50) ON CONFLICT DO NOTHING => ok
MERGE INTO listed USING (VALUES (5)) s(k) ON id = k WHEN NOT MATCHED THEN INSERT VALUES (k, 1) => error 44000
ALTER VIEW small SET (check_option = cascaded) => ok
INSERT INTO small VALUES (7, 0) => error 44000
ALTER VIEW small RESET (check_option) => ok
INSERT INTO small VALUES (7, 99) => ok 1
SELECT * FROM t ORDER BY id => 1|8; 2|9; 7|99; 9|0

## Whole rows and functions
CREATE TABLE t (id integer PRIMARY KEY, a integer DEFAULT 7, b text) => ok
INSERT INTO t VALUES (generate_series(1, 3), DEFAULT, 'x') => ok 3
INSERT INTO t VALUES (generate_series(4, 5)), (6) => error 0A000
UPDATE t SET (a, b) = ROW(v.*) FROM (VALUES (5, 'k')) v WHERE id = 1 RETURNING old, new => (1,7,x)|(1,5,k)
DELETE FROM t WHERE id = 3 RETURNING old, new => (3,7,x)|NULL
SELECT id FROM t ORDER BY id FOR UPDATE SKIP LOCKED LIMIT 1 => 1
