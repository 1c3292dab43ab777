# The extensions fuzzystrmatch, intarray, cube and earthdistance.

## fuzzystrmatch
CREATE EXTENSION fuzzystrmatch
SELECT levenshtein('glacier', 'glazier'), levenshtein('', 'éé'), levenshtein('silt', 'slate', 2, 3, 4), levenshtein_less_equal('silt', 'salt', 2)
SELECT levenshtein(repeat('a', 256), 'b')
SELECT soundex('Moraine'), soundex(''), soundex('3 Ashcraft'), difference('shale', 'shell')
SELECT string_agg(metaphone(w, 9), ' '), string_agg(dmetaphone(w) || '/' || dmetaphone_alt(w), ' ') FROM unnest('{knight,thumb,school,wedge,laughter,xylem,nation,whisky,signed,schist,quartz,cliché}'::text[]) w
SELECT metaphone('a', 0)
SELECT daitch_mokotoff('Schwarz')

## intarray
CREATE EXTENSION intarray
SELECT icount('{3,1,3}'), sort('{3,1,2}'), sort('{3,1,2}', 'desc'), uniq('{1,1,2,1}'), idx('{5,6}', 6), subarray('{1,2,3,4}', 2, 2), subarray('{1,2,3,4}', -2), intset(4)
SELECT ARRAY[3,1] + 2, ARRAY[3,1] + ARRAY[1], ARRAY[3,1,3] - 3, ARRAY[3,2,1] - ARRAY[2], ARRAY[3,1] | 2, ARRAY[3,1] & ARRAY[1,5], # ARRAY[4,4], ARRAY[7,8] # 8
SELECT sort('{1,NULL}')
SELECT '1&(2|!3)'::query_int, ARRAY[1,2] @@ '1&(2|3)', '!1'::query_int ~~ ARRAY[1]
SELECT '1&'::query_int
CREATE TABLE t (tags int[])
CREATE INDEX ON t USING gin (tags gin__int_ops)
INSERT INTO t SELECT ARRAY[i % 7, i % 11] FROM generate_series(1, 200) i
SELECT count(*) FROM t WHERE tags @> '{2,3}'
SELECT count(*) FROM t WHERE tags @@ '2&!3'

## cube and earthdistance
CREATE EXTENSION earthdistance
CREATE EXTENSION earthdistance CASCADE
SELECT '(1,2),(3,4)'::cube, cube(ARRAY[1,2]::float8[]), cube_dim('1,2,3'), cube_distance('(0,0)', '(3,4)'), cube_enlarge('(1,1)', 1, 2), cube_union('(1)', '(3)'), '(0,0),(2,2)'::cube @> '(1,1)'
SELECT '(1,2),(3)'::cube
SELECT round(earth_distance(ll_to_earth(59.33, 18.07), ll_to_earth(60.17, 24.94))), round(latitude(ll_to_earth(10, 20))), round(point(18.07, 59.33) <@> point(24.94, 60.17))
CREATE TABLE site (lat float8, lon float8)
CREATE INDEX ON site USING gist (ll_to_earth(lat, lon))
INSERT INTO site SELECT i % 20 - 10, i / 20 - 10 FROM generate_series(0, 399) i
SELECT count(*) FROM site WHERE earth_box(ll_to_earth(0, 0), 250000) @> ll_to_earth(lat, lon)
DROP EXTENSION cube
