package dev.varve.kv;

import org.jspecify.annotations.Nullable;

/// The base class of Varve's exceptions. Messages give the cause, location and remedy, and never
/// contain keys or values.
public abstract sealed class VarveException extends RuntimeException
    permits ConflictException,
        CorruptionException,
        DeadlockException,
        DiskFullException,
        FormatException,
        HistoryGoneException,
        LimitException,
        LockTimeoutException,
        SnapshotTooOldException,
        StoreClosedException,
        StoreFailedException,
        StoreIoException,
        StoreLockedException,
        UsageException {
  private static final long serialVersionUID = 1L;

  VarveException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
