package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A loop that declines ordinary values still gives the right results, through boxed ones. The
/// allocated bytes show that it ran.
@Tag("slow")
final class UnboxedLoopsTest {
  private static final int ROWS = 16_384;

  /// Less than a boxed number.
  private static final int BYTES_PER_ROW = 14;

  /// Less than a string. Each distinct text takes space in a dictionary.
  private static final int BYTES_PER_TEXT = 44;

  private static final String EXPRESSIONS =
      """
      i + b;i - 7;b * i;i / 3;b % 1000;-i;abs(i);i::bigint;b::int;i::float8;i::numeric + n
      n + 1.5;n - i;n * n;n / 4;i / 1000.0;-n;abs(n);round(n, 1);trunc(n);floor(n);ceil(n);n::int
      n::float8;n::numeric(12, 1);least(n, i);greatest(i, b);nullif(n, 3);coalesce(n, 0) * 2
      coalesce(CASE WHEN i < 0 THEN n END, i) + 1;f + i;f * f;f / 3;f - n;-f;abs(f);round(f)
      trunc(f);floor(f);ceil(f);sqrt(f);sqrt(i);f::int;least(f, n);CASE WHEN i > 9000 THEN b ELSE i END
      CASE i WHEN 1000 THEN f ELSE -f END;i < b;n > i;f <= n;n < 7.125;f <> 3;i IN (1000, 2000)
      i IN (1, 2, 3, 4, 5, 6, 7, 8, 9);NOT (i > 5 AND b < 9) OR n IS NULL;d + i;d - d
      ts + INTERVAL '1 day';d - INTERVAL '1 hour';ts::date;d::timestamp;date_trunc('hour', ts)
      date_trunc('month', ts);extract(year FROM ts);extract(doy FROM ts);date_part('epoch', ts)
      date_bin('17 min', ts, '2001-01-01');time_bucket('1 hour', ts);s > 'k5';CASE WHEN s LIKE 'k%7%' THEN i END
      length(upper(s));length(substr(s, 2, 3));length(left(s, 3));length(right(s, 3))
      length(trim(s));length(split_part(s, '/', 2));strpos(s, '/');length(s || i)
      """;

  @Test
  void common_expressions_allocate_nothing_for_a_row() {
    try (TestDatabase db = new TestDatabase()) {
      db.run(
          """
          SET max_parallel_workers_per_gather = 0;
          CREATE TABLE t (i int, b bigint, n numeric(12, 2), f float8, d date, ts timestamp, s text)
            WITH (engine = columnar);
          INSERT INTO t SELECT 1000 + g, 7919 * g, nullif(g, 5) / 4.0, g / 8.0, DATE '2000-01-01' + g / 99,
            TIMESTAMP '2024-01-01' + g * INTERVAL '433 s', 'k' || g || '/x'
          FROM generate_series(1, %d) g
          """
              .formatted(ROWS));
      long scan = allocated(db, "i");
      assertTrue(allocated(db, "sin(f)") - scan > BYTES_PER_ROW, "boxing must be visible");
      assertAll(
          Stream.of(EXPRESSIONS.strip().split("[;\n]", -1))
              .map(
                  expression ->
                      () -> {
                        long bytes = allocated(db, expression) - scan;
                        assertTrue(
                            bytes
                                < (expression.matches(".*\\bs\\b.*")
                                    ? BYTES_PER_TEXT
                                    : BYTES_PER_ROW),
                            expression + " allocates " + bytes + " bytes a row");
                      }));
    }
  }

  /// Returns the bytes for each row in the second run of a query that reads every column.
  private static long allocated(TestDatabase db, String expression) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    String sql =
        "SELECT count("
            + expression
            + "), sum(i), sum(b), sum(n), sum(f), max(d), max(ts), count(s) FROM t";
    db.rows(sql);
    long before = threads.getCurrentThreadAllocatedBytes();
    db.rows(sql);
    return (threads.getCurrentThreadAllocatedBytes() - before) / ROWS;
  }
}
