## a temporary table hides a permanent one from its session alone
CREATE TABLE t (place text DEFAULT 'kept') => ok
INSERT INTO t DEFAULT VALUES => ok 1
CREATE TEMP TABLE t AS SELECT 'copy of ' || place AS place FROM t => ok 1
CREATE INDEX ON t (place) => ok
SELECT * FROM t, public.t AS p => copy of kept|kept
b: SELECT * FROM t => kept
b: SELECT * FROM pg_temp.t => error 42P01
b: CREATE LOCAL TEMPORARY TABLE t (n int) => ok
b: SELECT count(*) FROM t => 0
SELECT table_type FROM information_schema.tables WHERE table_name = 't' ORDER BY 1 => BASE TABLE; LOCAL TEMPORARY
SET search_path = public, pg_temp => ok
SELECT * FROM t => kept
RESET search_path => ok
DISCARD TEMP => ok
SELECT * FROM t => kept
CREATE TABLE pg_temp.u (n int) => ok
SELECT relpersistence FROM pg_class WHERE relnamespace = pg_my_temp_schema() => t
DISCARD ALL => ok
SELECT * FROM u => error 42P01

## what may be temporary
CREATE TABLE parent (n int PRIMARY KEY) => ok
CREATE TEMP TABLE public.t (n int) => error 42P16
CREATE TEMP TABLE t (n int PRIMARY KEY, up int REFERENCES t) => ok
CREATE TEMP TABLE child (n int REFERENCES parent) => error 42P16
CREATE TABLE child (n int REFERENCES t) => error 42P16
CREATE VIEW v AS SELECT n FROM t => ok
b: SELECT * FROM v => error 42P01
CREATE VIEW public.w AS SELECT n FROM t => error 42P16
CREATE MATERIALIZED VIEW m AS SELECT n FROM t => error 0A000
CREATE OR REPLACE TEMP VIEW x AS SELECT * FROM parent => ok
ALTER TABLE t SET SCHEMA public => error 0A000
CREATE TABLE kept (n int) ON COMMIT DROP => error 42P16
BEGIN READ ONLY => ok
INSERT INTO t VALUES (1) => ok 1
COMMIT => ok
SELECT * FROM v => 1
CREATE UNLOGGED TABLE fast (n int) => ok
SELECT relpersistence FROM pg_class WHERE relname = 'fast' => u
ALTER TABLE fast SET LOGGED => ok
SELECT relpersistence FROM pg_class WHERE relname = 'fast' => p
CREATE UNLOGGED VIEW no AS SELECT 1 => error 42601

## on commit
BEGIN => ok
CREATE TEMP TABLE brief (n int) ON COMMIT DROP => ok
CREATE TEMP TABLE scratch (n int PRIMARY KEY) ON COMMIT DELETE ROWS => ok
CREATE TEMP TABLE stays (n) ON COMMIT PRESERVE ROWS AS SELECT 1 => ok 1
CREATE VIEW of_brief AS SELECT * FROM brief => ok
INSERT INTO scratch VALUES (1) => ok 1
SELECT count(*) FROM scratch => 1
COMMIT => ok
SELECT * FROM brief => error 42P01
SELECT * FROM of_brief => error 42P01
SELECT (SELECT count(*) FROM scratch), n FROM stays => 0|1
INSERT INTO scratch VALUES (1) RETURNING n => 1
SELECT count(*) FROM scratch => 0
BEGIN => ok
CREATE TEMP TABLE follower (n int REFERENCES scratch) => ok
COMMIT => error 0A000
SELECT * FROM follower => error 42P01

## a rollback takes the first temporary table away
BEGIN => ok
CREATE TEMP TABLE t (n int) => ok
ROLLBACK => ok
SELECT * FROM t => error 42P01
CREATE TEMP TABLE t (n int) => ok
SELECT * FROM t => (no rows)
