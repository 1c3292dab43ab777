package dev.varve.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/// Turns replies into short lines of ASCII that still depend on every byte.
final class Replies {
  static final String ERROR = "error ";
  private static final int VALUE_LENGTH_MAX = 100;
  private static final int LINE_LENGTH_MAX = 900;
  private static final int LINES_MAX = 60;

  private Replies() {}

  static String text(String value) {
    return value == null ? "NULL" : text(value.getBytes(UTF_8));
  }

  static String text(byte[] value) {
    StringBuilder text = new StringBuilder();
    for (byte each : value) {
      if (each < ' ' || each > '~' || each == '|' || each == '%') {
        text.append('%').append(HexFormat.of().toHexDigits(each));
      } else {
        text.append((char) each);
      }
    }
    String whole = text.toString();
    return whole.isEmpty() || whole.equals("NULL") || !whole.equals(whole.strip())
        ? "'" + shorten(whole, VALUE_LENGTH_MAX) + "'"
        : shorten(whole, VALUE_LENGTH_MAX);
  }

  /// Returns a short reply whole, and of a long one the first line and a digest of all.
  static List<String> shorten(List<String> reply) {
    List<String> lines = new ArrayList<>();
    for (String line : reply.size() > LINES_MAX ? reply.subList(0, 1) : reply) {
      lines.add(shorten(line, LINE_LENGTH_MAX));
    }
    if (reply.size() > LINES_MAX) {
      lines.add("... " + reply.size() + " lines, " + digest(String.join("\n", reply)));
    }
    return lines;
  }

  private static String shorten(String text, int limit) {
    return text.length() <= limit
        ? text
        : text.substring(0, 50) + "... " + text.length() + " characters, " + digest(text);
  }

  private static String digest(String text) {
    try {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8));
      return "sha256 " + HexFormat.of().formatHex(hash, 0, 8);
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }
}
