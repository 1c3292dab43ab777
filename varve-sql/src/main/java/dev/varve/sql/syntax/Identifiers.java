package dev.varve.sql.syntax;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;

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

  /// Replaces each occurrence of a name for which `isReference` accepts the text with only that
  /// occurrence replaced. Strings and comments stay as they are.
  public static String rename(String sql, String from, String to, Predicate<String> isReference) {
    StringBuilder result = new StringBuilder();
    String quoted = Parser.quote(to);
    Lexer lexer = new Lexer(sql);
    int copied = 0;
    for (Token token = lexer.next(); token.kind() != Token.Kind.END; token = lexer.next()) {
      boolean isName = token.kind() == Token.Kind.WORD || token.kind() == Token.Kind.QUOTED_NAME;
      if (isName
          && token.text().equals(from)
          && isReference.test(
              sql.substring(0, token.start()) + quoted + sql.substring(token.end()))) {
        result.append(sql, copied, token.start()).append(quoted);
        copied = token.end();
      }
    }
    return result.append(sql, copied, sql.length()).toString();
  }
}
