## later columns do not capture names
CREATE TABLE account (id int, active boolean) => ok
CREATE TABLE login (account int) => ok
INSERT INTO account VALUES (1, true), (2, false) => ok 2
INSERT INTO login VALUES (1), (2) => ok 2
CREATE VIEW seen AS SELECT id FROM account WHERE EXISTS (SELECT 1 FROM login WHERE account = id AND active) => ok
CREATE VIEW pairs AS SELECT * FROM account NATURAL JOIN login => ok
CREATE VIEW stacked AS SELECT * FROM login UNION SELECT 9 => ok
ALTER TABLE login ADD COLUMN active boolean DEFAULT true, ADD COLUMN id int => ok
SELECT * FROM seen => 1
SELECT * FROM pairs ORDER BY 1, 3 => 1|t|1; 1|t|2; 2|f|1; 2|f|2
SELECT * FROM stacked ORDER BY 1 => 1; 2; 9

## renames and the search path
CREATE TABLE t (a int, b int, c int) => ok
INSERT INTO t VALUES (1, 2, 3) => ok 1
CREATE VIEW v AS SELECT t.a, c FROM t WHERE c > a => ok
CREATE VIEW w AS SELECT z FROM t AS u (x, y, z) => ok
CREATE VIEW top AS SELECT a FROM v => ok
ALTER TABLE t DROP COLUMN b => ok
ALTER TABLE t RENAME a TO tmp => ok
ALTER TABLE t RENAME c TO a => ok
ALTER TABLE t RENAME TO old => ok
CREATE TABLE t (a int, c int) => ok
ALTER VIEW v RENAME COLUMN a TO first => ok
ALTER VIEW v RENAME c TO first => error 42701
ALTER VIEW v RENAME TO v2 => ok
SELECT * FROM v2, w, top => 1|3|3|1
CREATE SCHEMA s => ok
CREATE TABLE s.old (a int) => ok
SET search_path = s => ok
SELECT first FROM public.v2 => 1
SELECT pg_get_viewdef('public.top') LIKE '%first AS a%FROM public.v2;' => t
ALTER TABLE public.old ADD COLUMN d int => ok
CREATE VIEW plain AS SELECT a FROM old WHERE a > 0 => ok
ALTER TABLE old RENAME TO new => ok
SELECT pg_get_viewdef('plain') LIKE '%FROM new%WHERE (a > 0);' => t

## columns in use
CREATE TABLE doc (id int, title text, size int) => ok
CREATE TABLE shown (id int, note text) => ok
CREATE VIEW v AS SELECT title FROM doc WHERE id IN (SELECT id FROM shown) => ok
CREATE VIEW n AS SELECT count(*) FROM doc => ok
CREATE VIEW top AS SELECT 1 AS one FROM v => ok
ALTER TABLE shown DROP COLUMN id => error 2BP01
ALTER TABLE doc ALTER title TYPE varchar(9) => error 0A000
ALTER TABLE doc ALTER size TYPE bigint => ok
ALTER TABLE doc DROP COLUMN size => ok
ALTER TABLE shown DROP COLUMN note => ok
ALTER TABLE shown DROP COLUMN id CASCADE => ok
SELECT viewname FROM pg_views WHERE schemaname = 'public' => n
DROP TABLE doc => error 2BP01
DROP VIEW doc => error 42809
DROP TABLE n => error 42809
DROP TABLE IF EXISTS n => error 42809
CREATE VIEW m AS SELECT * FROM n => ok
DROP VIEW n => error 2BP01
DROP VIEW n, m => ok

## replacing
CREATE VIEW v AS SELECT 1 AS a => ok
CREATE VIEW top AS SELECT * FROM v => ok
CREATE OR REPLACE VIEW v AS SELECT 2 AS a, 3 AS b => ok
SELECT * FROM top => 2
CREATE OR REPLACE VIEW v AS SELECT 4 AS b, 5 AS a => @varve ok
SELECT * FROM top => @varve 5
CREATE OR REPLACE VIEW v AS SELECT 4 AS b => @varve error 2BP01
CREATE OR REPLACE VIEW v AS SELECT 'x' AS a => @varve error 2BP01
CREATE OR REPLACE VIEW v AS SELECT a, 1 AS b FROM top => @varve error 42P19
CREATE TABLE t (n int) => ok
CREATE OR REPLACE VIEW t AS SELECT 1 AS n => error 42809
CREATE VIEW untyped AS SELECT NULL AS a, 'x' AS b => ok
SELECT * FROM untyped => @types a text, b text
CREATE RECURSIVE VIEW countdown (n) AS SELECT 3 UNION ALL SELECT n - 1 FROM countdown WHERE n > 1 => ok
SELECT * FROM countdown => 3; 2; 1
CREATE RECURSIVE VIEW bare AS SELECT 1 => error 42601
ALTER VIEW top SET (security_invoker) => ok
SELECT reloptions FROM pg_class WHERE relname = 'top' => {security_invoker=true}

## materialized views
CREATE TABLE sale (region text, amount int) => ok
INSERT INTO sale VALUES ('n', 1), ('n', 2), ('s', 5) => ok 3
CREATE MATERIALIZED VIEW total (region, sum) AS SELECT region, sum(amount) FROM sale GROUP BY 1 => ok 2
CREATE MATERIALIZED VIEW IF NOT EXISTS total AS SELECT 1 => ok
REFRESH MATERIALIZED VIEW CONCURRENTLY total => error 55000
CREATE UNIQUE INDEX ON total (region) => ok
INSERT INTO sale VALUES ('w', 7) => ok 1
ALTER TABLE sale RENAME amount TO value => ok
SELECT * FROM total ORDER BY 1 => n|3; s|5
BEGIN => ok
REFRESH MATERIALIZED VIEW CONCURRENTLY total => ok
b: SELECT count(*) FROM total => 2
COMMIT => ok
SELECT sum FROM total WHERE region = 'w' => 7
INSERT INTO total VALUES ('x', 1) => error 42809
DELETE FROM total => error 42809
TRUNCATE total => error 42809
ALTER TABLE total ADD COLUMN n int => error 42809
DROP TABLE total => error 42809
DROP VIEW total => error 42809
REFRESH MATERIALIZED VIEW sale => @varve error 42809
ALTER TABLE sale DROP COLUMN value => error 2BP01
ALTER MATERIALIZED VIEW total RENAME TO totals => ok
ALTER MATERIALIZED VIEW totals RENAME sum TO amount => ok
REFRESH MATERIALIZED VIEW totals WITH NO DATA => ok
CREATE VIEW best AS SELECT max(amount) FROM totals => ok
SELECT * FROM best => error 55000
SELECT matviewname, hasindexes, ispopulated FROM pg_matviews => totals|t|f
REFRESH MATERIALIZED VIEW totals => ok
SELECT * FROM best => 7
SELECT relkind FROM pg_class WHERE relname = 'totals' => m
CREATE MATERIALIZED VIEW regions AS SELECT DISTINCT value > 0 AS positive, region FROM sale => ok 3
CREATE UNIQUE INDEX ON regions (region) => ok
INSERT INTO sale VALUES ('w', -1) => ok 1
REFRESH MATERIALIZED VIEW regions => error 23505
SELECT count(*) FROM regions => 3
DROP MATERIALIZED VIEW totals => error 2BP01
DROP TABLE sale CASCADE => ok
SELECT count(*) FROM pg_matviews => 0

## tables from queries
CREATE TABLE t (a int, b text) => ok
INSERT INTO t VALUES (1, 'x'), (2, 'y') => ok 2
CREATE TABLE named (n) AS SELECT * FROM t => ok 2
SELECT * FROM named => @types n int4, b text
CREATE TABLE wide (p, q, r) AS SELECT * FROM t => error 42601
CREATE TABLE empty AS SELECT 10 / (a - 1) AS q FROM t WITH NO DATA => ok
SELECT count(*) FROM empty => 0
CREATE TABLE IF NOT EXISTS empty AS SELECT 1 / 0 => ok
SELECT a + 1 AS next, (SELECT max(b) FROM t) INTO copy FROM t WHERE a > 1 => ok 1
SELECT * FROM copy => 3|y
WITH c AS (SELECT 5 AS n) SELECT n INTO TEMP TABLE five FROM c UNION SELECT 6 => ok 2
SELECT * FROM pg_temp.five ORDER BY 1 => 5; 6
SELECT 1 UNION SELECT 2 INTO late => error 42601
SELECT * FROM (SELECT 1 INTO inner_table) s => error 42601
INSERT INTO t SELECT 1 INTO other => error 42601
SELECT a, a INTO twice FROM t => error 42701

## comments
CREATE SCHEMA s => ok
CREATE TABLE s.t (a int CONSTRAINT positive CHECK (a > 0), b int) => ok
CREATE INDEX by_b ON s.t (b) => ok
CREATE VIEW v AS SELECT b FROM s.t => ok
COMMENT ON SCHEMA s IS 'a schema' => ok
COMMENT ON TABLE s.t IS 'it''s a table' => ok
COMMENT ON COLUMN s.t.b IS 'second' => ok
COMMENT ON COLUMN v.b IS 'of a view' => ok
COMMENT ON INDEX s.by_b IS 'an index' => ok
COMMENT ON CONSTRAINT positive ON s.t IS 'a check' => ok
COMMENT ON TABLE v IS 'no' => error 42809
COMMENT ON COLUMN s.t.c IS 'no' => error 42703
COMMENT ON CONSTRAINT other ON s.t IS 'no' => error 42704
COMMENT ON VIEW missing IS 'no' => error 42P01
SELECT obj_description('s.t'::regclass, 'pg_class'), obj_description('s.t'::regclass, 'pg_type'), obj_description('s.by_b'::regclass) => it's a table|NULL|an index
SELECT col_description('s.t'::regclass, 1), col_description('s.t'::regclass, 2), col_description('v'::regclass, 1) => NULL|second|of a view
SELECT obj_description(oid, 'pg_namespace') FROM pg_namespace WHERE nspname = 's' => a schema
ALTER TABLE s.t RENAME CONSTRAINT positive TO above_zero => ok
SELECT obj_description(oid, 'pg_constraint') FROM pg_constraint WHERE conname = 'above_zero' => a check
ALTER TABLE s.t DROP CONSTRAINT above_zero => ok
ALTER TABLE s.t ADD CONSTRAINT above_zero CHECK (a > 0) => ok
COMMENT ON TABLE s.t IS NULL => ok
TRUNCATE s.t => ok
SELECT description, objsubid FROM pg_description WHERE objoid > 16383 AND classoid <> 'pg_namespace'::regclass ORDER BY 1 => an index|0; of a view|1; second|2

## a view that relies on a primary key
CREATE TABLE t (id int PRIMARY KEY, note text) => ok
CREATE VIEW plain AS SELECT * FROM t => ok
CREATE VIEW grouped AS SELECT id, note FROM t GROUP BY id => ok
ALTER TABLE t DROP CONSTRAINT t_pkey => error 2BP01
ALTER TABLE t DROP CONSTRAINT t_pkey CASCADE => ok
SELECT viewname FROM pg_views WHERE schemaname = 'public' => plain
## defaults
CREATE TABLE t (id int PRIMARY KEY, a int DEFAULT 1, b text DEFAULT 'table') => ok
CREATE SEQUENCE s => ok
CREATE VIEW v AS SELECT b, id AS k, a FROM t => ok
CREATE VIEW w AS SELECT b, a FROM v => ok
ALTER VIEW v ALTER k SET DEFAULT nextval('s'), ALTER b SET DEFAULT 'inner' => ok
ALTER TABLE ONLY w ALTER COLUMN b SET DEFAULT 'outer' => ok
ALTER VIEW v ALTER a SET DEFAULT 'x' => error 22P02
ALTER VIEW v ALTER z SET DEFAULT 1 => error 42703
INSERT INTO v DEFAULT VALUES RETURNING * => inner|1|1
INSERT INTO w VALUES (DEFAULT, DEFAULT), ('given', 5) => ok 2
ALTER SEQUENCE s RENAME TO numbers => ok
CREATE OR REPLACE VIEW v AS SELECT b, id AS k, a FROM t WHERE a > 0 => ok
INSERT INTO w (a) SELECT generate_series(7, 8) => ok 2
MERGE INTO v USING (SELECT 9 n) x ON a = n WHEN NOT MATCHED THEN INSERT (a) VALUES (n) => ok 1
UPDATE v SET b = DEFAULT, a = DEFAULT WHERE k = 4 => ok 1
SELECT * FROM t ORDER BY id => 1|1|inner; 2|1|outer; 3|5|given; 4|NULL|inner; 5|8|outer; 6|9|inner
SELECT column_default FROM information_schema.columns WHERE table_name = 'v' ORDER BY ordinal_position => 'inner'::text; nextval('numbers'::regclass); NULL
DROP SEQUENCE numbers => error 2BP01
DROP SEQUENCE numbers CASCADE => ok
INSERT INTO v DEFAULT VALUES => error 23502
CREATE FUNCTION echo() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN new; END' => ok
CREATE TRIGGER echo INSTEAD OF INSERT ON w FOR EACH ROW EXECUTE FUNCTION echo() => ok
INSERT INTO w (a) VALUES (DEFAULT) RETURNING * => outer|NULL
ALTER VIEW w ALTER b DROP DEFAULT => ok
INSERT INTO w DEFAULT VALUES RETURNING * => NULL|NULL

## The old, new and excluded rows have a view's computed columns
CREATE TABLE t (id int PRIMARY KEY, n int, hidden int DEFAULT 10) => ok
CREATE TABLE names (n int, name text) => ok
INSERT INTO names VALUES (1, 'one'), (2, 'two') => ok 2
CREATE VIEW v AS SELECT id, n, n + hidden AS total, 7 AS seven, (SELECT name FROM names WHERE names.n = t.n) FROM t => ok
INSERT INTO v VALUES (1, 1) RETURNING old.*, new.* => NULL|NULL|NULL|NULL|NULL|1|1|11|7|one
UPDATE v SET n = 2 RETURNING old, new, (SELECT new.total - old.total) => (1,1,11,7,one)|(1,2,12,7,two)|1
INSERT INTO v VALUES (1, 5) ON CONFLICT (id) DO UPDATE SET n = excluded.total WHERE excluded.total > v.total RETURNING old.total, new.total => 12|25
DELETE FROM v RETURNING old.total, new.seven => 25|NULL
CREATE VIEW shares AS SELECT id, n, 10 / n AS share FROM t => ok
INSERT INTO shares VALUES (1, 5), (1, 0) ON CONFLICT DO NOTHING RETURNING new.share => 2

## Subqueries read the computed columns of a changed view
CREATE TABLE t (id int PRIMARY KEY, n int) => ok
CREATE TABLE names (n int, name text) => ok
INSERT INTO names VALUES (1, 'one'), (2, 'two'), (3, 'three') => ok 3
CREATE VIEW v AS SELECT id, n, n + 1 AS next FROM t => ok
CREATE VIEW w AS SELECT id, n, next, (SELECT name FROM names WHERE names.n = v.next) FROM v WHERE EXISTS (SELECT FROM names WHERE names.n = v.next) WITH CHECK OPTION => ok
INSERT INTO w VALUES (1, 0), (2, 1) RETURNING name, old.name, new.* => one|NULL|1|0|1|one; two|NULL|2|1|2|two
INSERT INTO w VALUES (3, 3) => error 44000
WITH r AS (UPDATE w SET n = next RETURNING id, old.name, new.name, (SELECT upper(name) || next)) TABLE r ORDER BY id => 1|one|two|TWO2; 2|two|three|THREE3
UPDATE w SET n = next => error 44000
INSERT INTO v VALUES (1, 2) ON CONFLICT (id) DO UPDATE SET (id, n) = (SELECT 10 * v.next, excluded.next - 3) WHERE EXISTS (SELECT FROM names WHERE n = excluded.next) RETURNING * => 20|0|1
DELETE FROM w WHERE id = 2 RETURNING ARRAY(SELECT n FROM names WHERE n < next ORDER BY n) => {1,2}
