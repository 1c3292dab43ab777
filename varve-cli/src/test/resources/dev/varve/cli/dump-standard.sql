-- Objects that PostgreSQL also has.
CREATE EXTENSION citext;
CREATE EXTENSION pg_trgm;
CREATE EXTENSION "uuid-ossp";
CREATE EXTENSION vector;
CREATE SCHEMA "Lab";
CREATE TYPE mood AS ENUM ('sad', 'it''s ok');
CREATE TYPE "Lab".pair AS (low int, high numeric(4, 1));
CREATE DOMAIN code AS varchar(5) DEFAULT 'A' NOT NULL CHECK (value = upper(value));
CREATE SEQUENCE "Lab".tickets AS smallint START 10 INCREMENT 5 CYCLE;
CREATE TABLE "user" (
  id serial PRIMARY KEY,
  token uuid DEFAULT uuid_generate_v4(),
  email citext UNIQUE CHECK (email <> 'nobody'),
  role varchar(10) DEFAULT 'guest' CHECK (role IN ('guest', 'admin')),
  dropped int,
  mood mood DEFAULT 'sad',
  tags text[] DEFAULT '{}',
  doc jsonb,
  bio text COLLATE "C",
  words tsvector GENERATED ALWAYS AS (to_tsvector('english', bio)) STORED,
  embedding vector(2)
);
ALTER TABLE "user" DROP dropped;
CREATE UNLOGGED TABLE "Lab".sample (
  id bigint GENERATED ALWAYS AS IDENTITY (START 100),
  owner int REFERENCES "user" ON DELETE SET NULL DEFERRABLE INITIALLY DEFERRED,
  ticket int DEFAULT nextval('"Lab".tickets'),
  kind code,
  span "Lab".pair,
  "time" timestamptz(3),
  took interval,
  raw bytea,
  ratio float8,
  half float8 GENERATED ALWAYS AS (ratio / 2) VIRTUAL,
  PRIMARY KEY (id, kind),
  UNIQUE NULLS NOT DISTINCT (owner, ticket)
);
CREATE TABLE nothing ();
INSERT INTO "user" (token, email, mood, tags, doc, bio, embedding) VALUES
  (uuid_nil(), 'A@b.c', 'it''s ok', '{"a b",NULL}', '{"k": [1.50]}', E'tabs\tand\nlines \\. é', '[1,2]'),
  (NULL, NULL, DEFAULT, NULL, 'null', '', NULL);
INSERT INTO "Lab".sample (owner, span, "time", took, raw, ratio) VALUES
  (1, (1, 2.5), '2024-02-29 12:00+05', '-1 month 2 days -3 hours', '\x00ff5c', 0.1),
  (NULL, NULL, 'infinity', NULL, '', 'NaN');
INSERT INTO nothing DEFAULT VALUES;
ALTER TABLE "Lab".sample ADD CONSTRAINT large CHECK (ratio > 0) NOT VALID;
CREATE UNIQUE INDEX by_role ON "user" (lower(role), id DESC NULLS LAST) INCLUDE (mood) WHERE role <> 'guest';
CREATE INDEX ON "user" USING gin (doc jsonb_path_ops);
CREATE INDEX ON "user" USING gin (bio gin_trgm_ops);
CREATE INDEX ON "user" USING gin (words);
CREATE INDEX ON "user" USING hash (token);
CREATE INDEX ON "user" USING hnsw (embedding vector_cosine_ops) WITH (m = 8);
CREATE VIEW admins WITH (security_barrier) AS SELECT * FROM "user" WHERE role = 'admin' WITH CHECK OPTION;
CREATE VIEW "Lab".owners (who, samples) AS
  SELECT email, count(*) FROM "user" u JOIN "Lab".sample s ON s.owner = u.id
  WHERE email = 'a@B.c' AND embedding <-> '[1,1]' < 2 GROUP BY u.id;
CREATE FUNCTION "Lab".twice(n numeric) RETURNS numeric IMMUTABLE RETURN n * 2;
CREATE FUNCTION ids(least_id int DEFAULT 0) RETURNS TABLE (id int) LANGUAGE sql
BEGIN ATOMIC SELECT id FROM "user" WHERE id > least_id; END;
CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.took := '1 hour'; RETURN NEW; END $$;
CREATE TRIGGER stamp BEFORE INSERT ON "Lab".sample FOR EACH ROW WHEN (NEW.kind <> 'B') EXECUTE FUNCTION stamp();
CREATE AGGREGATE joined(text) (SFUNC = array_append, STYPE = text[]);
CREATE INDEX ON "Lab".sample ("Lab".twice(ticket));
CREATE VIEW calls AS SELECT joined("Lab".twice(id)::text) FROM ids();
CREATE MATERIALIZED VIEW totals AS SELECT sum(samples) AS n FROM "Lab".owners;
CREATE UNIQUE INDEX ON totals (n);
CREATE MATERIALIZED VIEW later AS SELECT 1 AS one WITH NO DATA;
COMMENT ON TABLE "user" IS 'who''s who';
COMMENT ON COLUMN "user".bio IS 'free text';
COMMENT ON INDEX by_role IS 'partial';
COMMENT ON CONSTRAINT large ON "Lab".sample IS 'new rows only';
COMMENT ON TYPE mood IS 'two moods';
GRANT SELECT ON admins TO PUBLIC;
GRANT UPDATE (bio) ON "user" TO PUBLIC;
CREATE TABLE published (id int PRIMARY KEY, note text, secret text);
ALTER TABLE published REPLICA IDENTITY USING INDEX published_pkey;
CREATE PUBLICATION part FOR TABLE published (id, note) WHERE (id > 0);
CREATE PUBLICATION lab FOR TABLES IN SCHEMA "Lab" WITH (publish = 'insert');
COMMENT ON PUBLICATION part IS 'without secrets';
CREATE SUBSCRIPTION idle CONNECTION 'dbname=shop' PUBLICATION a, "B"
  WITH (connect = false, slot_name = NONE, streaming = on, disable_on_error);
CREATE TABLE asset (id serial, outline polygon CHECK (npoints(outline) > 2), CHECK (id < 2) NO INHERIT);
CREATE TABLE machine (id int, manual xml, bays box[], port macaddr8) INHERITS (asset);
INSERT INTO asset DEFAULT VALUES;
INSERT INTO machine VALUES (DEFAULT, '0,0,1,1,2,0', '<a/>', '{0,0,1,1;2,2,3,3}', '0102030405060708');
CREATE VIEW own_assets AS SELECT * FROM ONLY asset;
ALTER VIEW own_assets ALTER id SET DEFAULT 0;
CREATE TABLE visit (id int PRIMARY KEY, who int REFERENCES "user") PARTITION BY RANGE (id);
CREATE TABLE first_visits PARTITION OF visit FOR VALUES FROM (0) TO (10);
CREATE INDEX ON visit (who);
CREATE TABLE remark (visit int REFERENCES visit);
ALTER TABLE remark ENABLE ROW LEVEL SECURITY;
CREATE POLICY early ON remark USING (visit < 5);
COMMENT ON POLICY early ON remark IS 'the first five';
