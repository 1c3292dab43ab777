package dev.varve.server.http;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The reply to a request of the SQL editor. Offsets count UTF-16 units from the script's start.
///
/// @param statements the last of those that ran without an error
/// @param ran how many did
/// @param columns those of the last statement with a result set, or null if there is none
/// @param rows each value is text, null or [Omitted]
/// @param more whether the session has further rows
/// @param cut whether further rows were dropped because another statement followed
/// @param transaction whether a transaction is open
/// @param zone the session's time zone
record SqlPage(
    List<Done> statements,
    int ran,
    @Nullable List<Column> columns,
    List<List<@Nullable Object>> rows,
    boolean more,
    boolean cut,
    List<String> notices,
    @Nullable Failure error,
    boolean transaction,
    String database,
    String zone,
    double millis) {

  /// A statement that succeeded, and the number of rows that it changed.
  record Done(String tag, long changed, int start, int end, double millis) {}

  /// A result column. `table` is the OID of the table that it comes from, or 0.
  record Column(String name, String type, String kind, long table) {}

  /// Stands for a value that is too large to send.
  record Omitted(long omitted) {}

  /// An error. `position` is -1 if it is unknown, and `start` is that of the failed statement.
  record Failure(
      String state,
      String message,
      @Nullable String detail,
      @Nullable String hint,
      int position,
      int start) {}
}
