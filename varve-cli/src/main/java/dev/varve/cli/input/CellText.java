package dev.varve.cli.input;

import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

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

  static CellText of(@Nullable Integer id, @Nullable String format) {
    String text = format == null ? "" : format.toLowerCase(Locale.ROOT);
    String bare = text.replaceAll("\"[^\"]*\"|[\\\\_*].", "");
    if (bare.matches(".*\\[(h+|m+|s+)].*")) {
      return ELAPSED;
    }
    String codes = bare.replaceAll("\\[[^]]*]|general|am/pm", "");
    boolean clock = codes.contains("h") || codes.contains("s");
    if (codes.contains("y") || codes.contains("d") || (codes.contains("m") && !clock)) {
      return DATE;
    }
    if (clock) {
      return TIME;
    }
    // These built-in formats depend on the reader's locale, so the file does not spell them out.
    if (id != null && ((id >= 27 && id <= 36) || (id >= 50 && id <= 58))) {
      return id == 32 || id == 33 ? TIME : DATE;
    }
    return text.matches("00+") ? PADDED : NUMBER;
  }

  /// Returns a number as the shortest decimal that identifies it, or a date in ISO form.
  String text(double value, @Nullable String format, boolean from1904) {
    BigDecimal number = BigDecimal.valueOf(value).stripTrailingZeros();
    String plain = Math.abs(number.scale()) > 40 ? number.toString() : number.toPlainString();
    if (this == PADDED && format != null && value >= 0 && number.scale() <= 0) {
      return "0".repeat(Math.max(0, format.length() - plain.length())) + plain;
    }
    if (this == NUMBER || this == PADDED || value < 0 || value >= DAYS_MAX) {
      return plain;
    }
    long millis = Math.round(value * DAY_MILLIS);
    // Excel counts a 29 February 1900.
    LocalDate origin =
        from1904 ? LocalDate.of(1904, 1, 1) : LocalDate.of(1899, 12, value < 61 ? 31 : 30);
    LocalDateTime moment = origin.atStartOfDay().plus(millis, ChronoUnit.MILLIS);
    String clock = DateTimeFormatter.ISO_LOCAL_TIME.format(moment);
    if (millis < DAY_MILLIS && this != DATE) {
      return clock;
    }
    if (this == ELAPSED) {
      return millis / (DAY_MILLIS / 24) + clock.substring(2);
    }
    return moment.toLocalDate() + (millis % DAY_MILLIS == 0 ? "" : " " + clock);
  }
}
