## Routines follow a renamed label
CREATE TYPE mood AS ENUM ('calm', 'busy') => ok
CREATE TABLE t (id int, m mood) => ok
CREATE FUNCTION is_calm(m mood) RETURNS text RETURN CASE WHEN m = 'calm' THEN 'calm' END => ok
CREATE FUNCTION same(m mood DEFAULT 'calm', s text DEFAULT 'calm') RETURNS text LANGUAGE sql AS 'SELECT m || s' => ok
CREATE FUNCTION fill(n int) RETURNS bigint BEGIN ATOMIC INSERT INTO t VALUES (n, 'calm'); SELECT count(*) FROM t WHERE m = 'calm' AND id = n; END => ok
CREATE FUNCTION usual() RETURNS mood RETURN 'calm'::mood => ok
CREATE PROCEDURE more() BEGIN ATOMIC INSERT INTO t VALUES (7, 'calm'), (8, 'busy'); INSERT INTO t SELECT 9, 'calm'; UPDATE t SET m = 'calm'; END => ok
CREATE VIEW v AS SELECT same(), is_calm('calm'), usual() => ok
CREATE TABLE u (s text DEFAULT is_calm('calm')) => ok
ALTER TYPE mood RENAME VALUE 'calm' TO 'relaxed' => ok
TABLE v => relaxedcalm|calm|relaxed
CALL more() => ok
INSERT INTO u DEFAULT VALUES RETURNING s => calm
SELECT is_calm('relaxed') => calm
SELECT same() => relaxedcalm
ALTER TABLE t RENAME id TO number => ok
SELECT fill(1) => 1

## Triggers follow a renamed label
CREATE TYPE mood AS ENUM ('calm', 'busy') => ok
CREATE TABLE t (id int, m mood) PARTITION BY LIST (id) => ok
CREATE TABLE part PARTITION OF t DEFAULT => ok
CREATE FUNCTION skip() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END' => ok
CREATE TRIGGER skip BEFORE INSERT ON t FOR EACH ROW WHEN (new.m = 'calm' AND new.id > 0) EXECUTE FUNCTION skip() => ok
ALTER TYPE mood RENAME VALUE 'calm' TO 'relaxed' => ok
ALTER TABLE t RENAME id TO number => ok
INSERT INTO t VALUES (1, 'relaxed'), (2, 'busy') => ok 1

## Partitions and added columns follow a renamed label
CREATE TYPE mood AS ENUM ('calm', 'busy') => ok
CREATE TABLE t (id int, m mood) PARTITION BY LIST (m) => ok
CREATE TABLE part PARTITION OF t FOR VALUES IN ('calm') => ok
INSERT INTO t VALUES (1, 'calm') => ok 1
ALTER TABLE t ADD next mood DEFAULT 'calm' => ok
ALTER TYPE mood RENAME VALUE 'calm' TO 'relaxed' => ok
INSERT INTO t VALUES (2, 'relaxed') => ok 1
SELECT * FROM t WHERE m = 'relaxed' ORDER BY id => 1|relaxed|relaxed; 2|relaxed|relaxed

## Routines and triggers follow a renamed field
CREATE TYPE pair AS (x int, y int) => ok
CREATE TABLE t (id int, x pair) => ok
CREATE FUNCTION skip() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END' => ok
CREATE FUNCTION gap(p pair) RETURNS int IMMUTABLE RETURN p.x - (p).y => ok
CREATE FUNCTION total(r t) RETURNS int RETURN (r.x).x + gap((r).x) + (SELECT max((t.x).x) FROM t) => ok
CREATE TRIGGER skip BEFORE INSERT ON t FOR EACH ROW WHEN ((new.x).x = 0 OR gap((new).x) < 0) EXECUTE FUNCTION skip() => ok
ALTER TYPE pair RENAME ATTRIBUTE x TO "First one" => ok
ALTER TYPE pair RENAME ATTRIBUTE y TO x => ok
INSERT INTO t VALUES (1, (0, 0)), (2, (1, 2)), (3, (5, 1)) => ok 1
SELECT total(t) FROM t => 14
ALTER TABLE t RENAME x TO value => ok
INSERT INTO t VALUES (4, (0, 0)), (5, (7, 0)) => ok 1
SELECT total(t) FROM t ORDER BY id => 16; 21

## Routines and triggers depend on the fields that they select
CREATE TYPE pair AS (x int, y int, z int) => ok
CREATE TABLE t (id int, x int, y int, z int, p pair) => ok
CREATE FUNCTION skip() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END' => ok
CREATE TRIGGER of_column BEFORE INSERT ON t FOR EACH ROW WHEN ((new).x = 0) EXECUTE FUNCTION skip() => ok
CREATE TRIGGER of_attribute BEFORE INSERT ON t FOR EACH ROW WHEN ((new.p).z = 0) EXECUTE FUNCTION skip() => ok
CREATE FUNCTION of_column(r t) RETURNS int RETURN r.y => ok
CREATE FUNCTION of_attribute(p pair) RETURNS int RETURN (p).y => ok
ALTER TABLE t DROP x => error 2BP01
ALTER TABLE t DROP y => error 2BP01
ALTER TABLE t DROP z => ok
ALTER TYPE pair DROP ATTRIBUTE x => ok
ALTER TYPE pair DROP ATTRIBUTE y => error 2BP01
ALTER TYPE pair DROP ATTRIBUTE z => error 2BP01
ALTER TABLE t DROP x CASCADE, DROP y CASCADE => ok
SELECT tgname FROM pg_trigger UNION ALL SELECT proname FROM pg_proc WHERE proname LIKE 'of\_%' => of_attribute; of_attribute
ALTER TYPE pair DROP ATTRIBUTE y CASCADE, DROP ATTRIBUTE z CASCADE => ok
SELECT tgname FROM pg_trigger UNION ALL SELECT proname FROM pg_proc WHERE proname LIKE 'of\_%' => (no rows)
INSERT INTO t VALUES (1) => ok 1
