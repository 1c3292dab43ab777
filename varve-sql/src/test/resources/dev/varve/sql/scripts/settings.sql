# SET, SHOW and the modes of transactions.

## Values are typed, and shown in one form
SET statement_timeout = 90000 => ok
SHOW statement_timeout => 90s
SET statement_timeout TO '120s' => ok
SHOW statement_timeout => 2min
SET statement_timeout = '1.5s' => ok
SELECT current_setting('Statement_Timeout') => 1500ms
SET statement_timeout = -1 => error 22023
SET statement_timeout = 'soon' => error 22023
SET statement_timeout = 1, 2 => error 22023
SET statement_timeout TO DEFAULT => ok
SHOW statement_timeout => 0
SET enable_seqscan = false => ok
SHOW enable_seqscan => off
SET enable_seqscan = maybe => error 22023
SET work_mem = 2048 => ok
SHOW work_mem => 2MB
SET client_min_messages = WARNING => ok
SHOW client_min_messages => warning
RESET ALL => ok
SHOW client_min_messages => notice
SET no_such_setting = 1 => error 42704
SHOW no_such_setting => error 42704
SET server_version = '9' => error 55P02

## Custom settings
SHOW shop.tenant => error 42704
SELECT current_setting('shop.tenant', true) => NULL
SET shop.tenant = 'North' => ok
SHOW SHOP.tenant => North
SET shop.a.b = 7 => ok
SELECT current_setting('shop.a.b') => 7
RESET shop.tenant => ok
SELECT current_setting('shop.tenant') => ''
SELECT set_config('shop.tenant', 'South', false) => South
SHOW shop.tenant => South
SELECT set_config('shop.tenant', 'East', true) => East
SHOW shop.tenant => South
SELECT set_config('shop.tenant', NULL, false) => ''
SELECT set_config(NULL, 'x', false) => error 22004
b: SELECT current_setting('shop.a.b', true) => NULL

## A rollback undoes SET
SET shop.x = 'start' => ok
BEGIN => ok
SET shop.x = 'one' => ok
SAVEPOINT s => ok
SET shop.x = 'two' => ok
ROLLBACK TO s => ok
SHOW shop.x => one
ROLLBACK => ok
SHOW shop.x => start
BEGIN => ok
SET shop.x = 'kept' => ok
SET LOCAL shop.x = 'local' => ok
SHOW shop.x => local
COMMIT => ok
SHOW shop.x => kept
BEGIN => ok
SET LOCAL shop.x = 'local' => ok
SET shop.x = 'later' => ok
COMMIT => ok
SHOW shop.x => later
SET LOCAL shop.x = 'outside' => ok
SHOW shop.x => later
SELECT set_config('shop.x', 'failed', false), 1 / (n - 1) FROM generate_series(1, 1) n => error 22012
SHOW shop.x => later
BEGIN => ok
RESET ALL => ok
ROLLBACK => ok
SHOW shop.x => later
DISCARD ALL => ok
SHOW shop.x => ''

## Modes of a transaction
CREATE TABLE t (n int) => ok
BEGIN ISOLATION LEVEL REPEATABLE READ, READ ONLY, DEFERRABLE => ok
SELECT current_setting('transaction_isolation'), current_setting('transaction_read_only'), current_setting('transaction_deferrable') => repeatable read|on|on
DELETE FROM t => error 25006
ROLLBACK => ok
SHOW transaction_isolation => read committed
BEGIN => ok
SET transaction_isolation = 'serializable' => ok
SHOW TRANSACTION ISOLATION LEVEL => serializable
INSERT INTO t VALUES (1) => ok 1
SET TRANSACTION ISOLATION LEVEL READ COMMITTED => error 25001
ROLLBACK => ok
BEGIN => ok
INSERT INTO t VALUES (1) => ok 1
SAVEPOINT s => ok
SET TRANSACTION READ ONLY => ok
INSERT INTO t VALUES (2) => error 25006
ROLLBACK TO s => ok
INSERT INTO t VALUES (3) => ok 1
SET TRANSACTION READ ONLY => ok
SET TRANSACTION READ WRITE => error 25001
ROLLBACK => ok
BEGIN => ok
SAVEPOINT s => ok
SET TRANSACTION READ ONLY => ok
SELECT count(*) FROM t => 0
RELEASE s => ok
INSERT INTO t VALUES (4) => ok 1
COMMIT => ok
SET default_transaction_read_only = on => ok
INSERT INTO t VALUES (5) => error 25006
BEGIN READ WRITE => ok
INSERT INTO t VALUES (6) => ok 1
SET SESSION CHARACTERISTICS AS TRANSACTION READ WRITE, ISOLATION LEVEL SERIALIZABLE => ok
SHOW transaction_isolation => read committed
COMMIT => ok
SHOW transaction_isolation => serializable
SELECT n FROM t ORDER BY n => 4; 6

## AND CHAIN keeps the modes
CREATE TABLE t (n int) => ok
COMMIT AND CHAIN => error 25P01
ROLLBACK AND CHAIN => error 25P01
START TRANSACTION ISOLATION LEVEL SERIALIZABLE => ok
INSERT INTO t VALUES (1) => ok 1
COMMIT AND CHAIN => ok
SHOW transaction_isolation => serializable
INSERT INTO t VALUES (2) => ok 1
SELECT 1 / 0 => error 22012
ROLLBACK AND CHAIN => ok
SHOW transaction_isolation => serializable
INSERT INTO t VALUES (3) => ok 1
COMMIT AND NO CHAIN => ok
SHOW transaction_isolation => read committed
SELECT n FROM t ORDER BY n => 1; 3
ROLLBACK TO nowhere => error 25P01
RELEASE nowhere => error 25P01
