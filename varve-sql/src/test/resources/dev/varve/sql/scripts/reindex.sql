## Rebuilding indexes
CREATE TABLE t (id int PRIMARY KEY, code text UNIQUE, tags int[]) => ok
CREATE TABLE child (code text REFERENCES t (code)) => ok
CREATE INDEX tagged ON t USING gin (tags) => ok
INSERT INTO t VALUES (1, 'a', '{1,2}'), (2, 'b', '{2}') => ok 2
REINDEX INDEX public.tagged => ok
REINDEX TABLE CONCURRENTLY t => ok
BEGIN => ok
INSERT INTO t VALUES (3, 'c', '{1}') => ok 1
REINDEX TABLE t => ok
COMMIT => ok
SELECT id FROM t WHERE tags @> '{1}' ORDER BY id => 1; 3
INSERT INTO t VALUES (4, 'c') => error 23505
INSERT INTO child VALUES ('b') => ok 1
REINDEX INDEX t => error 42809
REINDEX TABLE missing => error 42P01

## A rebuilt index has the entries of all rows
CREATE TABLE t (n integer) => ok
CREATE UNIQUE INDEX i ON t (n) => ok
INSERT INTO t VALUES (1) => ok 1
REINDEX INDEX i => ok
INSERT INTO t VALUES (1) => error 23505
## several tables
CREATE TABLE t (id int PRIMARY KEY, n int) => ok
CREATE FUNCTION f(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN 1 / $1; END' => ok
CREATE INDEX ON t (f(n)) => ok
INSERT INTO t VALUES (1, 1) => ok 1
REINDEX (VERBOSE) DATABASE varve => ok
REINDEX SYSTEM => ok
REINDEX SCHEMA absent => error 3F000
CREATE SCHEMA other => ok
# From here not under MOVES, REFERENCES: a move evaluates the expressions of indexes
CREATE OR REPLACE FUNCTION f(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN $1 / 0; END' => ok
REINDEX SCHEMA other => ok
REINDEX SCHEMA public => error 22012
REINDEX DATABASE => error 22012
DROP TABLE t => ok
