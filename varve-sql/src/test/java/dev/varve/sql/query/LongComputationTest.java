package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.text.Normalizer;
import java.util.Arrays;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A built-in function takes linear time, or it notices a cancellation while it runs.
@NullMarked
@Tag("slow")
final class LongComputationTest {
  private final TestDatabase db = new TestDatabase();

  @AfterEach
  void close() {
    db.close();
  }

  /// Each statement would stay in the named class for minutes. It is cancelled once it is there.
  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      quoteCharacter = '"',
      textBlock =
          """
          LikePattern => SELECT repeat('a', 2000000) LIKE '%' || repeat('a_', 300000) || 'b%'
          RegexFunctions => SELECT regexp_count(repeat('a', 600000), 'a*b|a')
          PathEvaluator => SELECT ('[' || repeat('1,', 200000) || '1]')::jsonb @? '$[*] ? ($[*] == 2)'
          Tokenizer => SELECT to_tsvector(repeat('a@', 1000000))
          LikePattern => CREATE TABLE t AS SELECT repeat('a', 2000000) LIKE '%' || repeat('a_', 300000) || 'b%' AS b
          LikePattern => DO $$ BEGIN COMMIT; BEGIN IF repeat('a', 2000000) LIKE '%' || repeat('a_', 300000) || 'b%' THEN END IF; EXCEPTION WHEN OTHERS THEN NULL; END; END $$
          """)
  void cancel_stops_a_running_function(String place, String sql) throws Exception {
    assertStops(place, sql);
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      textBlock =
          """
          MCIndexNoder => ST_UnaryUnion(star)
          MCIndexNoder => ST_Buffer(star, 1)
          DistanceOp => ST_ClosestPoint(ring, dot)
          """)
  void cancel_stops_a_geometry_function(String place, String call) throws Exception {
    String line =
        "ST_GeomFromText('LINESTRING(' || string_agg(%s * cos(i * %s) || ' ' || %1$s * sin(i *"
            + " %2$s), ',') || ')')";
    db.run(
        "CREATE TABLE t AS SELECT %s star, %s ring, %s dot FROM generate_series(0, 30000) i"
            .formatted(
                line.formatted(100, 2.7),
                line.formatted(100, 0.0002),
                line.formatted(0.001, 0.0002)));
    assertStops(place, "SELECT " + call + " FROM t");
  }

  private void assertStops(String place, String sql) throws Exception {
    FutureTask<SqlException> statement =
        new FutureTask<>(() -> assertThrows(SqlException.class, () -> db.rows(sql)));
    Thread thread = Thread.ofPlatform().daemon().start(statement);
    while (!statement.isDone() && !isIn(place, thread.getStackTrace())) {
      LockSupport.parkNanos(1_000_000);
    }
    db.session.cancel();
    SqlException failure = statement.get();
    assertEquals(SqlState.QUERY_CANCELED, failure.state(), failure::toString);
    assertEquals("1", db.text("SELECT 1"));
  }

  private static boolean isIn(String place, StackTraceElement[] stack) {
    return Arrays.stream(stack).anyMatch(frame -> frame.getClassName().endsWith("." + place))
        && Arrays.stream(stack).noneMatch(frame -> frame.getMethodName().equals("<clinit>"));
  }

  /// With a quadratic search, each of these compares about 10^12 characters.
  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      quoteCharacter = '"',
      textBlock =
          """
          strpos(text || 'b', part) => 2000001
          strpos((text || 'b')::citext, part::citext) => 2000001
          length(replace(text || 'b', part, 'x')) => 2000001
          length(split_part(text || 'bc', part, -1)) => 1
          cardinality(string_to_array(text || 'bc', part)) => 2
          text LIKE '%' || part || '%' => false
          length(btrim(text, repeat('b', 1000000) || 'a')) => 0
          """)
  void search_in_repetitive_text_ends(String expression, String expected) {
    String values = "(VALUES (repeat('a', 3000000), repeat('a', 1000000) || 'b')) v(text, part)";
    assertEquals(expected, db.text("SELECT " + expression + " FROM " + values));
  }

  @Test
  void long_text_gives_the_results_of_the_jdk() {
    Random random = new Random(1);
    for (int i = 0; i < 50; i++) {
      String words = randomText(random, "aAΣΣßİ1 .\uD801\uDC00", 3000);
      assertEquals(words.toLowerCase(Locale.ROOT), db.text("SELECT lower(?)", words));
      assertEquals(words.toUpperCase(Locale.ROOT), db.text("SELECT upper(?)", words));
      String marks =
          randomText(random, "aéﬁ한\uff9e\u0301", 20)
              + randomText(random, "\u0301\u0316\u0334\u0345\u0344\u0f73\u0327\uff9e", 200)
              + randomText(random, "aéﬁ한\u0316", 20);
      for (Normalizer.Form form : Normalizer.Form.values()) {
        assertEquals(
            Normalizer.normalize(marks, form), db.text("SELECT normalize(?, " + form + ")", marks));
      }
    }
  }

  private static String randomText(Random random, String alphabet, int length) {
    int[] points = alphabet.codePoints().toArray();
    return new String(
        random.ints(length, 0, points.length).map(i -> points[i]).toArray(), 0, length);
  }
}
