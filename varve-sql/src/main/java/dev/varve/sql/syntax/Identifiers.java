package dev.varve.sql.syntax;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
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
}
