package dev.varve.sql.syntax;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Rewrites names in stored SQL text.
public final class Identifiers {
  private Identifiers() {}

  /// Returns the tokens that precede an opening parenthesis, which include all called functions.
  public static Set<String> calls(String sql) {
    Set<String> names = new HashSet<>();
    Lexer lexer = new Lexer(sql);
    String previous = "";
    for (Token token = lexer.next(); token.kind() != Token.Kind.END; token = lexer.next()) {
      if (token.is("(")) {
        names.add(previous);
      }
      previous = token.text();
    }
    return names;
  }

  /// Returns the word that stands for an expression in the name of its index.
  public static String word(String expression) {
    return word(Parser.parseExpression(expression));
  }

  private static String word(Expr expr) {
    return switch (expr) {
      case Expr.ColumnName column -> column.name();
      case Expr.Call call when Character.isLetter(call.name().charAt(0)) -> call.name();
      case Expr.Cast cast -> {
        String inner = word(cast.operand());
        yield inner.equals("expr") ? cast.type().name() : inner;
      }
      default -> "expr";
    };
  }

  /// Puts an expression in parentheses, unless it is in them already.
  public static String parenthesize(String expression) {
    return expression.startsWith("(") && isCall("f" + expression)
        ? expression
        : "(" + expression + ")";
  }

  /// Returns whether an expression is one name with a list in parentheses.
  public static boolean isCall(String expression) {
    Tokens in = new Tokens(expression, 0, _ -> {});
    if (!in.atName() || !in.peek(in.peek(1).is(".") ? 3 : 1).is("(")) {
      return false;
    }
    IndexParser.skipCall(in);
    return in.peek().kind() == Token.Kind.END;
  }

  /// Returns the sequence if an expression is just a call of `nextval` with its name, or null.
  public static @Nullable Name nextValueOf(String expression) {
    if (!(Parser.parseExpression(expression) instanceof Expr.Call call)
        || !call.name().equals("nextval")
        || call.arguments().size() != 1) {
      return null;
    }
    Expr argument = call.arguments().getFirst();
    if (argument instanceof Expr.Cast cast && cast.type().name().equals("regclass")) {
      argument = cast.operand();
    }
    return argument instanceof Expr.Literal(String name, _) ? Name.parse(name) : null;
  }

  /// Returns the names in an expression that may be those of columns, once each and in order.
  public static Set<String> names(String expression) {
    Set<String> names = new LinkedHashSet<>();
    Tokens in = new Tokens(expression, 0, _ -> {});
    for (boolean isType = false; in.peek().kind() != Token.Kind.END; ) {
      if (in.atName() && !isType && !in.peek(1).is("(") && in.peek(1).kind() != Token.Kind.STRING) {
        names.add(in.peek().text());
      }
      Token token = in.next();
      isType = token.is("::") || token.is("as");
    }
    return names;
  }

  /// Removes a table's name from before its columns.
  public static String unqualify(String sql, String table) {
    StringBuilder result = new StringBuilder();
    Tokens in = new Tokens(sql, 0, _ -> {});
    int copied = 0;
    for (boolean afterDot = false; in.peek().kind() != Token.Kind.END; ) {
      boolean isName = in.atName();
      Token token = in.next();
      if (isName && !afterDot && token.text().equals(table) && in.at(".") && !in.peek(2).is("(")) {
        result.append(sql, copied, token.start());
        copied = in.peek().end();
      }
      afterDot = token.is(".") || token.is("::");
    }
    return result.append(sql, copied, sql.length()).toString();
  }

  /// Replaces each occurrence of a name for which `isReference` accepts the text with only that
  /// occurrence replaced. Strings and comments stay as they are.
  public static String rename(String sql, String from, String to, Predicate<String> isReference) {
    String quoted = Parser.quote(to);
    StringBuilder result = new StringBuilder();
    Lexer lexer = new Lexer(sql);
    int copied = 0;
    for (Token token = lexer.next(); token.kind() != Token.Kind.END; token = lexer.next()) {
      if ((token.kind() == Token.Kind.WORD || token.kind() == Token.Kind.QUOTED_NAME)
          && token.text().equals(from)
          && isReference.test(
              sql.substring(0, token.start()) + quoted + sql.substring(token.end()))) {
        result.append(sql, copied, token.start()).append(quoted);
        copied = token.end();
      }
    }
    return result.append(sql, copied, sql.length()).toString();
  }

  /// Returns the text of all tokens other than strings.
  public static Set<String> words(String sql) {
    Set<String> words = new HashSet<>();
    Lexer lexer = new Lexer(sql);
    for (Token token = lexer.next(); token.kind() != Token.Kind.END; token = lexer.next()) {
      if (token.kind() != Token.Kind.STRING) {
        words.add(token.text());
      }
    }
    return words;
  }

  /// Splits a list of names, such as a search path. Those without double quotes are folded to lower
  /// case.
  public static List<String> split(String text, char separator) {
    List<String> names = new ArrayList<>();
    StringBuilder name = new StringBuilder();
    boolean quoted = false;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '"' && quoted && text.startsWith("\"", i + 1)) {
        name.append(text.charAt(++i));
      } else if (c == '"') {
        quoted = !quoted;
      } else if (quoted) {
        name.append(c);
      } else if (c == separator) {
        names.add(name.toString());
        name.setLength(0);
      } else if (!Character.isWhitespace(c)) {
        name.append(Character.toLowerCase(c));
      }
    }
    if (!text.isBlank()) {
      names.add(name.toString());
    }
    return names;
  }

  /// Replaces the possibly qualified names that start at the given offsets. A name inside a string
  /// literal stays in one.
  public static String replace(String sql, Map<Integer, String> names) {
    StringBuilder result = new StringBuilder();
    int copied = 0;
    for (Map.Entry<Integer, String> name : new TreeMap<>(names).entrySet()) {
      Lexer lexer = new Lexer(sql, name.getKey());
      Token last = lexer.next();
      if (last.kind() == Token.Kind.SYMBOL
          && name.getKey() > 0
          && Character.isJavaIdentifierPart(sql.charAt(name.getKey() - 1))) {
        name.setValue(" " + name.getValue());
      }
      boolean literal = last.kind() == Token.Kind.STRING;
      while (!literal && lexer.next().is(".")) {
        last = lexer.next();
      }
      result
          .append(sql, copied, name.getKey())
          .append(literal ? "'" + name.getValue().replace("'", "''") + "'" : name.getValue());
      copied = last.end();
    }
    return result.append(sql, copied, sql.length()).toString();
  }

  /// Returns the values of the string literals by their offsets.
  public static Map<Integer, String> strings(String sql) {
    Map<Integer, String> values = new TreeMap<>();
    Lexer lexer = new Lexer(sql);
    for (Token token = lexer.next(); token.kind() != Token.Kind.END; token = lexer.next()) {
      if (token.kind() == Token.Kind.STRING) {
        values.put(token.start(), token.text());
      }
    }
    return values;
  }

  /// Replaces the contents of the string literals that start at the given offsets.
  public static String replaceStrings(String sql, Map<Integer, String> contents) {
    StringBuilder text = new StringBuilder(sql);
    new TreeMap<>(contents)
        .descendingMap()
        .forEach(
            (start, value) -> {
              Token token = new Lexer(sql, start).next();
              if (token.kind() == Token.Kind.STRING) {
                text.replace(start, token.end(), "'" + value.replace("'", "''") + "'");
              }
            });
    return text.toString();
  }

  /// Renames the first selection of a field, as in `new.price`, from an offset on.
  public static String renameField(String sql, int offset, String from, String to) {
    Lexer lexer = new Lexer(sql);
    boolean selects = false;
    for (Token token = lexer.next(); token.kind() != Token.Kind.END; token = lexer.next()) {
      if (selects && token.start() >= offset && token.text().equals(from)) {
        return sql.substring(0, token.start()) + Parser.quote(to) + sql.substring(token.end());
      }
      selects = token.is(".");
    }
    return sql;
  }
}
