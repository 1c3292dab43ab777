# What the catalog remembers, row types of system tables, and monitoring.

## Collations
CREATE TABLE t (a text COLLATE "C" PRIMARY KEY, b varchar(5) COLLATE "POSIX", c text, d text[] COLLATE "C") => ok
CREATE VIEW shown AS SELECT attrelid::regclass::text AS relation, attname::text, collname::text FROM pg_attribute JOIN pg_collation c ON c.oid = attcollation => ok
ALTER TABLE t ADD e text COLLATE "C" => ok
SELECT attname, collname FROM shown WHERE relation = 't' ORDER BY 1 => a|C; b|POSIX; c|default; d|C; e|C
SELECT indcollation FROM pg_index WHERE indrelid = 't'::regclass => 950
ALTER TABLE t ALTER b TYPE text, ALTER c TYPE text COLLATE "C", DROP d => ok
ALTER TABLE t RENAME e TO f => ok
CREATE TABLE u (LIKE t) => ok
SELECT attname, collname FROM shown WHERE relation = 'u' ORDER BY 1 => a|C; b|default; c|C; f|C
SELECT column_name, collation_name FROM information_schema.columns WHERE table_name = 't' ORDER BY 1 => a|C; b|NULL; c|C; f|C

## Collations of partitions
CREATE TABLE p (a int, b text COLLATE "C") PARTITION BY LIST (a) => ok
CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1) WITH (fillfactor = 50) => ok
SELECT attcollation, 'fillfactor=50' = ANY (reloptions) FROM pg_attribute JOIN pg_class c ON c.oid = attrelid WHERE relname = 'p1' AND attname = 'b' => 950|t

## Options
CREATE TABLE t (a int, b int[], CONSTRAINT k UNIQUE (a) WITH (fillfactor = 60)) WITH (fillfactor = 80, autovacuum_enabled = false) => ok
CREATE INDEX i ON t (a) WITH (fillfactor = 70, deduplicate_items = off) => ok
CREATE INDEX g ON t USING gin (b) WITH (fastupdate = off) => ok
SELECT relname, reloptions FROM pg_class WHERE relname IN ('t', 'i', 'g', 'k') ORDER BY 1 => g|{fastupdate=off}; i|{fillfactor=70,deduplicate_items=off}; k|{fillfactor=60}; t|{fillfactor=80,autovacuum_enabled=false}
SELECT pg_get_indexdef('i'::regclass) => CREATE INDEX i ON public.t USING btree (a) WITH (fillfactor='70', deduplicate_items=off)
ALTER INDEX i SET (fillfactor = 50) => ok
ALTER INDEX g RESET (fastupdate) => ok
ALTER TABLE t RESET (fillfactor) => ok
ALTER TABLE t SET (parallel_workers = 2) => ok
TRUNCATE t => ok
REINDEX TABLE t => ok
ALTER TABLE t ALTER a TYPE bigint => ok
SELECT relname, reloptions FROM pg_class WHERE relname IN ('t', 'i', 'g') ORDER BY 1 => g|NULL; i|{deduplicate_items=off,fillfactor=50}; t|{autovacuum_enabled=false,parallel_workers=2}

## Row types
SELECT count(*) FROM pg_class c WHERE relkind IN ('r', 'v') AND NOT EXISTS (SELECT FROM pg_type t WHERE t.oid = c.reltype AND t.typrelid = c.oid) => 0
SELECT count(*) = count(DISTINCT oid) FROM pg_type => t
SELECT typtype, typcategory, typrelid::regclass, typarray::regtype FROM pg_type WHERE typname = 'pg_class' => c|C|pg_class|pg_class[]
SELECT 'pg_class'::regtype, 'information_schema.tables[]'::regtype => pg_class|information_schema.tables[]

## Settings
UPDATE pg_settings SET setting = 0 WHERE name = 'extra_float_digits' => 0
  differs (does not return the new values) => ok
SHOW extra_float_digits => 0
BEGIN => ok
UPDATE pg_catalog.pg_settings s SET setting = s.setting::int + 2 WHERE name = 'extra_float_digits' => 2
  differs (does not return the new values) => ok
SHOW extra_float_digits => 2
ROLLBACK => ok
SHOW extra_float_digits => 0
UPDATE pg_settings SET setting = 'many' WHERE name = 'extra_float_digits' => error 22023
UPDATE pg_settings SET unit = 'x' => @varve error 0A000

## Monitoring
CREATE TABLE t (a int PRIMARY KEY) => ok
SELECT count(*) FROM pg_stat_bgwriter, pg_stat_archiver => 1
SELECT sum(confl_lock) FROM pg_stat_database_conflicts => 0
SELECT pg_wal_lsn_diff(pg_current_wal_lsn(), '0/0') > 0, pg_wal_lsn_diff('1/A', pg_lsn('0/10')), pg_last_wal_replay_lsn() => t|4294967290|NULL
SELECT count(*) FROM pg_settings WHERE short_desc IS NULL AND name = 'work_mem' => 0
## classes, collations and owners
CREATE TABLE t (id int, r int4range, m int4multirange, c cidr) => ok
CREATE INDEX a ON t USING gist (r range_ops, r, m) => ok
CREATE INDEX b ON t (c cidr_ops, c) => ok
SELECT opcname, opcdefault FROM pg_index, unnest(indclass) WITH ORDINALITY u (class, n), pg_opclass o WHERE indexrelid IN ('a'::regclass, 'b'::regclass) AND o.oid = class ORDER BY indexrelid, n => range_ops|t; range_ops|t; multirange_ops|t; cidr_ops|f; inet_ops|t
CREATE DOMAIN code AS text COLLATE "C" NOT NULL => ok
SELECT typcollation::regcollation FROM pg_type WHERE typname = 'code' => "C"
CREATE DOMAIN subcode AS code => ok
CREATE TABLE coded (id int, a code, b subcode) => ok
SELECT attcollation, typcollation FROM pg_attribute JOIN pg_type t ON t.oid = atttypid WHERE attrelid = 'coded'::regclass AND attnum > 1 => 950|950; 950|950
CREATE COLLATION names (provider = icu, locale = 'de-u-co-phonebk') => ok
SELECT array_agg(n ORDER BY n COLLATE names) FROM unnest('{Muff,Müller,Mueller,Mud,Muster,Öl,Od,Of,öl}'::text[]) n => {Mud,Mueller,Müller,Muff,Muster,Od,öl,Öl,Of}
CREATE ROLE next_owner => ok
ALTER TABLE t OWNER TO next_owner, ADD n int => ok
SELECT relowner::regrole FROM pg_class WHERE relname IN ('t', 'a') => next_owner; next_owner
ALTER TABLE t DROP n, OWNER TO CURRENT_USER => ok
DROP ROLE next_owner => ok
