package dev.varve.sql.query;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.type.SqlException;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Random expressions give the same results on encoded vectors and several threads as on boxed
/// values and one. `-Dvarve.seeds=N` sets their number.
@NullMarked
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
final class RandomVectorTest {
  private static final int SEEDS = Integer.getInteger("varve.seeds", 200);
  private static final Pattern HOLE = Pattern.compile("#(\\w)");

  /// The last rows are extreme, so that a column changes its encoding on the way.
  private static final String TABLE =
      """
      CREATE TABLE t (id INT, i INT, n NUMERIC(18, 2), m NUMERIC(9, 4), u NUMERIC, f DOUBLE, s TEXT,
        v VARCHAR(9), d DATE, ts TIMESTAMP, z TIMESTAMPTZ) OPTIONS;
      INSERT INTO t SELECT g, nullif(g * 37 % 23 - 11, 4), nullif(g % 89, 5) / 4.0 - 9,
        g * 7919 % 1009 / 16.0 - 30, round(g % 17 / 4.0, g % 4), nullif(g % 13, 2) / 4.0 - 1,
        (ARRAY['', ' a/Bc//d ', 'abcabc/@[`{', NULL, 'ABZ'])[1 + g % 5] || g % 331
          || CASE WHEN g > 400 THEN 'é€/😀ßbc ' ELSE '' END,
        (ARRAY['', 'ab', 'É/c', NULL])[1 + g / 3 % 4], DATE '1968-01-01' + nullif(g * 11 % 1800, 9),
        TIMESTAMP '1969-12-20' + nullif(g, 77) * INTERVAL '4333.5 s',
        TIMESTAMPTZ '2024-10-25 00:00Z' + g * INTERVAL '633 s'
      FROM generate_series(1, 600) g;
      INSERT INTO t VALUES
        (601, -2147483648, 9999999999999999.99, 0, 1e30, 1e18, 'b', 'k', '0001-01-01', '2400-01-01',
         '1800-01-01'),
        (602, 7, 'NaN', 'NaN', 'Infinity', 'NaN', '', '', 'infinity', 'infinity', '-infinity');
      SET TimeZone = 'Europe/Berlin'\
      """;

  /// For each kind of hole: its leaves, and after `=>` its other forms.
  private static final Map<String, String> FORMS =
      Map.of(
          "I",
              "i;id;3;i % 3=>#I + #I;#I / 7;#I % 5;abs(#I);-#I;nullif(#I, #I);least(#I,"
                  + " #I);#N::int;#F::bigint;#B::int;length(#S);strpos(#S, 'bc');#D -"
                  + " #D;coalesce(#I, #I);#I::smallint",
          "N",
              "n;m;u;n;m;0.0;1.500;i::numeric=>#N + #N;#N - #I;#N * #N;#N /"
                  + " 3;-#N;abs(#N);#N/2;#I/1000.0;#N/0.25;round(#N, 1);round(#N,"
                  + " 5);trunc(#N);floor(#N);ceil(#N);coalesce(#N, 0);nullif(#N, #N);greatest(#N,"
                  + " #I, #N);#N::numeric(9, 1);#N * 10000000000000000;CASE WHEN #B THEN #N ELSE #N"
                  + " END;CASE i WHEN 1 THEN #N WHEN 2 THEN 0 END;extract(#U FROM #T);extract(epoch"
                  + " FROM #T);extract(doy FROM #D)",
          "F",
              "f;m::float8=>#F *"
                  + " #N;#N::float8;round(#F);ceil(#F);abs(#F);-#F;sqrt(abs(#F));least(#F,"
                  + " #N);date_part('#U', #T);date_part('epoch', #T)",
          "S",
              "s;s;v;v::text;'x'::text=>lower(#S);upper(#S);substr(#S, 2, 9);substr(#S, 0,"
                  + " 3);substr(#S, 5);left(#S, 4);left(#S, -1);right(#S,"
                  + " 5);trim(#S);rtrim(#S);split_part(#S, '/', 2);split_part(#S, 'bc', 1);#S ||"
                  + " #S;#S || #I;#I::text;coalesce(#S, #S);CASE WHEN #B THEN #S END;CASE WHEN #B"
                  + " THEN 'a' WHEN #B THEN 'b' END;CASE v WHEN 'ab' THEN #S ELSE #S END",
          "D", "d;z::date=>#T::date;#D + #I;#D - 3",
          "T",
              "ts;z=>date_trunc('#U', #T);date_trunc('month', #D);#D::timestamptz;#T + INTERVAL '1"
                  + " day 2 s';#T - INTERVAL '90 min';#D + INTERVAL '1 h';ts + (ts - TIMESTAMP"
                  + " '1970-01-01')",
          "B",
              "i > 0;n < m;id > 90;v IS NULL;i IN (1, 2)=>#N > #N;#N = #I;#N <= 1.23456;#I >"
                  + " -2.5;#F < #N;#S < 'b';NOT #B");

  private static final List<String> UNITS =
      List.of("minute", "hour", "day", "week", "month", "quarter", "year", "second");

  /// Each reads the value `x` of the rows `q`.
  private static final List<String> QUERIES =
      List.of(
          "SELECT x FROM q",
          "SELECT id, x FROM q ORDER BY x DESC, i NULLS FIRST",
          "SELECT min(id), count(*) FROM q GROUP BY x HAVING count(*) < 500 ORDER BY 1",
          "SELECT min(id), count(*) FROM q GROUP BY ROLLUP (i, x) ORDER BY 1, 2",
          "SELECT a.i, count(*), sum(b.id), count(DISTINCT b.x) FROM q a JOIN q b ON a.x = b.x AND"
              + " a.i = b.i GROUP BY 1 ORDER BY 1",
          "SELECT id, rank() OVER w, lag(x) OVER w, count(*) OVER (PARTITION BY x) FROM q WINDOW w"
              + " AS (PARTITION BY i ORDER BY x) ORDER BY id");

  private final TestDatabase boxed =
      fill(
          "",
          TestDatabase.tuned(
              Map.of(
                  Threshold.UNBOXED_LOOP_ROWS,
                  Integer.MAX_VALUE,
                  Threshold.RADIX_SORT_ROWS,
                  Integer.MAX_VALUE),
              Set.of(Shortcut.BATCH_FUNCTIONS)));
  private final TestDatabase encoded =
      fill(
          "WITH (engine = columnar)",
          TestDatabase.tuned(
              Map.of(
                  Threshold.DIVIDED_MEMORY_ROWS,
                  200,
                  Threshold.CODED_JOIN_MATCHES,
                  0,
                  Threshold.GROUP_ARRAY_ROWS,
                  0),
              Set.of()));

  private static TestDatabase fill(String options, TestDatabase db) {
    db.run(TABLE.replace("OPTIONS", options));
    return db;
  }

  @AfterAll
  void close() {
    boxed.close();
    encoded.close();
  }

  private static String expression(String kind, int depth, Random random) {
    if (kind.equals("U")) {
      return UNITS.get(random.nextInt(UNITS.size()));
    }
    String[] forms =
        requireNonNull(FORMS.get(kind)).split("=>", -1)[depth > 0 ? 1 : 0].split(";", -1);
    return "("
        + HOLE.matcher(forms[random.nextInt(forms.length)])
            .replaceAll(hole -> expression(hole.group(1), random.nextInt(depth), random))
        + ")";
  }

  private static List<String> outcome(TestDatabase db, String sql) {
    try {
      return db.rows(sql);
    } catch (SqlException e) {
      // Of several rows that fail, either may come first.
      assertTrue(e.state().code().matches("22...|0A000"), sql + ": " + e);
      return List.of("error");
    }
  }

  private static void assertSameRows(List<String> expected, List<String> actual, String sql) {
    for (int i = 0; i < Math.min(expected.size(), actual.size()); i++) {
      assertEquals(expected.get(i), actual.get(i), sql);
    }
    assertEquals(expected.size(), actual.size(), sql);
  }

  @Test
  void operators_agree_on_encoded_and_boxed_values() {
    for (int seed = 0; seed < SEEDS; seed++) {
      Random random = new Random(seed * 7919L);
      String value = expression(String.valueOf("NNNSSSIFDTB".charAt(seed % 11)), 3, random);
      String rows =
          "WITH q AS (SELECT id, i, %s x FROM t WHERE id <= %d) "
              .formatted(value, 600 + random.nextInt(3));
      for (String query :
          List.of(QUERIES.getFirst(), QUERIES.get(1 + random.nextInt(QUERIES.size() - 1)))) {
        assertSameRows(outcome(boxed, rows + query), outcome(encoded, rows + query), rows + query);
      }
    }
  }

  @Test
  void sums_have_the_value_and_scale_of_exact_addition() {
    for (int seed = 0; seed < SEEDS / 4; seed++) {
      String rows =
          " FROM (SELECT id, %s x FROM t WHERE id <= 600) q "
              .formatted(expression("N", 3, new Random(seed * 7919L)));
      List<String> values = outcome(boxed, "SELECT x" + rows);
      if (values.size() > 1) {
        String groups = "SELECT sum(x)" + rows + "GROUP BY (id - 1) / 3 ORDER BY min(id)";
        assertSameRows(sums(values, 3), encoded.rows(groups), groups);
        String frames =
            "SELECT sum(x) OVER (ORDER BY id ROWS BETWEEN CURRENT ROW AND 2 FOLLOWING)" + rows;
        assertSameRows(sums(values, 1), encoded.rows(frames), frames);
      }
    }
  }

  /// Adds three values from each multiple of `step` on.
  private static List<String> sums(List<String> values, int step) {
    return IntStream.range(0, values.size() / step)
        .mapToObj(
            i ->
                values.subList(i * step, values.size()).stream()
                    .limit(3)
                    .filter(value -> !value.equals("null"))
                    .map(BigDecimal::new)
                    .reduce(BigDecimal::add)
                    .map(BigDecimal::toPlainString)
                    .orElse("null"))
        .toList();
  }
}
