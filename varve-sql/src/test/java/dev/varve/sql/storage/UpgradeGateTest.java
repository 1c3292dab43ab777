package dev.varve.sql.storage;

import static dev.varve.sql.session.Scripts.check;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.Varve;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Store;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.ReleasedRecords;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class UpgradeGateTest {
  private record Mixed(Store store, AtomicBoolean upgraded) implements Storage {
    @Override
    public boolean isUpgraded() {
      return upgraded.get();
    }
  }

  private record BesideLastRelease(Store store, AtomicBoolean upgraded) implements Storage {
    @Override
    public boolean hasLatestVersion() {
      return upgraded.get();
    }
  }

  @Test
  void features_that_the_last_release_lacks_wait_for_the_upgrade() {
    String features =
        """
        CREATE TABLE a (n int) PARTITION BY LIST (n)
        CREATE TABLE b () INHERITS (t)
        CREATE TABLE c (r int4range, EXCLUDE USING gist (r WITH &&))
        CREATE TABLE d AS SELECT '{}'::int4multirange
        CREATE TABLE e (at bigint NOT NULL) TIMESERIES (at)
        ALTER TABLE t ADD x xml[]
        ALTER TABLE t FORCE ROW LEVEL SECURITY
        ALTER VIEW v ALTER n SET DEFAULT 1
        CREATE VIEW w AS SELECT NULL::circle
        CREATE TYPE pair AS (a box, b int)
        CREATE TYPE span AS RANGE (subtype = float8)
        CREATE DOMAIN address macaddr8
        CREATE FUNCTION f(polygon) RETURNS int RETURN 1
        CREATE POLICY p ON t USING (true)
        CREATE PUBLICATION everything FOR ALL TABLES
        CREATE EXTENSION hstore
        CREATE DATABASE model IS_TEMPLATE true
        SELECT pg_create_logical_replication_slot('s', 'pgoutput')
        """;
    AtomicBoolean upgraded = new AtomicBoolean();
    try (Store store = Varve.inMemory();
        Database database = Database.through(new BesideLastRelease(store, upgraded))) {
      check(
          database,
          """
          CREATE TYPE my_multirange AS ENUM ('a')
          CREATE TABLE t (n int PRIMARY KEY, p point, m my_multirange, r tstzrange[])
          CREATE VIEW v AS SELECT n FROM t
          CREATE FUNCTION g(anyarray) RETURNS void LANGUAGE sql AS ''
          CREATE EXTENSION citext
          BEGIN
          PREPARE TRANSACTION 'p' => !55000 version 3
          """);
      check(database, features.replace("\n", " => !55000 version 3\n"));
      upgraded.set(true);
      check(database, features);
    }
  }

  /// Release 0.1.1 wrote the records for `t (id SERIAL PRIMARY KEY, n NUMERIC, d DATE, ts
  /// TIMESTAMP, tz TIMESTAMPTZ, tm TIME, span INTERVAL)`.
  @Test
  void only_what_the_old_nodes_can_read_is_written_until_the_upgrade_ends() throws IOException {
    try (Store store = ReleasedRecords.store("released-times.hex")) {
      Mixed storage = new Mixed(store, new AtomicBoolean());
      Keyspace catalog = storage.keyspace("catalog");
      try (Database database = Database.through(storage)) {
        check(
            database,
            """
            INSERT INTO t (n, d) VALUES (1.5, '9999-12-31'), (2, '0001-01-01') RETURNING id => 1;2
            UPDATE t SET tm = '23:59:59.999999', span = '1 day', tz = now()
            DELETE FROM t WHERE id = 2
            CREATE TABLE IF NOT EXISTS t (id INT)
            DROP TABLE IF EXISTS missing
            CREATE TABLE u (id INT) => !55000 finish the upgrade
            CREATE TEMP TABLE u (id INT) => !55000
            CREATE SEQUENCE s => !55000
            CREATE INDEX ON t (n) => !55000
            CREATE INDEX CONCURRENTLY ON t (n) => !55000
            GRANT SELECT ON t TO PUBLIC => !55000
            ALTER DATABASE varve SET timezone = 'Asia/Tokyo' => !55000
            DROP TABLE t => !55000
            UPDATE t SET n = 'NaN' => !55000 finish the upgrade
            UPDATE t SET d = 'infinity' => !55000
            UPDATE t SET ts = '0001-01-01 BC' => !55000
            UPDATE t SET tz = '10000-01-01 00:00Z' => !55000
            UPDATE t SET tm = '24:00' => !55000
            INSERT INTO t (span) VALUES ('infinity') => !55000
            SELECT id, n FROM t => 1,1.5
            """);
        assertEquals(1, catalog.get(new byte[] {'h'})[3]);
        storage.upgraded.set(true);
        check(database, "UPDATE t SET n = 'NaN'\nCREATE SEQUENCE s");
        assertEquals(2, catalog.get(new byte[] {'h'})[3]);
      }
    }
  }
}
