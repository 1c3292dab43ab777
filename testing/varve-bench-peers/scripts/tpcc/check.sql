-- Each query returns its condition if the database violates it.
SELECT 'a warehouse has the payments of its districts'
FROM warehouse
WHERE w_ytd <> (SELECT sum(d_ytd) FROM district WHERE d_w_id = w_id) LIMIT 1;

SELECT 'a district has the payments of its history'
FROM district
JOIN (SELECT h_w_id, h_d_id, sum(h_amount) AS paid FROM history GROUP BY 1, 2) h
  ON h_w_id = d_w_id AND h_d_id = d_id
WHERE d_ytd <> paid LIMIT 1;

SELECT 'a district numbers its orders without gaps'
FROM district
JOIN (SELECT o_w_id, o_d_id, max(o_id) AS last, count(*) AS total FROM orders GROUP BY 1, 2) o
  ON o_w_id = d_w_id AND o_d_id = d_id
WHERE d_next_o_id - 1 <> last OR last <> total LIMIT 1;

SELECT 'orders are delivered in sequence'
FROM new_order GROUP BY no_w_id, no_d_id
HAVING max(no_o_id) - min(no_o_id) + 1 <> count(*) LIMIT 1;

SELECT 'an order is new until it has a carrier'
FROM orders LEFT JOIN new_order ON no_w_id = o_w_id AND no_d_id = o_d_id AND no_o_id = o_id
WHERE (o_carrier_id IS NULL) <> (no_o_id IS NOT NULL) LIMIT 1;

SELECT 'an order has all its lines, delivered together'
FROM orders
LEFT JOIN (
  SELECT ol_w_id, ol_d_id, ol_o_id, count(*) AS total, count(ol_delivery_d) AS delivered
  FROM order_line GROUP BY 1, 2, 3) l ON ol_w_id = o_w_id AND ol_d_id = o_d_id AND ol_o_id = o_id
WHERE total IS DISTINCT FROM o_ol_cnt
  OR delivered <> CASE WHEN o_carrier_id IS NULL THEN 0 ELSE o_ol_cnt END LIMIT 1;

SELECT 'the balances are the deliveries minus the payments'
WHERE (SELECT sum(c_balance) FROM customer)
  <> (SELECT sum(ol_amount) FROM order_line WHERE ol_delivery_d IS NOT NULL)
    - (SELECT sum(h_amount) FROM history);

SELECT 'the stock has supplied the ordered quantities'
WHERE (SELECT sum(s_ytd) FROM stock)
  <> (SELECT sum(ol_quantity) FROM order_line WHERE ol_o_id > 3000);
