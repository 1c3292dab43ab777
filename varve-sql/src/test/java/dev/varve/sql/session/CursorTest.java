package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.outcome;
import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.MemoryReservation;
import dev.varve.kv.StoreOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CursorTest {
  private static Database small(Path directory) {
    return Database.owning(Varve.open(directory, StoreOptions.defaults().with("memory", "16MiB")));
  }

  @Test
  void a_held_cursor_can_be_larger_than_the_memory(@TempDir Path directory) {
    try (Database database = small(directory);
        MemoryReservation others = database.store().memoryReservation()) {
      while (others.tryReserve(1 << 20)) {}
      Session session = database.session();
      run(
          session,
          "DECLARE c SCROLL CURSOR WITH HOLD FOR SELECT n, repeat('x', 1000) FROM"
              + " generate_series(1, 20000) n");
      for (int row : new int[] {20_000, 1, 12_345, 12_344}) {
        assertEquals(row + "," + "x".repeat(1000), run(session, "FETCH ABSOLUTE " + row + " c"));
      }
      try (SqlResult rest = session.execute("FETCH BACKWARD ALL c")) {
        run(session, "CLOSE c");
        for (long n = 12_343; n > 0; n--) {
          assertEquals(n, rest.next()[0]);
        }
      }
    }
  }

  @Test
  void cursors_are_charged_until_they_close(@TempDir Path directory) {
    try (Database database = small(directory)) {
      Session session = ToolSession.open(database);
      List<Integer> counts = new ArrayList<>();
      for (String end : List.of("ROLLBACK", "COMMIT", "CLOSE ALL")) {
        session.begin();
        int count = 0;
        while (outcome(session, "DECLARE c" + count + " CURSOR FOR SELECT 1").isEmpty()) {
          assertTrue(++count < 1000);
        }
        counts.add(count);
        run(session, end);
      }
      assertTrue(counts.getLast() >= counts.getFirst() - 5, counts.toString());
    }
  }

  /// [Scripts#outcome] fails on an internal error.
  @Test
  @Tag("slow")
  void mutated_statements_cause_no_internal_error() {
    List<String> statements =
        """
        BEGIN ISOLATION LEVEL REPEATABLE READ , READ WRITE
        COMMIT AND CHAIN
        ROLLBACK TO s
        SAVEPOINT s
        SET LOCAL lock_timeout TO '1.5s'
        SET SESSION a . b = - 1 , x
        SET TIME ZONE INTERVAL '+00:00' HOUR TO MINUTE
        RESET ALL
        DECLARE c SCROLL CURSOR WITH HOLD FOR SELECT * FROM t
        DECLARE c CURSOR FOR SELECT * FROM t ORDER BY id LIMIT 2 FOR NO KEY UPDATE OF t SKIP LOCKED
        FETCH BACKWARD ALL FROM c
        MOVE ABSOLUTE - 1 IN c
        FETCH RELATIVE 2147483647 c
        FETCH c
        UPDATE t SET id = id + 9 WHERE CURRENT OF c
        CLOSE c
        PREPARE p ( int , inet ) AS SELECT $1 , $2 FROM t FOR SHARE NOWAIT
        EXECUTE p ( 1 , '::1' )
        DEALLOCATE ALL
        LOCK TABLE ONLY t IN SHARE ROW EXCLUSIVE MODE NOWAIT
        COPY t ( id ) FROM STDIN CSV FORCE NOT NULL id WHERE id > 1
        DISCARD ALL\
        """
            .lines()
            .toList();
    String[] words = String.join(" ", statements).split(" ", -1);
    Random random = new Random(1);
    try (Database database = Database.inMemory()) {
      Session session = database.session();
      run(session, "CREATE TABLE t (id int PRIMARY KEY)");
      run(session, "INSERT INTO t VALUES (1), (2), (3)");
      for (int i = 0; i < 10_000; i++) {
        List<String> tokens =
            new ArrayList<>(
                Arrays.asList(statements.get(random.nextInt(statements.size())).split(" ", -1)));
        int at = random.nextInt(tokens.size());
        switch (random.nextInt(5)) {
          case 0 -> tokens.remove(at);
          case 1 -> tokens.set(at, words[random.nextInt(words.length)]);
          case 2 -> tokens.add(at, words[random.nextInt(words.length)]);
          default -> {}
        }
        var _ = outcome(session, String.join(" ", tokens));
      }
    }
  }
}
