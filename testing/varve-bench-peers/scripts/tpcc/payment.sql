\set w random(1, :warehouses)
\set d random(1, 10)
\set local random(1, 100) <= 85
\set cw CASE WHEN :local THEN :w ELSE random(1, :warehouses) END
\set cd CASE WHEN :local THEN :d ELSE random(1, 10) END
\set amount random(100, 500000) / 100.0
BEGIN;
UPDATE warehouse SET w_ytd = w_ytd + :amount WHERE w_id = :w
RETURNING w_name, w_street_1, w_street_2, w_city, w_state, w_zip \gset
UPDATE district SET d_ytd = d_ytd + :amount WHERE d_w_id = :w AND d_id = :d
RETURNING d_name, d_street_1, d_street_2, d_city, d_state, d_zip \gset
\if random(1, 100) <= 60
\set name ((random(0, 255) | random(0, 999)) + 123) % 1000
SELECT c_id AS c FROM customer WHERE c_w_id = :cw AND c_d_id = :cd AND c_last = 'name' || :name
ORDER BY c_first OFFSET 1 LIMIT 1 \gset
\else
\set c ((random(0, 1023) | random(1, 3000)) + 259) % 3000 + 1
\endif
UPDATE customer SET c_balance = c_balance - :amount, c_ytd_payment = c_ytd_payment + :amount,
  c_payment_cnt = c_payment_cnt + 1,
  c_data = CASE WHEN c_credit = 'BC' THEN left(c_id || ' ' || c_balance || c_data, 500) ELSE c_data END
WHERE c_w_id = :cw AND c_d_id = :cd AND c_id = :c
RETURNING c_first, c_middle, c_last, c_street_1, c_street_2, c_city, c_state, c_zip, c_phone,
  c_since, c_credit, c_credit_lim, c_discount, c_balance \gset
INSERT INTO history VALUES (:cw, :cd, :c, :w, :d, localtimestamp, :amount, :w_name || '    ' || :d_name);
COMMIT;
