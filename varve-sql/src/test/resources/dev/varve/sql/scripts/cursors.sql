# Cursors and prepared statements.

## Moving in both directions
BEGIN => ok
DECLARE c SCROLL CURSOR FOR SELECT n, 'r' || n FROM generate_series(1, 6) n => ok
FETCH PRIOR c => (no rows)
FETCH c => 1|r1
FETCH 2 FROM c => 2|r2; 3|r3
FETCH 0 c => 3|r3
FETCH BACKWARD 5 IN c => 2|r2; 1|r1
FETCH RELATIVE 4 c => 4|r4
FETCH RELATIVE -2 c => 2|r2
MOVE FORWARD 3 c => ok 3
FETCH ALL c => 6|r6
FETCH NEXT c => (no rows)
FETCH PRIOR c => 6|r6
FETCH ABSOLUTE -2 c => 5|r5
FETCH ABSOLUTE 9 c => (no rows)
FETCH -2 c => 6|r6; 5|r5
FETCH FIRST c => 1|r1
FETCH LAST c => 6|r6
FETCH ABSOLUTE -9 c => (no rows)
FETCH c => 1|r1
MOVE ABSOLUTE 0 c => ok
MOVE ALL c => ok 6
FETCH BACKWARD ALL c => 6|r6; 5|r5; 4|r4; 3|r3; 2|r2; 1|r1
CLOSE c => ok
FETCH c => error 34000
ROLLBACK => ok

## A cursor keeps the snapshot of its DECLARE
CREATE TABLE t (id int PRIMARY KEY) => ok
INSERT INTO t VALUES (1), (2), (3) => ok 3
DECLARE c CURSOR FOR SELECT * FROM t => error 25P01
BEGIN => ok
INSERT INTO t VALUES (4) => ok 1
DECLARE c CURSOR FOR SELECT * FROM t ORDER BY id => ok
DELETE FROM t WHERE id = 2 => ok 1
b: INSERT INTO t VALUES (5) => ok 1
FETCH 3 c => 1; 2; 3
FETCH BACKWARD 2 c => 2; 1
FETCH ALL c => 2; 3; 4
FETCH PRIOR c => 4
DECLARE c CURSOR FOR SELECT 1 => error 42P03
ROLLBACK => ok
FETCH c => error 34000
BEGIN => ok
DECLARE forward NO SCROLL CURSOR FOR SELECT * FROM t ORDER BY id => ok
FETCH ABSOLUTE 2 forward => 2
FETCH forward => 3
FETCH PRIOR forward => error 55000
ROLLBACK => ok

## Savepoints, errors and WITH HOLD
CREATE TABLE t (id int PRIMARY KEY) => ok
INSERT INTO t VALUES (1), (2), (3) => ok 3
BEGIN => ok
DECLARE held CURSOR WITH HOLD FOR SELECT * FROM t ORDER BY id => ok
DECLARE plain CURSOR FOR SELECT * FROM t ORDER BY id => ok
DECLARE bad CURSOR FOR SELECT id / 0 FROM t => ok
SAVEPOINT s => ok
FETCH held => 1
DECLARE inner_one CURSOR FOR SELECT 1 => ok
FETCH bad => error 22012
ROLLBACK TO s => ok
FETCH held => 2
FETCH inner_one => error 34000
ROLLBACK TO s => ok
FETCH bad => error 55000
ROLLBACK TO s => ok
COMMIT => ok
FETCH plain => error 34000
DROP TABLE t => ok
BEGIN => ok
DECLARE lost CURSOR WITH HOLD FOR SELECT 1 => ok
FETCH held => 3
ROLLBACK => ok
FETCH lost => error 34000
FETCH FIRST held => 1
DECLARE alone CURSOR WITH HOLD FOR VALUES (7), (8) => ok
FETCH alone => 7
CLOSE ALL => ok
FETCH alone => error 34000
CREATE TABLE u (n int) => ok
BEGIN => ok
INSERT INTO u VALUES (0) => ok 1
DECLARE late CURSOR WITH HOLD FOR SELECT 1 / n FROM u => ok
COMMIT => error 22012
SELECT count(*) FROM u => 0
FETCH late => error 34000

## WHERE CURRENT OF
CREATE TABLE keyed (a int, b text, n int, PRIMARY KEY (a, b)) => ok
CREATE TABLE heap (n int) => ok
INSERT INTO keyed VALUES (1, 'x', 0), (1, 'y', 0), (2, 'x', 0) => ok 3
INSERT INTO heap VALUES (1), (1), (2) => ok 3
BEGIN => ok
DECLARE k CURSOR FOR SELECT n FROM keyed ORDER BY a, b FOR UPDATE => ok
DECLARE h CURSOR FOR SELECT n FROM heap => ok
b: SELECT * FROM keyed WHERE a = 1 AND b = 'y' FOR UPDATE NOWAIT => @varve error 55P03
FETCH 2 k => 0; 0
UPDATE keyed SET n = n + 1 WHERE CURRENT OF k RETURNING * => 1|y|1
UPDATE keyed SET n = n + 1 WHERE CURRENT OF k RETURNING * => 1|y|2
DELETE FROM keyed WHERE CURRENT OF k => ok 1
DELETE FROM keyed WHERE CURRENT OF k => ok
FETCH h => 1
UPDATE heap SET n = 5 WHERE CURRENT OF h => ok 1
MOVE 2 h => ok 2
DELETE FROM heap WHERE CURRENT OF h => ok 1
SELECT * FROM heap ORDER BY n => 1; 5
SELECT * FROM keyed ORDER BY a => 1|x|0; 2|x|0
SAVEPOINT s => ok
DELETE FROM heap WHERE CURRENT OF k => error 24000
ROLLBACK TO s => ok
FETCH h => (no rows)
DELETE FROM heap WHERE CURRENT OF h => error 24000
ROLLBACK TO s => ok
DELETE FROM heap WHERE CURRENT OF missing => error 34000
ROLLBACK TO s => ok
DECLARE total CURSOR FOR SELECT count(*) FROM heap => ok
FETCH total => 2
DELETE FROM heap WHERE CURRENT OF total => error 24000
ROLLBACK TO s => ok
DECLARE both_tables CURSOR FOR SELECT a FROM keyed JOIN heap ON a = heap.n FOR UPDATE => ok
FETCH both_tables => 1
DELETE FROM heap WHERE CURRENT OF both_tables RETURNING n => 1
DECLARE x CURSOR WITH HOLD FOR SELECT * FROM heap FOR UPDATE => error 0A000
ROLLBACK => ok

## Prepared statements
CREATE TABLE t (id int PRIMARY KEY, name text, born date) => ok
PREPARE add AS INSERT INTO t VALUES ($1, $2, $3) => ok
EXECUTE add(1, 'a', '2020-01-31') => ok 1
EXECUTE add(1 + 1, upper('b'), NULL) => ok 1
EXECUTE add(1, 'again', NULL) => error 23505
EXECUTE add(3) => error 42601
EXECUTE add('x', 'c', NULL) => error 22P02
PREPARE find (int, text) AS SELECT id, $1 AS given, born FROM t WHERE id >= $1 ORDER BY id => ok
EXECUTE find(1, 'unused') => 1|1|2020-01-31; 2|1|NULL
EXECUTE find(2, '') => @types id int4, given int4, born date
PREPARE find AS SELECT 1 => error 42P05
PREPARE broken AS SELECT * FROM missing => error 42P01
BEGIN => ok
PREPARE kept AS DELETE FROM t WHERE id = 2 RETURNING name => ok
ROLLBACK => ok
EXECUTE kept => B
DEALLOCATE kept => ok
EXECUTE kept => error 26000
DEALLOCATE kept => error 26000
PREPARE kept AS SELECT 'other', 2 => ok
EXECUTE kept => other|2
DEALLOCATE PREPARE ALL => ok
EXECUTE find(1, '') => error 26000
PREPARE one AS SELECT 1 => ok
DISCARD PLANS => ok
EXECUTE one => 1
BEGIN => ok
DISCARD ALL => error 25001
ROLLBACK => ok
DISCARD ALL => ok
EXECUTE one => error 26000

## Parameters of any type
CREATE SCHEMA other => ok
CREATE TYPE other.mood AS ENUM ('sad', 'glad') => ok
CREATE DOMAIN positive AS int CHECK (VALUE > 0) => ok
CREATE TABLE t (id int PRIMARY KEY, m other.mood, tags text[], at timestamptz, p positive) => ok
PREPARE add AS INSERT INTO t VALUES ($1, $2, $3, $4, $5) RETURNING * => ok
SET TIME ZONE 'Asia/Tokyo' => ok
EXECUTE add(1.6, 'glad', ARRAY['a'], '2024-05-01 09:00', 3) => 2|glad|{a}|2024-05-01 09:00:00+09|3
EXECUTE add('3', 'sad', '{b,c}', date '2024-05-02', -3) => error 23514
PREPARE typed (other.mood, int[], regclass, char(3)) AS SELECT id, $3, $4 FROM t WHERE m = $1 AND id = ANY ($2) => ok
EXECUTE typed('glad', '{1,2}', 't', 'a') => 2|t|a
PREPARE checked (positive) AS SELECT $1 => ok
EXECUTE checked(0) => error 23514
EXECUTE checked(generate_series(1, 2)) => error 0A000
PREPARE remove AS DELETE FROM t WHERE id = $1 => ok
EXPLAIN EXECUTE remove(2) => @varve <<Delete from t.*>>
SELECT count(*) FROM t => 1

## A cursor outlives its table
CREATE TABLE t (id int PRIMARY KEY) => ok
INSERT INTO t VALUES (1), (2) => ok 2
BEGIN => ok
INSERT INTO t VALUES (3) => ok 1
DECLARE c CURSOR WITH HOLD FOR SELECT * FROM t ORDER BY id => ok
DROP TABLE t => @varve ok
COMMIT => ok
FETCH ALL c => 1; 2; 3
