## Statistics
CREATE TABLE m (g text, x integer, y double precision) => ok
INSERT INTO m VALUES ('a', 1, 3), ('a', 2, 5), ('a', 4, 9), ('b', 6, 1), ('b', NULL, 2), ('b', 12, NULL) => ok 6
SELECT round(var_samp(x), 6), round(var_pop(x), 6), round(stddev(x), 6), round(stddev_pop(x), 6) FROM m => 19.000000|15.200000|4.358899|3.898718
SELECT variance(x), variance(y), sum(x), avg(x), sum(y) FROM m => @types variance numeric, variance float8, sum int8, avg numeric, sum float8
SELECT var_pop(v), var_samp(v) FROM (VALUES (1e9::float8 + 1), (1e9 + 3)) t(v) => 1|2
SELECT var_pop(v) FROM (VALUES (1::float8), ('Infinity')) t(v) => NaN
SELECT g, regr_count(y, x), regr_slope(y, x)::real, regr_intercept(y, x)::real, corr(y, x)::real, regr_r2(y, x)::real FROM m GROUP BY g ORDER BY g => a|3|2|1|1|1; b|1|NULL|NULL|NULL|NULL
# Not under PARALLEL, SEGMENTS, DISTRIBUTED: the last digit of a float depends on the order of the additions.
SELECT regr_avgx(y, x), regr_avgy(y, x), regr_sxx(y, x), regr_syy(y, x), regr_sxy(y, x), covar_pop(y, x), covar_samp(y, x) FROM m => 3.25|4.5|14.749999999999998|35|-3.5|-0.875|-1.1666666666666667
SELECT regr_count(y, x), corr(y, x), variance(x) FROM m WHERE false => 0|NULL|NULL
SELECT x, covar_pop(y, x) OVER (ORDER BY x ROWS 1 PRECEDING) FROM m ORDER BY x => 1|0; 2|0.5; 4|2; 6|-4; 12|0; NULL|NULL
SELECT sum(g) FROM m => error 42883

## Bits and strings
SELECT bit_and(v), bit_or(v), bit_xor(v), bit_xor(DISTINCT v) FROM (VALUES (6), (3), (3), (NULL)) t(v) => 2|7|6|5
SELECT bit_or(1::smallint), bit_or(1), bit_or(1::bigint) => @types bit_or int2, bit_or int4, bit_or int8
SELECT string_agg(v, '\x00'::bytea ORDER BY v DESC) FROM (VALUES ('\x01'::bytea), (NULL), ('\x02')) t(v) => \x020001
SELECT string_agg(DISTINCT v, ',' ORDER BY v) FROM (VALUES ('b'::varchar(3)), ('a'), ('b')) t(v) => a,b
SELECT string_agg(v, s) FROM (VALUES ('a', '-'), ('b', NULL), ('c', '+')) t(v, s) => ab+c
SELECT string_agg(v::text, ',' ORDER BY 6 / v) FILTER (WHERE v <> 0) FROM generate_series(0, 3) v => 3,2,1
SELECT any_value(v) FROM (VALUES (NULL), (7)) t(v) => 7

## Ordered sets
CREATE TABLE s (g integer, v integer) => ok
INSERT INTO s VALUES (1, 10), (1, 20), (1, 20), (1, 40), (1, NULL), (2, 5), (3, NULL) => ok 7
SELECT g, mode() WITHIN GROUP (ORDER BY v), percentile_disc(0.75) WITHIN GROUP (ORDER BY v DESC), percentile_cont(0.9) WITHIN GROUP (ORDER BY v) FROM s GROUP BY g ORDER BY g => 1|20|20|34; 2|5|5|5; 3|NULL|NULL|NULL
SELECT percentile_cont('{1,0.1,NULL,0.5,0.1}'::float8[]) WITHIN GROUP (ORDER BY v), percentile_disc('{0.5,0}'::float8[]) WITHIN GROUP (ORDER BY v) FROM s => {40,7,NULL,20,7}|{20,5}
SELECT percentile_cont(0.5) WITHIN GROUP (ORDER BY v * interval '1 minute') FILTER (WHERE v < 20) FROM s => 00:07:30
SELECT percentile_cont(2) WITHIN GROUP (ORDER BY v) FROM s => error 22003
SELECT percentile_cont(v) WITHIN GROUP (ORDER BY v) FROM s => error 42803
SELECT rank(20) WITHIN GROUP (ORDER BY v), dense_rank(30) WITHIN GROUP (ORDER BY v), percent_rank(20) WITHIN GROUP (ORDER BY v DESC), cume_dist(20) WITHIN GROUP (ORDER BY v) FROM s => 3|4|0.42857142857142855|0.625
SELECT rank(1, NULL) WITHIN GROUP (ORDER BY g DESC, v NULLS LAST) FROM s => 7
SELECT rank(1) WITHIN GROUP (ORDER BY v), cume_dist(1) WITHIN GROUP (ORDER BY v) FROM s WHERE false => 1|1
SELECT rank(1, 2) WITHIN GROUP (ORDER BY v) FROM s => error 42883
SELECT median(v), percentile_disc(v, 0) FROM s => @varve 20|5

## Aggregates of an outer query
SELECT (SELECT max(t.v) + u.n FROM (VALUES (1)) u(n)) FROM (VALUES (3), (8)) t(v) => 9
SELECT k FROM (VALUES (1, 3), (1, 8), (2, 1)) t(k, v) GROUP BY k HAVING EXISTS (SELECT 1 WHERE sum(t.v) > 5) => 1

## Window frames
CREATE TABLE w (id integer PRIMARY KEY, k integer, f double precision, t time) => ok
INSERT INTO w VALUES (1, 1, '-Infinity', '00:10'), (2, 2, 1.5, '00:50'), (3, 2, 2, '12:00'), (4, 3, 'Infinity', '23:30'), (5, NULL, 'NaN', NULL) => ok 5
SELECT sum(id) OVER (ORDER BY id ROWS BETWEEN 1 PRECEDING AND 1 FOLLOWING EXCLUDE CURRENT ROW) FROM w ORDER BY id => 2; 4; 6; 8; 4
SELECT sum(id) OVER (ORDER BY k GROUPS BETWEEN 1 PRECEDING AND 1 FOLLOWING EXCLUDE GROUP) FROM w ORDER BY id => 5; 5; 5; 10; 4
SELECT count(*) OVER (ORDER BY k RANGE UNBOUNDED PRECEDING EXCLUDE TIES) FROM w ORDER BY id => 1; 2; 2; 4; 5
SELECT first_value(k) OVER x, nth_value(k, 2) OVER x, last_value(k) OVER x FROM w WINDOW x AS (ORDER BY k RANGE BETWEEN CURRENT ROW AND 1 FOLLOWING EXCLUDE TIES) ORDER BY id => 1|2|2; 2|3|3; 2|3|3; 3|NULL|3; NULL|NULL|NULL
SELECT string_agg(k::text, '') OVER (ORDER BY id ROWS BETWEEN 2 PRECEDING AND 1 FOLLOWING EXCLUDE CURRENT ROW) FROM w ORDER BY id => 2; 12; 123; 22; 23
SELECT bit_or(id) FILTER (WHERE id <> 2) OVER (ORDER BY id ROWS 1 PRECEDING) FROM w ORDER BY id => 1; 1; 3; 7; 5
SELECT sum(id) OVER (ORDER BY f RANGE BETWEEN 0.5 PRECEDING AND 'Infinity' FOLLOWING) FROM w ORDER BY id => 10; 9; 9; 4; 5
SELECT sum(id) OVER (ORDER BY f DESC RANGE BETWEEN 'Infinity' PRECEDING AND 'Infinity' PRECEDING) FROM w ORDER BY id => 10; 4; 4; 4; 5
SELECT sum(id) OVER (ORDER BY t RANGE BETWEEN '1 hour' PRECEDING AND '1 hour' FOLLOWING) FROM w ORDER BY id => 3; 3; 3; 4; 5
SELECT sum(id) OVER (ORDER BY id * interval '1 day' RANGE '36 hours' PRECEDING) FROM w ORDER BY id => 1; 3; 5; 7; 9
SELECT sum(id) OVER (ORDER BY k RANGE -1 PRECEDING) FROM w => error 22013
SELECT sum(id) OVER (ROWS NULL PRECEDING) FROM w => error 22004
SELECT sum(id) OVER (ORDER BY id::text RANGE 1 PRECEDING) FROM w => error 0A000
SELECT ntile(0) OVER () FROM w => error 22014
SELECT nth_value(id, 0) OVER () FROM w => error 22016

## RANGE frames at the edges of a type
SELECT count(*) OVER (ORDER BY v RANGE BETWEEN 'Infinity' PRECEDING AND 'Infinity' PRECEDING), count(*) OVER (ORDER BY v RANGE BETWEEN 1 PRECEDING AND 'Infinity' FOLLOWING) FROM unnest('{-Infinity,1,Infinity,NaN}'::numeric[]) v ORDER BY v => 1|3; 1|2; 3|1; 1|1
SELECT count(*) OVER (ORDER BY v DESC RANGE BETWEEN 'infinity' FOLLOWING AND 'infinity' FOLLOWING) FROM unnest('{-infinity,2024-01-01,infinity}'::timestamp[]) v ORDER BY v => 1; 1; 3
SELECT count(*) OVER (ORDER BY v RANGE BETWEEN '1 hour' PRECEDING AND '1 hour' FOLLOWING) FROM unnest('{00:10+00,02:00+01,23:30+00,24:00+00}'::timetz[]) v ORDER BY v => 2; 2; 2; 2
SET TIME ZONE 'Europe/Berlin' => ok
SELECT count(*) OVER (ORDER BY v RANGE '1 day' PRECEDING) FROM unnest('{2024-10-26 12:00,2024-10-27 12:00}'::timestamptz[]) v ORDER BY v => 1; 2
SELECT array_agg(v) FROM (SELECT NULL AS v) t => {NULL}
SELECT float8(count(*)), int4(2.5), int8('3') => 1|3|3

## Forms of earlier releases
SELECT lag(v, 1.0) OVER (), nth_value(v, 2e0) OVER (), ntile(2.0) OVER () FROM generate_series(1, 2) v => @varve NULL|2|1; 1|2|2
SELECT group_concat(v), string_agg(v, '-') WITHIN GROUP (ORDER BY v DESC) FROM public.generate_series(1, 2) v => @varve 1,2|2-1
SELECT * FROM generate_series(0, 1, 0.5::float8) => @varve 0; 0.5; 1
