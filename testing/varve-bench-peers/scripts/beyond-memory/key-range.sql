\set n random(0, :rows - 1)
SELECT * FROM orders WHERE id >= md5(:n)::uuid ORDER BY id LIMIT 20;
