package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.storage.shard.TestShards;
import dev.varve.sql.type.HashSlots;
import dev.varve.sql.type.SqlException;
import dev.varve.testing.Samples;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Two transactions that overlap must leave what they leave in one of their serial orders.
///
/// Each file in `races` has a setup and, after an empty line, one transaction per line. At least
/// one of a pair changes the schema.
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@Tag("slow")
class SchemaRaceTest {
  /// Leaves out the states of roll-ups, which have random names and change in the background.
  private static final String OWN =
      " WHERE relnamespace::regnamespace::text IN ('public', 's') AND relname !~ '_state_'";

  private static final String RELATIONS =
      "SELECT oid::regclass::text FROM pg_class"
          + OWN
          + " AND relkind IN ('r', 'p', 'v', 'm') ORDER BY 1";
  private static final List<String> DEFINITIONS =
      List.of(
          "SELECT relname, pg_get_expr(relpartbound, oid) FROM pg_class" + OWN,
          "SELECT conrelid::regclass::text, pg_get_constraintdef(c.oid) FROM pg_constraint c JOIN"
              + " pg_class r ON r.oid = conrelid"
              + OWN,
          "SELECT inhrelid::regclass::text, inhparent::regclass::text FROM pg_inherits",
          "SELECT tgrelid::regclass::text, tgname FROM pg_trigger WHERE NOT tgisinternal",
          "SELECT adrelid::regclass::text, pg_get_expr(adbin, adrelid) FROM pg_attrdef",
          "SELECT relname, relowner::regrole::text, relacl::text FROM pg_class" + OWN,
          "SELECT tablename, policyname, roles::text, qual FROM pg_policies",
          "SELECT pubname, tablename, attnames::text, rowfilter FROM pg_publication_tables",
          "SELECT roleid::regrole::text, member::regrole::text FROM pg_auth_members",
          "SELECT oid, lomowner::regrole::text, lomacl::text FROM pg_largeobject_metadata",
          "SELECT enumsortorder, enumlabel FROM pg_enum");

  private enum Overlap {
    NONE,
    /// The second runs, or waits, before the first commits.
    OPEN,
    /// The second has a snapshot from before the first.
    SNAPSHOT
  }

  private record Pair(String first, String second) {}

  private record Outcome(Set<String> committed, List<String> state) {}

  private final Map<Pair, Outcome> serial = new HashMap<>();
  private String setup;
  private List<String> transactions;

  private void load(String name) throws IOException {
    try (InputStream in = getClass().getResourceAsStream("races/" + name + ".txt")) {
      String[] parts = new String(in.readAllBytes(), StandardCharsets.UTF_8).split("\n\n", 2);
      setup = parts[0];
      transactions = parts[1].lines().toList();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "partitions, 12",
    "tables, 12",
    "types, 12",
    "access, 12",
    "series, 12",
    "cycles, 3",
    "shards, 3"
  })
  void overlapping_transactions_have_a_serial_outcome(String name, int samples) throws IOException {

    load(name);
    List<Pair> pairs = new ArrayList<>();

    transactions.forEach(
        first -> transactions.forEach(second -> pairs.add(new Pair(first, second))));
    pairs.removeIf(pair ->
        pair.first.equals(pair.second)
            || Stream.of(pair.first, pair.second)
                .allMatch(sql -> sql.matches("(INSERT|UPDATE|DELETE) .*")));
    Collections.shuffle(pairs, new Random(Samples.seed()));
    assertEquals(
        "",
        pairs.stream()
            .limit(Samples.size(samples, pairs.size()))
            .flatMap(this::anomalies)
            .collect(Collectors.joining("\n")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "partitions | ALTER TABLE c ATTACH PARTITION other DEFAULT | DELETE FROM p11",
        "partitions | ALTER TABLE other ADD FOREIGN KEY (id) REFERENCES p | DELETE FROM p11",
        "partitions | ALTER TABLE other ADD FOREIGN KEY (id) REFERENCES p | ALTER TABLE p1 DETACH"
            + " PARTITION p11",
        "access | ALTER TABLE t OWNER TO staff | DROP ROLE staff",
        "access | DROP ROLE staff | GRANT staff TO guests",
        "access | DROP ROLE staff | SET ROLE staff; CREATE TABLE mine (n int)",
        "access | DROP ROLE staff | SET ROLE staff; SELECT lo_create(7001)",
        "access | DROP ROLE staff | ALTER LARGE OBJECT 7000 OWNER TO staff",
        "access | SET ROLE staff; SELECT lo_create(7001) | ALTER ROLE staff RENAME TO crew",
        "cycles | ALTER TABLE a INHERIT b | ALTER TABLE c INHERIT d",
        "cycles | CREATE OR REPLACE VIEW va AS TABLE vb | CREATE OR REPLACE VIEW vc AS TABLE vd",
        "cycles | ALTER TYPE ta ADD ATTRIBUTE x tb | ALTER TYPE tc ADD ATTRIBUTE x td",
        "cycles | ALTER TABLE pb ATTACH PARTITION pa DEFAULT | ALTER TABLE pd ATTACH PARTITION pc"
            + " DEFAULT",
        "access | GRANT guests TO staff | GRANT staff TO guests",
        "tables | ALTER TABLE c INHERIT p | ALTER TABLE p ADD extra int",
        "tables | ALTER TABLE c ADD FOREIGN KEY (n) REFERENCES q (n) | DROP INDEX q_n_idx"
      })
  void a_new_link_between_objects_is_noticed(String name, String first, String second)
      throws IOException {
    load(name);
    Pair pair = new Pair(first, second);

    assertEquals(List.of(), anomalies(pair).toList());
  }

  private Stream<String> anomalies(Pair pair) {
    return Stream.of(Overlap.OPEN, Overlap.SNAPSHOT)
        .flatMap(overlap -> {
          Outcome found = play(pair, overlap);
          List<Pair> orders = new ArrayList<>(List.of(pair, new Pair(pair.second, pair.first)));
          if (overlap == Overlap.SNAPSHOT) {
            // The second may fail for a conflict, or because it does not see the first.
            orders.add(new Pair(pair.first, "SELECT 1 / 0"));
          }
          return orders.stream().map(this::serial).anyMatch(found::equals)
              ? Stream.empty()
              : Stream.of(
                  "%s %s: %d committed, leaving %s"
                      .formatted(
                          overlap,
                          pair,
                          found.committed.size(),
                          found.state.stream()
                              .filter(line -> !serial(pair).state.contains(line))
                              .toList()));
        });
  }

  private Outcome serial(Pair pair) {
    return serial.computeIfAbsent(
        pair,
        _ -> {
          Outcome outcome = play(pair, Overlap.NONE);
          assertTrue(outcome.committed.contains(pair.first), pair.first);
          assertFalse(outcome.state.toString().contains("error "), pair + " " + outcome);
          return outcome;
        });
  }

  private Outcome play(Pair pair, Overlap overlap) {
    if (setup.contains("DISTRIBUTE")) {
      try (TestShards shards = new TestShards(2)) {
        shards.move(0, HashSlots.COUNT - 1, 1);
        return describe(shards.coordinator(), play(shards.coordinator(), pair, overlap));
      }
    }
    // Both serial orders of a pair get the same thresholds as its overlaps.
    try (RestartingStore disk =
            new RestartingStore(Samples.seed() + pair.first.hashCode() + pair.second.hashCode());
        Database database = disk.database()) {
      Set<String> committed = play(database, pair, overlap);
      disk.restart(database);
      try (Database restarted = disk.database()) {
        return describe(restarted, committed);
      }
    }
  }

  /// Returns the transactions that have committed.
  private Set<String> play(Database database, Pair pair, Overlap overlap) {
    Session observer = database.session();
    Session first = database.session();
    Session second = database.session();
    setup.lines().forEach(sql -> run(observer, sql));
    run(second, overlap == Overlap.SNAPSHOT ? "BEGIN ISOLATION LEVEL REPEATABLE READ" : "BEGIN");
    String blockers =
        "SELECT cardinality(pg_blocking_pids(" + run(second, "SELECT pg_backend_pid()") + "))";
    Set<String> committed = new HashSet<>();
    boolean ran = attempt(first, "BEGIN; " + pair.first);
    FutureTask<Boolean> work = new FutureTask<>(() -> attempt(second, pair.second));
    if (overlap == Overlap.OPEN) {
      Thread.ofPlatform().start(work);
      while (!work.isDone() && run(observer, blockers).equals("0")) {
        LockSupport.parkNanos(500_000);
      }
    }
    if (ran && attempt(first, "COMMIT")) {
      committed.add(pair.first);
    }
    work.run();
    if (assertDoesNotThrow(() -> work.get(), pair.toString()) && attempt(second, "COMMIT")) {
      committed.add(pair.second);
    }
    return committed;
  }

  private static Outcome describe(Database database, Set<String> committed) {
    Session observer = database.session();
    List<String> state = new ArrayList<>(database.verify().problems());
    DEFINITIONS.forEach(
        sql -> Collections.addAll(state, read(observer, sql + " ORDER BY 1, 2").split(";")));
    for (String name : run(observer, RELATIONS).split(";", -1)) {
      state.add(
          name + " " + read(observer, "SELECT to_json(x)::text FROM " + name + " x ORDER BY 1"));
    }
    return new Outcome(committed, state);
  }

  private static String read(Session session, String sql) {
    try {
      return run(session, sql);
    } catch (SqlException e) {
      return "error " + e.code();
    }
  }

  private static boolean attempt(Session session, String script) {
    try {
      Stream.of(script.split("; ")).forEach(sql -> run(session, sql));
      return true;
    } catch (SqlException e) {
      if (e.code().startsWith("XX")) {
        throw e;
      }
      session.rollback();
      return false;
    }
  }
}
