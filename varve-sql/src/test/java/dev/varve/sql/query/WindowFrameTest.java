package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.testing.Samples;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// A sliding aggregate agrees with one that reads its whole frame for each row.
final class WindowFrameTest {
  private static final List<String> BOUNDS =
      List.of(
          "UNBOUNDED PRECEDING",
          "3 PRECEDING",
          "1 PRECEDING",
          "CURRENT ROW",
          "1 FOLLOWING",
          "4 FOLLOWING",
          "UNBOUNDED FOLLOWING");

  @Test
  void every_frame_holds_the_same_rows_in_the_same_order() {
    Random random = new Random(1);
    List<String> exclusions = Arrays.asList("NO OTHERS", "CURRENT ROW", "GROUP", "TIES");
    try (TestDatabase db = new TestDatabase()) {
      db.run("CREATE TABLE t (p INT, k INT, v TEXT)");
      for (int i = 0; i < 40; i++) {
        db.run(
            "INSERT INTO t VALUES (%d, nullif(%d, 0), nullif('%d', '7'))"
                .formatted(random.nextInt(3), random.nextInt(8), i));
      }
      for (String unit : List.of("ROWS", "RANGE", "GROUPS")) {
        for (int start = 0; start < BOUNDS.size() - 1; start++) {
          for (String end : BOUNDS.subList(Math.max(1, start), BOUNDS.size())) {
            Collections.shuffle(exclusions, random);
            for (String exclusion : exclusions.subList(0, Samples.size(1, 4))) {
              String frame =
                  "%s BETWEEN %s AND %s EXCLUDE %s"
                      .formatted(unit, BOUNDS.get(start), end, exclusion);
              String sql =
                  """
                  SELECT count(*) FROM (
                    SELECT string_agg(v, ',') OVER w AS slid, array_agg(v) OVER w AS whole, count(*) OVER w AS n,
                      first_value(v) OVER w AS first, last_value(v) OVER w AS last
                    FROM t WINDOW w AS (PARTITION BY p ORDER BY k %s)) s
                  WHERE (coalesce(slid, ''), n, first, last) IS DISTINCT FROM
                    (coalesce(array_to_string(whole, ','), ''), coalesce(cardinality(whole), 0), whole[1], whole[n])
                  """
                      .formatted(frame);
              assertEquals("0", db.text(sql), frame);
            }
          }
        }
      }
    }
  }
}
