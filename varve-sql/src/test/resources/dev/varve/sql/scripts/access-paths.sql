# Index-only and skipping scans, probed views, and range and as-of joins.

## Seed 0
CREATE TYPE level AS ENUM ('low', 'high') => ok
CREATE TABLE t (id int PRIMARY KEY, gone int, a int, b bigint, c smallint, s varchar(9), f float8, p numeric(5, 2), n numeric, d date, u uuid, e level, o boolean, h char(2)) => ok
ALTER TABLE t DROP gone => ok
INSERT INTO t SELECT i, nullif(i % 4, 3), nullif(i * 7 % 9, 4), nullif(i * 5 % 11, 6), nullif(concat('s', i % 13), 's3'), (ARRAY[0, '-0', 1.5, 'NaN', -2]::float8[])[i % 6], (ARRAY[1.5, -20, 'NaN', 0, 100])[i % 7], round(i % 5, i % 3), date '2025-01-01' + i % 8, md5((i % 5)::text)::uuid, (ARRAY['low', 'high']::level[])[i % 3], nullif(i % 3, 2) = 0, (ARRAY['x', 'yy'])[i % 3] FROM generate_series(1, 60) i => ok 60
CREATE INDEX ON t (a DESC, b , c DESC NULLS LAST) => ok
CREATE INDEX ON t (e DESC NULLS LAST, u DESC NULLS LAST, c NULLS FIRST) => ok
CREATE INDEX ON t (h DESC NULLS LAST) WHERE c IN (1, 2) => ok
SELECT count(*), sum(x.id), sum(y.id) FROM t x FULL JOIN t y ON x.h = y.h AND y.n BETWEEN x.p AND x.n AND x.a = y.c AND y.id > 20 => 115|1834|1978
SELECT count(*), sum(x.id), sum(y.id) FROM t x FULL JOIN t y ON x.h = y.h AND y.b >= x.a AND y.b < x.c AND x.a = y.c AND x.id <> y.id => 117|1928|2325
SELECT count(*), sum(y.id) FROM t x  JOIN LATERAL (SELECT * FROM t WHERE b = x.c AND id % 3 = 0) y ON true => 72|2205
SELECT x.id, y.id, y.c FROM (SELECT * FROM t WHERE o UNION ALL SELECT * FROM t WHERE id % 3 = 0) x FULL JOIN (SELECT * FROM t WHERE o UNION ALL SELECT * FROM t WHERE d IS NOT NULL) y ON y.b = x.id WHERE y.b = 0 OR x.id = 7 ORDER BY 1, 2 LIMIT 3 => NULL|9|1; NULL|9|1; NULL|18|2
SELECT id, f FROM t WHERE n IS NULL AND n = 2 ORDER BY id => (no rows)
SELECT x.id FROM (SELECT t.* FROM t LEFT JOIN t z ON z.id = t.c) x WHERE EXISTS (SELECT FROM t y WHERE y.f = x.id AND id = 8) ORDER BY 1 => (no rows)
SELECT x.id, z.* FROM t x  JOIN LATERAL (SELECT y.c FROM t y WHERE x.o = y.o AND  y.c < x.b AND y.c > x.a ORDER BY y.c DESC LIMIT 1) z ON true WHERE x.id < 25 ORDER BY 1 => 1|5; 6|5; 10|5; 12|2; 21|2; 24|5
SELECT a, b, c FROM t WHERE b BETWEEN 0 AND 6 AND c >= 2 ORDER BY a DESC NULLS LAST, b DESC, c NULLS FIRST LIMIT 12 => 2|6|8; 2|5|3; 2|5|10; 2|3|7; 2|2|9; 2|1|4; 2|0|2; 1|5|2; 1|3|10; 1|2|8; 1|1|3; 1|1|10
SELECT min(b), max(c) FROM t v WHERE c <= NULL::int => NULL|NULL
SELECT min(b), max(c) FROM (SELECT id, a, b, (SELECT count(*)::int FROM t z WHERE z.b = t.c) c FROM t) v WHERE c <= 5 => 0|0
SELECT min(b), max(c) FROM (SELECT * FROM t WHERE EXISTS (SELECT FROM t z WHERE z.b = t.c LIMIT 1)) v WHERE c < 5 => 0|3
SELECT count(*), sum(y.id) FROM t x LEFT JOIN LATERAL (SELECT * FROM t WHERE b = x.c AND b BETWEEN NULL::int AND 6) y ON x.o => 60|NULL
## Seed 1
CREATE TYPE level AS ENUM ('low', 'high') => ok
CREATE TABLE t (id int PRIMARY KEY, gone int, a int, b bigint, c smallint, s varchar(9), f float8, p numeric(5, 2), n numeric, d date, u uuid, e level, o boolean, h char(2)) => ok
ALTER TABLE t DROP gone => ok
INSERT INTO t SELECT i, nullif(i % 4, 3), nullif(i * 7 % 9, 4), nullif(i * 5 % 11, 6), nullif(concat('s', i % 13), 's3'), (ARRAY[0, '-0', 1.5, 'NaN', -2]::float8[])[i % 6], (ARRAY[1.5, -20, 'NaN', 0, 100])[i % 7], round(i % 5, i % 3), date '2025-01-01' + i % 8, md5((i % 5)::text)::uuid, (ARRAY['low', 'high']::level[])[i % 3], nullif(i % 3, 2) = 0, (ARRAY['x', 'yy'])[i % 3] FROM generate_series(1, 60) i => ok 60
CREATE INDEX ON t (a DESC NULLS LAST, b , c ) => ok
CREATE INDEX ON t (h DESC NULLS LAST, p NULLS FIRST, d ) => ok
CREATE INDEX ON t (f NULLS FIRST) WHERE b > 2 => ok
SELECT count(*), sum(x.id), sum(y.id), sum(x.id * y.id) FROM t x RIGHT JOIN t y ON y.f > x.f - 1 AND y.f <= x.c => 970|27880|28500|818350
SELECT id, b FROM t WHERE o AND d = '2025-01-03' ORDER BY id => 18|0; 42|6
SELECT x.id, z.* FROM t x  JOIN LATERAL (SELECT coalesce(y.c, 0) + x.id FROM t y WHERE x.o = y.o AND y.id <> x.id AND y.c > x.p ORDER BY y.c LIMIT 1) z ON true WHERE x.id < 25 ORDER BY 1 => 1|3; 4|5; 9|9; 15|17; 16|16; 18|19; 22|24
SELECT x.id FROM t x WHERE EXISTS (SELECT FROM t y WHERE y.n = x.id AND id = 8) ORDER BY 1 => 3
BEGIN => ok
UPDATE t SET a = 3, c = c + 1 WHERE e = 'high' => ok 20
SELECT id, a, b FROM t WHERE c = 8 ORDER BY id => 6|2|6; 8|3|2; 28|0|7; 39|NULL|3; 41|3|8
COMMIT => ok
PREPARE q (int, int[]) AS SELECT count(*), sum(id) FROM t WHERE b >= $1 => ok
EXECUTE q (1, ARRAY[1]) => 48|1464
EXECUTE q (2, ARRAY[2, 3]) => 41|1247
EXECUTE q (3, ARRAY[1]) => 35|1064
DEALLOCATE q => ok
SELECT x.id, z.* FROM t x  JOIN LATERAL (SELECT coalesce(y.c, 0) + x.id FROM t y WHERE x.o = y.o AND  y.c < x.b  ORDER BY y.c DESC LIMIT 1) z ON true WHERE x.id < 25 ORDER BY 1 => 1|6; 3|5; 4|4; 6|11; 10|15; 12|14; 13|13; 15|20; 19|24; 21|23; 22|22; 24|29
SELECT x.id FROM (SELECT id, a, b, (SELECT count(*)::int FROM t z WHERE z.b = t.c) c FROM t) x WHERE EXISTS (SELECT FROM t y WHERE y.n = x.id AND f <= 0) ORDER BY 1 => 1; 2; 3; 4
SELECT x.id FROM (SELECT * FROM t WHERE o UNION ALL SELECT * FROM t WHERE p > 1.5) x WHERE EXISTS (SELECT FROM t y WHERE y.n = x.id AND id = 3) ORDER BY 1 => 3; 3
SELECT count(*), sum(y.id) FROM t x  JOIN LATERAL (SELECT * FROM t WHERE b = x.c AND a = 0) y ON true => 30|880
SELECT count(*), sum(x.id), sum(y.id), sum(x.id * y.id) FROM t x  JOIN t y ON y.n BETWEEN x.p AND x.n AND x.a = y.c => 55|1644|1840|56170
SELECT count(*), sum(y.id) FROM t x LEFT JOIN LATERAL (SELECT * FROM t WHERE b = x.c AND e IS NOT NULL) y ON x.o => 112|1850
## Seed 2
CREATE TYPE level AS ENUM ('low', 'high') => ok
CREATE TABLE t (id int PRIMARY KEY, gone int, a int, b bigint, c smallint, s varchar(9), f float8, p numeric(5, 2), n numeric, d date, u uuid, e level, o boolean, h char(2)) => ok
ALTER TABLE t DROP gone => ok
INSERT INTO t SELECT i, nullif(i % 4, 3), nullif(i * 7 % 9, 4), nullif(i * 5 % 11, 6), nullif(concat('s', i % 13), 's3'), (ARRAY[0, '-0', 1.5, 'NaN', -2]::float8[])[i % 6], (ARRAY[1.5, -20, 'NaN', 0, 100])[i % 7], round(i % 5, i % 3), date '2025-01-01' + i % 8, md5((i % 5)::text)::uuid, (ARRAY['low', 'high']::level[])[i % 3], nullif(i % 3, 2) = 0, (ARRAY['x', 'yy'])[i % 3] FROM generate_series(1, 60) i => ok 60
CREATE INDEX ON t (a DESC NULLS LAST, b NULLS FIRST, c NULLS FIRST) => ok
CREATE INDEX ON t (n DESC, p DESC, c DESC NULLS LAST) => ok
CREATE INDEX ON t (d ) WHERE c IN (1, 2) => ok
SELECT count(*), sum(x.id), sum(y.id) FROM t x FULL JOIN t y ON x.h = y.h AND y.b >= x.a AND y.b < x.c AND x.e = 'low' => 200|4270|4567
SELECT count(*), sum(x.id) FROM t x WHERE  EXISTS (SELECT FROM t y WHERE x.c BETWEEN y.a - 1 AND y.b AND x.e = 'low') => 14|437
SELECT id, f FROM t WHERE c = ANY (ARRAY[NULL::int, 4]) AND s LIKE '%2' ORDER BY id => 25|0
SELECT x.id, y.id, y.c FROM (SELECT t.* FROM t LEFT JOIN t z ON z.id = t.c) x  JOIN (SELECT id, a, b, (SELECT count(*)::int FROM t z WHERE z.b = t.c) c FROM t) y ON y.b = x.b WHERE y.b = 0 OR x.id = 7 ORDER BY 1, 2 LIMIT 3 => 9|9|7; 9|18|6; 9|27|7
SELECT count(*), sum(x.id), sum(y.id), sum(x.id * y.id) FROM t x RIGHT JOIN t y ON y.f >= x.f - 1 AND y.f <= x.c AND x.a = y.c AND x.e = 'low' => 72|375|2070|7500
SELECT count(*), sum(x.id), sum(y.id), sum(x.id * y.id) FROM t x LEFT JOIN t y ON x.p >= y.a AND x.p < y.b AND y.id > 20 => 240|7239|8055|242559
SELECT x.id, y.id, y.c FROM (SELECT id, a, b, (SELECT count(*)::int FROM t z WHERE z.b = t.c) c FROM t) x LEFT JOIN (SELECT t.* FROM t LEFT JOIN t z ON z.id = t.c) y ON y.id = x.id WHERE x.id = 1 ORDER BY 1, 2 LIMIT 3 => 1|1|5
BEGIN => ok
UPDATE t SET a = 1, c = c + 1 WHERE c = ANY (ARRAY[0, 4]) => ok 11
SELECT id, a, b FROM t WHERE c = 2 ORDER BY id => 7|NULL|NULL; 18|2|0; 29|1|5; 40|0|1; 51|NULL|6
ROLLBACK => ok
SELECT id, f FROM t WHERE c > 1 AND e = 'high' ORDER BY id => 2|-0; 5|-2; 8|-0; 14|-0; 17|-2; 23|-2; 26|-0; 29|-2; 35|-2; 38|-0; 41|-2; 47|-2; 50|-0; 56|-0; 59|-2
SELECT count(*), sum(x.id), sum(y.id), sum(x.id * y.id) FROM t x LEFT JOIN t y ON x.d > y.d AND x.d < y.d + 2 AND x.id <> y.id => 409|12413|12235|370824
SELECT a, b, c FROM t WHERE o AND p > 1.5 ORDER BY a DESC, b DESC, c DESC NULLS LAST LIMIT 12 => NULL|3|4; 2|0|NULL; 1|6|0; 1|0|5; 0|6|10; 0|3|5
PREPARE q (int, int[]) AS SELECT count(*), sum(id) FROM t WHERE c IN ($1, 1) => ok
EXECUTE q (1, ARRAY[1]) => 5|155
EXECUTE q (2, ARRAY[2, 3]) => 10|300
EXECUTE q (0, ARRAY[5]) => 10|320
DEALLOCATE q => ok
## Seed 3
CREATE TYPE level AS ENUM ('low', 'high') => ok
CREATE TABLE t (id int PRIMARY KEY, gone int, a int, b bigint, c smallint, s varchar(9), f float8, p numeric(5, 2), n numeric, d date, u uuid, e level, o boolean, h char(2)) => ok
ALTER TABLE t DROP gone => ok
INSERT INTO t SELECT i, nullif(i % 4, 3), nullif(i * 7 % 9, 4), nullif(i * 5 % 11, 6), nullif(concat('s', i % 13), 's3'), (ARRAY[0, '-0', 1.5, 'NaN', -2]::float8[])[i % 6], (ARRAY[1.5, -20, 'NaN', 0, 100])[i % 7], round(i % 5, i % 3), date '2025-01-01' + i % 8, md5((i % 5)::text)::uuid, (ARRAY['low', 'high']::level[])[i % 3], nullif(i % 3, 2) = 0, (ARRAY['x', 'yy'])[i % 3] FROM generate_series(1, 60) i => ok 60
CREATE INDEX ON t (a , b NULLS FIRST, c DESC) => ok
CREATE INDEX ON t (h , u DESC NULLS LAST, d ) => ok
CREATE INDEX ON t (f DESC) WHERE b > 2 => ok
SELECT count(*), sum(x.id), sum(y.id) FROM t x FULL JOIN t y ON x.h = y.h AND y.f > x.f - 1 AND y.f < x.c AND x.o = y.o AND x.id <> y.id => 174|3286|3608
BEGIN => ok
UPDATE t SET a = 3, c = c + 1 WHERE c = ANY (ARRAY[3, 4]) => ok 12
SELECT id, a, b FROM t WHERE c = NULL::int ORDER BY id => (no rows)
ROLLBACK => ok
BEGIN => ok
UPDATE t SET a = 0, c = c + 1 WHERE f < 0 => ok 10
SELECT id, a, b FROM t WHERE c = NULL::int ORDER BY id => (no rows)
COMMIT => ok
SELECT x.id, z.* FROM t x  JOIN LATERAL (SELECT coalesce(y.c, 0) + x.id FROM t y WHERE x.o = y.o AND  y.c < x.b  ORDER BY y.c DESC LIMIT 1) z ON true WHERE x.id < 25 ORDER BY 1 => 1|6; 3|5; 4|4; 6|11; 10|15; 12|14; 13|13; 15|20; 19|24; 21|23; 22|22; 24|29
SELECT min(b), max(c) FROM (SELECT * FROM t WHERE o UNION ALL SELECT * FROM t WHERE a = 2) v WHERE c <= 0 => 1|0
SELECT x.id, z.* FROM t x  JOIN LATERAL (SELECT y.c FROM t y WHERE  y.id <> x.id AND y.c > x.p ORDER BY y.c LIMIT 1) z ON true WHERE x.id < 25 ORDER BY 1 => 1|2; 2|0; 4|1; 8|2; 9|0; 11|1; 15|2; 16|0; 18|1; 22|2; 23|0
SELECT x.id, y.id, y.c FROM (SELECT t.* FROM t LEFT JOIN t z ON z.id = t.c) x FULL JOIN t y ON y.b = x.b WHERE y.id IS NULL ORDER BY 1, 2 LIMIT 3 => 7|NULL|NULL; 16|NULL|NULL; 25|NULL|NULL
SELECT count(*), sum(x.id) FROM t x WHERE NOT EXISTS (SELECT FROM t y WHERE x.c BETWEEN y.a - 1 AND y.b AND x.e = 'low') => 46|1393
SELECT x.id FROM t x WHERE EXISTS (SELECT FROM t y WHERE y.c = x.id AND id = 3) ORDER BY 1 => 4
SELECT count(*), sum(y.id) FROM t x LEFT JOIN LATERAL (SELECT * FROM t WHERE b = x.c AND a IN (0, 5)) y ON true => 136|3483
SELECT a, b, c FROM t WHERE a IN (3, 2) AND c >= 8 ORDER BY a , b DESC NULLS LAST, c DESC NULLS LAST LIMIT 12 => 2|8|8; 2|7|10; 2|6|8; 2|5|10; 2|2|9
PREPARE q (int, int[]) AS SELECT count(*), sum(id) FROM t WHERE a = $1 => ok
EXECUTE q (1, ARRAY[1]) => 10|290
EXECUTE q (2, ARRAY[2, 3]) => 15|450
EXECUTE q (1, ARRAY[3]) => 10|290
DEALLOCATE q => ok
## Seed 4
CREATE TYPE level AS ENUM ('low', 'high') => ok
CREATE TABLE t (id int PRIMARY KEY, gone int, a int, b bigint, c smallint, s varchar(9), f float8, p numeric(5, 2), n numeric, d date, u uuid, e level, o boolean, h char(2)) => ok
ALTER TABLE t DROP gone => ok
INSERT INTO t SELECT i, nullif(i % 4, 3), nullif(i * 7 % 9, 4), nullif(i * 5 % 11, 6), nullif(concat('s', i % 13), 's3'), (ARRAY[0, '-0', 1.5, 'NaN', -2]::float8[])[i % 6], (ARRAY[1.5, -20, 'NaN', 0, 100])[i % 7], round(i % 5, i % 3), date '2025-01-01' + i % 8, md5((i % 5)::text)::uuid, (ARRAY['low', 'high']::level[])[i % 3], nullif(i % 3, 2) = 0, (ARRAY['x', 'yy'])[i % 3] FROM generate_series(1, 60) i => ok 60
CREATE INDEX ON t (a DESC, b DESC NULLS LAST, c ) => ok
CREATE INDEX ON t (s DESC, f DESC, c ) => ok
CREATE INDEX ON t (b DESC NULLS LAST) WHERE a = 1 => ok
SELECT min(b), max(c) FROM t v WHERE b < 0 => NULL|NULL
SELECT count(*), sum(x.id), sum(y.id) FROM t x FULL JOIN t y ON x.h = y.h AND y.f >= x.f - 1 AND y.f <= x.c AND x.a = y.c => 121|1975|2378
SELECT id, u FROM t WHERE f < 0 AND b IS NULL ORDER BY id => (no rows)
SELECT x.id FROM (SELECT * FROM t WHERE EXISTS (SELECT FROM t z WHERE z.b = t.c LIMIT 1)) x WHERE EXISTS (SELECT FROM t y WHERE y.c = x.id AND e = 'high') ORDER BY 1 => 1; 5; 7; 8; 9
SELECT count(*), sum(x.id), sum(y.id) FROM t x FULL JOIN t y ON x.h = y.h AND y.b >= x.a AND y.b <= x.c AND x.o = y.o => 207|4634|4763
SELECT a, b, c FROM t WHERE c = ANY (ARRAY[1, 4]) AND b = NULL::int ORDER BY a DESC NULLS LAST, b DESC, c  LIMIT 12 => (no rows)
SELECT count(*), sum(x.id), sum(y.id) FROM t x FULL JOIN t y ON x.h = y.h AND x.p > y.a AND x.p <= y.b AND x.o = y.o AND x.id <> y.id => 122|1961|1961
SELECT x.id FROM t x WHERE EXISTS (SELECT FROM t y WHERE y.c = x.id AND o IS NULL) ORDER BY 1 => 1; 2; 3; 4; 5; 7; 8; 9; 10
SELECT x.id, y.id, y.c FROM t x FULL JOIN (SELECT t.* FROM t LEFT JOIN t z ON z.id = t.c) y ON y.a = x.b WHERE true ORDER BY 1, 2 LIMIT 3 => 1|NULL|NULL; 2|NULL|NULL; 3|NULL|NULL
SELECT a, b, c FROM t WHERE h = 'x' AND f < 0 ORDER BY a NULLS FIRST, b , c NULLS FIRST LIMIT 12 => (no rows)
SELECT count(*), sum(x.id), sum(y.id), sum(x.id * y.id) FROM t x  JOIN t y ON y.b > x.a AND y.b <= x.c => 929|27423|28177|831603
SELECT x.id, z.* FROM t x LEFT JOIN LATERAL (SELECT coalesce(y.c, 0) + x.id FROM t y WHERE x.o = y.o AND y.id <> x.id AND y.c <= x.b  ORDER BY y.c DESC LIMIT 1) z ON true WHERE x.id < 25 ORDER BY 1 => 1|8; 2|NULL; 3|6; 4|5; 5|NULL; 6|11; 7|NULL; 8|NULL; 9|9; 10|17; 11|NULL; 12|15; 13|14; 14|NULL; 15|20; 16|NULL; 17|NULL; 18|18; 19|26; 20|NULL; 21|24; 22|23; 23|NULL; 24|29
## Seed 5
CREATE TYPE level AS ENUM ('low', 'high') => ok
CREATE TABLE t (id int PRIMARY KEY, gone int, a int, b bigint, c smallint, s varchar(9), f float8, p numeric(5, 2), n numeric, d date, u uuid, e level, o boolean, h char(2)) => ok
ALTER TABLE t DROP gone => ok
INSERT INTO t SELECT i, nullif(i % 4, 3), nullif(i * 7 % 9, 4), nullif(i * 5 % 11, 6), nullif(concat('s', i % 13), 's3'), (ARRAY[0, '-0', 1.5, 'NaN', -2]::float8[])[i % 6], (ARRAY[1.5, -20, 'NaN', 0, 100])[i % 7], round(i % 5, i % 3), date '2025-01-01' + i % 8, md5((i % 5)::text)::uuid, (ARRAY['low', 'high']::level[])[i % 3], nullif(i % 3, 2) = 0, (ARRAY['x', 'yy'])[i % 3] FROM generate_series(1, 60) i => ok 60
CREATE INDEX ON t (a DESC NULLS LAST, b , c DESC) => ok
CREATE INDEX ON t (e DESC, p DESC, c NULLS FIRST) => ok
CREATE INDEX ON t (b NULLS FIRST) WHERE b > 2 => ok
SELECT a, b, c FROM t WHERE c > 8 AND s LIKE 's1%' ORDER BY a , b , c NULLS FIRST LIMIT 12 => 0|6|10; 1|7|9
SELECT id, b FROM t WHERE c = ANY (ARRAY[1, 4]) AND b BETWEEN 8 AND 6 ORDER BY id => (no rows)
SELECT id, e FROM t WHERE a = NULL::int AND b BETWEEN NULL::int AND 6 ORDER BY id => (no rows)
SELECT count(*), sum(y.id) FROM t x LEFT JOIN LATERAL (SELECT * FROM t WHERE b = x.c AND id % 3 = 0) y ON true => 121|2205
SELECT count(*), sum(x.id), sum(y.id), sum(x.id * y.id) FROM t x RIGHT JOIN t y ON y.s > x.s AND y.s < concat(x.s, '5') AND x.o = y.o AND x.id <> y.id => 64|272|1951|8282
SELECT min(b), max(c) FROM (SELECT id, a, b, (SELECT count(*)::int FROM t z WHERE z.b = t.c) c FROM t) v WHERE a <= 8 => 0|7
SELECT count(*), sum(x.id), sum(y.id) FROM t x FULL JOIN t y ON x.h = y.h AND y.s > x.s AND y.s < concat(x.s, '5') => 124|2154|2073
SELECT min(b), max(c) FROM t v WHERE a < 8 => 0|10
SELECT a, b, c FROM t WHERE p > 1.5 AND d = '2025-01-03' ORDER BY a DESC NULLS LAST, b NULLS FIRST, c DESC NULLS LAST LIMIT 12 => 2|2|9; 2|7|NULL
SELECT x.id FROM (SELECT * FROM t WHERE o UNION ALL SELECT * FROM t WHERE d = '2025-01-03') x WHERE EXISTS (SELECT FROM t y WHERE y.f = x.id AND id = 2) ORDER BY 1 => (no rows)
SELECT a, b, c FROM t WHERE n = 2 AND d = '2025-01-03' ORDER BY a DESC, b DESC NULLS LAST, c NULLS FIRST LIMIT 12 => 2|6|1; 2|5|10
SELECT count(*), sum(x.id) FROM t x WHERE NOT EXISTS (SELECT FROM t y WHERE y.s > x.s AND y.s < concat(x.s, '5') AND x.a = y.c) => 58|1776
## Seed 6
CREATE TYPE level AS ENUM ('low', 'high') => ok
CREATE TABLE t (id int PRIMARY KEY, gone int, a int, b bigint, c smallint, s varchar(9), f float8, p numeric(5, 2), n numeric, d date, u uuid, e level, o boolean, h char(2)) => ok
ALTER TABLE t DROP gone => ok
INSERT INTO t SELECT i, nullif(i % 4, 3), nullif(i * 7 % 9, 4), nullif(i * 5 % 11, 6), nullif(concat('s', i % 13), 's3'), (ARRAY[0, '-0', 1.5, 'NaN', -2]::float8[])[i % 6], (ARRAY[1.5, -20, 'NaN', 0, 100])[i % 7], round(i % 5, i % 3), date '2025-01-01' + i % 8, md5((i % 5)::text)::uuid, (ARRAY['low', 'high']::level[])[i % 3], nullif(i % 3, 2) = 0, (ARRAY['x', 'yy'])[i % 3] FROM generate_series(1, 60) i => ok 60
CREATE INDEX ON t (a DESC NULLS LAST, b NULLS FIRST, c ) => ok
CREATE INDEX ON t (s DESC, p , o NULLS FIRST) => ok
CREATE INDEX ON t (c DESC) WHERE a = 1 => ok
SELECT count(*), sum(x.id), sum(y.id), sum(x.id * y.id) FROM t x RIGHT JOIN t y ON x.c BETWEEN y.a - 1 AND y.b AND x.id <> y.id => 937|28054|27488|817404
SELECT count(*), sum(x.id) FROM t x WHERE  EXISTS (SELECT FROM t y WHERE x.d > y.d AND x.d <= y.d + 2 AND x.o = y.o) => 36|1092
SELECT count(*), sum(x.id), sum(y.id) FROM t x FULL JOIN t y ON x.h = y.h AND x.p > y.a AND x.p < y.b AND y.id > 20 => 130|2331|2470
SELECT x.id FROM t x WHERE EXISTS (SELECT FROM t y WHERE y.n = x.id AND s LIKE '%2') ORDER BY 1 => 1; 2; 3; 4
SELECT x.id FROM t x WHERE EXISTS (SELECT FROM t y WHERE y.c = x.id AND a IN (2, 8)) ORDER BY 1 => 1; 2; 3; 4; 5; 7; 8; 9; 10
PREPARE q (int, int[]) AS SELECT count(*), sum(id) FROM t WHERE c IN ($1, 1) => ok
EXECUTE q (1, ARRAY[1]) => 5|155
EXECUTE q (2, ARRAY[2, 3]) => 10|300
EXECUTE q (2, ARRAY[0]) => 10|300
DEALLOCATE q => ok
SELECT x.id, z.* FROM t x  JOIN LATERAL (SELECT y.c FROM t y WHERE x.o = y.o AND  y.c < x.b  ORDER BY y.c DESC LIMIT 1) z ON true WHERE x.id < 25 ORDER BY 1 => 1|5; 3|2; 4|0; 6|5; 10|5; 12|2; 13|0; 15|5; 19|5; 21|2; 22|0; 24|5
SELECT count(*), sum(x.id) FROM t x WHERE  EXISTS (SELECT FROM t y WHERE y.f >= x.f - 1 AND y.f <= x.c AND y.id > 20) => 35|1052
SELECT count(*), sum(x.id), sum(y.id) FROM t x FULL JOIN t y ON x.h = y.h AND y.f >= x.f - 1 AND y.f < x.c AND x.o = y.o => 182|3468|3790
SELECT min(b), max(c) FROM (SELECT t.* FROM t LEFT JOIN t z ON z.id = t.c) v WHERE c < 2 => 0|1
SELECT a, b, c FROM t WHERE d = '2025-01-03' AND o ORDER BY a , b NULLS FIRST, c NULLS FIRST LIMIT 12 => 2|0|2; 2|6|1
SELECT x.id FROM (SELECT * FROM t WHERE o UNION ALL SELECT * FROM t WHERE b = 8) x WHERE EXISTS (SELECT FROM t y WHERE y.f = x.id AND s LIKE '%2') ORDER BY 1 => (no rows)
