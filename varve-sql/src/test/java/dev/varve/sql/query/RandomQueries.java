package dev.varve.sql.query;

import dev.varve.sql.plan.Rels;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Generates tables, and queries on them whose rows and order are fully defined. Every table and
/// derived table has the columns `id`, `a`, `b`, `d` and `s`.
final class RandomQueries {
  private static final int[] SIZES = {0, 7, 30, 60};

  /// An insert of this many rows makes a segment, which is the least that a thread reads.
  private static final int SEGMENT_ROWS = 280;

  private final Random random;
  private final long seed;
  private final int scale;
  private int aliases;
  private int nextId;

  /// `scale` multiplies the sizes of the two larger tables and the range of the numbers. Above 1,
  /// the queries avoid work that grows with the square of those sizes.
  RandomQueries(long seed, int scale) {
    this.seed = seed;
    this.scale = scale;
    nextId = SIZES[3] * scale;
    random = new Random(seed);
  }

  private String pick(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private String pick(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private String orNull(String value) {
    return random.nextInt(8) == 0 ? "NULL" : value;
  }

  private String number() {
    return Integer.toString(random.nextInt(12 * (random.nextInt(20) == 0 ? 1 : scale)) - 2);
  }

  private String text() {
    return pick("''", "'a'", "'ab'", "'abc'", "'b'", "'é'");
  }

  /// Returns the statements that create and fill the tables.
  ///
  /// @param key follows the definition of `id`
  /// @param options follows the list of columns
  List<String> tables(String key, String options) {
    Random data = new Random(seed);
    RandomQueries values = new RandomQueries(data.nextLong(), scale);
    List<String> statements = new ArrayList<>();
    for (int t = 0; t < SIZES.length; t++) {
      statements.add(
          "CREATE TABLE t%d (id INT NOT NULL %s, a INT, b BIGINT, d %s, s TEXT) %s"
              .formatted(
                  t,
                  key,
                  values.pick("DECIMAL(6,1)", "DECIMAL(30,2)", "DOUBLE PRECISION"),
                  options));
      int size = SIZES[t] * (t < 2 ? 1 : scale);
      for (int id = 0, count; id < size; id += count) {
        count = Math.min(size - id, scale > 1 ? SEGMENT_ROWS : 1 + data.nextInt(size));
        statements.add(values.insert(t, id, count));
      }
    }
    return statements;
  }

  private String insert(int table, int firstId, int count) {
    return IntStream.range(firstId, firstId + count)
        .mapToObj(
            id ->
                "(%d, %s, %s, %s, %s)"
                    .formatted(
                        id,
                        orNull(number()),
                        orNull(number() + (random.nextInt(50) == 0 ? "00000" : "")),
                        orNull(number() + pick(".0", ".5")),
                        orNull(text())))
        .collect(Collectors.joining(", ", "INSERT INTO t" + table + " VALUES ", ""));
  }

  List<String> indexes() {
    return IntStream.range(0, 4 * SIZES.length)
        .mapToObj(
            i -> {
              List<String> columns = new ArrayList<>(List.of("a", "b", "d", "s", "id"));
              Collections.shuffle(columns, random);
              String list =
                  columns.stream()
                      .limit(1L + random.nextInt(3))
                      .map(c -> c + pick("", "", " DESC"))
                      .collect(Collectors.joining(", "));
              return "CREATE "
                  + (list.contains("id") ? "UNIQUE " : "")
                  + "INDEX i"
                  + i
                  + " ON t"
                  + i % SIZES.length
                  + " ("
                  + list
                  + ")";
            })
        .toList();
  }

  String change() {
    String where = " WHERE " + condition(List.of("t3"), 1);
    return switch (random.nextInt(5)) {
      case 0 -> "DELETE FROM t3" + where + " AND b % 7 = " + random.nextInt(7);
      case 1 -> {
        int count = 1 + random.nextInt(3 * scale);
        nextId += count;
        yield insert(3, nextId - count, count);
      }
      default -> "UPDATE t3 SET a = b, b = a, s = " + text() + where;
    };
  }

  String query() {
    aliases = 0;
    return switch (random.nextInt(6)) {
      case 0 ->
          "SELECT * FROM "
              + table()
              + " x WHERE "
              + condition(List.of("x"), 1)
              + " ORDER BY "
              + pick(
                  "",
                  "a" + direction() + ", ",
                  "s" + direction() + ", ",
                  "b" + direction() + ", d" + direction() + ", ")
              + "id"
              + pick("", " DESC")
              + pick("", " LIMIT 2");
      case 1 ->
          "SELECT min(%1$s), max(%1$s) FROM %2$s x WHERE %3$s"
              .formatted(pick("id", "a", "d", "s"), table(), condition(List.of("x"), 0));
      case 2 ->
          "SELECT x.id, y.id FROM "
              + table()
              + " x "
              + pick("", "LEFT")
              + " JOIN "
              + table()
              + " y ON y.id = x.a WHERE "
              + condition(List.of("x", "y"), 0)
              + " ORDER BY x.id"
              + pick("", " DESC")
              + " LIMIT 2";
      default -> ordered(select(2));
    };
  }

  private String direction() {
    return pick(
        " NULLS LAST",
        " NULLS LAST",
        " DESC NULLS FIRST",
        " DESC NULLS FIRST",
        " NULLS FIRST",
        " DESC NULLS LAST");
  }

  private String ordered(String select) {
    List<Integer> columns = new ArrayList<>(List.of(1, 2, 3, 4, 5));
    Collections.shuffle(columns, random);
    return select
        + columns.stream()
            .map(c -> c + direction())
            .collect(
                Collectors.joining(
                    ", ", " ORDER BY ", pick(" LIMIT 300", " LIMIT 40", " LIMIT 5 OFFSET 2")));
  }

  private String table() {
    return pick("t0", "t1", "t1", "t1", "t2", "t2", "t2", "t3", "t3");
  }

  private String select(int depth) {
    return switch (random.nextInt(depth == 0 ? 1 : 10)) {
      case 1 ->
          "("
              + select(depth - 1)
              + ") "
              + pick("UNION", "INTERSECT", "EXCEPT")
              + pick("", " ALL")
              + " ("
              + select(depth - 1)
              + ")";
      case 2, 3 -> "SELECT id, " + window() + " a, " + window() + " b, d, s FROM " + table();
      case 4 ->
          "WITH w AS ("
              + ordered(select(depth - 1))
              + ") SELECT * FROM w p WHERE "
              + pick(
                  "a > 1",
                  "a IN (SELECT b FROM w)",
                  "b > (SELECT count(*) FROM w q WHERE q.a = p.a)");
      default -> block(depth);
    };
  }

  private String block(int depth) {
    List<String> scope = new ArrayList<>();
    String from =
        " FROM "
            + from(scope, depth)
            + pick("", " WHERE " + condition(scope, depth), " WHERE " + condition(scope, depth));
    if (random.nextInt(4) > 0) {
      return "SELECT %s%s id, %s a, %s b, %s.d, %s.s%s"
          .formatted(
              pick("", "", "DISTINCT "),
              column(scope),
              value(scope, depth),
              value(scope, 0),
              pick(scope),
              pick(scope),
              from);
    }
    return "SELECT %s id, %s a, %s b, sum(%s.d) d, max(%s.s) s%s GROUP BY 1%s"
        .formatted(
            column(scope) + pick("", " % 3"),
            aggregate(scope),
            aggregate(scope),
            pick(scope),
            pick(scope),
            from,
            pick("", " HAVING " + aggregate(scope) + " > 1"));
  }

  private String from(List<String> scope, int depth) {
    StringBuilder from = new StringBuilder();
    for (int count = 1 + random.nextInt(depth + 2); count > 0; count--) {
      String alias = "x" + aliases++;
      String source =
          (depth > 0 && random.nextInt(4) == 0
                  ? "("
                      + (random.nextBoolean() ? select(depth - 1) : ordered(select(depth - 1)))
                      + ")"
                  : table())
              + " "
              + alias;
      String on =
          scope.isEmpty()
              ? ""
              : " ON "
                  + column(scope)
                  + (scope.size() == 1 && depth == 2 && scale == 1
                      ? pick(" = ", " = ", " < ")
                      : " = ")
                  + alias
                  + pick(".id", ".id", ".a", ".d");
      scope.add(alias);
      from.append(
          on.isEmpty()
              ? source
              : pick("", "", " LEFT", " LEFT", " RIGHT", " FULL")
                  + " JOIN "
                  + source
                  + on
                  + pick("", " AND " + condition(scope, 0)));
    }
    return from.toString();
  }

  private String column(List<String> scope) {
    return pick(scope) + pick(".id", ".a", ".b");
  }

  private String aggregate(List<String> scope) {
    return pick(
            "count(*)",
            pick("count", "sum", "min", "max") + pick("(", "(DISTINCT ") + column(scope) + ")")
        + pick("", "", " FILTER (WHERE " + condition(scope, 0) + ")");
  }

  private String window() {
    String over = " OVER (" + pick("", "PARTITION BY s ") + "ORDER BY a" + direction();
    String frame =
        " BETWEEN "
            + pick(
                pick("UNBOUNDED PRECEDING", "2 PRECEDING", "CURRENT ROW")
                    + " AND "
                    + pick("CURRENT ROW", "3 FOLLOWING", "UNBOUNDED FOLLOWING"),
                "3 PRECEDING AND 1 PRECEDING",
                "1 FOLLOWING AND 2 FOLLOWING")
            + ")";
    return pick(
        pick("rank()", "dense_rank()", "sum(b)") + over + ")",
        pick("row_number()", "ntile(4)", "lag(b)", "lead(b, 2, 0)") + over + ", id)",
        pick("sum(b)", "min(b)", "count(*)") + over + pick(" RANGE", " GROUPS") + frame,
        pick("sum(b)", "max(b)", "first_value(b)", "last_value(b)", "nth_value(b, 2)")
            + over
            + ", id ROWS"
            + frame);
  }

  private String value(List<String> scope, int depth) {
    return switch (random.nextInt(depth == 0 ? 6 : 8)) {
      case 0 -> number();
      case 1 -> "(" + column(scope) + pick(" + ", " - ") + column(scope) + ")";
      case 2 -> "coalesce(" + column(scope) + ", 1)";
      case 6 -> "CASE WHEN " + condition(scope, depth) + " THEN 1 ELSE " + column(scope) + " END";
      case 7 -> subquery(scope, depth, this::aggregate);
      default -> column(scope);
    };
  }

  private String subquery(List<String> outer, int depth, Function<List<String>, String> item) {
    List<String> own = new ArrayList<>();
    String from = from(own, 0);
    String link = column(own) + " = " + column(outer);
    String more =
        scale == 1
            ? pick(" AND ", " OR ") + condition(Rels.concat(own, outer), depth - 1)
            : " AND " + condition(own, 0);
    return "(SELECT "
        + item.apply(own)
        + " FROM "
        + from
        + " WHERE "
        + pick(link, condition(own, depth - 1), link + more)
        + ")";
  }

  private String condition(List<String> scope, int depth) {
    String column = pick(scope) + pick(".id", ".a", ".b", ".d");
    String op = pick(" = ", " = ", " <> ", " < ", " <= ", " > ", " >= ");
    String not = pick("", "", " NOT");
    return switch (random.nextInt(depth == 0 ? 10 : 15)) {
      case 0, 1 -> column + op + orNull(number() + pick("", "", ".5", "e0"));
      case 2 -> value(scope, 0) + op + column;
      case 3 -> column + not + " BETWEEN " + number() + " AND " + value(scope, 0);
      case 4 ->
          column
              + not
              + " IN ("
              + number()
              + ", "
              + number()
              + pick("", ".0", ".5")
              + ", "
              + orNull(number())
              + ")";
      case 5 -> column + " IS" + not + " NULL";
      case 6 ->
          pick(scope)
              + ".s"
              + pick(op + text(), not + " LIKE " + pick("'a%'", "'ab_'", "'%b%'", "'é'"));
      case 7, 8, 9 ->
          not + " (" + condition(scope, depth) + pick(" AND ", " OR ") + condition(scope, 0) + ")";
      case 10 -> not + " EXISTS " + subquery(scope, depth, _ -> "1");
      case 11, 12 -> column + not + " IN " + subquery(scope, depth, own -> value(own, 0));
      case 13 -> column + op + pick("ANY ", "ALL ") + subquery(scope, depth, this::column);
      default -> column + op + subquery(scope, depth, this::aggregate);
    };
  }
}
