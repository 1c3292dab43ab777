package dev.varve.sql.storage;

import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Store;
import dev.varve.sql.catalog.DatabaseSettings;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.TaggedRecord;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.type.SqlException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TimeZone;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// Where a session's zone comes from, and what it must not change.
@Isolated("sets the JVM's time zone")
class TimeZoneTest {
  private final TimeZone original = TimeZone.getDefault();
  private final Store store = Varve.inMemory();

  @BeforeEach
  void moveToNewYork() {
    TimeZone.setDefault(TimeZone.getTimeZone("America/New_York"));
  }

  @AfterEach
  void restore() {
    TimeZone.setDefault(original);
    store.close();
  }

  /// Each call starts the SQL layer anew, as a restart or a new leader does.
  private void opened(Consumer<Session> work) {
    try (Database database = Database.on(store);
        Session session = database.session()) {
      work.accept(session);
      assertEquals(List.of(), database.verify().problems());
    }
  }

  private void assertZones(String embedded, String silentClient, String clientInTokyo) {
    opened(session -> assertEquals(embedded, run(session, "SHOW timezone")));
    Settings tokyo = new Settings();
    tokyo.offerZone("Asia/Tokyo");
    try (Database database = Database.on(store)) {
      assertEquals(silentClient, run(database.session(new Settings()), "SHOW timezone"));
      Session session = database.session(tokyo);
      run(session, "SET timezone = 'America/Lima'");
      run(session, "RESET timezone");
      assertEquals(clientInTokyo, run(session, "SHOW timezone"));
    }
  }

  @Test
  void a_new_database_keeps_the_zone_in_which_it_was_created() {
    opened(session -> run(session, "CREATE TABLE t (n int)"));
    TimeZone.setDefault(TimeZone.getTimeZone("Australia/Perth"));
    assertZones("America/New_York", "America/New_York", "Asia/Tokyo");
    opened(session -> run(session, "ALTER DATABASE varve SET timezone = 'europe/berlin'"));
    assertZones("Europe/Berlin", "Europe/Berlin", "Asia/Tokyo");
    opened(session -> run(session, "ALTER DATABASE varve RESET ALL"));
    assertZones("America/New_York", "America/New_York", "Asia/Tokyo");
  }

  @Test
  void released_database_stays_in_utc_until_its_owner_sets_a_zone() {
    opened(session -> {
      run(session, "CREATE TABLE t (n int)");
      run(session, "DROP TABLE t");
    });
    store
        .findLayerKeyspace(Storage.LAYER, CatalogRecords.NAME)
        .orElseThrow()
        .put(new byte[] {'h'}, ByteBuffer.allocate(8).putInt(1).putInt(7).array());
    assertZones("UTC", "UTC", "UTC");
    opened(session -> {
      run(session, "CREATE TABLE t (n int)");
      run(session, "ALTER DATABASE varve SET lock_timeout = '3s'");
    });
    assertZones("UTC", "UTC", "UTC");
    opened(session -> run(session, "ALTER DATABASE varve SET TIME ZONE 'Europe/Berlin'"));
    assertZones("Europe/Berlin", "Europe/Berlin", "Asia/Tokyo");
  }

  @Test
  void the_flag_for_utc_of_catalog_format_2_becomes_settings_that_a_copy_keeps() {
    opened(session -> run(session, "ALTER DATABASE varve SET lock_timeout = '3s'"));
    Keyspace catalog = store.findLayerKeyspace(Storage.LAYER, CatalogRecords.NAME).orElseThrow();
    catalog.put(new byte[] {'h'}, ByteBuffer.allocate(8).putInt(2).putInt(7).array());
    catalog.put(
        ByteBuffer.allocate(5).put((byte) 'e').putInt(DatabaseSettings.ID).array(),
        TaggedRecord.encode(out ->
            out.text(1, "DATABASE")
                .record(
                    2,
                    true,
                    (database, utc) ->
                        database
                            .record(
                                1,
                                "3s",
                                (setting, value) -> setting.text(1, "lock_timeout").text(2, value))
                            .flag(2, utc)
                            .text(5, "dropped"))
                .number(3, Namespace.ROOT)));
    assertZones("UTC", "UTC", "UTC");
    opened(session -> {
      assertEquals("3s", run(session, "SHOW lock_timeout"));
      run(session, "CREATE DATABASE copy TEMPLATE varve");
      assertEquals(
          "2",
          run(
              session,
              "SELECT count(*) FROM pg_db_role_setting WHERE setconfig @>"
                  + " '{TimeZone=UTC,varve.enforce_timezone=on}'"));
      run(session, "ALTER DATABASE varve RESET timezone");
      assertEquals(
          "1",
          run(
              session,
              "SELECT count(*) FROM pg_db_role_setting WHERE setconfig::text LIKE '%enforce%'"));
    });
  }

  @Test
  void database_settings_are_checked_and_transactional() {
    opened(session -> {
      for (String bad : List.of("timezone = 'Nowhere'", "no_such = 1", "server_version = 1")) {
        assertThrows(SqlException.class, () -> run(session, "ALTER DATABASE varve SET " + bad));
      }
      run(session, "ALTER DATABASE varve SET search_path = a, \"B\"");
      run(session, "ALTER DATABASE varve SET app.region = 'north'");
      run(session, "BEGIN");
      run(session, "ALTER DATABASE varve SET DateStyle = German");
      run(session, "ROLLBACK");
      assertNotEquals("a, \"B\"", run(session, "SHOW search_path"));
    });
    opened(session -> {
      assertEquals("a, \"B\"", run(session, "SHOW search_path"));
      assertEquals("north", run(session, "SHOW app.region"));
      assertEquals("ISO, MDY", run(session, "SHOW DateStyle"));
    });
  }

  @Test
  void offset_zone_of_the_jvm_keeps_its_sign() {
    TimeZone.setDefault(TimeZone.getTimeZone("GMT+02:00"));
    opened(session -> assertEquals("7200", run(session, "SELECT extract(timezone FROM now())")));
  }

  @Test
  void ttl_keeps_local_times_that_were_written_west_of_greenwich() {
    opened(session -> {
      run(session, "SET timezone = 'UTC'");
      run(session, "CREATE TABLE heat (ts timestamp DEFAULT now(), n int) TIMESERIES(ts)");
      run(session, "SET timezone = 'Pacific/Honolulu'");
      run(session, "INSERT INTO heat (n) VALUES (1)");
      run(session, "INSERT INTO heat VALUES (localtimestamp - interval '50 min', 2)");
      run(session, "INSERT INTO heat VALUES (localtimestamp - interval '70 min', 3)");
      run(session, "SET timezone = 'Asia/Tokyo'");
      run(session, "INSERT INTO heat (n) VALUES (4)");
      run(session, "ALTER TABLE heat SET (ttl = '1 hour')");
    });
    opened(session -> assertEquals("1;2;4", run(session, "SELECT n FROM heat ORDER BY n")));
  }

  @Test
  void time_series_hold_infinities_and_years_bc() {
    opened(session -> {
      run(session, "CREATE TABLE s (ts timestamptz, day date, v numeric(4, 1)) TIMESERIES(ts)");
      run(
          session,
          "INSERT INTO s SELECT to_timestamp(n), date '2024-01-01' + n, 1.5 FROM"
              + " generate_series(1, 600) n UNION ALL VALUES (timestamptz 'infinity', date"
              + " '-infinity', 'NaN'::numeric), ('-infinity', 'infinity', 1), ('0044-03-15"
              + " 00:00Z BC', '0044-03-15 BC', 2)");
      assertEquals(
          "-infinity,infinity,-infinity,infinity,NaN",
          run(session, "SELECT min(ts), max(ts), min(day), max(day), sum(v) FROM s"));
      assertEquals("1", run(session, "SELECT count(*) FROM s WHERE ts >= 'infinity'"));
      assertEquals("2", run(session, "SELECT count(*) FROM s WHERE ts < 'epoch'"));
      assertEquals("1", run(session, "SELECT count(*) FROM s WHERE v > 100"));
      assertEquals(
          "-infinity,1;0044-03-15 00:00:00+00 BC,1;1970-01-01 00:00:00+00,600;infinity,1",
          run(session, "SELECT time_bucket('1h', ts), count(*) FROM s GROUP BY 1 ORDER BY 1"));
      run(session, "ALTER TABLE s SET (ttl = '1 day')");
    });
    opened(session -> assertEquals("infinity", run(session, "SELECT ts FROM s")));
  }

  @Test
  void comparisons_with_an_instant_use_the_index_of_a_local_time() {
    opened(session -> {
      run(session, "CREATE TABLE t (ts timestamp, day date, tz timestamptz, n int)");
      run(
          session,
          "INSERT INTO t SELECT g, g, g FROM generate_series(timestamp '2020-01-01',"
              + " '2022-01-01', '1 day') g");
      for (String column : List.of("ts", "day", "tz")) {
        run(session, "CREATE INDEX by_" + column + " ON t (" + column + ")");
        for (String test :
            List.of(
                "= now()",
                "BETWEEN now() - interval '1 day' AND now()",
                "= localtimestamp",
                "= '2024-07-01'",
                "IN (now(), now() + interval '1 day')")) {
          String plan = run(session, "EXPLAIN SELECT n FROM t WHERE " + column + " " + test);
          assertTrue(plan.contains("by_" + column), column + " " + test + ": " + plan);
        }
      }
    });
  }
}
