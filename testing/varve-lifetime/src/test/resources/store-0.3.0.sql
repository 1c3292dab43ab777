-- store-0.3.0.zip is the directory that release 0.3.0 wrote for `varve -d DIR sql < THIS_FILE`
-- and `varve -d DIR compact`.

-- Each writer counts its transactions here, in the same commit.
CREATE TABLE progress (writer text PRIMARY KEY, n bigint NOT NULL);
INSERT INTO progress VALUES
  ('orders-0', 1000), ('orders-1', 1000), ('documents', 0), ('notes', 500), ('metrics', 0);

CREATE TABLE accounts (id int PRIMARY KEY, spent bigint NOT NULL);
INSERT INTO accounts SELECT g, 2 * (g % 97 + 1) FROM generate_series(1, 1000) g;
CREATE TABLE orders (
  writer text, n bigint, account int NOT NULL REFERENCES accounts, total int NOT NULL,
  weight int NOT NULL DEFAULT 1, details jsonb, PRIMARY KEY (writer, n));
CREATE INDEX ON orders (account);
INSERT INTO orders (writer, n, account, total)
SELECT 'orders-' || w, g, g, g % 97 + 1 FROM generate_series(0, 1) w, generate_series(1, 1000) g;

CREATE TABLE audit (period int NOT NULL, id bigserial, entry text, PRIMARY KEY (period, id))
  PARTITION BY LIST (period);
CREATE TABLE audit_0 PARTITION OF audit FOR VALUES IN (0);

CREATE TABLE documents (
  id bigint PRIMARY KEY, owner int NOT NULL, rank int NOT NULL DEFAULT 0,
  digest uuid NOT NULL, body bytea NOT NULL);
CREATE INDEX ON documents (owner);

CREATE TABLE notes (id bigint PRIMARY KEY, body text NOT NULL, place vector(4) NOT NULL);
CREATE TEXT INDEX ON notes (body);
CREATE VECTOR INDEX ON notes (place);
INSERT INTO notes
SELECT g, 'red mug w' || g, ARRAY[g % 31, g % 37, g % 41, g % 43]::vector FROM generate_series(1, 500) g;

CREATE TABLE metrics (ts timestamptz NOT NULL, host int, load double precision) TIMESERIES (ts) TTL 1m;
CREATE MATERIALIZED VIEW metrics_by_minute WITH (continuous) AS
SELECT time_bucket('1 minute', ts) AS slot, host, count(*) AS n, avg(load) FROM metrics GROUP BY slot, host;

CREATE PUBLICATION shop FOR TABLE progress, accounts, orders (writer, n, account, total);
CREATE USER robot0 PASSWORD 'secret';
CREATE USER robot1 PASSWORD 'secret';
SELECT sync_grant('robot0', 'robot0', 'readings'), sync_grant('robot1', 'robot1', 'readings');
