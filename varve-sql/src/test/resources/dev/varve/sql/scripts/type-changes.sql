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
INSERT INTO t VALUES (1, '2024-01-01 10:30+00') => @varve error 23505
SELECT count(*) FROM t WHERE id = 1 AND at > '2024-01-01 05:00' => @varve 3
