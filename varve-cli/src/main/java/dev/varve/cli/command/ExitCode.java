package dev.varve.cli.command;

import dev.varve.kv.ConflictException;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.DeadlockException;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.FormatException;
import dev.varve.kv.HistoryGoneException;
import dev.varve.kv.LimitException;
import dev.varve.kv.LockTimeoutException;
import dev.varve.kv.SnapshotTooOldException;
import dev.varve.kv.StoreClosedException;
import dev.varve.kv.StoreFailedException;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.StoreLockedException;
import dev.varve.kv.UsageException;
import dev.varve.kv.VarveException;
import dev.varve.sql.type.SqlState;

/// What a command answers to the one who started it.
public final class ExitCode {
  /// Done.
  public static final int DONE = 0;

  /// What was asked for is not there, or not all of it is as it should be: an absent key, rows that
  /// were rejected, entries that could not be salvaged.
  public static final int DIFFERS = 1;

  /// The command cannot be served as given.
  public static final int USAGE = 2;

  /// The store is damaged, no store, of another format, or failed.
  public static final int FAILED = 3;

  /// The store is open elsewhere.
  public static final int LOCKED = 4;

  /// The launcher is to bring the module that reads other products' stores, and to start the
  /// command again. Nobody else sees it.
  public static final int BRING = 75;

  /// Somebody asked for an end meanwhile (as shells say it of Ctrl-C).
  public static final int INTERRUPTED = 130;

  private ExitCode() {}

  public static int of(VarveException failure) {
    return switch (failure) {
      case UsageException _, LimitException _ -> USAGE;
      case StoreLockedException _ -> LOCKED;
      case ConflictException _,
          CorruptionException _,
          DeadlockException _,
          DiskFullException _,
          FormatException _,
          HistoryGoneException _,
          LockTimeoutException _,
          SnapshotTooOldException _,
          StoreClosedException _,
          StoreFailedException _,
          StoreIoException _ ->
          FAILED;
    };
  }

  /// Returns the code for a failed SQL statement.
  public static int of(SqlState state) {
    return switch (state) {
      case DISK_FULL,
          IO_ERROR,
          DATA_CORRUPTED,
          INTERNAL_ERROR,
          ADMIN_SHUTDOWN,
          STATEMENT_COMPLETION_UNKNOWN ->
          FAILED;
      default -> USAGE;
    };
  }
}
