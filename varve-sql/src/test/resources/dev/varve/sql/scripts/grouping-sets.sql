## Grouping sets
CREATE TABLE sale (id integer PRIMARY KEY, shop text NOT NULL, item text, n integer)
SELECT shop, count(*), sum(n), string_agg(item, ',') FROM sale GROUP BY ROLLUP (shop)
SELECT count(*) FROM sale GROUP BY GROUPING SETS ((), (), shop)
INSERT INTO sale VALUES (1, 'n', 'tea', 2), (2, 'n', NULL, 3), (3, 's', 'tea', 5), (4, 's', 'tea', 7)
SELECT shop, item, GROUPING(shop, item), sum(n), count(*) FROM sale GROUP BY ROLLUP (shop, item) ORDER BY 3, 1, 2
SELECT shop, item, GROUPING(item, shop), max(shop), count(DISTINCT item) FROM sale GROUP BY CUBE (shop, item) ORDER BY 3, 1, 2
SELECT shop, item, sum(n) FROM sale GROUP BY shop, GROUPING SETS (item, ()) ORDER BY 1, 2, 3
SELECT shop, item, sum(n) FROM sale GROUP BY ROLLUP ((shop, item)) ORDER BY 1, 2
SELECT count(*) FROM (SELECT 1 FROM sale GROUP BY ROLLUP (shop), ROLLUP (shop, item)) t
SELECT count(*) FROM (SELECT 1 FROM sale GROUP BY DISTINCT ROLLUP (shop), ROLLUP (shop, item)) t
SELECT upper(shop) AS u, sum(n) FROM sale GROUP BY ROLLUP (u) HAVING GROUPING(upper(shop)) = 1 OR sum(n) > 6 ORDER BY 1
SELECT * FROM (SELECT shop, sum(n) FROM sale GROUP BY ROLLUP (shop)) t WHERE shop IS NULL
SELECT * FROM (SELECT id, sum(n) FROM sale GROUP BY ROLLUP (id)) t WHERE id = 2
SELECT 9 WHERE 9 NOT IN (SELECT id FROM sale GROUP BY ROLLUP (id))
SELECT (SELECT shop || '!'), (SELECT GROUPING(shop)), rank() OVER (ORDER BY sum(n)) FROM sale GROUP BY ROLLUP (shop) ORDER BY 1
SELECT shop, string_agg(n::text, ',' ORDER BY n DESC), mode() WITHIN GROUP (ORDER BY shop) FROM sale GROUP BY CUBE (shop) ORDER BY 1
SELECT shop, GROUPING(shop) FROM sale GROUP BY (shop, item) ORDER BY 1
SELECT sum(n) FROM sale GROUP BY ()
SELECT GROUPING(n) FROM sale GROUP BY shop
SELECT shop FROM sale WHERE GROUPING(shop) = 0 GROUP BY shop
SELECT 1 FROM sale GROUP BY CUBE (n, n, n, n, n, n, n, n, n, n, n, n, n)
SELECT 1 FROM sale GROUP BY CUBE (n, n, n, n, n, n, n), CUBE (n, n, n, n, n, n)

## Dependence on a primary key
CREATE TABLE p (id integer PRIMARY KEY, name text, n integer)
INSERT INTO p VALUES (1, 'a', 5)
SELECT id, name FROM p GROUP BY id
SELECT id, name, n FROM p GROUP BY id, ROLLUP (n) ORDER BY 3
SELECT id, name FROM p GROUP BY ROLLUP (id)
SELECT 1 FROM p WHERE 1 / (n - 5) = 0 HAVING true
