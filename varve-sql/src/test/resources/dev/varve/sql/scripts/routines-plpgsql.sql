## Control structures
CREATE FUNCTION loops() RETURNS text LANGUAGE plpgsql AS $$ <<top>> DECLARE s text := ''; i int := 7; a int[]; BEGIN FOR i IN REVERSE 6..1 BY 2 LOOP s := s || i || top.i; END LOOP; <<rows>> WHILE true LOOP LOOP i := i + 1; CONTINUE rows WHEN i < 9; EXIT rows; END LOOP; END LOOP rows; FOREACH a SLICE 1 IN ARRAY '{{1,2},{3,4}}'::int[] LOOP s := s || a::text; END LOOP; CASE i WHEN 1, 9 THEN s := s || 'nine'; ELSE NULL; END CASE; IF NOT found THEN RETURN NULL; ELSIF i = 9 THEN RETURN s; END IF; END $$ => ok
SELECT loops() => 674727{1,2}{3,4}nine
CREATE FUNCTION fib(n int) RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN CASE WHEN n < 2 THEN n ELSE fib(n - 1) + fib(n - 2) END; END' => ok
SELECT fib(12) => 144
CREATE FUNCTION endless(n int) RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT endless(n + 1)); END' => ok
SELECT endless(1) => error 54001
DO $$ BEGIN CASE 1 WHEN 2 THEN NULL; END CASE; END $$ => error 20000
DO $$ DECLARE c CONSTANT int := 1; BEGIN c := 2; END $$ => error 22005
DO $$ DECLARE n int NOT NULL := 1; BEGIN n := NULL; END $$ => error 22004
DO $$ DECLARE v varchar(2); BEGIN v := 'abc'; END $$ => error 22001
DO $$ BEGIN EXIT; END $$ => error 42601
DO $$ BEGIN unknown := 1; END $$ => error 42601
DO $$ BEGIN SELECT 1; END $$ => error 42601
DO $$ BEGIN ASSERT 1 = 2, 'no'; EXCEPTION WHEN others THEN NULL; END $$ => error P0004
CREATE FUNCTION silent() RETURNS int LANGUAGE plpgsql AS 'BEGIN END' => ok
SELECT silent() => error 2F005
SET statement_timeout = 30 => ok
DO $$ BEGIN LOOP BEGIN NULL; EXCEPTION WHEN others THEN NULL; END; END LOOP; END $$ => error 57014

## Rows and queries
CREATE TABLE item (id int PRIMARY KEY, name text, tags text[]) => ok
INSERT INTO item VALUES (1, 'bolt', '{a}'), (2, 'nut', NULL) => ok 2
CREATE FUNCTION edit(k item.id%TYPE) RETURNS item LANGUAGE plpgsql AS $$ DECLARE r item%ROWTYPE; BEGIN SELECT * INTO STRICT r FROM item WHERE id = k; r.name := upper(r.name); r.tags[2] := 'b'; r.id := r.id + 10; INSERT INTO item VALUES (r.*); RETURN r; END $$ => ok
SELECT * FROM edit(1) => 11|BOLT|{a,b}
SELECT edit(5) => error P0002
CREATE FUNCTION walk() RETURNS TABLE (n int, t text) LANGUAGE plpgsql AS $$ DECLARE r record; BEGIN FOR r IN SELECT id, name FROM item ORDER BY 1 LOOP n := r.id; t := r.name; RETURN NEXT; END LOOP; SELECT 'x' AS name, 0 AS id INTO r; RETURN QUERY SELECT r.id, r.name; RETURN QUERY EXECUTE 'SELECT $1 + 1, $2' USING 98, 'y'; END $$ => ok
SELECT * FROM walk() => 1|bolt; 2|nut; 11|BOLT; 0|x; 99|y
CREATE FUNCTION many(n int) RETURNS SETOF text LANGUAGE plpgsql AS $$ BEGIN FOR i IN 1..n LOOP RETURN NEXT repeat('x', 100) || i; END LOOP; END $$ => ok
SELECT count(DISTINCT m), max(length(m)) FROM many(3000) m => 3000|104
CREATE FUNCTION clash(id int) RETURNS bigint LANGUAGE plpgsql AS $$ BEGIN RETURN count(*) FROM item WHERE id = 1; END $$ => ok
SELECT clash(2) => error 42702
CREATE OR REPLACE FUNCTION clash(id int) RETURNS bigint LANGUAGE plpgsql AS $$ #variable_conflict use_variable BEGIN RETURN count(*) FROM item WHERE id = 2; END $$ => ok
SELECT clash(2) => 3
CREATE FUNCTION counts(OUT changed int, OUT any_row bool, INOUT k int) LANGUAGE plpgsql AS $$ BEGIN UPDATE item SET name = name WHERE id < k; GET DIAGNOSTICS changed = ROW_COUNT; PERFORM FROM item WHERE id = k; any_row := found; k := -k; END $$ => ok
SELECT * FROM counts(5) => 2|f|-5
CREATE FUNCTION scratch(k int) RETURNS text LANGUAGE plpgsql AS $$ DECLARE v text; BEGIN CREATE TEMP TABLE s AS SELECT name FROM item WHERE id = k; EXECUTE format('SELECT %I FROM s', 'name') INTO v; DROP TABLE s; RETURN v; END $$ => ok
SELECT scratch(1), scratch(2) => bolt|nut
DO $$ BEGIN EXECUTE 'CREATE TABLE copy AS SELECT name, $2 AS note FROM item WHERE id = $1' USING 2, 'n'; END $$ => ok
SELECT * FROM copy => nut|n
DO $$ BEGIN EXECUTE 'CREATE VIEW late AS SELECT $1' USING 2; END $$ => error 42P02
CREATE FUNCTION fill(n int) RETURNS text LANGUAGE plpgsql AS $$ DECLARE a int[] := '[0:0]={9}'; b int[]; BEGIN FOR i IN 1..n LOOP b := a; a[i] := i; a[0] := NULL; b := b || -i; END LOOP; RETURN a::text || b::text; END $$ => ok
SELECT fill(2) => [0:2]={NULL,1,2}[0:2]={NULL,1,-2}
CREATE FUNCTION same(v anyelement) RETURNS anyelement LANGUAGE plpgsql AS $$ DECLARE copy v%TYPE := v; BEGIN RETURN copy; END $$ => ok
SELECT same(1), same('a'::text), same(item) FROM item WHERE id = 2 => 1|a|(2,nut,)
DO $$ DECLARE r record; BEGIN PERFORM r.id; END $$ => error 55000
DO $$ DECLARE n int; BEGIN UPDATE item SET name = 'z' RETURNING id INTO n; END $$ => error P0003
DO $$ BEGIN IF NOT EXISTS (SELECT FROM pg_type WHERE typname = 'mood') THEN CREATE TYPE mood AS ENUM ('ok'); END IF; SET LOCAL TIME ZONE 'UTC'; LOCK item; END $$ => ok
SELECT 'ok'::mood => ok

## Errors
CREATE TABLE t (n int PRIMARY KEY) => ok
CREATE FUNCTION try(n int) RETURNS text LANGUAGE plpgsql AS $$ DECLARE c text; steps int := 0; BEGIN INSERT INTO t VALUES (100 + n); steps := 1; INSERT INTO t VALUES (10 / n); RETURN 'ok'; EXCEPTION WHEN division_by_zero THEN RETURN SQLSTATE || steps; WHEN integrity_constraint_violation THEN GET STACKED DIAGNOSTICS c = CONSTRAINT_NAME; RETURN c; END $$ => ok
SELECT try(0), try(4), try(5) => 220121|ok|t_pkey
SELECT * FROM t ORDER BY 1 => 2; 104
CREATE FUNCTION fail() RETURNS void LANGUAGE plpgsql AS $$ BEGIN RAISE '% of %%: %', 5, NULL USING ERRCODE = 'AB123', DETAIL = 'd', HINT = 'h'; END $$ => ok
SELECT fail() => error AB123
CREATE FUNCTION report() RETURNS text LANGUAGE plpgsql AS $$ DECLARE d text; h text; c text; BEGIN BEGIN PERFORM fail(); EXCEPTION WHEN SQLSTATE 'AB123' THEN RAISE; END; EXCEPTION WHEN others THEN GET STACKED DIAGNOSTICS d = PG_EXCEPTION_DETAIL, h = PG_EXCEPTION_HINT, c = PG_EXCEPTION_CONTEXT; RETURN concat_ws('/', SQLERRM, d, h, replace(c, E'\n', '/')); END $$ => ok
SELECT report() => 5 of %: <NULL>/d/h/PL/pgSQL function fail() line 1 at RAISE/SQL statement "SELECT fail()"/PL/pgSQL function report() line 1 at PERFORM
DO $$ BEGIN RAISE unique_violation; END $$ => error 23505
DO $$ BEGIN RAISE; END $$ => error 0Z002
DO $$ BEGIN RAISE NOTICE '% %', 1; END $$ => error 42601
DO $$ BEGIN NULL; EXCEPTION WHEN no_such_thing THEN NULL; END $$ => error 42704
DO $$ BEGIN CREATE TABLE t (n int); EXCEPTION WHEN duplicate_table THEN INSERT INTO t VALUES (0); END $$ => ok
SELECT min(n) FROM t => 0

## Cursors
CREATE TABLE t (n int PRIMARY KEY, v int) => ok
INSERT INTO t SELECT g, 0 FROM generate_series(1, 4) g => ok 4
CREATE FUNCTION step() RETURNS text LANGUAGE plpgsql AS $$ DECLARE c SCROLL CURSOR (low int) FOR SELECT n FROM t WHERE n > low ORDER BY n; a int; b int; BEGIN OPEN c(low := 1); FETCH LAST FROM c INTO a; MOVE BACKWARD 1 IN c; FETCH PRIOR FROM c INTO b; CLOSE c; FOR r IN c(3) LOOP b := b * 10 + r.n; END LOOP; RETURN a || ' ' || b; END $$ => ok
SELECT step() => 4 24
DO $$ DECLARE c CURSOR FOR SELECT * FROM t FOR UPDATE; BEGIN FOR r IN c LOOP UPDATE t SET v = r.n * 2 WHERE CURRENT OF c; END LOOP; END $$ => ok
CREATE FUNCTION lend(c refcursor) RETURNS refcursor LANGUAGE plpgsql AS $$ BEGIN OPEN c FOR EXECUTE 'SELECT v FROM t ORDER BY n'; RETURN c; END $$ => ok
BEGIN => ok
SELECT lend('mine') => mine
FETCH 2 FROM mine => 2; 4
COMMIT => ok
SELECT lend('mine') => mine
FETCH mine => error 34000

## Procedures
CREATE TABLE t (n int) => ok
CREATE PROCEDURE fill(INOUT kept int, OUT last int) LANGUAGE plpgsql AS $$ BEGIN FOR last IN SELECT generate_series(1, 4) LOOP INSERT INTO t VALUES (last); IF last % 2 = 0 THEN COMMIT; kept := kept + 1; ELSE ROLLBACK; END IF; END LOOP; END $$ => ok
CALL fill(0, NULL) => 2|4
SELECT * FROM t ORDER BY 1 => 2; 4
DO $$ DECLARE a int := 5; b int; BEGIN CALL fill(a, b); INSERT INTO t VALUES (a * b); COMMIT; INSERT INTO t VALUES (99); PERFORM 1 / 0; END $$ => error 22012
SELECT count(*), max(n) FROM t => 5|28
BEGIN => ok
CALL fill(0, NULL) => error 2D000
ROLLBACK => ok
DO $$ BEGIN COMMIT; EXCEPTION WHEN division_by_zero THEN NULL; END $$ => error 2D000
CREATE PROCEDURE clear(above int DEFAULT 0) LANGUAGE sql AS 'DELETE FROM t WHERE n > above' => ok
CALL clear() => ok
SELECT count(*) FROM t => 0
SELECT clear() => error 42809
CALL abs(1) => error 42809

## A failed INTO has set FOUND
DO $$DECLARE n int; BEGIN SELECT generate_series(1, 2) INTO STRICT n; EXCEPTION WHEN too_many_rows THEN ASSERT found; END$$ => ok
DO $$DECLARE n int; BEGIN PERFORM 1; SELECT 1 INTO STRICT n WHERE false; EXCEPTION WHEN no_data_found THEN ASSERT NOT found; END$$ => ok
