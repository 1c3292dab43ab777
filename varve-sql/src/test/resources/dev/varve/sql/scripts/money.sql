# money.

## Input, casts and arithmetic
SELECT '1234567.895'::money, '$-5'::money, '(1,000.5)'::money, '7-'::money, 12::money, 0.005::money, '2.50'::money::numeric => $1,234,567.90|-$5.00|-$1,000.50|-$7.00|$12.00|$0.01|2.50
SELECT 'five'::money => error 22P02
SELECT '92233720368547758.08'::money => error 22003
CREATE TABLE t (m money PRIMARY KEY) => ok
INSERT INTO t VALUES ('10.01'), (-3), (2.5) => ok 3
SELECT m + '1', m - m, m * 3, 1.5 * m, m / 3, m / 3.0, m / '2'::money FROM t ORDER BY m => -$2.00|$0.00|-$9.00|-$4.50|-$1.00|-$1.00|-1.5; $3.50|$0.00|$7.50|$3.75|$0.83|$0.83|1.25; $11.01|$0.00|$30.03|$15.02|$3.33|$3.34|5.005
SELECT sum(m), min(m), max(m) FROM t WHERE m <> '0' => $9.51|-$3.00|$10.01
SELECT m / 0 FROM t => error 22012
SELECT '92233720368547758.07'::money + '0.01' => error 22003
