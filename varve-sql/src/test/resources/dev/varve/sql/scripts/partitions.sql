## Ranges
CREATE TABLE m (k int NOT NULL, v text DEFAULT 'none', CHECK (v <> 'bad')) PARTITION BY RANGE (k) => ok
INSERT INTO m VALUES (1, 'a') => @detail error 23514 m|||Partition key of the failing row contains (k) = (1).
SELECT count(*), min(k) FROM m => 0|NULL
CREATE TABLE m1 PARTITION OF m FOR VALUES FROM (MINVALUE) TO (10) => ok
CREATE TABLE m2 PARTITION OF m (v DEFAULT 'two', CHECK (k <> 13)) FOR VALUES FROM (10) TO (5 * 4) => ok
CREATE TABLE m3 (gone int, v text, k int NOT NULL, CONSTRAINT m_v_check CHECK (v <> 'bad')) => ok
ALTER TABLE m ATTACH PARTITION m3 FOR VALUES FROM (30) TO (40) => error 42804
ALTER TABLE m3 DROP gone => ok
INSERT INTO m3 VALUES ('out', 40) => ok 1
ALTER TABLE m ATTACH PARTITION m3 FOR VALUES FROM (30) TO (40) => error 23514
UPDATE m3 SET k = 39 => ok 1
ALTER TABLE m ATTACH PARTITION m3 FOR VALUES FROM (19) TO (40) => error 42P17
ALTER TABLE m ATTACH PARTITION m3 FOR VALUES FROM (40) TO (30) => error 42P17
ALTER TABLE m ATTACH PARTITION m3 FOR VALUES IN (39) => error 42P16
ALTER TABLE m ATTACH PARTITION m3 FOR VALUES FROM (30) TO (40) => ok
ALTER TABLE m ATTACH PARTITION m3 FOR VALUES FROM (50) TO (60) => error 42809
INSERT INTO m VALUES (-5, 'a'), (10, DEFAULT), (30, 'c') RETURNING tableoid::regclass, * => m1|-5|a; m2|10|none; m3|30|c
INSERT INTO m2 (k) VALUES (19) RETURNING v => two
INSERT INTO m2 VALUES (20, 'x') => @detail error 23514 m2|||Failing row contains (20, x).
INSERT INTO m VALUES (13, 'x') => @detail error 23514 m2||m2_k_check|Failing row contains (13, x).
INSERT INTO m VALUES (35, 'bad') => error 23514
INSERT INTO m VALUES (25, 'x') => @detail error 23514 m|||Partition key of the failing row contains (k) = (25).
CREATE TABLE rest PARTITION OF m DEFAULT => ok
CREATE TABLE rest2 PARTITION OF m DEFAULT => error 42P17
INSERT INTO m VALUES (25, 'x') => ok 1
INSERT INTO rest VALUES (5, 'x') => error 23514
CREATE TABLE m4 PARTITION OF m FOR VALUES FROM (20) TO (30) => error 23514
SELECT tableoid::regclass, * FROM m ORDER BY k => m1|-5|a; m2|10|none; m2|19|two; rest|25|x; m3|30|c; m3|39|out
SELECT count(*) FROM ONLY m => 0
DELETE FROM ONLY m => ok
UPDATE m SET k = k + 10 WHERE k >= 10 RETURNING tableoid::regclass, old.k, new.k, v => @unordered m3|25|35|x; rest|10|20|none; rest|19|29|two; rest|30|40|c; rest|39|49|out
UPDATE m1 SET k = 15 => error 23514
SELECT k FROM m WHERE k >= 29 AND k < 40 OR k IN (-5, 20) ORDER BY k DESC => 35; 29; 20; -5
SELECT k FROM m WHERE k = ANY ('{20,35,7}') ORDER BY 1 => 20; 35
SELECT k FROM m WHERE k > 34.5 ORDER BY 1 => 35; 40; 49
SELECT k FROM m WHERE k = (SELECT 35) => 35
SELECT x, (SELECT v FROM m WHERE k = x) FROM (VALUES (20), (35), (36), (NULL)) t (x) ORDER BY 1 => 20|none; 35|x; 36|NULL; NULL|NULL
PREPARE between_ (int, int) AS SELECT k FROM m WHERE k BETWEEN $1 AND $2 ORDER BY 1 => ok
EXECUTE between_ (-10, 20) => -5; 20
EXECUTE between_ (35, 40) => 35; 40
EXECUTE between_ (NULL, 40) => (no rows)
SELECT k FROM m WHERE k = 35 FOR UPDATE => 35
DELETE FROM m WHERE (tableoid, ctid) IN (SELECT tableoid, ctid FROM m WHERE k = 29) RETURNING k => 29
MERGE INTO m USING (VALUES (20), (35), (11)) s (x) ON k = x WHEN MATCHED AND k = 20 THEN UPDATE SET k = 0 WHEN MATCHED THEN DELETE WHEN NOT MATCHED THEN INSERT VALUES (x, 'new') => ok 3
SELECT tableoid::regclass, * FROM m ORDER BY k => m1|-5|a; m1|0|none; m2|11|new; rest|40|c; rest|49|out
CREATE VIEW own AS SELECT k FROM ONLY m => ok
SELECT count(*), pg_get_viewdef('own') LIKE '%ONLY m%' FROM own => 0|t
DROP VIEW own => ok
ALTER TABLE m DETACH PARTITION m2 => ok
ALTER TABLE m DETACH PARTITION m2 => error 42P01
INSERT INTO m2 VALUES (100, 'free') => ok 1
INSERT INTO m VALUES (12, 'x') RETURNING tableoid::regclass => rest
DROP TABLE m1 => ok
SELECT k FROM m ORDER BY k => 12; 40; 49
TRUNCATE ONLY m => error 42809
TRUNCATE m => ok
SELECT count(*) FROM rest => 0
DROP TABLE m => ok
SELECT relname FROM pg_class WHERE relname IN ('m', 'm2', 'm3', 'rest') => m2

## Lists, expressions and several levels
CREATE TABLE e (kind text, at date, n int) PARTITION BY LIST (lower(kind)) => ok
CREATE TABLE e_ab PARTITION OF e FOR VALUES IN ('a', 'b''', NULL) PARTITION BY RANGE (at, n) => ok
CREATE TABLE e_ab1 PARTITION OF e_ab FOR VALUES FROM ('2024-01-01', MINVALUE) TO ('2024-02-01', 5) => ok
CREATE TABLE e_ab2 PARTITION OF e_ab FOR VALUES FROM ('2024-02-01', 5) TO (MAXVALUE, MAXVALUE) => ok
CREATE TABLE e_ab3 PARTITION OF e_ab FOR VALUES FROM (MINVALUE, 0) TO ('2020-01-01', 0) => error 42804
CREATE TABLE e_abd PARTITION OF e_ab DEFAULT => ok
CREATE TABLE e_c PARTITION OF e FOR VALUES IN ('c') => ok
CREATE TABLE e_d PARTITION OF e DEFAULT => ok
CREATE TABLE e_x PARTITION OF e FOR VALUES IN ('x', NULL) => error 42P17
INSERT INTO e VALUES ('A', '2024-02-01', 4), (NULL, '2024-02-01', 5), ('a', '2024-02-01', NULL), ('C', NULL, 1), ('z', NULL, 2) => ok 5
INSERT INTO e_ab VALUES ('c', '2024-01-05', 1) => error 23514
INSERT INTO e_ab1 VALUES ('c', '2024-01-05', 1) => error 23514
SELECT tableoid::regclass, * FROM e ORDER BY n => e_c|C|NULL|1; e_d|z|NULL|2; e_ab1|A|2024-02-01|4; e_ab2|NULL|2024-02-01|5; e_abd|a|2024-02-01|NULL
SELECT n FROM e WHERE lower(kind) IS NULL => 5
SELECT n FROM e WHERE at = '2024-02-01' ORDER BY n => 4; 5; NULL
SELECT n FROM e WHERE at = '2024-02-01' AND n <= 4 => 4
SELECT n FROM e WHERE lower(kind) > 'b' ORDER BY n => 1; 2
UPDATE e_ab SET kind = 'c' => error 23514
UPDATE e SET kind = 'a', at = '2024-01-02' WHERE n = 1 RETURNING tableoid::regclass => e_ab1
SELECT * FROM pg_partition_tree('e') ORDER BY level, relid::text => e|NULL|f|0; e_ab|e|f|1; e_c|e|t|1; e_d|e|t|1; e_ab1|e_ab|t|2; e_ab2|e_ab|t|2; e_abd|e_ab|t|2
SELECT *, pg_partition_root(relid) FROM pg_partition_ancestors('e_ab1') => e_ab1|e; e_ab|e; e|e
SELECT relname, relkind, relispartition, relhassubclass, pg_get_expr(relpartbound, oid), pg_get_partkeydef(oid) FROM pg_class WHERE relname ~ '^e(_|$)' ORDER BY 1 => e|p|f|t|NULL|LIST (lower(kind)); e_ab|p|t|t|FOR VALUES IN ('a', 'b''', NULL)|RANGE (at, n); e_ab1|r|t|f|FOR VALUES FROM ('2024-01-01', MINVALUE) TO ('2024-02-01', 5)|NULL; e_ab2|r|t|f|FOR VALUES FROM ('2024-02-01', 5) TO (MAXVALUE, MAXVALUE)|NULL; e_abd|r|t|f|DEFAULT|NULL; e_c|r|t|f|FOR VALUES IN ('c')|NULL; e_d|r|t|f|DEFAULT|NULL
SELECT pg_get_partition_constraintdef('e_ab1'::regclass) => (((lower(kind) IS NULL) OR (lower(kind) = ANY (ARRAY['a'::text, 'b'''::text]))) AND (at IS NOT NULL) AND (n IS NOT NULL) AND (at >= '2024-01-01'::date) AND ((at < '2024-02-01'::date) OR ((at = '2024-02-01'::date) AND (n < 5))))
SELECT pg_get_partition_constraintdef('e_c'::regclass) => ((lower(kind) IS NOT NULL) AND (lower(kind) = 'c'::text))
SELECT partrelid::regclass, partstrat, partnatts, partdefid::regclass, partattrs, pg_get_expr(partexprs, partrelid) FROM pg_partitioned_table ORDER BY partnatts => e|l|1|e_d|0|lower(kind); e_ab|r|2|e_abd|2 3|NULL
SELECT inhrelid::regclass, inhseqno FROM pg_inherits WHERE inhparent = 'e_ab'::regclass ORDER BY inhrelid => e_ab1|1; e_ab2|1; e_abd|1
SELECT table_type FROM information_schema.tables WHERE table_name = 'e' => BASE TABLE
ALTER TABLE e_ab ATTACH PARTITION e FOR VALUES FROM ('2000-01-01', 1) TO ('2000-01-01', 2) => error 42P07
ALTER TABLE e RENAME kind TO sort => ok
SELECT pg_get_partkeydef('e'::regclass) => LIST (lower(sort))
INSERT INTO e (sort) VALUES ('C') RETURNING tableoid::regclass => e_c
ALTER TABLE e DROP sort => error 42P16
ALTER TABLE e DROP n => error 42P16
ALTER TABLE e ALTER at TYPE timestamp => error 42P16
CREATE TABLE bad (a int, b int) PARTITION BY LIST (a, b) => error 42P17
CREATE TABLE bad (a int) PARTITION BY RANGE ((a + random())) => error 42P17
CREATE TABLE bad (a int) PARTITION BY RANGE (b) => error 42703
CREATE TABLE bad (a int, b int GENERATED ALWAYS AS (a) STORED) PARTITION BY RANGE (b) => error 42P17
CREATE TABLE bad PARTITION OF e_c DEFAULT => error 42P17
CREATE TABLE bad PARTITION OF e FOR VALUES IN (sort) => error 0A000

## Hashes
CREATE TABLE h (a bigint, b text) PARTITION BY HASH (a, b) => ok
CREATE TABLE h0 PARTITION OF h FOR VALUES WITH (MODULUS 2, REMAINDER 0) => ok
CREATE TABLE h1 PARTITION OF h FOR VALUES WITH (MODULUS 4, REMAINDER 1) => ok
CREATE TABLE h2 PARTITION OF h FOR VALUES WITH (MODULUS 4, REMAINDER 2) => error 42P17
CREATE TABLE h2 PARTITION OF h FOR VALUES WITH (MODULUS 3, REMAINDER 2) => error 42P17
CREATE TABLE h2 PARTITION OF h FOR VALUES WITH (MODULUS 4, REMAINDER 4) => error 42P16
CREATE TABLE h2 PARTITION OF h DEFAULT => error 42P16
CREATE TABLE h3 PARTITION OF h FOR VALUES WITH (REMAINDER 3, MODULUS 4) => ok
INSERT INTO h SELECT nullif(g * 987654321::bigint, 0), nullif(repeat('é', abs(g) % 20), '') FROM generate_series(-50, 50) g => ok 101
SELECT tableoid::regclass::text, count(*), sum(a) FROM h GROUP BY 1 ORDER BY 1 => h0|61|146172839508; h1|18|103703703705; h3|22|-249876543213
SELECT count(*) FROM h WHERE a = 987654321 AND b = 'é' => 1
SELECT count(*) FROM h WHERE a IS NULL AND b IS NULL => 1
CREATE TABLE kinds (a smallint, b numeric, c float8, d date, e timestamptz, f uuid, g bytea, h boolean, i char(5), j time, k real) PARTITION BY HASH (a, b, c, d, e, f, g, h, i, j, k) => ok
SELECT r FROM generate_series(0, 996) r WHERE satisfies_hash_partition('kinds'::regclass, 997, r, -3::smallint, 12345.678900, 1.5::float8, date '1999-03-04', timestamptz '2024-05-06 07:08:09Z', 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11'::uuid, '\x00ff'::bytea, true, 'ab '::char(5), time '10:11', 0.1::real) => 384
CREATE TABLE nums (n numeric) PARTITION BY HASH (n) => ok
SELECT r FROM unnest('{0,1,10000,-1e8,0.00001,0.5,99999999.00010,NaN,Infinity}'::numeric[]) WITH ORDINALITY t (n, i), generate_series(0, 96) r WHERE satisfies_hash_partition('nums'::regclass, 97, r, n) ORDER BY i => 43; 58; 59; 56; 77; 11; 56; 44; 44

## Keys and indexes
CREATE TABLE bad (a int PRIMARY KEY, b int) PARTITION BY LIST (b) => error 0A000
CREATE TABLE j (q text, id serial, n int GENERATED ALWAYS AS IDENTITY, tag text, PRIMARY KEY (q, id)) PARTITION BY LIST (q) => ok
CREATE TABLE j_a PARTITION OF j FOR VALUES IN ('a') => ok
CREATE TABLE j_rest (tag text, n int NOT NULL, id int NOT NULL, q text NOT NULL) => ok
CREATE UNIQUE INDEX one_tag ON j_rest (tag) => ok
ALTER TABLE j ATTACH PARTITION j_rest DEFAULT => ok
CREATE INDEX ON j (lower(tag)) WHERE tag <> '' => ok
INSERT INTO j (q, tag) VALUES ('a', 'x'), ('b', 'x') RETURNING * => a|1|1|x; b|2|2|x
INSERT INTO j_a (q) VALUES ('a') RETURNING * => a|3|3|NULL
INSERT INTO j (q, id) VALUES ('a', 1) => @detail error 23505 j_a||j_a_pkey|Key (q, id)=(a, 1) already exists.
INSERT INTO j (q, tag) VALUES ('c', 'x') ON CONFLICT DO NOTHING => ok
INSERT INTO j (q, id, tag) VALUES ('b', 2, 'y'), ('a', 1, 'y') ON CONFLICT (q, id) DO UPDATE SET tag = j.tag || excluded.tag RETURNING * => b|2|2|xy; a|1|1|xy
INSERT INTO j (q, id) VALUES ('a', 1) ON CONFLICT ON CONSTRAINT j_pkey DO UPDATE SET q = 'b' => error 0A000
SELECT indexrelid::regclass::text, indisvalid, pg_get_indexdef(indexrelid) FROM pg_index WHERE indrelid IN (SELECT relid FROM pg_partition_tree('j')) ORDER BY 1 => j_a_lower_idx|t|CREATE INDEX j_a_lower_idx ON public.j_a USING btree (lower(tag)) WHERE (tag <> ''::text); j_a_pkey|t|CREATE UNIQUE INDEX j_a_pkey ON public.j_a USING btree (q, id); j_lower_idx|t|CREATE INDEX j_lower_idx ON ONLY public.j USING btree (lower(tag)) WHERE (tag <> ''::text); j_pkey|t|CREATE UNIQUE INDEX j_pkey ON ONLY public.j USING btree (q, id); j_rest_lower_idx|t|CREATE INDEX j_rest_lower_idx ON public.j_rest USING btree (lower(tag)) WHERE (tag <> ''::text); j_rest_pkey|t|CREATE UNIQUE INDEX j_rest_pkey ON public.j_rest USING btree (q, id); one_tag|t|CREATE UNIQUE INDEX one_tag ON public.j_rest USING btree (tag)
SELECT conname, conislocal, coninhcount, conparentid <> 0 FROM pg_constraint WHERE conrelid = 'j_a'::regclass ORDER BY 1 => j_a_pkey|f|1|t; j_id_not_null|f|1|f; j_n_not_null|f|1|f; j_q_not_null|f|1|f
DROP INDEX j_a_lower_idx => error 2BP01
ALTER TABLE j_a DROP CONSTRAINT j_a_pkey => error 42P16
REINDEX TABLE j => ok
DROP INDEX j_lower_idx => ok
CREATE UNIQUE INDEX ON j (tag) => error 0A000
CREATE UNIQUE INDEX by_tag ON ONLY j (q, tag) => ok
CREATE UNIQUE INDEX a_tag ON j_a (q, tag) => ok
ALTER INDEX by_tag ATTACH PARTITION a_tag => ok
SELECT indisvalid FROM pg_index WHERE indexrelid = 'by_tag'::regclass => f
INSERT INTO j (q) VALUES ('b') ON CONFLICT (q, tag) DO NOTHING => error 42P10
ALTER INDEX by_tag ATTACH PARTITION one_tag => error 42P17
CREATE UNIQUE INDEX rest_tag ON j_rest (q, tag) => ok
ALTER INDEX by_tag ATTACH PARTITION rest_tag => ok
SELECT indisvalid FROM pg_index WHERE indexrelid = 'by_tag'::regclass => t
SELECT DISTINCT ON (q) q, id FROM j ORDER BY q, id => a|1; b|2
SELECT q, id FROM j ORDER BY q DESC, id DESC LIMIT 2 => b|2; a|3
SELECT max(q) FROM j => b
ALTER TABLE j DROP CONSTRAINT j_pkey => ok
SELECT indexname FROM pg_indexes WHERE tablename LIKE 'j%' ORDER BY 1 => a_tag; by_tag; one_tag; rest_tag
ALTER TABLE j DETACH PARTITION j_a => ok
DROP INDEX a_tag => ok
INSERT INTO j_a (q) VALUES ('a') => error 23502

## Changes of columns and constraints
CREATE TABLE t (k int, a int) PARTITION BY LIST (k) => ok
CREATE TABLE t1 PARTITION OF t FOR VALUES IN (1, 2) PARTITION BY LIST (k) => ok
CREATE TABLE t11 PARTITION OF t1 DEFAULT => ok
INSERT INTO t VALUES (1, 5), (2, NULL) => ok 2
ALTER TABLE t ADD b text NOT NULL DEFAULT 'x' CHECK (b <> ''), ADD c serial, ALTER a TYPE bigint USING a * 2 => ok
SELECT * FROM t11 ORDER BY k => 1|10|x|1; 2|NULL|x|2
INSERT INTO t11 (k, b) VALUES (1, '') => error 23514
ALTER TABLE t ALTER a SET NOT NULL => error 23502
ALTER TABLE t ADD CONSTRAINT small CHECK (a < 10) => error 23514
ALTER TABLE t ADD CONSTRAINT small CHECK (a < 10) NOT VALID => ok
INSERT INTO t (k, a) VALUES (1, 10) => error 23514
ALTER TABLE t VALIDATE CONSTRAINT small => error 23514
ALTER TABLE t11 DROP CONSTRAINT small => error 42P16
ALTER TABLE t RENAME CONSTRAINT small TO tiny => ok
ALTER TABLE t DROP CONSTRAINT tiny => ok
ALTER TABLE t11 ALTER b DROP NOT NULL => error 42P16
ALTER TABLE t ALTER b DROP NOT NULL, ALTER b SET DEFAULT 'y' => ok
INSERT INTO t11 (k, a) VALUES (1, 10) RETURNING b => y
INSERT INTO t (k, b) VALUES (1, NULL) => ok 1
ALTER TABLE t11 ADD d int => error 42809
ALTER TABLE t11 DROP a => error 42P16
ALTER TABLE t11 RENAME a TO z => error 42P16
ALTER TABLE ONLY t ADD d int => error 42P16
ALTER TABLE ONLY t ADD CHECK (k > 0) => error 42P16
ALTER TABLE t RENAME b TO bb => ok
ALTER TABLE t DROP a, DROP c => ok
ALTER TABLE t ADD g int GENERATED ALWAYS AS (k * 2) STORED => ok
UPDATE t SET k = 2 WHERE bb = 'y' => ok 1
SELECT * FROM t11 ORDER BY 1, 2 => 1|x|2; 1|NULL|2; 2|x|4; 2|y|4
SELECT conname FROM pg_constraint WHERE conrelid = 't11'::regclass => t_b_check
CREATE SCHEMA other => ok
ALTER TABLE t11 SET SCHEMA other => ok
SELECT count(*) FROM t => 4
CREATE TEMP TABLE t2 PARTITION OF t FOR VALUES IN (3) => error 42809

## Foreign keys
CREATE TABLE p (id int PRIMARY KEY) PARTITION BY RANGE (id) => ok
CREATE TABLE p1 PARTITION OF p FOR VALUES FROM (0) TO (10) => ok
CREATE TABLE p2 PARTITION OF p FOR VALUES FROM (10) TO (20) => ok
CREATE TABLE c (p bigint REFERENCES p ON UPDATE CASCADE ON DELETE CASCADE, v int) PARTITION BY HASH (p) => ok
CREATE TABLE c0 PARTITION OF c FOR VALUES WITH (MODULUS 2, REMAINDER 0) => ok
CREATE TABLE c1 (v int, p bigint) => ok
INSERT INTO c1 VALUES (0, 3) => ok 1
ALTER TABLE c ATTACH PARTITION c1 FOR VALUES WITH (MODULUS 2, REMAINDER 1) => error 23503
INSERT INTO p VALUES (1), (3), (12) => ok 3
ALTER TABLE c ATTACH PARTITION c1 FOR VALUES WITH (MODULUS 2, REMAINDER 1) => ok
CREATE TABLE plain (p int REFERENCES p DEFERRABLE) => ok
INSERT INTO c VALUES (1, 1), (12, 2) => ok 2
INSERT INTO c VALUES (2, 1) => @detail error 23503 c0||c_p_fkey|Key (p)=(2) is not present in table "p".
INSERT INTO plain VALUES (50) => error 23503
INSERT INTO plain VALUES (12) => ok 1
UPDATE p SET id = id + 10 WHERE id < 10 => ok 2
SELECT tableoid::regclass, * FROM c ORDER BY p => c1|11|1; c0|12|2; c0|13|0
UPDATE p SET id = 2 WHERE id = 12 => error 23503
DELETE FROM p2 WHERE id = 12 => error 23503
DELETE FROM p WHERE id = 11 => ok 1
SELECT p FROM c ORDER BY p => 12; 13
ALTER TABLE p DETACH PARTITION p2 => error 23503
DROP TABLE p2 => error 2BP01
TRUNCATE p2 => error 0A000
ALTER TABLE p DETACH PARTITION p1 => ok
ALTER TABLE c1 DROP CONSTRAINT c_p_fkey => error 42P16
ALTER TABLE c DROP CONSTRAINT c_p_fkey => ok
INSERT INTO c VALUES (99, 1), (98, 1), (97, 1) => ok 3
ALTER TABLE c ADD FOREIGN KEY (p) REFERENCES p => error 23503
TRUNCATE p CASCADE => ok
SELECT count(*) FROM plain => 0
CREATE TABLE tree (id int PRIMARY KEY, up int REFERENCES tree ON DELETE CASCADE) PARTITION BY LIST (id) => ok
CREATE TABLE tree1 PARTITION OF tree FOR VALUES IN (1) => ok
CREATE TABLE tree2 PARTITION OF tree DEFAULT => ok
INSERT INTO tree VALUES (2, 1), (1, NULL), (3, 2) => ok 3
DELETE FROM tree WHERE id = 1 => ok 1
SELECT count(*) FROM tree => 0

## Triggers
CREATE TABLE log (n serial, what text) => ok
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO log (what) VALUES (concat_ws(' ', TG_NAME, TG_OP, TG_TABLE_NAME)); RETURN coalesce(NEW, OLD); END $$ => ok
CREATE FUNCTION total() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO log (what) SELECT (SELECT sum(k) FROM o) || '>' || sum(k) FROM n; RETURN NULL; END $$ => ok
CREATE FUNCTION bump() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.k = NEW.k + NEW.v; RETURN NEW; END $$ => ok
CREATE TABLE t (k int, v int) PARTITION BY RANGE (k) => ok
CREATE TABLE t1 PARTITION OF t FOR VALUES FROM (0) TO (10) => ok
CREATE TRIGGER b BEFORE INSERT OR UPDATE OR DELETE ON t FOR EACH ROW EXECUTE FUNCTION note() => ok
CREATE TRIGGER a AFTER INSERT OR DELETE OR UPDATE OF v ON t FOR EACH ROW EXECUTE FUNCTION note() => ok
CREATE TRIGGER s AFTER UPDATE ON t REFERENCING OLD TABLE o NEW TABLE n EXECUTE FUNCTION total() => ok
CREATE TRIGGER leaf BEFORE INSERT OR UPDATE ON t1 EXECUTE FUNCTION note() => ok
CREATE TABLE t2 (v int, k int) => ok
ALTER TABLE t ATTACH PARTITION t2 FOR VALUES FROM (10) TO (20) => ok
INSERT INTO t VALUES (1, 0) => ok 1
UPDATE t SET k = 11 => ok 1
UPDATE t SET v = 1 => ok 1
UPDATE t SET k = 12 => ok 1
SELECT what FROM log ORDER BY n => b INSERT t1; a INSERT t1; b UPDATE t1; b DELETE t1; b INSERT t2; a DELETE t1; a INSERT t2; 1>11; b UPDATE t2; a UPDATE t2; 11>11; b UPDATE t2; 11>12
SELECT tgrelid::regclass::text, tgname, tgparentid <> 0 FROM pg_trigger ORDER BY 1, 2 => t|a|f; t|b|f; t|s|f; t1|a|t; t1|b|t; t1|leaf|f; t2|a|t; t2|b|t
DROP TRIGGER a ON t1 => error 2BP01
ALTER TRIGGER a ON t RENAME TO aa => ok
ALTER TABLE t DISABLE TRIGGER aa => ok
DROP TRIGGER b ON t => ok
CREATE TRIGGER bump BEFORE INSERT ON t FOR EACH ROW WHEN (NEW.v > 0) EXECUTE FUNCTION bump() => ok
INSERT INTO t VALUES (10, 2) RETURNING * => 12|2
INSERT INTO t VALUES (1, 10) => error 0A000
ALTER TABLE t DETACH PARTITION t1 => ok
SELECT tgrelid::regclass::text, tgname, tgenabled FROM pg_trigger ORDER BY 1, 2 => t|aa|D; t|bump|O; t|s|O; t1|leaf|O; t2|aa|D; t2|bump|O

## Concurrent changes
CREATE TABLE t (k int PRIMARY KEY) PARTITION BY LIST (k) => ok
CREATE TABLE rest PARTITION OF t DEFAULT => ok
BEGIN => ok
CREATE TABLE t1 PARTITION OF t FOR VALUES IN (1) => ok
b: INSERT INTO t VALUES (1) RETURNING tableoid::regclass => @blocks
c: INSERT INTO rest VALUES (1) => @blocks
COMMIT => ok
b: ... => t1
c: ... => error 23514
BEGIN => ok
INSERT INTO rest VALUES (2) => ok 1
b: CREATE TABLE t2 PARTITION OF t FOR VALUES IN (2) => @blocks
COMMIT => ok
b: ... => error 23514
BEGIN => ok
SELECT k FROM t WHERE k = 1 FOR UPDATE => 1
b: SELECT k FROM t FOR UPDATE SKIP LOCKED => 2
COMMIT => ok
BEGIN => ok
DROP TABLE t1 => ok
ROLLBACK => ok
SELECT k FROM t ORDER BY k => 1; 2

## Actions and twins of foreign keys
CREATE TABLE p (id int PRIMARY KEY) => ok
INSERT INTO p VALUES (1), (2), (3) => ok 3
CREATE TABLE c (p int DEFAULT 1 CONSTRAINT one REFERENCES p ON DELETE SET DEFAULT) PARTITION BY LIST (p) => ok
CREATE TABLE c1 PARTITION OF c FOR VALUES IN (1) => ok
CREATE TABLE c2 PARTITION OF c (p DEFAULT 3) DEFAULT => ok
INSERT INTO c VALUES (2) => ok 1
DELETE FROM p WHERE id = 2 => ok 1
SELECT tableoid::regclass, p FROM c => c1|1
ALTER TABLE c ADD CONSTRAINT two FOREIGN KEY (p) REFERENCES p ON DELETE SET DEFAULT => ok
SELECT conname FROM pg_constraint WHERE conrelid = 'c2'::regclass ORDER BY 1 => one; two
ALTER TABLE c DROP CONSTRAINT one => ok
INSERT INTO c VALUES (9) => error 23503
ALTER TABLE c ALTER CONSTRAINT two DEFERRABLE => ok
BEGIN => ok
SET CONSTRAINTS two DEFERRED => ok
INSERT INTO c VALUES (9) => ok 1
INSERT INTO p VALUES (9) => ok 1
COMMIT => ok

## Foreign keys follow changes of the partitioned table
CREATE TABLE p (k int, n int, PRIMARY KEY (k, n)) PARTITION BY LIST (k) => ok
CREATE TABLE p1 PARTITION OF p DEFAULT => ok
CREATE TABLE c (k int, n int, FOREIGN KEY (k, n) REFERENCES p) PARTITION BY LIST (k) => ok
CREATE TABLE c1 PARTITION OF c DEFAULT => ok
INSERT INTO p VALUES (1, 1) => ok 1
INSERT INTO c VALUES (1, 1) => ok 1
ALTER TABLE p ALTER n TYPE bigint USING n + 1 => error 23503
ALTER TABLE p ALTER n TYPE bigint => ok
ALTER TABLE c DISABLE TRIGGER ALL => ok
INSERT INTO c VALUES (2, 2) => ok 1
ALTER TABLE c ENABLE TRIGGER ALL => ok
INSERT INTO c VALUES (2, 2) => error 23503

## COPY and exclusion constraints
CREATE EXTENSION btree_gist => ok
CREATE TABLE bad (room int, r int4range, EXCLUDE USING gist (room WITH <>, r WITH &&)) PARTITION BY LIST (room) => error 0A000
CREATE TABLE b (room int, r int4range, EXCLUDE USING gist (r WITH &&, room WITH =)) PARTITION BY LIST (room) => ok
CREATE TABLE b1 PARTITION OF b FOR VALUES IN (1) => ok
CREATE TABLE b2 (r int4range, room int) => ok
ALTER TABLE b ATTACH PARTITION b2 FOR VALUES IN (2) => ok
COPY b FROM STDIN <<< 1{t}[1,5){n}2{t}[1,5){n} => ok 2
COPY b FROM STDIN <<< 1{t}[7,9){n}3{t}[1,5){n} => error 23514
COPY b1 FROM STDIN <<< 2{t}[7,9){n} => error 23514
INSERT INTO b VALUES (2, '[4,6)') => error 23P01
INSERT INTO b VALUES (2, '[4,6)'), (2, '[6,8)') ON CONFLICT DO NOTHING => ok 1
UPDATE b SET room = 2 WHERE room = 1 => error 23P01
SELECT tableoid::regclass, * FROM b ORDER BY room, r => b1|1|[1,5); b2|2|[1,5); b2|2|[6,8)

## Privileges and policies are those of the named table
CREATE ROLE ann_pt1 => ok
CREATE TABLE t (k int, who text) PARTITION BY LIST (k) => ok
CREATE TABLE t1 PARTITION OF t FOR VALUES IN (1) => ok
CREATE TABLE t2 (who text, k int) => ok
ALTER TABLE t ATTACH PARTITION t2 DEFAULT => ok
INSERT INTO t VALUES (1, 'bob'), (2, 'bob') => ok 2
GRANT ALL ON t TO ann_pt1 => ok
GRANT CREATE ON SCHEMA public TO ann_pt1 => ok
ALTER TABLE t ENABLE ROW LEVEL SECURITY => ok
CREATE POLICY own ON t USING (who = 'ann' AND k < 5) => ok
SET ROLE ann_pt1 => ok
INSERT INTO t VALUES (1, 'ann'), (3, 'ann') => ok 2
INSERT INTO t VALUES (3, 'bob') => error 42501
UPDATE t SET k = 7 WHERE k = 1 => error 42501
UPDATE t SET k = 4 WHERE k = 1 => ok 1
UPDATE t SET k = 1, who = 'bob' => error 42501
SELECT tableoid::regclass, * FROM t ORDER BY k => t2|3|ann; t2|4|ann
SELECT count(*) FROM ONLY t => 0
SELECT * FROM t2 => error 42501
CREATE TABLE mine PARTITION OF t FOR VALUES IN (9) => error 42501
CREATE TABLE mine (k int, who text) PARTITION BY LIST (k) => ok
ALTER TABLE t DETACH PARTITION t1 => error 42501
DELETE FROM t => ok 2
RESET ROLE => ok
SELECT count(*) FROM t => 2
DROP OWNED BY ann_pt1 => ok
DROP ROLE ann_pt1 => ok

## What is left out
CREATE TABLE t (k int, v text) PARTITION BY LIST (k) => @varve ok
CREATE TABLE t1 PARTITION OF t DEFAULT WITH (engine = columnar) => @varve ok
INSERT INTO t VALUES (1, 'a') => @varve ok 1
BEGIN => @varve ok
DECLARE c CURSOR FOR SELECT * FROM t FOR UPDATE => @varve ok
FETCH c => @varve 1|a
DELETE FROM t WHERE CURRENT OF c => @varve error 0A000
ROLLBACK => @varve ok
CREATE TABLE bad (a int[]) PARTITION BY HASH (a) => @varve error 0A000
CREATE TABLE bad (a text) PARTITION BY RANGE (a text_pattern_ops) => @varve error 0A000
CREATE TABLE bad (a int AUTO_INCREMENT) PARTITION BY RANGE (a) => @varve error 0A000
CREATE TABLE bad (at timestamp) PARTITION BY RANGE (at) TIMESERIES (at) => @varve error 0A000
## deferring a key of the parent
CREATE TABLE p (n int CONSTRAINT once UNIQUE DEFERRABLE) PARTITION BY LIST (n) => ok
CREATE TABLE p1 PARTITION OF p DEFAULT PARTITION BY LIST (n) => ok
CREATE TABLE p2 PARTITION OF p1 DEFAULT => ok
BEGIN => ok
SET CONSTRAINTS once DEFERRED => ok
INSERT INTO p VALUES (1), (1) => ok 2
COMMIT => error 23505
## detaching under a key that is not valid
CREATE TABLE p (n int PRIMARY KEY) PARTITION BY RANGE (n) => ok
CREATE TABLE low PARTITION OF p FOR VALUES FROM (0) TO (10) PARTITION BY LIST (n) => ok
CREATE TABLE one PARTITION OF low FOR VALUES IN (1) => ok
CREATE TABLE high PARTITION OF p FOR VALUES FROM (10) TO (20) => ok
INSERT INTO p VALUES (1), (11) => ok 2
CREATE TABLE c (n bigint) PARTITION BY LIST (n) => ok
CREATE TABLE c1 PARTITION OF c DEFAULT => ok
INSERT INTO c VALUES (1), (12), (99), (NULL) => ok 4
ALTER TABLE c ADD CONSTRAINT k FOREIGN KEY (n) REFERENCES p NOT VALID => ok
ALTER TABLE p DETACH PARTITION low => error 23503
ALTER TABLE low DETACH PARTITION one => error 23503
ALTER TABLE p DETACH PARTITION high => ok
DELETE FROM c WHERE n = 1 => ok 1
ALTER TABLE p DETACH PARTITION low => ok
