## unaccent
CREATE EXTENSION unaccent => ok
SELECT unaccent('Hôtel Ærø straße ёлка Łódź ½ “q” ά 日本 😀'), unaccent(''), unaccent(NULL), unaccent(U&'e\0301') => Hotel AEro strasse елка Lodz  1/2 "q" α 日本 😀|''|NULL|e
SELECT md5(string_agg(unaccent(chr(i)), '|' ORDER BY i)) FROM generate_series(1, 9000) i => fc7e081483aba4bb4c13fab946b717d2
SELECT unaccent('unaccent', 'é'), public.unaccent('public.unaccent'::regdictionary, 'ñ'), ts_lexize('unaccent', 'é'), ts_lexize('unaccent', 'e') => e|n|{e}|NULL
SELECT unaccent('none', 'é') => error 42704
CREATE FUNCTION plain(text) RETURNS text LANGUAGE sql IMMUTABLE RETURN public.unaccent('public.unaccent', $1) => ok
CREATE TABLE t (name text) => ok
CREATE INDEX ON t (plain(name)) => ok
INSERT INTO t VALUES ('José'), ('Jose'), ('Joe') => ok 3
SELECT count(*) FROM t WHERE plain(name) = 'Jose' => 2

## Password hashes
CREATE EXTENSION pgcrypto => ok
SELECT crypt('secret', '$2a$05$abcdefghijklmnopqrstuv'), crypt('', '$2a$04$......................') => $2a$05$abcdefghijklmnopqrstuuOQiyCxlgf/oeuTqixKmWdcYUh4Hjl0a|$2a$04$......................w74bL5gU7LSJClZClCa.Pkz14aTv/XO
SELECT crypt('secret', '$1$saltsalt'), crypt('', '$1$'), crypt('pässword', '$1$longerthaneight$x') => $1$saltsalt$9xy1btjgzLYfb7hivXtC//|$1$$qRPK7m23GJusamGpoGLby/|$1$longerth$DGYn3snIvGXNSOCPRKmyE0
SELECT crypt('secret', '$5$salt'), crypt('secret', '$5$rounds=1200$abcdefghijklmnopqrs') => $5$salt$kpa26zwgX83BPSR8d7w93OIXbFt/d3UOTZaAu5vsTM6|$5$rounds=1200$abcdefghijklmnop$dz2PNGmZU/2R6A6Q25ThUnaBk2m67V4ER/t8J3V.GC7
SELECT crypt('secret', '$6$salt$ignored'), crypt('', '$6$rounds=10$s') => $6$salt$egUxKNxDs8kPfh8iPMNcosMhb2eWah6d3R44JDm5Rj/j/XWR5E33QPd0YmHXoDHOIDR6kL5D3JcQcz0O8FHE00|$6$rounds=1000$s$u6h1nDplZjxDo4zJTtL/gDw7SGioQGm.0uRtQXjSgB6lTpGGOfGi4A6UMV.7Q7d2K2ppsidkHUrit0FKUiAv71
SELECT md5(string_agg(crypt(repeat('aé', n / 3) || repeat('z', n % 3), salt), '' ORDER BY n, salt)) FROM generate_series(0, 140, 7) n, unnest(ARRAY['$2a$04$0123456789abcdefghijkl', '$1$ab', '$5$rounds=1000$ab', '$6$rounds=1000$ab']) salt => 6e2807a08a56b902d1ad6669f777c363
SELECT a, length(h), crypt('pw', h) = h, crypt('other', h) = h FROM unnest(ARRAY['bf', 'MD5', 'sha256crypt', 'sha512crypt']) a, LATERAL (SELECT crypt('pw', gen_salt(a)) h OFFSET 0) x ORDER BY 1 => MD5|34|t|f; bf|60|t|f; sha256crypt|75|t|f; sha512crypt|118|t|f
SELECT left(gen_salt('bf'), 7), left(gen_salt('bf', 12), 7), left(gen_salt('sha512crypt', 7000), 15), gen_salt('bf') = gen_salt('bf') => $2a$06$|$2a$12$|$6$rounds=7000$|f
SELECT crypt(NULL, '$1$a'), crypt('a', NULL), gen_salt(NULL) => NULL|NULL|NULL
SELECT gen_salt('bf', 3) => error 22023
SELECT gen_salt('bf', 32) => error 22023
SELECT gen_salt('none') => error 22023
SELECT crypt('a', '') => error 22023
SELECT crypt('a', '$2a$06$short') => error 22023
SELECT crypt('a', '$2a$99$abcdefghijklmnopqrstuv') => error 22023
SELECT gen_salt('des') => @varve error 0A000
SELECT crypt('a', 'ab') => @varve error 0A000
SELECT substr(crypt('secret', '$2b$05$abcdefghijklmnopqrstuv'), 4) = substr(crypt('secret', '$2a$05$abcdefghijklmnopqrstuv'), 4) => @varve t
SET statement_timeout = 50 => ok
SELECT crypt('a', gen_salt('bf', 31)) => error 57014

## btree_gin and btree_gist
CREATE TYPE mood AS ENUM ('sad', 'glad') => ok
CREATE TABLE t (id int, tenant bigint, name varchar(9), price numeric, m mood, tags text[], words tsvector, span int4range) => ok
CREATE INDEX ON t USING gin (tenant, tags) => error 42704
CREATE INDEX ON t USING gist (tenant, span) => error 42704
CREATE EXTENSION btree_gin => ok
CREATE EXTENSION btree_gist => ok
CREATE INDEX a ON t USING gin (tenant, tags, name, price, m) => ok
CREATE INDEX b ON t USING gist (id gist_int4_ops, span) => ok
CREATE INDEX c ON t USING gist (name, words) => ok
CREATE INDEX ON t USING gist (name gist_int4_ops) => error 42804
INSERT INTO t SELECT i, i % 10, 'n' || i % 7, i % 5, (enum_range(NULL::mood))[i % 3], ARRAY['t' || i % 4], ('w' || i % 3)::tsvector, int4range(i, i + 3) FROM generate_series(1, 300) i => ok 300
SELECT count(*) FROM t WHERE tenant = 3 AND tags @> '{t1}' => 15
SELECT count(*) FROM t WHERE price = 2.00 AND m = 'glad' => 20
SELECT count(*) FROM t WHERE tenant = 3.0 AND price = 3 => 30
SELECT count(*) FROM t WHERE name = 'n2' AND words @@ 'w1' => 14
SELECT count(*) FROM t WHERE id < 20 AND span @> 10 => 3
UPDATE t SET tenant = 11 WHERE tenant = 3 => ok 30
SELECT count(*) FILTER (WHERE tenant = 11), (SELECT count(*) FROM t WHERE tenant = 3) FROM t => 30|0
SELECT pg_get_indexdef('a'::regclass), pg_get_indexdef('c'::regclass) => CREATE INDEX a ON public.t USING gin (tenant, tags, name, price, m)|CREATE INDEX c ON public.t USING gist (name, words)
DROP EXTENSION btree_gist => error 2BP01
DROP EXTENSION btree_gist CASCADE => ok
SELECT indexname FROM pg_indexes WHERE tablename = 't' => a
## bloom
CREATE TABLE t (id int, a int, b text) => ok
CREATE INDEX i ON t USING bloom (a, b) => error 42704
CREATE EXTENSION bloom => ok
CREATE INDEX i ON t USING bloom (a, b) WITH (length = 96, col2 = 4) TABLESPACE "pg_default" => ok
CREATE INDEX ON t USING bloom (a) WITH (col33 = 4) => error 22023
CREATE UNIQUE INDEX ON t USING bloom (id) => error 0A000
INSERT INTO t SELECT i, i % 10, i % 7 FROM generate_series(1, 300) i => ok 300
SELECT count(*), (SELECT count(*) FROM t WHERE a = 1 AND b = '3'), pg_get_indexdef('i'::regclass) FROM t WHERE b = '3' => 43|4|CREATE INDEX i ON public.t USING bloom (a, b) WITH (length='96', col2='4')
DROP EXTENSION bloom => error 2BP01
