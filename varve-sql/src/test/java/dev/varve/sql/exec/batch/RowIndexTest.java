package dev.varve.sql.exec.batch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Compares indexes and filters of join keys with a search through all rows.
class RowIndexTest {
  private static final List<SqlType> TYPES = List.of(SqlType.BIGINT, SqlType.BIGINT, SqlType.TEXT);
  private static final long[] BASES = {0, -40, Long.MIN_VALUE, Long.MAX_VALUE - 63, 1L << 40};
  private static final long[] STEPS = {1, 1, 64, 9973, 1L << 32, 1L << 58};

  private final Random random = new Random(1);

  /// The values wrap around at the ends of their range.
  private Batch rows(int count, long base, long step, int distinct) {
    Batch batch = new Batch(TYPES);
    boolean nulls = random.nextBoolean();
    for (int row = 0; row < count; row++) {
      Object[] values = {
        base + step * random.nextInt(distinct), (long) random.nextInt(2), "v" + random.nextInt(2)
      };
      if (nulls && random.nextInt(5) == 0) {
        values[random.nextInt(values.length)] = null;
      }
      batch.appendValues(values);
    }
    return batch;
  }

  private static boolean equal(Batch a, int i, Batch b, int j, int keyCount) {
    return IntStream.range(0, keyCount)
        .allMatch(c -> !a.columns[c].nulls[i] && a.columns[c].get(i).equals(b.columns[c].get(j)));
  }

  @Test
  void finds_all_matches_in_order_and_filters_out_none() {
    for (int round = 0; round < 400; round++) {
      long base = BASES[random.nextInt(BASES.length)];
      long step = STEPS[random.nextInt(STEPS.length)];
      int distinct = 1 + random.nextInt(130);
      int keyCount = random.nextBoolean() ? 1 : random.nextInt(4);
      Batch build = rows(random.nextInt(60), base, step, distinct);
      Batch probe = rows(40, base - 3 * step, step, distinct + 70);
      RowIndex index = RowIndex.of(build, keyCount, new Workers(null, 1 + random.nextInt(5)));
      int[] first = new int[probe.size];
      index.find(probe, first);
      int[] passed = new int[probe.size];
      int count =
          KeyFilter.of(build.columns[0], build.size)
              .select(probe.columns[0], Batch.allRows(), probe.size, passed);
      for (int i = 0; i < probe.size; i++) {
        int row = i;
        List<Integer> found = new ArrayList<>();
        for (int at = first[row]; at >= 0; at = index.next == null ? -1 : index.next[at]) {
          found.add(at);
        }
        assertEquals(
            IntStream.range(0, build.size)
                .filter(other -> equal(probe, row, build, other, keyCount))
                .boxed()
                .toList(),
            found,
            "round " + round);
        assertTrue(
            keyCount == 0 || found.isEmpty() || Arrays.binarySearch(passed, 0, count, row) >= 0,
            "round " + round);
      }
    }
  }

  @Test
  void a_filter_of_scattered_keys_passes_few_others() {
    Batch keys = rows(8191, 0, 1L << 33, 1 << 30);
    Batch others = rows(Batch.MAX_ROWS, 1L << 32, 1L << 33, 1 << 30);
    int passed =
        KeyFilter.of(keys.columns[0], keys.size)
            .select(others.columns[0], Batch.allRows(), others.size, new int[others.size]);
    assertTrue(passed < others.size / 100, "passed " + passed);
  }
}
