package dev.varve.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.testing.Samples;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs one seeded workload on a pair with Varve and on a pair of PostgreSQL servers, and compares
/// their rows and traffic.
@Tag("acceptance")
@Timeout(900)
final class ReplicationTwinTest {
  private static final int ROUNDS = Integer.getInteger("varve.rounds", 6);
  private static final List<String> TABLES =
      List.of("document", "reading", "ranked", "sale", "mark");
  private static final String SCHEMA =
"""
CREATE TYPE spot AS (x int, y text);
CREATE TABLE document (id int PRIMARY KEY, hits int, body text, image bytea, facts jsonb);
CREATE TABLE reading (id int, at timestamptz, place spot, tags text[]);
CREATE INDEX ON reading (id);
ALTER TABLE reading REPLICA IDENTITY FULL;
CREATE TABLE ranked (id int PRIMARY KEY, rank int UNIQUE);
CREATE TABLE sale (id int, part int, price numeric, doubled numeric
  GENERATED ALWAYS AS (2 * price) STORED, PRIMARY KEY (id, part)) PARTITION BY LIST (part);
CREATE TABLE sale_0 PARTITION OF sale FOR VALUES IN (0);
CREATE TABLE sale_1 PARTITION OF sale DEFAULT;
CREATE TABLE mark (id int PRIMARY KEY);
CREATE PUBLICATION p FOR ALL TABLES WITH (publish_via_partition_root)
""";

  /// `#` stands for a random number. Each side changes only the ids of its own parity.
  private static final List<String> CHANGES =
      List.of(
          "INSERT INTO document SELECT @id, 0, t, convert_to(t, 'UTF8'), jsonb_build_array(t) FROM"
              + " (SELECT string_agg(md5((g + #)::text), '') t FROM generate_series(1, 400) g) s ON"
              + " CONFLICT (id) DO UPDATE SET body = excluded.body",
          "UPDATE document SET hits = hits + 1 WHERE @own",
          "UPDATE document SET id = id + 100 WHERE id = @id AND id + 100 NOT IN (SELECT id FROM"
              + " document)",
          "DELETE FROM document WHERE id = @id",
          "INSERT INTO reading SELECT @id, to_timestamp(#.123456), (ARRAY[NULL, '(,)',"
              + " '(1,)']::spot[])[g % 3 + 1], '{a,NULL}' FROM generate_series(1, 5) g",
          "UPDATE reading SET tags = tags || '#'::text WHERE @own AND place::text = '(,)'",
          "DELETE FROM reading WHERE @own AND id < @id AND place::text IS NULL",
          "INSERT INTO sale SELECT @id, 0, #.50 WHERE @id NOT IN (SELECT id FROM sale)",
          "UPDATE sale SET part = 1 - part, price = price + 1 WHERE @own AND id < @id",
          "BEGIN; UPDATE sale SET price = # WHERE @own; SAVEPOINT s; DELETE FROM sale WHERE @own;"
              + " ROLLBACK TO s; COMMIT");

  private record Outcome(List<String> rows, long forward, long backward) {}

  @TempDir Path directory;
  private int marks;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void varve_matches_postgresql_on_either_side(boolean bothWays) throws Exception {
    assertTrue(directory.toFile().setExecutable(true, false));
    Outcome expected = play(-1, bothWays);
    for (int side = 0; side < 2; side++) {
      Outcome actual = play(side, bothWays);
      assertIterableEquals(expected.rows, actual.rows, "Varve on side " + side);
      String bytes =
          "%d and %d bytes, against %d and %d"
              .formatted(actual.forward, actual.backward, expected.forward, expected.backward);
      System.out.println("Varve on side " + side + ": " + bytes);
      assertTrue(
          actual.forward <= 3 * expected.forward && actual.backward <= 3 * expected.backward,
          bytes);
    }
  }

  private TwinServer start(boolean varve) throws Exception {
    return varve
        ? new TwinServer.OfVarve()
        : new TwinServer.OfPostgres(Files.createTempDirectory(directory, "pg"));
  }

  private Outcome play(int varveSide, boolean bothWays) throws Exception {
    Random random = new Random(Samples.seed());
    List<String> rows = new ArrayList<>();
    marks = 0;
    try (TwinServer a = start(varveSide == 0);
        TwinServer b = start(varveSide == 1)) {
      a.endpoint().run(SCHEMA);
      b.endpoint()
          .run(
              SCHEMA,
              bothWays
                  ? "SELECT"
                  : "ALTER TABLE ranked ADD note text; ALTER TABLE reading ALTER at TYPE"
                      + " timestamptz(3)");
      change(a, 0, random);
      subscribe(a, b, bothWays);
      for (int round = 0; round < ROUNDS; round++) {
        a.endpoint()
            .run(
                "TRUNCATE ranked; INSERT INTO ranked SELECT g, g FROM generate_series(9, 1, -1) g");
        catchUp(a, b);
        b.endpoint().run(bothWays ? "SELECT" : "UPDATE ranked SET note = 'kept'");
        a.endpoint().run("UPDATE ranked SET rank = rank + 1");
        change(a, 0, random);
        if (bothWays) {
          change(b, 1, random);
        }
        a.cut = b.cut = true;
        (random.nextBoolean() ? a : b).kill();
        a.cut = b.cut = false;
        change(a, 0, random);
        catchUp(a, b);
        if (bothWays) {
          catchUp(b, a);
        }
        for (TwinServer each : List.of(a, b)) {
          for (String table : TABLES) {
            rows.addAll(
                each.endpoint()
                    .run("SET TIME ZONE 'UTC'", "SELECT '" + table + "', * FROM " + table));
          }
          each.endpoint()
              .run(
                  switch (round % 3) {
                    case 0 -> "ALTER TABLE document ADD extra int DEFAULT 7";
                    case 1 -> "ALTER TABLE document ALTER extra TYPE numeric";
                    default -> "ALTER TABLE document DROP extra";
                  });
        }
        if (round % 4 == 1) {
          restorePublisher(a, b, random);
          subscribe(a, b, bothWays);
        } else if (round % 4 == 3) {
          a.cut = true; // The slot must not pass the backup.
          b.backUp();
          b.restore();
          a.cut = false;
          if (bothWays) {
            subscribe(a, b, true);
          } else {
            b.endpoint().run("ALTER SUBSCRIPTION s ENABLE");
          }
        }
      }
      return new Outcome(rows, a.sent.get(), b.sent.get());
    }
  }

  private static void change(TwinServer server, int side, Random random) throws SQLException {
    String[] statements = new String[25];
    Arrays.setAll(
        statements,
        _ ->
            CHANGES
                .get(random.nextInt(CHANGES.size()))
                .replace("#", "" + random.nextInt(1000))
                .replace("@id", "" + (2 * random.nextInt(20) + side))
                .replace("@own", "id % 2 = " + side));
    server.endpoint().run(statements);
  }

  /// The subscriber is ahead of the backup, so it must receive nothing more.
  private void restorePublisher(TwinServer a, TwinServer b, Random random) throws Exception {
    a.backUp();
    catchUp(a, b);
    a.restore();
    change(a, 0, random);
    a.endpoint().run("INSERT INTO mark VALUES (" + ++marks + ")");
    a.connections.drainPermits();
    assertTrue(a.connections.tryAcquire(2, 90, TimeUnit.SECONDS), "the subscriber has resumed");
    assertEquals(List.of(), b.endpoint().run("SELECT 1 FROM mark WHERE id = " + marks));
  }

  /// Replaces any subscriptions, and copies all rows of `a`.
  private static void subscribe(TwinServer a, TwinServer b, boolean bothWays) throws Exception {
    for (TwinServer each : List.of(a, b)) {
      if (!each.endpoint().run("SELECT 1 FROM pg_subscription").isEmpty()) {
        each.endpoint()
            .run(
                "ALTER SUBSCRIPTION s DISABLE",
                "ALTER SUBSCRIPTION s SET (slot_name = NONE)",
                "DROP SUBSCRIPTION s");
      }
    }
    for (TwinServer each : List.of(a, b)) {
      await(each, "SELECT 1 WHERE NOT EXISTS (SELECT FROM pg_replication_slots WHERE active)");
      each.endpoint().run("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots");
    }
    String create =
        "CREATE SUBSCRIPTION s CONNECTION '%s' PUBLICATION p WITH (origin = none,"
            + " synchronous_commit = on, copy_data = %s)";
    b.endpoint().run("TRUNCATE " + String.join(", ", TABLES), create.formatted(a.address(), true));
    await(b, "SELECT 1 FROM pg_subscription_rel HAVING bool_and(srsubstate = 'r')");
    if (bothWays) {
      a.endpoint().run(create.formatted(b.address(), false));
    }
  }

  private void catchUp(TwinServer from, TwinServer to) throws Exception {
    from.endpoint().run("INSERT INTO mark VALUES (" + ++marks + ")");
    await(to, "SELECT 1 FROM mark WHERE id = " + marks);
  }

  private static void await(TwinServer server, String query) throws Exception {
    for (long start = System.nanoTime(); server.endpoint().run(query).isEmpty(); Thread.sleep(50)) {
      if (System.nanoTime() - start > TimeUnit.SECONDS.toNanos(90)) {
        throw new AssertionError(server + " has no row for " + query);
      }
    }
  }
}
