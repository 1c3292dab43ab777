\set n random(0, :rows - 1)
UPDATE orders SET visits = visits + 1 WHERE id = md5(:n)::uuid;
