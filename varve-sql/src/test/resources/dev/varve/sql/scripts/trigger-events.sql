## UPDATE OF a generated column follows its operands
CREATE TABLE log (n serial, s text) => ok
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO log (s) VALUES (tg_name); RETURN new; END' => ok
CREATE FUNCTION fired() RETURNS text LANGUAGE sql AS $$WITH l AS (DELETE FROM log RETURNING *) SELECT string_agg(s, ', ' ORDER BY n) FROM l$$ => ok
CREATE TABLE t (id int PRIMARY KEY, a int, b int, twice int GENERATED ALWAYS AS (2 * a) STORED, half int GENERATED ALWAYS AS (b / 2) VIRTUAL, note text) => ok
INSERT INTO t VALUES (1, 1, 1) => ok 1
CREATE TRIGGER of_twice AFTER UPDATE OF twice ON t FOR EACH ROW EXECUTE FUNCTION note() => ok
CREATE TRIGGER of_half BEFORE UPDATE OF half ON t EXECUTE FUNCTION note() => ok
UPDATE t SET a = 2 => ok 1
SELECT fired() => of_twice
INSERT INTO t VALUES (1) ON CONFLICT (id) DO UPDATE SET b = 4 => ok 1
SELECT fired() => of_half
UPDATE t SET note = '' => ok 1
SELECT fired() => NULL
CREATE TRIGGER may_change BEFORE UPDATE ON t FOR EACH ROW EXECUTE FUNCTION note() => ok
UPDATE t SET note = '' => ok 1
SELECT fired() => of_half, may_change, of_twice

## A referential action is a statement on the table that declares the key
CREATE TABLE log (n serial, s text) => ok
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN INSERT INTO log (s) VALUES (concat_ws(' ', tg_name, tg_op)); RETURN NULL; END$$ => ok
CREATE FUNCTION list() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN INSERT INTO log (s) SELECT concat_ws(' ', tg_name, string_agg(r::text, '' ORDER BY id)) FROM r; RETURN NULL; END$$ => ok
CREATE FUNCTION fired() RETURNS text LANGUAGE sql AS $$WITH l AS (DELETE FROM log RETURNING *) SELECT string_agg(s, ', ' ORDER BY n) FROM l$$ => ok
CREATE TABLE parent (id int PRIMARY KEY) => ok
CREATE TABLE child (id int, up int REFERENCES parent ON DELETE CASCADE ON UPDATE CASCADE) PARTITION BY RANGE (up) => ok
CREATE TABLE low PARTITION OF child FOR VALUES FROM (0) TO (5) => ok
CREATE TABLE high (up int, id int) => ok
ALTER TABLE child ATTACH PARTITION high DEFAULT => ok
INSERT INTO parent VALUES (1), (2), (3), (4), (6) => ok 5
INSERT INTO child VALUES (10, 1), (20, 2), (60, 6) => ok 3
CREATE TRIGGER starts BEFORE UPDATE OR DELETE ON child EXECUTE FUNCTION note() => ok
CREATE TRIGGER deleted AFTER DELETE ON child REFERENCING OLD TABLE r EXECUTE FUNCTION list() => ok
CREATE TRIGGER updated AFTER UPDATE ON child REFERENCING NEW TABLE r EXECUTE FUNCTION list() => ok
CREATE TRIGGER never AFTER UPDATE OR DELETE ON low EXECUTE FUNCTION note() => ok
CREATE TRIGGER each_row AFTER UPDATE OF up OR DELETE ON high FOR EACH ROW EXECUTE FUNCTION note() => ok
UPDATE parent SET id = id + 10 WHERE id IN (2, 6) => ok 2
SELECT fired() => starts UPDATE, each_row UPDATE, updated (20,12)(60,16)
DELETE FROM parent WHERE id IN (1, 16) => ok 2
SELECT fired() => starts DELETE, each_row DELETE, deleted (10,1)(60,16)
DELETE FROM parent WHERE id = 3 => ok 1
SELECT fired() => starts DELETE, deleted
DROP TABLE child => ok
CREATE TABLE child (id int, up int REFERENCES parent ON DELETE SET NULL) => ok
CREATE TRIGGER ends AFTER UPDATE OR DELETE ON child EXECUTE FUNCTION note() => ok
UPDATE parent SET id = id + 1 => ok 2
SELECT fired() => NULL
DELETE FROM parent => ok 2
SELECT fired() => ends UPDATE

## INSTEAD OF triggers return both versions
CREATE VIEW v AS SELECT 1 AS id, 2 AS n => ok
CREATE FUNCTION tenfold() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN IF tg_op = 'DELETE' THEN RETURN old; END IF; new.n := 10 * new.n; RETURN new; END$$ => ok
CREATE TRIGGER change INSTEAD OF INSERT OR UPDATE OR DELETE ON v FOR EACH ROW EXECUTE FUNCTION tenfold() => ok
INSERT INTO v VALUES (3, 4) RETURNING n, old.n, new.n => 40|NULL|40
UPDATE v SET n = 5 RETURNING WITH (OLD AS o) *, o.*, new.n => 1|50|1|2|50
DELETE FROM v RETURNING n, old.n, new.n => 2|2|NULL
CREATE ROLE te_writer => ok
GRANT UPDATE, SELECT (id) ON v TO te_writer => ok
SET ROLE te_writer => ok
UPDATE v SET n = 5 RETURNING old.id => 1
UPDATE v SET n = 5 RETURNING old.n => error 42501
RESET ROLE => ok
DROP OWNED BY te_writer => ok
DROP ROLE te_writer => ok
