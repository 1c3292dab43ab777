## names follow the search path
CREATE SCHEMA shop => ok
CREATE SCHEMA shop => error 42P06
CREATE SCHEMA IF NOT EXISTS shop => ok
CREATE SCHEMA pg_mine => error 42939
CREATE TABLE item (origin text DEFAULT 'public') => ok
CREATE TABLE shop.item (origin text DEFAULT 'shop') => ok
CREATE TABLE nowhere.item (n int) => error 3F000
INSERT INTO item DEFAULT VALUES => ok 1
INSERT INTO shop.item DEFAULT VALUES => ok 1
SELECT origin FROM item => public
SHOW search_path => "$user", public
SET search_path = missing, shop, public => ok
SELECT origin FROM item => shop
SELECT current_schema(), current_schemas(false), current_schemas(true) => shop|{shop,public}|{pg_catalog,shop,public}
SELECT item.origin FROM public.item => public
b: SELECT origin FROM item => public
SELECT * FROM nowhere.item => error 42P01
SELECT * FROM elsewhere.shop.item => error 0A000
CREATE TABLE price (n int PRIMARY KEY) => ok
SELECT schemaname FROM pg_tables WHERE tablename = 'price' => shop
SELECT table_schema FROM information_schema.columns WHERE table_name = 'item' ORDER BY 1 => public; shop
SELECT n.nspname, pg_table_is_visible(c.oid) FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE relname = 'item' ORDER BY 1 => public|f; shop|t
SET search_path = '' => ok
SELECT current_schema() => NULL
SELECT origin FROM item => error 42P01
CREATE TABLE lost (n int) => error 3F000
BEGIN => ok
SET LOCAL search_path = shop => ok
SELECT origin FROM item => shop
COMMIT => ok
SELECT origin FROM item => error 42P01

## each schema has its own index names
CREATE SCHEMA "Two Words" => ok
CREATE TABLE t (n int PRIMARY KEY) => ok
CREATE TABLE "Two Words".t (n int PRIMARY KEY REFERENCES public.t) => ok
CREATE INDEX by_n ON t (n) => ok
CREATE INDEX by_n ON "Two Words".t (n) => ok
SELECT indexdef FROM pg_indexes WHERE tablename = 't' ORDER BY schemaname, indexname => CREATE INDEX by_n ON "Two Words".t USING btree (n); CREATE UNIQUE INDEX t_pkey ON "Two Words".t USING btree (n); CREATE INDEX by_n ON public.t USING btree (n); CREATE UNIQUE INDEX t_pkey ON public.t USING btree (n)
DROP INDEX "Two Words".by_n => ok
DROP INDEX "Two Words".by_n => error 42704
DROP INDEX t => error 42809
INSERT INTO "Two Words".t VALUES (1) => error 23503
CREATE TABLE "a.b" (n int) => ok
SELECT * FROM "a.b" => (no rows)

## moving and renaming
CREATE SCHEMA old => ok
CREATE TABLE t (n int PRIMARY KEY) => ok
INSERT INTO t VALUES (1) => ok 1
CREATE VIEW v AS SELECT n FROM t => ok
ALTER TABLE t SET SCHEMA old => ok
ALTER TABLE IF EXISTS t SET SCHEMA old => ok
ALTER VIEW v SET SCHEMA nowhere => error 3F000
SELECT * FROM t => error 42P01
ALTER SCHEMA old RENAME TO new => ok
ALTER SCHEMA old RENAME TO newer => error 3F000
ALTER SCHEMA new RENAME TO public => error 42P06
SELECT * FROM new.t, v => 1|1
CREATE TABLE t_pkey (n int) => ok
ALTER TABLE new.t SET SCHEMA public => error 42P07
ALTER TABLE v SET SCHEMA new => ok
ALTER TABLE new.v OWNER TO CURRENT_USER => ok
SELECT * FROM new.v => 1

## dropping
CREATE SCHEMA a CREATE VIEW v AS SELECT n FROM t CREATE TABLE t (n int PRIMARY KEY) CREATE INDEX ON t (n) => ok
CREATE SCHEMA b CREATE TABLE a.u (n int) => error 42P15
CREATE TABLE child (n int REFERENCES a.t) => ok
CREATE VIEW outside AS SELECT * FROM a.v => ok
DROP SCHEMA a => error 2BP01
DROP SCHEMA a, missing CASCADE => error 3F000
DROP TABLE missing.t => error 3F000
DROP TABLE IF EXISTS missing.t => ok
DROP SCHEMA IF EXISTS a, missing CASCADE => ok
SELECT * FROM outside => error 42P01
INSERT INTO child VALUES (7) => ok 1
DROP SCHEMA pg_catalog => error 2BP01
DROP SCHEMA public CASCADE => ok
CREATE TABLE t (n int) => error 3F000
CREATE SCHEMA public => ok
CREATE TABLE t (n int) => ok
SELECT nspname FROM pg_namespace WHERE nspname NOT LIKE 'pg%' ORDER BY 1 => information_schema; public

## unrelated changes do not wait
CREATE TABLE one (n int) => ok
CREATE TABLE two (n int) => ok
BEGIN => ok
CREATE TABLE mine (n int PRIMARY KEY) => ok
ALTER TABLE one ADD COLUMN a int => ok
INSERT INTO mine VALUES (1) => ok 1
b: BEGIN => ok
b: CREATE TABLE yours (n int PRIMARY KEY) => ok
b: ALTER TABLE two ADD COLUMN b int => ok
b: INSERT INTO yours VALUES (2) => ok 1
b: COMMIT => ok
SELECT * FROM mine, yours => 1|2
SAVEPOINT s => ok
DROP TABLE yours => ok
b: CREATE TABLE third (n int) => ok
ROLLBACK TO s => ok
COMMIT => ok
SELECT table_name, column_name FROM information_schema.columns WHERE table_schema = 'public' ORDER BY 1, 2 => mine|n; one|a; one|n; third|n; two|b; two|n; yours|n

## a snapshot does not lose another's change
BEGIN ISOLATION LEVEL REPEATABLE READ => ok
CREATE TABLE mine (n int) => ok
# From here not under DISTRIBUTED: distributing a table makes other schema changes wait.
b: CREATE TABLE yours (n int) => ok
CREATE TABLE more (n int) => ok
COMMIT => ok
SELECT tablename FROM pg_tables WHERE schemaname = 'public' ORDER BY 1 => mine; more; yours

## related changes wait
CREATE TABLE t (a int, b int) => ok
BEGIN => ok
CREATE VIEW v AS SELECT b FROM t => ok
b: ALTER TABLE t DROP COLUMN b => @blocks
COMMIT => ok
b: ... => error 2BP01
BEGIN => ok
ALTER TABLE t ADD COLUMN c int => ok
b: ALTER TABLE t ADD COLUMN d int => @blocks
COMMIT => ok
b: ... => ok
SELECT * FROM t => @types a int4, b int4, c int4, d int4
CREATE SCHEMA s => ok
BEGIN => ok
CREATE TABLE s.t (n int) => ok
b: DROP SCHEMA s => @blocks
COMMIT => ok
b: ... => error 2BP01
BEGIN => ok
CREATE TABLE same (n int) => ok
b: CREATE TABLE same (s text) => @blocks
ROLLBACK => ok
b: ... => ok
BEGIN => ok
DROP TABLE same => ok
b: CREATE VIEW late AS SELECT * FROM same => @blocks
COMMIT => ok
b: ... => error 42P01

## columns and functions with a schema
CREATE SCHEMA a => ok
CREATE SCHEMA b => ok
CREATE TABLE a.t (n int) => ok
CREATE TABLE b.t (n int) => ok
INSERT INTO a.t VALUES (1) => ok 1
INSERT INTO b.t VALUES (2) => ok 1
SELECT a.t.n, b.t.n, b.t.* FROM a.t, b.t => 1|2|2
SELECT b.t.n FROM a.t => error 42P01
SELECT a.t.n FROM a.t AS t => error 42P01
SELECT a.t.m FROM a.t => error 42703
SELECT 1 FROM a.t, a.t => error 42712
SELECT (SELECT a.t.n + b.t.n FROM b.t) FROM a.t => 3
UPDATE a.t SET n = b.t.n + a.t.n FROM b.t RETURNING a.t.n => 3
SET search_path = a => ok
CREATE VIEW b.v AS SELECT a.t.n AS x, b.t.n AS y FROM t, b.t => ok
ALTER SCHEMA a RENAME TO c => ok
SELECT * FROM b.v => 3|2
SELECT pg_catalog.upper('x'), 1::pg_catalog.int8 => X|1
SELECT b.upper('x') => error 42883
SELECT 1::b.int8 => error 42704
SELECT 1::nowhere.int8 => error 3F000
SELECT varve.b.t.n FROM varve.b.t => @varve 2

## names in defaults and checks
CREATE SCHEMA app => ok
SET search_path = app => ok
CREATE SEQUENCE counter => ok
CREATE TYPE size AS ENUM ('s', 'l') => ok
CREATE TABLE public.t (code text DEFAULT 'c' || nextval('counter'), n bigint DEFAULT nextval('counter'), label text CHECK (label::size > 's')) => ok
CREATE VIEW public.next AS SELECT nextval('counter') => ok
RESET search_path => ok
CREATE SEQUENCE counter START 100 => ok
INSERT INTO t (label) VALUES ('l') RETURNING code, n => c1|2
ALTER SEQUENCE app.counter RENAME TO tally => ok
ALTER TYPE app.size RENAME TO fit => ok
ALTER SCHEMA app RENAME TO shop => ok
ALTER TYPE shop.fit SET SCHEMA public => ok
INSERT INTO t (label) VALUES ('l') RETURNING code, n => c3|4
INSERT INTO t (label) VALUES ('s') => error 23514
SELECT * FROM next => 7
SELECT column_default FROM information_schema.columns WHERE table_name = 't' AND column_name = 'n' => nextval('shop.tally'::regclass)
DROP SEQUENCE shop.tally => error 2BP01
DROP TYPE fit => error 2BP01
DROP SEQUENCE shop.tally CASCADE => ok
DROP TYPE fit CASCADE => ok
INSERT INTO t (label) VALUES ('other') RETURNING * => NULL|NULL|other
SELECT * FROM next => error 42P01

## object identifiers
CREATE SCHEMA s => ok
CREATE TABLE s."Mixed" (n int PRIMARY KEY) => ok
CREATE TYPE s.mood AS ENUM ('ok') => ok
SELECT 's."Mixed"'::regclass, 's."Mixed_pkey"'::regclass, 'pg_class'::regclass::oid, 0::regclass, 7::regclass => s."Mixed"|s."Mixed_pkey"|1259|-|7
SELECT 's.Mixed'::regclass => error 42P01
SELECT to_regclass('nothing'), to_regclass('s."Mixed"'), to_regtype('nothing'), to_regnamespace('s'), to_regnamespace('z'), to_regproc('nothing'), to_regrole('nobody') => NULL|s."Mixed"|NULL|s|NULL|NULL|NULL
SELECT relname FROM pg_class WHERE oid = 's."Mixed"'::regclass => Mixed
SELECT oid::regclass, relnamespace::regnamespace, reltype::regtype FROM pg_class WHERE relname = 'Mixed' => s."Mixed"|s|s."Mixed"
SELECT 'int4'::regtype, 'varchar(3)[]'::regtype, 's.mood[]'::regtype, 23::regtype::text, 'integer'::regtype::int, 'now'::regproc => integer|character varying[]|s.mood[]|integer|23|now
SELECT pg_typeof(1), pg_typeof('ok'::s.mood), pg_typeof(NULL), format_type('s.mood'::regtype, NULL), pg_typeof(1) = 'integer'::regtype => integer|s.mood|unknown|s.mood|t
SELECT typinput = 'pg_catalog.array_in'::regproc, typinput FROM pg_type WHERE typname = '_int4' => t|array_in
SELECT 'z'::regnamespace => error 3F000
SELECT 'z'::regtype => error 42704
SELECT 'z'::regclass => @types error 42P01
CREATE TABLE watched (r regclass PRIMARY KEY) => ok
INSERT INTO watched VALUES ('s."Mixed"'), ('watched') => ok 2
ALTER TABLE s."Mixed" RENAME TO plain => ok
SET search_path = s, public => ok
SELECT r, r::text FROM watched WHERE r IN ('plain', 'pg_type') => plain|plain
SELECT 'watched'::regclass AS a, 'text'::regtype AS b => @types a regclass, b regtype

## listing and measuring
CREATE SCHEMA s => ok
CREATE TABLE t (n int UNIQUE) => ok
CREATE TABLE s.t (n int PRIMARY KEY) => ok
INSERT INTO t SELECT generate_series(1, 500) => ok 500
# Not under SEPARATE, ENGINES: it shows the current engine.
SHOW TABLES => @varve s.t|BASE TABLE|btree; t|BASE TABLE|btree
SHOW INDEXES FROM s.t => @varve s.t|t_pkey|btree|n|YES|YES
# Not under COLUMNS, SEGMENTS: a segment is compressed.
SELECT pg_table_size('t') > 500, pg_indexes_size('t') = pg_relation_size('t_n_key'), pg_total_relation_size('t'::regclass) = pg_table_size('t') + pg_indexes_size('t'), pg_relation_size('s.t') => t|t|t|0
SELECT pg_size_pretty(n::bigint) FROM (VALUES (10239), (10240), (-20480), (10485247), (10485248), (9000000000000000000)) v (n) => 10239 bytes; 10 kB; -20 kB; 10239 kB; 10 MB; 7994 PB
CREATE TABLE times (a time, b timetz, c timestamp(3), d timestamptz, e varchar(2)) => ok
SELECT data_type FROM information_schema.columns WHERE table_name = 'times' ORDER BY ordinal_position => time without time zone; time with time zone; timestamp without time zone; timestamp with time zone; character varying
