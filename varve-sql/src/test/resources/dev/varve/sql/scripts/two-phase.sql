## commit and rollback
# From here not under DISTRIBUTED: distributed tables cannot take part
CREATE TABLE t (id serial PRIMARY KEY, n int UNIQUE DEFERRABLE INITIALLY DEFERRED) => ok
BEGIN => ok
INSERT INTO t (n) VALUES (1), (2) => ok 2
SAVEPOINT s => ok
DELETE FROM t => ok 2
ROLLBACK TO s => ok
SET application_name = 'kept' => ok
PREPARE TRANSACTION 'one' => ok
SELECT count(*), current_setting('application_name') FROM t => 0|kept
SELECT gid, owner = current_user, database, prepared <= now() FROM pg_prepared_xacts => one|t|varve|t
BEGIN => ok
INSERT INTO t (n) VALUES (3) => ok 1
PREPARE TRANSACTION 'one' => error 42710
BEGIN => ok
COMMIT PREPARED 'one' => error 25001
ROLLBACK => ok
PREPARE TRANSACTION 'outside' => ok
DO $$ BEGIN EXECUTE 'COMMIT PREPARED ''one'''; END $$ => error 0A000
b: INSERT INTO t VALUES (1, 9) => @blocks
COMMIT PREPARED 'one' => ok
b: ... => error 23505
COMMIT PREPARED 'one' => error 42704
BEGIN => ok
UPDATE t SET n = 1 => ok 2
PREPARE TRANSACTION 'deferred' => error 23505
BEGIN => ok
DROP TABLE t => ok
PREPARE TRANSACTION '' => ok
b: ROLLBACK PREPARED '' => ok
SELECT * FROM t ORDER BY 1 => 1|1; 2|2
BEGIN => ok
NOTIFY news => ok
PREPARE TRANSACTION 'notify' => error 0A000
BEGIN => ok
CREATE TEMP TABLE scratch (n int) => ok
PREPARE TRANSACTION 'temporary' => error 0A000
SELECT count(*) FROM pg_prepared_xacts => 0
## owners
CREATE ROLE preparer => ok
CREATE ROLE bystander => ok
BEGIN READ ONLY => ok
SET LOCAL ROLE preparer => ok
PREPARE TRANSACTION 'own' => ok
SET ROLE bystander => ok
COMMIT PREPARED 'own' => error 42501
SET ROLE preparer => ok
COMMIT PREPARED 'own' => ok
RESET ROLE => ok
DROP ROLE preparer, bystander => ok
