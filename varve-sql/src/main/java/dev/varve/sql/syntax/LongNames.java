package dev.varve.sql.syntax;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.function.BiFunction;

/// Finds and replaces the names that reach PostgreSQL's limit of 63 bytes.
public final class LongNames {
  private static final int BYTES_MAX = 63;

  /// A cut can drop three more bytes, to end with a whole character.
  private static final int CUT_BYTES_MIN = BYTES_MAX - 3;

  private LongNames() {}

  /// Returns as many characters of a name as fit the limit.
  public static String cut(String name) {
    byte[] bytes = name.getBytes(UTF_8);
    if (bytes.length <= BYTES_MAX) {
      return name;
    }
    int end = BYTES_MAX;
    while ((bytes[end] & 0xC0) == 0x80) {
      end--;
    }
    return new String(bytes, 0, end, UTF_8);
  }

  /// Returns whether a name exceeds the limit, or could be the result of [#cut].
  public static boolean reachesLimit(String name) {
    return 3 * name.length() >= CUT_BYTES_MIN && name.getBytes(UTF_8).length >= CUT_BYTES_MIN;
  }

  /// Cuts all names of a text. Spaces keep the positions of its other tokens.
  static String cutAll(String sql) {
    return replace(sql, (name, _) -> cut(name));
  }

  /// Replaces each name that [#reachesLimit].
  ///
  /// @param change also learns whether the name follows `IF EXISTS` or `IF NOT EXISTS`
  public static String replace(String sql, BiFunction<String, Boolean, String> change) {
    StringBuilder result = new StringBuilder(0);
    int copied = 0;
    boolean conditional = false;
    boolean afterName = false;
    Lexer lexer = new Lexer(sql);
    for (Token token = lexer.next(); token.kind() != Token.Kind.END; token = lexer.next()) {
      boolean isName = token.kind() == Token.Kind.WORD || token.kind() == Token.Kind.QUOTED_NAME;
      // A list of qualified names may follow the condition.
      conditional &= isName ? !afterName : token.is(".") || token.is(",");
      String other =
          isName && reachesLimit(token.text())
              ? change.apply(token.text(), conditional)
              : token.text();
      if (!other.equals(token.text())) {
        String written = Parser.quote(other);
        result
            .append(sql, copied, token.start())
            .append(written)
            .repeat(' ', Math.max(0, token.end() - token.start() - written.length()));
        copied = token.end();
      }
      conditional |= token.is("exists");
      afterName = isName && !token.is("exists");
    }
    return copied == 0 ? sql : result.append(sql, copied, sql.length()).toString();
  }
}
