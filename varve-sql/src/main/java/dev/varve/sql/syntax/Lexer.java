package dev.varve.sql.syntax;

import dev.varve.sql.syntax.Token.Kind;
import dev.varve.sql.type.NumberText;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Splits text into tokens. It never fails: the parser rejects tokens that it cannot use.
final class Lexer {
  /// No symbol follows one with which it starts.
  private static final String[] LONG_SYMBOLS =
      ("!! %>> %> <%> <% <+> <~> <<% <<-> <<<-> <->>> <->> @@@ !~~* !~~ !~* !~ != #>=# #># #>> #>"
              + " #- && ->> -> :: := <-> <=> <#> <<= << <= <> <@ => >>= >> >= @> @@ @? ^@ ||/ || |/"
              + " ~~* ~~ ~* ~= ~<=~ ~>=~ ~<~ ~>~ &< &> -|- .. %% %# #= #<=# #<#")
          .split(" ", -1);

  private static final Pattern QUALIFIED =
      Pattern.compile(
          " ?\\((?:([\\w$]{1,128}|\"(?:[^\"]|\"\"){1,128}\")\\.)?([-+*/<>=~!|@#%^&?]{1,63})\\)");

  /// The prefix operators that may follow another operator without a space.
  private static final Set<String> PREFIXES =
      Set.of("+", "-", "~", "~~", "@", "!!", "|/", "||/", "%%", "%#");

  private static final int OPERATOR_LENGTH_MAX = 63;

  private final String sql;
  private int at;

  Lexer(String sql) {
    this(sql, 0);
  }

  Lexer(String sql, int offset) {
    this.sql = sql;
    at = offset;
  }

  Token next() {
    while (at < sql.length()) {
      int start = at;
      char c = sql.charAt(at);
      if (Character.isWhitespace(c) || c == 0xFEFF) {
        at++;
      } else if (sql.startsWith("--", at)) {
        while (at < sql.length() && peek(0) != '\n' && peek(0) != '\r') {
          at++;
        }
      } else if (!sql.startsWith("/*", at)) {
        return token(c, start);
      } else if (!skipBlockComment()) {
        return new Token(Kind.UNTERMINATED, "comment", start, at);
      }
    }
    return new Token(Kind.END, "", at, at);
  }

  private Token token(char c, int start) {
    if (c == '\'' || c == '"' || c == '`') {
      return quoted(c == '\'' ? Kind.STRING : Kind.QUOTED_NAME, start, false);
    }
    if (peek(1) == '\'' && "xXeEnN".indexOf(c) >= 0) {
      at++;
      return quoted(c == 'x' || c == 'X' ? Kind.HEX : Kind.STRING, start, c == 'e' || c == 'E');
    }
    if (peek(1) == '&' && (c == 'u' || c == 'U') && (peek(2) == '\'' || peek(2) == '"')) {
      return taken(QuotedText.unicode(sql, start));
    }
    if (isDigit(c) || (c == '.' && isDigit(peek(1)))) {
      return number(start);
    }
    if (isLetter(c)) {
      while (isLetter(peek(0)) || isDigit(peek(0)) || peek(0) == '$') {
        at++;
      }
      String word = sql.substring(start, at).toLowerCase(Locale.ROOT);
      return word.equals("operator")
          ? qualifiedOperator(start)
          : new Token(Kind.WORD, word, start, at);
    }
    if (c == '?' || (c == '$' && isDigit(peek(1)))) {
      at++;
      skipDigits();
      return new Token(Kind.PARAMETER, sql.substring(start + 1, at), start, at);
    }
    return c == '$' ? dollarQuoted(start) : symbol(start);
  }

  /// Reads `OPERATOR(schema.=)` as the plain operator. [#schemaOf] has the rest.
  private Token qualifiedOperator(int start) {
    Matcher rest = QUALIFIED.matcher(sql).region(at, sql.length());
    if (!rest.lookingAt()) {
      return new Token(Kind.WORD, "operator", start, at);
    }
    at = rest.end();
    return new Token(Kind.SYMBOL, rest.group(2).equals("!=") ? "<>" : rest.group(2), start, at);
  }

  /// Returns the schema with which an operator is written, or null.
  @Nullable String schemaOf(Token symbol) {
    if (symbol.kind() != Kind.SYMBOL || !isLetter(sql.charAt(symbol.start()))) {
      return null;
    }
    Matcher rest =
        QUALIFIED.matcher(sql).region(symbol.start() + "operator".length(), symbol.end());
    return rest.matches() && rest.group(1) != null
        ? Identifiers.split(rest.group(1), '.').getFirst()
        : null;
  }

  static boolean isOperator(char c) {
    return "+-*/<>=~!@#%^&|".indexOf(c) >= 0;
  }

  /// Adjacent symbols form one operator, as in PostgreSQL. But built-in prefix operators at the end
  /// stay apart, so that `a%-1` needs no space.
  private Token symbol(int start) {
    Token first = builtInSymbol(start);
    int end = at;
    boolean joins =
        isOperator(sql.charAt(start))
            && !first.is("@?")
            && !(first.is("*") && start > 0 && sql.charAt(start - 1) == '.');
    while (joins
        && isOperator(peek(0))
        && at - start < OPERATOR_LENGTH_MAX
        && !sql.startsWith("--", at)
        && !sql.startsWith("/*", at)) {
      Token next = builtInSymbol(at);
      end = PREFIXES.contains(next.text()) && !(first.is("~") && next.is("@")) ? end : at;
    }
    at = end;
    return end == first.end()
        ? first
        : new Token(Kind.SYMBOL, sql.substring(start, end), start, end);
  }

  private Token builtInSymbol(int start) {
    boolean single = "(),;".indexOf(peek(0)) >= 0 || peek(1) == ' ';
    for (int i = 0; !single && i < LONG_SYMBOLS.length; i++) {
      String symbol = LONG_SYMBOLS[i];
      if (sql.startsWith(symbol, at)) {
        at += symbol.length();
        return new Token(Kind.SYMBOL, symbol.equals("!=") ? "<>" : symbol, start, at);
      }
    }
    at++;
    return new Token(Kind.SYMBOL, sql.substring(start, at), start, at);
  }

  private Token dollarQuoted(int start) {
    int length = 1;
    while (isLetter(peek(length)) || isDigit(peek(length))) {
      length++;
    }
    if (peek(length) != '$' || length > Parser.MAX_NAME_LENGTH) {
      return symbol(start);
    }
    String tag = sql.substring(start, start + length + 1);
    int close = sql.indexOf(tag, start + tag.length());
    at = close < 0 ? sql.length() : close + tag.length();
    return close < 0
        ? new Token(Kind.UNTERMINATED, "string", start, at)
        : new Token(Kind.STRING, sql.substring(start + tag.length(), close), start, at);
  }

  private Token number(int start) {
    at = NumberText.literalEnd(sql, start);
    if (peek(0) == '.' && sql.charAt(at - 1) == '.') {
      at--; // The first bound of `1..9`.
    }
    return new Token(Kind.NUMBER, sql.substring(start, at), start, at);
  }

  private Token quoted(Kind kind, int start, boolean escapes) {
    return taken(QuotedText.read(kind, sql, start, at, escapes));
  }

  private Token taken(Token token) {
    at = token.end();
    return token;
  }

  private boolean skipBlockComment() {
    int depth = 0;
    do {
      int change = sql.startsWith("/*", at) ? 1 : sql.startsWith("*/", at) ? -1 : 0;
      depth += change;
      at += change == 0 ? 1 : 2;
    } while (depth > 0 && at < sql.length());
    return depth == 0;
  }

  private void skipDigits() {
    while (isDigit(peek(0))) {
      at++;
    }
  }

  private char peek(int ahead) {
    return at + ahead < sql.length() ? sql.charAt(at + ahead) : '\0';
  }

  private static boolean isDigit(char c) {
    return c >= '0' && c <= '9';
  }

  private static boolean isLetter(char c) {
    return c == '_' || Character.isLetter(c) || (c > 127 && !Character.isSpaceChar(c));
  }
}
