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
