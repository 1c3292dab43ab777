## Text
SELECT '{[5,8), [1,3], empty , (2,4]}'::int4multirange, ' { } '::nummultirange, '{(,1),[1,2)}'::nummultirange, '{(,1),(1,)}'::nummultirange => {[1,8)}|{}|{(,2)}|{(,1),(1,)}
SELECT '{["2024-01-01 10:00","2024-01-02")}'::tstzmultirange, '{[2024-01-01,2024-01-02],[2024-01-03,)}'::datemultirange, ARRAY['{[1,2),[4,5)}'::int8multirange] => {["2024-01-01 10:00:00+00","2024-01-02 00:00:00+00")}|{[2024-01-01,)}|{"{[1,2),[4,5)}"}
SELECT '{[1,2),}'::int4multirange => error 22P02
SELECT '{,}'::int4multirange => error 22P02
SELECT '{[1,2)[3,4)}'::int4multirange => error 22P02
SELECT '[1,2)'::int4multirange => error 22P02
SELECT '{[1,2}'::int4multirange => error 22P02
SELECT '{[3,2)}'::int4multirange => error 22000
SELECT int4multirange(), int4multirange(int4range(1, 3)), int4multirange('[1,3)', '[7,9)', '[3,4)'), int4multirange(NULL), multirange(numrange(1, 2)), int4range(1, 2)::int4multirange => {}|{[1,3)}|{[1,4),[7,9)}|NULL|{[1,2)}|{[1,2)}
SELECT int4multirange('[1,2)', NULL) => error 22004
SELECT typname, typtype, typcategory, typarray FROM pg_type JOIN pg_range ON oid = rngmultitypid ORDER BY 1 => datemultirange|m|R|6155; int4multirange|m|R|6150; int8multirange|m|R|6157; nummultirange|m|R|6151; tsmultirange|m|R|6152; tstzmultirange|m|R|6153

## Operators
CREATE TABLE t (m int4multirange PRIMARY KEY) => ok
INSERT INTO t VALUES ('{}'), ('{(,)}'), ('{[1,3)}'), ('{[1,3),[5,8)}'), ('{[3,5)}'), ('{[2,6),[8,)}'), ('{(,1),[6,7)}'), ('{[8,9)}') => ok 8
SELECT m, lower(m), upper(m), isempty(m), lower_inc(m), upper_inf(m), range_merge(m), m @> 2, 6 <@ m FROM t ORDER BY m => {}|NULL|NULL|t|f|f|empty|f|f; {(,1),[6,7)}|NULL|7|f|f|f|(,7)|f|t; {(,)}|NULL|NULL|f|f|t|(,)|t|t; {[1,3)}|1|3|f|t|f|[1,3)|t|f; {[1,3),[5,8)}|1|8|f|t|f|[1,8)|t|t; {[2,6),[8,)}|2|NULL|f|t|t|[2,)|t|f; {[3,5)}|3|5|f|t|f|[3,5)|f|f; {[8,9)}|8|9|f|t|f|[8,9)|f|f
SELECT md5(string_agg(concat(a.m + b.m, a.m * b.m, a.m - b.m, a.m @> b.m, a.m <@ b.m, a.m && b.m, a.m << b.m, a.m >> b.m, a.m &< b.m, a.m &> b.m, a.m -|- b.m, a.m < b.m), '' ORDER BY a.m, b.m)) FROM t a, t b => 10c4cf0b0b4b80ba71bc756911522279
SELECT md5(string_agg(concat(m @> r, r @> m, m <@ r, r <@ m, m && r, r && m, m << r, r << m, m &< r, r &> m, m -|- r, r -|- m), '' ORDER BY m, r)) FROM t, unnest('{empty,"[1,3)","[3,5)","[0,9)","[8,)"}'::int4range[]) r => b3ea77ab39895f29c37ce6aa7489869f
SELECT count(*) FROM t WHERE m && '{[4,5)}' => 3
SELECT unnest(m) FROM t WHERE lower(m) = 2 => [2,6); [8,)
SELECT range_agg(m), range_intersect_agg(m) FROM t WHERE m @> 2 AND NOT lower_inf(m) => {[1,)}|{[2,3)}
SELECT range_agg(int4range(i % 1100 * 2, i % 1100 * 2 + 1 + i / 1100)), range_intersect_agg(int4range(i, 5000)), range_agg(NULL::int4range) FROM generate_series(0, 2199) i => {[0,2200)}|[2199,5000)|NULL
CREATE FUNCTION widest(anymultirange) RETURNS anyrange LANGUAGE sql AS 'SELECT range_merge($1)' => ok
SELECT widest('{[1,2),[4,5)}'::nummultirange) => [1,5)
CREATE TABLE u (m int4multirange, EXCLUDE USING gist (m WITH &&)) => ok
INSERT INTO u VALUES ('{[1,2),[9,10)}'), ('{[3,4)}') => ok 2
INSERT INTO u VALUES ('{[9,12)}') => error 23P01

## Users' ranges
CREATE TYPE floatrange AS RANGE (subtype = float8, subtype_diff = float8mi) => ok
CREATE SCHEMA s => ok
CREATE TYPE s.words AS RANGE (subtype = text, collation = "C") => ok
CREATE TYPE steps AS RANGE (subtype = int, multirange_type_name = stairs) => ok
SELECT floatrange(1.5, 3), floatrange(1, 2, '[]') @> 2::float8, '[1,2]'::floatrange * '(1.5,)', upper(floatrange(1, 2.5)), floatmultirange(floatrange(1, 2), floatrange(2, 3)) => [1.5,3)|t|(1.5,2]|2.5|{[1,3)}
SELECT s.words('a b', 'c"\'), s.words('', NULL), '{[a,"b)"], [x,y)}'::s.words_multirange, s.words('a', 'c') @> 'b'::text => ["a b","c""\\")|["",)|{[a,"b)"],[x,y)}|t
SELECT steps(1, 2, '(]'), '{[1,2],[3,4]}'::stairs, pg_typeof(multirange(steps(1, 2))) => (1,2]|{[1,2],[3,4]}|stairs
SELECT steps(1) => error 42883
SELECT steps(1, 2) && int4range(1, 2) => error 42883
CREATE TABLE t (a float8, b float8, r floatrange, many floatrange[], EXCLUDE USING gist (floatrange(a, b) WITH &&)) => ok
INSERT INTO t VALUES (1, 2, '[1,2)', ARRAY[floatrange(0, 1)]), (2, 3, '[2,3)', NULL) => ok 2
INSERT INTO t VALUES (2.5, 4) => error 23P01
SELECT range_agg(r), max(many::text) FROM t => {[1,3)}|{"[0,1)"}
SELECT lower(r), count(*) FROM t GROUP BY lower(r) ORDER BY 1 => 1|1; 2|1
CREATE VIEW v AS SELECT s.words('a', 'b') AS w => ok
SELECT w, pg_get_viewdef('v') LIKE '%s.words(%' FROM v => [a,b)|t
SELECT t.typname, t.typtype, rngsubtype::regtype, m.typname, m.typtype FROM pg_range JOIN pg_type t ON t.oid = rngtypid JOIN pg_type m ON m.oid = rngmultitypid WHERE t.typname IN ('words', 'steps') ORDER BY 1 => steps|r|integer|stairs|m; words|r|text|words_multirange|m
CREATE FUNCTION same(anyrange) RETURNS anyrange LANGUAGE sql AS 'SELECT $1' => ok
SELECT same(steps(1, 2, '[]')) => [1,2]
ALTER TYPE steps RENAME TO paces => ok
SELECT '[1,2]'::paces, pg_typeof(range_merge('{}'::stairs)) => [1,2]|paces
DROP TYPE stairs => error 2BP01
DROP TYPE paces => ok
SELECT '{}'::stairs => error 42704
DROP TYPE s.words => error 2BP01
DROP TYPE floatrange => error 2BP01
DROP TYPE floatrange CASCADE => ok
INSERT INTO t VALUES (2.5, 4) RETURNING * => 2.5|4
DROP SCHEMA s CASCADE => ok
CREATE TYPE bad AS RANGE (multirange_type_name = x) => error 42601
CREATE TYPE bad AS RANGE (subtype = int[]) => @varve error 0A000
