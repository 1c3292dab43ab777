## reading and changing
# From here not under DISTRIBUTED: distributed tables cannot take part
CREATE TABLE device (id int PRIMARY KEY, name text NOT NULL DEFAULT 'new', watts int CHECK (watts > 0)) => ok
CREATE TABLE robot (arms int DEFAULT 2, name text DEFAULT 'bot', load int GENERATED ALWAYS AS (watts * arms) STORED, UNIQUE (name)) INHERITS (device) => ok
CREATE TABLE mobile (speed int, id int) => ok
CREATE TABLE rover () INHERITS (mobile, robot, device) => error 42611
CREATE TABLE rover (name text DEFAULT 'rov') INHERITS (mobile, robot, device) => ok
INSERT INTO device VALUES (1, 'lamp', 5) => ok 1
INSERT INTO robot (id, watts) VALUES (1, 10) RETURNING * => 1|bot|10|2|20
INSERT INTO rover (id, watts, speed) VALUES (3, 20, 7) RETURNING * => 7|3|rov|20|2|40
INSERT INTO rover (id, watts) VALUES (4, 0) => error 23514
INSERT INTO rover (watts) VALUES (1) => error 23502
SELECT tableoid::regclass, * FROM device ORDER BY watts => device|1|lamp|5; robot|1|bot|10; rover|3|rov|20
SELECT r::device, r::mobile, NULL::rover::device FROM rover r => (3,rov,20)|(7,3)|NULL
SELECT * FROM ONLY device => 1|lamp|5
SELECT name FROM device WHERE id = 1 ORDER BY 1 => bot; lamp
SELECT count(*), count(DISTINCT id), max(id), min(watts) FROM device* => 3|2|3|5
SELECT DISTINCT ON (id) name FROM device ORDER BY id, watts DESC => bot; rov
SELECT d, m.speed FROM device d LEFT JOIN mobile m USING (id) ORDER BY watts => (1,lamp,5)|NULL; (1,bot,10)|NULL; (3,rov,20)|7
SELECT (SELECT name FROM device WHERE id = 1) => error 21000
UPDATE device SET watts = watts + 1 RETURNING tableoid::regclass, old.watts, * => @unordered device|5|1|lamp|6; robot|10|1|bot|11; rover|20|3|rov|21
UPDATE device SET name = DEFAULT WHERE id = 3 => ok 1
UPDATE robot SET load = DEFAULT, arms = 3 WHERE id = 3 => ok 1
UPDATE ONLY device SET id = 2 => ok 1
UPDATE device SET watts = -1 WHERE id = 3 => error 23514
SELECT * FROM rover => 7|3|new|21|3|63
INSERT INTO device VALUES (2, 'x', 1), (3, 'fan', 2) ON CONFLICT (id) DO UPDATE SET name = 'bulb' RETURNING tableoid::regclass, name => device|bulb; device|fan
MERGE INTO device USING (VALUES (1), (9)) v (n) ON id = n WHEN MATCHED THEN UPDATE SET watts = 50 WHEN NOT MATCHED THEN INSERT (id) VALUES (n) RETURNING device.tableoid::regclass, id => @unordered device|9; robot|1
MERGE INTO device USING (VALUES (1), (1)) v (n) ON id = n WHEN MATCHED THEN DELETE => error 21000
CREATE VIEW strong AS SELECT id, watts FROM device WHERE watts > 20 WITH CHECK OPTION => ok
INSERT INTO strong SELECT i, 30 FROM generate_series(10, 12) i ON CONFLICT (id) DO NOTHING => ok 3
UPDATE strong SET watts = 1 WHERE id = 1 => error 44000
DELETE FROM strong WHERE id > 1 RETURNING * => @unordered 10|30; 11|30; 12|30; 3|21
COPY device FROM STDIN <<< 20{t}copied{t}1{n} => ok 1
BEGIN => ok
SELECT name FROM device WHERE id = 1 FOR UPDATE => bot
b: SELECT 1 FROM robot FOR UPDATE NOWAIT => error 55P03
UPDATE robot SET arms = 5 => ok 1
b: UPDATE device SET watts = watts + 1 WHERE id = 1 => @blocks
COMMIT => ok
b: ... => ok 1
SELECT * FROM robot => 1|bot|51|5|255
BEGIN => ok
LOCK ONLY device => ok
b: UPDATE robot SET arms = 6 => ok 1
LOCK device => ok
b: UPDATE robot SET arms = 7 => @blocks
COMMIT => ok
b: ... => ok 1
TRUNCATE ONLY device => ok
SELECT id FROM device => 1
TRUNCATE device => ok
SELECT count(*) FROM robot => 0
b: CREATE TEMP TABLE own () INHERITS (device) => ok
b: INSERT INTO own VALUES (1) => ok 1
b: SELECT count(*) FROM device => 1
SELECT count(*) FROM device => 0
b: CREATE TABLE lasting () INHERITS (own) => error 42809
b: DROP TABLE own => ok
DROP TABLE mobile => error 2BP01
DROP TABLE mobile CASCADE => ok
SELECT inhrelid::regclass, inhparent::regclass FROM pg_inherits => robot|device
## changing the schema
# From here not under DISTRIBUTED: distributed tables cannot take part
CREATE TABLE top (a int, b int, CONSTRAINT small CHECK (a < 100), CONSTRAINT empty CHECK (false) NO INHERIT) => ok
CREATE TABLE l (b int, c text) INHERITS (top) => ok
CREATE TABLE r () INHERITS (top) => ok
CREATE TABLE low () INHERITS (l, r) => ok
CREATE VIEW cols AS SELECT string_agg(concat_ws(':', attrelid::regclass, attname, atttypid::regtype, attnotnull, attislocal, attinhcount), ' ' ORDER BY attrelid, attnum) FROM pg_attribute WHERE attrelid IN (SELECT oid FROM pg_class WHERE relname IN ('l', 'r', 'low')) AND attnum > 0 AND NOT attisdropped => ok
CREATE VIEW checks AS SELECT string_agg(concat_ws(':', conrelid::regclass, conname, pg_get_constraintdef(oid), conislocal, coninhcount, connoinherit), ' ' ORDER BY conrelid, conname) FROM pg_constraint WHERE contype = 'c' AND conrelid > 0 => ok
TABLE cols => l:a:integer:f:f:1 l:b:integer:f:t:1 l:c:text:f:t:0 r:a:integer:f:f:1 r:b:integer:f:f:1 low:a:integer:f:f:2 low:b:integer:f:f:2 low:c:text:f:f:1
TABLE checks => top:empty:CHECK (false) NO INHERIT:t:0:t top:small:CHECK ((a < 100)):t:0:f l:small:CHECK ((a < 100)):f:1:f r:small:CHECK ((a < 100)):f:1:f low:small:CHECK ((a < 100)):f:2:f
INSERT INTO low VALUES (1, NULL, 'x') => ok 1
ALTER TABLE top ADD c int => error 42804
ALTER TABLE ONLY top ADD d int => error 42P16
ALTER TABLE top ADD c text, ADD d serial => ok
SELECT * FROM top => 1|NULL|x|1
ALTER TABLE top ALTER b SET NOT NULL => error 23502
ALTER TABLE top ALTER a SET NOT NULL, ALTER a TYPE bigint USING a + 1 => ok
ALTER TABLE r ALTER a DROP NOT NULL => error 42P16
ALTER TABLE top RENAME CONSTRAINT top_a_not_null TO given => ok
SELECT count(*) FROM pg_constraint WHERE conname = 'given' => 4
ALTER TABLE r DROP b => error 42P16
ALTER TABLE r RENAME b TO z => error 42P16
ALTER TABLE r ALTER b TYPE text => error 42P16
ALTER TABLE r DROP CONSTRAINT small => error 42P16
ALTER TABLE top RENAME a TO n => ok
ALTER TABLE top RENAME CONSTRAINT small TO bounded => ok
ALTER TABLE top DROP b, DROP d => ok
TABLE cols => l:n:bigint:t:f:1 l:b:integer:f:t:0 l:c:text:f:t:1 r:n:bigint:t:f:1 r:c:text:f:f:1 low:n:bigint:t:f:2 low:b:integer:f:f:1 low:c:text:f:f:2
ALTER TABLE top ADD CONSTRAINT odd CHECK (n % 2 = 1) => error 23514
ALTER TABLE top ADD CONSTRAINT odd CHECK (n % 2 = 1) NOT VALID => ok
ALTER TABLE top VALIDATE CONSTRAINT odd => error 23514
ALTER TABLE top DROP CONSTRAINT odd, ADD CONSTRAINT odd CHECK (n <> 7) => ok
ALTER TABLE r ADD CONSTRAINT bounded CHECK (n < 100) => ok
ALTER TABLE top DROP CONSTRAINT bounded => ok
ALTER TABLE ONLY top DROP CONSTRAINT odd => ok
TABLE checks => top:empty:CHECK (false) NO INHERIT:t:0:t l:odd:CHECK ((n <> 7)):t:0:f r:bounded:CHECK ((n < 100)):t:0:f r:odd:CHECK ((n <> 7)):t:0:f low:bounded:CHECK ((n < 100)):f:1:f low:odd:CHECK ((n <> 7)):f:2:f
ALTER TABLE top ALTER n DROP NOT NULL => ok
ALTER TABLE ONLY top DROP c => ok
ALTER TABLE low NO INHERIT l => ok
ALTER TABLE low NO INHERIT l => error 42P01
TABLE cols => l:n:bigint:f:f:1 l:b:integer:f:t:0 l:c:text:f:t:0 r:n:bigint:f:f:1 r:c:text:f:t:0 low:n:bigint:f:f:1 low:b:integer:f:t:0 low:c:text:f:f:1
ALTER TABLE top INHERIT low => error 42P07
CREATE TABLE late (x int, n bigint) => ok
ALTER TABLE late INHERIT r => error 42804
ALTER TABLE late INHERIT top => ok
ALTER TABLE top ADD NOT NULL n NO INHERIT => ok
INSERT INTO late VALUES (5, NULL) => ok 1
SELECT n IS NULL, n NOT IN (SELECT n + 1 FROM top) FROM top ORDER BY n => f|NULL; t|NULL
CREATE INDEX ON l (c) => ok
CREATE TABLE alike (LIKE l INCLUDING ALL) INHERITS (late, l) => ok
SELECT pg_get_indexdef('alike_c_idx'::regclass) => CREATE INDEX alike_c_idx ON public.alike USING btree (c)
CREATE TABLE parted (n bigint) PARTITION BY LIST (n) => ok
CREATE TABLE wrong () INHERITS (parted) => error 42809
ALTER TABLE parted ATTACH PARTITION top DEFAULT => error 42809
CREATE PUBLICATION feed FOR TABLE r, ONLY l => ok
SELECT tablename FROM pg_publication_tables ORDER BY 1 => l; low; r
ALTER TABLE ONLY late ALTER x SET NOT NULL => ok
INSERT INTO alike (n) VALUES (1) => ok 1
ALTER TABLE l ADD x int => ok
ALTER TABLE ONLY late DROP x => ok
ALTER TABLE l DROP x => ok
SELECT x FROM alike => NULL
## triggers and privileges
# From here not under DISTRIBUTED: distributed tables cannot take part
CREATE TABLE parent (n int) => ok
CREATE TABLE child (secret text) INHERITS (parent) => ok
CREATE TABLE log (line text) => ok
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO log VALUES (concat_ws(' ', tg_table_name, tg_level, new)); RETURN new; END $$ => ok
CREATE FUNCTION total() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO log SELECT sum(n) FROM changed; RETURN NULL; END $$ => ok
CREATE TRIGGER a AFTER UPDATE ON parent FOR EACH ROW EXECUTE FUNCTION note() => ok
CREATE TRIGGER b AFTER UPDATE ON parent REFERENCING NEW TABLE changed EXECUTE FUNCTION total() => ok
CREATE TRIGGER c BEFORE UPDATE OF n OR DELETE ON child FOR EACH ROW EXECUTE FUNCTION note() => ok
CREATE TRIGGER d AFTER UPDATE ON child EXECUTE FUNCTION note() => ok
INSERT INTO parent VALUES (1) => ok 1
INSERT INTO child VALUES (2, 'x'), (30, 'y') => ok 2
UPDATE parent SET n = n + 1 => ok 3
SELECT * FROM log ORDER BY 1 => 36; child ROW (3,x); child ROW (31,y); parent ROW (2)
DELETE FROM parent => ok 1
CREATE ROLE heir => ok
GRANT ALL ON parent, log TO heir => ok
ALTER TABLE parent ENABLE ROW LEVEL SECURITY => ok
CREATE POLICY low ON parent USING (n < 10) => ok
SET ROLE heir => ok
UPDATE parent SET n = n + 1 RETURNING * => 4
UPDATE parent SET n = 50 => error 42501
SELECT * FROM child => error 42501
CREATE TEMP TABLE mine () INHERITS (parent) => error 42501
RESET ROLE => ok
DROP OWNED BY heir => ok
DROP ROLE heir => ok
