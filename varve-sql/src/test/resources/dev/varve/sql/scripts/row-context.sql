## Functions in checks and indexes run as the user
CREATE ROLE rc_author => ok
CREATE FUNCTION me() RETURNS text LANGUAGE plpgsql STABLE AS 'BEGIN RETURN current_user; END' => ok
CREATE FUNCTION by_author(n int) RETURNS int LANGUAGE plpgsql IMMUTABLE AS $$BEGIN ASSERT current_user = 'rc_author'; RETURN n; END$$ => ok
CREATE TABLE notes (id int PRIMARY KEY, author text CHECK (author = me()), n int) => ok
ALTER TABLE notes OWNER TO rc_author => ok
SET ROLE rc_author => ok
INSERT INTO notes SELECT g, current_user, g FROM generate_series(1, 8) g => ok 8
UPDATE notes SET n = n + 1 => ok 8
UPDATE notes SET author = session_user WHERE id = 1 => error 23514
RESET ROLE => ok
UPDATE notes SET n = 0 WHERE id = 1 => error 23514
BEGIN => ok
CREATE INDEX ON notes (by_author(n)) => ok
ROLLBACK => ok
CREATE FUNCTION claim() RETURNS void LANGUAGE sql SECURITY DEFINER AS 'UPDATE notes SET author = current_user' => ok
SET ROLE rc_author => ok
BEGIN => ok
UPDATE notes SET n = n + 1 => ok 8
SELECT claim() => NULL
SELECT count(*) FROM notes WHERE author = session_user => 8
UPDATE notes SET author = current_user => ok 8
COMMIT => ok
RESET ROLE => ok
DROP OWNED BY rc_author => ok
DROP ROLE rc_author => ok

## Changes return system columns
CREATE TABLE t (id int PRIMARY KEY, n int) => ok
CREATE FUNCTION same(n int) RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN n; END' => ok
INSERT INTO t VALUES (1, 0), (2, 0), (3, 0) RETURNING tableoid::regclass, xmax => t|0; t|0; t|0
UPDATE t SET n = same(1) RETURNING tableoid::regclass, old.n, new.n => t|0|1; t|0|1; t|0|1
INSERT INTO t VALUES (1, 0), (4, 0) ON CONFLICT (id) DO UPDATE SET n = 2 RETURNING tableoid::regclass, xmax = 0 => t|f; t|t
INSERT INTO t VALUES (1, 0) ON CONFLICT (id) DO UPDATE SET n = 2 RETURNING xmax = 0 => f
INSERT INTO t VALUES (1, 0), (5, 0) ON CONFLICT DO NOTHING RETURNING tableoid::regclass, xmax = 0 => t|t
MERGE INTO t USING (VALUES (1), (6)) s (id) ON t.id = s.id WHEN MATCHED THEN UPDATE SET n = 3 WHEN NOT MATCHED THEN INSERT VALUES (s.id) RETURNING t.tableoid::regclass => t; t
DELETE FROM t WHERE id < 3 RETURNING tableoid::regclass => t; t
CREATE VIEW own AS SELECT * FROM t WHERE tableoid = 't'::regclass WITH CHECK OPTION => ok
INSERT INTO own VALUES (1, 0), (2, 0) => ok 2

## Checks and defaults see the session and the catalog
CREATE SEQUENCE numbers => ok
CREATE TABLE t (id int PRIMARY KEY, tenant text CHECK (tenant = current_setting('app.tenant')), at timestamptz CHECK (at = now()), of regclass, by text CHECK (pg_has_role(by, 'USAGE')), db text CHECK (db = current_database())) => ok
SET app.tenant = 'a' => ok
INSERT INTO t (id, tenant, at) SELECT g, 'a', now() FROM generate_series(1, 8) g => ok 8
UPDATE t SET at = NULL, by = current_user, db = current_database() => ok 8
UPDATE t SET of = 'numbers' => ok 8
SELECT DISTINCT to_json(t) ->> 'of', format('%s', of), ARRAY[of]::text FROM t => numbers|numbers|{numbers}

## Referential actions compute defaults
CREATE TABLE parent (k int, id int, PRIMARY KEY (k, id)) => ok
CREATE TABLE child (k int, id int DEFAULT 0, n serial, FOREIGN KEY (k, id) REFERENCES parent ON DELETE SET DEFAULT (id)) => ok
INSERT INTO parent SELECT k, id FROM generate_series(1, 4) k, generate_series(0, 2) id => ok 12
INSERT INTO child SELECT * FROM parent => ok 12
DELETE FROM parent WHERE id = 1 => ok 4
SELECT sum(id) FROM child => 8
SET session_replication_role = replica => ok
DELETE FROM parent WHERE id = 2 => ok 4
RESET session_replication_role => ok
ALTER TABLE child DISABLE TRIGGER ALL => ok
INSERT INTO child VALUES (1, 9), (2, 9), (3, 9) => ok 3

## Errors hide what the user may not read
CREATE ROLE rc_writer => ok
CREATE TABLE t (id int PRIMARY KEY, n int CHECK (n > 0), secret text) => ok
INSERT INTO t SELECT g, 1, 'hidden' FROM generate_series(1, 8) g => ok 8
GRANT SELECT (id, n), UPDATE (n) ON t TO rc_writer => ok
SET ROLE rc_writer => ok
UPDATE t SET n = 0 WHERE id = 1 => @detail error 23514 t||t_n_check|Failing row contains (id, n) = (1, 0).
RESET ROLE => ok
GRANT ALL ON t TO rc_writer => ok
ALTER TABLE t ENABLE ROW LEVEL SECURITY => ok
CREATE POLICY p ON t USING (n < 1) WITH CHECK (true) => ok
SET ROLE rc_writer => ok
INSERT INTO t VALUES (1, 1) => @detail error 23505 t||t_pkey|
RESET ROLE => ok
DROP OWNED BY rc_writer => ok
DROP ROLE rc_writer => ok

## Expressions use the session's objects
CREATE TABLE t (id int PRIMARY KEY, s text) => ok
INSERT INTO t SELECT g, 'low' FROM generate_series(1, 8) g => ok 8
CREATE TEMP TABLE pair (a int, b text) => ok
INSERT INTO pair VALUES (1, 'x'), (2, 'y') => ok 2
SELECT p FROM t JOIN pair p ON a = id ORDER BY id => (1,x); (2,y)
CREATE TYPE pg_temp.level AS ENUM ('low', 'high') => ok
SELECT count(*) FROM t WHERE s::level < 'high' => 8
CREATE TEMP VIEW few AS SELECT * FROM t WHERE id < 3 => ok
SELECT to_json(few) FROM few ORDER BY id => {"id":1,"s":"low"}; {"id":2,"s":"low"}
CREATE COLLATION plain FROM "C" => ok
CREATE INDEX ON t (s COLLATE plain) => ok
SELECT min(s COLLATE plain) FROM t => low
SELECT count(*) FROM t WHERE pg_typeof(s) = 'text'::regtype AND statement_timestamp() + id * interval '0' = (SELECT statement_timestamp()) => 8
SELECT c.relname FROM t JOIN pg_class c ON id = 1 AND c.relname = 'pair' WHERE to_json(c) IS NOT NULL AND (c, s)::text > '' => pair

## Stored rows need not pass their checks again
CREATE DOMAIN amount AS int => ok
CREATE TABLE offers (id int PRIMARY KEY, day int CHECK (day >= current_setting('app.today')::int), n int) => ok
CREATE TABLE prices (id int PRIMARY KEY, price amount, history amount[], note text) => ok
SET app.today = 1 => ok
INSERT INTO offers SELECT g, g, g FROM generate_series(1, 8) g => ok 8
INSERT INTO prices SELECT g, -g, ARRAY[-g] FROM generate_series(1, 8) g => ok 8
SET app.today = 5 => ok
ALTER DOMAIN amount ADD CHECK (VALUE > 0) NOT VALID => ok
UPDATE offers SET n = 0 => error 23514
UPDATE prices SET price = price - 1 => error 23514
DELETE FROM offers WHERE id = 8 => ok 1
DELETE FROM offers WHERE id = 7 => ok 1
DELETE FROM offers WHERE id = 6 => ok 1
SELECT sum(day), sum(price) FROM offers JOIN prices USING (id) => 15|-15

## A virtual column need not have a value
CREATE TABLE t (id int PRIMARY KEY, n int) => ok
INSERT INTO t SELECT g, g - 1 FROM generate_series(1, 8) g => ok 8
ALTER TABLE t ADD share int GENERATED ALWAYS AS (100 / n) VIRTUAL => ok
DELETE FROM t WHERE id = 8 => ok 1
DELETE FROM t WHERE id = 7 => ok 1
SELECT share FROM t WHERE id = 1 => error 22012
SELECT sum(n) FROM t => 15
ALTER TABLE t DROP share => ok

## A rewrite checks only what it changes
CREATE DOMAIN amount AS int => ok
CREATE FUNCTION rate() RETURNS int LANGUAGE plpgsql IMMUTABLE AS 'BEGIN RETURN 2; END' => ok
CREATE TABLE offers (id int NOT NULL, day int CHECK (day >= current_setting('app.today')::int), n int CHECK (n > 0), price amount, history amount[], cost int GENERATED ALWAYS AS (id * rate()) STORED CHECK (cost < 30), half int GENERATED ALWAYS AS (id / 2) VIRTUAL, CHECK (n > half)) => ok
SET app.today = 1 => ok
INSERT INTO offers SELECT g, g, g, -g, ARRAY[-g] FROM generate_series(1, 8) g => ok 8
SET app.today = 5 => ok
ALTER DOMAIN amount ADD CHECK (VALUE > 0) NOT VALID => ok
CREATE OR REPLACE FUNCTION rate() RETURNS int LANGUAGE plpgsql IMMUTABLE AS 'BEGIN RETURN 3; END' => ok
ALTER TABLE offers ALTER n TYPE numeric => ok
ALTER TABLE offers ADD token uuid DEFAULT gen_random_uuid() => ok
ALTER TABLE offers ADD twice int GENERATED ALWAYS AS (2 * id) STORED => ok
ALTER TABLE offers ADD PRIMARY KEY (id) => ok
ALTER TABLE offers DROP CONSTRAINT offers_pkey => ok
SELECT sum(day), sum(n), sum(price), sum(cost), sum(twice), count(DISTINCT token) FROM offers => 36|36|-36|72|72|8
ALTER TABLE offers ALTER day TYPE numeric => error 23514
ALTER TABLE offers ALTER n TYPE numeric USING n - 1 => error 23514
ALTER TABLE offers ALTER n TYPE numeric USING 4 => error 23514
ALTER TABLE offers ALTER price TYPE amount USING price - 1 => error 23514
ALTER TABLE offers ADD fee amount DEFAULT 0 => error 23514
ALTER TABLE offers ALTER cost SET EXPRESSION AS (id * 4) => error 23514
ALTER TABLE offers ALTER cost SET EXPRESSION AS (id * rate()) => ok
ALTER TABLE offers ALTER twice TYPE text => ok
# Not under RECOVERY: the catalog does not show that an expression was set to itself
SELECT sum(cost), max(twice) FROM offers => 108|8

## An update checks the columns that it leaves alone
CREATE DOMAIN amount AS int => ok
CREATE TABLE t (id int PRIMARY KEY, price amount, n int) => ok
INSERT INTO t VALUES (1, -1, 1), (2, 1, 0) => ok 2
ALTER DOMAIN amount ADD CHECK (VALUE > 0) NOT VALID => ok
UPDATE t SET n = 2 WHERE id = 1 => ok 1
  differs (checks the domains of all columns) => error 23514
ALTER TABLE t ADD share int GENERATED ALWAYS AS (100 / n) VIRTUAL => ok
UPDATE t SET n = 1 WHERE id = 2 => ok 1
  differs (computes all VIRTUAL columns) => error 22012
ALTER TABLE t DROP share => ok

## A rewrite keeps values of every kind
SET TIME ZONE 'Asia/Tokyo' => ok
CREATE TYPE mood AS ENUM ('calm') => ok
CREATE TYPE pair AS (m mood, of regclass) => ok
CREATE TABLE t (id int, of regclass, ty regtype[], m mood[], p pair, at timestamptz, clock timetz, span tstzrange, c char(3), cash money, b bit(2), j json, r real, big bytea, copy bytea GENERATED ALWAYS AS (big) STORED) => ok
INSERT INTO t SELECT g, 't', '{mood}', '{calm}', '(calm,t)', '2020-01-01', '10:00', '[2020-01-01,)', 'a', 1.5, '01', '{"a":  1}', 0.1, repeat('x', g * 50000)::bytea FROM generate_series(1, 3) g => ok 3
ALTER TYPE mood ADD VALUE 'early' BEFORE 'calm' => ok
ALTER TYPE pair ADD ATTRIBUTE n int => ok
ALTER TABLE t ADD token uuid DEFAULT gen_random_uuid() => ok
SELECT DISTINCT concat_ws(' ', of, ty, m, p, at, clock, span, c, cash, b, j, r, big = copy) FROM t => t {mood} {calm} (calm,t,) 2020-01-01 00:00:00+09 10:00:00+09 ["2020-01-01 00:00:00+09",) a   $1.50 01 {"a":  1} 0.1 t
