# Mistakes that only `varve.strict` rejects, and similar statements that it accepts.

## Statements
SET varve.strict = on => ok
CREATE TYPE state AS ENUM ('new', 'done') => ok
CREATE TABLE t (id serial PRIMARY KEY, i int, l bigint, f float8, b boolean, s text, v varchar(9), d date, ts timestamp, u uuid, j json, jb jsonb, e state, a int[]) => ok
INSERT INTO t (id, i, l, f, b, s, v, d) VALUES (1, 1, 1, 1, true, '1', '1', '2020-01-01') => ok 1
CREATE TABLE pair (n int UNIQUE) => ok
INSERT INTO pair VALUES (1), (2) => ok 2
CREATE TABLE child (id int REFERENCES t INITIALLY DEFERRED) => ok
CREATE VIEW computed AS SELECT n + 1 AS next FROM pair => ok
CREATE MATERIALIZED VIEW m AS SELECT 1 AS one => ok 1
SELECT `i` FROM t => error 42601
SELECT * FROM t WHERE i IN () => error 42601
SELECT * FROM t WHERE i == 1 => error 42883
SELECT * FROM t LIMIT 1, 2 => error 42601
SELECT 1 = 1 = true => error 42601
SELECT 1 < 2 < true => error 42601
SELECT current_date() => error 42601
SELECT current_timestamp() => error 42601
SELECT current_user() => error 42601
SELECT cast(1, 'text') => error 42601
SELECT ifnull(i, 0) FROM t => error 42883
SELECT nvl(i, 0) FROM t => error 42883
SELECT if(b, 1, 2) FROM t => error 42883
SELECT group_concat(s) FROM t => error 42883
SELECT len(s) FROM t => error 42883
SELECT instr(s, 'a') FROM t => error 42883
SELECT year(d) FROM t => error 42883
SELECT datediff(ts, ts) FROM t => error 42883
SELECT date_add(ts, 5) FROM t => error 42883
SELECT rand() => error 42883
SELECT last_insert_id() => error 42883
SELECT round(f, 2) FROM t => error 42883
SELECT trunc(f, 2) FROM t => error 42883
SELECT f % 2 FROM t => error 42883
SELECT substr(s, floor(i / 2)) FROM t => error 42883
SELECT substr(s, l) FROM t => error 42883
SELECT abs(s) FROM t => error 42883
SELECT sum(s) FROM t => error 42883
SELECT sum(b) FROM t => error 42883
SELECT max(b) FROM t => error 42883
SELECT max(u) FROM t => error 42883
SELECT max(jb) FROM t => error 42883
SELECT string_agg(s) FROM t => error 42883
SELECT string_agg(i, ',') FROM t => error 42883
SELECT count() FROM t => error 42809
SELECT count(DISTINCT i, s) FROM t => error 42883
SELECT count(DISTINCT j) FROM t => error 42883
SELECT i || i FROM t => error 42883
SELECT +s FROM t => error 42883
SELECT * FROM t WHERE b = 1 => error 42883
SELECT * FROM t WHERE ts > 5 => error 42883
SELECT * FROM t WHERE i = '1'::text => error 42883
SELECT * FROM t WHERE s = 1 => error 42883
SELECT * FROM t WHERE u = s => error 42883
SELECT * FROM t WHERE e = s => error 42883
SELECT * FROM t WHERE e = 'new'::varchar => error 42883
SELECT * FROM t WHERE i LIKE '1%' => error 42883
SELECT * FROM t WHERE u LIKE '1%' => error 42883
SELECT * FROM t WHERE i => error 42804
SELECT * FROM t WHERE 'true'::text => error 42804
SELECT * FROM t WHERE j = '{}' => error 42883
SELECT * FROM t WHERE j @> '{}' => error 42883
SELECT * FROM t WHERE s ->> 'a' = 'b' => error 42883
SELECT * FROM t WHERE jb ->> 'a' = 1 => error 42883
SELECT * FROM t WHERE i = ANY (ARRAY['1']) => error 42883
SELECT * FROM t WHERE i = ANY ('{1}'::text) => error 42809
SELECT * FROM t WHERE a @> ARRAY[1::bigint] => error 42883
SELECT * FROM t WHERE i IN (SELECT '1') => error 42883
SELECT coalesce(i, '1'::text) FROM t => error 42804
SELECT CASE WHEN b THEN i ELSE '1'::text END FROM t => error 42804
SELECT 1 UNION SELECT '1'::text => error 42804
SELECT jsonb_array_length(j) FROM t => error 42883
SELECT json_array_length(jb) FROM t => error 42883
SELECT DISTINCT j FROM t => error 42883
SELECT DISTINCT * FROM t => error 42883
SELECT j FROM t GROUP BY j => error 42883
SELECT j FROM t ORDER BY j => error 42883
SELECT j FROM t UNION SELECT j FROM t => error 42883
SELECT rank() OVER (PARTITION BY j) FROM t => error 42883
SELECT DISTINCT ON (i) s FROM t ORDER BY s => error 42P10
SELECT DISTINCT i FROM t ORDER BY s => error 42P10
SELECT s, count(*) FROM t GROUP BY i => error 42803
SELECT i AS x FROM t WHERE x = 1 => error 42703
SELECT count(*) AS c FROM t HAVING c > 1 => error 42703
SELECT i AS x FROM t ORDER BY x + 1 => error 42703
SELECT i AS x FROM t GROUP BY x + 1 => error 42703
SELECT i FROM t ORDER BY 'i' => error 42601
SELECT i FROM t UNION SELECT i FROM t ORDER BY i + 1 => error 0A000
SELECT sum(i) OVER (GROUPS 1 PRECEDING) FROM t => error 42P20
SELECT * FROM t, t => error 42712
SELECT * FROM t JOIN t x => error 42601
SELECT * FROM t LEFT JOIN t x ON true FOR UPDATE => error 0A000
SELECT * FROM m FOR UPDATE => error 42809
SELECT count(*) FROM t FOR UPDATE => error 0A000
SELECT * FROM t LIMIT '1'::text => error 42804
SELECT * FROM t LIMIT -1 => error 2201W
SELECT * FROM t FETCH FIRST 1 ONLY => error 42601
SELECT 1 year => error 42601
SELECT 1 FROM dual => error 42P01
SELECT i FROM t user => error 42601
SELECT extract(hour FROM d) FROM t => error 0A000
SELECT extract(year FROM s) FROM t => error 42883
SELECT extract(year FROM '2020-01-01') => error 42725
SELECT to_char('2020-01-01', 'YYYY') => error 42725
SELECT date_trunc('day', '2020-01-01') => error 42725
SELECT '1' + '2' => error 42725
SELECT ts - '1 day' FROM t => error 22007
SELECT ts + 1 FROM t => error 42883
SELECT d + l FROM t => error 42883
SELECT interval 1 day => error 42601
SELECT interval '1 day 2 days' => error 22007
SELECT 1e-300::float8 * 1e-300::float8 => error 22003
SELECT '1e-400'::float8 => error 22003
SELECT 1e-60::float8::real => error 22003
SELECT exp(-1000::float8) => error 22003
SELECT var_pop(x) FROM (VALUES (1e200::float8), (-1e200)) v (x) => error 22003
SELECT chr(0) => error 54000
SELECT E'\000' => error 22021
SELECT E'\u61' => error 22025
SELECT E'\xe9' => error 22021
SELECT '"\u0000"'::jsonb => error 22P05
SELECT convert_from('\x00', 'UTF8') => error 22021
SELECT 'a\b'::bytea => error 22P02
SELECT 'a' ~ '\p{L}' => error 2201B
SELECT 'a' ~ 'a++' => error 2201B
SELECT regexp_like('a', 'a', 'g') => error 22023
SELECT 5::timestamp => error 42846
SELECT ts::bigint FROM t => error 42846
SELECT l::boolean FROM t => error 42846
SELECT ARRAY[] => error 42P18
SELECT uuid_generate_v4() => error 42883
SELECT digest('a', 'md5') => error 42883
SELECT similarity('a', 'b') => error 42883
SELECT 'a'::citext => error 42704
WITH RECURSIVE r (n) AS (SELECT 1 UNION ALL SELECT n + 1::bigint FROM r WHERE n < 3) TABLE r => error 42804
WITH RECURSIVE r (n) AS (SELECT v FROM t UNION ALL SELECT n || 'a' FROM r WHERE false) TABLE r => error 42804
WITH RECURSIVE r (n) AS (SELECT 1 UNION SELECT i FROM t LEFT JOIN r ON true) TABLE r => error 42P19
WITH RECURSIVE r (n) AS (SELECT 1 UNION SELECT i FROM t WHERE i IN (TABLE r)) TABLE r => error 42P19
WITH RECURSIVE r (n) AS (SELECT 1 UNION SELECT max(n) FROM r GROUP BY n) TABLE r => error 42P19
WITH r (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM r WHERE n < 3) TABLE r => error 42P01
INSERT INTO t (id, b) VALUES (5, 1) => error 42804
INSERT INTO t (id, i) VALUES (5, true) => error 42804
INSERT INTO t (id, ts) VALUES (5, 5) => error 42804
INSERT INTO t (id, i) SELECT 5, s FROM t => error 42804
INSERT INTO t (id, e) SELECT 5, 'new'::text => error 42804
INSERT INTO t (id, e) SELECT * FROM (VALUES (5, 'new')) v => error 42804
INSERT INTO t (id, u) VALUES (5, NULL::text) => error 42804
INSERT INTO t (id) VALUES (NULL) => error 23502
INSERT INTO t (i) VALUES (2) => error 23505
INSERT INTO t (id) VALUES (1) ON CONFLICT DO UPDATE SET i = 1 => error 42601
INSERT INTO t (id) VALUES (1) ON CONFLICT (id) DO UPDATE SET i = i + 1 => error 42702
INSERT INTO t (id) VALUES (5), (5) ON CONFLICT (id) DO UPDATE SET i = 1 => error 21000
INSERT INTO computed DEFAULT VALUES => error 55000
UPDATE t SET e = CASE WHEN b THEN 'new' ELSE 'done' END => error 42804
UPDATE t SET jb = s => error 42804
UPDATE t SET i = 'x' WHERE false => error 22P02
UPDATE t SET t.i = 1 => error 42703
UPDATE t x SET x.i = 1 => error 42703
UPDATE t SET i = 1 LIMIT 1 => error 42601
DELETE t => error 42601
CREATE TABLE n (a int AUTO_INCREMENT PRIMARY KEY) => error 42601
CREATE TABLE n (a datetime) => error 42704
CREATE TABLE n (a double) => error 42704
CREATE TABLE n (a tinyint) => error 42704
CREATE TABLE n (a blob) => error 42704
CREATE TABLE n (a clob) => error 42704
CREATE TABLE n (a string) => error 42704
CREATE TABLE n (a nvarchar(5)) => error 42704
CREATE TABLE n (a varchar_ignorecase(5)) => error 42704
CREATE TABLE n (a int(11)) => error 42601
CREATE TABLE n (a text(11)) => error 42601
CREATE TABLE n (a int,) => error 42601
CREATE TABLE user (a int) => error 42601
CREATE TABLE n (user int) => error 42601
CREATE TABLE n (to int) => error 42601
CREATE TABLE n (column int) => error 42601
CREATE TABLE n (authorization text) => error 42601
CREATE TABLE n (xmin int) => error 42701
CREATE TABLE n (a boolean DEFAULT 0) => error 42804
CREATE TABLE n (a int DEFAULT 'x') => error 22P02
CREATE TABLE n (a boolean CHECK (a = 1)) => error 42883
CREATE TABLE n (a int CHECK (ifnull(a, 0) = 1)) => error 42883
CREATE TABLE n (a text, b int GENERATED ALWAYS AS (a) STORED) => error 42804
CREATE TABLE n (a int, b int AS (a)) => error 42601
CREATE TABLE n (a json PRIMARY KEY) => error 42704
CREATE TABLE n (a text REFERENCES t) => error 42804
CREATE TABLE n (a int REFERENCES t (i)) => error 42830
CREATE TABLE n (a int COLLATE "C") => error 42804
CREATE TABLE n (a citext) => error 42704
CREATE TABLE n AS SELECT len(s) FROM t => error 42883
CREATE INDEX ON t (j) => error 42704
CREATE INDEX ON t USING gin (j) => error 42704
CREATE INDEX ON t USING gin (s gin_trgm_ops) => error 42704
CREATE INDEX ON t (len(s)) => error 42883
CREATE INDEX ON t (i) WHERE b = 1 => error 42883
CREATE INDEX ON t ((ts::text)) => error 42P17
CREATE INDEX ON t (s || v) => error 42601
BEGIN => ok
CREATE INDEX CONCURRENTLY ON t (i) => error 25001
ROLLBACK => ok
CREATE VIEW n AS SELECT * FROM t WHERE b = 1 => error 42883
CREATE VIEW n AS SELECT DISTINCT j FROM t => error 42883
CREATE VIEW IF NOT EXISTS n AS SELECT 1 => error 42601
CREATE MATERIALIZED VIEW n AS SELECT * FROM t WHERE b = 1 => error 42883
CREATE OR REPLACE VIEW computed AS SELECT 1 AS other => error 42P16
CREATE VIEW nested AS SELECT * FROM (SELECT * FROM pair) s => ok
CREATE VIEW above AS SELECT n FROM nested WHERE n > 0 => ok
CREATE VIEW filtered AS SELECT n FROM pair WHERE n IN (SELECT * FROM (SELECT * FROM pair) s) => ok
DELETE FROM nested WHERE n = 99 => error 55000
UPDATE above SET n = 98 WHERE n = 99 => error 55000
DELETE FROM filtered WHERE n = 99 => ok
CREATE POLICY p ON t USING (b = 1) => error 42883
CREATE DOMAIN n AS boolean CHECK (VALUE = 1) => error 42883
CREATE FUNCTION n() RETURNS int LANGUAGE sql AS 'SELECT s FROM t' => error 42P13
CREATE FUNCTION n() RETURNS int LANGUAGE sql AS 'SELECT len(s) FROM t' => error 42883
CREATE FUNCTION n() RETURNS int RETURN len('a') => error 42883
PREPARE q (text) AS SELECT * FROM t WHERE u = $1 => error 42883
PREPARE q (varchar) AS UPDATE t SET jb = $1 => error 42804
PREPARE q AS SELECT * FROM t WHERE $1 IS NULL => error 42P18
PREPARE q AS SELECT interval $1 => error 42601
PREPARE q AS SELECT date $1 => error 42601
BEGIN => ok
CREATE DATABASE n => error 25001
ROLLBACK => ok
BEGIN => ok
DROP DATABASE IF EXISTS n => error 25001
ROLLBACK => ok
DROP TABLE n IF EXISTS => error 42601
DROP INDEX t_pkey => error 2BP01
DROP INDEX IF EXISTS n ON t => error 42601
ALTER TABLE t ALTER s TYPE int => error 42804
ALTER TABLE t ALTER s TYPE jsonb => error 42804
ALTER TABLE t ALTER i TYPE boolean => error 42804
ALTER TABLE t ALTER b SET DEFAULT 1 => error 42804
ALTER TABLE t ADD c boolean DEFAULT 1 => error 42804
ALTER TABLE t OWNER TO missing_role => error 42704
GRANT SELECT ON t TO missing_role => error 42704
SELECT * FROM nowhere.public.t => error 0A000
BEGIN => ok
VACUUM => error 25001
ROLLBACK => ok
INSERT INTO t (id, e, u, jb) VALUES (9, 'new', NULL, '{}') RETURNING i = l, s || i, left(v, i), a = '{1}' => NULL|NULL|NULL|NULL
CREATE TABLE wide (n int STORAGE EXTENDED) => error 0A000
SELECT sum(i) OVER (ORDER BY i RANGE 1.5::float8 PRECEDING) FROM t => error 0A000
SELECT json_build_object(json '{}', 1) => error 22023
SELECT 1 FROM t JOIN child USING (id) AS j FOR UPDATE OF j => error 0A000
ALTER TABLE t SET UNLOGGED => error 42P16
CREATE TABLE parted (n int) PARTITION BY LIST (n) WITH (fillfactor = 50) => error 42809
CREATE SEQUENCE gone => ok
SELECT nextval('gone') => 1
DROP SEQUENCE gone => ok
SELECT lastval() => error 55000
WITH RECURSIVE r (n) AS (SELECT 1 UNION ALL (WITH x AS (TABLE r) SELECT n + 1 FROM x WHERE n < 2)) TABLE r => 1; 2
SET varve.strict = off => ok
INSERT INTO t (id, e) VALUES (10, 'new'::text) => @varve ok 1

## An extension's type needs its schema on the search path
SET varve.strict = on => @varve ok
CREATE EXTENSION vector => @varve ok
SET search_path = pg_catalog => ok
SELECT '[1]'::vector => @varve error 42704
SELECT '[1]'::public.vector => @varve [1]
