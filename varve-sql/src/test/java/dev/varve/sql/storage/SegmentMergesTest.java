package dev.varve.sql.storage;

import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import dev.varve.testing.Samples;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Merges in the background, which meet later changes of the entries that they have read.
@Tag("slow")
class SegmentMergesTest {
  @ParameterizedTest
  @ValueSource(strings = {"btree", "lsm"})
  void concurrent_changes_outlive_a_merge(String engine) {
    Tuning tuning =
        new Tuning(
            Map.of(Threshold.LARGE_SEGMENT_ROWS, 1, Threshold.MERGED_BYTES_PER_CHANGE, 0),
            Set.of());
    try (Store store = Varve.inMemory();
        Database database = Database.through(new Tuned(store, tuning));
        Session session = database.session()) {
      run(
          session,
          "CREATE TABLE t (id int, at timestamp NOT NULL, n int) TIMESERIES (at) WITH (engine = "
              + engine
              + ")");
      int[] expected = new int[2000];
      run(session, "INSERT INTO t SELECT g, timestamp_secs(g), 0 FROM generate_series(0, 1999) g");
      Random random = new Random(1);
      for (int round = Samples.size(400, 20_000); round > 0; round--) {
        int step = random.nextInt(10, 60);
        int first = random.nextInt(step);
        run(session, "UPDATE t SET n = n + 1 WHERE mod(id, %d) = %d".formatted(step, first));
        IntStream.iterate(first, id -> id < expected.length, id -> id + step)
            .forEach(id -> expected[id]++);
      }
      assertTrue(tuning.marks.wasHit(Threshold.MERGED_BYTES_PER_CHANGE));
      assertEquals(
          Arrays.toString(expected),
          run(session, "SELECT '[' || string_agg(n::text, ', ' ORDER BY id) || ']' FROM t"));
      assertEquals(List.of(), database.verify().problems());
    }
  }

  private record Tuned(Store store, Tuning tuning) implements Storage {}
}
