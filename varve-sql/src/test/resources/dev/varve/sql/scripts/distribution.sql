## Slots are stored, so they never change
SELECT varve_slot(1), varve_slot(1::bigint), varve_slot('robot-7'), varve_slot(NULL::int) => @varve 535|535|8632|NULL
SELECT varve_slot(date '2026-01-02'), varve_slot(timestamp '2026-01-02 03:04:05.678'), varve_slot('\x01'::bytea), varve_slot('00112233-4455-6677-8899-aabbccddeeff'::uuid) => @varve 11965|8418|2442|8450
SELECT count(DISTINCT varve_slot(n) / 1024) FROM generate_series(1, 200) n => @varve 16
SELECT varve_slot(1.5::float8) => @varve error 42804

## Definition
CREATE TABLE kinds (name text PRIMARY KEY) DISTRIBUTE BY REPLICATION => @varve ok
CREATE TABLE robots (note text, id int PRIMARY KEY, kind text REFERENCES kinds) DISTRIBUTE BY (id) => @varve ok
CREATE TABLE jobs (robot bigint REFERENCES robots ON DELETE CASCADE, n int, UNIQUE (n, robot)) DISTRIBUTE BY HASH (robot) => @varve ok
# Not under COLUMNS, SEGMENTS, DISTRIBUTED: the options name the engine or the layout.
SELECT relname, reloptions FROM pg_class WHERE relname IN ('kinds', 'robots') ORDER BY 1 => @varve kinds|{replicated=true}; robots|{distribute_by=id}
# Not under COLUMNS, SEGMENTS, DISTRIBUTED: a column table or contiguous table has no slot index.
SELECT indexdef FROM pg_indexes WHERE indexname = 'robots_slot_idx' => @varve CREATE INDEX robots_slot_idx ON public.robots USING btree (varve_slot(id))
INSERT INTO jobs VALUES (NULL, 1) => @varve error 23502
ALTER TABLE robots DROP COLUMN note => @varve ok
ALTER TABLE robots RENAME id TO serial => @varve ok
ALTER TABLE robots ALTER serial TYPE bigint => @varve ok
# Not under COLUMNS, SEGMENTS, DISTRIBUTED: the options name the engine or the layout.
SELECT reloptions FROM pg_class WHERE relname = 'robots' => @varve {distribute_by=serial}
CREATE TABLE copied DISTRIBUTE BY (n) AS SELECT generate_series(1, 3) AS n => @varve ok 3

## Rules
CREATE TABLE plain (id int PRIMARY KEY) => @varve ok
CREATE TABLE d (id int PRIMARY KEY, v int) DISTRIBUTE BY (id) => @varve ok
CREATE TABLE t (a int PRIMARY KEY, b int) DISTRIBUTE BY (b) => @varve error 0A000
CREATE TABLE t (a float8) DISTRIBUTE BY (a) => @varve error 0A000
CREATE TABLE t (a int) DISTRIBUTE BY (b) => @varve error 42703
CREATE TABLE t (a int) DISTRIBUTE BY REPLICATION => @varve error 0A000
CREATE TEMP TABLE t (a int) DISTRIBUTE BY (a) => @varve error 0A000
CREATE TABLE t (a int REFERENCES plain) DISTRIBUTE BY (a) => @varve error 0A000
CREATE TABLE t (a int, b int REFERENCES d) DISTRIBUTE BY (a) => @varve error 0A000
CREATE TABLE t (a int REFERENCES d) => @varve error 0A000
CREATE UNIQUE INDEX ON d (v) => @varve error 0A000
ALTER TABLE d DROP COLUMN id => @varve error 0A000
ALTER TABLE d ALTER id TYPE text => @varve error 0A000
ALTER TABLE plain DISTRIBUTE BY (id) => @varve ok
ALTER TABLE plain SET (replicated = false) => @varve error 0A000
CREATE MATERIALIZED VIEW m DISTRIBUTE BY (id) AS SELECT id FROM d => @varve error 0A000
CREATE TABLE tree (id int PRIMARY KEY, up int REFERENCES tree) DISTRIBUTE BY REPLICATION => @varve ok
CREATE TABLE child (a int REFERENCES d, b int REFERENCES tree) DISTRIBUTE BY (a) => @varve ok
ALTER TABLE d DISTRIBUTE BY NONE => @varve error 0A000
ALTER TABLE tree DISTRIBUTE BY NONE => @varve error 0A000
DROP TABLE child => @varve ok
ALTER TABLE tree DISTRIBUTE BY NONE => @varve ok
