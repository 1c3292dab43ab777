package dev.varve.sql.type;

import org.jspecify.annotations.Nullable;

/// Converts positions in a log (LSNs) from and to the text of `pg_lsn`.
public final class Lsn {
  private Lsn() {}

  /// Returns the text. The lower half is padded if there is an upper one, because `pg_lsn` compares
  /// as text.
  public static String text(long position) {
    long upper = position >>> Integer.SIZE;
    return upper == 0 ? "0/%X".formatted(position) : "%X/%08X".formatted(upper, (int) position);
  }

  /// Returns null for 0, which stands for no position.
  public static @Nullable String textOrNull(long position) {
    return position == 0 ? null : text(position);
  }

  /// Reads a position, or throws. One beyond the range of `long` becomes the greatest.
  public static long parse(String text) {
    String[] halves =
        ((String) Casts.parse(text, OpaqueType.LSN, TypeContext.DEFAULT)).split("/", -1);
    long position = Long.parseLong(halves[0], 16) << Integer.SIZE | Long.parseLong(halves[1], 16);
    return position < 0 ? Long.MAX_VALUE : position;
  }
}
