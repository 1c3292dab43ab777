package dev.varve.sql.session;

import dev.varve.kv.CorruptionException;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.LimitException;
import dev.varve.kv.SnapshotTooOldException;
import dev.varve.kv.StoreClosedException;
import dev.varve.kv.UsageException;
import dev.varve.kv.VarveException;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.UncheckedIOException;

/// Gives every failure a SQLSTATE.
public final class Failures {
  private Failures() {}

  /// Converts an exception of the store or the JVM.
  public static SqlException translate(Throwable failure) {
    return switch (failure) {
      case SqlException e -> e;
      case VarveException e -> new SqlException(state(e), String.valueOf(e.getMessage()), e);
      case StackOverflowError _ ->
          new SqlException(
              SqlState.STATEMENT_TOO_COMPLEX,
              "the statement is too complex for this thread's stack");
      case OutOfMemoryError _ ->
          new SqlException(
              SqlState.OUT_OF_MEMORY,
              "the Java heap is too small for this statement; use smaller statements or values, or"
                  + " raise the heap size",
              failure);
      case UncheckedIOException e ->
          new SqlException(SqlState.IO_ERROR, String.valueOf(e.getMessage()), e);
      default -> new SqlException(SqlState.INTERNAL_ERROR, "internal error: " + failure, failure);
    };
  }

  private static SqlState state(VarveException failure) {
    return switch (failure) {
      case DiskFullException _ -> SqlState.DISK_FULL;
      case CorruptionException _ -> SqlState.DATA_CORRUPTED;
      case LimitException _ -> SqlState.PROGRAM_LIMIT_EXCEEDED;
      case StoreClosedException _ -> SqlState.CONNECTION_DOES_NOT_EXIST;
      case SnapshotTooOldException _ -> SqlState.SNAPSHOT_TOO_OLD;
      case UsageException _ -> SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE;
      default -> SqlState.IO_ERROR;
    };
  }
}
