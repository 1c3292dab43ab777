-- Objects that only Varve has.
CREATE TABLE counted (id bigint AUTO_INCREMENT PRIMARY KEY, note text, pos point, emb vector(2)) WITH (engine = lsm);
INSERT INTO counted (note, pos, emb) VALUES ('red doors', point(1, 2, 3), [1, 0]), ('gone', NULL, NULL);
DELETE FROM counted WHERE id = 2;
CREATE TEXT INDEX counted_note ON counted (note) WITH (analyzer = 'english');
CREATE VECTOR INDEX counted_emb ON counted (emb) WITH (metric = 'cosine');
CREATE SPATIAL INDEX counted_pos ON counted (pos);
CREATE TABLE readings ("When" timestamp, robot int, charge real) TIMESERIES("When") WITH (ttl = '36500 days', max_size = '64MiB');
INSERT INTO readings VALUES ('2024-01-01', 1, 0.5), ('2024-01-02', 1, 0.25);
CREATE VIEW newest AS SELECT * FROM readings LATEST BY robot;
CREATE VIEW found (key) AS SELECT id FROM counted WHERE MATCH(note) AGAINST ('door');

CREATE TABLE recorded (ts TIMESTAMPTZ, "a, b" TEXT, v FLOAT) TIMESERIES(ts)
  WITH (deduplicate = '"a, b"', max_size = '8MiB', size_group = 'all topics');
ALTER TABLE recorded ALTER v SET (field = '/it''s); \echo x', kind = 'double'), ALTER "a, b" SET (field = '');
