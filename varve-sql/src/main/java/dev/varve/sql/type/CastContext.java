package dev.varve.sql.type;

import java.util.Locale;

/// Where a cast applies. Each also applies where the later ones do.
public enum CastContext {
  /// To operands and arguments.
  IMPLICIT,
  /// To the values of a column.
  ASSIGNMENT,
  /// Where a statement asks for it.
  EXPLICIT;

  /// Returns the context for its letter in `pg_cast`.
  public static CastContext of(char code) {
    return values()["iae".indexOf(code)];
  }

  /// Returns the letter in `pg_cast`.
  public String code() {
    return name().substring(0, 1).toLowerCase(Locale.ROOT);
  }

  /// Returns whether a cast that was declared for this context applies in another.
  public boolean appliesIn(CastContext use) {
    return compareTo(use) <= 0;
  }
}
