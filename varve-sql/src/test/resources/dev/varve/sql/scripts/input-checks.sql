## pg_input_is_valid
CREATE DOMAIN percent AS int CHECK (VALUE <= 100)
CREATE TYPE gear AS ENUM ('low')
CREATE TABLE raw (id int, value text, type text)
INSERT INTO raw VALUES (1, '7', 'int2'), (2, '70000', 'int2'), (3, '1.5', 'int'), (4, 'abc', 'varchar(2)'), (5, 'ab ', 'char(2)'), (6, '12.3', 'numeric(2,1)'), (7, '2025-02-29', 'date'), (8, '{1,101}', 'percent[]'), (9, '101', 'percent'), (10, 'high', 'gear'), (11, '{"a":', 'jsonb'), (12, 'absent', 'regclass'), (13, '(1,a,b)', 'raw'), (14, '[2,1]', 'int4range'), (15, '99', 'percent')
SELECT id, pg_input_is_valid(value, type), sql_error_code, message IS NULL FROM raw, pg_input_error_info(value, type) ORDER BY id
SELECT pg_input_is_valid(NULL, 'int'), (pg_input_error_info('x', 'uuid')).sql_error_code
SELECT pg_input_is_valid('1', 'absent')
