package dev.varve.cli.sqlite;

import static dev.varve.cli.sqlite.SqliteOperators.binary;
import static dev.varve.cli.sqlite.SqliteOperators.compare;
import static dev.varve.cli.sqlite.SqliteTerm.condition;
import static dev.varve.cli.sqlite.SqliteTerm.unsupported;

import dev.varve.cli.sqlite.SqliteTerm.Sort;
import dev.varve.cli.sqlite.SqliteToken.Kind;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Parses an expression of SQLite, with its precedence, and translates it. The result is built from
/// known words, names and literals, so no SQL of the file is ever run.
final class SqliteExpression {
  private static final int DEPTH_MAX = 60;
  private static final int NOT = 2;
  private static final int EQUALITY = 3;

  /// The binary operators by rising precedence.
  private static final List<Set<String>> LEVELS =
      List.of(
          Set.of("OR"),
          Set.of("AND"),
          Set.of(),
          Set.of("=", "==", "<>", "!="),
          Set.of("<", "<=", ">", ">="),
          Set.of("&", "|", "<<", ">>"),
          Set.of("+", "-"),
          Set.of("*", "/", "%"),
          Set.of("||", "->", "->>"));

  /// The columns that an expression can use.
  interface Scope {
    /// Returns null if there is no such column.
    ///
    /// @param table the empty string if the name has no qualifier
    /// @param depth the nesting so far, which a formula that is put in place continues
    @Nullable SqliteTerm find(String table, String column, int depth);
  }

  private final SqliteCursor in;
  private final Scope scope;
  private int depth;

  SqliteExpression(SqliteCursor in, Scope scope, int depth) {
    this.in = in;
    this.scope = scope;
    this.depth = depth;
  }

  /// Translates all of the tokens.
  ///
  /// @throws dev.varve.sql.type.SqlException if their meaning cannot be kept
  static SqliteTerm translate(List<SqliteToken> tokens, Scope scope, int depth) {
    SqliteCursor in = new SqliteCursor(tokens);
    SqliteTerm term = new SqliteExpression(in, scope, depth).read();
    in.expectEnd();
    return term;
  }

  /// Translates as many tokens as form an expression.
  SqliteTerm read() {
    return nested(0);
  }

  private SqliteTerm nested(int level) {
    if (++depth > DEPTH_MAX) {
      throw unsupported("an expression with more than " + DEPTH_MAX + " levels");
    }
    SqliteTerm term = level(level);
    depth--;
    return term;
  }

  private SqliteTerm level(int level) {
    if (level == LEVELS.size()) {
      SqliteTerm term = unary();
      while (in.accept("COLLATE")) {
        term = term.collate(in.next().text().toUpperCase(Locale.ROOT));
      }
      return term;
    }
    if (level == NOT && in.accept("NOT")) {
      return not(nested(NOT));
    }
    SqliteTerm left = level(level + 1);
    while (true) {
      if (LEVELS.get(level).contains(in.peek(0).keyword())) {
        String operator = in.next().keyword();
        left = binary(left, operator, level(level + 1));
      } else {
        SqliteTerm test = level == EQUALITY ? predicate(left) : null;
        if (test == null) {
          return left;
        }
        left = test;
      }
    }
  }

  private static SqliteTerm not(SqliteTerm term) {
    return condition("NOT " + term.asCondition());
  }

  private @Nullable SqliteTerm predicate(SqliteTerm left) {
    if (in.accept("ISNULL")) {
      return condition(left.sql() + " IS NULL");
    }
    if (in.accept("NOTNULL") || in.accept("NOT", "NULL")) {
      return condition(left.sql() + " IS NOT NULL");
    }
    if (in.accept("IS")) {
      return is(left, in.accept("NOT") != in.accept("DISTINCT", "FROM"));
    }
    boolean negated = in.peek(0).keyword().equals("NOT");
    if (!in.peek(negated ? 1 : 0).keyword().matches("BETWEEN|IN|LIKE|GLOB")) {
      return null;
    }
    in.skip("NOT");
    SqliteTerm test =
        switch (in.next().keyword()) {
          case "BETWEEN" -> {
            SqliteTerm low = compare(left, ">=", level(EQUALITY + 1));
            in.expect("AND");
            yield binary(low, "AND", compare(left, "<=", level(EQUALITY + 1)));
          }
          case "IN" -> SqliteOperators.in(left, list(group()));
          case "LIKE" ->
              SqliteOperators.like(left, level(EQUALITY + 1), in.accept("ESCAPE") ? escape() : "");
          default -> SqliteOperators.glob(left, level(EQUALITY + 1));
        };
    return negated ? not(test) : test;
  }

  private String escape() {
    if (in.peek(0).kind() != Kind.STRING) {
      throw in.unexpected();
    }
    return in.next().text();
  }

  private SqliteTerm is(SqliteTerm left, boolean negated) {
    SqliteTerm right = level(EQUALITY + 1);
    if (right.sql().equals("TRUE") || right.sql().equals("FALSE")) {
      return condition(left.asCondition() + (negated ? " IS NOT " : " IS ") + right.sql());
    }
    return compare(left, negated ? "IS DISTINCT FROM" : "IS NOT DISTINCT FROM", right);
  }

  private SqliteTerm unary() {
    if (!in.accept("-")) {
      return primary();
    }
    SqliteTerm term = in.peek(0).keyword().equals("-") ? nested(LEVELS.size()) : primary();
    String number = term.constant();
    if (number != null && term.sort().isNumeric() && !number.startsWith("-")) {
      return SqliteTerm.constant(number.equals("0") ? number : "-" + number, term.sort());
    }
    return binary(SqliteTerm.constant("0", Sort.INTEGER), "-", term);
  }

  private SqliteTerm primary() {
    SqliteToken token = in.next();
    String word = token.keyword();
    if (token.kind() == Kind.GROUP) {
      return translate(SqliteToken.split(token.text()), scope, depth);
    } else if (token.kind() == Kind.STRING) {
      return text(token);
    } else if (word.matches("[\\d.].*")) {
      return number(word);
    } else if (word.equals("X")
        && in.peek(0).kind() == Kind.STRING
        && in.peek(0).text().matches("\\p{XDigit}*")) {
      return SqliteTerm.of("CAST('\\x" + in.next().text() + "' AS bytea)", Sort.BLOB);
    }
    return switch (word) {
      case "NULL" -> SqliteTerm.NULL;
      case "CASE" -> cases();
      case "CAST" -> cast(new SqliteCursor(group()));
      case "SELECT", "WITH", "EXISTS" -> throw unsupported("a subquery");
      default ->
          in.peek(0).kind() == Kind.GROUP ? call(SqliteToken.fold(token.text())) : column(token);
    };
  }

  private static SqliteTerm text(SqliteToken token) {
    // The driver has replaced any bytes that are not UTF-8.
    if (token.text().indexOf('\ufffd') >= 0) {
      throw unsupported("text that is not UTF-8");
    }
    return SqliteTerm.constant(token.text(), Sort.TEXT);
  }

  private static SqliteTerm number(String word) {
    if (word.matches("\\d{1,30}") && new BigInteger(word).bitLength() < Long.SIZE) {
      return SqliteTerm.constant(new BigInteger(word).toString(), Sort.INTEGER);
    }
    if (word.matches("0X\\p{XDigit}{1,15}")) {
      return SqliteTerm.constant(Long.decode(word).toString(), Sort.INTEGER);
    }
    if (!word.matches("(\\d++\\.?\\d*+|\\.\\d++)(E[+-]?\\d{1,2})?") || word.length() > 100) {
      throw unsupported("the number " + SqliteLosses.brief(word));
    }
    return SqliteTerm.constant(Double.toString(Double.parseDouble(word)), Sort.REAL);
  }

  private SqliteTerm column(SqliteToken token) {
    boolean isQualified = in.accept(".");
    SqliteToken name = isQualified ? in.next() : token;
    SqliteTerm found = scope.find(isQualified ? token.text() : "", name.text(), depth);
    if (found != null) {
      return found;
    }
    if (!isQualified && token.keyword().matches("TRUE|FALSE")) {
      return SqliteTerm.of(token.keyword(), Sort.CONDITION);
    }
    // SQLite reads an unknown name in double quotes as text.
    if (!isQualified && token.kind() == Kind.QUOTED && !token.text().matches("(?i)_?rowid_?|oid")) {
      return text(token);
    }
    throw unsupported("'" + SqliteLosses.brief(name.text()) + "'");
  }

  private List<SqliteToken> group() {
    if (in.peek(0).kind() != Kind.GROUP) {
      throw in.unexpected();
    }
    return SqliteToken.split(in.next().text());
  }

  private List<SqliteTerm> list(List<SqliteToken> tokens) {
    SqliteCursor items = new SqliteCursor(tokens);
    List<SqliteTerm> terms = new ArrayList<>();
    for (boolean more = !items.isAtEnd(); more; more = items.accept(",")) {
      terms.add(new SqliteExpression(items, scope, depth).read());
    }
    items.expectEnd();
    return terms;
  }

  private SqliteTerm call(String name) {
    List<SqliteToken> tokens = group();
    String first = tokens.isEmpty() ? "*" : tokens.getFirst().keyword();
    if (name.equals("count") && first.equals("*")) {
      return SqliteTerm.of("count(*)", Sort.INTEGER);
    }
    boolean distinct = first.equals("DISTINCT");
    return SqliteFunctions.call(
        name, distinct, list(tokens.subList(distinct ? 1 : 0, tokens.size())));
  }

  private SqliteTerm cast(SqliteCursor inside) {
    SqliteTerm term = new SqliteExpression(inside, scope, depth).read();
    inside.expect("AS");
    String type = inside.next().keyword();
    inside.expectEnd();
    return SqliteOperators.cast(term, type);
  }

  private SqliteTerm cases() {
    SqliteTerm subject = in.peek(0).keyword().equals("WHEN") ? null : read();
    List<String> tests = new ArrayList<>();
    List<SqliteTerm> results = new ArrayList<>();
    do {
      in.expect("WHEN");
      tests.add((subject == null ? read() : compare(subject, "=", read())).asCondition());
      in.expect("THEN");
      results.add(read());
    } while (in.peek(0).keyword().equals("WHEN"));
    results.add(in.accept("ELSE") ? read() : SqliteTerm.NULL);
    in.expect("END");
    return SqliteOperators.choice(
        results,
        each -> {
          StringBuilder sql = new StringBuilder("(CASE");
          for (int i = 0; i < tests.size(); i++) {
            sql.append(" WHEN ").append(tests.get(i)).append(" THEN ").append(each.get(i));
          }
          return sql + " ELSE " + each.getLast() + " END)";
        });
  }
}
