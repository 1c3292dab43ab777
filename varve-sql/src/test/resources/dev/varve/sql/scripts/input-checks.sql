## pg_input_is_valid
CREATE DOMAIN percent AS int CHECK (VALUE <= 100) => ok
CREATE TYPE gear AS ENUM ('low') => ok
CREATE TABLE raw (id int, value text, type text) => ok
INSERT INTO raw VALUES (1, '7', 'int2'), (2, '70000', 'int2'), (3, '1.5', 'int'), (4, 'abc', 'varchar(2)'), (5, 'ab ', 'char(2)'), (6, '12.3', 'numeric(2,1)'), (7, '2025-02-29', 'date'), (8, '{1,101}', 'percent[]'), (9, '101', 'percent'), (10, 'high', 'gear'), (11, '{"a":', 'jsonb'), (12, 'absent', 'regclass'), (13, '(1,a,b)', 'raw'), (14, '[2,1]', 'int4range'), (15, '99', 'percent') => ok 15
SELECT id, pg_input_is_valid(value, type), sql_error_code, message IS NULL FROM raw, pg_input_error_info(value, type) ORDER BY id => 1|t|NULL|t; 2|f|22003|f; 3|f|22P02|f; 4|f|22001|f; 5|t|NULL|t; 6|f|22003|f; 7|f|22008|f; 8|f|23514|f; 9|f|23514|f; 10|f|22P02|f; 11|f|22P02|f; 12|f|42P01|f; 13|t|NULL|t; 14|f|22000|f; 15|t|NULL|t
SELECT pg_input_is_valid(NULL, 'int'), (pg_input_error_info('x', 'uuid')).sql_error_code => NULL|22P02
SELECT pg_input_is_valid('1', 'absent') => error 42704
## negated literals
SELECT - -9223372036854775808, -(-2147483648), pg_typeof(-(-2147483648)) => 9223372036854775808|2147483648|bigint
SELECT -((-2147483648)::int) => error 22003
## identifiers are strings in JSON
SELECT to_json(23::oid), to_jsonb(ARRAY[23::oid]), json_build_object('a', '5'::xid), jsonb_build_array(23::oid), (SELECT to_json(t) FROM (SELECT oid, typelem FROM pg_type WHERE oid = 23) t), (SELECT json_agg(oid) FROM pg_type WHERE oid = 23) => "23"|["23"]|{"a" : "5"}|["23"]|{"oid":"23","typelem":"0"}|["23"]
## planner hints
SET jit_optimize_above_cost = -1 => ok
