\set w random(1, :warehouses)
\set d random(1, 10)
\set c ((random(0, 1023) | random(1, 3000)) + 259) % 3000 + 1
\set lines random(5, 15)
BEGIN;
SELECT c_discount, c_last, c_credit, w_tax FROM customer JOIN warehouse ON w_id = c_w_id
WHERE c_w_id = :w AND c_d_id = :d AND c_id = :c \gset
UPDATE district SET d_next_o_id = d_next_o_id + 1 WHERE d_w_id = :w AND d_id = :d
RETURNING d_next_o_id - 1 AS o, d_tax \gset
INSERT INTO orders VALUES (:w, :d, :o, :c, localtimestamp, NULL, :lines, 1);
INSERT INTO new_order VALUES (:w, :d, :o);
-- repeat 15
\if :i <= :lines
\set share 100000 / :lines
\set item (:i - 1) * :share + (random(0, 1023) | random(1, :share)) % :share + 1
\set supplier CASE WHEN random(1, 100) = 1 THEN random(1, :warehouses) ELSE :w END
\set remote CASE WHEN :supplier = :w THEN 0 ELSE 1 END
\set quantity random(1, 10)
SELECT i_price, i_name, i_data FROM item WHERE i_id = :item \gset
UPDATE stock SET
  s_quantity = s_quantity - :quantity + CASE WHEN s_quantity - :quantity < 10 THEN 91 ELSE 0 END,
  s_ytd = s_ytd + :quantity, s_order_cnt = s_order_cnt + 1, s_remote_cnt = s_remote_cnt + :remote
WHERE s_w_id = :supplier AND s_i_id = :item
RETURNING s_quantity, s_data, substr(s_dist, 24 * :d - 23, 24) AS info \gset
\set amount :quantity * :i_price
INSERT INTO order_line VALUES (:w, :d, :o, :i, :item, :supplier, NULL, :quantity, :amount, :info);
\endif
-- end
\if random(1, 100) = 1
ROLLBACK;
\else
COMMIT;
\endif
