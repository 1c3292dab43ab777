# The casts that applications create to assign text to an enum column.

## Assignments
CREATE TYPE water AS ENUM ('fresh', 'salt') => ok
CREATE CAST (varchar AS water) WITH INOUT AS IMPLICIT => ok
CREATE CAST (water AS character varying) WITH INOUT AS ASSIGNMENT => ok
CREATE TABLE t (w water, v varchar) => ok
INSERT INTO t SELECT 'salt'::varchar, 'fresh'::water => ok 1
UPDATE t SET w = v, v = w RETURNING * => fresh|salt
DROP CAST (varchar AS water) => ok
DROP CAST IF EXISTS (text AS water) CASCADE => ok
DROP TYPE water CASCADE => ok

## Other casts
CREATE CAST (varchar AS missing) WITH INOUT => error 42704
CREATE CAST (int AS date) WITHOUT FUNCTION => @varve error 0A000
CREATE CAST (int AS date) WITH INOUT AS => error 42601
