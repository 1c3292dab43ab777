# Expressions with side effects, and those that observe them, run row by row.

## Sequences in a select list
CREATE SEQUENCE s => ok
CREATE TABLE t AS SELECT g AS n, (g * 7) % 40 AS k FROM generate_series(1, 40) g => ok 40
SELECT nextval('s'), currval('s'), lastval() FROM t WHERE n <= 3 => 1|1|1; 2|2|2; 3|3|3
SELECT currval('s'), nextval('s'), nextval('s') FROM t WHERE n <= 3 => 3|4|5; 5|6|7; 7|8|9
SELECT count(*) FROM (SELECT nextval('s') a, 'no. ' || lastval() b FROM t) q WHERE b = 'no. ' || a => 40
SELECT sum(nextval('s') - currval('s')), count(DISTINCT currval('s')) FROM t => 0|40
SELECT sum(nextval('s')) - sum(nextval('s')) FROM t => -40
# From here not under DISTRIBUTED: the results depend on the order in which rows are read.
SELECT setval('s', n * 100), nextval('s') FROM t WHERE n <= 3 => 100|101; 200|201; 300|301
SELECT a, currval('s') FROM (SELECT nextval('s') a FROM t WHERE n <= 3) q => 302|302; 303|303; 304|304
SELECT currval('s') FROM t WHERE n <= 3 AND nextval('s') > 0 => 305; 306; 307
SELECT a FROM (SELECT nextval('s') a FROM t WHERE n <= 3) q WHERE a = currval('s') => 308; 309; 310
SELECT nextval('s'), (SELECT currval('s') + t.n) FROM t WHERE n <= 3 => 311|312; 312|314; 313|316
SELECT nextval('s'), (SELECT currval('s')) FROM t WHERE n <= 3 => 314|314; 315|314; 316|314
SELECT (SELECT nextval('s') + t.n * 0), currval('s') FROM t WHERE n <= 3 => 317|317; 318|318; 319|319
SELECT a, currval('s') FROM t, LATERAL (SELECT nextval('s') + n * 0 a) q WHERE n <= 3 => 320|320; 321|321; 322|322
SELECT a, i, currval('s') FROM (SELECT nextval('s') a, n FROM t WHERE n <= 2) q, generate_series(1, n) i => 323|1|323; 324|1|324; 324|2|324
SELECT a, currval('s') FROM (VALUES (nextval('s')), (nextval('s')), (nextval('s'))) v (a) => 325|325; 326|326; 327|327
SELECT a, currval('s') FROM (SELECT nextval('s') a FROM t WHERE n <= 2 UNION ALL SELECT nextval('s') FROM t WHERE n <= 2) q => 328|328; 329|329; 330|330; 331|331
WITH c AS (SELECT nextval('s') a FROM t WHERE n <= 3) SELECT a, currval('s') FROM c => 332|332; 333|333; 334|334
SELECT nextval('s'), currval('s'), count(*) OVER () FROM t WHERE n <= 3 => 335|335|3; 336|336|3; 337|337|3
SELECT nextval('s'), currval('s') FROM t GROUP BY n % 3 => 338|338; 339|339; 340|340

## How often an effect happens
CREATE SEQUENCE s => ok
CREATE TABLE t (n int PRIMARY KEY, k int) => ok
INSERT INTO t SELECT g, (g * 7) % 40 FROM generate_series(1, 40) g => ok 40
SELECT count(*) FROM (SELECT nextval('s') FROM t) q => 40
SELECT currval('s'), setval('s', 1) => 40|1
SELECT a FROM (SELECT nextval('s') a FROM t) q WHERE a > 8 LIMIT 1 => 9
SELECT currval('s'), setval('s', 1) => 9|1
# Not under DISTRIBUTED: the results depend on the order in which rows are read.
SELECT n FROM t WHERE nextval('s') > 8 LIMIT 2 => 8; 9
SELECT currval('s'), setval('s', 1) => 10|1
SELECT nextval('s') FROM t LIMIT 2 OFFSET 3 => 5; 6
SELECT currval('s'), setval('s', 1) => 6|1
SELECT EXISTS (SELECT nextval('s') FROM t), EXISTS (SELECT FROM t WHERE nextval('s') > 7) => t|t
SELECT currval('s'), setval('s', 1) => 8|1
WITH c AS (SELECT nextval('s') a FROM t) SELECT a FROM c LIMIT 2 => 2; 3
SELECT currval('s'), setval('s', 1) => 3|1
WITH c AS (SELECT nextval('s') a FROM t) (SELECT a FROM c LIMIT 2) UNION ALL (SELECT a FROM c LIMIT 3) => 2; 3; 2; 3; 4
SELECT currval('s'), setval('s', 1) => 4|1
SELECT n FROM t WHERE n = (SELECT nextval('s')) => 2
SELECT currval('s'), setval('s', 1) => 2|1
SELECT count(*) FROM t WHERE n > (SELECT nextval('s')) AND k + 1 > 0 => 38
SELECT currval('s'), setval('s', 1) => 2|1
SELECT count(*) FROM t WHERE k NOT IN (SELECT nextval('s') FROM t WHERE n < 4) => 37
SELECT currval('s'), setval('s', 1) => 4|1
SELECT nullif(nextval('s'), 0), coalesce(nextval('s'), 0), greatest(nextval('s'), 0), nextval('s') IN (1, 2, 3), nextval('s') IS DISTINCT FROM 1, CASE nextval('s') WHEN 1 THEN 1 WHEN 2 THEN 2 END, nextval('s') = ANY ('{1,2}'), (nextval('s'), 1) < (0, 1), (nextval('s') > 0) IS NOT FALSE => 2|3|4|f|t|NULL|f|f|t
SELECT currval('s'), setval('s', 1) => 10|1
SELECT count(*) FILTER (WHERE nextval('s') % 2 = 0) FROM t => 20
SELECT currval('s'), setval('s', 1) => 41|1
SELECT count(*) FROM t a JOIN (SELECT n, nextval('s') FROM t) b USING (n) WHERE a.k < 3 => 3
SELECT currval('s'), setval('s', 1) => 41|1
SELECT (SELECT nextval('s') * 0 + t.n / 100) FROM t WHERE n <= 3 => 0; 0; 0
SELECT currval('s'), setval('s', 1) => 4|1
SELECT count(*) FROM (SELECT nextval('s') FROM t UNION ALL SELECT 1) q => 41
SELECT currval('s'), setval('s', 1) => 41|1
SELECT count(*) FROM (VALUES (nextval('s')), (nextval('s'))) v => 2
SELECT currval('s'), setval('s', 1) => 3|1
BEGIN => ok
DECLARE c CURSOR FOR SELECT nextval('s') FROM t => ok
FETCH 2 FROM c => 2; 3
SELECT nextval('s') => 4
FETCH 1 FROM c => 5
COMMIT => ok

## Effects follow the sort
CREATE SEQUENCE s => ok
CREATE TABLE t (n int PRIMARY KEY, k int) => ok
INSERT INTO t VALUES (1, 30), (2, 10), (3, 20), (4, 10) => ok 4
SELECT nextval('s'), n FROM t ORDER BY k, n => 1|2; 2|4; 3|3; 4|1
SELECT nextval('s'), n, currval('s') FROM t ORDER BY n DESC => 5|4|5; 6|3|6; 7|2|7; 8|1|8
SELECT nextval('s'), n FROM t ORDER BY -k, n LIMIT 2 => 9|1; 10|3
SELECT nextval('s'), n FROM t ORDER BY k, n LIMIT 2 OFFSET 1 => 12|4; 13|3
SELECT nextval('s'), k FROM t ORDER BY k FETCH FIRST 1 ROW WITH TIES => 14|10; 15|10
SELECT setval('s', 100) => 100
# Not under DISTRIBUTED: the results depend on the order in which rows are read.
SELECT nextval('s'), n FROM t ORDER BY 1 DESC => 104|4; 103|3; 102|2; 101|1
# Not under DISTRIBUTED: the results depend on the order in which rows are read.
SELECT a, n FROM (SELECT nextval('s') a, n, k FROM t) q ORDER BY k, n LIMIT 1 => 106|2
# Not under DISTRIBUTED: the results depend on the order in which rows are read.
SELECT a, n FROM (SELECT nextval('s') a, n FROM t) q ORDER BY n DESC LIMIT 1 => 112|4
SELECT DISTINCT ON (k) k, n, nextval('s') FROM t ORDER BY k, n DESC => 10|4|113; 20|3|114; 30|1|115
SELECT nextval('s'), k FROM t GROUP BY k ORDER BY k DESC => 116|30; 117|20; 118|10
SELECT nextval('s'), n FROM t ORDER BY k, n LIMIT 2 FOR UPDATE => 119|2; 120|4
CREATE TABLE numbered (no bigint, n int) => ok
INSERT INTO numbered SELECT nextval('s'), n FROM t ORDER BY k DESC, n => ok 4
SELECT string_agg(n::text, ',' ORDER BY no) FROM numbered => 1,3,2,4

## Sequences in changes
CREATE TABLE t (id serial PRIMARY KEY, label text) => ok
INSERT INTO t (label) VALUES ('no. ' || currval('t_id_seq')) RETURNING * => 1|no. 1
INSERT INTO t (label, id) VALUES ('no. ' || lastval(), DEFAULT) RETURNING * => 2|no. 2
INSERT INTO t (label, id) VALUES ('no. ' || lastval(), nextval('t_id_seq')) RETURNING * => 3|no. 3
INSERT INTO t (label) VALUES (lastval()), (lastval()), (lastval()) RETURNING * => 4|3; 5|4; 6|5
INSERT INTO t VALUES (DEFAULT, lastval()), (DEFAULT, lastval()) RETURNING * => 7|7; 8|8
INSERT INTO t VALUES (nextval('t_id_seq'), 'a'), (DEFAULT, 'b'), (nextval('t_id_seq'), 'c') RETURNING *, lastval() => 9|a|9; 10|b|10; 11|c|11
INSERT INTO t (label) SELECT lastval() FROM generate_series(1, 3) RETURNING * => 12|11; 13|12; 14|13
INSERT INTO t SELECT nextval('t_id_seq'), 'no. ' || lastval() FROM generate_series(1, 50) => ok 50
SELECT count(*) FROM t WHERE label = 'no. ' || id => 53
WITH added AS (INSERT INTO t (label) VALUES ('no. ' || lastval()) RETURNING *) SELECT * FROM added => 65|no. 65
UPDATE t SET label = 'no. ' || lastval(), id = DEFAULT WHERE id = 1 RETURNING * => 66|no. 66
UPDATE t SET label = 'no. ' || lastval(), id = nextval('t_id_seq') WHERE id IN (2, 3) RETURNING * => 67|no. 67; 68|no. 68
MERGE INTO t USING (VALUES (0), (-1)) v (n) ON id = n WHEN NOT MATCHED THEN INSERT (label) VALUES ('no. ' || lastval()) RETURNING t.* => 69|no. 69; 70|no. 70
CREATE TABLE u (before bigint, id bigint GENERATED ALWAYS AS IDENTITY, after bigint) => ok
INSERT INTO u (before, after) VALUES (lastval(), lastval()) RETURNING * => 70|1|1
CREATE TABLE pair AS SELECT nextval('t_id_seq') a, currval('t_id_seq') b FROM generate_series(1, 400) => ok 400
SELECT count(*) FROM pair WHERE a = b => 400

## Settings
CREATE TABLE t AS SELECT g AS n FROM generate_series(1, 3) g => ok 3
SELECT set_config('app.n', n::text, false), current_setting('app.n') FROM t => 1|1; 2|2; 3|3
# From here not under DISTRIBUTED: the results depend on the order in which rows are read.
SELECT current_setting('app.n'), set_config('app.n', n::text, false) FROM t => 3|1; 1|2; 2|3
SELECT set_config('app.n', n::text, false), '2' IN (current_setting('app.n'), 'x'), current_setting('app.n')::int + 1 FROM t => 1|f|2; 2|t|3; 3|f|4
SELECT set_config('app.n', n::text, false), (SELECT current_setting('app.n')), (SELECT current_setting('app.n') || q.one) FROM (SELECT n, n / 9 one FROM t) q => 1|1|10; 2|1|20; 3|1|30
SELECT current_setting('app.n') FROM t WHERE set_config('app.n', n::text, false) <> '' => 1; 2; 3
SELECT set_config('app.n', (n + 1)::text, false) FROM t WHERE n::text <> current_setting('app.n') => 2; 4
SELECT set_config('timezone', zone, true), at::text, to_char(at, 'HH24') FROM (VALUES ('UTC'), ('Asia/Tokyo')) z (zone), (VALUES (timestamptz '2024-01-01 00:00Z')) v (at) => UTC|2024-01-01 00:00:00+00|00; Asia/Tokyo|2024-01-01 09:00:00+09|09
CREATE FUNCTION tenant() RETURNS text STABLE LANGUAGE plpgsql AS 'BEGIN RETURN current_setting(''app.n''); END' => ok
CREATE FUNCTION become(n int) RETURNS text LANGUAGE sql AS 'SELECT set_config(''app.n'', n::text, false)' => ok
SELECT become(n), tenant(), current_setting('app.n') FROM t => 1|1|1; 2|2|2; 3|3|3
CREATE TABLE log (n int, seen text) => ok
CREATE FUNCTION remember() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM become(NEW.n * 10); RETURN NEW; END' => ok
CREATE TRIGGER remember BEFORE INSERT ON log FOR EACH ROW EXECUTE FUNCTION remember() => ok
INSERT INTO log SELECT n, current_setting('app.n') FROM t RETURNING *, tenant() => 1|3|10; 2|10|20; 3|20|30
INSERT INTO log VALUES (4, tenant()), (5, tenant()) RETURNING * => 4|30; 5|40

## Conditions that observe effects, in any order of the rows
CREATE SEQUENCE s => ok
CREATE TABLE t (n int PRIMARY KEY, state text, at timestamptz) => ok
INSERT INTO t SELECT g, 'new', '2024-01-01 00:00Z' FROM generate_series(1, 30) g => ok 30
SELECT nextval('s') => 1
SELECT count(nextval('s')) FROM t WHERE currval('s') < 5 => 4
SELECT count(*) FROM t WHERE nextval('s') > 0 AND currval('s') % 2 = 0 => 15
SET app.state = 'new' => ok
SELECT set_config('app.state', 'done', false) FROM t WHERE state = current_setting('app.state') => done
SET app.state = 'new' => ok
SELECT set_config('app.state', 'done', false) FROM t WHERE current_setting('app.state') = state OR n < 0 => done
SET app.state = 'new' => ok
SELECT set_config('app.state', 'done', false) FROM (SELECT state FROM t UNION ALL SELECT state FROM t) q WHERE state = current_setting('app.state') => done
SET app.state = 'new' => ok
SELECT count(set_config('app.state', 'done', false)) FROM t WHERE state = (SELECT current_setting('app.state')) => 30
CREATE FUNCTION wanted() RETURNS text STABLE LANGUAGE plpgsql AS 'BEGIN RETURN current_setting(''app.state''); END' => ok
CREATE FUNCTION finish() RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN set_config(''app.state'', ''done'', false); END' => ok
SET app.state = 'new' => ok
SELECT finish() FROM t WHERE state = wanted() => done
SET app.state = 'new' => ok
UPDATE t SET state = upper(finish()) WHERE state = wanted() => ok 1
CREATE TABLE log (n int) => ok
CREATE FUNCTION logged() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM finish(); RETURN NEW; END' => ok
CREATE TRIGGER logged BEFORE INSERT ON log FOR EACH ROW EXECUTE FUNCTION logged() => ok
SET app.state = 'new' => ok
INSERT INTO log SELECT n FROM t WHERE state = wanted() => ok 1
SELECT set_config('timezone', 'Asia/Tokyo', true), at::text, to_char(at, 'HH24') FROM t WHERE n <= 2 => Asia/Tokyo|2024-01-01 09:00:00+09|09; Asia/Tokyo|2024-01-01 09:00:00+09|09

## Random numbers after a seed
CREATE TABLE t AS SELECT g AS n FROM generate_series(1, 20) g => ok 20
SELECT setseed(0.25) => ''
# From here not under DISTRIBUTED: a shard ignores the seed.
SELECT floor(random() * 99), floor(random() * 99) FROM t WHERE n <= 3 => 19|20; 15|34; 43|7
SELECT n, floor(random() * 99) FROM t WHERE random() < 0.3 => 1|13; 3|44; 4|39; 5|20; 14|7; 18|65
SELECT n, floor(random() * 99) FROM t WHERE n <= 3 ORDER BY n DESC => 3|46; 2|7; 1|76
SELECT n FROM t WHERE random() < 0.1 LIMIT 1 => (no rows)
SELECT count(*) FROM (SELECT random() FROM t) q => 20
SELECT floor(random() * 99) => 89

## Advisory locks
CREATE TABLE job AS SELECT g AS id FROM generate_series(1, 100) g => ok 100
b: SELECT count(*) FROM (SELECT pg_advisory_lock(id) FROM job WHERE id <= 6) q => 6
# From here not under DISTRIBUTED: the results depend on the order in which rows are read.
SELECT id FROM job WHERE pg_try_advisory_lock(id) LIMIT 1 => 7
WITH taken AS (SELECT id FROM job WHERE id > 10 AND pg_try_advisory_lock(id)) SELECT * FROM taken LIMIT 2 => 11; 12
WITH RECURSIVE r (id, locked) AS (SELECT 20, false UNION ALL SELECT id + 1, pg_try_advisory_lock(id + 1) FROM r WHERE id < 100) SELECT id FROM r WHERE locked LIMIT 1 => 21
SELECT string_agg(objid::text, ',' ORDER BY objid) FROM pg_locks WHERE locktype = 'advisory' => 1,2,3,4,5,6,7,11,12,21
