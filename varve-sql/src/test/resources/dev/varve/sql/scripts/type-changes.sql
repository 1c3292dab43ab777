# Changes of types under the tables, expressions and statements that use them.

## rows that are older than their column follow a renamed label
CREATE TYPE mood AS ENUM ('sad', 'fine') => ok
CREATE TABLE t (id int PRIMARY KEY) => ok
INSERT INTO t VALUES (1) => ok 1
ALTER TABLE t ADD moods mood[] DEFAULT ARRAY['fine'::mood] => ok
ALTER TYPE mood RENAME VALUE 'fine' TO 'good' => ok
SELECT * FROM t => 1|{good}
CREATE TYPE day AS (n int, mood mood) => ok
ALTER TABLE t ADD last day DEFAULT ROW(1, 'good'::mood), ADD one mood DEFAULT 'sad' => ok
ALTER TABLE t ALTER last DROP DEFAULT => ok
ALTER TYPE mood RENAME VALUE 'good' TO 'very good' => ok
ALTER TYPE mood RENAME VALUE 'sad' TO 'good' => ok
ALTER TYPE day DROP ATTRIBUTE n, ADD ATTRIBUTE note text => ok
SELECT * FROM t => 1|{"very good"}|("very good",)|good

## a label is renamed inside array literals
CREATE TYPE role AS ENUM ('user', 'admin') => ok
CREATE TABLE t (id int, roles role[] DEFAULT '{user}' CHECK (roles && '{user,admin}'), tags text[] DEFAULT '{user}') => ok
CREATE VIEW v AS SELECT id FROM t WHERE roles[1] = ANY ('{user,NULL}') AND tags = '{user}' => ok
ALTER TYPE role RENAME VALUE 'user' TO 'it''s, me' => ok
INSERT INTO t (id) VALUES (1) RETURNING * => 1|{"it's, me"}|{user}
SELECT * FROM v => 1

## prepared statements follow their parameter types
CREATE TYPE size AS ENUM ('s', 'l') => ok
CREATE TABLE t (size size PRIMARY KEY) => ok
PREPARE put AS INSERT INTO t VALUES ($1) RETURNING size => ok
PREPARE find(size[]) AS SELECT size FROM t WHERE size = ANY ($1) ORDER BY 1 => ok
EXECUTE put('l') => l
EXECUTE find('{l}') => l
b: ALTER TYPE size ADD VALUE 'm' BEFORE 'l' => ok
EXECUTE put('m') => m
b: ALTER TYPE size RENAME VALUE 's' TO 'xs' => ok
EXECUTE put('s') => error 22P02
EXECUTE put('xs') => xs
EXECUTE find('{l,m,xs}') => xs; m; l

## a column that gains a time zone keeps the rows of its partial index
CREATE TABLE t (id int, at timestamp) => ok
CREATE UNIQUE INDEX late ON t (id) WHERE at > '2024-01-01 05:00' => ok
INSERT INTO t VALUES (1, '2024-01-01 04:00'), (1, '2024-01-01 06:00') => ok 2
SET TIME ZONE 'America/New_York' => ok
ALTER TABLE t ALTER at TYPE timestamptz => @varve ok
SET TIME ZONE 'Asia/Tokyo' => ok
INSERT INTO t VALUES (1, '2024-01-01 09:30+00') => @varve ok 1
# From here not under RECOVERY: a recovery casts in UTC
INSERT INTO t VALUES (1, '2024-01-01 10:30+00') => @varve error 23505
SELECT count(*) FROM t WHERE id = 1 AND at > '2024-01-01 05:00' => @varve 3

## indexes follow new and dropped attributes
CREATE TYPE pair AS (a int, b text) => ok
CREATE TABLE t (id int, p pair PRIMARY KEY, q pair) => ok
CREATE TABLE child (p pair REFERENCES t) => ok
CREATE UNIQUE INDEX complete ON t (id) WHERE q IS NOT NULL => ok
INSERT INTO t VALUES (1, (2, 'x'), (1, 'x')), (2, (1, 'y'), NULL) => ok 2
INSERT INTO child VALUES ((2, 'x')) => ok 1
ALTER TYPE pair ADD ATTRIBUTE c int => ok
SELECT id FROM t WHERE p = (2, 'x', NULL)::pair => 1
INSERT INTO t VALUES (3, (1, 'y', NULL), NULL) => error 23505
INSERT INTO t VALUES (1, (3, 'z', 0), (1, 'x', 0)) => @varve ok 1
DELETE FROM t WHERE (p).a = 3 => @varve ok 1
BEGIN => ok
ALTER TYPE pair DROP ATTRIBUTE a => ok
SELECT id FROM t WHERE p > ('x', NULL)::pair => @varve 2
ROLLBACK => ok
DELETE FROM t WHERE id = 1 => error 23503
SELECT p FROM t ORDER BY p => (1,y,); (2,x,)

## an index cannot depend on labels or the time zone
CREATE TYPE mood AS ENUM ('ok') => ok
CREATE TYPE day AS (mood mood, note text) => ok
CREATE DOMAIN word AS text => ok
CREATE TABLE t (m mood, ms mood[], d day, at timestamptz, ats timestamptz[], local timestamp, t time, r regclass, ws word[]) => ok
CREATE INDEX ON t ((m || 'x')) => error 42P17
CREATE INDEX ON t (to_jsonb(d)) => error 42P17
CREATE INDEX ON t (array_to_string(ms, ',')) => error 42P17
CREATE INDEX ON t ((ROW(m)::text)) => error 42P17
CREATE INDEX ON t (array_to_json(ats)) => error 42P17
CREATE INDEX ON t ((at::time)) => error 42P17
CREATE INDEX ON t ((t::timetz)) => error 42P17
CREATE INDEX ON t ((r::text)) => error 42P17
CREATE INDEX ON t (((d).note), (ms[1]), (local::time), lower(ws[1])) => ok

## a default with a row constructor keeps working
CREATE TYPE mood AS ENUM ('ok') => ok
CREATE TYPE day AS (n int, mood mood) => ok
CREATE TABLE t (d day DEFAULT (1, 'ok')) => ok
ALTER TYPE mood RENAME VALUE 'ok' TO 'fine' => ok
ALTER TYPE day ADD ATTRIBUTE note text => @varve error 2BP01
INSERT INTO t DEFAULT VALUES RETURNING (d).mood => fine

## literals in set operations and rows keep their meaning
CREATE TYPE mood AS ENUM ('ok') => ok
CREATE DOMAIN small AS int CHECK (VALUE < 5) => ok
CREATE TYPE event AS (at timestamptz, n small) => ok
CREATE TABLE t (m mood, at timestamptz) => ok
SET TIME ZONE 'Asia/Tokyo' => ok
CREATE VIEW v AS SELECT m, at FROM t UNION ALL SELECT 'ok', '2024-01-01 09:00' => ok
CREATE VIEW r AS WITH RECURSIVE r(m, n) AS (SELECT NULL::mood, 1 UNION ALL SELECT 'ok', n + 1 FROM r WHERE n < 2) SELECT * FROM r => ok
CREATE VIEW w AS SELECT ROW('2024-01-01 09:00', '1')::event => ok
CREATE TABLE log (a event DEFAULT '("2024-01-01 09:00",1)', b event DEFAULT ROW('2024-01-01 09:00', 1)) => ok
SET TIME ZONE 'UTC' => ok
ALTER TYPE mood RENAME VALUE 'ok' TO 'fine' => ok
SELECT * FROM v => fine|2024-01-01 00:00:00+00
SELECT * FROM r ORDER BY n => NULL|1; fine|2
SELECT * FROM w => ("2024-01-01 00:00:00+00",1)
INSERT INTO log DEFAULT VALUES RETURNING * => ("2024-01-01 00:00:00+00",1)|("2024-01-01 00:00:00+00",1)
SELECT ROW(NULL, '7')::event => error 23514
