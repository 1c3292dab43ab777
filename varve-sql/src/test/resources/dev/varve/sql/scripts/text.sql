## Literals
SELECT E'\U0001F600' = chr(128512), E'\ud83d\ude00' = chr(128512), E'\303\251\x41\q', U&'\00e9\+01F600\\', U&'#0041' UESCAPE '#', unistr('\u00e9\0041') => t|t|éAq|é😀\|A|éA
SELECT 1 AS U&"\0061b" => @types ab int4
SELECT E'\ud83d' => error 42601
SELECT U&'\00' => error 42601

## char(n)
CREATE TABLE c (k char(3) PRIMARY KEY, v varchar(3), one char) => ok
INSERT INTO c VALUES ('a', 'a ', 'x'), ('ab    ', 'ab     ', NULL), (12, '', ' ') => ok 3
INSERT INTO c VALUES ('a ') => error 23505
INSERT INTO c VALUES ('abcd') => error 22001
INSERT INTO c VALUES ('z', 'z', 'zz') => error 22001
SELECT k, v, one, length(k), octet_length(k), k || '.', concat(k, '.'), k = v, k = v::text FROM c ORDER BY k => '12 '|''|' '|2|3|12.|12 .|f|f; 'a  '|'a '|x|1|3|a.|a  .|t|f; 'ab '|'ab '|NULL|2|3|ab.|ab .|t|f
SELECT k, one, upper(k), k::bpchar FROM c WHERE k = 'a     ' => @types k bpchar, one bpchar, upper text, k bpchar
SELECT k FROM c WHERE k IN ('a', 'ab ') AND k > 'a  ' => 'ab '
SELECT k LIKE 'a', k LIKE 'a%', k ~ 'a$', k::varchar(2), coalesce(k, 'b') FROM c WHERE k = 'a' => f|t|f|a|'a  '
SELECT 'abc'::char, char 'abc', 'abc'::char(2), '12'::char(4)::int, 'a'::char(2) = 'a'::char(5), true::char(5) => a|abc|ab|12|t|'true '
SELECT count(DISTINCT x), max(x) FROM (VALUES ('a'::char(2)), ('a'::char(4)), ('b'::char(3))) t(x) => 2|'b  '
SELECT count(*) FROM c JOIN (VALUES ('a'::char(9))) o(k) USING (k) => 1
ALTER TABLE c ALTER v TYPE char(4) => ok
SELECT v FROM c ORDER BY v => '    '; 'a   '; 'ab  '

## Foreign keys between string types
CREATE TABLE p (c char(3) UNIQUE, v varchar(3) UNIQUE) => ok
CREATE TABLE r (v varchar(5) REFERENCES p (c) ON UPDATE CASCADE, c char(5) REFERENCES p (v) ON DELETE CASCADE) => ok
CREATE INDEX ON r (v) => ok
CREATE INDEX ON r (c) => ok
INSERT INTO p VALUES ('a', 'x'), ('b', 'y') => ok 2
INSERT INTO r VALUES ('a', 'y') => ok 1
INSERT INTO r VALUES ('q', NULL) => error 23503
DELETE FROM p WHERE c = 'a' => error 23503
UPDATE p SET c = 'z' WHERE c = 'a' => ok 1
SELECT v, c, trim(BOTH FROM 'xax', 'x') FROM r => z|'y    '|a
DELETE FROM p WHERE v = 'y' => ok 1
SELECT count(*) FROM r => 0

## name and "char"
SELECT length(repeat('é', 40)::name), 'a'::name = 'a'::text, 'xyz'::"char", 65::"char", 'A'::"char"::int, 'é'::"char", 'a'::name || 'b', 'b'::name LIKE 'b%' => 31|t|x|A|65|\303|ab|t
SELECT 'a'::name AS n, 'a'::"char" AS c => @types n name, c char

## bytea
SELECT '\x 0A ff'::bytea, 'a\\\000\377'::bytea, length('\001'::bytea) => \x0aff|\x615c00ff|1
SELECT '\x0'::bytea => error 22023
SELECT substr('\x010203'::bytea, 2), position('\x03'::bytea IN '\x010203'), overlay('\x010203'::bytea PLACING '\xff' FROM 2), btrim('\x000100'::bytea, '\x00'), reverse('\x01ff'::bytea), '\x01ff'::bytea LIKE '_\377' => \x0203|3|\x01ff03|\x01|\xff01|t
SELECT get_byte('\x01ff', 1), get_bit('\x0102'::bytea, 9), set_byte('\x01', 0, 258), set_bit('\x00'::bytea, 7, 1), bit_count('\x0f01'::bytea) => 255|1|\x02|\x80|5
SELECT get_byte('\x01', 1) => error 2202E
SELECT md5('\xff'::bytea), length(sha224('a')), length(sha384('a')), length(sha512('a')), crc32('a'), crc32c('a') => 00594fd4f42ba43fc1ca0427a0576295|28|48|64|3904355907|3251651376
SELECT encode('\x00ff5c41', 'escape'), decode('a\001', 'escape'), decode(E'QU\nJD', 'base64'), length(encode(repeat('x', 57)::bytea, 'base64')), length(encode(repeat('x', 58)::bytea, 'BASE64')) => \000\377\\A|\x6101|\x414243|77|81
SELECT convert_to('é', 'LATIN1'), convert_from('\xc3a9', 'utf-8'), convert('\x80', 'WIN1252', 'UTF8'), convert_to('é', 'iso_8859_2') => \xe9|é|\xe282ac|\xe9
SELECT convert_from('\xff', 'UTF8') => error 22021
SELECT convert_to('€', 'LATIN1') => error 22P05
SET bytea_output = escape => ok
SELECT '\x00415c0aff'::bytea, '\x41'::bytea::text => \000A\\\012\377|A

## Functions
SELECT format('%s: %I = %L, %L, 100%%', true, 'Mixed', 'it''s', NULL), format('%2$s %1$s %s', 'a', 'b'), format('[%4s][%-4s][%*s]', 'é', 'b', -3, 'c') => t: "Mixed" = 'it''s', NULL, 100%|b a b|[   é][b   ][c  ]
SELECT format('%s %s', 1) => error 22023
SELECT format('%d', 1) => error 22023
SELECT format('%I', NULL) => error 22004
SELECT quote_literal('a\''b'), quote_literal(1.5), quote_nullable(NULL), concat(true, 1), 'x' || true, concat_ws('-', false, NULL, 2) => E'a\\''b'|'1.5'|'NULL'|t1|xtrue|f-2
SELECT overlay('abcdef' PLACING 'XY' FROM 2 FOR 3), overlay('😀b' PLACING 'X' FROM 2), substring('abcdef' FOR 2 FROM 3), position('😀' IN 'a😀'), 'abc' ^@ 'ab', bit_length('é') => aXYef|😀X|cd|2|t|16
SELECT to_hex(255), to_hex(-1), to_hex(-1::bigint), to_bin(5), to_oct(8) => ff|ffffffff|ffffffffffffffff|101|10
SELECT string_to_array('a,,b,', ','), string_to_array('a😀', NULL), string_to_array('a,b', ''), string_to_array('', ','), string_to_array('a,-', ',', '-'), string_to_array(NULL, ',') => {a,"",b,""}|{a,😀}|{"a,b"}|{}|{a,NULL}|NULL
SELECT * FROM string_to_table('a--b--', '--', '') => a; b; NULL
SELECT length(normalize('é', NFD)), normalize(U&'e\0301') = 'é', 'é' IS NFD NORMALIZED, 'é' IS NORMALIZED, normalize('ﬁ', NFKC) => 2|t|f|t|fi
SELECT parse_ident('A."b""C" . d'), parse_ident('f(x)', false), format('x', VARIADIC NULL::int[]) => {a,"b\"C",d}|{f}|x
SELECT parse_ident('a.') => error 22023
SELECT pg_column_size(1), pg_column_size('abc'::text) - pg_column_size('a'::text), getdatabaseencoding() => 4|2|UTF8

## A constant that is cast to text keeps its trailing spaces beside char(n)
CREATE TABLE padded (c char(3) PRIMARY KEY) => ok
INSERT INTO padded VALUES ('a'), ('b') => ok 2
SELECT 'a'::char(3) = 'a  '::text, 'a  '::text = 'a'::char(3), 'a'::char(3) = 'a  '::varchar, 'a'::char(3) = 'a  ' => f|f|t|t
SELECT c = 'a '::text, c < 'a '::text, c = 'a'::text, c IS DISTINCT FROM 'a '::text, c BETWEEN 'a '::text AND 'c'::text FROM padded ORDER BY c => f|t|t|t|f; f|f|f|t|t
SELECT count(*) FROM padded WHERE c = 'a '::text => 0
SELECT count(*) FROM padded WHERE c IN ('a '::text) => 0
SELECT count(*) FROM padded WHERE c IN ('a '::text, 'b '::text) => 2
SELECT count(*) FROM padded WHERE c = ANY (ARRAY['a '::text]) => 0
SELECT CASE c WHEN 'a '::text THEN 1 ELSE 0 END, nullif(c, 'a '::text) IS NULL FROM padded ORDER BY c => 0|f; 0|f
PREPARE padded_text (text) AS SELECT count(*) FROM padded WHERE c = $1 => ok
EXECUTE padded_text('a ') => 0
EXECUTE padded_text('a') => 1
