## A constant on one side of a join limits a subquery on the other
CREATE TABLE orders (id int PRIMARY KEY, note text) => ok
CREATE TABLE lines (order_id int, n int, PRIMARY KEY (order_id, n)) => ok
INSERT INTO orders SELECT i, 'o' || i FROM generate_series(1, 50) i => ok 50
INSERT INTO lines SELECT i / 10, i FROM generate_series(1, 400) i => ok 400
CREATE VIEW totals AS SELECT order_id, sum(n) AS total FROM lines GROUP BY order_id => ok
SELECT note, total FROM orders JOIN totals ON order_id = id WHERE 7 = id => o7|745
SELECT note, total FROM orders LEFT JOIN totals ON id = order_id WHERE id IN (7, 45, NULL) ORDER BY id => o7|745; o45|NULL
SELECT count(*), count(total) FROM orders LEFT JOIN totals ON id = order_id AND id = 7 => 50|1
SELECT count(*) FROM orders FULL JOIN totals ON id = order_id WHERE id IN (7, 45) OR id IS NULL => 3
SELECT id FROM orders WHERE id IN (7, 45) AND NOT EXISTS (SELECT FROM totals WHERE order_id = id) => 45
SELECT id FROM orders WHERE id IN (7, 45) AND id NOT IN (SELECT max(nullif(order_id, 3)) FROM lines GROUP BY order_id) => (no rows)
EXPLAIN SELECT note, total FROM orders JOIN totals ON order_id = id WHERE id = 7 => @varve <<.*Index Scan on lines.*>>
EXPLAIN SELECT note, total FROM orders LEFT JOIN totals ON order_id = id WHERE id IN (7, 8) => @varve <<.*Index Scan on lines.*>>
