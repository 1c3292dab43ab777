\set w random(1, :warehouses)
\set d random(1, 10)
BEGIN;
\if random(1, 100) <= 60
\set name ((random(0, 255) | random(0, 999)) + 123) % 1000
SELECT c_id AS c, c_balance, c_first, c_middle FROM customer
WHERE c_w_id = :w AND c_d_id = :d AND c_last = 'name' || :name
ORDER BY c_first OFFSET 1 LIMIT 1 \gset
\else
\set c ((random(0, 1023) | random(1, 3000)) + 259) % 3000 + 1
SELECT c_balance, c_first, c_middle, c_last FROM customer
WHERE c_w_id = :w AND c_d_id = :d AND c_id = :c \gset
\endif
SELECT o_id AS o, o_entry_d, o_carrier_id FROM orders
WHERE o_w_id = :w AND o_d_id = :d AND o_c_id = :c ORDER BY o_id DESC LIMIT 1 \gset
SELECT ol_i_id, ol_supply_w_id, ol_quantity, ol_amount, ol_delivery_d FROM order_line
WHERE ol_w_id = :w AND ol_d_id = :d AND ol_o_id = :o;
COMMIT;
