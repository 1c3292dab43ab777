## Normal form
SELECT 'lax $.a . "b c"[1, 2 to last].*[*].**{1 to 2}'::jsonpath, 'strict $ ? (@.a>1 && !(@.b==$v || exists(@.c)))'::jsonpath => $."a"."b c"[1,2 to last].*[*].**{1 to 2}|strict $?(@."a" > 1 && !(@."b" == $"v" || exists (@."c")))
SELECT '1+2*-$.a'::jsonpath, '(1+2)*3'::jsonpath, '(-1.50e1).abs()'::jsonpath, '0x1F + 1_000 + .5'::jsonpath, '$ ? (@ like_regex "^a" flag "mi" && (@ starts with "\u0041") is unknown)'::jsonpath => (1 + 2 * -$."a")|((1 + 2) * 3)|(-15.0).abs()|((31 + 1000) + 0.5)|$?(@ like_regex "^a" flag "im" && (@ starts with "A") is unknown)
SELECT '@.a'::jsonpath => error 42601
SELECT '$.a &&'::jsonpath => error 42601
SELECT '1a'::jsonpath => error 42601
SELECT '$ ? (@ like_regex "(")'::jsonpath => error 2201B
CREATE TABLE p (p jsonpath) => ok
INSERT INTO p VALUES ('$.a[*] ? (@ > 1)') => ok 1
SELECT p, jsonb_path_query_array('{"a":[1,2,3]}', p) FROM p => $."a"[*]?(@ > 1)|[2, 3]

## Selecting
CREATE TABLE t AS SELECT '{"rooms":[{"name":"hall","area":12.5,"tags":["a","b"]},{"name":"Lab","area":30},{"name":"attic","area":null}],"n":2}'::jsonb AS j => ok 1
SELECT jsonb_path_query_array(j, '$.rooms.name'), jsonb_path_query_array(j, '$.rooms[0, last].name'), jsonb_path_query_array(j, '$.rooms[$.n - 1 to 9].area'), jsonb_path_query_array(j, 'strict $.**.tags[*]') FROM t => ["hall", "Lab", "attic"]|["hall", "attic"]|[30, null]|["a", "b"]
SELECT q FROM t, jsonb_path_query(j, '$.rooms[*] ? (@.area > $min || @.name like_regex "^A" flag "i").name', '{"min":20}') q => "Lab"; "attic"
SELECT j @? '$.rooms ? (@.tags == "b")', j @? 'strict $.x', j @? '$.x', j @@ '$.n == 2', j @@ '$.n == "2"', j @@ '$.n', j @@ '$.rooms.area > 20', j @@ 'strict $.rooms[*].name > 1' FROM t => t|NULL|f|t|NULL|NULL|t|NULL
SELECT jsonb_path_query_first(j, 'strict $.rooms[*].tags') FROM t => error 2203A
SELECT jsonb_path_query_array(j, 'strict $.rooms[*].tags', '{}', true) FROM t => [["a", "b"]]
SELECT jsonb_path_exists(j, '$.n ? (@ > $missing)') FROM t => error 42704
SELECT jsonb_path_match(j, '$.n') FROM t => error 22038
SELECT jsonb_path_query_first(j, '$.n / 0') FROM t => error 22012
SELECT jsonb_path_query_first(j, '$.rooms.area + 1') FROM t => error 22038

## Methods
SELECT jsonb_path_query_array('[-1.5,2]', '$.abs().ceiling()'), jsonb_path_query_array('[[1],"a"]', '$[*].size()'), jsonb_path_query_array('[null,{}]', '$[*].type()'), jsonb_path_query_array('[1,2]', '-$'), jsonb_path_query_array('{"a":1}', '$.keyvalue()') => [2, 2]|[1, 1]|["null", "object"]|[-1, -2]|[{"id": 0, "key": "a", "value": 1}]
SELECT jsonb_path_query_array('["12",1.5]', '$.integer()'), jsonb_path_query_array('["1e2",2]', '$.double()'), jsonb_path_query_array('["yes",0]', '$.boolean()'), jsonb_path_query_array('1.256', '$.decimal(4,2).string()') => [12, 2]|[100, 2]|[true, false]|["1.26"]
SELECT jsonb_path_query_array('"x"', '$.number()') => error 22036
SELECT jsonb_path_query_array('["2024-02-29","10:00:00+02","2024-02-29 10:00:00.5","2024-02-29T10:00:00-03:30"]', '$.datetime()') => ["2024-02-29", "10:00:00+02:00", "2024-02-29T10:00:00.5", "2024-02-29T10:00:00-03:30"]
SELECT jsonb_path_query_array('["2024-02-28","2024-03-01 10:00:00","10:00:00"]', '$ ? (@.datetime() > "2024-02-29".date())'), jsonb_path_query_array('"10:00:00.456"', '$.time(1)') => ["2024-03-01 10:00:00"]|["10:00:00.5"]
SELECT jsonb_path_match('"2024-02-29"', '$.datetime() < "2024-02-29 01:00:00+00".datetime()') => error 0A000
SELECT jsonb_path_match_tz('"2024-02-29"', '$.datetime() < "2024-02-29 01:00:00+00".datetime()') => t
SELECT jsonb_path_query_array('["29.02.2024 10:30 -05","29.02.2024","x"]', '$[*] ? (@.datetime("dd.mm.yyyy HH24:MI TZH").type() starts with "timestamp").datetime("dd.mm.yyyy HH24:MI TZH")'), jsonb_path_query_first('"10:30"', '$.datetime("HH24:MI")'), jsonb_path_query_first('"2024/60"', '$.datetime("YYYY/DDD")') => ["2024-02-29T10:30:00-05:00"]|"10:30:00"|"2024-02-29"
SELECT jsonb_path_query_first('"2024-02-29"', '$.datetime("YYYY/MM/DD")') => error 22007
SELECT jsonb_path_query_first('"NaN"', '$.number()') => error 22036

## SQL/JSON
SELECT '1' IS JSON, '{' IS JSON, '[]' IS NOT JSON OBJECT, '"a"' IS JSON SCALAR, '[{"a":1,"a":2}]' IS JSON WITH UNIQUE KEYS, NULL::text IS JSON, '[]'::jsonb IS JSON ARRAY => t|f|t|t|f|NULL|t
SELECT JSON_OBJECT('a': 1, 'b' VALUE NULL), JSON_OBJECT('b': NULL, 'a': '[1]' FORMAT JSON ABSENT ON NULL RETURNING jsonb), JSON_OBJECT(), JSON_ARRAY(1, NULL, 'x'), JSON_ARRAY(NULL NULL ON NULL RETURNING text) => {"a" : 1, "b" : null}|{"a": [1]}|{}|[1, "x"]|[null]
SELECT JSON_OBJECT('a': 1, 'a': 2 WITH UNIQUE KEYS) => error 22030
SELECT JSON_ARRAYAGG(v ORDER BY v DESC), JSON_OBJECTAGG(k: v ABSENT ON NULL RETURNING jsonb) FILTER (WHERE k < 'c') FROM (VALUES ('a', 1), ('b', NULL), ('c', 3)) t(k, v) => [3, 1]|{"a": 1}
SELECT JSON('{"a": 1}'), JSON_SCALAR('a'), JSON_SERIALIZE('[1, 2]' RETURNING bytea) => {"a": 1}|"a"|\x5b312c20325d
SELECT JSON_EXISTS('{"a":1}', '$.a ? (@ < $x)' PASSING 2 AS x), JSON_EXISTS('1', 'strict $.a'), JSON_EXISTS('1', 'strict $.a' UNKNOWN ON ERROR) => t|f|NULL
SELECT JSON_VALUE('{"a":"7"}', '$.a' RETURNING int) + 1, JSON_VALUE('{"a":[1]}', '$.a'), JSON_VALUE('{}', '$.a' DEFAULT 'none' ON EMPTY), JSON_VALUE('"x"', '$' RETURNING int DEFAULT 0 ON EMPTY DEFAULT -1 ON ERROR), JSON_VALUE('true', '$'), JSON_VALUE('"abc"', '$' RETURNING varchar(2)) => 8|NULL|none|-1|t|NULL
SELECT JSON_VALUE('[1,2]', '$[*]' ERROR ON ERROR) => error 22034
SELECT JSON_VALUE('{}', '$.a' ERROR ON EMPTY) => error 22035
SELECT JSON_QUERY('[1,2]', '$[*]' WITH WRAPPER), JSON_QUERY('[1]', '$[*]' WITH CONDITIONAL WRAPPER), JSON_QUERY('[1,2]', '$[*]' EMPTY OBJECT ON ERROR), JSON_QUERY('"a"', '$' RETURNING text), JSON_QUERY('"[1]"', '$' OMIT QUOTES), JSON_QUERY('[1,2]', '$' RETURNING int[]), JSON_QUERY('null', '$'), JSON_QUERY('1', '$.a' WITH WRAPPER) => [1, 2]|1|{}|"a"|[1]|{1,2}|null|NULL
SELECT JSON_VALUE('1', '$'), JSON_QUERY('1', '$'), JSON_ARRAY() => @types json_value text, json_query jsonb, json_array json

## JSON_TABLE
CREATE TABLE t AS SELECT '[{"id":1,"tags":["a","b"],"parts":[{"n":5}],"o":{"x":1}},{"id":"x"},{"id":3,"tags":"c"}]'::jsonb AS j => ok 1
SELECT r.* FROM t, JSON_TABLE(j, '$[*]' COLUMNS (n FOR ORDINALITY, id int DEFAULT -1 ON ERROR, o jsonb, has boolean EXISTS PATH '$.tags', tags text PATH '$.tags[*]' WITH WRAPPER)) r => 1|1|{"x": 1}|t|["a", "b"]; 2|-1|NULL|f|NULL; 3|3|NULL|t|["c"]
SELECT r.* FROM t, JSON_TABLE(j, '$[*] ? (@.id != $skip)' AS root PASSING 3 AS skip COLUMNS (NESTED PATH '$.tags[*]' COLUMNS (i FOR ORDINALITY, tag text PATH '$'), id text, NESTED '$.parts[*]' COLUMNS (n int))) AS r => 1|1|a|NULL; 1|2|b|NULL; 1|NULL|NULL|5
SELECT r.* FROM t, JSON_TABLE(j, '$[*]' COLUMNS (id text, NESTED '$.tags[*]' COLUMNS (tag text PATH '$'))) r(a, b) => 1|a; 1|b; x|NULL; 3|c
SELECT * FROM JSON_TABLE('[{"a":"x"}]', '$[*]' COLUMNS (a int ERROR ON ERROR)) => error 22P02
SELECT count(*) FROM JSON_TABLE('1', 'strict $.a' COLUMNS (a int)) => 0
SELECT count(*) FROM JSON_TABLE('1', 'strict $.a' COLUMNS (a int) ERROR ON ERROR) => error 2203A
SELECT JSON_ARRAY(SELECT g FROM generate_series(1, 3) g ORDER BY g DESC) => [3, 2, 1]
