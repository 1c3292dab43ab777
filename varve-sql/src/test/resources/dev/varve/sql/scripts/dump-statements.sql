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
CREATE DATABASE shop WITH TEMPLATE = template0 ENCODING = 'UTF8' LOCALE_PROVIDER = libc LOCALE = 'en_US.UTF-8' => @varve ok
CREATE DATABASE shop TEMPLATE other => @varve error 0A000
COMMENT ON DATABASE varve IS 'all of it' => ok
SELECT shobj_description(oid, 'pg_database') FROM pg_database WHERE datname = 'varve' => all of it
COMMENT ON DATABASE varve IS NULL => ok
CREATE TABLE t (a int, b int) => ok
CREATE DATABASE shop => @varve error 0A000
DROP DATABASE shop => @varve error 0A000
## languages and statistics
CREATE TABLE t (a int, b int) => ok
CREATE STATISTICS public.s (dependencies) ON a, b FROM public.t => ok
DROP STATISTICS IF EXISTS public.s => ok
CREATE OR REPLACE PROCEDURAL LANGUAGE plpgsql => @varve ok
ALTER PROCEDURAL LANGUAGE plpgsql OWNER TO postgres => @varve ok
CREATE LANGUAGE plperl => @varve error 0A000
CREATE EVENT TRIGGER e ON sql_drop EXECUTE FUNCTION f() => @varve error 0A000
ALTER INDEX i ATTACH PARTITION j => @varve error 0A000
