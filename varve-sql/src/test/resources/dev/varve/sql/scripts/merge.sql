## Actions
CREATE TABLE stock (id integer PRIMARY KEY, n integer DEFAULT 100 CHECK (n >= 0), note text) => ok
CREATE TABLE delta (id integer, n integer) => ok
INSERT INTO stock VALUES (1, 5, 'a'), (2, 5, 'b'), (3, 5, 'c') => ok 3
INSERT INTO delta VALUES (1, 2), (2, -5), (4, 9), (NULL, NULL) => ok 4
MERGE INTO stock s USING delta d ON s.id = d.id WHEN MATCHED AND s.n + d.n = 0 THEN DELETE WHEN MATCHED THEN UPDATE SET n = s.n + d.n WHEN NOT MATCHED AND d.id IS NULL THEN DO NOTHING WHEN NOT MATCHED THEN INSERT (id, n) VALUES (id, n) RETURNING merge_action(), d.id, s.n, old.n, new.n => @unordered DELETE|2|5|5|NULL; INSERT|4|9|NULL|9; UPDATE|1|7|5|7
SELECT * FROM stock ORDER BY id => 1|7|a; 3|5|c; 4|9|NULL
MERGE INTO stock USING (VALUES (1), (7)) v(k) ON id = k WHEN NOT MATCHED BY SOURCE AND id = 3 THEN DELETE WHEN NOT MATCHED BY SOURCE THEN UPDATE SET note = 'gone' WHEN NOT MATCHED BY TARGET THEN INSERT VALUES (k, DEFAULT) RETURNING * => @unordered 7|7|100|NULL; NULL|3|5|c; NULL|4|9|gone
MERGE INTO stock USING (SELECT 1 WHERE false) v(k) ON id = k WHEN NOT MATCHED BY SOURCE THEN UPDATE SET (n, note) = (SELECT id * 2, 'x') => ok 3
WITH d AS (SELECT 4 AS k) MERGE INTO stock USING d JOIN delta ON k = delta.id ON stock.id = k WHEN MATCHED THEN UPDATE SET n = delta.n => ok 1
WITH m AS (MERGE INTO stock USING generate_series(7, 8) k ON id = k WHEN MATCHED THEN DELETE WHEN NOT MATCHED THEN INSERT VALUES (k) RETURNING (SELECT merge_action()) AS what, id) SELECT * FROM m ORDER BY id => DELETE|7; INSERT|8
SELECT * FROM stock ORDER BY id => 1|2|x; 4|9|x; 8|100|NULL

## Errors change nothing
CREATE TABLE t (id integer PRIMARY KEY, n integer CHECK (n >= 0)) => ok
INSERT INTO t VALUES (1, 1) => ok 1
MERGE INTO t USING (VALUES (1), (1)) s(k) ON id = k WHEN MATCHED THEN UPDATE SET n = n + 1 => error 21000
MERGE INTO t USING (VALUES (1), (1)) s(k) ON id = k WHEN MATCHED THEN DO NOTHING => ok
MERGE INTO t USING (VALUES (2), (2)) s(k) ON id = k WHEN NOT MATCHED THEN INSERT VALUES (k, 0) => error 23505
MERGE INTO t USING (VALUES (2), (1)) s(k) ON id = k WHEN NOT MATCHED THEN INSERT VALUES (k, 0) WHEN MATCHED THEN UPDATE SET n = -1 => error 23514
MERGE INTO t USING (VALUES (1)) s(k) ON id = k WHEN MATCHED THEN DELETE WHEN MATCHED AND n > 0 THEN DO NOTHING => error 42601
MERGE INTO t USING (VALUES (1)) s(k) ON id = k WHEN NOT MATCHED THEN INSERT VALUES (t.id) => error 42P01
MERGE INTO t USING (VALUES (1)) s(k) ON id = k WHEN NOT MATCHED BY SOURCE THEN UPDATE SET n = s.k => error 42P01
MERGE INTO t USING (VALUES (1)) s(k) ON id = k WHEN MATCHED THEN INSERT VALUES (1) => error 42601
MERGE INTO t USING t ON true WHEN MATCHED THEN DELETE => error 42712
UPDATE t SET n = 2 RETURNING merge_action() => error 42601
SELECT * FROM t => 1|1

## A concurrent change is seen
CREATE TABLE t (id integer PRIMARY KEY, n integer) => ok
INSERT INTO t VALUES (1, 1), (2, 1) => ok 2
BEGIN => ok
UPDATE t SET n = 10 WHERE id = 1 => ok 1
DELETE FROM t WHERE id = 2 => ok 1
b: MERGE INTO t USING (VALUES (1), (2)) s(k) ON id = k WHEN MATCHED THEN UPDATE SET n = n + 1 WHEN NOT MATCHED THEN INSERT VALUES (k, 0) => @blocks
COMMIT => ok
b: ... => ok 2
SELECT * FROM t ORDER BY id => 1|11; 2|0

## Elements and fields are targets of every assignment
CREATE TYPE pair AS (x int, y int) => ok
CREATE TABLE t (id int PRIMARY KEY, a int[], p pair, n int DEFAULT 7) => ok
MERGE INTO t USING (VALUES (2)) s (k) ON id = k WHEN NOT MATCHED THEN INSERT (id, a[2], a[3], p.y, n) VALUES (k, 1, k, 5, DEFAULT) RETURNING t.* => 2|[2:3]={1,2}|(,5)|7
MERGE INTO t USING (VALUES (3)) s (k) ON id = k WHEN NOT MATCHED THEN INSERT (id, a[1]) VALUES (k) => error 42601
MERGE INTO t USING (VALUES (3)) s (k) ON id = k WHEN NOT MATCHED THEN INSERT (id, a[1]) VALUES (k, DEFAULT) => error 0A000
UPDATE t SET (a[1], p.x, n) = (SELECT 9, id, n + 1) RETURNING * => 2|{9,1,2}|(2,5)|8
UPDATE t SET a = NULL => ok 1
UPDATE t SET a[1:2] = NULL RETURNING a => {}
