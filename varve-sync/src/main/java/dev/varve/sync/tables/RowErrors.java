package dev.varve.sync.tables;

import dev.varve.sql.type.SqlException;
import java.util.Set;

/// Tells the errors for which a row is set aside from those that fail its whole batch.
public final class RowErrors {
  /// The classes of errors that say nothing about a row: those of the connection, the transaction,
  /// the definitions, rights, resources and the server.
  private static final Set<String> NOT_OF_ROWS =
      Set.of("08", "0A", "25", "28", "3D", "3F", "40", "42", "53", "55", "57", "58", "72", "XX");

  private RowErrors() {}

  /// Returns whether single rows can be the cause of an error.
  public static boolean isOfRows(SqlException error) {
    return !NOT_OF_ROWS.contains(error.code().substring(0, 2));
  }
}
