package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.outcome;
import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.testing.Samples;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Concurrent transactions break deferred keys and may repair them. No commit may leave one broken.
class DeferredConstraintTest {
  private static final List<String> STEPS =
      List.of(
          "INSERT INTO p VALUES (#, #)",
          "INSERT INTO c VALUES (#, #)",
          "UPDATE p SET u = # WHERE id = #",
          "UPDATE p SET id = # WHERE id = #",
          "UPDATE c SET id = #, p = # WHERE id = #",
          "DELETE FROM p WHERE id = #",
          "DELETE FROM c WHERE p = # OR id = #",
          "SAVEPOINT s",
          "ROLLBACK TO s",
          "SET CONSTRAINTS ALL IMMEDIATE",
          "SET CONSTRAINTS ALL DEFERRED");

  @ParameterizedTest
  @ValueSource(strings = {"READ COMMITTED", "REPEATABLE READ"})
  void commits_keep_deferred_keys(String level) {
    try (Database database = Database.inMemory()) {
      run(
          database.session(),
          "CREATE TABLE p (id int PRIMARY KEY, u int UNIQUE INITIALLY DEFERRED)");
      run(
          database.session(),
          "CREATE TABLE c (id int PRIMARY KEY INITIALLY DEFERRED, p int REFERENCES p INITIALLY"
              + " DEFERRED)");
      List<CompletableFuture<Integer>> writers =
          IntStream.range(0, 3)
              .mapToObj(
                  seed ->
                      CompletableFuture.supplyAsync(
                          () -> write(database, level, new Random(seed)),
                          task -> new Thread(task).start()))
              .toList();
      assertTrue(writers.stream().mapToInt(CompletableFuture::join).sum() > 0);
    }
  }

  /// Returns the number of commits that a deferred check rejected.
  private static int write(Database database, String level, Random random) {
    int rejected = 0;
    try (Session session = database.session()) {
      for (int i = 0; i < Samples.size(50, 1000); i++) {
        run(session, "BEGIN ISOLATION LEVEL " + level);
        for (int step = 0; step < 4; step++) {
          String sql = STEPS.get(random.nextInt(STEPS.size()));
          while (sql.contains("#")) {
            sql = sql.replaceFirst("#", "" + random.nextInt(6));
          }
          outcome(session, sql);
        }
        rejected += outcome(session, "COMMIT").startsWith("!23") ? 1 : 0;
        assertEquals(List.of(), database.verify().problems());
      }
    }
    return rejected;
  }
}
