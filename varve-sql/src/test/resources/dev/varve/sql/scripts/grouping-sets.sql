## Grouping sets
CREATE TABLE sale (id integer PRIMARY KEY, shop text NOT NULL, item text, n integer) => ok
SELECT shop, count(*), sum(n), string_agg(item, ',') FROM sale GROUP BY ROLLUP (shop) => NULL|0|NULL|NULL
SELECT count(*) FROM sale GROUP BY GROUPING SETS ((), (), shop) => 0; 0
INSERT INTO sale VALUES (1, 'n', 'tea', 2), (2, 'n', NULL, 3), (3, 's', 'tea', 5), (4, 's', 'tea', 7) => ok 4
SELECT shop, item, GROUPING(shop, item), sum(n), count(*) FROM sale GROUP BY ROLLUP (shop, item) ORDER BY 3, 1, 2 => n|tea|0|2|1; n|NULL|0|3|1; s|tea|0|12|2; n|NULL|1|5|2; s|NULL|1|12|2; NULL|NULL|3|17|4
SELECT shop, item, GROUPING(item, shop), max(shop), count(DISTINCT item) FROM sale GROUP BY CUBE (shop, item) ORDER BY 3, 1, 2 => n|tea|0|n|1; n|NULL|0|n|0; s|tea|0|s|1; NULL|tea|1|s|1; NULL|NULL|1|n|0; n|NULL|2|n|1; s|NULL|2|s|1; NULL|NULL|3|s|1
SELECT shop, item, sum(n) FROM sale GROUP BY shop, GROUPING SETS (item, ()) ORDER BY 1, 2, 3 => n|tea|2; n|NULL|3; n|NULL|5; s|tea|12; s|NULL|12
SELECT shop, item, sum(n) FROM sale GROUP BY ROLLUP ((shop, item)) ORDER BY 1, 2 => n|tea|2; n|NULL|3; s|tea|12; NULL|NULL|17
SELECT count(*) FROM (SELECT 1 FROM sale GROUP BY ROLLUP (shop), ROLLUP (shop, item)) t => 13
SELECT count(*) FROM (SELECT 1 FROM sale GROUP BY DISTINCT ROLLUP (shop), ROLLUP (shop, item)) t => 6
SELECT upper(shop) AS u, sum(n) FROM sale GROUP BY ROLLUP (u) HAVING GROUPING(upper(shop)) = 1 OR sum(n) > 6 ORDER BY 1 => S|12; NULL|17
SELECT * FROM (SELECT shop, sum(n) FROM sale GROUP BY ROLLUP (shop)) t WHERE shop IS NULL => NULL|17
SELECT * FROM (SELECT id, sum(n) FROM sale GROUP BY ROLLUP (id)) t WHERE id = 2 => 2|3
SELECT 9 WHERE 9 NOT IN (SELECT id FROM sale GROUP BY ROLLUP (id)) => (no rows)
SELECT (SELECT shop || '!'), (SELECT GROUPING(shop)), rank() OVER (ORDER BY sum(n)) FROM sale GROUP BY ROLLUP (shop) ORDER BY 1 => n!|0|1; s!|0|2; NULL|1|3
SELECT shop, string_agg(n::text, ',' ORDER BY n DESC), mode() WITHIN GROUP (ORDER BY shop) FROM sale GROUP BY CUBE (shop) ORDER BY 1 => n|3,2|n; s|7,5|s; NULL|7,5,3,2|n
SELECT shop, GROUPING(shop) FROM sale GROUP BY (shop, item) ORDER BY 1 => n|0; n|0; s|0
SELECT sum(n) FROM sale GROUP BY () => 17
SELECT GROUPING(n) FROM sale GROUP BY shop => error 42803
SELECT shop FROM sale WHERE GROUPING(shop) = 0 GROUP BY shop => error 42803
SELECT 1 FROM sale GROUP BY CUBE (n, n, n, n, n, n, n, n, n, n, n, n, n) => error 54011
SELECT 1 FROM sale GROUP BY CUBE (n, n, n, n, n, n, n), CUBE (n, n, n, n, n, n) => error 54001

## Dependence on a primary key
CREATE TABLE p (id integer PRIMARY KEY, name text, n integer) => ok
INSERT INTO p VALUES (1, 'a', 5) => ok 1
SELECT id, name FROM p GROUP BY id => 1|a
SELECT id, name, n FROM p GROUP BY id, ROLLUP (n) ORDER BY 3 => 1|a|5; 1|a|NULL
SELECT id, name FROM p GROUP BY ROLLUP (id) => error 42803
SELECT 1 FROM p WHERE 1 / (n - 5) = 0 HAVING true => 1
CREATE VIEW named AS SELECT id, name FROM p GROUP BY id => ok
ALTER TABLE p DROP CONSTRAINT p_pkey => error 2BP01
ALTER TABLE p DROP CONSTRAINT p_pkey CASCADE => ok
SELECT * FROM named => error 42P01
SELECT n, rank(n + 1) WITHIN GROUP (ORDER BY n NULLS FIRST) FROM p GROUP BY ROLLUP (n) ORDER BY 1 => 5|2; NULL|1

## Coarser sets are computed from the finest groups
CREATE TABLE f (a integer, b text, n integer, d numeric(7,2), r real, i interval) => ok
SELECT a, count(*), count(n), sum(n), avg(d), max(b) FROM f GROUP BY ROLLUP (a) => NULL|0|0|NULL|NULL|NULL
INSERT INTO f SELECT nullif(i % 3, 0), 'b' || i % 2, nullif(i % 5, 0), i / 7.0, i / 4.0, i * interval '7 hours' FROM generate_series(1, 40) i => ok 40
SELECT a, b, grouping(a, b), count(*), count(n), sum(n), avg(n), sum(d), avg(d), min(d), sum(a) FROM f GROUP BY CUBE (a, b) ORDER BY 3, 1, 2 => 1|b0|0|7|5|14|2.8000000000000000|22.00|3.1428571428571429|0.57|7; 1|b1|0|7|6|13|2.1666666666666667|19.00|2.7142857142857143|0.14|7; 2|b0|0|7|6|15|2.5000000000000000|20.00|2.8571428571428571|0.29|14; 2|b1|0|6|4|10|2.5000000000000000|17.14|2.8566666666666667|0.71|12; NULL|b0|0|6|5|11|2.2000000000000000|18.00|3.0000000000000000|0.86|NULL; NULL|b1|0|7|6|17|2.8333333333333333|21.00|3.0000000000000000|0.43|NULL; 1|NULL|1|14|11|27|2.4545454545454545|41.00|2.9285714285714286|0.14|14; 2|NULL|1|13|10|25|2.5000000000000000|37.14|2.8569230769230769|0.29|26; NULL|NULL|1|13|11|28|2.5454545454545455|39.00|3.0000000000000000|0.43|NULL; NULL|b0|2|20|16|40|2.5000000000000000|60.00|3.0000000000000000|0.29|21; NULL|b1|2|20|16|40|2.5000000000000000|57.14|2.8570000000000000|0.14|19; NULL|NULL|3|40|32|80|2.5000000000000000|117.14|2.9285000000000000|0.14|40
SELECT a, sum(r), avg(r), sum(i), avg(i), bool_and(n > 0), bit_or(n), count(*) FILTER (WHERE n = 9), avg(n) FILTER (WHERE a = 1), avg(n::bigint) FROM f GROUP BY ROLLUP (a) ORDER BY grouping(a), 1 => 1|71.75|5.125|2009:00:00|143:30:00|t|7|0|2.4545454545454545|2.4545454545454545; 2|65|5|1820:00:00|140:00:00|t|7|0|NULL|2.5000000000000000; NULL|68.25|5.25|1911:00:00|147:00:00|t|7|0|NULL|2.5454545454545455; NULL|205|5.125|5740:00:00|143:30:00|t|7|0|2.4545454545454545|2.5000000000000000
SELECT a, b FROM f GROUP BY ROLLUP (a, b) HAVING a IS NULL ORDER BY 2 => NULL|b0; NULL|b1; NULL|NULL; NULL|NULL
SELECT a, count(*) FROM f GROUP BY GROUPING SETS (a, a, ()) HAVING a = 1 OR count(*) > 20 ORDER BY 1 => 1|14; 1|14; NULL|40
