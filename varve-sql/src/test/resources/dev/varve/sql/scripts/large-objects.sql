## whole objects
SELECT lo_from_bytea(100, 'hello') => 100
SELECT lo_create(100) => error 23505
SELECT lo_put(100, 5000, 'end') => ''
SELECT length(lo_get(100)), lo_get(100, 3, 4), lo_get(100, 4999, 100), lo_get(100, 9000, 1) => 5003|\x6c6f0000|\x00656e64|\x
SELECT lo_get(101) => error 42704
SELECT lo_from_bytea(0, repeat('abc', 5000)::bytea) > 100 => t
SELECT md5(lo_get(max(oid))) FROM pg_largeobject_metadata => 8c7ee1d9428db8b7241382a53778ce31
BEGIN => ok
SELECT lo_unlink(100) => 1
SELECT count(*) FROM pg_largeobject_metadata => 1
ROLLBACK => ok
COMMENT ON LARGE OBJECT 100 IS 'kept' => ok
SELECT obj_description(100, 'pg_largeobject') => kept
SELECT lo_from_bytea(g, 'x') > 0 FROM generate_series(200, 239) g => t; t; t; t; t; t; t; t; t; t; t; t; t; t; t; t; t; t; t; t; t; t; t; t; t; t; t; t; t; t; t; t; t; t; t; t; t; t; t; t
SELECT count(lo_unlink(oid)) > 0 FROM pg_largeobject_metadata => t
SELECT count(*) FROM pg_largeobject => 0

## descriptors
SELECT lo_create(7) => 7
BEGIN => ok
SELECT lo_open(7, 131072), lo_open(7, 262144) => 0|1
SELECT lowrite(0, repeat('0123456789', 500)::bytea), lo_tell(0) => 5000|5000
SELECT lo_lseek(0, -2955, 2), loread(0, 6), lo_lseek64(0, 1, 1) => 2045|\x353637383930|2052
SELECT lo_truncate(0, 2047), lo_truncate64(0, 2050), lo_lseek(0, 2045, 0), loread(0, 99) => 0|0|2045|\x3536000000
SAVEPOINT s => ok
SELECT lowrite(0, 'undone') => 6
SELECT lowrite(1, 'x') => error 55000
ROLLBACK TO s => ok
SELECT lo_lseek64(0, 0, 2), lo_close(1) => 2050|0
b: SELECT length(lo_get(7)) => 0
COMMIT => ok
b: SELECT length(lo_get(7)) => 2050
SELECT loread(0, 1) => error 42704
BEGIN READ ONLY => ok
SELECT lo_creat(-1) => error 25006
ROLLBACK => ok

## privileges
CREATE ROLE n1 => ok
CREATE ROLE n2 => ok
SELECT lo_from_bytea(1, 'a') => 1
ALTER LARGE OBJECT 1 OWNER TO n1 => ok
SET ROLE n2 => ok
SELECT lo_get(1) => error 42501
TABLE pg_largeobject => error 42501
SET ROLE n1 => ok
GRANT SELECT ON LARGE OBJECT 1 TO n2 => ok
SELECT lomowner::regrole, lomacl FROM pg_largeobject_metadata => n1|{n1=rw/n1,n2=r/n1}
SET ROLE n2 => ok
SELECT lo_get(1), has_largeobject_privilege(1, 'update') => \x61|f
SELECT lo_put(1, 0, 'b') => error 42501
SELECT lo_open(1, 131072) => error 42501
SELECT lo_unlink(1) => error 42501
RESET ROLE => ok
DROP ROLE n2 => error 2BP01
ALTER ROLE n1 RENAME TO n3 => ok
DROP OWNED BY n3 => ok
SELECT lo_get(1) => error 42704
DROP ROLE n2, n3 => ok
