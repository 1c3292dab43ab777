-- Fills the warehouse :w. The last 900 orders of each district are not delivered yet.
INSERT INTO warehouse
VALUES (:w, 'w' || :w, 'first street', 'second street', 'city', 'ST', '123411111', 0.1, 300000);

INSERT INTO district
SELECT :w, d, 'd' || d, 'first street', 'second street', 'city', 'ST', '123411111', d / 100.0,
  30000, 3001
FROM generate_series(1, 10) d;

INSERT INTO stock
SELECT :w, i, 10 + i * 37 % 91, repeat(left(md5(i::text), 24), 10), 0, 0, 0, md5(i::text)
FROM generate_series(1, 100000) i;

INSERT INTO customer
SELECT :w, n / 3000 + 1, n % 3000 + 1, left(md5(n::text), 12), 'OE', 'name' || n % 1000,
  'first street', 'second street', 'city', 'ST', '123411111', '0123456789012345', '2025-01-01',
  CASE WHEN n % 10 = 0 THEN 'BC' ELSE 'GC' END, 50000, n % 5000 / 10000.0, -10, 10, 1, 0,
  repeat(md5(n::text), 12)
FROM generate_series(0, 29999) n;

INSERT INTO history
SELECT :w, n / 3000 + 1, n % 3000 + 1, :w, n / 3000 + 1, '2025-01-01', 10, 'first payment'
FROM generate_series(0, 29999) n;

INSERT INTO orders
SELECT :w, n / 3000 + 1, n % 3000 + 1, n * 1009 % 3000 + 1, '2025-01-01',
  CASE WHEN n % 3000 < 2100 THEN n % 10 + 1 END, 5 + n % 11, 1
FROM generate_series(0, 29999) n;

INSERT INTO new_order
SELECT :w, n / 900 + 1, n % 900 + 2101 FROM generate_series(0, 8999) n;

INSERT INTO order_line
SELECT :w, o_d_id, o_id, n, (o_id * 7919 + o_d_id * 1009 + n * 6661) % 100000 + 1, :w,
  CASE WHEN o_id <= 2100 THEN o_entry_d END, 5, CASE WHEN o_id <= 2100 THEN 0 ELSE n * 7.5 END,
  'district information 123'
FROM orders, LATERAL generate_series(1, o_ol_cnt) n
WHERE o_w_id = :w;
