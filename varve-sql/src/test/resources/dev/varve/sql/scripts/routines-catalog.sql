## Routines
CREATE TABLE t (id int, v text) => ok
CREATE FUNCTION f(a int, INOUT b varchar DEFAULT 'x', OUT c t) LANGUAGE plpgsql STABLE STRICT SECURITY DEFINER COST 5 SET search_path = public, pg_temp AS 'BEGIN END' => ok
CREATE FUNCTION g(VARIADIC anyarray) RETURNS TABLE (n int, "Value" anyelement) LANGUAGE sql ROWS 3 AS 'SELECT 1, $1[1]' => ok
CREATE FUNCTION h(n int) RETURNS int IMMUTABLE PARALLEL SAFE RETURN n + 1 => ok
CREATE PROCEDURE p(n int, OUT m int) LANGUAGE sql AS 'SELECT n' => ok
CREATE AGGREGATE a(text) (SFUNC = array_append, STYPE = text[], INITCOND = '{}') => ok
COMMENT ON FUNCTION h IS 'next' => ok
SELECT replace(pg_get_functiondef('f'::regproc), E'\n', '/') => CREATE OR REPLACE FUNCTION public.f(a integer, INOUT b character varying DEFAULT 'x'::character varying, OUT c t)/ RETURNS record/ LANGUAGE plpgsql/ STABLE STRICT SECURITY DEFINER COST 5/ SET search_path TO 'public', 'pg_temp'/AS $function$BEGIN END$function$/
SELECT replace(pg_get_functiondef('g(anyarray)'::regprocedure), E'\n', '/') => CREATE OR REPLACE FUNCTION public.g(VARIADIC anyarray)/ RETURNS TABLE(n integer, "Value" anyelement)/ LANGUAGE sql/ ROWS 3/AS $function$SELECT 1, $1[1]$function$/
SELECT replace(pg_get_functiondef('h'::regproc), E'\n', '/') => CREATE OR REPLACE FUNCTION public.h(n integer)/ RETURNS integer/ LANGUAGE sql/ IMMUTABLE PARALLEL SAFE/RETURN (n + 1)/
SELECT replace(pg_get_functiondef('p'::regproc), E'\n', '/') => CREATE OR REPLACE PROCEDURE public.p(IN n integer, OUT m integer)/ LANGUAGE sql/AS $procedure$SELECT n$procedure$/
SELECT oid::regprocedure, prokind, provolatile, pronargs, pronargdefaults, prorettype::regtype, proargmodes, proargnames, proconfig, pg_get_function_identity_arguments(oid), pg_get_function_result(oid), obj_description(oid, 'pg_proc'), pg_function_is_visible(oid) FROM pg_proc WHERE pronamespace = 'public'::regnamespace ORDER BY proname => a(text)|a|i|1|0|text[]|NULL|NULL|NULL|text|text[]|NULL|t; f(integer,character varying)|f|s|2|1|record|{i,b,o}|{a,b,c}|{"search_path=public, pg_temp"}|a integer, INOUT b character varying, OUT c t|record|NULL|t; g(anyarray)|f|v|1|0|record|{v,t,t}|{"",n,Value}|NULL|VARIADIC anyarray|TABLE(n integer, "Value" anyelement)|NULL|t; h(integer)|f|i|1|0|integer|NULL|{n}|NULL|n integer|integer|next|t; p(integer)|p|v|1|0|record|{i,o}|{n,m}|NULL|IN n integer, OUT m integer|NULL|NULL|t
SELECT aggtranstype::regtype, agginitval, aggfinalfn FROM pg_aggregate WHERE aggfnoid = 'a'::regproc => text[]|{}|-
SELECT routine_name, routine_type, data_type, external_language, security_type FROM information_schema.routines WHERE routine_schema = 'public' ORDER BY 1 => a|NULL|ARRAY|INTERNAL|INVOKER; f|FUNCTION|record|PLPGSQL|DEFINER; g|FUNCTION|record|SQL|INVOKER; h|FUNCTION|integer|SQL|INVOKER; p|PROCEDURE|NULL|SQL|INVOKER
SELECT parameter_name, parameter_mode, data_type, parameter_default FROM information_schema.parameters WHERE specific_name LIKE 'f\_%' AND specific_schema = 'public' ORDER BY ordinal_position => a|IN|integer|NULL; b|INOUT|character varying|'x'::character varying; c|OUT|USER-DEFINED|NULL
SELECT refobjid::regtype FROM pg_depend WHERE objid = 'f'::regproc AND refclassid = 'pg_type'::regclass => t
SELECT has_function_privilege('h(int)', 'EXECUTE'), lanispl FROM pg_language WHERE lanname = 'plpgsql' => t|t

## Triggers
CREATE TABLE t (id int, v text) => ok
CREATE VIEW w AS SELECT * FROM t => ok
CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END' => ok
CREATE TRIGGER a BEFORE UPDATE OF v, id ON t FOR EACH ROW WHEN (OLD.v <> NEW.v AND NEW.id > 0) EXECUTE FUNCTION f('it''s', 2) => ok
CREATE TRIGGER b AFTER DELETE ON t REFERENCING OLD TABLE gone EXECUTE FUNCTION f() => ok
CREATE CONSTRAINT TRIGGER c AFTER INSERT OR UPDATE ON t DEFERRABLE FOR EACH ROW EXECUTE FUNCTION f() => ok
CREATE TRIGGER d INSTEAD OF INSERT ON w FOR EACH ROW EXECUTE FUNCTION f() => ok
CREATE TRIGGER e AFTER UPDATE ON t FOR EACH ROW WHEN (OLD.* IS DISTINCT FROM NEW.*) EXECUTE FUNCTION f() => ok
ALTER TABLE t RENAME v TO word => ok
ALTER TABLE t DISABLE TRIGGER b => ok
ALTER TRIGGER c ON t RENAME TO cc => ok
SELECT pg_get_triggerdef(oid) FROM pg_trigger ORDER BY tgname => CREATE TRIGGER a BEFORE UPDATE OF word, id ON public.t FOR EACH ROW WHEN (((old.word <> new.word) AND (new.id > 0))) EXECUTE FUNCTION f('it''s', '2'); CREATE TRIGGER b AFTER DELETE ON public.t REFERENCING OLD TABLE AS gone FOR EACH STATEMENT EXECUTE FUNCTION f(); CREATE CONSTRAINT TRIGGER cc AFTER INSERT OR UPDATE ON public.t DEFERRABLE INITIALLY IMMEDIATE FOR EACH ROW EXECUTE FUNCTION f(); CREATE TRIGGER d INSTEAD OF INSERT ON public.w FOR EACH ROW EXECUTE FUNCTION f(); CREATE TRIGGER e AFTER UPDATE ON public.t FOR EACH ROW WHEN ((old.* IS DISTINCT FROM new.*)) EXECUTE FUNCTION f()
SELECT tgname, tgtype, tgenabled, tgattr, tgargs, tgfoid::regproc FROM pg_trigger WHERE tgrelid = 't'::regclass ORDER BY 1 => a|19|O|2 1|\x69742773003200|f; b|8|D|''|\x|f; cc|21|O|''|\x|f; e|17|O|''|\x|f
SELECT relname, relhastriggers FROM pg_class WHERE relname IN ('t', 'w') ORDER BY 1 => t|t; w|t
SELECT trigger_name, event_manipulation, action_order, action_condition, action_statement, action_timing FROM information_schema.triggers ORDER BY 1, 2 => a|UPDATE|1|((old.word <> new.word) AND (new.id > 0))|EXECUTE FUNCTION f('it''s', '2')|BEFORE; b|DELETE|1|NULL|EXECUTE FUNCTION f()|AFTER; cc|INSERT|1|NULL|EXECUTE FUNCTION f()|AFTER; cc|UPDATE|1|NULL|EXECUTE FUNCTION f()|AFTER; d|INSERT|1|NULL|EXECUTE FUNCTION f()|INSTEAD OF; e|UPDATE|2|(old.* IS DISTINCT FROM new.*)|EXECUTE FUNCTION f()|AFTER
SELECT event_object_column FROM information_schema.triggered_update_columns ORDER BY 1 => id; word
DROP TABLE t CASCADE => ok
SELECT count(*) FROM pg_trigger => 0
