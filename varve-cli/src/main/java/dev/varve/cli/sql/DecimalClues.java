package dev.varve.cli.sql;

import dev.varve.sql.type.SqlType;
import org.jspecify.annotations.Nullable;

/// Decides what `1.250` or `1,250` means in a column in which no other value shows it.
final class DecimalClues {
  /// What the other columns of a file show.
  ///
  /// @param points whether one certainly has decimal points
  /// @param commas whether one certainly has decimal commas
  /// @param dottedDates whether one has dates such as `31.01.2026`, as countries with decimal
  ///   commas write them
  record Habits(boolean points, boolean commas, boolean dottedDates) {}

  private boolean hasPoint;
  private boolean hasComma;
  private boolean endsInZero;
  private boolean hasSmallInteger;
  private boolean hasUngroupedInteger;

  /// Takes a number that both notations read, but differently.
  void addAmbiguous(String text) {
    boolean isPoint = Notation.toAscii(text).contains(".");
    hasPoint |= isPoint;
    hasComma |= !isPoint;
    endsInZero |= text.endsWith("0");
  }

  /// Takes a number that both notations read alike.
  void addPlain(long integer) {
    boolean isSmall = integer > -1000 && integer < 1000;
    hasSmallInteger |= isSmall && integer != 0;
    hasUngroupedInteger |= !isSmall;
  }

  /// Returns the notation, or null if the user must choose.
  ///
  /// @param declared the column's type if the table exists
  @Nullable Notation decide(CsvDialect csv, Habits habits, @Nullable SqlType declared) {
    boolean onlyPoints = habits.points() && !habits.commas();
    boolean onlyCommas = habits.commas() && !habits.points();
    // A program writes 1.250 and 800.000, or 1.25 and 800, but 1.250 and 800 only as thousands.
    boolean isMixed = hasSmallInteger && !hasUngroupedInteger;
    boolean isInteger = declared != null && declared.isInteger();
    if (hasComma) {
      if (!hasPoint && onlyPoints && csv.isCommaSeparated() && csv.hasDelimiter()) {
        return Notation.POINT;
      }
      return !hasPoint && onlyCommas && !isInteger && !(isMixed && endsInZero)
          ? Notation.COMMA
          : null;
    }
    if (habits.commas()) {
      return onlyCommas && isMixed ? Notation.COMMA : null;
    }
    if (isInteger) {
      return onlyPoints && !isMixed ? Notation.POINT : null;
    }
    // This is also how `sql --csv` writes a column of the type numeric.
    if (declared != null && csv.isCommaSeparated()) {
      return Notation.POINT;
    }
    boolean isUsual = csv.isCommaSeparated() && csv.hasDelimiter();
    boolean mayBeThousands =
        csv.delimiter() == ';' || (!isUsual && (isMixed || habits.dottedDates()));
    return (isMixed && endsInZero) || (mayBeThousands && !onlyPoints) ? null : Notation.POINT;
  }
}
