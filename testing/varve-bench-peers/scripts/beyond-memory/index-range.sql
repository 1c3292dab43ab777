\set n random(0, :rows / 20 - 1)
SELECT * FROM orders WHERE customer = :n;
