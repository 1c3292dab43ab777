## partial and expression indexes
CREATE TABLE users (id int PRIMARY KEY, email text, gone boolean DEFAULT false, score int) => ok
INSERT INTO users SELECT g, 'User' || g % 500, g > 500, g FROM generate_series(1, 1000) g => ok 1000
CREATE UNIQUE INDEX live ON users (lower(email)) => error 23505
CREATE UNIQUE INDEX live ON users (lower(email)) WHERE NOT gone => ok
CREATE INDEX high ON users (score DESC) INCLUDE (email) WHERE score >= 990 => ok
INSERT INTO users VALUES (2000, 'USER7') => @detail error 23505 users||live|Key (lower(email))=(user7) already exists.
INSERT INTO users VALUES (2000, 'USER7', true) => ok 1
UPDATE users SET gone = false WHERE id = 2000 => error 23505
UPDATE users SET gone = NOT gone WHERE id IN (8, 508) => ok 2
SELECT id FROM users WHERE lower(email) = 'user8' AND gone = false => 508
SELECT id FROM users WHERE lower(email) = 'user8' ORDER BY id => 8; 508
SELECT id FROM users WHERE score > 997 ORDER BY score DESC => 1000; 999; 998
SELECT count(*) FROM users WHERE score > 988 => 12
EXPLAIN SELECT id FROM users WHERE lower(email) = 'user8' AND NOT gone => @varve <<.*using live.*>>
EXPLAIN SELECT id FROM users WHERE score IN (990, 995) => @varve <<.*using high.*>>
EXPLAIN SELECT id FROM users WHERE score > 989 => @varve <<(?!.*using high).*>>
INSERT INTO users VALUES (3000, 'uSeR9') ON CONFLICT (lower(email)) DO NOTHING => error 42P10
INSERT INTO users VALUES (3000, 'uSeR9') ON CONFLICT (lower(email)) WHERE NOT gone DO UPDATE SET email = excluded.email RETURNING id, email => 9|uSeR9
INSERT INTO users VALUES (3000, 'uSeR9') ON CONFLICT DO NOTHING => ok
INSERT INTO users VALUES (9, 'other') ON CONFLICT ON CONSTRAINT users_pkey DO UPDATE SET score = 999 RETURNING id => 9
INSERT INTO users VALUES (9, 'other') ON CONFLICT ON CONSTRAINT nothing DO NOTHING => error 42704
ALTER TABLE users RENAME email TO address => ok
ALTER TABLE users ALTER score TYPE numeric => ok
SELECT id FROM users WHERE score >= 999 ORDER BY id => 9; 999; 1000
INSERT INTO users VALUES (3000, 'USER7') => error 23505
ALTER TABLE users DROP gone => ok
INSERT INTO users VALUES (3000, 'USER7') => ok 1
CREATE INDEX ON users ((score * random())) => error 42P17
CREATE INDEX ON users (id) WHERE now() > '2030-01-01' => error 42P17
CREATE INDEX ON users (id) WHERE score => error 42804
CREATE INDEX ON users ((1 / (id - 5))) => error 22012
CREATE INDEX ON users (address text_pattern_ops, id int4_ops) => ok
CREATE INDEX ON users (address nothing_ops) => error 42704
CREATE INDEX ON users USING hash (address) => ok
## nulls
CREATE TABLE t (a int, b int, UNIQUE NULLS NOT DISTINCT (a, b)) => ok
INSERT INTO t VALUES (1, NULL), (NULL, NULL), (2, 2), (3, 1) => ok 4
INSERT INTO t VALUES (1, NULL) => @detail error 23505 t||t_a_b_key|Key (a, b)=(1, null) already exists.
INSERT INTO t VALUES (NULL, NULL) ON CONFLICT (b, a) DO UPDATE SET b = 9 RETURNING * => NULL|9
CREATE INDEX low ON t (b NULLS FIRST) => ok
CREATE INDEX down ON t (a DESC NULLS LAST) => ok
SELECT b FROM t ORDER BY b NULLS FIRST LIMIT 2 => NULL; 1
SELECT b FROM t ORDER BY b DESC NULLS LAST LIMIT 4 => 9; 2; 1; NULL
SELECT b FROM t ORDER BY b LIMIT 4 => 1; 2; 9; NULL
SELECT b FROM t WHERE b < 5 ORDER BY b NULLS FIRST LIMIT 4 => 1; 2
SELECT b FROM t WHERE b > 1 ORDER BY b NULLS FIRST LIMIT 4 => 2; 9
SELECT a FROM t WHERE b IS NULL => 1
SELECT a FROM t WHERE a < 3 ORDER BY a DESC NULLS LAST LIMIT 4 => 2; 1
SELECT a FROM t ORDER BY a DESC NULLS LAST LIMIT 4 => 3; 2; 1; NULL
INSERT INTO t SELECT g, g FROM generate_series(10, 999) g => ok 990
EXPLAIN SELECT a FROM t ORDER BY a DESC NULLS LAST LIMIT 1 => @varve <<.*using down.*>>
SELECT pg_get_indexdef('low'::regclass), pg_get_indexdef('down'::regclass) => CREATE INDEX low ON public.t USING btree (b NULLS FIRST)|CREATE INDEX down ON public.t USING btree (a DESC NULLS LAST)
## expressions on JSON, arrays and enums, in joins and for ordering
CREATE TYPE state AS ENUM ('open', 'done') => ok
CREATE TABLE docs (id int PRIMARY KEY, body jsonb, tags text[], s state, at timestamptz) => ok
INSERT INTO docs SELECT g, jsonb_build_object('n', g, 'name', 'd' || g), ARRAY['t' || g % 3], CASE WHEN g % 100 = 0 THEN 'open' ELSE 'done' END::state FROM generate_series(1, 500) g => ok 500
CREATE UNIQUE INDEX by_name ON docs ((body ->> 'name')) => ok
CREATE INDEX by_number ON docs (((body ->> 'n')::int), (tags[1])) => ok
CREATE INDEX waiting ON docs (id) WHERE s = 'open' => ok
CREATE INDEX ON docs (coalesce(at, '-infinity'), md5(body::text), (id::text || 'x')) => ok
CREATE INDEX ON docs ((s::text)) => error 42P17
SELECT id FROM docs WHERE body ->> 'name' = 'd7' FOR UPDATE => 7
SELECT id FROM docs WHERE body ->> 'name' LIKE 'd49_' AND id < 492 ORDER BY id => 490; 491
SELECT id FROM docs WHERE (body ->> 'n')::int BETWEEN 3 AND 6 AND tags[1] = 't0' ORDER BY id => 3; 6
SELECT d.id FROM (VALUES ('d1'), ('d2'), ('x')) v (name) JOIN docs d ON d.body ->> 'name' = v.name ORDER BY 1 => 1; 2
EXPLAIN SELECT d.id FROM (VALUES ('d1'), ('d2')) v (name) JOIN docs d ON d.body ->> 'name' = v.name => @varve <<.*using by_name.*>>
EXPLAIN SELECT id FROM docs WHERE s = 'open' ORDER BY id LIMIT 1 => @varve <<.*using waiting.*>>
EXPLAIN SELECT id FROM docs ORDER BY body ->> 'name' LIMIT 1 => @varve <<.*using by_name.*>>
SELECT id FROM docs ORDER BY body ->> 'name' DESC LIMIT 2 => 99; 98
ALTER TYPE state RENAME VALUE 'open' TO 'new' => ok
SELECT id FROM docs WHERE s = 'new' ORDER BY id LIMIT 2 => 100; 200

## A prefix loses its padding in an index scan too
CREATE TABLE t (s text PRIMARY KEY) => ok
INSERT INTO t VALUES ('a'), ('ab'), ('b') => ok 3
SELECT count(*) FROM t WHERE starts_with(s, 'a'::char(3)) => 2
SELECT count(*) FROM t WHERE s ^@ 'a'::char(3) => 2
SELECT count(*) FROM t WHERE s ~ '^a'::char(3) => 2
SELECT count(*) FROM t WHERE s LIKE 'a%'::char(3) => 2
