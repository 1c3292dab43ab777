# Statements that dump files have besides those of their objects.
## sequences of a table with a schema
CREATE SCHEMA app => ok
CREATE TABLE app.t (id int) => ok
CREATE SEQUENCE app.t_id_seq => ok
ALTER SEQUENCE app.t_id_seq OWNED BY app.t.id => ok
ALTER SEQUENCE app.t_id_seq OWNED BY varve.app.t.id => ok
SELECT pg_get_serial_sequence('app.t', 'id') => app.t_id_seq
## the database
DROP DATABASE IF EXISTS shop => @varve ok
CREATE DATABASE shop WITH TEMPLATE = template0 ENCODING = 'UTF8' LOCALE_PROVIDER = libc LOCALE = 'en_US.UTF-8' => @varve error 0A000
CREATE DATABASE shop WITH TEMPLATE = template0 ENCODING = 'UTF8' LOCALE_PROVIDER = libc LOCALE = 'C.UTF-8' => @varve ok
CREATE DATABASE shop TEMPLATE other => @varve error 3D000
COMMENT ON DATABASE varve IS 'all of it' => ok
SELECT shobj_description(oid, 'pg_database') FROM pg_database WHERE datname = 'varve' => all of it
COMMENT ON DATABASE varve IS NULL => ok
## languages and statistics
CREATE TABLE t (a int, b int) => ok
CREATE STATISTICS public.s (dependencies) ON a, b FROM public.t => ok
DROP STATISTICS IF EXISTS public.s => ok
CREATE OR REPLACE PROCEDURAL LANGUAGE plpgsql => @varve ok
ALTER PROCEDURAL LANGUAGE plpgsql OWNER TO postgres => @varve ok
CREATE LANGUAGE plperl => @varve error 0A000
CREATE EVENT TRIGGER e ON table_rewrite EXECUTE FUNCTION f() => @varve error 0A000
## indexes in a dump's spelling match the application's
CREATE TABLE u (email varchar(50), status varchar(10), n bigint, k numeric) => ok
CREATE UNIQUE INDEX ON u (lower((email)::text)) => ok
CREATE UNIQUE INDEX ON u (n) WHERE ((status)::text = ANY ((ARRAY['a'::character varying, 'b'::character varying])::text[])) => ok
CREATE UNIQUE INDEX ON u (k) WHERE ((k > (0)::numeric) AND ((status)::text <> ALL (ARRAY[('x'::character varying)::text, ('y'::character varying)::text]))) => ok
INSERT INTO u VALUES ('Ann', 'a', 1, 1) => ok 1
INSERT INTO u VALUES ('ANN') ON CONFLICT (lower(email)) DO NOTHING => ok
INSERT INTO u VALUES ('b', 'b', 1) ON CONFLICT (n) WHERE status IN ('a', 'b') DO NOTHING => ok
INSERT INTO u VALUES ('c', 'c', 2, 1) ON CONFLICT (k) WHERE k > 0 AND status NOT IN ('x', 'y') DO NOTHING => ok
SELECT 1 = ANY (ARRAY[2, NULL]), 1 <> ALL (ARRAY[2, 3]), NULL::int = ANY (ARRAY[1]), pg_typeof(email::text) FROM u => NULL|t|NULL|text
## a cast to text keeps the collation
CREATE TABLE u (name varchar(9) COLLATE "und-x-icu") => ok
INSERT INTO u VALUES ('a') => ok 1
SELECT (name)::text < 'B'::text FROM u => t
## functions in FROM under an empty search path
CREATE FUNCTION two() RETURNS TABLE (n int) LANGUAGE sql AS 'VALUES (1), (2)' => ok
SET search_path = '' => ok
CREATE VIEW public.v AS SELECT n FROM public.two() t(n) => ok
SELECT sum(n) FROM public.v => 3
