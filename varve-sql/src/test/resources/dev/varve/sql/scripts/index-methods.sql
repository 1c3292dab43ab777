## Access methods and operator classes
CREATE TABLE events (id int PRIMARY KEY, at timestamptz, name text, host inet, tags text[], body jsonb) => ok
INSERT INTO events VALUES (1, '2024-01-01', 'a', '10.0.0.1', '{x,y}', '{"k": 1}'), (2, '2024-02-01', 'b', '10.1.0.1', '{}', '["k"]'), (3, NULL, NULL, NULL, NULL, NULL) => ok 3
CREATE INDEX by_time ON events USING brin (at) WITH (pages_per_range = 16, autosummarize = on) => ok
CREATE INDEX by_id ON events USING brin (id int4_minmax_multi_ops (values_per_range = 16)) => ok
CREATE INDEX by_name ON events USING hash (name) => ok
CREATE INDEX by_prefix ON events (name pg_catalog.text_pattern_ops DESC) => ok
CREATE INDEX by_host ON events USING gist (host inet_ops) => ok
CREATE INDEX by_trie ON events USING spgist (name) => ok
CREATE INDEX by_tags ON events USING gin (tags, body jsonb_path_ops) WHERE id > 0 => ok
SELECT pg_get_indexdef('by_host'::regclass), pg_get_indexdef('by_name'::regclass), pg_get_indexdef('by_prefix'::regclass) => CREATE INDEX by_host ON public.events USING gist (host inet_ops)|CREATE INDEX by_name ON public.events USING hash (name)|CREATE INDEX by_prefix ON public.events USING btree (name text_pattern_ops DESC)
SELECT c.relname, a.amname, o.opcname, o.opcdefault FROM pg_index i JOIN pg_class c ON c.oid = i.indexrelid JOIN pg_am a ON a.oid = c.relam JOIN pg_opclass o ON o.oid = ANY (i.indclass) WHERE i.indrelid = 'events'::regclass ORDER BY 1, 3 => by_host|gist|inet_ops|f; by_id|brin|int4_minmax_multi_ops|f; by_name|hash|text_ops|t; by_prefix|btree|text_pattern_ops|f; by_tags|gin|array_ops|t; by_tags|gin|jsonb_path_ops|f; by_time|brin|timestamptz_minmax_ops|t; by_trie|spgist|text_ops|t; events_pkey|btree|int4_ops|t
SELECT id FROM events WHERE at > '2024-01-15' => 2
SELECT id FROM events WHERE name = 'a' AND host << '10.0.0.0/16' => 1
SELECT id FROM events WHERE id > 0 AND tags @> '{}' ORDER BY id => 1; 2
SELECT id FROM events WHERE id > 0 AND tags <@ '{x}' AND body @> '"k"' => 2
SELECT id FROM events WHERE id > 0 AND tags && NULL => (no rows)
ALTER TABLE events ALTER tags TYPE varchar(5)[] => ok
SELECT id FROM events WHERE id > 0 AND tags @> '{y}' => 1
ALTER TABLE events ALTER tags TYPE text => error 42704
CREATE TABLE copied (LIKE events INCLUDING INDEXES) => ok
CREATE INDEX ON events USING gin (name) => error 42704
CREATE INDEX ON events USING gist (id) => error 42704
CREATE INDEX ON events USING gin (tags jsonb_ops) => error 42804
CREATE INDEX ON events USING gin (body other_ops) => error 42704
CREATE INDEX ON events (name jsonb_path_ops) => error 42704
CREATE INDEX ON events (name nowhere.text_ops) => error 3F000
CREATE INDEX ON events USING gin (tags DESC) => error 0A000
CREATE INDEX ON events USING gin (tags) INCLUDE (id) => error 0A000
CREATE INDEX ON events USING gin (tags) WITH (speed = 3) => error 22023
CREATE UNIQUE INDEX ON events USING gin (tags) => error 0A000
CREATE UNIQUE INDEX ON events USING hash (name) => error 0A000
CREATE INDEX ON events USING nothing (name) => error 42704
