package dev.varve.cli.sqlite;

import static dev.varve.cli.sqlite.SqliteTerm.condition;
import static dev.varve.cli.sqlite.SqliteTerm.unsupported;

import dev.varve.cli.sqlite.SqliteTerm.Origin;
import dev.varve.cli.sqlite.SqliteTerm.Sort;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Translates SQLite's operators.
final class SqliteOperators {
  private static final String DAY = "\\d{4}-\\d\\d-\\d\\d";
  private static final String CLOCK = "\\d\\d:\\d\\d:\\d\\d";
  private static final Pattern GLOB_CLASS = Pattern.compile("\\[\\^?+[^\\[\\]\\\\]++]");

  private SqliteOperators() {}

  /// @param operator as SQL spells it
  static SqliteTerm compare(SqliteTerm left, String operator, SqliteTerm right) {
    if (left.sort() == Sort.NULL || right.sort() == Sort.NULL) {
      String other = (left.sort() == Sort.NULL ? right : left).sql();
      return !operator.startsWith("IS")
          ? condition("CAST(NULL AS boolean)")
          : condition(other + (operator.contains("NOT") ? " IS NULL" : " IS NOT NULL"));
    }
    String between = " " + operator + " ";
    if (left.sort().isNumeric() && right.sort().isNumeric()) {
      return condition(left.asNumber() + between + right.asNumber());
    }
    SqliteTerm first = adapt(left.requireComparable(), right, operator.matches("<=|>"));
    SqliteTerm second = adapt(right.requireComparable(), left, operator.matches(">=|<"));
    if (first.sort() != second.sort() || !first.type().equals(second.type())) {
      throw unsupported("a comparison of " + left.describe() + " with " + right.describe());
    }
    String collation = (second.origin().compareTo(first.origin()) > 0 ? second : first).collation();
    return condition(side(first, second, collation) + between + side(second, first, collation));
  }

  /// An operand without a collation takes that of the other.
  private static String side(SqliteTerm own, SqliteTerm other, String collation) {
    return own.constant() != null && other.collation().equals(collation)
        ? own.sql()
        : own.collated(collation);
  }

  /// Gives a constant the type of the column that it is compared with.
  ///
  /// @param isLowerBound whether a day may stand for its midnight, which as text it precedes
  private static SqliteTerm adapt(SqliteTerm term, SqliteTerm other, boolean isLowerBound) {
    String text = term.constant();
    if (text == null || other.origin() == Origin.COMPUTED) {
      return term;
    }
    if (term.sort() == Sort.INTEGER
        && other.sort() == Sort.TEXT
        && other.origin() == Origin.COLUMN) {
      return SqliteTerm.constant(text, Sort.TEXT);
    }
    boolean isOrdered =
        switch (other.type().kind()) {
          case DATE -> text.matches(DAY);
          case TIME -> text.matches(CLOCK);
          case TIMESTAMP -> text.matches(DAY + " " + CLOCK) || (isLowerBound && text.matches(DAY));
          default -> false;
        };
    return isOrdered
        ? new SqliteTerm(
            "CAST(" + term.sql() + " AS " + other.type() + ")",
            Sort.TYPED,
            other.type(),
            term.collation(),
            Origin.COMPUTED,
            null)
        : term;
  }

  /// The items have neither a collation nor an affinity of their own.
  static SqliteTerm in(SqliteTerm left, List<SqliteTerm> items) {
    if (items.isEmpty()) {
      return condition("FALSE");
    }
    if (items.stream().allMatch(item -> item.constant() != null && item.sort() == left.sort())) {
      return condition(
          left.sql()
              + " IN ("
              + String.join(", ", items.stream().map(SqliteTerm::sql).toList())
              + ")");
    }
    Function<SqliteTerm, SqliteTerm> bare =
        item ->
            item.sort() == Sort.TEXT && item.constant() == null
                ? SqliteTerm.of(item.plain(), Sort.TEXT)
                : item;
    return condition(
        String.join(
            " OR ",
            items.stream().map(item -> compare(left, "=", bare.apply(item)).sql()).toList()));
  }

  static SqliteTerm binary(SqliteTerm left, String operator, SqliteTerm right) {
    return switch (operator) {
      case "AND", "OR" ->
          condition(left.asCondition() + " " + operator + " " + right.asCondition());
      case "=", "==" -> compare(left, "=", right);
      case "<>", "!=" -> compare(left, "<>", right);
      case "<", "<=", ">", ">=" -> compare(left, operator, right);
      case "||" -> SqliteTerm.of("(" + left.asText() + " || " + right.asText() + ")", Sort.TEXT);
      case "+", "-", "*", "/", "%", "&", "|" -> arithmetic(left, operator, right);
      default -> throw unsupported("the operator " + operator);
    };
  }

  private static SqliteTerm arithmetic(SqliteTerm left, String operator, SqliteTerm right) {
    boolean isWhole = left.isWhole() && right.isWhole();
    boolean isReal = left.sort() == Sort.REAL || right.sort() == Sort.REAL;
    SqlType type = isWhole ? SqlType.BIGINT : SqlType.DOUBLE;
    String first = left.asNumber(type);
    String second = isWhole ? right.asNumber() : right.asNumber(type);
    if (!isWhole && ("%&|".contains(operator) || (operator.equals("/") && !isReal))) {
      throw unsupported("the operator " + operator + " on numbers that may be integers or reals");
    }
    // SQLite divides by zero without an error.
    boolean mayBeZero =
        "/%".contains(operator)
            && (right.constant() == null || Double.parseDouble(right.constant()) == 0);
    return SqliteTerm.of(
        "("
            + first
            + " "
            + operator
            + " "
            + (mayBeZero ? "nullif(" + second + ", 0)" : second)
            + ")",
        isWhole ? Sort.INTEGER : isReal ? Sort.REAL : Sort.NUMBER);
  }

  /// `LIKE` ignores the case of ASCII, whatever the collation, and has no escape by default.
  static SqliteTerm like(SqliteTerm text, SqliteTerm pattern, String escape) {
    String fixed = pattern.constant();
    if (!escape.isEmpty()
        && (fixed == null || fixed.endsWith(escape) || !escape.matches("[\\p{Punct}&&[^%_']]"))) {
      throw unsupported("this use of ESCAPE");
    }
    boolean hasCase = fixed == null || fixed.chars().anyMatch(Character::isLetter);
    String value = hasCase ? SqliteFunctions.lower(text.asText()) : text.asText();
    String folded =
        fixed == null
            ? SqliteFunctions.lower(pattern.asText())
            : SqliteTerm.constant(SqliteToken.fold(fixed), Sort.TEXT).sql();
    return condition(value + " LIKE " + folded + " ESCAPE '" + escape + "'");
  }

  static SqliteTerm glob(SqliteTerm text, SqliteTerm pattern) {
    String glob = pattern.constant();
    if (glob == null || pattern.sort() != Sort.TEXT) {
      throw unsupported("GLOB with a computed pattern");
    }
    StringBuilder regex = new StringBuilder("^");
    Matcher set = GLOB_CLASS.matcher(glob);
    for (int i = 0; i < glob.length(); i++) {
      char c = glob.charAt(i);
      if (c == '[') {
        if (!set.region(i, glob.length()).lookingAt()) {
          throw unsupported("this pattern of GLOB");
        }
        regex.append(set.group());
        i = set.end() - 1;
      } else {
        regex.append(
            c == '*'
                ? ".*"
                : c == '?' ? "." : "\\.^$+(){}|]".indexOf(c) >= 0 ? "\\" + c : String.valueOf(c));
      }
    }
    return condition(text.asText() + " ~ " + SqliteTerm.constant(regex + "$", Sort.TEXT).sql());
  }

  /// Converts the possible results of `CASE` or `coalesce` to one type.
  ///
  /// @param sql makes the expression from the converted results
  static SqliteTerm choice(List<SqliteTerm> results, Function<List<String>, String> sql) {
    List<SqliteTerm> known = results.stream().filter(term -> term.sort() != Sort.NULL).toList();
    if (known.isEmpty()) {
      return SqliteTerm.NULL;
    }
    SqliteTerm first = known.getFirst();
    boolean isUniform = known.stream().allMatch(term -> term.sort() == first.sort());
    if (known.stream().allMatch(term -> term.sort().isNumeric())
        && !(isUniform && first.sort() == Sort.CONDITION)) {
      Sort sort =
          known.stream().allMatch(SqliteTerm::isWhole)
              ? Sort.INTEGER
              : isUniform ? first.sort() : Sort.NUMBER;
      SqlType type = sort == Sort.INTEGER ? SqlType.BIGINT : SqlType.DOUBLE;
      return SqliteTerm.of(
          sql.apply(results.stream().map(term -> term.asNumber(type)).toList()), sort);
    }
    if (!isUniform || !known.stream().allMatch(term -> term.type().equals(first.type()))) {
      throw unsupported("a result with several types");
    }
    return new SqliteTerm(
        sql.apply(results.stream().map(SqliteTerm::plain).toList()),
        first.sort(),
        first.type(),
        SqliteCollations.BINARY,
        Origin.COMPUTED,
        null);
  }

  /// @param type in upper case
  static SqliteTerm cast(SqliteTerm term, String type) {
    return switch (type) {
      case "INT", "INTEGER", "BIGINT" ->
          SqliteTerm.of(
              term.isWhole()
                  ? term.asNumber(SqlType.BIGINT)
                  : "CAST(trunc(" + term.asNumber() + ") AS bigint)",
              Sort.INTEGER);
      case "REAL", "FLOAT", "DOUBLE" -> SqliteTerm.of(term.asNumber(SqlType.DOUBLE), Sort.REAL);
      // A cast keeps the collation of a column.
      case "TEXT" -> term.sort() == Sort.TEXT ? term : SqliteTerm.of(term.asText(), Sort.TEXT);
      default -> throw unsupported("a cast to " + type);
    };
  }
}
