package dev.varve.sql.syntax;

/// A token. Words are in lower case; strings and quoted names have their escapes resolved.
record Token(Kind kind, String text, int start, int end) {
  enum Kind {
    WORD,
    QUOTED_NAME,
    STRING,
    HEX,
    NUMBER,
    PARAMETER,
    SYMBOL,
    /// A string, name or comment without its closing mark; the text says which.
    UNTERMINATED,
    /// A string or name with an invalid escape; the text is the message.
    MALFORMED,
    END
  }

  /// Returns whether this is an operator, which may be a user's.
  boolean isOperator() {
    return kind == Kind.SYMBOL
        && (Lexer.isOperator(text.charAt(0)) || text.charAt(0) == '?')
        && !text.equals("=>");
  }

  /// Returns whether this is the given keyword or symbol.
  boolean is(String expected) {
    return (kind == Kind.WORD || kind == Kind.SYMBOL) && text.equals(expected);
  }
}
