# Row-level security.

## Queries and changes
CREATE ROLE ann_rs1 => ok
CREATE ROLE bob_rs1 => ok
CREATE TABLE doc (id int PRIMARY KEY, tenant text NOT NULL, n int CHECK (n < 100)) => ok
INSERT INTO doc VALUES (1, 'ann_rs1', 1), (2, 'bob_rs1', 0), (3, 'ann_rs1', 3), (4, 'bob_rs1', 4) => ok 4
GRANT ALL ON doc TO ann_rs1, bob_rs1 => ok
ALTER TABLE doc ENABLE ROW LEVEL SECURITY => ok
SET ROLE ann_rs1 => ok
SELECT count(*) FROM doc => 0
INSERT INTO doc VALUES (5, 'ann_rs1', 5) => error 42501
UPDATE doc SET n = 9 => ok
DELETE FROM doc => ok
CREATE POLICY mine ON doc USING (true) => error 42501
ALTER TABLE doc DISABLE ROW LEVEL SECURITY => error 42501
RESET ROLE => ok
CREATE POLICY own ON doc USING (tenant = current_user) => ok
PREPARE every AS SELECT id FROM doc ORDER BY id => ok
PREPARE one (int) AS SELECT n FROM doc WHERE id = $1 => ok
EXECUTE every => 1; 2; 3; 4
EXECUTE one (2) => 0
SELECT row_security_active('doc') => f
SET ROLE ann_rs1 => ok
EXECUTE every => 1; 3
EXECUTE one (2) => (no rows)
EXECUTE one (3) => 3
SELECT row_security_active('doc'), row_security_active('pg_class') => t|f
SELECT count(*), min(n), max(id) FROM doc => 2|1|3
SELECT id FROM doc WHERE 3 / n = 1 => 3
SELECT id FROM doc WHERE id = 2 AND 3 / n = 1 => (no rows)
SELECT id FROM doc WHERE id = ANY (ARRAY[1, 2]) OR id IN (3, 4) ORDER BY id => 1; 3
SELECT a.id, b.id FROM doc a LEFT JOIN doc b ON b.id = a.id + 1 ORDER BY 1 => 1|NULL; 3|NULL
SELECT x FROM generate_series(1, 4) x WHERE EXISTS (SELECT FROM doc WHERE id = x AND 3 / n > 0) ORDER BY 1 => 1; 3
SELECT x, (SELECT 3 / n FROM doc WHERE id = x) FROM generate_series(1, 4) x ORDER BY 1 => 1|3; 2|NULL; 3|1; 4|NULL
SELECT x FROM generate_series(1, 4) x JOIN doc ON 3 / n = x ORDER BY 1 => 1; 3
SELECT DISTINCT ON (tenant) tenant, id FROM doc ORDER BY tenant, id DESC => ann_rs1|3
SELECT id, tenant FROM doc GROUP BY id ORDER BY id => 1|ann_rs1; 3|ann_rs1
SELECT id FROM doc TABLESAMPLE bernoulli (100) ORDER BY id => 1; 3
SELECT tableoid::regclass, doc FROM doc ORDER BY id => doc|(1,ann_rs1,1); doc|(3,ann_rs1,3)
WITH doc2 AS MATERIALIZED (TABLE doc) SELECT id FROM doc2 UNION SELECT id FROM doc ORDER BY 1 => 1; 3
SELECT count(*) FROM pg_stats WHERE tablename = 'doc' => 0
INSERT INTO doc VALUES (5, 'ann_rs1', 5) RETURNING id => 5
INSERT INTO doc VALUES (6, 'bob_rs1', 6) => error 42501
INSERT INTO doc VALUES (2, 'bob_rs1', 600) => error 42501
INSERT INTO doc SELECT 6, 'bob_rs1', 6 => error 42501
INSERT INTO doc VALUES (2, 'ann_rs1', 6) => @detail error 23505 doc||doc_pkey|
INSERT INTO doc VALUES (6, 'ann_rs1', 600) => @detail error 23514 doc||doc_n_check|
COPY doc FROM STDIN <<< 6{t}other{t}6 => error 0A000
  differs (where PostgreSQL rejects it) => error 42501
UPDATE doc SET tenant = 'bob_rs1' WHERE id = 1 => error 42501
UPDATE doc SET n = 9 WHERE id = 2 => ok
UPDATE doc SET n = n + 1 WHERE 3 / n = 3 RETURNING old.n, new.n => 1|2
DELETE FROM doc WHERE id IN (4, 5) RETURNING id => 5
WITH gone AS (DELETE FROM doc WHERE id = 2 RETURNING id) SELECT count(*) FROM gone => 0
WITH added AS (INSERT INTO doc VALUES (7, 'bob_rs1', 7)) SELECT 1 => error 42501
BEGIN => ok
DECLARE c CURSOR FOR SELECT id FROM doc WHERE id = 3 => ok
FETCH c => 3
UPDATE doc SET n = 30 WHERE CURRENT OF c => ok 1
COMMIT => ok
SET row_security = off => ok
EXECUTE every => error 42501
INSERT INTO doc VALUES (8, 'ann_rs1', 8) => error 42501
SET ROLE bob_rs1 => ok
RESET row_security => ok
EXECUTE every => 2; 4
RESET ROLE => ok
SET row_security = off => ok
SELECT * FROM doc ORDER BY id => 1|ann_rs1|2; 2|bob_rs1|0; 3|ann_rs1|30; 4|bob_rs1|4

## Owners, groups and BYPASSRLS
CREATE ROLE ann_rs2 => ok
CREATE ROLE staff_rs2 => ok
CREATE ROLE bob_rs2 IN ROLE staff_rs2 => ok
CREATE ROLE cy_rs2 NOINHERIT IN ROLE staff_rs2 => ok
CREATE TABLE t AS SELECT generate_series(1, 6) AS n => ok 6
GRANT ALL ON t TO PUBLIC => ok
ALTER TABLE t OWNER TO ann_rs2 => ok
ALTER TABLE t ENABLE ROW LEVEL SECURITY => ok
CREATE POLICY odd ON t AS RESTRICTIVE TO bob_rs2 USING (n % 2 = 1) => ok
PREPARE every AS SELECT n FROM t ORDER BY n => ok
SET ROLE bob_rs2 => ok
EXECUTE every => (no rows)
SET ROLE ann_rs2 => ok
CREATE POLICY low ON t USING (n < 3) => ok
CREATE POLICY high ON t TO staff_rs2 USING (n > 4) => ok
EXECUTE every => 1; 2; 3; 4; 5; 6
ALTER TABLE t FORCE ROW LEVEL SECURITY => ok
EXECUTE every => 1; 2
SELECT relrowsecurity, relforcerowsecurity FROM pg_class WHERE relname = 't' => t|t
ALTER TABLE t NO FORCE ROW LEVEL SECURITY => ok
EXECUTE every => 1; 2; 3; 4; 5; 6
SET ROLE bob_rs2 => ok
EXECUTE every => 1; 5
INSERT INTO t VALUES (6) => error 42501
INSERT INTO t VALUES (7) => ok 1
SET ROLE cy_rs2 => ok
EXECUTE every => 1; 2
RESET ROLE => ok
ALTER ROLE cy_rs2 BYPASSRLS => ok
ALTER ROLE staff_rs2 RENAME TO crew_rs2 => ok
SET ROLE cy_rs2 => ok
EXECUTE every => 1; 2; 3; 4; 5; 6; 7
SET ROLE bob_rs2 => ok
EXECUTE every => 1; 5; 7
RESET ROLE => ok
DROP ROLE crew_rs2 => error 2BP01
DROP OWNED BY crew_rs2 => ok
DROP ROLE crew_rs2 => ok
SELECT policyname, roles FROM pg_policies ORDER BY 1 => low|{public}; odd|{bob_rs2}
ALTER ROLE ann_rs2 CREATEROLE => ok
SET ROLE ann_rs2 => ok
CREATE ROLE dee_rs2 BYPASSRLS => error 42501
ALTER ROLE ann_rs2 BYPASSRLS => error 42501

## Policies for each command
CREATE ROLE ann_rs3 => ok
CREATE TABLE t (id int PRIMARY KEY, n int, twice int GENERATED ALWAYS AS (n * 2) STORED) => ok
INSERT INTO t VALUES (1, 1), (2, 2), (3, 3), (4, 4) => ok 4
GRANT ALL ON t TO ann_rs3 => ok
ALTER TABLE t ENABLE ROW LEVEL SECURITY => ok
CREATE POLICY s ON t FOR SELECT USING (n < 4) => ok
CREATE POLICY i ON t FOR INSERT WITH CHECK (twice < 20) => ok
CREATE POLICY u ON t FOR UPDATE USING (n > 1) WITH CHECK (n < 8) => ok
CREATE POLICY d ON t FOR DELETE USING (n > 2) => ok
SET ROLE ann_rs3 => ok
BEGIN => ok
SELECT id FROM t ORDER BY id FOR UPDATE => 2; 3
SELECT id FROM (SELECT * FROM t) s ORDER BY id FOR KEY SHARE => 2; 3
UPDATE t SET n = 7 => ok 3
ROLLBACK => ok
BEGIN => ok
UPDATE t SET n = 2 WHERE id > 0 => ok 2
ROLLBACK => ok
BEGIN => ok
DELETE FROM t => ok 2
ROLLBACK => ok
BEGIN => ok
DELETE FROM t RETURNING id => 3
ROLLBACK => ok
UPDATE t SET n = 8 => error 42501
UPDATE t SET n = 7 WHERE id = 2 => error 42501
UPDATE t SET n = 7 RETURNING id => error 42501
INSERT INTO t VALUES (5, 10) => error 42501
INSERT INTO t VALUES (5, 5) RETURNING id => error 42501
INSERT INTO t VALUES (5, 5) => ok 1
INSERT INTO t VALUES (1, 10) ON CONFLICT DO NOTHING => error 42501
INSERT INTO t VALUES (4, 1) ON CONFLICT DO NOTHING => ok
INSERT INTO t VALUES (1, 2) ON CONFLICT (id) DO UPDATE SET n = 2 => error 42501
INSERT INTO t VALUES (4, 2) ON CONFLICT (id) DO UPDATE SET n = 2 => error 42501
INSERT INTO t VALUES (2, 2) ON CONFLICT (id) DO UPDATE SET n = 7 => error 42501
INSERT INTO t VALUES (2, 1) ON CONFLICT (id) DO UPDATE SET n = t.n + excluded.n RETURNING n => 3
INSERT INTO t VALUES (4, 2) ON CONFLICT (id) DO UPDATE SET n = 2 WHERE t.n = 0 => ok
  differs (test a conflicting row) => error 42501
MERGE INTO t USING (VALUES (1)) v (id) ON t.id = v.id WHEN MATCHED THEN UPDATE SET n = 2 => error 42501
MERGE INTO t USING (VALUES (1)) v (id) ON t.id = v.id WHEN MATCHED THEN DELETE => error 42501
MERGE INTO t USING (VALUES (2)) v (id) ON t.id = v.id WHEN MATCHED THEN UPDATE SET n = 7 => error 42501
MERGE INTO t USING (VALUES (4)) v (id) ON t.id = v.id WHEN MATCHED THEN DELETE WHEN NOT MATCHED THEN INSERT VALUES (4, 1) => error 23505
MERGE INTO t USING (VALUES (6)) v (id) ON t.id = v.id WHEN NOT MATCHED THEN INSERT VALUES (6, 10) => error 42501
MERGE INTO t USING (VALUES (6)) v (id) ON t.id = v.id WHEN NOT MATCHED THEN INSERT VALUES (6, 6) RETURNING t.id => error 42501
MERGE INTO t USING (VALUES (1), (2), (6)) v (id) ON t.id = v.id WHEN MATCHED AND n > 1 THEN UPDATE SET n = 2 WHEN NOT MATCHED THEN INSERT VALUES (6, 6) WHEN NOT MATCHED BY SOURCE THEN DELETE => ok 3
RESET ROLE => ok
SELECT * FROM t ORDER BY id => 1|1|2; 2|2|4; 4|4|8; 5|5|10; 6|6|12

## Views
CREATE ROLE ann_rs4 => ok
CREATE ROLE bob_rs4 => ok
CREATE TABLE t (id int PRIMARY KEY, n int) => ok
INSERT INTO t VALUES (1, 1), (2, 0), (3, 3) => ok 3
CREATE TABLE allowed (id int) => ok
INSERT INTO allowed VALUES (1), (3), (5) => ok 3
GRANT ALL ON t TO ann_rs4, bob_rs4 => ok
GRANT SELECT (id) ON allowed TO ann_rs4 => ok
ALTER TABLE t ENABLE ROW LEVEL SECURITY => ok
CREATE POLICY a ON t TO ann_rs4 USING (id IN (SELECT id FROM allowed)) => ok
CREATE POLICY b ON t TO bob_rs4 USING (id = 2) => ok
CREATE VIEW whole AS SELECT * FROM t => ok
CREATE VIEW anns AS SELECT * FROM t WHERE 3 / n > 0 => ok
CREATE VIEW shut WITH (security_barrier) AS SELECT * FROM t WHERE n > 1 WITH CHECK OPTION => ok
CREATE VIEW invoked WITH (security_invoker) AS SELECT * FROM t => ok
CREATE VIEW outer_view AS SELECT * FROM invoked => ok
CREATE MATERIALIZED VIEW kept AS SELECT * FROM t => ok 3
ALTER VIEW anns OWNER TO ann_rs4 => ok
ALTER VIEW shut OWNER TO ann_rs4 => ok
ALTER MATERIALIZED VIEW kept OWNER TO ann_rs4 => ok
GRANT ALL ON whole, anns, shut, invoked, outer_view TO PUBLIC => ok
REFRESH MATERIALIZED VIEW kept => ok
SELECT id FROM kept ORDER BY id => 1; 3
SELECT id FROM anns ORDER BY id => 1; 3
SELECT id FROM invoked ORDER BY id => 1; 2; 3
SET ROLE bob_rs4 => ok
SELECT id FROM whole ORDER BY id => 1; 2; 3
SELECT id FROM anns ORDER BY id => 1; 3
SELECT id FROM shut ORDER BY id FOR UPDATE => 3
SELECT id FROM invoked ORDER BY id => 2
SELECT id FROM outer_view ORDER BY id => 2
UPDATE anns SET n = 2 WHERE id < 3 RETURNING id => 1
UPDATE invoked SET n = 0 => ok 1
INSERT INTO anns VALUES (4, 4) => error 42501
INSERT INTO shut VALUES (5, 1) => error 44000
INSERT INTO shut VALUES (5, 5) => ok 1
INSERT INTO invoked VALUES (6, 6) => error 42501
DELETE FROM shut => ok 3
RESET ROLE => ok
REVOKE SELECT (id) ON allowed FROM ann_rs4 => ok
SET ROLE bob_rs4 => ok
SELECT id FROM anns => error 42501
UPDATE anns SET n = 1 => error 42501
RESET ROLE => ok
SELECT * FROM t ORDER BY id => 2|0

## Routines, triggers and foreign keys
CREATE ROLE ann_rs5 => ok
CREATE TABLE t (id int PRIMARY KEY, tenant text, secret text) => ok
CREATE TABLE child (id int REFERENCES t ON DELETE CASCADE) => ok
INSERT INTO t VALUES (1, 'ann_rs5', 'a'), (2, 'bob_rs5', 'b') => ok 2
INSERT INTO child VALUES (1) => ok 1
GRANT SELECT (id, secret), INSERT, DELETE ON t TO ann_rs5 => ok
GRANT INSERT ON child TO ann_rs5 => ok
ALTER TABLE t ENABLE ROW LEVEL SECURITY => ok
ALTER TABLE child ENABLE ROW LEVEL SECURITY => ok
CREATE POLICY own ON t USING (tenant = current_user) => ok
CREATE POLICY add ON child FOR INSERT WITH CHECK (true) => ok
CREATE FUNCTION mine() RETURNS SETOF int LANGUAGE sql STABLE AS 'SELECT id FROM t' => ok
CREATE FUNCTION every() RETURNS SETOF int LANGUAGE sql STABLE SECURITY DEFINER AS 'SELECT id FROM t' => ok
CREATE FUNCTION shadow(tenant text) RETURNS bigint LANGUAGE plpgsql AS $$ #variable_conflict use_variable BEGIN RETURN (SELECT count(*) FROM t); END $$ => ok
CREATE FUNCTION peek(text) RETURNS boolean LANGUAGE plpgsql IMMUTABLE COST 0.001 AS $$ BEGIN IF $1 = 'b' THEN RAISE 'seen'; END IF; RETURN true; END $$ => ok
CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN new.tenant = new.secret; RETURN new; END $$ => ok
CREATE TRIGGER stamp BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION stamp() => ok
SELECT shadow('ann_rs5') => 2
SET ROLE ann_rs5 => ok
SELECT * FROM mine() => 1
SELECT * FROM every() ORDER BY 1 => 1; 2
SELECT shadow('ann_rs5') => 1
SELECT id FROM t WHERE peek(secret) => 1
SELECT tenant FROM t => error 42501
WITH t AS (SELECT 7 AS id) SELECT id FROM public.t => 1
INSERT INTO t VALUES (3, 'ann_rs5', 'bob_rs5') => error 42501
INSERT INTO t VALUES (3, 'bob_rs5', 'ann_rs5') => ok 1
INSERT INTO child VALUES (2) => ok 1
INSERT INTO child VALUES (9) => @detail error 23503 child||child_id_fkey|Key is not present in table "t".
DELETE FROM t WHERE peek(secret) => ok 2
CREATE TEMP TABLE copied AS SELECT id FROM t => ok
RESET ROLE => ok
SELECT * FROM child => 2

## Changes reach open transactions
CREATE ROLE ann_rs6 => ok
CREATE TABLE t AS SELECT generate_series(1, 3) AS n => ok 3
GRANT ALL ON t TO ann_rs6 => ok
PREPARE every AS SELECT n FROM t ORDER BY n => ok
SET ROLE ann_rs6 => ok
EXECUTE every => 1; 2; 3
b: ALTER TABLE t ENABLE ROW LEVEL SECURITY => ok
EXECUTE every => (no rows)
BEGIN ISOLATION LEVEL REPEATABLE READ => ok
SELECT 1 => 1
b: CREATE POLICY p ON t USING (n > 1) => ok
EXECUTE every => 2; 3
b: ALTER POLICY p ON t USING (n > 2) => @varve ok
EXECUTE every => @varve 3
COMMIT => ok

## Definitions
CREATE ROLE ann_rs7 => ok
CREATE TYPE mood AS ENUM ('sad', 'fine') => ok
CREATE TABLE t (a int, b text, c int, m mood) => ok
CREATE TABLE other (a int, who name) => ok
CREATE VIEW v AS SELECT 1 AS a => ok
CREATE FUNCTION f(int) RETURNS boolean RETURN $1 > 0 => ok
INSERT INTO t VALUES (1, 'x', 1, 'fine'), (2, 'y', 2, 'sad') => ok 2
GRANT ALL ON t, other TO ann_rs7 => ok
ALTER TABLE t ENABLE ROW LEVEL SECURITY => ok
CREATE POLICY p ON t FOR UPDATE TO ann_rs7 USING (a > 0 AND b = 'x') WITH CHECK (f(t.c)) => ok
CREATE POLICY q ON t AS RESTRICTIVE FOR SELECT USING (NOT EXISTS (SELECT 1 FROM other WHERE other.a = t.a AND who = current_user)) => ok
CREATE POLICY r ON t TO PUBLIC, ann_rs7 USING (m = 'fine') => ok
CREATE POLICY empty ON t => ok
CREATE POLICY p ON t => error 42710
CREATE POLICY x ON v USING (true) => error 42809
CREATE POLICY x ON missing USING (true) => error 42P01
CREATE POLICY x ON t USING (nothing) => error 42703
CREATE POLICY x ON t USING (a) => error 42804
CREATE POLICY x ON t USING (max(a) > 0) => error 42803
CREATE POLICY x ON t USING (generate_series(1, 2) > 0) => error 0A000
CREATE POLICY x ON t AS neither USING (true) => error 42601
CREATE POLICY x ON t FOR INSERT USING (true) => error 42601
CREATE POLICY x ON t FOR SELECT WITH CHECK (true) => error 42601
CREATE POLICY x ON t FOR TRUNCATE USING (true) => error 42601
ALTER POLICY q ON t WITH CHECK (true) => error 42601
ALTER POLICY x ON t USING (true) => error 42704
ALTER POLICY q ON t RENAME TO p => error 42710
DROP POLICY x ON t => error 42704
DROP POLICY IF EXISTS x ON t => ok
DROP POLICY IF EXISTS x ON missing => ok
COMMENT ON POLICY p ON t IS 'note' => ok
SELECT polname, polcmd, polpermissive, obj_description(oid, 'pg_policy') FROM pg_policy WHERE polrelid = 't'::regclass ORDER BY 1 => empty|*|t|NULL; p|w|t|note; q|r|f|NULL; r|*|t|NULL
SELECT pg_describe_object(classid, objid, 0), pg_describe_object(refclassid, refobjid, refobjsubid), deptype FROM pg_depend WHERE classid = 'pg_policy'::regclass AND refobjsubid > 0 ORDER BY 1, 2 => policy p on table t|column a of table t|n; policy p on table t|column b of table t|n; policy p on table t|column c of table t|n; policy q on table t|column a of table other|n; policy q on table t|column a of table t|n; policy q on table t|column who of table other|n; policy r on table t|column m of table t|n
ALTER TABLE t RENAME a TO z => ok
ALTER TABLE t RENAME TO u => ok
ALTER TABLE u ADD a int => ok
ALTER TYPE mood RENAME VALUE 'fine' TO 'good' => ok
ALTER POLICY empty ON u RENAME TO blank => ok
SELECT * FROM pg_policies ORDER BY policyname => public|u|blank|PERMISSIVE|{public}|ALL|NULL|NULL; public|u|p|PERMISSIVE|{ann_rs7}|UPDATE|((z > 0) AND (b = 'x'::text))|f(c); public|u|q|RESTRICTIVE|{public}|SELECT|(NOT (EXISTS ( SELECT 1\n   FROM other\n  WHERE ((other.a = u.z) AND (other.who = CURRENT_USER)))))|NULL; public|u|r|PERMISSIVE|{public}|ALL|(m = 'good'::mood)|NULL
SET ROLE ann_rs7 => ok
SELECT z FROM u => 1
RESET ROLE => ok
ALTER TABLE u ALTER b TYPE varchar(9) => error 0A000
ALTER TABLE u DROP c => error 2BP01
DROP FUNCTION f => error 2BP01
DROP TABLE other => error 2BP01
DROP TABLE other CASCADE => ok
ALTER TABLE u DROP c CASCADE => ok
CREATE SCHEMA s => ok
ALTER TABLE u SET SCHEMA s => ok
GRANT USAGE ON SCHEMA s TO ann_rs7 => ok
SELECT schemaname, policyname FROM pg_policies ORDER BY 2 => s|blank; s|r
ALTER POLICY r ON s.u USING (z IN (SELECT z FROM s.u)) => ok
SET ROLE ann_rs7 => ok
SELECT z FROM s.u => error 42P17
RESET ROLE => ok
DROP TABLE s.u => ok
SELECT count(*) FROM pg_policy => 0

## Partitions and exclusion constraints
CREATE ROLE ann_rs8 => ok
CREATE TABLE t (id int, shown int, PRIMARY KEY (id)) PARTITION BY RANGE (id) => ok
CREATE TABLE low PARTITION OF t FOR VALUES FROM (0) TO (10) => ok
CREATE TABLE high (shown int, id int NOT NULL) => ok
ALTER TABLE t ATTACH PARTITION high FOR VALUES FROM (10) TO (20) => ok
INSERT INTO t VALUES (1, 1), (2, 0), (11, 1), (12, 0) => ok 4
CREATE TABLE booked (during int4range, shown int, EXCLUDE USING gist (during WITH &&)) => ok
INSERT INTO booked VALUES ('[1,5)', 0) => ok 1
GRANT ALL ON t, booked TO ann_rs8 => ok
ALTER TABLE t ENABLE ROW LEVEL SECURITY => ok
ALTER TABLE booked ENABLE ROW LEVEL SECURITY => ok
CREATE POLICY p ON t USING (shown = 1) => ok
CREATE POLICY p ON booked USING (shown = 1) => ok
SET ROLE ann_rs8 => ok
SELECT id FROM t WHERE 1 / shown = 1 ORDER BY id => 1; 11
SELECT max(id), count(*) FROM t => 11|2
SELECT id FROM high => error 42501
SELECT count(*) FROM pg_stats WHERE tablename IN ('t', 'high', 'low') => 0
INSERT INTO t VALUES (13, 0) => error 42501
INSERT INTO t VALUES (13, 1) => ok 1
INSERT INTO t VALUES (12, 1) ON CONFLICT (id) DO UPDATE SET shown = 1 => error 42501
UPDATE t SET id = 14, shown = 0 WHERE id = 1 => error 42501
UPDATE t SET id = 14 WHERE id = 1 => ok 1
DELETE FROM t => ok 3
INSERT INTO booked VALUES ('[2,3)', 1) => @detail error 23P01 booked||booked_during_excl|Key conflicts with existing key.
RESET ROLE => ok
SELECT id FROM t ORDER BY id => 2; 12

## A condition that is shown as it was written follows a rename
CREATE TABLE t (a int) => ok
CREATE POLICY p ON t USING (EXISTS (SELECT FROM (SELECT 1 k) x JOIN (SELECT 1 k) y USING (k) AS j WHERE j.k = t.a)) => ok
ALTER TABLE t RENAME a TO b => ok
ALTER TABLE t ADD a int => ok
INSERT INTO t VALUES (1, 0), (0, 1) => ok 2
DO $$ BEGIN EXECUTE 'CREATE VIEW passed AS SELECT b FROM t WHERE ' || (SELECT qual FROM pg_policies); END $$ => ok
SELECT b FROM passed => 1
