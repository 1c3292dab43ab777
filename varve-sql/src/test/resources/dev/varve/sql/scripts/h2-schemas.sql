# Forms that schemas written for H2 use.

## IF EXISTS after the name
DROP TABLE t IF EXISTS => @varve ok
CREATE TABLE t (n int) => @varve ok
DROP TABLE t IF EXISTS CASCADE => @varve ok
TABLE t => @varve error 42P01

## varchar_ignorecase
CREATE TABLE t ("Last Name" VARCHAR_IGNORECASE(5) UNIQUE, b varchar_ignorecase) => @varve ok
INSERT INTO t VALUES ('Davis', 'of any length') => @varve ok 1
INSERT INTO t VALUES ('DAVIS') => @varve error 23505
INSERT INTO t VALUES ('Franklin') => @varve error 23514
SELECT "Last Name" FROM t WHERE "Last Name" LIKE 'da%' ESCAPE '\' AND b = 'OF ANY LENGTH' => @varve Davis
