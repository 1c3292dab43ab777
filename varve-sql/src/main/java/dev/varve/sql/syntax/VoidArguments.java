package dev.varve.sql.syntax;

import dev.varve.sql.syntax.Token.Kind;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;

/// Removes the arguments that stand for a function's outputs. PostgreSQL's JDBC driver sends one
/// parameter of type `void` for each.
public final class VoidArguments {
  private VoidArguments() {}

  /// Replaces these arguments with spaces, so that positions in the text stay. `CALL` keeps them,
  /// since a procedure takes an argument for each output.
  ///
  /// @param isVoid tests a parameter's number, counted from 1
  public static String remove(String sql, IntPredicate isVoid) {
    Lexer lexer = new Lexer(sql);
    Token before = lexer.next();
    if (before.is("call")) {
      return sql;
    }
    StringBuilder result = new StringBuilder(sql);
    for (Token token = lexer.next(); token.kind() != Kind.END; ) {
      Token after = lexer.next();
      if (token.kind() != Kind.PARAMETER
          || !token.text().matches("\\d{1,5}")
          || !isVoid.test(Integer.parseInt(token.text()))
          || !(before.is("(") || before.is(","))
          || !(after.is(",") || after.is(")"))) {
        before = token;
        token = after;
      } else if (after.is(",")) {
        blank(result, token.start(), after.end());
        token = lexer.next();
      } else {
        blank(result, before.is(",") ? before.start() : token.start(), token.end());
        token = after;
      }
    }
    return result.toString();
  }

  /// Replaces `::void` after a parameter with spaces, and reports that parameter's number.
  public static String removeCasts(String sql, IntConsumer found) {
    if (!sql.contains("::void")) {
      return sql;
    }
    StringBuilder result = new StringBuilder(sql);
    Lexer lexer = new Lexer(sql);
    for (Token token = lexer.next(); token.kind() != Kind.END; token = lexer.next()) {
      if (token.kind() == Kind.PARAMETER
          && token.text().matches("[1-9]\\d{0,3}")
          && lexer.next().is("::")) {
        Token type = lexer.next();
        if (type.is("void")) {
          found.accept(Integer.parseInt(token.text()));
          blank(result, token.end(), type.end());
        }
      }
    }
    return result.toString();
  }

  private static void blank(StringBuilder text, int from, int to) {
    for (int i = from; i < to; i++) {
      text.setCharAt(i, ' ');
    }
  }
}
