package dev.varve.sql.plan.optimize;

/// Finds text with which every match of a regular expression starts.
final class RegexPrefix {
  private static final String SPECIAL = "\\.^$*+?()[]{}|";

  private RegexPrefix() {}

  /// Returns that text, which may be empty or shorter than possible.
  static String of(String pattern) {
    if (!pattern.startsWith("^") || pattern.contains("|")) {
      return "";
    }
    StringBuilder prefix = new StringBuilder();
    for (int at = 1; at < pattern.length(); at++) {
      char next = pattern.charAt(at);
      if (next == '\\'
          && at + 1 < pattern.length()
          && (SPECIAL + "/-").indexOf(pattern.charAt(at + 1)) >= 0) {
        prefix.append(pattern.charAt(++at));
      } else if (SPECIAL.indexOf(next) < 0 && !Character.isSurrogate(next)) {
        prefix.append(next);
      } else {
        // A quantifier can make the last character optional, also after a comment in parentheses.
        return prefix.substring(
            0, Math.max(0, prefix.length() - ("*?{(".indexOf(next) < 0 ? 0 : 1)));
      }
    }
    return prefix.toString();
  }
}
