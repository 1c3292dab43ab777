package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Tuning;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Groups by integers whose range exceeds the smallest array of groups.
final class ManyGroupsTest {
  private static final int ROWS = 150_000;

  /// The last rows add groups outside the range so far, and some of those have no value.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void sums_are_exact_and_null_without_values(boolean allowed) {
    Map<Long, Long> sums = new HashMap<>();
    for (long i = 0; i < ROWS; i++) {
      long key = i < 140_000 ? i * 7919 % 20_000 * 4 : -i / 3;
      sums.putIfAbsent(key, null);
      if (key >= 0 || key % 2 == 0) {
        sums.merge(key, i, Long::sum);
      }
    }
    Set<Shortcut> shortcuts = Set.of(Shortcut.UNCOUNTED_SUMS, Shortcut.LARGE_GROUP_ARRAYS);
    Tuning tuning = new Tuning(Map.of(), allowed ? Set.of() : shortcuts);
    try (TestDatabase db = TestDatabase.tuned(tuning)) {
      String sql =
          """
          SELECT k, sum(v), sum(v::float8)::bigint
          FROM generate_series(0::bigint, $1) i,
            LATERAL (SELECT CASE WHEN i < 140000 THEN i * 7919 % 20000 * 4 ELSE -i / 3 END) a (k),
            LATERAL (SELECT CASE WHEN k >= 0 OR k % 2 = 0 THEN i END) b (v)
          GROUP BY k
          """;
      assertEquals(
          sums.entrySet().stream()
              .map(each -> each.getKey() + "," + each.getValue() + "," + each.getValue())
              .collect(Collectors.toSet()),
          Set.copyOf(db.rows(sql, ROWS - 1L)));
      shortcuts.forEach(each -> assertTrue(tuning.marks.wasHit(each), each.name()));
    }
  }
}
