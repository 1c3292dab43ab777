package dev.varve.sql.monitor;

import dev.varve.kv.VarveException;
import dev.varve.sql.type.SqlException;
import java.util.Locale;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// A kind of event that is counted and logged.
public enum Incident {
  DEADLOCK,
  LOCK_WAIT,
  LOCK_TIMEOUT,
  STATEMENT_TIMEOUT,
  SLOW_STATEMENT,
  /// One that `log_statement` selects.
  STATEMENT,
  TEMP_FILE,
  TEMP_FILE_LIMIT,
  OUT_OF_MEMORY,
  DISK_FULL,
  IO_ERROR,
  INTERNAL_ERROR,
  WRITE_STALL,
  CONNECTION_REFUSED,
  CLIENT_LOST,
  RELOAD_FAILED;

  /// Returns the name in logs and metrics.
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Returns the incident that a statement's error amounts to, or null if it concerns only its
  /// client. Those of locks are reported where the holders are known.
  public static @Nullable Incident of(SqlException error) {
    boolean timedOut = error.getCause() instanceof TimeoutException;
    return switch (error.state()) {
      case QUERY_CANCELED -> timedOut ? STATEMENT_TIMEOUT : null;
      case CONFIGURATION_LIMIT_EXCEEDED -> TEMP_FILE_LIMIT;
      case OUT_OF_MEMORY -> OUT_OF_MEMORY;
      case DISK_FULL -> DISK_FULL;
      case IO_ERROR, DATA_CORRUPTED -> error.getCause() instanceof VarveException ? IO_ERROR : null;
      case INTERNAL_ERROR -> INTERNAL_ERROR;
      default -> null;
    };
  }
}
