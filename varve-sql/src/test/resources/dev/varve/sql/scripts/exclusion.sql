## Overlaps
CREATE EXTENSION btree_gist => ok
CREATE TABLE t (id int PRIMARY KEY, room int, during int4range, EXCLUDE USING gist (during WITH &&, room WITH =)) => ok
INSERT INTO t VALUES (1, 1, '[10,20)'), (2, 1, '[20,30)'), (3, 2, '[10,20)'), (4, NULL, '[10,20)'), (5, NULL, '[10,20)'), (6, 1, NULL), (7, 1, 'empty'), (8, 1, 'empty') => ok 8
INSERT INTO t VALUES (9, 1, '[5,11)') => @detail error 23P01 t||t_during_room_excl|Key (during, room)=([5,11), 1) conflicts with existing key (during, room)=([10,20), 1).
INSERT INTO t VALUES (9, 1, '[29,)') => error 23P01
INSERT INTO t VALUES (9, 1, '(,)') => error 23P01
INSERT INTO t VALUES (9, 1, '[10,20)') => error 23P01
INSERT INTO t VALUES (9, 3, '[1,5)'), (10, 3, '[2,3)') => error 23P01
INSERT INTO t VALUES (9, 1, '(,10)'), (10, 1, '[30,)') => ok 2
UPDATE t SET during = '[12,20)' WHERE id = 1 => ok 1
UPDATE t SET id = 11 WHERE id = 1 => ok 1
UPDATE t SET room = 1 WHERE id = 3 => error 23P01
INSERT INTO t VALUES (12, 2, '[15,25)'), (13, 2, '[25,35)'), (14, 2, '[30,31)'), (2, 9, NULL) ON CONFLICT DO NOTHING RETURNING id => 13
INSERT INTO t VALUES (12, 2, '[15,25)') ON CONFLICT ON CONSTRAINT t_during_room_excl DO NOTHING => ok
INSERT INTO t VALUES (12, 2, '[15,25)') ON CONFLICT ON CONSTRAINT t_during_room_excl DO UPDATE SET room = 5 => error 42809
INSERT INTO t VALUES (12, 2, '[15,25)') ON CONFLICT (id) DO NOTHING => error 23P01
INSERT INTO t VALUES (12, 2, '[15,25)') ON CONFLICT (during, room) DO NOTHING => error 42P10
SELECT id FROM t WHERE room = 2 AND during && '[0,100)' ORDER BY 1 => 3; 13
SELECT conname, contype, conkey, pg_get_constraintdef(oid), pg_get_indexdef(conindid), pg_get_indexdef(conindid, 1, true) FROM pg_constraint WHERE contype = 'x' => t_during_room_excl|x|{3,2}|EXCLUDE USING gist (during WITH &&, room WITH =)|CREATE INDEX t_during_room_excl ON public.t USING gist (during, room)|during
SELECT indkey, indisunique, indisexclusion FROM pg_index WHERE indexrelid = 't_during_room_excl'::regclass => 3 2|f|t
SELECT attname FROM pg_attribute WHERE attrelid = 't_during_room_excl'::regclass ORDER BY attnum => during; room
SELECT count(*) FROM information_schema.table_constraints WHERE constraint_name LIKE '%excl' => 0
DROP INDEX t_during_room_excl => error 2BP01
CREATE TABLE u (LIKE t INCLUDING ALL) => ok
INSERT INTO u VALUES (1, 1, '[1,3)'), (2, 1, '[2,4)') => @detail error 23P01 u||u_during_room_excl|Key (during, room)=([2,4), 1) conflicts with existing key (during, room)=([1,3), 1).
ALTER TABLE t RENAME room TO hall => ok
ALTER TABLE t ALTER hall TYPE bigint => ok
ALTER TABLE t ALTER hall TYPE int USING 1 => error 23P01
REINDEX TABLE t => ok
INSERT INTO t VALUES (20, 2, '[15,25)') => error 23P01
ALTER TABLE t RENAME CONSTRAINT t_during_room_excl TO x => ok
ALTER TABLE t DROP CONSTRAINT x => ok
INSERT INTO t VALUES (20, 2, '[15,25)') => ok 1
ALTER TABLE t ADD EXCLUDE USING gist (hall WITH =, during WITH &&) => error 23P01
ALTER TABLE u DROP room => ok
INSERT INTO u VALUES (1, '[1,3)'), (2, '[2,4)') => ok 2

## Expressions, predicates and other operators
CREATE EXTENSION btree_gist => ok
CREATE TABLE t (name text, a date, b date, gone bool) => ok
ALTER TABLE t ADD CONSTRAINT x EXCLUDE USING gist (daterange(a, b, '[]') WITH &&, lower(name) WITH =) INCLUDE (gone) WHERE (NOT gone) => ok
INSERT INTO t VALUES ('A', '2024-01-01', '2024-01-05', false), ('a', '2024-01-05', NULL, true) => ok 2
UPDATE t SET gone = false => error 23P01
SELECT pg_get_constraintdef(oid), conkey FROM pg_constraint WHERE conname = 'x' => EXCLUDE USING gist (daterange(a, b, '[]'::text) WITH &&, lower(name) WITH =) INCLUDE (gone) WHERE ((NOT gone))|{0,0}
CREATE TABLE zoo (cage int, animal text, EXCLUDE USING gist (cage WITH =, animal WITH <>)) => ok
INSERT INTO zoo VALUES (1, 'zebra'), (1, 'zebra'), (2, 'lion') => ok 3
INSERT INTO zoo VALUES (1, 'lion') => @detail error 23P01 zoo||zoo_cage_animal_excl|Key (cage, animal)=(1, lion) conflicts with existing key (cage, animal)=(1, zebra).
CREATE TABLE boxes (x int4range, y int4range, EXCLUDE USING gist (x WITH &&, y WITH &&)) => ok
INSERT INTO boxes VALUES ('[0,100)', '[0,1)'), ('[1,2)', '[5,6)'), ('[3,4)', '[5,6)') => ok 3
INSERT INTO boxes VALUES ('[50,51)', '[0,9)') => error 23P01
CREATE TABLE gaps (r int4range, EXCLUDE USING gist (r WITH -|-)) => ok
INSERT INTO gaps VALUES ('[1,5)'), ('[2,6)') => ok 2
INSERT INTO gaps VALUES ('[5,9)') => error 23P01
CREATE TABLE nets (n cidr, EXCLUDE USING gist (n inet_ops WITH &&)) => ok
INSERT INTO nets VALUES ('10.0.0.0/8'), ('11.0.0.0/8') => ok 2
INSERT INTO nets VALUES ('10.1.0.0/16') => error 23P01
CREATE TABLE same (a text, EXCLUDE (a WITH =), b int, EXCLUDE USING hash (b WITH =)) => ok
INSERT INTO same VALUES ('a', 1), ('b', 2) => ok 2
INSERT INTO same VALUES ('a', 3) => error 23P01
INSERT INTO same VALUES ('c', 2) => error 23P01
CREATE TABLE bad (r int4range, EXCLUDE (r WITH &&)) => error 42809
CREATE TABLE bad (r int4range, EXCLUDE USING gist (r WITH @>)) => error 42809
CREATE TABLE bad (r int[], EXCLUDE USING gin (r WITH &&)) => error 0A000
CREATE TABLE bad (r int4range, EXCLUDE USING gist (s WITH &&)) => error 42703
CREATE TABLE bad (r int4range, EXCLUDE USING gist (r WITH)) => error 42601

## Deferred checks
CREATE TABLE t (id int, r int4range, CONSTRAINT x EXCLUDE USING gist (r WITH &&) DEFERRABLE) => ok
INSERT INTO t VALUES (1, '[0,10)'), (2, '[10,20)') => ok 2
UPDATE t SET r = int4range(lower(r) + 5, upper(r) + 5) => ok 2
INSERT INTO t VALUES (3, '[6,7)') => error 23P01
INSERT INTO t VALUES (3, '[6,7)') ON CONFLICT DO NOTHING => error 55000
BEGIN => ok
SET CONSTRAINTS x DEFERRED => ok
INSERT INTO t VALUES (3, '[6,7)') => ok 1
DELETE FROM t WHERE id = 1 => ok 1
COMMIT => ok
# The row 5 hides the overlap of 4 and 6, and is gone by the time of the check.
BEGIN => ok
SET CONSTRAINTS ALL DEFERRED => ok
INSERT INTO t VALUES (4, '[100,200)'), (5, '[110,120)'), (6, '[150,160)') => ok 3
DELETE FROM t WHERE id = 5 => ok 1
COMMIT => error 23P01
SELECT * FROM t ORDER BY 1 => 2|[15,25); 3|[6,7)
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conname = 'x' => EXCLUDE USING gist (r WITH &&) DEFERRABLE

## Concurrent writers
CREATE TABLE t (id int, r int4range, EXCLUDE USING gist (r WITH &&)) => ok
BEGIN => ok
INSERT INTO t VALUES (1, '[0,10)') => ok 1
b: INSERT INTO t VALUES (2, '[10,20)') => ok 1
b: INSERT INTO t VALUES (3, '[5,6)') => @blocks
COMMIT => ok
b: ... => error 23P01
BEGIN => ok
INSERT INTO t VALUES (4, '[30,40)') => ok 1
b: INSERT INTO t VALUES (5, '[35,45)') => @blocks
ROLLBACK => ok
b: ... => ok 1
BEGIN => ok
DELETE FROM t WHERE id = 1 => ok 1
b: INSERT INTO t VALUES (6, '[5,6)') => @blocks
COMMIT => ok
b: ... => ok 1
BEGIN => ok
UPDATE t SET r = '[50,60)' WHERE id = 6 => ok 1
b: INSERT INTO t VALUES (7, '[5,6)') ON CONFLICT DO NOTHING => @blocks
ROLLBACK => ok
b: ... => ok
BEGIN ISOLATION LEVEL REPEATABLE READ => ok
SELECT count(*) FROM t => 3
b: INSERT INTO t VALUES (8, '[70,80)') => ok 1
SAVEPOINT s => ok
INSERT INTO t VALUES (9, '[75,76)') => error 23P01
ROLLBACK TO s => ok
INSERT INTO t VALUES (9, '[75,76)') ON CONFLICT DO NOTHING => error 40001
ROLLBACK => ok
SELECT id FROM t ORDER BY 1 => 2; 5; 6; 8

## Many rows
CREATE TABLE t (r int4range, EXCLUDE USING gist (r WITH &&)) => ok
BEGIN => ok
INSERT INTO t SELECT int4range(i * 7 % 1500, i * 7 % 1500 + 1) FROM generate_series(1, 1500) i => ok 1500
b: INSERT INTO t VALUES ('[0,1)') => @blocks
COMMIT => ok
b: ... => error 23P01

## What pg_dump reads
CREATE EXTENSION ltree => ok
CREATE TABLE t (p ltree, a int, EXCLUDE (p WITH =, (a + 1) WITH =)) => ok
SELECT count(*) > 0 FROM pg_depend WHERE classid = 'pg_constraint'::regclass => t
SET search_path = '' => ok
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE contype = 'x' => EXCLUDE USING btree (p WITH OPERATOR(public.=), ((a + 1)) WITH =)

## A writer waits for the removal of a conflicting row
CREATE TABLE t (id int PRIMARY KEY, r int4range, EXCLUDE USING gist (r WITH &&)) => ok
INSERT INTO t VALUES (1, '[1,9)') => ok 1
BEGIN => ok
DELETE FROM t => ok 1
b: BEGIN => ok
b: INSERT INTO t VALUES (2, '[2,3)') ON CONFLICT DO NOTHING => @blocks
ROLLBACK => ok
b: ... => ok
# The wait has left no lock.
SET lock_timeout = '5s' => ok
DELETE FROM t => ok 1
b: COMMIT => ok
