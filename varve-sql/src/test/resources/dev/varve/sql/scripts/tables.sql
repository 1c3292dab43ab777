## several actions run in PostgreSQL's order
CREATE TABLE t (a int, b text DEFAULT '5' CONSTRAINT short CHECK (length(b) < 3)) WITH (fillfactor = 70, autovacuum_enabled = off) => ok
INSERT INTO t VALUES (1, '20'), (3, '40') => ok 2
ALTER TABLE ONLY t ADD PRIMARY KEY (id), ADD COLUMN id serial, ADD CONSTRAINT short CHECK (a < 99), DROP CONSTRAINT short => ok
ALTER TABLE t ALTER a TYPE text USING b || '!', ALTER b TYPE int USING a * 2, ALTER b SET DEFAULT 0, ALTER b DROP DEFAULT, DROP CONSTRAINT short => ok
INSERT INTO t (a) VALUES ('new') => ok 1
SELECT * FROM t ORDER BY id => 20!|2|1; 40!|6|2; new|0|3
ALTER TABLE t ALTER b TYPE date => error 42804
ALTER TABLE t ALTER b TYPE int USING b / 0 => error 22012
ALTER TABLE t ALTER id TYPE int USING 1 => error 23505
ALTER TABLE t ADD COLUMN IF NOT EXISTS a int, DROP COLUMN IF EXISTS z, DROP CONSTRAINT IF EXISTS z => ok
ALTER TABLE IF EXISTS nothing ADD a int => ok
ALTER TABLE t ADD u uuid NOT NULL DEFAULT gen_random_uuid(), ADD fixed int NOT NULL DEFAULT 3 => ok
SELECT count(DISTINCT u), sum(fixed) FROM t => 3|9
ALTER TABLE t ADD missing int NOT NULL => error 23502
ALTER TABLE t ALTER a SET STATISTICS 500, ALTER a SET STORAGE MAIN, CLUSTER ON t_pkey, SET (fillfactor = 90), RESET (fillfactor), REPLICA IDENTITY FULL => ok
ALTER TABLE t ALTER z SET STATISTICS 500 => error 42703
ALTER TABLE t CLUSTER ON nothing => error 42704
ALTER TABLE t DROP CONSTRAINT t_pkey => ok
INSERT INTO t (id) VALUES (1) => ok 1
## indexes and their constraints
CREATE TABLE t (a int, b int, c int UNIQUE PRIMARY KEY, UNIQUE (b) INCLUDE (a)) => ok
CREATE UNIQUE INDEX ON t (a) => ok
CREATE INDEX ON t (a, a, abs(b), (b + 1)) => ok
SELECT relname FROM pg_class WHERE relname LIKE 't\_%' ORDER BY 1 => t_a_a1_abs_expr_idx; t_a_idx; t_b_a_key; t_pkey
DROP INDEX t_b_a_key => error 2BP01
ALTER INDEX t_b_a_key RENAME TO one_b => ok
ALTER INDEX one_b SET (fillfactor = 80) => ok
ALTER TABLE t DROP CONSTRAINT one_b => ok
INSERT INTO t VALUES (1, 1, 1), (NULL, 1, 2) => ok 2
ALTER TABLE t DROP CONSTRAINT t_pkey, ADD CONSTRAINT main PRIMARY KEY USING INDEX t_a_idx => error 23502
UPDATE t SET a = c => ok 2
ALTER TABLE t DROP CONSTRAINT t_pkey, ADD CONSTRAINT main PRIMARY KEY USING INDEX t_a_idx => ok
INSERT INTO t VALUES (1, 0, 0) => @detail error 23505 t||main|Key (a)=(1) already exists.
CREATE UNIQUE INDEX later ON t (c) => ok
ALTER TABLE t ADD UNIQUE USING INDEX later DEFERRABLE => ok
UPDATE t SET c = 3 - c => ok 2
UPDATE t SET c = 1 => error 23505
CREATE UNIQUE INDEX partial ON t (b) WHERE a > 1 => ok
ALTER TABLE t ADD UNIQUE USING INDEX partial => error 42809
CREATE TABLE a_table_with_a_name_that_is_rather_long_indeed (and_a_column_whose_name_is_also_long int UNIQUE) => ok
SELECT relname FROM pg_class WHERE relname LIKE 'a\_table%key' => a_table_with_a_name_that_is_r_and_a_column_whose_name_is_al_key
## LIKE
CREATE TABLE source (id serial PRIMARY KEY, n int DEFAULT 4 CHECK (n > 0), twice int GENERATED ALWAYS AS (n * 2) STORED) => ok
CREATE UNIQUE INDEX ON source (abs(n)) WHERE n > 1 => ok
CREATE TABLE bare (first text, LIKE source, last text) => ok
INSERT INTO bare (id, n) VALUES (1, -1), (1, NULL) RETURNING * => NULL|1|-1|NULL|NULL; NULL|1|NULL|NULL|NULL
INSERT INTO bare DEFAULT VALUES => error 23502
COMMENT ON COLUMN source.n IS 'count' => ok
CREATE TABLE complete (first text, LIKE source INCLUDING ALL EXCLUDING CONSTRAINTS) => ok
SELECT col_description('complete'::regclass, 3), col_description('bare'::regclass, 3) => count|NULL
INSERT INTO complete (n) VALUES (DEFAULT), (-4) RETURNING * => NULL|1|4|8; NULL|2|-4|-8
INSERT INTO complete DEFAULT VALUES => @detail error 23505 complete||complete_abs_idx|Key (abs(n))=(4) already exists.
CREATE TABLE twice (id int, LIKE source) => error 42701
## tables without columns
CREATE TABLE t () => ok
INSERT INTO t DEFAULT VALUES => ok 1
ALTER TABLE t ADD a int DEFAULT 2 => ok
SELECT * FROM t => 2
ALTER TABLE t DROP a => ok
SELECT count(*) FROM t => 1
DELETE FROM t => ok 1
## generated columns
CREATE TABLE t (total numeric(6,1) GENERATED ALWAYS AS (price * n) STORED CHECK (total < 100), price numeric, n int, label text GENERATED ALWAYS AS (n::text || 'x')) => ok
INSERT INTO t (price, n) VALUES (1.25, 3), (NULL, 1) RETURNING * => 3.8|1.25|3|3x; NULL|NULL|1|1x
INSERT INTO t VALUES (DEFAULT, 50, 2) => error 23514
INSERT INTO t VALUES (1, 1, 1) => error 428C9
UPDATE t SET label = 'a' => error 428C9
CREATE UNIQUE INDEX ON t (total) => ok
UPDATE t SET n = n + 1, total = DEFAULT RETURNING total, label => 5.0|4x; NULL|2x
INSERT INTO t (price, n) VALUES (5, 1) ON CONFLICT (total) DO UPDATE SET n = excluded.total + 1 RETURNING * => 7.5|1.25|6|6x
ALTER TABLE t RENAME n TO amount => ok
ALTER TABLE t ADD half int GENERATED ALWAYS AS (amount / 2) VIRTUAL NOT NULL => ok
ALTER TABLE t ALTER total SET EXPRESSION AS (amount * 10) => ok
SELECT * FROM t ORDER BY total => 20.0|NULL|2|2x|1; 60.0|1.25|6|6x|3
ALTER TABLE t ALTER amount TYPE bigint => error 0A000
ALTER TABLE t ALTER total SET DEFAULT 1 => error 42601
ALTER TABLE t DROP amount => error 2BP01
ALTER TABLE t ALTER total DROP EXPRESSION => ok
ALTER TABLE t DROP amount CASCADE => ok
SELECT * FROM t ORDER BY total => 20.0|NULL; 60.0|1.25
CREATE TABLE bad (a int, b int GENERATED ALWAYS AS (c) STORED, c int GENERATED ALWAYS AS (a) STORED) => error 42P17
CREATE TABLE bad (a float GENERATED ALWAYS AS (random()) STORED) => error 42P17
CREATE TABLE bad (a timestamptz, b date GENERATED ALWAYS AS (a::date) STORED) => error 42P17
CREATE TABLE bad (a int, b int DEFAULT 1 GENERATED ALWAYS AS (a) STORED) => error 42601
## virtual columns
CREATE TABLE t (id int PRIMARY KEY, n int, next int GENERATED ALWAYS AS (n + 1) VIRTUAL CHECK (next < 50)) => ok
INSERT INTO t VALUES (1, 10), (2, NULL) => ok 2
SELECT next FROM t WHERE id = 1 => 11
SELECT sum(next), count(*) FROM t WHERE next > 5 OR next IS NULL => 11|2
UPDATE t SET n = next * 2 WHERE id = 1 RETURNING old.next, new.next => 11|23
INSERT INTO t VALUES (1, 0) ON CONFLICT (id) DO UPDATE SET n = t.next + excluded.next RETURNING next => 25
UPDATE t SET n = 49 => error 23514
ALTER TABLE t ADD wide text GENERATED ALWAYS AS (repeat('x', n)) VIRTUAL NOT NULL => error 23502
ALTER TABLE t ADD CHECK (next > 40) => error 23514
DELETE FROM t WHERE id = 1 RETURNING * => 1|24|25
CREATE INDEX ON t (next) => error 0A000
ALTER TABLE t ALTER next DROP EXPRESSION => error 0A000
## stored expressions mean the same in every session
SET TIME ZONE 'Asia/Tokyo' => ok
CREATE TABLE t (id int, at timestamptz DEFAULT '2030-01-01 09:00' CHECK (at >= '2030-01-01'), note text CHECK (note <> '2030-01-01')) => ok
CREATE UNIQUE INDEX ON t (id) WHERE at > '2030-01-01 08:00' AND note <> '2030-01-01 08:00' => ok
CREATE INDEX ON t ((at AT TIME ZONE 'UTC')) => ok
CREATE INDEX ON t (date_trunc('day', at)) => error 42P17
CREATE INDEX ON t ((at + interval '1 day')) => error 42P17
CREATE INDEX ON t ((at::text)) => error 42P17
b: INSERT INTO t (id, note) VALUES (1, 'a') RETURNING at => 2030-01-01 00:00:00+00
b: INSERT INTO t VALUES (2, '2029-12-31 15:00', 'a') => ok 1
b: INSERT INTO t VALUES (1, '2029-12-31 23:30', 'a') => error 23505
INSERT INTO t VALUES (3, '2029-12-31 23:00') => @detail error 23514 t||t_at_check|Failing row contains (3, 2029-12-31 23:00:00+09, null).
## a failed row does not raise a sequence, and USING reads a dropped column
CREATE TABLE t (id serial CHECK (id < 10), a int, b int) => ok
INSERT INTO t VALUES (50, 1, 2) => error 23514
INSERT INTO t (a, b) VALUES (1, 2) RETURNING id => 1
ALTER TABLE t DROP b, ALTER a TYPE text USING a + b => ok
SELECT * FROM t => 1|3
ALTER TABLE t DROP id, DROP a => ok
SELECT count(*) FROM (SELECT * FROM t) none => 1
## the catalog describes sequences, constraints and indexes
CREATE SEQUENCE s AS integer START 3 INCREMENT 2 CYCLE => ok
CREATE TABLE t (id int GENERATED ALWAYS AS IDENTITY (START 4) PRIMARY KEY DEFERRABLE, a int CHECK (a > 0) NOT ENFORCED, b int GENERATED ALWAYS AS (a) STORED) => ok
CREATE UNIQUE INDEX i ON t (abs(a), b NULLS FIRST) INCLUDE (id) NULLS NOT DISTINCT WHERE a > 1 => ok
SELECT nextval('s') => 3
SELECT sequencename, data_type, start_value, max_value, increment_by, cycle, last_value FROM pg_sequences ORDER BY 1 => s|integer|3|2147483647|2|t|3; t_id_seq|integer|4|2147483647|1|f|NULL
SELECT sequence_name, data_type, numeric_precision, start_value, increment, cycle_option FROM information_schema.sequences => s|integer|32|3|2|YES
SELECT column_name, is_identity, identity_generation, identity_start, is_generated FROM information_schema.columns WHERE table_name = 't' ORDER BY ordinal_position => id|YES|ALWAYS|4|NEVER; a|NO|NULL|NULL|NEVER; b|NO|NULL|NULL|ALWAYS
SELECT attidentity, attgenerated, atthasdef FROM pg_attribute WHERE attrelid = 't'::regclass AND attnum > 0 ORDER BY attnum => a|''|f; ''|''|f; ''|s|t
SELECT conname, contype, conkey, condeferrable, convalidated, conenforced FROM pg_constraint WHERE conrelid = 't'::regclass ORDER BY 1 => t_a_check|c|{2}|f|f|f; t_id_not_null|n|{1}|f|t|t; t_pkey|p|{1}|t|t|t
SELECT constraint_name, constraint_type, is_deferrable, enforced FROM information_schema.table_constraints WHERE table_name = 't' ORDER BY 1 => t_a_check|CHECK|NO|NO; t_id_not_null|CHECK|NO|YES; t_pkey|PRIMARY KEY|YES|YES
SELECT indnatts, indnkeyatts, indkey, indoption, indisprimary, indimmediate, indnullsnotdistinct FROM pg_index WHERE indrelid = 't'::regclass ORDER BY 1 => 1|1|1|0|t|f|f; 3|2|0 3 1|0 2|f|t|t
SELECT pg_get_indexdef('i'::regclass) => CREATE UNIQUE INDEX i ON public.t USING btree (abs(a), b NULLS FIRST) INCLUDE (id) NULLS NOT DISTINCT WHERE (a > 1)
ALTER SEQUENCE s OWNED BY t.a => ok
SELECT objid::regclass::text, refobjsubid, deptype FROM pg_depend d JOIN pg_sequence s ON s.seqrelid = d.objid WHERE refobjid = 't'::regclass AND classid = 'pg_class'::regclass ORDER BY 1 => s|2|a; t_id_seq|1|i
## inserting parts of columns
CREATE TYPE pair AS (n int, words text[]) => ok
CREATE TABLE t (id int DEFAULT 7, a int[] DEFAULT '{9}', p pair, ps pair[]) => ok
INSERT INTO t (id, a[1], a[3]) VALUES (DEFAULT, 1, '3'), (2, NULL, 4) RETURNING * => 7|{1,NULL,3}|NULL|NULL; 2|{NULL,NULL,4}|NULL|NULL
INSERT INTO t (p.words[2], p.n, ps[1].n) SELECT 'w' || g, g, -g FROM generate_series(1, 2) g RETURNING * => 7|{9}|(1,[2:2]={w1})|{"(-1,)"}; 7|{9}|(2,[2:2]={w2})|{"(-2,)"}
INSERT INTO t (a[1]) VALUES (DEFAULT) => error 0A000
INSERT INTO t (a, a[1]) VALUES ('{1}', 2) => error 42701
INSERT INTO t (a[1], a[2]) VALUES (1) => error 42601
INSERT INTO t (p.nothing) VALUES (1) => error 42703
INSERT INTO t (id[1]) VALUES (1) => error 42804

## dropped columns count toward the limit
DO $$BEGIN EXECUTE format('CREATE TABLE t (%s)', (SELECT string_agg('c' || n || ' int', ',') FROM generate_series(1, 1599) n)); END$$ => ok
ALTER TABLE t DROP c1, ADD last int => ok
ALTER TABLE t DROP c2, ADD beyond int => error 54011
CREATE TABLE copy (LIKE t INCLUDING ALL) => ok
ALTER TABLE copy ADD beyond int => ok
