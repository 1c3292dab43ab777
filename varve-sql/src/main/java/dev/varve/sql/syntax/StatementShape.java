package dev.varve.sql.syntax;

import java.util.ArrayList;
import java.util.List;

/// A statement without its constants.
///
/// @param id the same for statements that differ only in constants, spacing, comments or the case
///   of words
/// @param text has numbered parameters in place of the constants
public record StatementShape(long id, String text) {
  private static final int LENGTH_MAX = 2048;

  /// Returns the shape of a statement. Only its start counts if it is long.
  public static StatementShape of(String sql) {
    List<Token> tokens = new ArrayList<>();
    Lexer lexer = new Lexer(sql);
    for (Token token = lexer.next();
        token.kind() != Token.Kind.END && tokens.size() < LENGTH_MAX;
        token = lexer.next()) {
      tokens.add(token);
    }
    if (!tokens.isEmpty() && tokens.getLast().is(";")) {
      tokens.removeLast();
    }
    int number =
        tokens.stream()
            .filter(
                token -> token.kind() == Token.Kind.PARAMETER && token.text().matches("\\d{1,5}"))
            .mapToInt(token -> Integer.parseInt(token.text()))
            .max()
            .orElse(0);
    StringBuilder text = new StringBuilder();
    long id = 0;
    int end = Integer.MAX_VALUE;
    boolean afterOperator = false;
    for (Token token : tokens) {
      // Elsewhere a question mark may be an operator, and not a parameter.
      boolean symbol = token.kind() == Token.Kind.SYMBOL && !(afterOperator && token.is("?"));
      boolean name =
          symbol || token.kind() == Token.Kind.WORD || token.kind() == Token.Kind.QUOTED_NAME;
      afterOperator = symbol && !token.is(")") && !token.is("]");
      id = Long.rotateLeft((id + (name ? token.text().hashCode() : 1)) * 0x9e3779b97f4a7c15L, 29);
      if (text.length() < LENGTH_MAX) {
        text.append(token.start() > end ? " " : "")
            .append(
                name || token.kind() == Token.Kind.PARAMETER
                    ? sql.substring(token.start(), token.end())
                    : "$" + ++number);
      }
      end = token.end();
    }
    return new StatementShape(id, text.substring(0, Math.min(text.length(), LENGTH_MAX)));
  }
}
