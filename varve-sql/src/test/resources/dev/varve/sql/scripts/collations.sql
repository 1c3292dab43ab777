## Orders of languages
CREATE TABLE words (w text) => ok
INSERT INTO words SELECT unnest(string_to_array('a|A|b|B|ab|Ab|a b|a-b|a_b|a1|a10|a2|10|9|_x|ä|Ä|á|à|az|z|Z|zebra|å|aa|ö|ø|oe|o|p|ss|ß|st|ñu|nz|ch|hz|cz|č|ł|lz|l|ı|I|i|İ|e|é|É|f|Яблоко|яблоко|йод|игла|ёж|ежи|άλφα|Βήτα|€5|$5|+1|(x)|', '|')) => ok 63
SELECT string_agg(w, '|' ORDER BY w COLLATE "und-x-icu") FROM words => |_x|(x)|+1|$5|€5|10|9|a|A|á|à|å|ä|Ä|a b|a_b|a-b|a1|a10|a2|aa|ab|Ab|az|b|B|č|ch|cz|e|é|É|f|hz|i|I|İ|ı|l|ł|lz|ñu|nz|o|ö|ø|oe|p|ss|ß|st|z|Z|zebra|άλφα|Βήτα|ёж|ежи|игла|йод|яблоко|Яблоко
SELECT string_agg(w, '|' ORDER BY w COLLATE pg_catalog."en-US-x-icu" DESC) FROM words => Яблоко|яблоко|йод|игла|ежи|ёж|Βήτα|άλφα|zebra|Z|z|st|ß|ss|p|oe|ø|ö|o|nz|ñu|lz|ł|l|ı|İ|I|i|hz|f|É|é|e|cz|ch|č|B|b|az|Ab|ab|aa|a2|a10|a1|a-b|a_b|a b|Ä|ä|å|à|á|A|a|9|10|€5|$5|+1|(x)|_x|
SELECT string_agg(w, '|' ORDER BY w COLLATE "sv-x-icu") FROM words => |_x|(x)|+1|$5|€5|10|9|a|A|á|à|a b|a_b|a-b|a1|a10|a2|aa|ab|Ab|az|b|B|č|ch|cz|e|é|É|f|hz|i|I|İ|ı|l|ł|lz|ñu|nz|o|oe|p|ss|ß|st|z|Z|zebra|å|ä|Ä|ö|ø|άλφα|Βήτα|ёж|ежи|игла|йод|яблоко|Яблоко
SELECT string_agg(w, '|' ORDER BY w COLLATE "da-x-icu") FROM words => |_x|(x)|+1|$5|€5|10|9|A|a|á|à|a b|a_b|a-b|a1|a10|a2|Ab|ab|az|B|b|č|ch|cz|e|É|é|f|hz|I|i|İ|ı|l|ł|lz|ñu|nz|o|oe|p|ss|ß|st|Z|z|zebra|Ä|ä|ø|ö|å|aa|άλφα|Βήτα|ёж|ежи|игла|йод|Яблоко|яблоко
SELECT string_agg(w, '|' ORDER BY w COLLATE "es-x-icu") FROM words => |_x|(x)|+1|$5|€5|10|9|a|A|á|à|å|ä|Ä|a b|a_b|a-b|a1|a10|a2|aa|ab|Ab|az|b|B|č|ch|cz|e|é|É|f|hz|i|I|İ|ı|l|ł|lz|nz|ñu|o|ö|ø|oe|p|ss|ß|st|z|Z|zebra|άλφα|Βήτα|ёж|ежи|игла|йод|яблоко|Яблоко
SELECT string_agg(w, '|' ORDER BY w COLLATE "pl-x-icu") FROM words => |_x|(x)|+1|$5|€5|10|9|a|A|á|à|å|ä|Ä|a b|a_b|a-b|a1|a10|a2|aa|ab|Ab|az|b|B|č|ch|cz|e|é|É|f|hz|i|I|İ|ı|l|lz|ł|ñu|nz|o|ö|ø|oe|p|ss|ß|st|z|Z|zebra|άλφα|Βήτα|ёж|ежи|игла|йод|яблоко|Яблоко
SELECT string_agg(w, '|' ORDER BY w COLLATE "cs-x-icu") FROM words => |_x|(x)|+1|$5|€5|10|9|a|A|á|à|å|ä|Ä|a b|a_b|a-b|a1|a10|a2|aa|ab|Ab|az|b|B|cz|č|e|é|É|f|hz|ch|i|I|İ|ı|l|ł|lz|ñu|nz|o|ö|ø|oe|p|ss|ß|st|z|Z|zebra|άλφα|Βήτα|ёж|ежи|игла|йод|яблоко|Яблоко
SELECT string_agg(w, '|' ORDER BY w COLLATE "tr-x-icu") FROM words => |_x|(x)|+1|$5|€5|10|9|a|A|á|à|å|ä|Ä|a b|a_b|a-b|a1|a10|a2|aa|ab|Ab|az|b|B|č|ch|cz|e|é|É|f|hz|ı|I|i|İ|l|ł|lz|ñu|nz|o|ø|oe|ö|p|ss|ß|st|z|Z|zebra|άλφα|Βήτα|ёж|ежи|игла|йод|яблоко|Яблоко
SELECT string_agg(w, '|' ORDER BY w COLLATE ucs_basic) FROM words => |$5|(x)|+1|10|9|A|Ab|B|I|Z|_x|a|a b|a-b|a1|a10|a2|a_b|aa|ab|az|b|ch|cz|e|f|hz|i|l|lz|nz|o|oe|p|ss|st|z|zebra|Ä|É|ß|à|á|ä|å|é|ñu|ö|ø|č|İ|ı|ł|Βήτα|άλφα|Яблоко|ежи|игла|йод|яблоко|ёж|€5
CREATE COLLATION natural_order (provider = icu, locale = 'en-u-kn-true') => ok
CREATE COLLATION upper_first (provider = icu, locale = 'en@colCaseFirst=upper') => ok
SELECT string_agg(w, '|' ORDER BY w COLLATE natural_order) FROM words WHERE w ~ '\d' => +1|$5|€5|9|10|a1|a2|a10
SELECT string_agg(w, '|' ORDER BY w COLLATE upper_first) FROM words WHERE w ~* '^[ab]+$' => A|a|aa|Ab|ab|B|b
SELECT 'a' < 'B', 'a' < 'B' COLLATE unicode, 'a' COLLATE unicode < 'B', 'a' COLLATE "default" < 'B' => f|t|t|f
SELECT 'a' COLLATE "C" < 'B' COLLATE unicode => error 42P21
SELECT 1 COLLATE "C" => error 42804
  differs (is accepted on a value of any type) => 1
SELECT 1 COLLATE "unicode" => error 42804
SELECT 'a' COLLATE missing => error 42704

## Columns, indexes and user-defined collations
CREATE SCHEMA lib => ok
CREATE COLLATION lib.caseless (provider = icu, locale = 'und-u-ks-level2', deterministic = false) => ok
CREATE COLLATION lib.caseless FROM "C" => error 42710
CREATE COLLATION IF NOT EXISTS lib.caseless FROM "C" => ok
CREATE COLLATION loose (provider = icu, locale = 'und-u-ks-level1', deterministic = false) => ok
CREATE COLLATION german FROM "de-x-icu" => ok
CREATE COLLATION bad (locale = 'C', deterministic = false) => error 0A000
CREATE COLLATION bad (provider = icu) => error 42P17
CREATE TABLE people (login varchar(8) COLLATE lib.caseless PRIMARY KEY, name text DEFAULT 'none' COLLATE german, plain text COLLATE "C", tags text[] COLLATE unicode) => ok
INSERT INTO people VALUES ('Ann', 'Zoë', 'x', '{b}'), ('bob', 'émile', 'Y', '{C}'), ('CAT', DEFAULT, 'z', '{a}') => ok 3
INSERT INTO people VALUES ('ANN') => error 23505
INSERT INTO people VALUES ('much too long') => error 22001
SELECT login, pg_typeof(login), pg_typeof(name) FROM people WHERE login = 'BOB' => bob|character varying|text
SELECT login FROM people WHERE login = upper('cat') OR login LIKE 'aN%' ORDER BY login => Ann; CAT
SELECT login FROM people WHERE login = 'BOB' COLLATE "C" => (no rows)
SELECT name FROM people ORDER BY name => émile; none; Zoë
SELECT name COLLATE "C" FROM people ORDER BY 1 => Zoë; none; émile
SELECT upper(name) FROM people ORDER BY 1 => ÉMILE; NONE; ZOË
SELECT name || '!', length(name) FROM people WHERE name > 'f' ORDER BY 1 => none!|4; Zoë!|3
SELECT min(name), max(name) FROM people => émile|Zoë
SELECT tags FROM people ORDER BY tags => {a}; {b}; {C}
SELECT to_json(p) FROM people p WHERE login = 'cat' => {"login":"CAT","name":"none","plain":"z","tags":["a"]}
SELECT 'Émile' = name COLLATE loose FROM people ORDER BY login => f; t; f
SELECT count(DISTINCT w COLLATE loose) FROM unnest('{a,Á,b}'::text[]) w => 2
CREATE UNIQUE INDEX ON people (plain COLLATE loose) => ok
INSERT INTO people VALUES ('dan', '', 'X') => error 23505
CREATE INDEX ON people (name) => ok
SELECT name FROM people WHERE name BETWEEN 'e' AND 'O' ORDER BY name DESC => none; émile
CREATE TABLE posts (author varchar(8) COLLATE lib.caseless REFERENCES people) => ok
INSERT INTO posts VALUES ('ANN') => ok 1
SELECT name FROM posts JOIN people ON author = login => Zoë
SELECT attname, format_type(atttypid, atttypmod), collname FROM pg_attribute JOIN pg_collation c ON c.oid = attcollation WHERE attrelid = 'people'::regclass AND attname <> 'plain' ORDER BY attnum => login|character varying(8)|caseless; name|text|german; tags|text[]|unicode
SELECT collname, collprovider, collisdeterministic, colllocale FROM pg_collation WHERE collnamespace <> 'pg_catalog'::regnamespace ORDER BY 1 => caseless|i|f|und-u-ks-level2; german|i|t|de; loose|i|f|und-u-ks-level1
CREATE VIEW sorted AS SELECT plain FROM people ORDER BY plain COLLATE german => ok
SELECT pg_get_viewdef('sorted') => ' SELECT plain\n   FROM people\n  ORDER BY (plain COLLATE german);'
SELECT * FROM sorted => x; Y; z
DROP COLLATION german => error 2BP01
ALTER TABLE people ALTER name TYPE text COLLATE "C" => ok
SELECT name FROM people ORDER BY name => Zoë; none; émile
DROP COLLATION german => error 2BP01
DROP COLLATION german CASCADE => ok
SELECT * FROM sorted => error 42P01
DROP COLLATION IF EXISTS german => ok
DROP COLLATION loose CASCADE => ok
INSERT INTO people VALUES ('dan', '', 'X') => ok 1
CREATE DOMAIN label AS text COLLATE unicode => ok
SELECT 'a'::label < 'B' => t
CREATE TABLE wrong (n int COLLATE "C") => error 42804
DROP SCHEMA lib CASCADE => ok
SELECT count(*) FROM pg_attribute WHERE attrelid = 'people'::regclass AND attnum > 0 AND NOT attisdropped => 3
