package dev.varve.cli.sqlite;

import static dev.varve.cli.sqlite.SqliteTerm.unsupported;

import dev.varve.cli.sqlite.SqliteTerm.Origin;
import dev.varve.cli.sqlite.SqliteTerm.Sort;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.stream.Collectors;

/// Translates calls of those functions of SQLite that have an exact equivalent.
final class SqliteFunctions {
  private static final String UPPER = "'ABCDEFGHIJKLMNOPQRSTUVWXYZ'";
  private static final String LOWER = "'abcdefghijklmnopqrstuvwxyz'";

  private SqliteFunctions() {}

  /// SQLite knows the case of ASCII only.
  static String lower(String text) {
    return "translate(" + text + ", " + UPPER + ", " + LOWER + ")";
  }

  /// @param name in lower case
  static SqliteTerm call(String name, boolean distinct, List<SqliteTerm> arguments) {
    if (arguments.isEmpty()) {
      throw unsupported(name + "()");
    }
    SqliteTerm first = arguments.getFirst();
    if (arguments.size() == 1 && name.matches("count|sum|avg|min|max")) {
      return aggregate(name, distinct, first);
    }
    return switch (name + "/" + (name.equals("coalesce") ? 2 : arguments.size())) {
      case "length/1" ->
          length(
              first.sort() == Sort.BLOB
                  ? "octet_length(" + first.sql() + ")"
                  : "char_length(" + first.asText() + ")");
      case "instr/2" -> length("strpos(" + texts(arguments) + ")");
      case "lower/1" -> SqliteTerm.of(lower(first.asText()), Sort.TEXT);
      case "upper/1" ->
          SqliteTerm.of(
              "translate(" + first.asText() + ", " + LOWER + ", " + UPPER + ")", Sort.TEXT);
      case "trim/1", "trim/2" -> SqliteTerm.of("btrim(" + texts(arguments) + ")", Sort.TEXT);
      case "ltrim/1", "ltrim/2", "rtrim/1", "rtrim/2" ->
          SqliteTerm.of(name + "(" + texts(arguments) + ")", Sort.TEXT);
      // SQLite ignores a replacement that is NULL if the pattern is empty.
      case "replace/3" ->
          arguments.get(2).constant() != null
              ? SqliteTerm.of("replace(" + texts(arguments) + ")", Sort.TEXT)
              : mismatch(name);
      case "substr/2", "substr/3", "substring/2", "substring/3" -> substring(arguments);
      case "abs/1" ->
          first.isWhole()
              ? SqliteTerm.of("abs(" + first.asNumber(SqlType.BIGINT) + ")", Sort.INTEGER)
              : SqliteTerm.of("abs(" + first.asNumber(SqlType.DOUBLE) + ")", first.sort());
      case "coalesce/2", "ifnull/2" ->
          SqliteOperators.choice(arguments, each -> "coalesce(" + String.join(", ", each) + ")");
      case "iif/3" -> choose(first, arguments.get(1), arguments.get(2));
      case "nullif/2" -> nullIf(first, arguments.get(1));
      case "typeof/1" -> typeOf(first);
      case "json_valid/1" ->
          SqliteTerm.condition(
              first.type().isJson()
                  ? "CASE WHEN " + first.sql() + " IS NOT NULL THEN TRUE END"
                  : first.asText() + " IS JSON");
      case "date/1" ->
          first.type().equals(SqlType.DATE) || first.type().equals(SqlType.TIMESTAMP)
              ? new SqliteTerm(
                  "CAST(" + first.sql() + " AS date)",
                  Sort.TYPED,
                  SqlType.DATE,
                  first.collation(),
                  Origin.COLUMN,
                  null)
              : mismatch(name);
      default -> throw unsupported("the function " + name);
    };
  }

  private static SqliteTerm mismatch(String name) {
    throw unsupported("the function " + name + " with such arguments");
  }

  /// Unlike `=`, it converts no number to text, and takes the collation of the first column.
  private static SqliteTerm nullIf(SqliteTerm value, SqliteTerm other) {
    return other.origin() == Origin.COLLATE || value.sort().isNumeric() != other.sort().isNumeric()
        ? mismatch("nullif")
        : choose(SqliteOperators.compare(value, "=", other), SqliteTerm.NULL, value);
  }

  private static SqliteTerm length(String sql) {
    return new SqliteTerm(
        sql, Sort.INTEGER, SqlType.INTEGER, SqliteCollations.BINARY, Origin.COMPUTED, null);
  }

  private static String texts(List<SqliteTerm> arguments) {
    return arguments.stream().map(SqliteTerm::asText).collect(Collectors.joining(", "));
  }

  private static SqliteTerm choose(SqliteTerm test, SqliteTerm then, SqliteTerm otherwise) {
    return SqliteOperators.choice(
        List.of(then, otherwise),
        each ->
            "(CASE WHEN %s THEN %s ELSE %s END)"
                .formatted(test.asCondition(), each.get(0), each.get(1)));
  }

  /// SQLite counts other positions from the end.
  private static SqliteTerm substring(List<SqliteTerm> arguments) {
    List<String> bounds = arguments.stream().skip(1).map(SqliteTerm::sql).toList();
    return bounds.stream().allMatch(bound -> bound.matches("[1-9]\\d{0,8}"))
        ? SqliteTerm.of(
            "substr(" + arguments.getFirst().asText() + ", " + String.join(", ", bounds) + ")",
            Sort.TEXT)
        : mismatch("substr");
  }

  private static SqliteTerm typeOf(SqliteTerm term) {
    String name =
        switch (term.sort()) {
          case NULL -> "null";
          case CONDITION, INTEGER -> "integer";
          case REAL -> "real";
          case TEXT, TYPED -> "text";
          case BLOB -> "blob";
          case NUMBER, MIXED -> throw unsupported("typeof for values of several types");
        };
    return SqliteTerm.of(
        "(CASE WHEN " + term.sql() + " IS NULL THEN 'null' ELSE '" + name + "' END)", Sort.TEXT);
  }

  private static SqliteTerm aggregate(String name, boolean distinct, SqliteTerm term) {
    String start = name + (distinct ? "(DISTINCT " : "(");
    return switch (name) {
      case "count" ->
          SqliteTerm.of(
              start + (distinct ? term.requireComparable() : term).sql() + ")", Sort.INTEGER);
      case "avg" -> SqliteTerm.of(start + term.asNumber(SqlType.DOUBLE) + ")", Sort.REAL);
      case "sum" ->
          term.isWhole()
              ? SqliteTerm.of("CAST(" + start + term.asNumber() + ") AS bigint)", Sort.INTEGER)
              : new SqliteTerm(
                  start + term.asNumber() + ")",
                  term.sort(),
                  term.type(),
                  term.collation(),
                  Origin.COMPUTED,
                  null);
      default -> {
        if (term.isWhole()) {
          yield SqliteTerm.of(start + term.asNumber(SqlType.BIGINT) + ")", Sort.INTEGER);
        }
        SqliteTerm extreme =
            new SqliteTerm(
                start + term.requireComparable().sql() + ")",
                term.sort(),
                term.type(),
                term.collation(),
                term.origin(),
                null);
        yield new SqliteTerm(
            extreme.plain(),
            term.sort(),
            term.type(),
            SqliteCollations.BINARY,
            Origin.COMPUTED,
            null);
      }
    };
  }
}
