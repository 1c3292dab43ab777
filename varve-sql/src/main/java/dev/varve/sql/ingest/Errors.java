package dev.varve.sql.ingest;

import dev.varve.sql.type.SqlException;
import java.util.Set;

/// Classifies the errors of a write by SQLSTATE.
final class Errors {
  /// Conflicts, and the effects of another session's schema change.
  private static final Set<String> RACES =
      Set.of("40001", "40P01", "42701", "42703", "42P01", "42P07");

  /// The classes that describe the session, the store or the cluster.
  private static final Set<String> CIRCUMSTANCES =
      Set.of("08", "25", "28", "3D", "3F", "40", "53", "55", "57", "58", "72", "XX");

  private Errors() {}

  static boolean isRace(SqlException error) {
    return RACES.contains(error.code());
  }

  /// Returns whether the reading or its table caused the error, so that a retry would fail too.
  static boolean isAboutData(SqlException error) {
    return !isRace(error)
        && !error.code().equals("42501")
        && !CIRCUMSTANCES.contains(error.code().substring(0, 2));
  }
}
