package dev.varve.compatibility;

import static dev.varve.compatibility.SqlClient.run;

import dev.varve.Varve;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sync.Sync;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/// The fixture of sync: a base and two devices, both with changes that they have not sent.
///
/// [#PAIRED] has synced with the base, and has not heard the reply to its last batch. [#OFFLINE]
/// has never reached a base. Beside each device, a text file holds the rows that a base must get.
@NullMarked
final class Fleet {
  static final String FILE = "sync.zip.xz";
  static final String BASE = "base";
  static final String PAIRED = "robot-1";
  static final String OFFLINE = "robot-2";
  static final String FILTER = "level > 1";

  /// The columns of each table, of which there is one for each way to identify a row.
  static final Map<String, String> TABLES =
      new TreeMap<>(
          Map.of(
              "parts", "name, mood, amount, tags, doc, color",
              "jobs", "id, note",
              "events", "level, note",
              "wide", "n, v",
              "imu", "ts, x",
              "emptied", "id"));

  private static final String SCHEMA =
      """
      CREATE TYPE mood AS ENUM ('idle', 'busy');
      CREATE DOMAIN positive AS numeric CHECK (VALUE > 0);
      CREATE TABLE parts (name text PRIMARY KEY, mood mood, amount positive, tags int[], doc jsonb);
      CREATE INDEX ON parts (amount);
      CREATE TABLE jobs (id serial PRIMARY KEY, note text);
      CREATE TABLE events (level int, note text);
      CREATE TABLE wide (n int, v vector(2)) WITH (engine = columnar);
      CREATE TABLE imu (ts timestamptz, x real) TIMESERIES(ts);
      CREATE TABLE emptied (id int PRIMARY KEY)\
      """;

  /// Adds the rows from `#0` to `#9`, and changes and deletes some of every earlier round.
  private static final String ROUND =
      """
      INSERT INTO parts (name, mood, amount, tags, doc) SELECT 'p' || g, 'idle', g + 0.5,
        ARRAY[g, NULL], jsonb_build_object('g', g) FROM generate_series(#0, #9) g;
      UPDATE parts SET mood = 'busy', amount = amount + 1 WHERE name LIKE '%#';
      DELETE FROM parts WHERE name LIKE '%' || (# + 4);
      INSERT INTO jobs (note) SELECT 'job ' || g FROM generate_series(#0, #9) g;
      UPDATE jobs SET note = note || ' again' WHERE id % 10 = #;
      DELETE FROM jobs WHERE id % 10 = # + 4;
      INSERT INTO events SELECT g % 4, 'event ' || g FROM generate_series(#0, #9) g;
      UPDATE events SET level = 3 - level WHERE note LIKE '%#';
      DELETE FROM events WHERE note LIKE '%' || (# + 4);
      INSERT INTO wide SELECT g, ARRAY[g, 0.5] FROM generate_series(#0, #9) g;
      UPDATE wide SET v = '[0,#]' WHERE n % 10 = #;
      DELETE FROM wide WHERE n % 10 = # + 4;
      INSERT INTO imu SELECT to_timestamp(g), g FROM generate_series(#0, #9) g;
      UPDATE imu SET ts = ts + INTERVAL '1 day' WHERE x::int % 10 IN (0, #);
      DELETE FROM imu WHERE x::int % 10 = # + 4;
      INSERT INTO emptied SELECT generate_series(#0, #9)\
      """;

  private static final String LAST_CHANGES =
      """
      ALTER TABLE parts ADD COLUMN color text DEFAULT 'red';
      TRUNCATE emptied;
      INSERT INTO emptied VALUES (1);
      SELECT pin_range('imu', to_timestamp(32), to_timestamp(36))\
      """;

  private Fleet() {}

  static void write(Release release, Path scratch) throws Exception {
    Path directory = Files.createDirectories(scratch.resolve("fleet"));
    try (Standalone base = newBase(directory.resolve(BASE))) {
      try (Database device = open(scratch.resolve("running"))) {
        create(device, PAIRED, base);
        try (Sync sync = sync(device, PAIRED, base)) {
          sync.once();
          change(device, 3);
          sync.once();
          copyWithBatchInFlight(device, sync, base, directory.resolve(PAIRED));
        }
      }
      try (Database device = open(directory.resolve(OFFLINE))) {
        create(device, OFFLINE, base);
      }
    }
    for (String name : List.of(PAIRED, OFFLINE)) {
      try (Database device = open(directory.resolve(name))) {
        change(device, 4);
        run(device, LAST_CHANGES);
        Files.write(directory.resolve(name + ".txt"), rowsOnDevice(device));
      }
    }
    release.pack(FILE, directory);
  }

  static Database open(Path directory) {
    return Database.owning(Varve.open(directory, Standalone.OPTIONS));
  }

  /// Starts an empty base that accepts both devices.
  static Standalone newBase(Path directory) throws SQLException {
    Standalone base = new Standalone(Varve.open(directory, Standalone.OPTIONS));
    run(base.database(), "CREATE USER fleet PASSWORD 'fixture'");
    for (String device : List.of(PAIRED, OFFLINE)) {
      String tables = String.join("', '", TABLES.keySet());
      run(base.database(), "SELECT sync_grant('fleet', '%s', '%s')".formatted(device, tables));
    }
    return base;
  }

  /// Writes rows before and after the tables start to note their changes.
  private static void create(Database device, String name, Standalone base) throws SQLException {
    run(device, SCHEMA);
    change(device, 1);
    sync(device, name, base).close();
    change(device, 2);
  }

  static void change(Database device, int round) throws SQLException {
    run(device, ROUND.replace("#", Integer.toString(round)));
  }

  static Sync.Builder syncTo(Standalone base) {
    return Sync.to("postgresql://fleet@127.0.0.1:" + base.pgPorts().getFirst() + "/varve")
        .password("fixture")
        .interval(Duration.ofMillis(1))
        .timeout(Waits.LIMIT);
  }

  static Sync sync(Database device, String name, Standalone base) {
    return syncTo(base)
        .as(name)
        .table(TABLES.keySet().toArray(String[]::new))
        .where("events", FILTER)
        .open(device);
  }

  /// Copies the device while a trigger holds up its batch on the base, which then applies it.
  private static void copyWithBatchInFlight(Database device, Sync sync, Standalone base, Path copy)
      throws Exception {
    run(
        base.database(),
        """
        CREATE FUNCTION hold() RETURNS trigger LANGUAGE plpgsql
          AS 'BEGIN PERFORM pg_advisory_xact_lock(1); RETURN NEW; END';
        CREATE TRIGGER hold BEFORE INSERT ON imu FOR EACH ROW EXECUTE FUNCTION hold()\
        """);
    run(device, "INSERT INTO imu SELECT to_timestamp(g), g FROM generate_series(100, 109) g");
    CompletableFuture<?> sent;
    try (Session holder = base.database().session()) {
      holder.execute("SELECT pg_advisory_lock(1)").toList();
      sent = CompletableFuture.supplyAsync(sync::once);
      String waiting = "SELECT count(*) FROM pg_locks WHERE NOT granted";
      Waits.untilNo(() -> run(base.database(), waiting).contains("1") ? null : "no batch waits");
      device.store().checkpoint(copy);
    }
    sent.join();
    run(base.database(), "DROP FUNCTION hold CASCADE");
  }

  /// Returns the rows that pass the filter.
  static List<String> rowsOnDevice(Database device) throws SQLException {
    return rows(device, "true", FILTER);
  }

  static List<String> rowsOnBase(Standalone base, String device) throws SQLException {
    return rows(base.database(), "device = '" + device + "'", "true");
  }

  private static List<String> rows(Database database, String ofAll, String ofEvents)
      throws SQLException {
    List<String> lines = new ArrayList<>();
    for (var table : TABLES.entrySet()) {
      String condition = table.getKey().equals("events") ? ofAll + " AND " + ofEvents : ofAll;
      String query =
          "SELECT '%1$s', %2$s FROM %1$s WHERE %3$s"
              .formatted(table.getKey(), table.getValue(), condition);
      lines.addAll(run(database, query));
    }
    return lines.stream().sorted().toList();
  }
}
