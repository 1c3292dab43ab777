package dev.varve.sql.monitor;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The server that runs a store's tables.
///
/// @threads safe
public interface Supervisor {
  /// The rounds of archiving since the start.
  record Archiving(
      long succeeded, @Nullable Instant lastSuccess, long failed, @Nullable Instant lastFailure) {
    /// There were none.
    public static final Archiving NONE = new Archiving(0, null, 0, null);
  }

  /// Returns the server's log.
  IncidentLog incidents();

  /// Returns the SQL settings in the server's configuration.
  Map<String, String> defaults();

  /// Returns whether a name in `ALTER SYSTEM` is that of a server's setting, and throws if it
  /// cannot have the value. Null stands for a reset.
  boolean owns(String name, @Nullable String value);

  /// Reloads the configuration and the values of `ALTER SYSTEM`, or throws and changes nothing.
  void reload();

  /// Returns the running backups and verifications.
  List<Task> tasks();

  /// Returns the counts of archiving.
  Archiving archiving();
}
