package dev.varve.sql.load;

import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.math.BigDecimal;

/// Detects digits that a floating-point column does not keep.
public final class Rounding {
  private Rounding() {}

  /// Returns whether `stored` neither equals the number in `text` nor prints as that number.
  public static boolean losesDigits(String text, double stored, SqlType type) {
    int safeDigits = type.kind() == SqlType.Kind.REAL ? 6 : 15;
    if (!Double.isFinite(stored) || (text.length() <= safeDigits && stored != 0)) {
      return false;
    }
    try {
      BigDecimal exact = new BigDecimal(text);
      return exact.compareTo(new BigDecimal(Values.toText(stored, type))) != 0
          && exact.compareTo(new BigDecimal(stored)) != 0;
    } catch (NumberFormatException _) {
      return false;
    }
  }
}
