DROP TABLE IF EXISTS orders;
CREATE TABLE orders (id uuid PRIMARY KEY, customer int, placed bigint, visits int, body text);
CREATE INDEX ON orders (customer);
CREATE INDEX ON orders (placed);
