## enums
CREATE TYPE stage AS ENUM ('draft', 'live') => ok
CREATE TYPE stage AS ENUM ('x') => error 42710
CREATE TABLE stage (n int) => error 42710
CREATE TABLE post (id int PRIMARY KEY, s stage NOT NULL DEFAULT 'draft', seen stage[]) => ok
CREATE INDEX ON post (s) => ok
INSERT INTO post VALUES (1, 'live', '{draft,live}'), (2, DEFAULT, NULL) => ok 2
INSERT INTO post VALUES (3, 'review') => error 22P02
ALTER TYPE stage ADD VALUE 'review' BEFORE 'live' => ok
ALTER TYPE stage ADD VALUE 'idea' BEFORE 'draft' => ok
ALTER TYPE stage ADD VALUE 'gone' => ok
ALTER TYPE stage ADD VALUE 'gone' => error 42710
ALTER TYPE stage ADD VALUE IF NOT EXISTS 'gone' => ok
ALTER TYPE stage ADD VALUE 'x' AFTER 'y' => error 22023
INSERT INTO post VALUES (3, 'review', ARRAY['idea'::stage]) => ok 1
SELECT id, s, seen FROM post WHERE s > 'draft' ORDER BY s => 3|review|{idea}; 1|live|{draft,live}
SELECT min(s), max(s), enum_first(NULL::stage), enum_last(min(s)) FROM post => draft|live|idea|gone
SELECT enum_range(NULL::stage), enum_range('draft'::stage, 'live'), enum_range(NULL, 'draft'::stage) => {idea,draft,review,live,gone}|{draft,review,live}|{idea,draft}
SELECT enumlabel, enumsortorder FROM pg_enum WHERE enumtypid = 'stage'::regtype ORDER BY 2 => idea|0; draft|1; review|1.5; live|2; gone|3
SELECT typtype, typcategory, typarray::regtype FROM pg_type WHERE typname = 'stage' => e|E|stage[]
SELECT data_type, udt_name FROM information_schema.columns WHERE table_name = 'post' ORDER BY ordinal_position => integer|int4; USER-DEFINED|stage; ARRAY|_stage
BEGIN => ok
ALTER TYPE stage ADD VALUE 'never' => ok
ROLLBACK => ok
SELECT 'never'::stage => error 22P02
CREATE TYPE "Date" AS ENUM ('first') => ok
SELECT 'first'::"Date", pg_typeof('first'::"Date") => first|"Date"
DROP TYPE stage => error 2BP01
DROP DOMAIN stage => error 42809
DROP TYPE post => error 2BP01
DROP TYPE stage CASCADE => ok
SELECT * FROM post ORDER BY 1 => 1; 2; 3

## a renamed label keeps its uses
CREATE TYPE light AS ENUM ('red', 'green') => ok
CREATE TABLE lamp (note text DEFAULT 'red', c light DEFAULT 'red' CHECK (c = 'red' OR note <> 'red')) => ok
INSERT INTO lamp DEFAULT VALUES => ok 1
ALTER TABLE lamp ADD COLUMN was light DEFAULT 'red' => ok
CREATE INDEX ON lamp (note) WHERE c = 'red' => ok
CREATE VIEW v AS SELECT 'red' AS word, c FROM lamp WHERE c IN ('red') AND note = 'red' => ok
CREATE VIEW w AS SELECT c FROM v WHERE c = 'red'::light => ok
CREATE DOMAIN shade AS light => ok
CREATE VIEW x AS SELECT 'red'::shade => ok
ALTER TYPE light RENAME VALUE 'red' TO 'green' => error 42710
ALTER TYPE light RENAME VALUE 'red' TO 'it''s amber' => ok
ALTER TYPE light RENAME VALUE 'green' TO 'red' => ok
INSERT INTO lamp DEFAULT VALUES => ok 1
SELECT * FROM lamp => red|it's amber|it's amber; red|it's amber|it's amber
SELECT * FROM v => red|it's amber; red|it's amber
SELECT * FROM x => it's amber
SELECT * FROM w => it's amber; it's amber
INSERT INTO lamp (c) VALUES ('red') => error 23514
CREATE VIEW listed AS SELECT '{red}'::light[] AS cs => ok
ALTER TYPE light RENAME VALUE 'red' TO 'blue' => ok
SELECT * FROM listed => {blue}

## composite types
CREATE TYPE unit AS ENUM ('g') => ok
CREATE TYPE amount AS (n numeric(4, 1), u unit) => ok
CREATE TYPE twice AS (a int, a int) => error 42701
CREATE TABLE stock (a amount, history amount[]) => ok
INSERT INTO stock VALUES ((1.25, 'g'), ARRAY['(2,g)'::amount]) => ok 1
ALTER TYPE unit ADD VALUE 'kg' => ok
ALTER TYPE amount ADD ATTRIBUTE note text => ok
INSERT INTO stock VALUES (ROW(3, 'kg', 'new')) => ok 1
ALTER TYPE amount RENAME ATTRIBUTE n TO size => ok
SELECT (a).size, a, history FROM stock ORDER BY 1 => 1.3|(1.3,g,)|{"(2.0,g,)"}; 3.0|(3.0,kg,new)|NULL
ALTER TYPE amount ALTER ATTRIBUTE size TYPE text => error 0A000
ALTER TYPE amount ADD ATTRIBUTE parts amount[] => error 42P16
ALTER TYPE amount DROP ATTRIBUTE missing => error 42703
ALTER TYPE amount DROP ATTRIBUTE IF EXISTS missing, DROP ATTRIBUTE note => ok
ALTER TYPE amount ADD VALUE 'x' => error 42809
CREATE VIEW sizes AS SELECT (a).size FROM stock => ok
ALTER TYPE amount DROP ATTRIBUTE size => error 2BP01
SELECT * FROM amount => error 42809
DROP TYPE unit CASCADE => ok
SELECT * FROM stock ORDER BY 1 => (1.3)|{(2.0)}; (3.0)|NULL
SELECT attname FROM pg_attribute WHERE attrelid = 'amount'::regclass AND NOT attisdropped => size
CREATE INDEX ON stock (a) => ok
ALTER TYPE amount ADD ATTRIBUTE more int => ok

## row types
CREATE TABLE point2 (x int, y int) => ok
INSERT INTO point2 VALUES (1, 2) => ok 1
CREATE TABLE path2 AS SELECT p AS start FROM point2 p => ok 1
CREATE TABLE loose AS SELECT ROW(1, 2) AS r => error 42P16
SELECT pg_typeof(p), ('(3,4)'::point2).y FROM point2 p => point2|4
ALTER TABLE point2 ADD COLUMN z int => ok
ALTER TABLE point2 RENAME x TO first => ok
ALTER TABLE point2 RENAME TO point3 => ok
SELECT start, (start).first, pg_typeof(start) FROM path2 => (1,2,)|1|point3
ALTER TABLE point3 ALTER y TYPE text => error 0A000
ALTER TABLE point3 ADD COLUMN p path2 => error 42P16
DROP TABLE point3 => error 2BP01
DROP TABLE point3 CASCADE => ok
SELECT count(*) FROM information_schema.columns WHERE table_name = 'path2' => 0

## domains
CREATE DOMAIN percent AS int DEFAULT 50 CHECK (VALUE BETWEEN 0 AND 100) => ok
CREATE DOMAIN high AS percent NOT NULL CONSTRAINT at_least CHECK (VALUE >= 50) => ok
CREATE DOMAIN code varchar(3) CHECK (VALUE <> '') => ok
CREATE DOMAIN bad AS int CHECK (VALUE + 1) => error 42804
CREATE DOMAIN bad AS int DEFAULT 'x' => error 22P02
CREATE DOMAIN bad AS int NULL NOT NULL => error 42601
SELECT 7::percent + 1, NULL::percent, 'abcd'::code, '{1,2}'::percent[] => 8|NULL|abc|{1,2}
SELECT 101::percent => @detail error 23514 ||percent_check|
SELECT 101::high => error 23514
SELECT NULL::high => error 23502
SELECT '{1,200}'::percent[] => error 23514
CREATE TABLE score (p percent, h high, own percent DEFAULT 1, none percent DEFAULT NULL, c code) => ok
INSERT INTO score DEFAULT VALUES RETURNING * => 50|50|1|NULL|NULL
INSERT INTO score (h) VALUES (10) => error 23514
INSERT INTO score (h) VALUES (NULL) => error 23502
INSERT INTO score (c) VALUES ('abcd') => error 22001
UPDATE score SET p = p * 3 => error 23514
ALTER DOMAIN percent SET DEFAULT 60 => ok
INSERT INTO score (c) VALUES ('x') RETURNING * => 60|50|1|NULL|x
ALTER DOMAIN percent ADD CONSTRAINT even CHECK (VALUE % 2 = 0) => error 23514
ALTER DOMAIN percent ADD CONSTRAINT even CHECK (VALUE % 2 = 0) NOT VALID => ok
SELECT 51::high => error 23514
ALTER DOMAIN percent VALIDATE CONSTRAINT even => error 23514
ALTER DOMAIN percent RENAME CONSTRAINT even TO paired => ok
ALTER DOMAIN percent DROP CONSTRAINT even => error 42704
ALTER DOMAIN percent DROP CONSTRAINT paired => ok
ALTER DOMAIN percent SET NOT NULL => error 23502
ALTER DOMAIN high DROP NOT NULL => ok
ALTER DOMAIN high DROP DEFAULT => ok
INSERT INTO score (p) VALUES (3) RETURNING h => NULL
ALTER TABLE score ADD COLUMN later percent => ok
SELECT DISTINCT later FROM score => 60
CREATE DOMAIN needed AS text NOT NULL => ok
ALTER TABLE score ADD COLUMN n needed => error 23502
ALTER TABLE score ALTER c TYPE needed => error 23502
ALTER TABLE score ALTER own TYPE high => error 23514
SELECT data_type, domain_name FROM information_schema.columns WHERE table_name = 'score' AND column_name = 'c' => character varying|code
SELECT typtype, typbasetype::regtype, typnotnull FROM pg_type WHERE typname IN ('high', 'needed') ORDER BY typname => d|percent|f; d|text|t
COMMENT ON DOMAIN high IS 'upper half' => ok
SELECT obj_description('high'::regtype, 'pg_type') => upper half
ALTER DOMAIN percent RENAME TO share => ok
SELECT pg_typeof(p) FROM score LIMIT 1 => share
DROP DOMAIN share => error 2BP01
DROP DOMAIN share CASCADE => ok
SELECT * FROM score ORDER BY 1 => x; NULL; NULL
SELECT 60::high => error 42704

## a change of a type waits for the writers of its tables
CREATE DOMAIN small AS int => ok
CREATE TABLE t (n small) => ok
BEGIN => ok
INSERT INTO t VALUES (10) => ok 1
b: ALTER DOMAIN small ADD CHECK (VALUE < 5) => @blocks
COMMIT => ok
b: ... => error 23514
