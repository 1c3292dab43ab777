package dev.varve.cli.workbook;

import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;

/// The meaning of a number in a workbook. Only its cell's format marks it as a date.
enum CellText {
  NUMBER,
  /// A number with leading zeros, such as a postal code.
  PADDED,
  DATE,
  TIME,
  ELAPSED;

  private static final long DAY_MILLIS = 86_400_000;

  /// The serial number of 31 December 9999, plus one.
  private static final double DAYS_MAX = 2_958_466;

  /// Returns the meaning of a format that the file does not spell out.
  static CellText builtIn(int id) {
    return switch (id) {
      case 14, 15, 16, 17, 22, 27, 28, 29, 30, 31, 34, 35, 36 -> DATE;
      case 50, 51, 52, 53, 54, 55, 56, 57, 58, 71, 72, 73, 74, 77, 81 -> DATE;
      case 18, 19, 20, 21, 32, 33, 45, 47, 75, 76, 78, 80 -> TIME;
      case 46, 79 -> ELAPSED;
      default -> NUMBER;
    };
  }

  static CellText of(String format) {
    String text = format.toLowerCase(Locale.ROOT);
    String bare = text.replaceAll("\"[^\"]*\"|[\\\\_*].", "");
    if (bare.matches(".*\\[(h+|m+|s+)].*")) {
      return ELAPSED;
    }
    String codes = bare.replaceAll("\\[[^]]*]|general|am/pm", "");
    // Beside a number's digits, letters are a unit that the writer did not quote.
    codes = codes.replaceAll("(^|;)[^;]*?(#|0\\.0|(?<![^;])0)[^;]*", ";");
    boolean clock = codes.contains("h") || codes.contains("s");
    if (codes.contains("y") || codes.contains("d") || (codes.contains("m") && !clock)) {
      return DATE;
    }
    if (clock) {
      return TIME;
    }
    return text.matches("00+") ? PADDED : NUMBER;
  }

  /// Returns a number as the shortest decimal that identifies it, or a date in ISO form.
  String text(BigDecimal exact, String format, boolean from1904) {
    double value = exact.doubleValue();
    BigDecimal number = exact.stripTrailingZeros();
    String plain = Math.abs(number.scale()) > 40 ? number.toString() : number.toPlainString();
    if (this == PADDED && value >= 0 && number.scale() <= 0) {
      return "0".repeat(Math.max(0, format.length() - plain.length())) + plain;
    }
    if (this == NUMBER || this == PADDED || value < 0 || value >= DAYS_MAX) {
      return plain;
    }
    long millis = Math.round(value * DAY_MILLIS);
    // Excel counts a 29 February 1900.
    LocalDate origin =
        from1904
            ? LocalDate.of(1904, 1, 1)
            : LocalDate.of(1899, 12, millis < 61 * DAY_MILLIS ? 31 : 30);
    LocalDateTime moment = origin.atStartOfDay().plus(millis, ChronoUnit.MILLIS);
    String clock = DateTimeFormatter.ISO_LOCAL_TIME.format(moment);
    if (millis < DAY_MILLIS && this != DATE) {
      return clock;
    }
    if (this == ELAPSED) {
      return millis / (DAY_MILLIS / 24) + clock.substring(2);
    }
    boolean leapDay = !from1904 && millis / DAY_MILLIS == 60;
    return (leapDay ? "1900-02-29" : moment.toLocalDate().toString())
        + (millis % DAY_MILLIS == 0 ? "" : " " + clock);
  }
}
