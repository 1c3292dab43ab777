## Normal form
SELECT ' { "bb":1.50, "a" :[ true,null ], "c":1e2, "a":{"é":"\u00e9\n\u0001\/"} } '::jsonb, '-0'::jsonb, '1E-3'::jsonb => {"a": {"é": "é\n\u0001/"}, "c": 100, "bb": 1.50}|0|0.001
SELECT '{"a":1,}'::jsonb => error 22P02
SELECT '"\ud83d"'::jsonb => error 22P02
SELECT '1e999999999999'::jsonb => error 22003
SELECT jsonb_pretty('[1,{"a":[]}]') = E'[\n    1,\n    {\n        "a": [\n        ]\n    }\n]' => t
SELECT '{}'::jsonb -> 'a' AS a, '1'::json::jsonb AS b, to_jsonb(1) AS c, '1'::jsonb::json AS d => @types a jsonb, b jsonb, c jsonb, d json

## Order, grouping and keys
CREATE TABLE d (j jsonb PRIMARY KEY) => ok
INSERT INTO d VALUES ('{"b":1}'), ('{"a":2,"b":0}'), ('{"aa":1}'), ('{}'), ('[]'), ('[[]]'), ('[2]'), ('[1,1]'), ('true'), ('false'), ('10'), ('9.5'), ('-2'), ('-10'), ('0'), ('"a"'), ('""'), ('"B"'), ('null') => ok 19
SELECT j FROM d ORDER BY j => []; null; ""; "B"; "a"; -10; -2; 0; 9.5; 10; false; true; [2]; [[]]; [1, 1]; {}; {"aa": 1}; {"b": 1}; {"a": 2, "b": 0}
SELECT j FROM (SELECT j FROM d UNION ALL SELECT '10.0') u WHERE j > '9' AND j < '[1]' GROUP BY j HAVING count(*) = 1 ORDER BY j DESC => true; false; 9.5
INSERT INTO d VALUES ('{"b":0.0, "a":2.00}') => error 23505
SELECT count(*) FROM d WHERE j IN ('1e1', '{"b": 1.0}', '[3]') => 2
SELECT count(*) FROM d a JOIN (VALUES ('9.50'::jsonb), ('[1.0,1]')) b(j) USING (j) => 2

## Reading
CREATE TABLE t AS SELECT '{"n":5,"s":"x","z":null,"l":[1,"two",{"k":[3]}]}'::jsonb AS j => ok 1
SELECT j -> 's', j ->> 's', j -> 'z', j ->> 'z', j -> 'l' -> -1, j -> 'l' ->> 1, j -> 0, j -> 'l' -> '0', j -> 'n' -> 0 FROM t => "x"|x|null|NULL|{"k": [3]}|two|NULL|NULL|5
SELECT j #> '{l,2,k,0}', j #>> '{l,-2}', j #> '{l,x}', j -> 's' #>> '{}', j #> '{l,NULL}', jsonb_extract_path(j, 'l', '0'), jsonb_extract_path_text(j, 's') FROM t => 3|two|NULL|x|NULL|1|x
SELECT j ? 'z', j ? 'x', j -> 'l' ? 'two', j -> 's' ? 'x', j ?| '{q,n}', j ?& '{q,n}', j ?& '{}' FROM t => t|f|t|t|t|f|t
SELECT j @> '{"l":[{"k":[]},1.0]}', j @> '{"l":1}', j -> 'l' @> '1', '1' @> j -> 'l', '{"n":5}' <@ j, '[[1]]'::jsonb @> '[1]' FROM t => error 42883
SELECT jsonb_agg(g) @> jsonb_agg(g) FILTER (WHERE g % 2 = 0), jsonb_agg(g) @> jsonb_agg(g + 1) FROM generate_series(1, 300) g => t|f
SELECT (j -> 'n')::int + 1, (j -> 'z')::numeric, '2.5'::jsonb::int, 'true'::jsonb::boolean, '0.1'::jsonb::float8, jsonb_typeof(j -> 'z'), jsonb_array_length(j -> 'l') FROM t => 6|NULL|3|t|0.1|null|3
SELECT (j -> 's')::int FROM t => error 22023
SELECT jsonb_array_length(j) FROM t => error 22023
SELECT e.* FROM t, jsonb_each(j) e => l|[1, "two", {"k": [3]}]; n|5; s|"x"; z|null
SELECT e.* FROM t, jsonb_each_text(j) e => l|[1, "two", {"k": [3]}]; n|5; s|x; z|NULL
SELECT value, n FROM t, jsonb_array_elements_text(j -> 'l') WITH ORDINALITY e(value, n) => 1|1; two|2; {"k": [3]}|3
SELECT k FROM t, jsonb_object_keys(j) k => l; n; s; z

## Changing
SELECT '{"a":1,"b":2}'::jsonb || '{"a":[]}', '[1]'::jsonb || '2', '{}'::jsonb || '[1]', '1'::jsonb || 'x'::text => {"a": [], "b": 2}|[1, 2]|[{}, 1]|1x
SELECT '{"a":1,"b":2}'::jsonb - 'a', '["a",1,"a"]'::jsonb - 'a', '[1,2,3]'::jsonb - -1, '[1]'::jsonb - 5, '{"a":1,"b":2,"c":3}'::jsonb - '{a,c}'::text[], '{"a":[1,2]}'::jsonb #- '{a,0}' => {"b": 2}|[1]|[1, 2]|[1]|{"b": 2}|{"a": [2]}
SELECT '{"a":1}'::jsonb - 0 => error 22023
SELECT jsonb_set('{"a":[1]}', '{a,0}', '2'), jsonb_set('{"a":[1]}', '{a,-5}', '2'), jsonb_set('{"a":[1]}', '{b}', '2', false), jsonb_set('{}', '{b,c}', '2'), jsonb_set('{"z":1}', '{m}', '2') => {"a": [2]}|{"a": [2, 1]}|{"a": [1]}|{}|{"m": 2, "z": 1}
SELECT jsonb_set('[1]', '{x}', '2') => error 22P02
SELECT jsonb_insert('[1,2]', '{1}', '0'), jsonb_insert('[1,2]', '{-1}', '0', true), jsonb_insert('{"a":{}}', '{a,b}', '0') => [1, 0, 2]|[1, 2, 0]|{"a": {"b": 0}}
SELECT jsonb_insert('{"a":1}', '{a}', '0') => error 22023
SELECT jsonb_set_lax('{"a":1}', '{a}', NULL), jsonb_set_lax('{"a":1}', '{a}', NULL, true, 'delete_key'), jsonb_strip_nulls('{"a":null,"b":[null,{"c":null}]}'), jsonb_strip_nulls('[null,1]', true) => {"a": null}|{}|{"b": [null, {}]}|[1]

## Building
SELECT jsonb_build_object('b', 1, 'a', '{1,NULL}'::int[], 'b', 'x', 3, true), jsonb_build_array(), jsonb_object('{k,v,a,NULL}'), to_jsonb('NaN'::float8), to_jsonb('a"b'::text) => {"3": true, "a": [1, null], "b": "x"}|[]|{"a": null, "k": "v"}|"NaN"|"a\"b"
SELECT jsonb_build_object('a') => error 22023
SELECT jsonb_agg(v ORDER BY k DESC), jsonb_object_agg(k, v), jsonb_agg_strict(v ORDER BY k DESC), jsonb_agg(v) FILTER (WHERE false) FROM (VALUES ('a', 1), ('b', NULL), ('c', 3)) t(k, v) => [3, null, 1]|{"a": 1, "b": null, "c": 3}|[3, 1]|NULL
SELECT jsonb_object_agg_unique(1, g) FROM generate_series(1, 2) g => error 22030
SELECT * FROM jsonb_to_recordset('[{"a":1,"b":[[1],[2]],"c":{"x":1}},{"a":"2","d":"2024-02-29","c":null}]') AS r(a int, b int[], c jsonb, d date) => 1|{{1},{2}}|{"x": 1}|NULL; 2|NULL|NULL|2024-02-29
SELECT * FROM jsonb_to_record('{"a":[[1],2]}') AS r(a int[]) => error 22P02

## Subscripts
CREATE TABLE t (id int, j jsonb) => ok
INSERT INTO t VALUES (1, '{"a":[1]}'), (2, NULL) => ok 2
SELECT j['a'][0], j['a'][-1], j['b'], j['a']['0'], j[0] FROM t WHERE id = 1 => 1|1|NULL|1|NULL
UPDATE t SET j['a'][3]['k'] = '"v"', j['z'] = NULL RETURNING j => {"a": [1, null, null, {"k": "v"}], "z": null}; {"a": [null, null, null, {"k": "v"}], "z": null}
UPDATE t SET j['z']['y'] = '1' => error 22023
UPDATE t SET j['a'][-9] = '1' => error 22023

## Rows
CREATE TABLE p (a int, b text[], c char(2), d jsonb) => ok
INSERT INTO p SELECT * FROM jsonb_populate_recordset(NULL::p, '[{"a":1,"b":["x",null],"c":"y","d":{"k":1}},{"b":"{z}","e":0}]') => ok 2
SELECT to_jsonb(p), row_to_json(p) FROM p => {"a": 1, "b": ["x", null], "c": "y ", "d": {"k": 1}}|{"a":1,"b":["x",null],"c":"y ","d":{"k": 1}}; {"a": null, "b": ["z"], "c": null, "d": null}|{"a":null,"b":["z"],"c":null,"d":null}
SELECT jsonb_populate_record(p, '{"a":null,"c":"q"}'), jsonb_populate_record_valid(p, '{"c":"long"}') FROM p WHERE a = 1 => (,"{x,NULL}","q ","{""k"": 1}")|f
SELECT * FROM json_populate_record(NULL::record, '{"x":1}') AS r(x int, y int) => 1|NULL
SELECT ARRAY['{"b":1, "a":2}'::jsonb], jsonb_build_array(VARIADIC ARRAY[1, 2]), '{"a":1}'::jsonb ?| ARRAY['a'], jsonb_extract_path('{"a":[5]}', VARIADIC '{a,0}') => {"{\"a\": 2, \"b\": 1}"}|[1, 2]|t|5
CREATE DOMAIN positive AS p CHECK ((VALUE).a > 0) => ok
SELECT jsonb_populate_record(NULL::positive, '{"a":-1}') => error 23514
SELECT r.a FROM jsonb_populate_recordset(NULL::positive, '[{"a":1}]') r => 1

## Equal values keep their own spelling
SELECT g, max(CASE WHEN g > 0 THEN '1.0'::jsonb END::text), max(CASE WHEN g > 0 THEN '1.00'::jsonb END::text), max(CASE WHEN g > 0 THEN '[ ]'::json END::text), max(CASE WHEN g > 0 THEN '[]'::json END::text) FROM generate_series(1, 1) g GROUP BY g => 1|1.0|1.00|[ ]|[]
SELECT '[1.0]'::jsonb @> '1', '[1.0]'::jsonb @> '[1]', (SELECT count(DISTINCT j) FROM (VALUES ('[1]'::jsonb), ('[1.0]')) t(j)) => t|t|1
CREATE TABLE t (j jsonb) => ok
INSERT INTO t VALUES ('1.0'), ('1.00') => ok 2
SELECT (SELECT j::text) FROM t => 1.0; 1.00
