package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.query.EdgeValues.Family;
import dev.varve.sql.query.EdgeValues.Pair;
import dev.varve.sql.tuning.Threshold;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The loops over unboxed values give the result or the error of the general functions at each edge
/// value. One extreme value makes a loop decline its batch, so each row is also tried alone.
@Tag("slow")
final class EdgeExpressionTest {
  private static final Map<Family, String> UNARY =
      Map.of(
          Family.NUMBER,
              """
              -a;abs(a);round(a);trunc(a);floor(a);ceil(a);sqrt(a);a::smallint;a::int;a::bigint;a::real
              a::float8;a::numeric;a::numeric(4, 1);a::numeric(18, 3);a::text;round(a::numeric, 0)
              round(a::numeric, 1);round(a::numeric, -1);round(a::numeric, 18);trunc(a::numeric, 1)
              a + 1;a - 1;a * 2;a / 2;a / -1;a / 3.0;a * 0.5;1 - a;7 / a;a::numeric % 3;'x' || a
              a IN (2, -1, 32767);a NOT IN (0, 0.1);a = ANY ('{0, 2, NULL}');a < ALL ('{1, 2}')
              CASE a WHEN 2 THEN 1.5 WHEN 0 THEN a END;CASE WHEN a <> 0 THEN 1 / a ELSE 0 END
              """,
          Family.TIME,
              """
              a::date;a::timestamp;a::timestamptz;a::date + 1;a::date - 104001;a + INTERVAL '1 day'
              a - INTERVAL '90 min';a + INTERVAL '1 month';a - INTERVAL '1 day 1 us'
              a + INTERVAL '2000000 days';extract(# FROM a::timestamp);date_part('#', a);date_trunc('#', a)
              extract(dow FROM a);extract(isodow FROM a);extract(doy FROM a);extract(epoch FROM a)
              date_part('epoch', a);extract(year FROM a);extract(isoyear FROM a)
              date_bin('17 min', a, '2001-01-01 00:00:07');time_bucket('1 day', a);time_bucket('1 month', a)
              """,
          Family.TEXT,
              """
              lower(a);upper(a);length(a);octet_length(a);trim(a);ltrim(a);rtrim(a);a::text;a::varchar(2)
              substr(a, @);substr(a, @, 2);substr(a, 2, greatest(@, 0));left(a, @);right(a, @)
              split_part(a, '/', 1);split_part(a, '/', 3);split_part(a, '/', -1);split_part(a, '', 1)
              strpos(a, 'a');strpos(a, '');strpos(a, '€');a || 1;'é' || a || a;a IN ('a', '', 'é')
              a LIKE '';a LIKE '%';a LIKE 'a%';a LIKE '%a';a LIKE '_a';a LIKE 'a%a';a LIKE '%b%h%'
              a LIKE 'a\\%';a ILIKE 'A%';a ILIKE '%é%';a LIKE '%_/_%';CASE a WHEN 'a' THEN 'x' ELSE a END
              """);

  private static final String COMPARING =
      """
      a = b;a <> b;a < b;a >= b;a IS DISTINCT FROM b;least(a, b);greatest(a, b);nullif(a, b)
      coalesce(a, b);CASE WHEN a > b THEN a ELSE b END;CASE WHEN NOT a <= b OR a IS NULL THEN 1 END
      """;

  private static final Map<Family, String> BINARY =
      Map.of(
          Family.NUMBER, "a + b;a - b;a * b;a / b",
          Family.TIME, "a - b",
          Family.TEXT, "a || b;a LIKE b;strpos(a, b)");

  private static final String UNITS =
      "microseconds milliseconds second minute hour day week month quarter year decade";

  private final TestDatabase plain = TestDatabase.plain();
  private final TestDatabase loops =
      TestDatabase.tuned(
          Map.of(
              Threshold.UNBOXED_LOOP_ROWS,
              1,
              Threshold.APPENDED_ROWS,
              1,
              Threshold.HASHED_ARRAY_ELEMENTS,
              1),
          Set.of());

  @AfterEach
  void close() {
    plain.close();
    loops.close();
  }

  static List<EdgeValues> types() {
    return List.of(EdgeValues.values());
  }

  static List<Pair> pairs() {
    return EdgeValues.pairs();
  }

  @ParameterizedTest
  @MethodSource("types")
  void one_operand(EdgeValues type) {
    check(type.relation("a"), expand(UNARY.get(type.family)));
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void two_operands(Pair pair) {
    List<String> forms = expand(COMPARING + BINARY.get(pair.left().family));
    check(
        pair.left().relation("a") + ", " + pair.right().relation("b"),
        pair.left() == pair.right() ? forms : EdgeValues.sample(forms, 3, pair));
  }

  /// Replaces `#` with each unit of time, and `@` with several positions.
  private static List<String> expand(String forms) {
    return Stream.of(forms.strip().split("[;\n]", -1))
        .flatMap(form -> Stream.of(UNITS.split(" ", -1)).map(unit -> form.replace("#", unit)))
        .flatMap(form -> Stream.of("-1", "0", "1", "2", "9").map(at -> form.replace("@", at)))
        .distinct()
        .toList();
  }

  private void check(String operands, List<String> expressions) {
    String table =
        "SET TimeZone = 'Europe/Berlin'; CREATE TABLE t %s AS SELECT row_number() OVER () id, *"
            + " FROM %s";
    plain.run(table.formatted("", operands));
    loops.run(table.formatted("WITH (engine = columnar)", operands));
    List<String> rows = plain.rows("SELECT * FROM t");
    assertAll(expressions.stream().map(expression -> () -> compare(expression, rows)));
  }

  private void compare(String expression, List<String> rows) {
    String select = "SELECT " + expression + " FROM t WHERE id ";
    List<String> valid = new ArrayList<>();
    for (int id = 1; id <= rows.size(); id++) {
      String expected = plain.outcome(select + "= $1", (long) id);
      assertEquals(
          expected,
          loops.outcome(select + "= $1", (long) id),
          expression + " of " + rows.get(id - 1));
      if (!expected.startsWith("error")) {
        valid.add(String.valueOf(id));
      }
    }
    assertTrue(valid.size() > 1, expression + " always fails");
    String together = select + "IN (" + String.join(", ", valid) + ")";
    assertEquals(plain.rows(together), loops.rows(together), expression);
  }
}
