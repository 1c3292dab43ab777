## Text
CREATE EXTENSION hstore => ok
SELECT ''::hstore, '  '::hstore, 'size=>9'::hstore, ' weight => error 42601
SELECT 'k=>null, q=>"NULL", e=>"", ""=>x, null=>NuLL'::hstore => ""=>"x", "e"=>"", "k"=>NULL, "q"=>"NULL", "null"=>NULL
SELECT 'bb=>1, é=>2, c=>3, aaa=>4, c=>5'::hstore => "c"=>"3", "bb"=>"1", "é"=>"2", "aaa"=>"4"
SELECT 'a\=b=>c\,d, "q\"r"=>"s\\t", x"y=>=z, p,q=>,r'::hstore => "a=b"=>"c,d", "p,q"=>",r", "q\"r"=>"s\\t", "x\"y"=>"=z"
SELECT E'a\t=>\nb\r'::hstore::text => "a"=>"b"
SELECT 'a'::hstore => error 42601
SELECT 'a=>'::hstore => error 42601
SELECT 'a= >1'::hstore => error 42601
SELECT '=>1'::hstore => error 42601
SELECT 'a=>1 b=>2'::hstore => error 42601
SELECT 'a=>"1'::hstore => error 42601
SELECT 'a=>1\'::hstore => error 42601
SELECT 'a=>1,,'::hstore => error 42601
SELECT hstore 'a=>1', hstore('a=>2'), 'a=>3'::public.hstore, 'a=>4'::varchar::hstore => "a"=>"1"|"a"=>"2"|"a"=>"3"|"a"=>"4"
SELECT 'a=>1'::hstore(3) => error 42601
SELECT ARRAY['a=>1'::hstore, NULL, ''], ('{"x=>\"1 2\"",y=>NULL}'::hstore[])[1] -> 'x', ROW('a=>1'::hstore, 2) => {"\"a\"=>\"1\"",NULL,""}|1 2|("""a""=>""1""",2)

## Constructors and casts
CREATE EXTENSION hstore => ok
SELECT hstore('k', 'v'), hstore('k', NULL), hstore(NULL, 'v'), tconvert('a', 'b') => "k"=>"v"|"k"=>NULL|NULL|"a"=>"b"
SELECT hstore(ARRAY['a', '1', 'b', NULL]), hstore(ARRAY[['c', '3'], ['d', '4']]), hstore('{}'::text[]), ARRAY['x', 'y']::hstore => "a"=>"1", "b"=>NULL|"c"=>"3", "d"=>"4"|''|"x"=>"y"
SELECT hstore(ARRAY['a']) => error 2202E
SELECT hstore(ARRAY[['a', 'b', 'c'], ['d', 'e', 'f']]) => error 2202E
SELECT hstore(ARRAY[NULL, 'b']) => error 22004
SELECT hstore(ARRAY['a', 'b'], ARRAY['1', NULL]), hstore(ARRAY['a'], NULL), hstore(NULL::text[], ARRAY['a']), hstore('{}'::text[], '{}'::text[]) => "a"=>"1", "b"=>NULL|"a"=>NULL|NULL|''
SELECT hstore(ARRAY['a', 'b'], ARRAY['1']) => error 2202E
SELECT hstore(ARRAY['a'], '[2:2]={x}'::text[]) => error 2202E
SELECT hstore(ARRAY['a']::varchar[], ARRAY['b']::varchar[]) => "a"=>"b"
SELECT hstore(ROW(1, true, NULL::text, 'x y'::text, ARRAY[1.5])) => "f1"=>"1", "f2"=>"t", "f3"=>NULL, "f4"=>"x y", "f5"=>"{1.5}"
SELECT h::json, h::jsonb, to_json(h), to_jsonb(ARRAY[h]), json_build_object('h', h) FROM (VALUES ('bb=>1, a=>t, "c\""=>NULL'::hstore), ('')) v(h) => {"a": "t", "bb": "1", "c\"": null}|{"a": "t", "bb": "1", "c\"": null}|{"a": "t", "bb": "1", "c\"": null}|[{"a": "t", "bb": "1", "c\"": null}]|{"h" : {"a": "t", "bb": "1", "c\"": null}}; {}|{}|{}|[{}]|{"h" : {}}
SELECT hstore_to_json_loose(h), hstore_to_jsonb_loose(h), hstore_to_json(h), hstore_to_jsonb(h) FROM (VALUES ('a=>t, b=>f, c=>007, d=>-1.50, e=>2e3, f=>1., g=>true, h=>NULL'::hstore)) v(h) => {"a": true, "b": false, "c": "007", "d": -1.50, "e": 2e3, "f": "1.", "g": "true", "h": null}|{"a": true, "b": false, "c": "007", "d": -1.50, "e": 2000, "f": "1.", "g": "true", "h": null}|{"a": "t", "b": "f", "c": "007", "d": "-1.50", "e": "2e3", "f": "1.", "g": "true", "h": null}|{"a": "t", "b": "f", "c": "007", "d": "-1.50", "e": "2e3", "f": "1.", "g": "true", "h": null}
SELECT '{}'::jsonb::hstore => error 42846
SELECT 1::hstore => error 42846

## Operators and functions
CREATE EXTENSION hstore => ok
CREATE TABLE t (h hstore) => ok
INSERT INTO t VALUES ('color=>red, size=>9, note=>NULL') => ok 1
SELECT h -> 'size', h -> 'note', h -> 'none', h -> ARRAY['size', 'none', NULL], h -> ARRAY[['color'], ['size']], h -> '{}'::text[] FROM t => 9|NULL|NULL|{9,NULL,NULL}|{{red},{9}}|{}
SELECT h ? 'note', h ? 'none', exist(h, 'size'), defined(h, 'note'), defined(h, 'size') FROM t => t|f|t|f|t
SELECT h ?& ARRAY['size', NULL], h ?& '{size,x}', h ?& '{}', h ?| '{x,note}', h ?| '{}', h ?| ARRAY[NULL] FROM t => t|f|t|t|f|f
SELECT h @> 'size=>9', h @> 'size=>8', h @> 'note=>NULL', h @> 'none=>NULL', h @> '', 'size=>9' <@ h, h <@ 'size=>9' FROM t => t|f|t|f|t|t|f
SELECT h || 'size=>10, new=>1', 'size=>10' || h, h || NULL, h || '!'::text FROM t => "new"=>"1", "note"=>NULL, "size"=>"10", "color"=>"red"|"note"=>NULL, "size"=>"9", "color"=>"red"|NULL|"note"=>NULL, "size"=>"9", "color"=>"red"!
SELECT h - 'size'::text, h - ARRAY['size', 'note', NULL], h - 'size=>9, color=>blue, note=>NULL'::hstore FROM t => "note"=>NULL, "color"=>"red"|"color"=>"red"|"color"=>"red"
SELECT h - 'size' FROM t => error 42601
SELECT delete(h, 'size'), delete(h, ARRAY['color']), delete(h, h), slice(h, ARRAY['note', 'size', 'size', 'x', NULL]) FROM t => "note"=>NULL, "color"=>"red"|"note"=>NULL, "size"=>"9"|''|"note"=>NULL, "size"=>"9"
SELECT akeys(h), avals(h), %% h, %# h, hstore_to_array(''), hstore_to_matrix(''), akeys('') FROM t => {note,size,color}|{NULL,9,red}|{note,NULL,size,9,color,red}|{{note,NULL},{size,9},{color,red}}|{}|{}|{}
SELECT skeys(h), svals(h) FROM t => note|NULL; size|9; color|red
SELECT e.* FROM t, each(h) e => note|NULL; size|9; color|red
SELECT each(h) FROM t => (note,); (size,9); (color,red)
SELECT (each(h)).key, (each(h)).value FROM t => note|NULL; size|9; color|red
SELECT count(*) FROM each(NULL) => 0
SELECT h OPERATOR(public.?) 'size', h OPERATOR(public.?&) '{size}', OPERATOR(public.%%) h, public.akeys(h) FROM t => t|t|{note,NULL,size,9,color,red}|{note,size,color}
SELECT h -> 'a' AS a, h -> ARRAY['a'] AS b, h || h AS c, h['a'] AS d, %# h AS e FROM t => @types a text, b _text, c hstore, d text, e _text
SELECT h -> 1 FROM t => error 42883
SELECT h = 'note=>NULL, size=>9, color=>red', h <> '', h #<# 'z=>1', h #<=# h, h #># '', h #>=# 'z=>1', hstore_cmp(h, h) FROM t => t|t|t|t|t|f|0
SELECT 'a' || NULL, NULL || 'a', '{"a": 1}'::jsonb ? 'a', 7 % 4, 5 # 1 => NULL|NULL|t|3|4

## Subscripts and rows
CREATE EXTENSION hstore => ok
CREATE TABLE t (id int, h hstore) => ok
INSERT INTO t VALUES (1, 'a=>1'), (2, NULL) => ok 2
UPDATE t SET h['b'] = 'two', h['a'] = NULL, h[3] = 4 => ok 2
SELECT h, h['b'], h[3], h[NULL], h['none'] FROM t ORDER BY id => "3"=>"4", "a"=>NULL, "b"=>"two"|two|4|NULL|NULL; "3"=>"4", "a"=>NULL, "b"=>"two"|two|4|NULL|NULL
UPDATE t SET h[NULL] = 'x' => error 22004
SELECT h['a']['b'] FROM t => error 0A000
SELECT h['a':'b'] FROM t => error 0A000
UPDATE t SET h['a']['b'] = 'x' => error 0A000
CREATE DOMAIN positive AS int CHECK (VALUE > 0) => ok
CREATE TYPE part AS (id positive, name varchar(5), made date, tags text[]) => ok
SELECT populate_record(NULL::part, 'id=>1, made=>2024-02-29, other=>x, tags=>"{a,b}"'), hstore(NULL::part) => (1,,2024-02-29,"{a,b}")|"id"=>NULL, "made"=>NULL, "name"=>NULL, "tags"=>NULL
SELECT ROW(1, 'bolt', NULL, NULL)::part #= 'name=>NULL, id=>2', populate_record(NULL::part, NULL), populate_record(NULL::part, '') => (2,,,)|NULL|(,,,)
SELECT * FROM populate_record(NULL::part, 'name=>nut') => NULL|nut|NULL|NULL
SELECT populate_record(NULL::part, 'id=>0') => error 23514
SELECT populate_record(NULL::part, 'id=>x') => error 22P02
SELECT populate_record(NULL::part, 'name=>washers') => error 22001
SELECT populate_record(1, 'a=>1') => error 42804
SELECT hstore(t), t #= 'id=>7' FROM t WHERE id = 1 => "h"=>"\"3\"=>\"4\", \"a\"=>NULL, \"b\"=>\"two\"", "id"=>"1"|(7,"""3""=>""4"", ""a""=>NULL, ""b""=>""two""")
CREATE TABLE audit (changed hstore) => ok
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ DECLARE d hstore; BEGIN d := hstore(NEW) - hstore(OLD); d['op'] := TG_OP; INSERT INTO audit VALUES (d); NEW := NEW #= hstore('id', (NEW.id * 2)::text); RETURN NEW; END $$ => ok
CREATE TRIGGER note BEFORE UPDATE ON t FOR EACH ROW EXECUTE FUNCTION note() => ok
UPDATE t SET id = 5 WHERE id = 1 RETURNING id => 10
SELECT * FROM audit => "id"=>"5", "op"=>"UPDATE"

## Order and indexes
CREATE EXTENSION hstore => ok
CREATE TABLE k (h hstore PRIMARY KEY) => ok
INSERT INTO k VALUES ('ab=>c'), ('a=>bc'), ('a=>b, c=>""'), ('a=>b, c=>NULL'), (''), ('""=>NULL'), ('""=>""'), ('b=>1'), ('a=>NULL') => ok 9
INSERT INTO k VALUES ('c=>NULL, a=>b') => error 23505
SELECT string_agg(h::text, ' / ' ORDER BY h) FROM k => ' / ""=>"" / ""=>NULL / "a"=>NULL / "a"=>"bc" / "ab"=>"c" / "a"=>"b", "c"=>"" / "a"=>"b", "c"=>NULL / "b"=>"1"'
SELECT h FROM k ORDER BY h DESC LIMIT 6 => "b"=>"1"; "a"=>"b", "c"=>NULL; "a"=>"b", "c"=>""; "ab"=>"c"; "a"=>"bc"; "a"=>NULL
SELECT count(DISTINCT h - 'c'::text) FROM k => 8
CREATE TABLE t (id int, h hstore) => ok
INSERT INTO t SELECT i, hstore('n', (i % 50)::text) || hstore('k' || i % 70, NULL) FROM generate_series(1, 700) i => ok 700
CREATE INDEX by_gin ON t USING gin (h) => ok
CREATE INDEX by_key ON t ((h -> 'n')) => ok
CREATE INDEX by_hash ON t USING hash (h hash_hstore_ops) => ok
CREATE INDEX by_tree ON t (h btree_hstore_ops) => ok
SELECT count(*) FROM t WHERE h @> 'n=>7' => 14
SELECT count(*) FROM t WHERE h @> 'n=>7, k7=>NULL' => 2
SELECT count(*) FROM t WHERE h @> '' => 700
SELECT count(*) FROM t WHERE h ? 'k3' => 10
SELECT count(*) FROM t WHERE h ?| '{k3,k4,NULL}' => 20
SELECT count(*) FROM t WHERE h ?& '{k3,n}' => 10
SELECT count(*) FROM t WHERE h -> 'n' = '7' => 14
DROP INDEX by_gin => ok
CREATE INDEX by_gist ON t USING gist (h gist_hstore_ops (siglen = 32)) => ok
SELECT count(*) FROM t WHERE 'n=>7' <@ h => 14
CREATE INDEX ON t USING gin (id gin_hstore_ops) => error 42804

## The catalog
CREATE SCHEMA addons => ok
CREATE EXTENSION hstore SCHEMA addons => ok
SELECT typname, nspname, typcategory, typlen, typinput, typarray = 0 FROM pg_type t JOIN pg_namespace n ON n.oid = typnamespace WHERE typname LIKE '%\_hstore' OR typname = 'hstore' ORDER BY 1 => @varies _hstore|addons|A|-1|array_in|t; hstore|addons|U|-1|<<(addons\.)?>>hstore_in|f
CREATE TABLE t (id int, h addons.hstore DEFAULT 'a=>1' CHECK (h OPERATOR(addons.?) 'a')) => ok
CREATE VIEW v AS SELECT h OPERATOR(addons.->) 'a' AS a, addons.akeys(h) AS k, OPERATOR(addons.%%) h AS l, h['a'] AS s FROM t => ok
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 't'::regclass => CHECK ((h OPERATOR(addons.?) 'a'::text))
SELECT regexp_replace(pg_get_viewdef('v'), '\s+', ' ', 'g') => ' SELECT (h OPERATOR(addons.->) 'a'::text) AS a, addons.akeys(h) AS k, (OPERATOR(addons.%%) h) AS l, h['a'::text] AS s FROM t;'
SELECT format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = 't'::regclass AND attname = 'h' => addons.hstore
SELECT data_type, udt_name, column_default FROM information_schema.columns WHERE table_name = 't' AND column_name = 'h' => USER-DEFINED|hstore|'"a"=>"1"'::addons.hstore
DROP VIEW v => ok
DROP EXTENSION hstore => error 2BP01
DROP EXTENSION hstore CASCADE => ok
SELECT * FROM t => (no rows)

## Users' own objects with the same names
CREATE DOMAIN hstore AS text => ok
CREATE FUNCTION slice(text, text[]) RETURNS text LANGUAGE sql RETURN 'own slice' => ok
CREATE FUNCTION hstore(text, text) RETURNS text LANGUAGE sql RETURN $1 || $2 => ok
CREATE FUNCTION each(text) RETURNS int LANGUAGE sql RETURN length($1) => ok
SELECT 'not pairs'::hstore, slice('a', '{b}'), hstore('a', 'b'), each('abc') => not pairs|own slice|ab|3
SELECT * FROM each('abcd') => 4
SELECT typtype FROM pg_type WHERE typname = 'hstore' => d
CREATE EXTENSION hstore => error 42710
DROP DOMAIN hstore => ok
DROP FUNCTION hstore => ok
CREATE TABLE hstore (a int) => ok
SELECT ('(1)'::hstore).a => 1
