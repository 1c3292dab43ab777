package dev.varve.cli.sql;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.time.Instant;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The values of one column that a notation can read, and the evidence that it is the right one.
final class Reading {

  private static final Pattern IP_ADDRESS =
      Pattern.compile("(?:(?:25[0-5]|2[0-4]\\d|[01]?\\d\\d?)(?:\\.|$)){4}");

  final Notation notation;
  SqlType type = SqlType.NULL;
  long matches;

  /// The first value whose text differs from the usual form, and how it was read.
  @Nullable String rewritten;

  /// The first number with commas or points between groups of digits.
  @Nullable String grouped;

  /// The first number with spaces between groups of digits.
  @Nullable String spaced;

  /// Whether a date has a year of two digits.
  boolean hasShortYear;

  final TwoDigitYears years = new TwoDigitYears();

  /// Whether some value is in no other notation.
  boolean isNeeded;

  /// Whether the first date has points between its parts.
  boolean isDotted;

  private boolean hasShortHour;
  private boolean hasFullClock;
  private boolean onlyAddresses = true;
  private boolean hasQuantity;
  private boolean hasSmallOrRound;
  private boolean hasOffset;
  private boolean lacksOffset;

  Reading(Notation notation) {
    this.notation = notation;
  }

  /// Returns whether a date's year makes it more likely a part number, such as `5000-1-12`.
  static boolean isUnlikelyDate(String text, Object date) {
    if (IsoTimes.startsWithDate(text)) {
      return false;
    }
    int year = TwoDigitYears.yearOf(date);
    return (year < 1500 || year > 2200) && year != 1 && year != 9999;
  }

  /// Counts a value. `text` is null if the input's syntax, not the notation, gave it its type.
  void add(@Nullable String text, Object value, long line) {
    matches++;
    SqlType own = Values.typeOf(value);
    type = own.equals(type) ? type : requireNonNull(SqlType.common(type, own));
    hasOffset |= value instanceof Instant;
    lacksOffset |= !(value instanceof Instant);
    if (text == null) {
      return;
    }
    if (notation.isNumber() && isUsualForm(text)) {
      hasSmallOrRound |= text.length() <= 3;
      hasQuantity = hasQuantity || text.charAt(0) == '-' || text.indexOf('.') >= 0;
    } else if (!notation.isDate() || !IsoTimes.startsWithDate(text)) {
      noteForm(text, value, line);
    }
  }

  private void noteForm(String text, Object value, long line) {
    if (notation.isNumber()) {
      noteGroups(Notation.toAscii(text));
    }
    hasShortYear = hasShortYear || (notation.isDate() && Notation.hasShortYear(text));
    if (notation.lacksCentury(text)) {
      years.add(text, value, line);
    }
    isDotted |=
        matches == 1 && notation.isDate() && text.indexOf('.') > 0 && text.indexOf('.') <= 2;
    if (notation == Notation.TIME) {
      hasShortHour |= text.charAt(1) == ':';
      hasFullClock |= text.length() > "00:00".length();
    }
    if (rewritten == null && !isUsualForm(text)) {
      rewritten = Values.describe(text) + " as " + Values.describe(value);
    }
  }

  private boolean isUsualForm(String text) {
    if (notation.isDate()) {
      return IsoTimes.startsWithDate(text);
    }
    if (notation == Notation.TIME) {
      return text.charAt(2) == ':' && Character.isDigit(text.charAt(text.length() - 1));
    }
    for (int i = 0; notation.isNumber() && i < text.length(); i++) {
      char c = text.charAt(i);
      if ((c < '0' || c > '9')
          && c != '-'
          && (c != '.' || notation != Notation.POINT)
          && !Character.isDigit(c)) {
        return false;
      }
    }
    return true;
  }

  private void noteGroups(String text) {
    boolean point = notation == Notation.POINT;
    spaced = spaced == null && text.indexOf(' ') > 0 ? text : spaced;
    hasSmallOrRound = hasSmallOrRound || text.length() <= 3 || text.endsWith(" 000");
    hasQuantity |=
        text.contains(point ? "." : ",")
            || text.contains(point ? ",0" : ".0")
            || text.startsWith("-");
    if (text.contains(point ? "," : ".")) {
      grouped = grouped == null ? text : grouped;
      onlyAddresses = onlyAddresses && IP_ADDRESS.matcher(text).matches();
    }
  }

  /// Returns whether the groups of digits may be a list, an address or an identifier. A fraction, a
  /// sign or a group that starts with 0 shows that they are thousands.
  ///
  /// @param confirmed whether the user or another column has established the notation
  boolean mayBeList(boolean confirmed) {
    return grouped != null && (onlyAddresses || !(confirmed || hasQuantity));
  }

  /// Returns whether values such as `555 123 456` may be telephone numbers or the like.
  boolean mayBeCode() {
    return spaced != null && !hasQuantity && !hasSmallOrRound;
  }

  /// Returns whether values such as `3:45` may be minutes and seconds, scores or ratios.
  boolean mayBeDuration() {
    return hasShortHour && !hasFullClock;
  }

  boolean looksLikeAddresses() {
    return grouped != null && onlyAddresses;
  }

  boolean mixesOffsets() {
    return hasOffset && lacksOffset;
  }
}
