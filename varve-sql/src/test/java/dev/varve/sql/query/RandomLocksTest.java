package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.tuning.Threshold;
import dev.varve.testing.Samples;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Another session sees the row locks of a model, through savepoints and however often the locks
/// leave memory.
@Tag("slow")
final class RandomLocksTest {
  private static final int TABLES = 3;
  private static final int ROWS = 12;

  /// Each statement takes a stronger lock than the one before it.
  private static final List<String> STATEMENTS =
      List.of(
          "SELECT FROM t%d WHERE %s FOR KEY SHARE",
          "SELECT FROM t%d WHERE %s FOR SHARE",
          "UPDATE t%d SET n = n + 1 WHERE %s",
          "SELECT FROM t%d WHERE %s FOR UPDATE");

  /// Each mode conflicts with the statement at its position, and with the later ones.
  private static final List<String> PROBES =
      List.of("UPDATE", "NO KEY UPDATE", "SHARE", "KEY SHARE");

  @ParameterizedTest
  @ValueSource(ints = {1, 1500, 4000, Integer.MAX_VALUE})
  void locks_follow_savepoints(int stagedBytes) {
    try (TestDatabase owner =
        TestDatabase.tuned(Map.of(Threshold.STAGED_BYTES, stagedBytes), Set.of())) {
      TestDatabase other = new TestDatabase(owner.database);
      for (int table = 0; table < TABLES; table++) {
        owner.run("CREATE TABLE t" + table + " (id int PRIMARY KEY, n int)");
        owner.run("INSERT INTO t%d SELECT generate_series(0, %d), 0".formatted(table, ROWS - 1));
      }
      for (int seed = 0; seed < Samples.size(6, 100); seed++) {
        play(owner, other, stagedBytes < Integer.MAX_VALUE, new Random(seed * 7919L));
      }
    }
  }

  private static void play(TestDatabase owner, TestDatabase other, boolean stages, Random random) {
    int[] held = new int[TABLES * ROWS];
    // Staged locks that were rolled back count while their table has others.
    int[] kept = held.clone();
    Deque<int[]> savepoints = new ArrayDeque<>();
    StringBuilder history = new StringBuilder();
    owner.run("BEGIN");
    for (int step = 0; step < 16; step++) {
      String sql = step(random, held, savepoints);
      history.append(sql).append(";\n");
      owner.run(sql);
      int probe = random.nextInt(PROBES.size());
      for (int table = 0; table < TABLES; table++) {
        int first = table * ROWS;
        String query =
            "SELECT id FROM t%d ORDER BY id FOR %s SKIP LOCKED".formatted(table, PROBES.get(probe));
        List<String> free = other.rows(query);
        boolean exact = !stages || IntStream.range(0, ROWS).allMatch(id -> held[first + id] == 0);
        for (int id = 0; id < ROWS; id++) {
          int row = first + id;
          kept[row] = Math.max(kept[row], held[row]);
          assertTrue(
              free.contains(String.valueOf(id))
                  ? held[row] <= probe
                  : (exact ? held : kept)[row] > probe,
              history + query + ": " + free);
        }
      }
    }
    owner.run("ROLLBACK");
  }

  /// Applies a random statement to the model, and returns it.
  private static String step(Random random, int[] held, Deque<int[]> savepoints) {
    int choice = random.nextInt(6);
    if (choice == 0) {
      savepoints.push(held.clone());
      return "SAVEPOINT s";
    }
    if (choice == 1 && !savepoints.isEmpty()) {
      System.arraycopy(savepoints.pop(), 0, held, 0, held.length);
      return "ROLLBACK TO s; RELEASE s";
    }
    int table = random.nextInt(TABLES);
    int from = random.nextInt(ROWS - 3);
    int strength = random.nextInt(STATEMENTS.size());
    for (int row = table * ROWS + from; row < table * ROWS + from + 4; row++) {
      held[row] = Math.max(held[row], strength + 1);
    }
    return STATEMENTS.get(strength).formatted(table, "id BETWEEN " + from + " AND " + (from + 3));
  }
}
