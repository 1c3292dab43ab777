package dev.varve.sql.session;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TemplatesTest {
  private static final String OBJECTS =
      """
      CREATE ROLE ann
      CREATE SCHEMA app
      CREATE EXTENSION citext
      CREATE COLLATION loose (provider = icu, locale = 'und-u-ks-level2', deterministic = false)
      CREATE TYPE mood AS ENUM ('sad', 'glad')
      CREATE TYPE pair AS (m mood, r regclass)
      CREATE TYPE span AS RANGE (subtype = float8)
      CREATE FUNCTION one() RETURNS int IMMUTABLE RETURN 1
      CREATE FUNCTION next(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN $1 + one(); END'
      CREATE DOMAIN positive AS int CHECK (VALUE >= one())
      CREATE TABLE t (id serial PRIMARY KEY, m mood DEFAULT 'glad', p pair[], n positive, s span, c text COLLATE loose UNIQUE, v int GENERATED ALWAYS AS (id * 2) VIRTUAL)
      CREATE INDEX by_next ON t (next(id)) WITH (fillfactor = 70) WHERE m = 'glad'
      COMMENT ON INDEX by_next IS 'partial'
      INSERT INTO t (p, n, s, c) VALUES (ARRAY[('sad', 't')::pair], 5, '[1,2)', 'a')
      ALTER TABLE t ADD late int DEFAULT 7
      ALTER TABLE t ADD CHECK (n < 5) NOT VALID
      CREATE TABLE app.child (id int GENERATED ALWAYS AS IDENTITY, t int REFERENCES t ON DELETE CASCADE)
      CREATE FUNCTION adopt() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO app.child (t) VALUES (NEW.id); RETURN NEW; END'
      CREATE TRIGGER adopt AFTER INSERT ON t FOR EACH ROW EXECUTE FUNCTION adopt()
      CREATE VIEW v AS SELECT id, m, v, late FROM t
      CREATE MATERIALIZED VIEW frozen AS TABLE v
      ALTER TABLE t ENABLE ROW LEVEL SECURITY
      CREATE POLICY later ON t USING (id > one())
      GRANT SELECT ON t TO ann
      ALTER DEFAULT PRIVILEGES IN SCHEMA public GRANT SELECT ON TABLES TO ann
      CREATE TABLE parts (m mood PRIMARY KEY) PARTITION BY LIST (m)
      CREATE TABLE sad PARTITION OF parts FOR VALUES IN ('sad')
      INSERT INTO parts VALUES ('sad')
      CREATE TABLE rooms (during int4range, EXCLUDE USING gist (during WITH &&))
      INSERT INTO rooms VALUES ('[1,5)'), ('[5,9)')
      CREATE TABLE wide WITH (engine = 'columnar') AS SELECT g, g::text s FROM generate_series(1, 3000) g
      ALTER TABLE wide DROP g, ADD late int DEFAULT 2
      CREATE TABLE heat (ts timestamptz, deg int) TIMESERIES(ts)
      INSERT INTO heat SELECT to_timestamp(g * 60), 1 FROM generate_series(1, 1000) g
      CREATE MATERIALIZED VIEW hourly WITH (continuous) AS SELECT time_bucket('1 hour', ts) slot, sum(deg) FROM heat GROUP BY slot
      SELECT pin_range('heat', to_timestamp(0), to_timestamp(60))
      CREATE SEQUENCE tickets
      SELECT nextval('tickets'), lo_from_bytea(9, 'abc')
      CREATE TEMP TABLE scratch (n int)
      """;

  /// Passes once in each copy, and once in the original.
  private static final String USE =
      """
      INSERT INTO t (n) VALUES (1) RETURNING id => 2
      TABLE v => 1,glad,2,7;2,glad,4,7
      TABLE frozen => 1,glad,2,7
      TABLE app.child => 1,2
      SELECT (p[1]).r = 't'::regclass, s @> 1.5::float8 FROM t WHERE next(id) = 2 AND m = 'glad' => true,true
      SELECT obj_description(oid), reloptions FROM pg_class WHERE relname = 'by_next' => partial,{fillfactor=70}
      INSERT INTO t (c) VALUES ('A') => !23505
      INSERT INTO t (n) VALUES (0) => !23514
      INSERT INTO parts VALUES ('sad') => !23505
      INSERT INTO rooms VALUES ('[2,3)') => !23P01
      INSERT INTO wide VALUES ('0')
      SELECT count(*), sum(s::int), sum(late) FROM wide => 3001,4501500,6002
      INSERT INTO heat VALUES (to_timestamp(60), 5)
      SELECT sum(sum), (SELECT count(*) FROM pinned_ranges()) FROM hourly => 1005,1
      SELECT nextval('tickets'), encode(lo_get(9), 'escape'), 'a'::citext = 'A' => 2,abc,true
      SELECT lo_unlink(9)
      TABLE scratch => !42P01
      CREATE TABLE fresh AS SELECT 3
      SET ROLE ann
      SELECT id, (TABLE fresh) FROM t => 2,3
      RESET ROLE
      DELETE FROM t
      TABLE app.child =>
      ALTER TYPE mood ADD VALUE 'calm'
      DROP FUNCTION one => !2BP01
      """;

  @TempDir Path directory;

  @Test
  void copies_have_every_kind_of_object_and_are_independent() {
    try (Database database = Database.open(directory)) {
      Scripts.check(database, OBJECTS + "CREATE DATABASE a TEMPLATE varve");
      Scripts.check(
          database, USE + "DROP SCHEMA public, app CASCADE\nCREATE DATABASE b TEMPLATE = 'a'");
      Scripts.check(database, "USE a\n" + USE + "USE varve\nDROP DATABASE a");
    }
    try (Database database = Database.open(directory)) {
      Scripts.check(database, "USE b\n" + USE);
    }
  }

  @Test
  void clones_have_every_kind_of_object_and_are_independent() {
    try (Database database = Database.open(directory)) {
      Scripts.check(database, OBJECTS);
      try (Database clone = database.openClone();
          Database second = clone.openClone()) {
        Scripts.check(database, USE);
        Scripts.check(clone, USE);
        Scripts.check(second, USE);
      }
    }
  }

  @Test
  void only_owners_copy_a_database_that_is_not_marked() {
    Scripts.check(
        """
        CREATE ROLE ann CREATEDB
        CREATE DATABASE a
        USE a
        CREATE TABLE secret AS SELECT 1
        SET ROLE ann
        CREATE DATABASE b TEMPLATE a => !42501
        CREATE DATABASE b TEMPLATE varve => !42501
        CREATE DATABASE b TEMPLATE typo => !3D000
        ALTER DATABASE a IS_TEMPLATE true => !42501
        b: ALTER DATABASE a WITH IS_TEMPLATE = true
        b: DROP DATABASE a => !42809
        CREATE DATABASE b TEMPLATE a
        SELECT datname FROM pg_database WHERE datistemplate => a
        USE b
        SET ROLE ann
        TABLE secret => !42501
        CREATE TABLE own (n int)
        b: ALTER DATABASE a IS_TEMPLATE false
        b: DROP DATABASE a
        """);
  }

  @Test
  void a_copy_has_only_committed_rows() {
    Scripts.check(
        """
        CREATE TABLE t AS SELECT 1 n
        BEGIN
        UPDATE t SET n = 2
        b: CREATE DATABASE a TEMPLATE varve
        COMMIT
        USE a
        TABLE t => 1
        """);
  }
}
