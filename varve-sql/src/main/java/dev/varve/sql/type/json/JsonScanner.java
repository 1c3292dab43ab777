package dev.varve.sql.type.json;

import dev.varve.sql.type.WorkMeter;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Finds the parts of valid JSON text, and keeps their spelling.
public final class JsonScanner {
  private JsonScanner() {}

  /// Returns the start and end of each element, or of each key and each value, of a container.
  public static int[] children(String text) {
    WorkMeter.spendOn(text);
    int[] bounds = new int[8];
    int count = 0;
    int at = skipSeparators(text, skipSeparators(text, 0) + 1);
    while (text.charAt(at) != ']' && text.charAt(at) != '}') {
      int end = endOfValue(text, at);
      bounds = count < bounds.length ? bounds : Arrays.copyOf(bounds, 2 * count);
      bounds[count++] = at;
      bounds[count++] = end;
      at = skipSeparators(text, end);
    }
    return Arrays.copyOf(bounds, count);
  }

  /// Returns the text of an object's last member with a name, or null.
  public static @Nullable String member(String text, String name) {
    WorkMeter.spendOn(text);
    boolean escapes = text.indexOf('\\') >= 0;
    String found = null;
    for (int at = skipSeparators(text, skipSeparators(text, 0) + 1); text.charAt(at) != '}'; ) {
      int quote = closingQuote(text, at);
      int start = skipSeparators(text, quote + 1);
      int end = endOfValue(text, start);
      if (escapes
          ? JsonText.unquote(text.substring(at, quote + 1)).equals(name)
          : quote - at - 1 == name.length() && text.startsWith(name, at + 1)) {
        found = text.substring(start, end);
        if (!escapes && text.indexOf(name, end) < 0) {
          break;
        }
      }
      at = skipSeparators(text, end);
    }
    return found;
  }

  public static int skipSeparators(String text, int from) {
    int at = from;
    while (isSeparator(text.charAt(at))) {
      at++;
    }
    return at;
  }

  private static boolean isSeparator(char c) {
    return c <= ' ' || c == ',' || c == ':';
  }

  private static int endOfValue(String text, int start) {
    int at = start;
    for (int depth = 0; ; at++) {
      char c = text.charAt(at);
      if (depth == 0 && at > start && (isSeparator(c) || c == ']' || c == '}')) {
        return at;
      }
      if (c == '"') {
        at = closingQuote(text, at);
      }
      depth += c == '[' || c == '{' ? 1 : c == ']' || c == '}' ? -1 : 0;
    }
  }

  private static int closingQuote(String text, int opening) {
    int at = opening + 1;
    while (text.charAt(at) != '"') {
      at += text.charAt(at) == '\\' ? 2 : 1;
    }
    return at;
  }

  /// Returns whether compacting certainly leaves the text as it is.
  public static boolean isCompact(String text) {
    boolean quoted = false;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '\\' ? "u/".indexOf(text.charAt(++i)) >= 0 : c <= ' ' && !quoted) {
        return false;
      }
      quoted ^= c == '"';
    }
    return true;
  }
}
