## Definitions
# From here not under DISTRIBUTED: distributed tables cannot be published
CREATE TABLE t (id int PRIMARY KEY, a text, b int NOT NULL, g int GENERATED ALWAYS AS (b + 1) STORED) => ok
CREATE SCHEMA s => ok
CREATE TABLE s.u (n int) => ok
CREATE UNLOGGED TABLE loose (n int) => ok
CREATE VIEW v AS SELECT 1 AS n => ok
CREATE PUBLICATION everything FOR ALL TABLES WITH (publish = 'insert, truncate', publish_generated_columns = stored) => ok
CREATE PUBLICATION p FOR TABLE ONLY t (a, id) WHERE (t.id > 1), s.u => ok
CREATE PUBLICATION q FOR TABLES IN SCHEMA s, TABLE t => ok
CREATE PUBLICATION p => error 42710
CREATE PUBLICATION x FOR TABLE v => error 22023
CREATE PUBLICATION x FOR TABLE loose => error 22023
CREATE PUBLICATION x FOR TABLE pg_class => error 22023
CREATE PUBLICATION x FOR TABLE nothing => error 42P01
CREATE PUBLICATION x FOR t => error 42601
CREATE PUBLICATION x FOR TABLE t (z) => error 42703
CREATE PUBLICATION x FOR TABLE t (a, a) => error 42710
CREATE PUBLICATION x FOR TABLE t WHERE (random() > 0.5) => error 0A000
CREATE PUBLICATION x FOR TABLE t WHERE (id) => error 42804
CREATE PUBLICATION x FOR TABLE t WHERE (id IN (SELECT 1)) => error 0A000
CREATE PUBLICATION x FOR TABLE t (a), TABLES IN SCHEMA s => error 22023
CREATE PUBLICATION x FOR TABLES IN SCHEMA pg_catalog => error 22023
CREATE PUBLICATION x WITH (publish = 'select') => error 42601
CREATE PUBLICATION x WITH (other) => error 42601
SELECT pubname, puballtables, pubinsert, pubupdate, pubdelete, pubtruncate, pubviaroot, pubgencols FROM pg_publication ORDER BY 1 => everything|t|t|f|f|t|f|s; p|f|t|t|t|t|f|n; q|f|t|t|t|t|f|n
SELECT * FROM pg_publication_tables ORDER BY 1, 2, 3 => everything|public|t|{id,a,b,g}|NULL; everything|s|u|{n}|NULL; p|public|t|{id,a}|(id > 1); p|s|u|{n}|NULL; q|public|t|{id,a,b}|NULL; q|s|u|{n}|NULL
SELECT pnnspid::regnamespace FROM pg_publication_namespace => s
SELECT DISTINCT classid::regclass, refclassid::regclass, refobjsubid, deptype FROM pg_depend WHERE classid::regclass::text LIKE 'pg_publication%' ORDER BY 1, 2, 3, 4 => pg_publication_rel|pg_class|0|a; pg_publication_rel|pg_class|1|n; pg_publication_rel|pg_class|2|n; pg_publication_rel|pg_publication|0|a; pg_publication_namespace|pg_namespace|0|a; pg_publication_namespace|pg_publication|0|a
SELECT relid::regclass, attrs, pg_get_expr(qual, relid) FROM pg_get_publication_tables(VARIADIC ARRAY['p', 'q']) ORDER BY pubid, relid => t|1 2|(id > 1); s.u|1|NULL; t|1 2 3|NULL; s.u|1|NULL
SELECT count(relid) FROM (SELECT (pg_get_publication_tables(VARIADIC array_agg(pubname::text))).* FROM pg_publication) t => 6
SELECT pg_relation_is_publishable('t'), pg_relation_is_publishable('v'), pg_relation_is_publishable('loose') => t|f|f
ALTER PUBLICATION everything ADD TABLE t => error 55000
ALTER PUBLICATION p ADD TABLE t => error 42710
ALTER PUBLICATION q DROP TABLE s.u => error 42704
ALTER TABLE t SET UNLOGGED => error 55000
ALTER TABLE t DROP COLUMN a => error 2BP01
ALTER TABLE t ALTER id TYPE bigint => error 0A000
ALTER TABLE t RENAME id TO k => ok
ALTER TABLE t SET SCHEMA s => ok
ALTER PUBLICATION p RENAME TO r => ok
COMMENT ON PUBLICATION r IS 'some' => ok
SELECT obj_description(oid, 'pg_publication') FROM pg_publication WHERE pubname = 'r' => some
SELECT * FROM pg_publication_tables ORDER BY 1, 2, 3 => everything|s|t|{k,a,b,g}|NULL; everything|s|u|{n}|NULL; q|s|t|{k,a,b}|NULL; q|s|u|{n}|NULL; r|s|t|{k,a}|(k > 1); r|s|u|{n}|NULL
ALTER TABLE s.t DROP COLUMN a CASCADE => ok
ALTER PUBLICATION q SET TABLE s.u WHERE (n IS NULL) => ok
SELECT prrelid::regclass, prattrs, pg_get_expr(prqual, prrelid) FROM pg_publication_rel ORDER BY prpubid => s.u|NULL|NULL; s.u|NULL|(n IS NULL)
DROP SCHEMA s CASCADE => ok
DROP PUBLICATION IF EXISTS everything, nothing => ok
DROP PUBLICATION nothing => error 42704
SELECT pubname, (SELECT count(*) FROM pg_publication_rel) FROM pg_publication ORDER BY 1 => q|0; r|0

## Replica identity
# From here not under DISTRIBUTED: distributed tables cannot be published
CREATE TABLE t (a int NOT NULL, b int) => ok
CREATE UNIQUE INDEX ta ON t (a) => ok
CREATE UNIQUE INDEX tb ON t (b) => ok
CREATE PUBLICATION p FOR TABLE t => ok
UPDATE t SET b = 2 => error 55000
INSERT INTO t VALUES (1, 1) => ok 1
DELETE FROM t WHERE a = 1 => error 55000
ALTER TABLE t REPLICA IDENTITY USING INDEX tb => error 42809
ALTER TABLE t REPLICA IDENTITY USING INDEX ta => ok
TRUNCATE t => ok
ALTER TABLE t ALTER a TYPE bigint => ok
REINDEX TABLE t => ok
ALTER TABLE t ALTER a DROP NOT NULL => error 42P16
# Not under COLUMNS, SEGMENTS: the engine is among the options
SELECT relreplident, reloptions, pg_get_replica_identity_index(oid), (SELECT indexrelid::regclass FROM pg_index WHERE indisreplident) FROM pg_class WHERE relname = 't' => i|NULL|ta|ta
UPDATE t SET b = 2 => ok
ALTER PUBLICATION p SET TABLE t WHERE (b > 0) => ok
UPDATE t SET b = 2 => error 42P10
ALTER PUBLICATION p SET TABLE t (b) => ok
DELETE FROM t => error 42P10
ALTER PUBLICATION p SET TABLE t => ok
DROP INDEX ta => ok
DELETE FROM t => error 55000
ALTER PUBLICATION p SET (publish = 'insert') => ok
DELETE FROM t => ok

## Privileges
# From here not under DISTRIBUTED: distributed tables cannot be published
CREATE ROLE publisher => ok
CREATE TABLE t (a int) => ok
CREATE TABLE own (a int) => ok
CREATE PUBLICATION other FOR TABLE own => ok
ALTER TABLE own OWNER TO publisher => ok
b: SET ROLE publisher => ok
b: CREATE PUBLICATION p => error 42501
GRANT CREATE ON DATABASE varve TO publisher => ok
b: CREATE PUBLICATION p FOR ALL TABLES => error 42501
b: CREATE PUBLICATION p FOR TABLES IN SCHEMA public => error 42501
b: CREATE PUBLICATION p FOR TABLE t => error 42501
b: CREATE PUBLICATION p FOR TABLE own => ok
b: DROP PUBLICATION other => error 42501
b: ALTER PUBLICATION other DROP TABLE own => error 42501
b: SELECT slot_name FROM pg_create_logical_replication_slot('s', 'pgoutput') => error 42501
SELECT slot_name FROM pg_create_logical_replication_slot('s', 'test_decoding') => s
b: SELECT * FROM pg_logical_slot_peek_changes('s', NULL, NULL) => error 42501
b: SELECT pg_replication_slot_advance('s', pg_current_wal_lsn()) => error 42501
b: SELECT pg_drop_replication_slot('s') => error 42501
ALTER ROLE publisher REPLICATION => ok
b: SELECT pg_drop_replication_slot('s') => ''
SELECT pubowner::regrole FROM pg_publication WHERE pubname = 'p' => publisher
b: RESET ROLE => ok
DROP OWNED BY publisher => ok
DROP ROLE publisher => ok
SELECT pubname FROM pg_publication => other

## Slots and test_decoding
# From here not under DISTRIBUTED: distributed tables cannot be published
CREATE TYPE mood AS ENUM ('sad', 'ok') => ok
CREATE TABLE t (id int PRIMARY KEY, s varchar(9), m mood, at timestamptz, ok boolean, xs numeric[], c char(3)) => ok
CREATE TABLE child (id int PRIMARY KEY REFERENCES t ON DELETE CASCADE) => ok
SELECT slot_name FROM pg_create_logical_replication_slot('s', 'test_decoding') => s
SELECT slot_name FROM pg_create_logical_replication_slot('s', 'test_decoding') => error 42710
SELECT slot_name FROM pg_create_logical_replication_slot('S', 'test_decoding') => error 42602
SELECT slot_name, plugin, slot_type, database, temporary, active, wal_status, pg_current_wal_lsn() - confirmed_flush_lsn >= 0 FROM pg_replication_slots => s|test_decoding|logical|varve|f|f|reserved|t
INSERT INTO t VALUES (1, 'it''s', 'ok', '2024-01-01 10:00+02', true, '{1.50,NULL}', 'a') => ok 1
BEGIN => ok
INSERT INTO t VALUES (2) => ok 1
SAVEPOINT a => ok
INSERT INTO child VALUES (2) => ok 1
SELECT slot_name FROM pg_create_logical_replication_slot('z', 'test_decoding') => error 25001
ROLLBACK TO a => ok
b: UPDATE t SET id = 3 WHERE id = 1 => ok 1
INSERT INTO child VALUES (3) => ok 1
ALTER TABLE t DROP m, DROP xs, ADD n int DEFAULT 7 => ok
DROP TYPE mood => ok
INSERT INTO t VALUES (2) ON CONFLICT (id) DO UPDATE SET n = 8 => ok 1
COMMIT => ok
SET TIME ZONE 'Asia/Tokyo' => ok
SELECT count(*) FROM pg_logical_slot_peek_changes('s', NULL, 1, 'skip-empty-xacts', '1') => 3
SELECT count(*) FROM pg_logical_slot_peek_changes('s', NULL, NULL, 'other', '1') => error 22023
SELECT data FROM pg_logical_slot_get_changes('s', NULL, NULL, 'include-xids', '0', 'skip-empty-xacts', '1') WITH ORDINALITY ORDER BY ordinality => BEGIN; table public.t: INSERT: id[integer]:1 s[character varying]:'it''s' m[mood]:'ok' at[timestamp with time zone]:'2024-01-01 17:00:00+09' ok[boolean]:true xs[numeric[]]:'{1.50,NULL}' c[character]:'a  '; COMMIT; BEGIN; table public.t: UPDATE: old-key: id[integer]:1 new-tuple: id[integer]:3 s[character varying]:'it''s' m[mood]:'ok' at[timestamp with time zone]:'2024-01-01 17:00:00+09' ok[boolean]:true xs[numeric[]]:'{1.50,NULL}' c[character]:'a  '; COMMIT; BEGIN; table public.t: INSERT: id[integer]:2 s[character varying]:null m[mood]:null at[timestamp with time zone]:null ok[boolean]:null xs[numeric[]]:null c[character]:null; table public.child: INSERT: id[integer]:3; table public.t: UPDATE: id[integer]:2 s[character varying]:null at[timestamp with time zone]:null ok[boolean]:null c[character]:null n[integer]:8; COMMIT
ALTER TABLE t REPLICA IDENTITY FULL, ALTER n TYPE bigint => ok
MERGE INTO t USING (VALUES (2)) v (id) ON t.id = v.id WHEN MATCHED THEN UPDATE SET s = 'x' => ok 1
DELETE FROM t WHERE id = 3 => ok 1
COPY child FROM STDIN <<< 2{n} => ok 1
CREATE TABLE made AS SELECT 1 AS n => ok 1
DELETE FROM made => ok 1
CREATE TEMP TABLE hidden AS SELECT 1 AS n => ok 1
SELECT pg_logical_emit_message(true, 'outbox', 'hello') IS NULL => f
SELECT pg_logical_emit_message(false, 'beat', 'x') IS NULL => f
TRUNCATE t RESTART IDENTITY CASCADE => ok
SELECT data FROM pg_logical_slot_get_changes('s', NULL, NULL, 'include-xids', '0', 'skip-empty-xacts', '1') WITH ORDINALITY ORDER BY ordinality => BEGIN; table public.t: UPDATE: old-key: id[integer]:2 n[bigint]:8 new-tuple: id[integer]:2 s[character varying]:'x' at[timestamp with time zone]:null ok[boolean]:null c[character]:null n[bigint]:8; COMMIT; BEGIN; table public.t: DELETE: id[integer]:3 s[character varying]:'it''s' at[timestamp with time zone]:'2024-01-01 17:00:00+09' ok[boolean]:true c[character]:'a  ' n[bigint]:7; table public.child: DELETE: id[integer]:3; COMMIT; BEGIN; table public.child: INSERT: id[integer]:2; COMMIT; BEGIN; table public.made: INSERT: n[integer]:1; COMMIT; BEGIN; table public.made: DELETE: (no-tuple-data); COMMIT; BEGIN; message: transactional: 1 prefix: outbox, sz: 5 content:hello; COMMIT; message: transactional: 0 prefix: beat, sz: 1 content:x; BEGIN; table public.t, public.child: TRUNCATE: restart_seqs cascade; COMMIT
INSERT INTO made VALUES (2) => ok 1
SELECT slot_name FROM pg_replication_slot_advance('s', pg_current_wal_lsn()) => s
SELECT slot_name FROM pg_replication_slot_advance('s', '0/1') => error 55000
SELECT data FROM pg_logical_slot_get_changes('s', NULL, NULL, 'include-xids', '0', 'skip-empty-xacts', '1') WITH ORDINALITY ORDER BY ordinality => (no rows)
SELECT pg_drop_replication_slot('s') => ''
SELECT pg_drop_replication_slot('s') => error 42704

## Filters and column lists in pgoutput
# From here not under DISTRIBUTED: distributed tables cannot be published
CREATE TABLE t (id int PRIMARY KEY, s varchar(5), n numeric(4, 1)) => ok
CREATE PUBLICATION p FOR TABLE t => ok
CREATE PUBLICATION high FOR TABLE t (id, s) WHERE (id > 5) => ok
CREATE PUBLICATION low FOR TABLE t (id, s) WHERE (id < 2) WITH (publish = 'insert') => ok
ALTER TABLE t RENAME id TO k => ok
# The messages without their positions, times and object identifiers.
CREATE FUNCTION peek(names text, bin text DEFAULT 'false') RETURNS text LANGUAGE sql AS $$ SELECT string_agg(chr(get_byte(data, 0)) || CASE WHEN chr(get_byte(data, 0)) IN ('B', 'C') THEN '' WHEN get_byte(data, 0) = 84 THEN encode(substr(data, 5, 2), 'hex') ELSE encode(substr(data, 6), 'hex') END, ' ' ORDER BY ordinality) FROM pg_logical_slot_peek_binary_changes('s', NULL, NULL, 'proto_version', '1', 'publication_names', names, 'binary', bin) WITH ORDINALITY WHERE get_byte(data, 0) <> 82 OR bin = 'true' $$ => ok
SELECT slot_name FROM pg_create_logical_replication_slot('s', 'pgoutput') => s
INSERT INTO t VALUES (1, 'a', 1.5), (2, NULL, NULL), (6, 'c', 0) => ok 3
UPDATE t SET k = 7 WHERE k = 1 => ok 1
UPDATE t SET k = 3 WHERE k = 6 => ok 1
UPDATE t SET s = 'z' WHERE k = 7 => ok 1
DELETE FROM t WHERE k = 2 => ok 1
SELECT peek('p', 'true') => B R7075626c6963007400640003016b0000000017ffffffff0073000000041300000009006e00000006a400040005 I4e0003620000000400000001620000000161620000000c000200000000000100011388 I4e00036200000004000000026e6e I4e000362000000040000000662000000016362000000080000000000000001 C B U4b00036200000004000000016e6e4e0003620000000400000007620000000161620000000c000200000000000100011388 C B U4b00036200000004000000066e6e4e000362000000040000000362000000016362000000080000000000000001 C B U4e000362000000040000000762000000017a620000000c000200000000000100011388 C B D4b00036200000004000000026e6e C
TRUNCATE t => ok
ALTER PUBLICATION high DROP TABLE t => ok
INSERT INTO t VALUES (9) => ok 1
SELECT peek('high') => B I4e0002740000000136740000000163 C B I4e0002740000000137740000000161 C B D4b00027400000001366e C B U4e000274000000013774000000017a C B T0100 C
SELECT peek('"high", low') => B I4e0002740000000131740000000161 I4e0002740000000136740000000163 C B I4e0002740000000137740000000161 C B D4b00027400000001366e C B U4e000274000000013774000000017a C B T0100 C
SELECT peek('p, high') => error 0A000
SELECT * FROM pg_logical_slot_peek_changes('s', NULL, NULL, 'proto_version', '1', 'publication_names', 'p') => error 0A000
SELECT pg_drop_replication_slot('s') => ''

## Partitions in pgoutput
# From here not under DISTRIBUTED: distributed tables cannot be published
CREATE TABLE t (id int PRIMARY KEY, s text) PARTITION BY RANGE (id) => ok
CREATE TABLE t1 PARTITION OF t FOR VALUES FROM (0) TO (5) => ok
CREATE TABLE t2 (s text, id int NOT NULL) => ok
ALTER TABLE t ATTACH PARTITION t2 DEFAULT => ok
CREATE PUBLICATION leaves FOR TABLE t WHERE (id > 1) => error 22023
CREATE PUBLICATION leaves FOR TABLE t => ok
CREATE PUBLICATION root FOR TABLE t WHERE (id > 1) WITH (publish_via_partition_root) => ok
SELECT * FROM pg_publication_tables ORDER BY 1, 2, 3 => leaves|public|t1|{id,s}|NULL; leaves|public|t2|{s,id}|NULL; root|public|t|{id,s}|(id > 1)
# The messages without their positions, times and object identifiers.
CREATE FUNCTION peek(names text, bin text DEFAULT 'false') RETURNS text LANGUAGE sql AS $$ SELECT string_agg(chr(get_byte(data, 0)) || CASE WHEN chr(get_byte(data, 0)) IN ('B', 'C') THEN '' WHEN get_byte(data, 0) = 84 THEN encode(substr(data, 5, 2), 'hex') ELSE encode(substr(data, 6), 'hex') END, ' ' ORDER BY ordinality) FROM pg_logical_slot_peek_binary_changes('s', NULL, NULL, 'proto_version', '1', 'publication_names', names, 'binary', bin) WITH ORDINALITY WHERE get_byte(data, 0) <> 82 OR bin = 'true' $$ => ok
SELECT slot_name FROM pg_create_logical_replication_slot('s', 'pgoutput') => s
INSERT INTO t VALUES (1, 'a'), (2, 'b'), (6, 'c') => ok 3
UPDATE t SET id = 8 WHERE id = 2 => ok 1
UPDATE t2 SET s = 'd' WHERE id = 6 => ok 1
TRUNCATE t1 => ok
TRUNCATE t => ok
SELECT peek('leaves') => B I4e0002740000000131740000000161 I4e0002740000000132740000000162 I4e0002740000000163740000000136 C B D4b00027400000001326e I4e0002740000000162740000000138 C B U4e0002740000000164740000000136 C B T0100 C B T0200 C
SELECT peek('root') => B I4e0002740000000132740000000162 I4e0002740000000136740000000163 C B D4b00027400000001326e I4e0002740000000138740000000162 C B U4e0002740000000136740000000164 C B T0100 C
SELECT peek('leaves, root') => B I4e0002740000000132740000000162 I4e0002740000000136740000000163 C B D4b00027400000001326e I4e0002740000000138740000000162 C B U4e0002740000000136740000000164 C B T0100 C
SELECT pg_drop_replication_slot('s') => ''

## Subscriptions that do not connect
CREATE SUBSCRIPTION s CONNECTION 'dbname=x' PUBLICATION a WITH (connect = false, enabled) => error 42601
CREATE SUBSCRIPTION s CONNECTION 'dbname=x' PUBLICATION a, a WITH (connect = false) => error 42710
CREATE SUBSCRIPTION s CONNECTION 'dbname=x' PUBLICATION a WITH (connect = false, slot_name = NONE) => ok
CREATE SUBSCRIPTION s CONNECTION 'dbname=x' PUBLICATION a WITH (connect = false) => error 42710
ALTER SUBSCRIPTION s ENABLE => error 55000
ALTER SUBSCRIPTION s CONNECTION 'dbname=y' => ok
ALTER SUBSCRIPTION s ADD PUBLICATION b, c WITH (refresh = false) => ok
ALTER SUBSCRIPTION s DROP PUBLICATION a WITH (refresh = false) => ok
ALTER SUBSCRIPTION s DROP PUBLICATION b, c WITH (refresh = false) => error 42P17
ALTER SUBSCRIPTION s SET (binary, streaming = off, origin = none, run_as_owner = true) => ok
ALTER SUBSCRIPTION s SET (create_slot) => error 42601
ALTER SUBSCRIPTION s SKIP (lsn = '0/0') => error 22023
ALTER SUBSCRIPTION s SKIP (lsn = '0/12345') => ok
ALTER SUBSCRIPTION s RENAME TO r => ok
SELECT subname, subskiplsn, subenabled, subbinary, substream, subrunasowner, subconninfo, subslotname, subpublications, suborigin FROM pg_subscription => r|0/12345|f|t|f|t|dbname=y|NULL|{b,c}|none
DROP SUBSCRIPTION s => error 42704
DROP SUBSCRIPTION IF EXISTS r => ok
