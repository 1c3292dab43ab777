# Results that depend on what a store keeps beside its rows. A replay restarts after each change.

## Sequences beside long values
CREATE TABLE post (id serial PRIMARY KEY, views int, body text) => ok
CREATE TABLE edit (id bigint GENERATED ALWAYS AS IDENTITY, note text) => ok
INSERT INTO post (views, body) VALUES (0, repeat('a', 3000)) RETURNING id => 1
INSERT INTO post (views, body) VALUES (0, repeat('b', 3000)) RETURNING id => 2
UPDATE post SET body = repeat('c', 3000) WHERE id = 1 => ok 1
INSERT INTO post (views, body) VALUES (0, 'short') RETURNING id => 3
BEGIN => ok
UPDATE post SET body = repeat('d', 3000) WHERE id = 2 => ok 1
INSERT INTO edit (note) VALUES ('first') RETURNING id => 1
COMMIT => ok
UPDATE post SET body = repeat('e', 3000) WHERE id = 3 => ok 1
INSERT INTO edit (note) VALUES ('second') RETURNING id => 2
UPDATE post SET views = views + 1, id = -id => ok 3
SELECT id, views, length(body), left(body, 1) FROM post ORDER BY id => -3|1|3000|e; -2|1|3000|d; -1|1|3000|c
TRUNCATE post => ok
INSERT INTO post (views, body) VALUES (0, repeat('f', 3000)) RETURNING id => 4
DROP TABLE post => ok
INSERT INTO edit (note) VALUES (repeat('g', 3000)) RETURNING id => 3

## Sequences beside rewrites, partitions and large objects
CREATE SEQUENCE shared => ok
CREATE TABLE a (id int DEFAULT nextval('shared'), image bytea) PARTITION BY RANGE (id) => ok
CREATE TABLE a1 PARTITION OF a DEFAULT => ok
CREATE TABLE b AS SELECT generate_series(1, 3) n => ok 3
INSERT INTO a (image) VALUES (repeat('x', 1100000)::bytea) RETURNING id => 1
ALTER TABLE b ADD id int DEFAULT nextval('shared') => ok
INSERT INTO a (image) VALUES (repeat('y', 1100000)::bytea) RETURNING id => 5
ALTER TABLE a ALTER image TYPE text USING md5(image) => ok
BEGIN => ok
SELECT lo_from_bytea(7000, 'abc') => 7000
INSERT INTO b DEFAULT VALUES RETURNING id => 6
COMMIT => ok
SELECT lo_unlink(7000) => 1
DROP TABLE b => ok
INSERT INTO a DEFAULT VALUES RETURNING id => 7
SELECT * FROM a ORDER BY id => 1|b4306c2073b8bb8a22ce4aa81cefabe9; 5|0b5bf34f0b0520fba7b470fc38cd2687; 7|NULL
