CREATE TYPE water AS ENUM ('fresh', 'salt');
CREATE TABLE lake (id serial PRIMARY KEY, name text NOT NULL, kind water);
CREATE VIEW names AS SELECT name FROM lake;
