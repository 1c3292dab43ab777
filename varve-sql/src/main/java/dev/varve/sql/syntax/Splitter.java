package dev.varve.sql.syntax;

/// Reads the statements of a script one at a time, and omits empty ones.
public final class Splitter {
  private final String script;
  private final Lexer lexer;
  private Token first;
  private int offset;

  /// Starts before the first statement.
  public Splitter(String script) {
    this.script = script;
    lexer = new Lexer(script);
    first = skipSemicolons(lexer.next());
  }

  /// Returns whether the text is certainly one statement, without the cost of splitting it.
  public static boolean isSingle(String sql) {
    int semicolon = sql.indexOf(';');
    return !sql.isEmpty()
        && sql.charAt(0) < 128
        && Character.isLetter(sql.charAt(0))
        && (semicolon < 0 || sql.substring(semicolon + 1).isBlank());
  }

  private Token skipSemicolons(Token from) {
    Token token = from;
    while (token.is(";")) {
      token = lexer.next();
    }
    return token;
  }

  /// Returns whether another statement follows.
  public boolean hasNext() {
    return first.kind() != Token.Kind.END;
  }

  /// Returns the next statement without its semicolon.
  public String next() {
    offset = first.start();
    int end = offset;
    Token token = first;
    StatementEnd boundary = new StatementEnd();
    for (; !boundary.isAt(token) && token.kind() != Token.Kind.END; token = lexer.next()) {
      end = token.end();
    }
    first = skipSemicolons(token);
    return script.substring(offset, end);
  }

  /// Returns where the last result of [#next] starts in the script.
  public int offset() {
    return offset;
  }
}
