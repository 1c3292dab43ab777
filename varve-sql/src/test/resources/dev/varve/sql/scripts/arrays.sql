## Constructors
SELECT ARRAY[123456789], ARRAY[1, 2.5], ARRAY['a', NULL, 'b c', '', 'null', 'q"\'], ARRAY[true, false] => {123456789}|{1,2.5}|{a,NULL,"b c","","null","q\"\\"}|{t,f}
SELECT ARRAY[1] AS a, ARRAY[1, 3000000000] AS b, ARRAY['x'] AS c, ARRAY[NULL] AS d, ARRAY[1.5::real] AS e, ARRAY[2] => @types a _int4, b _int8, c _text, d _text, e _float4, array _int4
SELECT ARRAY[[1, 2], [3, 4]], ARRAY[ARRAY['a'], ARRAY['b']], ARRAY[]::int[], ARRAY['1', '2']::int[], ARRAY[['1'], ['2']]::bigint[] => {{1,2},{3,4}}|{{a},{b}}|{}|{1,2}|{{1},{2}}
SELECT ARRAY[] => error 42P18
SELECT ARRAY[[1, 2], [3]] => error 2202E
SELECT ARRAY[1, 'x'] => error 22P02
SELECT ARRAY[1, true] => error 42804
SELECT ARRAY[[[[[[[1]]]]]]] => error 54000
SELECT ARRAY(SELECT x FROM generate_series(1, 5) x ORDER BY x DESC), ARRAY(SELECT 1 WHERE false), ARRAY(SELECT ARRAY[x, x] FROM generate_series(1, 2) x) => {5,4,3,2,1}|{}|{{1,1},{2,2}}
SELECT x, ARRAY(SELECT y FROM generate_series(1, x) y) FROM generate_series(0, 2) x => 0|{}; 1|{1}; 2|{1,2}
SELECT ARRAY[date '2024-02-29'], ARRAY[timestamp '2024-02-29 10:00'], ARRAY['\x01ff'::bytea], ARRAY[0.1::real], ARRAY[interval '1 day'] => {2024-02-29}|{"2024-02-29 10:00:00"}|{"\\x01ff"}|{0.1}|{"1 day"}
## Text
SELECT ' { a , "b" ,NULL, "NULL", c\,d, e f } '::text[], '[0:1][3:3]={{1},{2}}'::int[], '{{},{}}'::int[], '[2]={1,2}'::int ARRAY => {a,b,NULL,"NULL","c,d","e f"}|[0:1][3:3]={{1},{2}}|{}|{1,2}
SELECT '{1,2'::int[] => error 22P02
SELECT '{1,,2}'::int[] => error 22P02
SELECT '{{1},2}'::int[] => error 22P02
SELECT '{1,{2}}'::int[] => error 22P02
SELECT '{{1},{2,3}}'::int[] => error 22P02
SELECT '{1} x'::int[] => error 22P02
SELECT '{a"b}'::text[] => error 22P02
SELECT '{"a"b}'::text[] => error 22P02
SELECT '[1:3]={1,2}'::int[] => error 22P02
SELECT '[2:1]={}'::int[] => error 2202E
SELECT '{x}'::int[] => error 22P02
SELECT '{3000000000}'::int[] => error 22003
SELECT '{abc}'::varchar(2)[], '{1.005,2}'::numeric(4, 2)[], ARRAY[1.5]::int[], ARRAY[1]::text[], ARRAY[1]::text => {ab}|{1.01,2.00}|{2}|{1}|{1}
## Subscripts and slices
CREATE TABLE t (id int PRIMARY KEY, a int[], m text[][], short varchar(2)[]) => ok
INSERT INTO t VALUES (1, '{10,20,30}', '{{a,b},{c,d}}', '{x}'), (2, NULL, '{}', NULL), (3, '[0:1]={5,6}', NULL, ARRAY['yy']) => ok 3
SELECT a[1], a[0], a[9], a[NULL], m[2][1], m[1], t.a[2] FROM t ORDER BY id => 10|NULL|NULL|NULL|c|NULL|20; NULL|NULL|NULL|NULL|NULL|NULL|NULL; 6|5|NULL|NULL|NULL|NULL|NULL
SELECT a[2:3], a[:1], a[2:], a[5:9], m[1:2][2], m[2:2], (a[2:3])[1] FROM t ORDER BY id => {20,30}|{10}|{20,30}|{}|{{a,b},{c,d}}|{{c,d}}|20; NULL|NULL|NULL|NULL|{}|{}|NULL; {}|{5,6}|{}|{}|NULL|NULL|NULL
SELECT a[1], a[1:2], (ARRAY[1])[1] FROM t => @types a int4, a _int4, array int4
SELECT id[1] FROM t => error 42804
SELECT a['x'] FROM t => error 22P02
UPDATE t SET a[5] = 50, a[-1] = 1 WHERE id = 1 RETURNING a => [-1:5]={1,NULL,10,20,30,NULL,50}
UPDATE t SET a[2] = '7' WHERE id = 2 RETURNING a => [2:2]={7}
UPDATE t SET a[1:2] = '{8,9}', m[1][1] = 'z' WHERE id = 3 RETURNING a, m => [0:2]={5,8,9}|{{z}}
UPDATE t SET m[1:2][1:1] = '{{p},{q}}' WHERE id = 1 RETURNING m => {{p,b},{q,d}}
UPDATE t SET m[3][1] = 'x' WHERE id = 1 => error 2202E
UPDATE t SET a[1:5] = '{1}' WHERE id = 1 => error 2202E
UPDATE t SET a[NULL] = 1 => error 22004
UPDATE t SET short[1] = 'long' => error 22001
INSERT INTO t (id, short) VALUES (4, ARRAY['long']) => error 22001

## Operators and functions
SELECT ARRAY[1] || 2, 0 || ARRAY[1], ARRAY[1] || '{2,3}', ARRAY['a'] || 'b'::text, ARRAY[[1, 2]] || ARRAY[3, 4], ARRAY[1] || NULL, ARRAY[1] || 2.5, 1 || 'a' => {1,2}|{0,1}|{1,2,3}|{a,b}|{{1,2},{3,4}}|{1}|{1,2.5}|1a
SELECT ARRAY[[1, 2]] || ARRAY[3] => error 2202E
SELECT ARRAY[1, 2] @> ARRAY[2], ARRAY[1] <@ '{1,2}', ARRAY[1, NULL] @> ARRAY[NULL::int], ARRAY[1, 2] && ARRAY[2, 3], '{}'::int[] <@ ARRAY[1] => t|t|f|t|t
SELECT ARRAY[1, 2] < ARRAY[1, 10], ARRAY[1] < ARRAY[1, 0], ARRAY[NULL::int] > ARRAY[9], ARRAY[1] = '[0:0]={1}', ARRAY[1.0] = ARRAY[1.00] => t|t|t|f|t
SELECT cardinality(a), array_ndims(a), array_dims(a), array_length(a, 1), array_lower(a, 2), array_upper(a, 1) FROM (VALUES ('[0:1][1:3]={{1,2,3},{4,5,6}}'::int[]), ('{}'), (NULL)) v (a) => 6|2|[0:1][1:3]|2|1|1; 0|NULL|NULL|NULL|NULL|NULL; NULL|NULL|NULL|NULL|NULL|NULL
SELECT array_position(a, 2), array_position(a, 2, 3), array_position(a, NULL), array_positions(a, 2), array_remove(a, 2), array_replace(a, NULL, 0) FROM (VALUES (ARRAY[1, 2, NULL, 2])) v (a) => 2|4|3|{2,4}|{1,NULL}|{1,2,0,2}
SELECT array_append(NULL, 1), array_prepend(0, '[5:5]={1}'::int[]), array_cat(NULL, ARRAY[1]), array_fill(7, ARRAY[2, 1], ARRAY[0, 3]), trim_array(ARRAY[1, 2, 3], 2) => {1}|[5:6]={0,1}|{1}|[0:1][3:3]={{7},{7}}|{1}
SELECT array_to_string(ARRAY[1, NULL, 3], '-'), array_to_string(ARRAY[true, NULL], ',', '?'), array_reverse(ARRAY[[1, 2], [3, 4]]), array_sort(ARRAY[2, NULL, 1], true), array_sort(ARRAY[2, NULL, 1], nulls_first=>true, descending=>false) => 1-3|t,?|{{3,4},{1,2}}|{NULL,2,1}|{NULL,1,2}
SELECT array_sort(array_shuffle(ARRAY[3, 1, 2])), cardinality(array_sample(ARRAY[1, 2, 3], 2)), width_bucket(5, ARRAY[1, 5, 9]) => {1,2,3}|2|2
SELECT unnest(ARRAY[[1, 2], [3, NULL]]), generate_subscripts(ARRAY[7, 8], 1, true) => 1|2; 2|1; 3|NULL; NULL|NULL
SELECT * FROM unnest(ARRAY['a', 'b']) WITH ORDINALITY => a|1; b|2
SELECT * FROM unnest(ARRAY['a', 'b'], ARRAY[1]) AS u (name, n) => a|1; b|NULL
SELECT array_agg(x ORDER BY x), array_agg(DISTINCT x % 2), array_agg(x) FILTER (WHERE x > 9), array_agg(ARRAY[x, 0]), array_agg(nullif(x, 2)), max(ARRAY[x]) FROM generate_series(1, 3) x => {1,2,3}|{0,1}|NULL|{{1,0},{2,0},{3,0}}|{1,NULL,3}|{3}
SELECT array_agg(x) OVER (ORDER BY x ROWS 1 PRECEDING) FROM generate_series(1, 3) x => {1}; {1,2}; {2,3}
SELECT concat_ws('-', VARIADIC ARRAY[1, 2, 3]), num_nulls(VARIADIC ARRAY[1, NULL]), num_nonnulls(1, NULL, 'a'), concat(VARIADIC NULL::int[]) => 1-2-3|1|2|NULL
SELECT lower(VARIADIC ARRAY['a']) => error 42883
## ANY and ALL
SELECT 1 = ANY (ARRAY[1, NULL]), 2 = ANY (ARRAY[1, NULL]), NULL::int = ANY ('{}'), 1 = ANY (NULL::int[]), 2 > ALL ('{0,1}'), 2 <> ALL (ARRAY[1, NULL]), 1.0 = SOME (ARRAY[[1]]) => t|NULL|f|NULL|t|NULL|t
SELECT 'abc' LIKE ANY (ARRAY['x%', 'a%']), 'abc' NOT ILIKE ALL ('{A%,x}'), 'abc' ~ ALL (ARRAY['a', 'c$']), 'abc' LIKE ANY (SELECT 'a%') => t|f|t|t
SELECT 1 = ANY (1) => error 42809
SELECT 1 + ANY (ARRAY[1]) => error 42809
CREATE TABLE t (id int PRIMARY KEY, kind text CHECK (kind = ANY (ARRAY['a', 'b'])), tags text[]) => ok
CREATE INDEX ON t (kind, id) => ok
INSERT INTO t SELECT x, CASE WHEN x % 2 = 0 THEN 'a' ELSE 'b' END, ARRAY[(x % 3)::text] FROM generate_series(1, 300) x => ok 300
INSERT INTO t VALUES (0, 'c') => error 23514
SELECT id FROM t WHERE id = ANY ('{9,3,NULL,3,1000}') ORDER BY id DESC => 9; 3
SELECT id FROM t WHERE kind = ANY ('{b,a}') AND id = ANY (ARRAY[2.0, 3.5, 5]) ORDER BY id => 2; 5
SELECT id FROM t WHERE kind = ANY ('{b,a}') ORDER BY id LIMIT 3 => 1; 2; 3
SELECT count(*), count(*) FILTER (WHERE id + 0 = ANY ('{1,2,3,4,5,6,7,8,9}')), count(id + 0 <> ALL ('{1,2,3,4,5,6,7,8,NULL}')) FROM t => 300|9|8
SELECT count(*) FROM t WHERE id = ANY (NULL::int[]) OR id = ANY ('{}') => 0
SELECT count(*) FROM t WHERE '1' = ANY (tags) => 100
SELECT v.n, t.id FROM (VALUES (1, ARRAY[4, 5]), (2, ARRAY[6])) v (n, ids) JOIN t ON t.id = ANY (v.ids) ORDER BY 1, 2 => 1|4; 1|5; 2|6
EXPLAIN SELECT * FROM t WHERE id = ANY ('{1,2}') => @varve <<Index.*t_pkey.*ANY.*>>
## Keys, sorting and grouping
CREATE TABLE t (path int[] PRIMARY KEY, tags text[] UNIQUE) => ok
INSERT INTO t VALUES ('{1,10}', '{a}'), ('{1,2}', '{a,b}'), ('{1}', '{ab}'), ('{}', '{NULL}'), ('{1,NULL}', '{}'), ('{{1,2}}', NULL), ('{-5}', NULL) => ok 7
INSERT INTO t VALUES ('{1,2}') => error 23505
SELECT path FROM t ORDER BY path => {}; {-5}; {1}; {1,2}; {{1,2}}; {1,10}; {1,NULL}
SELECT tags FROM t WHERE tags > '{a}' ORDER BY tags DESC => {NULL}; {ab}; {a,b}
SELECT tags FROM t WHERE path = ARRAY[1, 2] => {a,b}
SELECT path[1:1], count(*) FROM t GROUP BY 1 ORDER BY 1 => {}|1; {-5}|1; {1}|4; {{1,2}}|1
SELECT ARRAY[1] UNION SELECT ARRAY[1.0] UNION SELECT '{2}' ORDER BY 1 => {1}; {2}
WITH RECURSIVE r (n, seen) AS (SELECT 1, ARRAY[1] UNION ALL SELECT n % 3 + 1, seen || (n % 3 + 1) FROM r WHERE n % 3 + 1 <> ALL (seen)) SELECT * FROM r => 1|{1}; 2|{1,2}; 3|{1,2,3}
## Vectors
CREATE TABLE t (id int, v vector(2)) => @varve ok
INSERT INTO t VALUES (1, ARRAY[1, 2]), (2, ARRAY[3.5, 4]) => @varve ok 2
SELECT id, v <-> ARRAY[1, 2], v = ARRAY[1, 2], v + ARRAY[1, 1], v::real[] FROM t ORDER BY v <-> ARRAY[1, 2] LIMIT 1 => @varve 1|0|t|[2,3]|{1,2}
SELECT ARRAY[0, 0] <-> ARRAY[3, 4], ARRAY[1, 2] + ARRAY[3, 4], vector_dims(ARRAY[1, 2]) => @varve 5|[4,6]|2
INSERT INTO t VALUES (3, ARRAY[1, NULL]) => @varve error 22004

## A variable is changed element by element, and its copies are not
CREATE FUNCTION filled() RETURNS text LANGUAGE plpgsql AS $$ DECLARE a numeric(6,1)[]; b numeric[]; m integer[] := array_fill(0, ARRAY[40, 40]); BEGIN FOR i IN 1..1100 LOOP a[i] := i / 3.0; IF i = 1024 THEN b := a; END IF; m[i % 40 + 1][i / 40 + 1] := i; END LOOP; a[1] := 0.55; b[2] := 0.55; a := a || 1.26 || ARRAY[2.26, NULL]; a[1106] := 7.77; b := array_append(b, 1.26); RETURN concat_ws(' ', a[1:2], a[1099:], b[1:2], b[1024:], m[3:4][2:3], array_dims(m)); END $$ => ok
SELECT filled() => {0.6,0.7} {366.3,366.7,1.3,2.3,NULL,NULL,NULL,7.8} {0.3,0.55} {341.3,1.26} {{42,82},{43,83}} [1:40][1:40]
DO $$ DECLARE a varchar(2)[]; BEGIN FOR i IN 1..100 LOOP a := a || i::varchar; END LOOP; END $$ => error 22001
CREATE DOMAIN small AS integer CHECK (VALUE < 100) => ok
DO $$ DECLARE a small[]; BEGIN FOR i IN 1..100 LOOP a[i] := i; END LOOP; END $$ => error 23514
