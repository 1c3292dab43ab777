package dev.varve.cli.sqlite;

import dev.varve.sql.type.SqlException;
import java.util.List;

/// A position in the tokens of a statement or an expression.
final class SqliteCursor {
  private static final SqliteToken END = new SqliteToken(SqliteToken.Kind.BARE, "");

  private final List<SqliteToken> tokens;
  private int position;

  SqliteCursor(List<SqliteToken> tokens) {
    this.tokens = tokens;
  }

  /// Returns a later token, or one without text after the last.
  SqliteToken peek(int ahead) {
    return position + ahead < tokens.size() ? tokens.get(position + ahead) : END;
  }

  boolean isAtEnd() {
    return position >= tokens.size();
  }

  SqliteToken next() {
    if (isAtEnd()) {
      throw unexpected();
    }
    return tokens.get(position++);
  }

  /// Passes these keywords or signs if they come next.
  boolean accept(String... words) {
    for (int i = 0; i < words.length; i++) {
      if (!peek(i).keyword().equals(words[i])) {
        return false;
      }
    }
    position += words.length;
    return true;
  }

  /// Passes a keyword that adds nothing, if it comes next.
  void skip(String word) {
    position += peek(0).keyword().equals(word) ? 1 : 0;
  }

  void expect(String word) {
    if (!accept(word)) {
      throw unexpected();
    }
  }

  void expectEnd() {
    if (!isAtEnd()) {
      throw unexpected();
    }
  }

  SqlException unexpected() {
    return SqliteTerm.unsupported(
        isAtEnd()
            ? "the end of the statement"
            : "the SQL at '" + SqliteLosses.brief(peek(0).text()) + "'");
  }
}
