## The text is kept
SELECT ' {"b": 1,  "a":"\u00e9", "b":1e2} '::json => ' {"b": 1,  "a":"\u00e9", "b":1e2} '
SELECT j -> 'a', j ->> 'a', j -> 'b', j #> '{a,1,c}', json_typeof(j), json_array_length(j -> 'a') FROM (SELECT ' {"b": 1, "a": [ "]\"", {"c" : [ ]} ], "\u0062":2e0 }'::json j) t => [ "]\"", {"c" : [ ]} ]|[ "]\"", {"c" : [ ]} ]|2e0|[ ]|object|2
SELECT * FROM json_each('{"b": [1, 2], "a":null, "b":"x"}') => b|[1, 2]; a|null; b|"x"
SELECT * FROM json_array_elements_text('[ 1 , "a\tb" , null, { "a":1 } ]') WHERE value IS DISTINCT FROM E'a\tb' => 1; NULL; { "a":1 }
SELECT json_strip_nulls('{"a": null, "b": [null, {"c": null, "d": 1.0}]}'), json_extract_path('{"a":[null]}', 'a', '0') => {"b":[null,{"d":1.0}]}|null
SELECT * FROM json_each('[1]') => error 22023

## Building
SELECT json_build_object('a', 1.50, 'b', NULL, 'a', '[1, 2]'::json), json_build_array(1, 'x', true), json_object('{a,b}', '{1,2}'), array_to_json('{{1,2},{3,NULL}}'::int[]) => {"a" : 1.50, "b" : null, "a" : [1, 2]}|[1, "x", true]|{"a" : "1", "b" : "2"}|[[1,2],[3,null]]
SELECT to_json(timestamp '2024-03-05 14:07:09.5'), to_json(timestamptz '2024-03-05 14:07:09+00'), to_json(date '2024-03-05'), to_json(0.1::real), to_json('\x01'::bytea), to_json('a'::char(2)) => "2024-03-05T14:07:09.5"|"2024-03-05T14:07:09+00:00"|"2024-03-05"|0.1|"\\x01"|"a "
SELECT json_agg(v), json_object_agg(k, v) FROM (VALUES ('a', 1), ('b', NULL)) t(k, v) => [1, null]|{ "a" : 1, "b" : null }
SELECT json_agg(t), jsonb_agg(t), json_object_agg(b, a), jsonb_object_agg(b, a) FROM (VALUES (1, 2)) t(b, a) => [{"b":1,"a":2}]|[{"a": 2, "b": 1}]|{ "1" : 2 }|{"1": 2}
SELECT json_build_object(NULL, 1) => error 22004
SELECT * FROM json_to_record('{"a": {"x":  1}, "b": "text"}') AS r(a json, b varchar(4), c int) => {"x":  1}|text|NULL

## A json column has the operators of jsonb, and compares as compact text
CREATE TABLE t (j json UNIQUE) => @varve ok
INSERT INTO t VALUES ('{"b": 1, "a": [1]}') => @varve ok 1
INSERT INTO t VALUES ('{"b":1,"\u0061":[1]}') => @varve error 23505
SELECT j @> '{"a":[1]}', j ? 'a', j - 'a', j || '{"c":1}', j -> 'b' || 'x', jsonb_typeof(j), json_typeof(j::jsonb) FROM t WHERE j = '{"b":1,"a":[1]}' => @varve t|t|{"b": 1}|{"a": [1], "b": 1, "c": 1}|1x|object|object
UPDATE t SET j = jsonb_set(j, '{b}', '2') WHERE j = '{"a":[1],"b":1}'::jsonb RETURNING j => @varve {"a": [1], "b": 2}
SELECT 'is ' || '1'::jsonb, '[1,2]'::jsonb::vector => @varve is 1|[1,2]
SELECT count(DISTINCT j) FROM (VALUES ('[1, 2]'::json), ('[1,2]')) t(j) => @varve 1
