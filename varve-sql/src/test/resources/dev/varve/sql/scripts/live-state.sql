## sessions and locks
b: SET application_name = 'other' => ok
CREATE TABLE t (id int PRIMARY KEY) => ok
INSERT INTO t VALUES (1) => ok 1
CREATE VIEW other AS SELECT * FROM pg_stat_activity WHERE application_name = 'other' => ok
SELECT state, xact_start IS NULL, backend_type FROM other => idle|t|client backend
SELECT state, usename = session_user, datname = current_database(), query FROM pg_stat_activity WHERE pid = pg_backend_pid() => active|t|t|SELECT state, usename = session_user, datname = current_database(), query FROM pg_stat_activity WHERE pid = pg_backend_pid()
b: BEGIN => ok
b: SELECT pg_advisory_xact_lock_shared(1, 2), pg_advisory_lock(4294967299) => ''|''
b: LOCK t IN SHARE ROW EXCLUSIVE MODE => ok
SELECT state, query, xact_start <= clock_timestamp() FROM other => idle in transaction|LOCK t IN SHARE ROW EXCLUSIVE MODE|t
SELECT classid, objid, objsubid, mode, granted FROM pg_locks JOIN other USING (pid) WHERE locktype = 'advisory' ORDER BY 3 => 1|3|1|ExclusiveLock|t; 1|2|2|ShareLock|t
SELECT relation::regclass, mode FROM pg_locks JOIN other USING (pid) WHERE relation = 't'::regclass => t|ShareRowExclusiveLock
b: SELECT 1 / 0 => error 22012
SELECT state FROM other => idle in transaction (aborted)
b: ROLLBACK => ok
BEGIN => ok
DELETE FROM t => ok 1
b: DELETE FROM t => @blocks
# Not under DEPUTY, RECOVERY: a shard reports a wait after a delay
SELECT state, wait_event_type, wait_event, pg_blocking_pids(pid) = ARRAY[pg_backend_pid()] FROM other => active|Lock|transactionid|t
# Not under DEPUTY, RECOVERY: a shard reports a wait after a delay
SELECT locktype, mode FROM pg_locks WHERE NOT granted => transactionid|ShareLock
SELECT pg_cancel_backend(pid) FROM other => t
b: ... => error 57014
ROLLBACK => ok
SELECT pg_cancel_backend(pid), pg_blocking_pids(pid) FROM other => t|{}
b: SELECT 1 => 1
CREATE ROLE m1 => ok
SET ROLE m1 => ok
SELECT query, state FROM pg_stat_activity WHERE application_name = 'other' => <insufficient privilege>|NULL
SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'other' => error 42501
RESET ROLE => ok
SELECT pg_terminate_backend(pid, 60000) FROM other => t
SELECT count(*), pg_try_advisory_lock(4294967299), pg_cancel_backend(0) FROM other => 0|t|f

## statements, cursors and settings
PREPARE p (int) AS SELECT $1 + 1, 'a' => ok
SELECT name, statement, parameter_types, result_types, from_sql FROM pg_prepared_statements WHERE from_sql => p|PREPARE p (int) AS SELECT $1 + 1, 'a'|{integer}|{integer,text}|t
CREATE TABLE filled AS EXECUTE p (41) => error 42701
CREATE TEMP TABLE empty (a, b) AS EXECUTE p (1) WITH NO DATA => ok
TABLE filled => error 42P01
SELECT count(b) FROM empty => 0
DEALLOCATE p => ok
SELECT count(*) FROM pg_prepared_statements WHERE from_sql => 0
BEGIN => ok
DECLARE c BINARY NO SCROLL CURSOR WITH HOLD FOR SELECT 1 => ok
SELECT name, statement, is_holdable, is_binary, is_scrollable FROM pg_cursors WHERE name = 'c' => c|DECLARE c BINARY NO SCROLL CURSOR WITH HOLD FOR SELECT 1|t|t|f
SELECT txid_current_if_assigned() IS NULL => t
SELECT set_config('my.id', txid_current()::text, false) = pg_current_xact_id()::text => t
COMMIT => ok
SELECT txid_current() > current_setting('my.id')::bigint => t
SET statement_timeout = '5s' => ok
SELECT setting, unit, vartype, context, source, reset_val FROM pg_settings WHERE name = 'statement_timeout' => 5000|ms|integer|user|session|0
SET statement_timeout = 20 => ok
SELECT pg_sleep(100) => error 57014
RESET statement_timeout => ok
SELECT pg_sleep(0.001), pg_sleep_for('-1 day'), xact_commit >= 0 FROM pg_stat_database WHERE datname = current_database() => ''|''|t

## channels
LISTEN one => ok
BEGIN => ok
LISTEN "Two" => ok
SELECT pg_listening_channels() => one
SAVEPOINT s => ok
UNLISTEN one => ok
ROLLBACK TO s => ok
COMMIT => ok
SELECT pg_listening_channels() ORDER BY 1 => Two; one
NOTIFY one, 'text' => ok
SELECT pg_notify('one', NULL) => ''
SELECT pg_notify(NULL, 'a') => error 22023
SELECT pg_notify('one', repeat('a', 8000)) => error 22023
UNLISTEN * => ok
SELECT count(*) FROM pg_listening_channels() => 0
