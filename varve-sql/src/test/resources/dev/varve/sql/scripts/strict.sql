# Mistakes that only `varve.strict` rejects, and similar statements that it accepts.

## Statements
SET varve.strict = on
CREATE TYPE state AS ENUM ('new', 'done')
CREATE TABLE t (id serial PRIMARY KEY, i int, l bigint, f float8, b boolean, s text, v varchar(9), d date, ts timestamp, u uuid, j json, jb jsonb, e state, a int[])
INSERT INTO t (id, i, l, f, b, s, v, d) VALUES (1, 1, 1, 1, true, '1', '1', '2020-01-01')
CREATE TABLE pair (n int UNIQUE)
INSERT INTO pair VALUES (1), (2)
CREATE TABLE child (id int REFERENCES t INITIALLY DEFERRED)
CREATE VIEW computed AS SELECT n + 1 AS next FROM pair
CREATE MATERIALIZED VIEW m AS SELECT 1 AS one
SELECT `i` FROM t
SELECT * FROM t WHERE i IN ()
SELECT * FROM t WHERE i == 1
SELECT * FROM t LIMIT 1, 2
SELECT 1 = 1 = true
SELECT 1 < 2 < true
SELECT current_date()
SELECT current_timestamp()
SELECT current_user()
SELECT cast(1, 'text')
SELECT ifnull(i, 0) FROM t
SELECT nvl(i, 0) FROM t
SELECT if(b, 1, 2) FROM t
SELECT group_concat(s) FROM t
SELECT len(s) FROM t
SELECT instr(s, 'a') FROM t
SELECT year(d) FROM t
SELECT datediff(ts, ts) FROM t
SELECT date_add(ts, 5) FROM t
SELECT rand()
SELECT last_insert_id()
SELECT round(f, 2) FROM t
SELECT trunc(f, 2) FROM t
SELECT f % 2 FROM t
SELECT substr(s, floor(i / 2)) FROM t
SELECT substr(s, l) FROM t
SELECT abs(s) FROM t
SELECT sum(s) FROM t
SELECT sum(b) FROM t
SELECT max(b) FROM t
SELECT max(u) FROM t
SELECT max(jb) FROM t
SELECT string_agg(s) FROM t
SELECT string_agg(i, ',') FROM t
SELECT count() FROM t
SELECT count(DISTINCT i, s) FROM t
SELECT count(DISTINCT j) FROM t
SELECT i || i FROM t
SELECT +s FROM t
SELECT * FROM t WHERE b = 1
SELECT * FROM t WHERE ts > 5
SELECT * FROM t WHERE i = '1'::text
SELECT * FROM t WHERE s = 1
SELECT * FROM t WHERE u = s
SELECT * FROM t WHERE e = s
SELECT * FROM t WHERE e = 'new'::varchar
SELECT * FROM t WHERE i LIKE '1%'
SELECT * FROM t WHERE u LIKE '1%'
SELECT * FROM t WHERE i
SELECT * FROM t WHERE 'true'::text
SELECT * FROM t WHERE j = '{}'
SELECT * FROM t WHERE j @> '{}'
SELECT * FROM t WHERE s ->> 'a' = 'b'
SELECT * FROM t WHERE jb ->> 'a' = 1
SELECT * FROM t WHERE i = ANY (ARRAY['1'])
SELECT * FROM t WHERE i = ANY ('{1}'::text)
SELECT * FROM t WHERE a @> ARRAY[1::bigint]
SELECT * FROM t WHERE i IN (SELECT '1')
SELECT coalesce(i, '1'::text) FROM t
SELECT CASE WHEN b THEN i ELSE '1'::text END FROM t
SELECT 1 UNION SELECT '1'::text
SELECT jsonb_array_length(j) FROM t
SELECT json_array_length(jb) FROM t
SELECT DISTINCT j FROM t
SELECT DISTINCT * FROM t
SELECT j FROM t GROUP BY j
SELECT j FROM t ORDER BY j
SELECT j FROM t UNION SELECT j FROM t
SELECT rank() OVER (PARTITION BY j) FROM t
SELECT DISTINCT ON (i) s FROM t ORDER BY s
SELECT DISTINCT i FROM t ORDER BY s
SELECT s, count(*) FROM t GROUP BY i
SELECT i AS x FROM t WHERE x = 1
SELECT count(*) AS c FROM t HAVING c > 1
SELECT i AS x FROM t ORDER BY x + 1
SELECT i AS x FROM t GROUP BY x + 1
SELECT i FROM t ORDER BY 'i'
SELECT i FROM t UNION SELECT i FROM t ORDER BY i + 1
SELECT sum(i) OVER (GROUPS 1 PRECEDING) FROM t
SELECT * FROM t, t
SELECT * FROM t JOIN t x
SELECT * FROM t LEFT JOIN t x ON true FOR UPDATE
SELECT * FROM m FOR UPDATE
SELECT count(*) FROM t FOR UPDATE
SELECT * FROM t LIMIT '1'::text
SELECT * FROM t LIMIT -1
SELECT * FROM t FETCH FIRST 1 ONLY
SELECT 1 year
SELECT 1 FROM dual
SELECT i FROM t user
SELECT extract(hour FROM d) FROM t
SELECT extract(year FROM s) FROM t
SELECT extract(year FROM '2020-01-01')
SELECT to_char('2020-01-01', 'YYYY')
SELECT date_trunc('day', '2020-01-01')
SELECT '1' + '2'
SELECT ts - '1 day' FROM t
SELECT ts + 1 FROM t
SELECT d + l FROM t
SELECT interval 1 day
SELECT interval '1 day 2 days'
SELECT 1e-300::float8 * 1e-300::float8
SELECT '1e-400'::float8
SELECT 1e-60::float8::real
SELECT exp(-1000::float8)
SELECT var_pop(x) FROM (VALUES (1e200::float8), (-1e200)) v (x)
SELECT chr(0)
SELECT E'\000'
SELECT E'\u61'
SELECT E'\xe9'
SELECT '"\u0000"'::jsonb
SELECT convert_from('\x00', 'UTF8')
SELECT 'a\b'::bytea
SELECT 'a' ~ '\p{L}'
SELECT 'a' ~ 'a++'
SELECT regexp_like('a', 'a', 'g')
SELECT 5::timestamp
SELECT ts::bigint FROM t
SELECT l::boolean FROM t
SELECT ARRAY[]
SELECT uuid_generate_v4()
SELECT digest('a', 'md5')
SELECT similarity('a', 'b')
SELECT 'a'::citext
WITH RECURSIVE r (n) AS (SELECT 1 UNION ALL SELECT n + 1::bigint FROM r WHERE n < 3) TABLE r
WITH RECURSIVE r (n) AS (SELECT v FROM t UNION ALL SELECT n || 'a' FROM r WHERE false) TABLE r
WITH RECURSIVE r (n) AS (SELECT 1 UNION SELECT i FROM t LEFT JOIN r ON true) TABLE r
WITH RECURSIVE r (n) AS (SELECT 1 UNION SELECT i FROM t WHERE i IN (TABLE r)) TABLE r
WITH RECURSIVE r (n) AS (SELECT 1 UNION SELECT max(n) FROM r GROUP BY n) TABLE r
WITH r (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM r WHERE n < 3) TABLE r
INSERT INTO t (id, b) VALUES (5, 1)
INSERT INTO t (id, i) VALUES (5, true)
INSERT INTO t (id, ts) VALUES (5, 5)
INSERT INTO t (id, i) SELECT 5, s FROM t
INSERT INTO t (id, e) SELECT 5, 'new'::text
INSERT INTO t (id, e) SELECT * FROM (VALUES (5, 'new')) v
INSERT INTO t (id, u) VALUES (5, NULL::text)
INSERT INTO t (id) VALUES (NULL)
INSERT INTO t (i) VALUES (2)
INSERT INTO t (id) VALUES (1) ON CONFLICT DO UPDATE SET i = 1
INSERT INTO t (id) VALUES (1) ON CONFLICT (id) DO UPDATE SET i = i + 1
INSERT INTO t (id) VALUES (5), (5) ON CONFLICT (id) DO UPDATE SET i = 1
INSERT INTO computed DEFAULT VALUES
UPDATE t SET e = CASE WHEN b THEN 'new' ELSE 'done' END
UPDATE t SET jb = s
UPDATE t SET i = 'x' WHERE false
UPDATE t SET t.i = 1
UPDATE t x SET x.i = 1
UPDATE t SET i = 1 LIMIT 1
DELETE t
CREATE TABLE n (a int AUTO_INCREMENT PRIMARY KEY)
CREATE TABLE n (a datetime)
CREATE TABLE n (a double)
CREATE TABLE n (a tinyint)
CREATE TABLE n (a blob)
CREATE TABLE n (a clob)
CREATE TABLE n (a string)
CREATE TABLE n (a nvarchar(5))
CREATE TABLE n (a varchar_ignorecase(5))
CREATE TABLE n (a int(11))
CREATE TABLE n (a text(11))
CREATE TABLE n (a int,)
CREATE TABLE user (a int)
CREATE TABLE n (user int)
CREATE TABLE n (to int)
CREATE TABLE n (column int)
CREATE TABLE n (authorization text)
CREATE TABLE n (xmin int)
CREATE TABLE n (a boolean DEFAULT 0)
CREATE TABLE n (a int DEFAULT 'x')
CREATE TABLE n (a boolean CHECK (a = 1))
CREATE TABLE n (a int CHECK (ifnull(a, 0) = 1))
CREATE TABLE n (a text, b int GENERATED ALWAYS AS (a) STORED)
CREATE TABLE n (a int, b int AS (a))
CREATE TABLE n (a json PRIMARY KEY)
CREATE TABLE n (a text REFERENCES t)
CREATE TABLE n (a int REFERENCES t (i))
CREATE TABLE n (a int COLLATE "C")
CREATE TABLE n (a citext)
CREATE TABLE n AS SELECT len(s) FROM t
CREATE INDEX ON t (j)
CREATE INDEX ON t USING gin (j)
CREATE INDEX ON t USING gin (s gin_trgm_ops)
CREATE INDEX ON t (len(s))
CREATE INDEX ON t (i) WHERE b = 1
CREATE INDEX ON t ((ts::text))
CREATE INDEX ON t (s || v)
BEGIN
CREATE INDEX CONCURRENTLY ON t (i)
ROLLBACK
CREATE VIEW n AS SELECT * FROM t WHERE b = 1
CREATE VIEW n AS SELECT DISTINCT j FROM t
CREATE VIEW IF NOT EXISTS n AS SELECT 1
CREATE MATERIALIZED VIEW n AS SELECT * FROM t WHERE b = 1
CREATE OR REPLACE VIEW computed AS SELECT 1 AS other
CREATE POLICY p ON t USING (b = 1)
CREATE DOMAIN n AS boolean CHECK (VALUE = 1)
CREATE FUNCTION n() RETURNS int LANGUAGE sql AS 'SELECT s FROM t'
CREATE FUNCTION n() RETURNS int LANGUAGE sql AS 'SELECT len(s) FROM t'
CREATE FUNCTION n() RETURNS int RETURN len('a')
PREPARE q (text) AS SELECT * FROM t WHERE u = $1
PREPARE q (varchar) AS UPDATE t SET jb = $1
PREPARE q AS SELECT * FROM t WHERE $1 IS NULL
PREPARE q AS SELECT interval $1
PREPARE q AS SELECT date $1
BEGIN
CREATE DATABASE n
ROLLBACK
BEGIN
DROP DATABASE IF EXISTS n
ROLLBACK
DROP TABLE n IF EXISTS
DROP INDEX t_pkey
DROP INDEX IF EXISTS n ON t
ALTER TABLE t ALTER s TYPE int
ALTER TABLE t ALTER s TYPE jsonb
ALTER TABLE t ALTER i TYPE boolean
ALTER TABLE t ALTER b SET DEFAULT 1
ALTER TABLE t ADD c boolean DEFAULT 1
ALTER TABLE t OWNER TO nobody
GRANT SELECT ON t TO nobody
SELECT * FROM nowhere.public.t
BEGIN
VACUUM
ROLLBACK
INSERT INTO t (id, e, u, jb) VALUES (9, 'new', NULL, '{}') RETURNING i = l, s || i, left(v, i), a = '{1}'
SET varve.strict = off
INSERT INTO t (id, e) VALUES (10, 'new'::text) => @varve ok 1
