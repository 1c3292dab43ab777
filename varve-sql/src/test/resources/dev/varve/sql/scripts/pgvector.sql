# pgvector's types and functions.

## Text and casts
CREATE EXTENSION vector => ok
SELECT ' [1.5, 2e6 ,-0.25] '::vector, '[1.23456,1e-3]'::halfvec, '{4:2, 1:-1.5, 2:0}/5'::sparsevec => [1.5,2e+06,-0.25]|[1.234375,0.0010004044]|{1:-1.5,4:2}/5
SELECT '[]'::vector => error 22000
SELECT '[1e39]'::vector => error 22003
SELECT '[70000]'::halfvec => error 22003
SELECT '[1,2]'::halfvec(3) => error 22000
SELECT '{6:1}/5'::sparsevec => error 22000
SELECT '{2:1,2:3}/5'::sparsevec => error 22000
SELECT '{2:1}'::sparsevec => error 22P02
SELECT '[0,2.5]'::vector::sparsevec, '{2:3}/3'::sparsevec::halfvec, '[1,2]'::halfvec::real[], ARRAY[0,7]::sparsevec, ARRAY[1,2]::halfvec::vector => {2:2.5}/2|[0,3,0]|{1,2}|{2:7}/2|[1,2]

## Functions
CREATE EXTENSION vector => ok
CREATE TABLE item (id int PRIMARY KEY, v vector(3), h halfvec(3), s sparsevec(3), b bit(3)) => ok
INSERT INTO item SELECT id, v, v, v, binary_quantize(v) FROM (VALUES (1, '[3,0,4]'::vector), (2, '[-1,2,2]'), (3, '[0,0,0]'), (4, NULL)) t (id, v) => ok 4
SELECT v <-> '[0,0,4]', v <#> '[1,1,1]', v <+> '[1,1,1]', v <=> '[0,0,2]' FROM item WHERE id < 3 ORDER BY id => 3|-7|6|0.19999999999999996; 3|-3|4|0.33333333333333337
SELECT h <-> '[0,0,4]', h <#> v, h <+> '[1,1,1]', h <=> '[0,0,2]', l2_norm(h), vector_dims(h) FROM item WHERE id < 3 ORDER BY id => 3|-25|6|0.19999999999999996|5|3; 3|-9|4|0.33333333333333337|3|3
SELECT s <-> '{3:4}/3', inner_product(s, s), s <+> '{1:1}/3', s <=> '{3:2}/3', l2_norm(s) FROM item WHERE id < 3 ORDER BY id => 3|25|6|0.19999999999999996|5; 3|9|6|0.33333333333333337|3
SELECT b <~> '110', b <%> '001' FROM item ORDER BY id => 2|0.5; 2|0.5; 2|1; NULL|NULL
SELECT s <-> '{}/4' FROM item => error 22000
SELECT b <~> '1' FROM item => error 22000
SELECT l2_normalize(v), l2_normalize(h), l2_normalize(s) FROM item ORDER BY id => [0.6,0,0.8]|[0.60009766,0,0.7998047]|{1:0.6,3:0.8}/3; [-0.33333334,0.6666667,0.6666667]|[-0.33325195,0.6665039,0.6665039]|{1:-0.33333334,2:0.6666667,3:0.6666667}/3; [0,0,0]|[0,0,0]|{}/3; NULL|NULL|NULL
SELECT v || '[9]', h || h, subvector(v, 2, 5), subvector(h, 0, 2), h + h, h - '[1,1,1]', h * h FROM item WHERE id = 1 => [3,0,4,9]|[3,0,4,3,0,4]|[0,4]|[3]|[6,0,8]|[2,-1,3]|[9,0,16]
SELECT subvector(v, 4, 1) FROM item => error 22000
SELECT '[3e38]'::vector + '[3e38]' => error 22003
SELECT avg(v), sum(v), avg(h), sum(h) FROM item => [0.6666667,0.6666667,2]|[2,2,6]|[0.6665039,0.6665039,2]|[2,2,6]
SELECT sum(v) OVER (ORDER BY id ROWS 1 PRECEDING) FROM item ORDER BY id => [3,0,4]; [2,2,6]; [-1,2,2]; [0,0,0]
SELECT avg(v) FROM item WHERE id = 4 => NULL
SELECT id FROM item ORDER BY s => 2; 3; 1; 4
SELECT id FROM item WHERE h < '[1,0,0]' ORDER BY h DESC => 3; 2

## Text beside a vector
SELECT 'at ' || '[1,2]'::vector, '[0,0]' <-> '[3,4]' => @varve at [1,2]|5
