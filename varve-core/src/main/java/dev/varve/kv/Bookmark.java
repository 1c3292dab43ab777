package dev.varve.kv;

import java.util.HexFormat;

/// Identifies a commit among all copies of a store. A sequence number alone does not, because a
/// restored store gives the same numbers to other commits.
///
/// @param epoch the id of the [History.Epoch] that made the commit
public record Bookmark(long sequence, long epoch) {
  public Bookmark {
    if (sequence < 0) {
      throw new UsageException("a bookmark needs commit 0 or a later one, not " + sequence);
    }
  }

  /// Parses the result of [#toString].
  ///
  /// @throws UsageException if the text is not a bookmark
  public static Bookmark parse(String text) {
    if (!text.matches("\\d{1,18}@[0-9a-f]{16}")) {
      throw new UsageException(
          "expected a bookmark such as 42@00c0ffee00c0ffee, found '" + text + "'");
    }
    int at = text.indexOf('@');
    return new Bookmark(
        Long.parseLong(text, 0, at, 10),
        HexFormat.fromHexDigitsToLong(text, at + 1, text.length()));
  }

  @Override
  public String toString() {
    return sequence + "@" + HexFormat.of().toHexDigits(epoch);
  }
}
