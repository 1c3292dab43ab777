## errors name what was violated
CREATE TABLE p (id int PRIMARY KEY, name text NOT NULL, age int CHECK (p.age >= 0), UNIQUE (name, age)) => ok
CREATE TABLE c (p int REFERENCES p) => ok
INSERT INTO p VALUES (1, 'ann', 3) => ok 1
INSERT INTO c VALUES (1) => ok 1
INSERT INTO p VALUES (1, 'bo', 3) => @detail error 23505 p||p_pkey|Key (id)=(1) already exists.
INSERT INTO p VALUES (2, 'ann', 3) => @detail error 23505 p||p_name_age_key|Key (name, age)=(ann, 3) already exists.
INSERT INTO p VALUES (2, NULL, 3) => @detail error 23502 p|name||Failing row contains (2, null, 3).
INSERT INTO p VALUES (2, repeat('long', 20), -1) => @detail error 23514 p||p_age_check|Failing row contains (2, longlonglonglonglonglonglonglonglonglonglonglonglonglonglonglong..., -1).
INSERT INTO c VALUES (2) => @detail error 23503 c||c_p_fkey|Key (p)=(2) is not present in table "p".
DELETE FROM p => @detail error 23503 c||c_p_fkey|Key (id)=(1) is still referenced from table "c".
INSERT INTO p VALUES (2, 'ann', NULL) => ok 1
ALTER TABLE p ADD UNIQUE (name) => @detail error 23505 p||p_name_key|Key (name)=(ann) is duplicated.
ALTER TABLE p ALTER age SET NOT NULL => @detail error 23502 p|age||
ALTER TABLE p ADD CHECK (age > 5) => @detail error 23514 p||p_age_check1|
ALTER TABLE p ADD FOREIGN KEY (age) REFERENCES p => @detail error 23503 p||p_age_fkey|Key (age)=(3) is not present in table "p".
## NOT VALID and NOT ENFORCED
CREATE TABLE p (id int PRIMARY KEY) => ok
CREATE TABLE t (id int PRIMARY KEY, p int, n int) => ok
INSERT INTO t VALUES (1, 9, NULL), (2, NULL, -1) => ok 2
ALTER TABLE t ADD CONSTRAINT positive CHECK (n > 0) NOT VALID, ADD CONSTRAINT parent FOREIGN KEY (p) REFERENCES p NOT VALID => ok
INSERT INTO t VALUES (3, NULL, -1) => error 23514
INSERT INTO t VALUES (3, 9, 1) => error 23503
UPDATE t SET id = 5 WHERE id = 1 => ok 1
ALTER TABLE t ALTER id TYPE numeric => ok
ALTER TABLE t VALIDATE CONSTRAINT positive => error 23514
ALTER TABLE t VALIDATE CONSTRAINT parent => error 23503
ALTER TABLE t ADD CONSTRAINT given NOT NULL n NOT VALID => ok
INSERT INTO t VALUES (3, NULL, NULL) => error 23502
SELECT id FROM t WHERE n IS NULL => 5
ALTER TABLE t VALIDATE CONSTRAINT given => error 23502
UPDATE t SET n = 1 => ok 2
ALTER TABLE t VALIDATE CONSTRAINT given, VALIDATE CONSTRAINT positive => ok
ALTER TABLE t ALTER CONSTRAINT parent NOT ENFORCED => ok
INSERT INTO t VALUES (3, 8, 1) => ok 1
ALTER TABLE t VALIDATE CONSTRAINT parent => error 55000
ALTER TABLE t ALTER CONSTRAINT parent ENFORCED => error 23503
INSERT INTO p VALUES (8), (9) => ok 2
ALTER TABLE t ALTER CONSTRAINT parent ENFORCED => ok
DELETE FROM p => error 23503
ALTER TABLE t ADD CHECK (n > 100) NOT ENFORCED => ok
ALTER TABLE t RENAME CONSTRAINT given TO required => ok
ALTER TABLE t DROP CONSTRAINT required => ok
INSERT INTO t VALUES (4, NULL, NULL) => ok 1
ALTER TABLE t DROP CONSTRAINT t_id_not_null => error 42P16
ALTER TABLE t ADD UNIQUE (n) NOT VALID => error 0A000
## deferred foreign keys
CREATE TABLE p (id int PRIMARY KEY) => ok
CREATE TABLE c (p int CONSTRAINT up REFERENCES p DEFERRABLE INITIALLY DEFERRED) => ok
INSERT INTO c VALUES (1) => error 23503
BEGIN => ok
INSERT INTO c VALUES (1), (2) => ok 2
INSERT INTO p VALUES (1) => ok 1
DELETE FROM c WHERE p = 2 => ok 1
COMMIT => ok
BEGIN => ok
DELETE FROM p => ok 1
INSERT INTO p VALUES (1) => ok 1
COMMIT => ok
BEGIN => ok
DELETE FROM p => ok 1
COMMIT => error 23503
SELECT * FROM p => 1
BEGIN => ok
INSERT INTO c VALUES (3) => ok 1
SAVEPOINT before => ok
INSERT INTO p VALUES (3) => ok 1
SET CONSTRAINTS up IMMEDIATE => ok
ROLLBACK TO before => ok
INSERT INTO c VALUES (4) => ok 1
INSERT INTO p VALUES (4) => ok 1
COMMIT => error 23503
BEGIN => ok
SAVEPOINT before => ok
INSERT INTO c VALUES (3) => ok 1
ROLLBACK TO before => ok
SET CONSTRAINTS ALL IMMEDIATE => ok
INSERT INTO c VALUES (3) => error 23503
ROLLBACK => ok
BEGIN => ok
INSERT INTO c VALUES (3) => ok 1
ALTER TABLE c ADD n int => error 55006
ROLLBACK => ok
BEGIN => ok
INSERT INTO c VALUES (5) => ok 1
b: INSERT INTO p VALUES (5) => ok 1
COMMIT => ok
BEGIN => ok
SET CONSTRAINTS p_pkey DEFERRED => error 42809
ROLLBACK => ok
BEGIN => ok
SET CONSTRAINTS nothing DEFERRED => error 42704
ROLLBACK => ok
ALTER TABLE c ALTER CONSTRAINT up NOT DEFERRABLE => ok
BEGIN => ok
INSERT INTO c VALUES (6) => error 23503
ROLLBACK => ok
## deferred unique and primary keys
CREATE TABLE t (id int PRIMARY KEY DEFERRABLE, u text UNIQUE INITIALLY DEFERRED) => ok
INSERT INTO t VALUES (1, 'a'), (2, 'b'), (3, NULL), (4, NULL) => ok 4
UPDATE t SET id = 5 - id => ok 4
INSERT INTO t VALUES (1, 'c') => error 23505
INSERT INTO t VALUES (NULL, 'c') => error 23502
BEGIN => ok
UPDATE t SET u = 'b' WHERE id = 4 => ok 1
SELECT id FROM t WHERE u = 'b' ORDER BY id => 3; 4
UPDATE t SET u = 'a' WHERE id = 3 => ok 1
SET CONSTRAINTS t_pkey DEFERRED => ok
INSERT INTO t VALUES (1, 'c') => ok 1
SELECT count(*) FROM t WHERE id = 1 => 2
DELETE FROM t WHERE id = 1 AND u IS NULL => ok 1
COMMIT => ok
BEGIN => ok
INSERT INTO t VALUES (9, 'a') => ok 1
COMMIT => @detail error 23505 t||t_u_key|Key (u)=(a) already exists.
BEGIN => ok
INSERT INTO t VALUES (7, 'x') => ok 1
b: INSERT INTO t VALUES (8, 'x') => @blocks
COMMIT => ok
b: ... => error 23505
SELECT * FROM t ORDER BY id => 1|c; 2|NULL; 3|a; 4|b; 7|x
INSERT INTO t VALUES (1, 'z') ON CONFLICT (id) DO NOTHING => error 55000
CREATE TABLE c (id int REFERENCES t) => error 55000
ALTER TABLE t ADD PRIMARY KEY (u) => error 42P16
## matching, actions and types of foreign keys
CREATE TABLE p (tenant int, id numeric, PRIMARY KEY (tenant, id)) => ok
INSERT INTO p VALUES (1, 0), (1, 1.0), (1, 2) => ok 3
CREATE TABLE whole (tenant bigint, id int, FOREIGN KEY (tenant, id) REFERENCES p MATCH FULL ON UPDATE CASCADE ON DELETE SET NULL) => ok
CREATE TABLE part (tenant int, id int DEFAULT 0, FOREIGN KEY (tenant, id) REFERENCES p ON DELETE SET DEFAULT (id)) => ok
INSERT INTO whole VALUES (1, 1), (1, 2), (NULL, NULL) => ok 3
INSERT INTO whole VALUES (1, NULL) => @detail error 23503 whole||whole_tenant_id_fkey|MATCH FULL does not allow mixing of null and nonnull key values.
INSERT INTO whole VALUES (1, 3) => error 23503
INSERT INTO part VALUES (1, 1), (7, NULL) => ok 2
UPDATE p SET id = 5 WHERE id = 2 => ok 1
DELETE FROM p WHERE id = 1 => ok 1
SELECT * FROM whole UNION ALL SELECT * FROM part => @unordered 1|0; 1|5; 7|NULL; NULL|NULL; NULL|NULL
DELETE FROM p WHERE id = 0 => error 23503
ALTER TABLE part ADD FOREIGN KEY (tenant, id) REFERENCES p MATCH FULL => error 23503
CREATE TABLE bad (a int, b int, c int, FOREIGN KEY (a, b) REFERENCES p ON DELETE SET NULL (c)) => error 42P10
CREATE TABLE bad (a numeric, b int, FOREIGN KEY (a, b) REFERENCES p) => error 42804
CREATE TABLE bad (a int REFERENCES p) => error 42830
CREATE TABLE bad (a int REFERENCES part) => error 42704
CREATE TABLE days (d date PRIMARY KEY) => ok
CREATE TABLE events (at timestamp REFERENCES days) => ok
INSERT INTO days VALUES ('2030-05-06') => ok 1
INSERT INTO events VALUES ('2030-05-06 00:00') => ok 1
INSERT INTO events VALUES ('2030-05-06 00:01') => error 23503
DELETE FROM days => error 23503
TRUNCATE days => error 0A000
TRUNCATE ONLY days CASCADE => ok
SELECT count(*) FROM events => 0
## foreign keys between kinds of text, domains and enums
CREATE DOMAIN code AS text CHECK (VALUE <> '') => ok
CREATE TYPE mood AS ENUM ('low', 'high') => ok
CREATE TABLE p (fixed char(4) UNIQUE, free text UNIQUE, coded code UNIQUE, m mood UNIQUE, r real UNIQUE) => ok
INSERT INTO p VALUES ('ab', 'cd', 'ef', 'low', 0.5) => ok 1
CREATE TABLE c (a varchar(9) REFERENCES p (fixed) ON DELETE CASCADE, b char(3) REFERENCES p (free), c text REFERENCES p (coded), d code REFERENCES p (free), m mood REFERENCES p (m), n numeric REFERENCES p (r)) => ok
CREATE INDEX ON c (b) => ok
INSERT INTO c (a) VALUES ('ab'), ('ab  ') => ok 2
INSERT INTO c (b, c, d, m, n) VALUES ('cd', 'ef', 'cd', 'low', 0.5) => ok 1
INSERT INTO c (a) VALUES ('abc') => error 23503
INSERT INTO c (b) VALUES ('c') => error 23503
INSERT INTO c (c) VALUES ('') => error 23503
INSERT INTO c (m) VALUES ('high') => error 23503
INSERT INTO c (n) VALUES (0.25) => error 23503
DELETE FROM p => error 23503
UPDATE c SET c = NULL, d = NULL, m = NULL, n = NULL => ok 3
DELETE FROM p => error 23503
UPDATE c SET b = NULL => ok 3
DELETE FROM p => ok 1
SELECT count(*) FROM c => 1
CREATE TABLE bad (m text REFERENCES p (m)) => error 42804
## deferred checks with other writers
CREATE TABLE p (id int PRIMARY KEY) => ok
CREATE TABLE c (p int REFERENCES p INITIALLY DEFERRED, a int, b int, UNIQUE (a, b) INITIALLY DEFERRED) => ok
INSERT INTO p VALUES (1) => ok 1
INSERT INTO c VALUES (NULL, 1, 1) => ok 1
BEGIN => ok
DELETE FROM c => ok 1
b: BEGIN => ok
b: INSERT INTO c VALUES (NULL, 2, 2) => ok 1
COMMIT => ok
b: INSERT INTO c VALUES (1, 1, 1) => ok 1
b: COMMIT => ok
BEGIN => ok
WITH gone AS (DELETE FROM p RETURNING id) INSERT INTO p SELECT id + 1 FROM gone => ok 1
UPDATE c SET p = 2 => ok 2
SET CONSTRAINTS public.c_p_fkey, c_a_b_key IMMEDIATE => ok
ALTER TABLE c ADD note text => ok
COMMIT => ok
SELECT p, a FROM c ORDER BY a => 2|1; 2|2

## A deferrable MATCH FULL sees the statement's own rows
CREATE TABLE parent (k int, id int, PRIMARY KEY (k, id)) => ok
CREATE TABLE child (k int, id int, FOREIGN KEY (k, id) REFERENCES parent MATCH FULL DEFERRABLE) => ok
INSERT INTO parent VALUES (1, 1), (2, 2) => ok 2
INSERT INTO child TABLE parent => ok 2
INSERT INTO child VALUES (1, NULL) => error 23503
UPDATE child SET id = NULL WHERE k = 2 => error 23503
BEGIN => ok
SET CONSTRAINTS ALL DEFERRED => ok
UPDATE child SET id = NULL => ok 2
UPDATE child SET id = k => ok 2
COMMIT => ok
SELECT count(*), sum(id) FROM child => 2|3
BEGIN => ok
SET CONSTRAINTS ALL DEFERRED => ok
UPDATE child SET id = NULL => ok 2
UPDATE child SET id = k WHERE k = 1 => ok 1
SAVEPOINT broken => ok
UPDATE child SET id = k => ok 2
SET CONSTRAINTS ALL IMMEDIATE => ok
ROLLBACK TO broken => ok
COMMIT => error 23503

## A constraint is added before the other actions of its statement
CREATE TABLE parent (n int CONSTRAINT known CHECK (n > 0)) => ok
CREATE TABLE child (n int) => ok
ALTER TABLE child VALIDATE CONSTRAINT known, INHERIT parent, ADD CONSTRAINT known CHECK (n > 0) NOT VALID => ok
