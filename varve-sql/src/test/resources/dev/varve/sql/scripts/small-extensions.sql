# The extensions fuzzystrmatch, intarray, cube and earthdistance.

## fuzzystrmatch
CREATE EXTENSION fuzzystrmatch => ok
SELECT levenshtein('glacier', 'glazier'), levenshtein('', 'éé'), levenshtein('silt', 'slate', 2, 3, 4), levenshtein_less_equal('silt', 'salt', 2) => 1|2|7|1
SELECT levenshtein(repeat('a', 256), 'b') => error 22023
SELECT soundex('Moraine'), soundex(''), soundex('3 Ashcraft'), difference('shale', 'shell') => M650|''|A226|4
SELECT string_agg(metaphone(w, 9), ' '), string_agg(dmetaphone(w) || '/' || dmetaphone_alt(w), ' ') FROM unnest('{knight,thumb,school,wedge,laughter,xylem,nation,whisky,signed,schist,quartz,cliché}'::text[]) w => NFT 0M SKL WJ LFTR SLM NXN HSK SNT SKST KRTS KLX|NT/NT 0M/TM SKL/SKL AJ/FJ LFTR/LFTR SLM/SLM NXN/NXN ASK/ASK SNT/SKNT XST/XST KRTS/KRTS KLX/KLK
SELECT metaphone('a', 256) => error 22023
SELECT unnest(daitch_mokotoff('Schwarz')) ORDER BY 1 => 474000; 479400

## intarray
CREATE EXTENSION intarray => ok
SELECT icount('{3,1,3}'), sort('{3,1,2}'), sort('{3,1,2}', 'desc'), uniq('{1,1,2,1}'), idx('{5,6}', 6), subarray('{1,2,3,4}', 2, 2), subarray('{1,2,3,4}', -2), intset(4) => 3|{1,2,3}|{3,2,1}|{1,2,1}|2|{2,3}|{3,4}|{4}
SELECT ARRAY[3,1] + 2, ARRAY[3,1] + ARRAY[1], ARRAY[3,1,3] - 3, ARRAY[3,2,1] - ARRAY[2], ARRAY[3,1] | 2, ARRAY[3,1] & ARRAY[1,5], # ARRAY[4,4], ARRAY[7,8] # 8 => {3,1,2}|{3,1,1}|{1}|{1,3}|{1,2,3}|{1}|2|2
SELECT sort('{1,NULL}') => error 22004
SELECT '1&(2|!3)'::query_int, ARRAY[1,2] @@ '1&(2|3)', '!1'::query_int ~~ ARRAY[1] => 1 & ( 2 | !3 )|t|f
SELECT '1&'::query_int => error 42601
CREATE TABLE t (tags int[]) => ok
CREATE INDEX ON t USING gin (tags gin__int_ops) => ok
INSERT INTO t SELECT ARRAY[i % 7, i % 11] FROM generate_series(1, 200) i => ok 200
SELECT count(*) FROM t WHERE tags @> '{2,3}' => 5
SELECT count(*) FROM t WHERE tags @@ '2&!3' => 40

## cube and earthdistance
CREATE EXTENSION earthdistance => error 42704
CREATE EXTENSION earthdistance CASCADE => ok
SELECT '(1,2),(3,4)'::cube, cube(ARRAY[1,2]::float8[]), cube_dim('1,2,3'), cube_distance('(0,0)', '(3,4)'), cube_enlarge('(1,1)', 1, 2), cube_union('(1)', '(3)'), '(0,0),(2,2)'::cube @> '(1,1)' => (1, 2),(3, 4)|(1, 2)|3|5|(0, 0),(2, 2)|(1),(3)|t
SELECT '(1,2),(3)'::cube => error 22P02
SELECT round(earth_distance(ll_to_earth(59.33, 18.07), ll_to_earth(60.17, 24.94))), round(latitude(ll_to_earth(10, 20))), round(point(18.07, 59.33) <@> point(24.94, 60.17)) => 396256|10|246
CREATE TABLE site (lat float8, lon float8) => ok
CREATE INDEX ON site USING gist (ll_to_earth(lat, lon)) => ok
INSERT INTO site SELECT i % 20 - 10, i / 20 - 10 FROM generate_series(0, 399) i => ok 400
SELECT count(*) FROM site WHERE earth_box(ll_to_earth(0, 0), 250000) @> ll_to_earth(lat, lon) => 25
DROP EXTENSION cube => error 2BP01
