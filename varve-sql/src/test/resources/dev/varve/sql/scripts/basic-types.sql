## Booleans
SELECT 't'::boolean, 'of'::boolean, ' YES '::boolean, bool 'n', true::text, 2::boolean, true::int => t|f|t|f|true|t|1
SELECT 'o'::boolean => error 22P02
SELECT ''::boolean => error 22P02
## UUIDs
SELECT '{A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11}'::uuid, uuid 'a0eebc999c0b4ef8bb6d6bb9bd380a11' => a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11|a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11
SELECT 'a0eebc99'::uuid => error 22P02
## Typed literals
SELECT int4 '7' AS a, double precision '1.5' AS b, numeric(5, 2) '1.005' AS c, varchar(2) 'abc' AS d, pg_catalog.int2 '3' AS e => 7|1.5|1.01|ab|3
SELECT int4 '7' AS a, double precision '1.5' AS b, varchar(2) 'abc' AS d => @types a int4, b float8, d varchar
SELECT 'abc' ~~ 'a%', 'abc' !~~ 'a%', 'abc' ~~* 'A%', 1 OPERATOR(pg_catalog.+) 2 => t|f|t|3
## Quoted names of functions
SELECT "left"('abc', 2), "substring"('abc', 2, 1), "position"('abc', 'c'), pg_catalog."upper"('a'), "count"(*) => ab|b|3|A|1
SELECT "ABS"(1) => error 42883
## Connections
CREATE TABLE t (id int PRIMARY KEY, tags text[]) => ok
INSERT INTO t VALUES (1, '{a,"b c",NULL}'), (2, NULL) => ok 2
BEGIN => ok
UPDATE t SET tags = '{}' WHERE id = 2 => ok 1
b: DELETE FROM t WHERE id = 2 => @blocks
COMMIT => ok
b: ... => ok 1
SELECT * FROM t => 1|{a,"b c",NULL}
## UUID functions
SELECT uuid_extract_version(uuidv4()), uuid_extract_version(uuidv7()), uuidv7() < uuidv7(), uuid_extract_version('00000000-0000-0000-0000-000000000000') => 4|7|t|NULL
SELECT uuid_extract_timestamp('017f22e2-79b0-7cc3-98c4-dc0c0c07398f'), uuid_extract_timestamp('c232ab00-9414-11ec-b3c8-9f6bdeced846'), uuid_extract_timestamp(uuidv4()) => 2022-02-22 19:22:22+00|2022-02-22 19:22:22+00|NULL
SELECT uuid_extract_timestamp(uuidv7(interval '-1 day')) < now() - interval '23 hours' => t
