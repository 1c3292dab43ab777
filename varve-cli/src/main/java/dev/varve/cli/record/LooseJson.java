package dev.varve.cli.record;

import java.util.Locale;

/// Repairs what small devices print as JSON: `nan` and `inf` as C spells them, and a final zero
/// byte.
final class LooseJson {
  private LooseJson() {}

  /// Returns a text without the zero bytes at its end.
  static String unterminated(String text) {
    int end = text.length();
    while (end > 0 && text.charAt(end - 1) == 0) {
      end--;
    }
    return text.substring(0, end);
  }

  /// Spells such numbers as JavaScript does. Within an array, which is stored as `json`, they
  /// become strings.
  static String repair(String text) {
    StringBuilder out = new StringBuilder();
    int arrays = 0;
    for (int at = 0, end; at < text.length(); at = end) {
      char first = text.charAt(at);
      end = at + 1;
      if (first == '"') {
        while (end < text.length() && text.charAt(end) != '"') {
          end += text.charAt(end) == '\\' ? 2 : 1;
        }
        end = Math.min(text.length(), end + 1);
      } else if (first == '-' || first == '+' || Character.isLetter(first)) {
        while (end < text.length() && Character.isLetter(text.charAt(end))) {
          end++;
        }
      }
      arrays += first == '[' ? 1 : first == ']' ? -1 : 0;
      String token = text.substring(at, end);
      String number =
          switch (token.toLowerCase(Locale.ROOT)) {
            case "nan", "-nan", "+nan" -> "NaN";
            case "inf", "+inf", "infinity", "+infinity" -> "Infinity";
            case "-inf", "-infinity" -> "-Infinity";
            default -> null;
          };
      out.append(number == null ? token : arrays > 0 ? '"' + number + '"' : number);
    }
    return out.toString();
  }
}
