# Row locks, table locks and advisory locks.

## A job queue
CREATE TABLE jobs (id int PRIMARY KEY, worker text) => ok
INSERT INTO jobs SELECT n, NULL FROM generate_series(1, 8) n => ok 8
BEGIN => ok
SELECT id FROM jobs WHERE worker IS NULL ORDER BY id LIMIT 2 FOR UPDATE SKIP LOCKED => 1; 2
b: BEGIN => ok
b: UPDATE jobs SET worker = 'b' WHERE id = (SELECT id FROM jobs WHERE worker IS NULL ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING id => 3
c: WITH next AS (SELECT id FROM jobs WHERE worker IS NULL ORDER BY id DESC LIMIT 2 FOR UPDATE SKIP LOCKED) UPDATE jobs SET worker = 'c' FROM next WHERE jobs.id = next.id RETURNING jobs.id => @unordered 7; 8
c: DELETE FROM jobs WHERE id IN (SELECT id FROM jobs ORDER BY id % 7, id LIMIT 3 FOR UPDATE SKIP LOCKED) RETURNING id => @unordered 4; 7; 8
c: SELECT id FROM jobs ORDER BY id FOR SHARE SKIP LOCKED => 5; 6
c: SELECT id FROM jobs WHERE id = 1 FOR UPDATE NOWAIT => error 55P03
c: SELECT id FROM jobs WHERE id = 1 FOR UPDATE SKIP LOCKED => (no rows)
c: SELECT id FROM jobs ORDER BY id OFFSET 1 LIMIT 1 FOR UPDATE SKIP LOCKED => 6
COMMIT => ok
b: COMMIT => ok

## The four strengths
CREATE TABLE t (id int PRIMARY KEY, code int UNIQUE, n int) => ok
INSERT INTO t VALUES (1, 1, 0), (2, 2, 0), (3, 3, 0), (4, 4, 0) => ok 4
BEGIN => ok
SELECT id FROM t WHERE id = 1 FOR KEY SHARE => 1
SELECT id FROM t WHERE id = 2 FOR SHARE => 2
SELECT id FROM t WHERE id = 3 FOR NO KEY UPDATE => 3
SELECT id FROM t WHERE id = 4 FOR UPDATE => 4
b: SELECT id FROM t ORDER BY id FOR KEY SHARE SKIP LOCKED => 1; 2; 3
b: SELECT id FROM t ORDER BY id FOR SHARE SKIP LOCKED => 1; 2
b: SELECT id FROM t ORDER BY id FOR NO KEY UPDATE SKIP LOCKED => 1
b: SELECT id FROM t ORDER BY id FOR UPDATE SKIP LOCKED => (no rows)
b: UPDATE t SET n = 1 WHERE id = 1 => ok 1
b: UPDATE t SET code = 9 WHERE id = 1 => @blocks
c: UPDATE t SET n = 1 WHERE id = 2 => @blocks
COMMIT => ok
b: ... => ok 1
c: ... => ok 1
BEGIN => ok
UPDATE t SET n = 2 WHERE id = 1 => ok 1
DELETE FROM t WHERE id = 2 => ok 1
UPDATE t SET code = 8 WHERE id = 3 => ok 1
b: SELECT id FROM t ORDER BY id FOR KEY SHARE SKIP LOCKED => 1; 4
ROLLBACK => ok

## A foreign key takes KEY SHARE
CREATE TABLE parent (id int PRIMARY KEY, code int UNIQUE) => ok
CREATE TABLE child (id int REFERENCES parent, code int REFERENCES parent (code)) => ok
INSERT INTO parent VALUES (1, 10), (2, 20), (3, 30) => ok 3
BEGIN => ok
INSERT INTO child VALUES (1, 20) => ok 1
b: SELECT id FROM parent ORDER BY id FOR NO KEY UPDATE NOWAIT => 1; 2; 3
b: SELECT id FROM parent ORDER BY id FOR UPDATE SKIP LOCKED => 3
COMMIT => ok
BEGIN => ok
SELECT id FROM parent WHERE id = 3 FOR UPDATE => 3
b: INSERT INTO child VALUES (NULL, 30) => @blocks
COMMIT => ok
b: ... => ok 1

## Two sharers that upgrade deadlock
CREATE TABLE t (id int PRIMARY KEY) => ok
INSERT INTO t VALUES (1) => ok 1
BEGIN => ok
SET deadlock_timeout = '1min' => ok
SELECT * FROM t FOR SHARE => 1
b: BEGIN => ok
b: SELECT * FROM t FOR SHARE => 1
DELETE FROM t => @blocks
b: DELETE FROM t => error 40P01
... => ok 1
COMMIT => ok
b: ROLLBACK => ok

## A third sharer does not hide a deadlock
CREATE TABLE t (id int PRIMARY KEY) => ok
INSERT INTO t VALUES (1) => ok 1
c: BEGIN => ok
c: SELECT * FROM t FOR SHARE => 1
c: LOCK t IN SHARE MODE => ok
BEGIN => ok
SET deadlock_timeout = '1min' => ok
LOCK t IN SHARE MODE => ok
b: BEGIN => ok
b: LOCK t IN SHARE MODE => ok
DELETE FROM t => @blocks
b: DELETE FROM t => error 40P01
c: COMMIT => ok
... => ok 1
COMMIT => ok
b: ROLLBACK => ok

## A waiter sees the new row
CREATE TABLE t (id int PRIMARY KEY, n int) => ok
INSERT INTO t VALUES (1, 0), (2, 0) => ok 2
BEGIN => ok
UPDATE t SET n = 5 WHERE id = 1 => ok 1
b: SELECT * FROM t WHERE n = 0 ORDER BY id LIMIT 1 FOR UPDATE => @blocks
c: SELECT * FROM t ORDER BY id FOR SHARE => @blocks
COMMIT => ok
b: ... => 2|0
c: ... => 1|5; 2|0
BEGIN ISOLATION LEVEL REPEATABLE READ => ok
SELECT count(*) FROM t => 2
b: UPDATE t SET n = 6 => ok 2
SELECT * FROM t WHERE id = 1 FOR KEY SHARE => 1|5
SELECT * FROM t WHERE id = 1 FOR SHARE => error 40001
ROLLBACK => ok

## Which tables a clause covers
CREATE TABLE a (id int PRIMARY KEY) => ok
CREATE TABLE z (id int) => ok
CREATE VIEW v AS SELECT id FROM z => ok
INSERT INTO a VALUES (1), (2), (3) => ok 3
INSERT INTO z VALUES (1), (2), (3) => ok 3
BEGIN => ok
SELECT * FROM a x JOIN z ON x.id = z.id WHERE x.id = 1 FOR UPDATE OF x => 1|1
SELECT * FROM a LEFT JOIN z USING (id) WHERE id = 1 FOR UPDATE OF a => 1
SELECT * FROM a, v WHERE a.id = 2 AND v.id = 2 FOR UPDATE OF v FOR KEY SHARE OF a => 2|2
SELECT * FROM (SELECT * FROM a FOR NO KEY UPDATE) s WHERE id = 3 => 3
SELECT * FROM a WHERE id = 1 AND id IN (SELECT id FROM z) FOR UPDATE => 1
b: SELECT id FROM a ORDER BY id FOR SHARE SKIP LOCKED => 2
b: SELECT id FROM z ORDER BY id FOR SHARE SKIP LOCKED => 1; 3
ROLLBACK => ok
SELECT * FROM a x FOR UPDATE OF a => error 42P01
WITH w AS (SELECT * FROM a) SELECT * FROM w FOR UPDATE OF w => error 0A000
SELECT id FROM a ORDER BY id / 3 FETCH FIRST ROW WITH TIES FOR UPDATE => @unordered 1; 2
SELECT id FROM a ORDER BY id FETCH FIRST ROW WITH TIES FOR UPDATE SKIP LOCKED => error 42601
SELECT count(*) FROM a FOR UPDATE => error 0A000
SELECT DISTINCT id FROM a FOR SHARE => error 0A000
SELECT count(*) FROM (SELECT * FROM a FOR UPDATE) s => 3
SELECT a.id FROM a, (SELECT max(id) m FROM z) s WHERE id = m FOR UPDATE OF a => 3
SELECT id FROM a WHERE id = 1 FOR READ ONLY => 1
BEGIN READ ONLY => ok
SELECT * FROM a WHERE id = 9 FOR SHARE => error 25006
ROLLBACK => ok

## Savepoints and errors release locks
CREATE TABLE t (id int PRIMARY KEY) => ok
INSERT INTO t VALUES (1), (2) => ok 2
BEGIN => ok
SELECT * FROM t WHERE id = 1 FOR SHARE => 1
SAVEPOINT s => ok
DELETE FROM t => ok 2
LOCK t IN EXCLUSIVE MODE => ok
SELECT 1 / 0 => error 22012
# Not under STAGING: staged row locks can outlast a savepoint; see docs/sql/transactions.md.
b: SELECT * FROM t ORDER BY id FOR SHARE NOWAIT => 1; 2
# Not under STAGING: staged row locks can outlast a savepoint; see docs/sql/transactions.md.
b: SELECT * FROM t ORDER BY id FOR UPDATE SKIP LOCKED => 2
ROLLBACK => ok
BEGIN => ok
DELETE FROM t => ok 2
SELECT 1 / 0 => error 22012
b: SELECT * FROM t ORDER BY id FOR UPDATE NOWAIT => 1; 2
ROLLBACK => ok

## DO NOTHING does not lock the existing row
CREATE TABLE t (id int PRIMARY KEY, code int UNIQUE, n int) => ok
INSERT INTO t VALUES (1, 1, 0), (2, 2, 0), (3, 3, 0) => ok 3
BEGIN => ok
INSERT INTO t VALUES (1, 7, 0), (8, 2, 0) ON CONFLICT DO NOTHING => ok
b: INSERT INTO t VALUES (1, 1, 0) ON CONFLICT DO NOTHING => ok
b: UPDATE t SET n = 1 WHERE id = 1 => ok 1
b: DELETE FROM t WHERE id = 2 => ok 1
b: INSERT INTO t VALUES (8, 7, 0) => ok 1
SELECT id FROM t WHERE id = 1 FOR UPDATE => 1
b: INSERT INTO t VALUES (1, 9, 0) ON CONFLICT DO NOTHING => ok
DELETE FROM t WHERE id = 3 => ok 1
INSERT INTO t VALUES (4, 4, 0) => ok 1
b: INSERT INTO t VALUES (3, 30, 1) ON CONFLICT DO NOTHING => @blocks
c: BEGIN => ok
c: INSERT INTO t VALUES (4, 40, 1) ON CONFLICT DO NOTHING => @blocks
COMMIT => ok
b: ... => ok 1
c: ... => ok
SELECT * FROM t ORDER BY id FOR UPDATE NOWAIT => 1|1|1; 3|30|1; 4|4|0; 8|7|0
c: COMMIT => ok
BEGIN ISOLATION LEVEL REPEATABLE READ => ok
SELECT count(*) FROM t => 4
b: INSERT INTO t VALUES (5, 5, 0) => ok 1
INSERT INTO t VALUES (5, 5, 0) ON CONFLICT DO NOTHING => error 40001
ROLLBACK => ok

## Table locks
CREATE TABLE t (n int) => ok
LOCK t => error 25P01
BEGIN => ok
LOCK TABLE t IN SHARE MODE => ok
b: BEGIN => ok
b: LOCK t IN SHARE MODE NOWAIT => ok
b: SELECT * FROM t FOR UPDATE => (no rows)
b: LOCK t IN SHARE ROW EXCLUSIVE MODE NOWAIT => error 55P03
b: ROLLBACK => ok
b: INSERT INTO t SELECT count(*) FROM t => @blocks
INSERT INTO t VALUES (0) => ok 1
COMMIT => ok
b: ... => ok 1
BEGIN => ok
LOCK t => ok
b: SELECT n FROM t ORDER BY n => @blocks
TRUNCATE t => ok
INSERT INTO t VALUES (7) => ok 1
COMMIT => ok
b: ... => 7
BEGIN => ok
UPDATE t SET n = 8 => ok 1
b: BEGIN ISOLATION LEVEL REPEATABLE READ => ok
b: LOCK t IN EXCLUSIVE MODE => @blocks
c: DELETE FROM t WHERE n = 99 => @blocks
COMMIT => ok
b: ... => ok
b: SELECT * FROM t => 8
b: COMMIT => ok
c: ... => ok
BEGIN => ok
LOCK missing => error 42P01
ROLLBACK => ok
BEGIN => ok
LOCK t IN SOME MODE => error 42601
ROLLBACK => ok

## A view stands for its tables
CREATE TABLE t (n int) => ok
CREATE TABLE u (n int) => ok
CREATE VIEW inner_view AS SELECT * FROM t WHERE n IN (SELECT n FROM u) => ok
CREATE VIEW v AS SELECT * FROM inner_view => ok
BEGIN => ok
LOCK v IN SHARE MODE => ok
b: INSERT INTO u VALUES (1) => @blocks
COMMIT => ok
b: ... => ok 1

## Advisory locks
SELECT hashtext(left('Größe of the nightly report job', n)) FROM unnest('{0,1,5,7,9,10,11,22,31}'::int[]) n => -1477818771; -1067905927; -210927979; 671767722; -1689515094; -836555702; -1464458720; 1889547606; -2144435465
SELECT pg_advisory_lock(1), pg_advisory_lock(1), pg_advisory_lock_shared(2) => ''|''|''
b: SELECT pg_try_advisory_lock(1), pg_try_advisory_lock(0, 1), pg_try_advisory_lock_shared(2), pg_try_advisory_lock(2) => f|t|t|f
SELECT pg_advisory_unlock(1), pg_advisory_unlock(2), pg_advisory_unlock(3) => t|f|f
b: SELECT pg_advisory_xact_lock(1) => @blocks
SELECT pg_advisory_unlock_all() => ''
b: ... => ''
BEGIN => ok
SELECT pg_try_advisory_xact_lock(1), pg_try_advisory_lock(5) => t|t
SAVEPOINT s => ok
SELECT pg_try_advisory_xact_lock(6) => t
ROLLBACK TO s => ok
b: SELECT pg_try_advisory_xact_lock(1), pg_try_advisory_xact_lock(6) => f|t
ROLLBACK => ok
b: SELECT pg_try_advisory_xact_lock(1), pg_try_advisory_xact_lock(5) => t|f
DISCARD ALL => ok
b: SELECT pg_try_advisory_xact_lock(5) => t
SELECT count(*) FILTER (WHERE pg_try_advisory_xact_lock(n)) FROM generate_series(100, 150) n => 51
b: SELECT pg_try_advisory_xact_lock(150) => t

## A clause may name a subquery without a table
CREATE TABLE t (id int PRIMARY KEY) => ok
INSERT INTO t VALUES (1) => ok 1
CREATE VIEW one AS SELECT 1 AS n => ok
BEGIN => ok
SELECT * FROM t, (SELECT 2) s FOR UPDATE OF s => 1|2
SELECT * FROM t, (VALUES (2)) s FOR UPDATE OF s => 1|2
SELECT * FROM t, LATERAL (SELECT id + 1) s FOR SHARE OF s => 1|2
SELECT * FROM t, (SELECT * FROM generate_series(2, 2)) s FOR UPDATE OF s => 1|2
SELECT * FROM t, one FOR UPDATE OF one => 1|1
WITH w AS (SELECT 2) SELECT * FROM t, (SELECT * FROM w) s FOR UPDATE OF s => 1|2
b: SELECT * FROM t FOR UPDATE NOWAIT => 1
SELECT * FROM t, (SELECT 2) s FOR UPDATE OF s, t => 1|2
b: SELECT * FROM t FOR UPDATE NOWAIT => error 55P03
SELECT * FROM t, generate_series(1, 2) f FOR UPDATE OF f => error 0A000
ROLLBACK => ok

## DO UPDATE locks the key if it assigns one of its columns
CREATE TABLE t (id int PRIMARY KEY, code int UNIQUE, n int) => ok
CREATE TABLE child (code int REFERENCES t (code)) => ok
INSERT INTO t VALUES (1, 1, 0), (2, 2, 0), (3, 3, 0), (4, 4, 0) => ok 4
BEGIN => ok
INSERT INTO t VALUES (1) ON CONFLICT (id) DO UPDATE SET n = 1 => ok 1
INSERT INTO t VALUES (2) ON CONFLICT (id) DO UPDATE SET id = excluded.id => ok 1
INSERT INTO t VALUES (3) ON CONFLICT (id) DO UPDATE SET code = 3 WHERE false => ok
b: SELECT id FROM t ORDER BY id FOR KEY SHARE SKIP LOCKED => 1; 4
b: INSERT INTO child VALUES (1) => ok 1
b: INSERT INTO child VALUES (3) => @blocks
COMMIT => ok
b: ... => ok 1
BEGIN => ok
UPDATE t SET n = 5 WHERE id = 4 => ok 1
b: INSERT INTO t VALUES (4) ON CONFLICT (id) DO UPDATE SET id = 4, n = t.n + 1 RETURNING n => @blocks
COMMIT => ok
b: ... => 6

## A fixed snapshot can take the key of a row that was deleted since
# From here not under COLUMNS, SEGMENTS: a column table reports a serialization failure
CREATE TABLE t (id int PRIMARY KEY, code int UNIQUE, n int) => ok
CREATE INDEX ON t (n) => ok
INSERT INTO t VALUES (1, 1, 1), (2, 2, 2), (3, 3, 3), (4, 4, 4) => ok 4
BEGIN ISOLATION LEVEL REPEATABLE READ => ok
SELECT count(*) FROM t => 4
b: BEGIN => ok
b: DELETE FROM t => ok 4
INSERT INTO t VALUES (1, 10, 10) ON CONFLICT DO NOTHING => @blocks
b: COMMIT => ok
... => ok 1
INSERT INTO t VALUES (20, 2, 20) ON CONFLICT (code) DO NOTHING => ok 1
INSERT INTO t VALUES (3, 3, 30) ON CONFLICT (id) DO UPDATE SET n = 0 => ok 1
SAVEPOINT s => ok
INSERT INTO t VALUES (4, 40, 40) => ok 1
ROLLBACK TO s => ok
SELECT * FROM t WHERE n >= 4 ORDER BY n => 4|4|4; 1|10|10; 20|2|20; 3|3|30
SELECT * FROM t WHERE n = 1 AND code = 10 => (no rows)
COMMIT => ok
SELECT * FROM t ORDER BY n => 1|10|10; 20|2|20; 3|3|30
SELECT count(*) FROM t => 3
BEGIN ISOLATION LEVEL SERIALIZABLE => ok
SELECT 1 => 1
b: UPDATE t SET id = 2, code = 12 WHERE id = 1 => ok 1
INSERT INTO t VALUES (1, 11, 11) ON CONFLICT DO NOTHING => ok 1
COMMIT => ok
SELECT * FROM t ORDER BY n => 2|12|10; 1|11|11; 20|2|20; 3|3|30
BEGIN ISOLATION LEVEL REPEATABLE READ => ok
SELECT 1 => 1
b: UPDATE t SET id = 4 WHERE id = 1 => ok 1
INSERT INTO t VALUES (1, 13, 13) => ok 1
  differs (still exists under other keys) => error 40001
ROLLBACK => ok
