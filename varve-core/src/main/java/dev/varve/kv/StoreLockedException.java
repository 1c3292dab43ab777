package dev.varve.kv;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// The store is open already, in this process or in another; or a directory of backups is being
/// changed.
public final class StoreLockedException extends VarveException {
  private static final long serialVersionUID = 1L;

  private final long holder;
  private final @Nullable Instant since;

  /// @param holder the process that has the store open, or -1 when unknown
  /// @param since the time the lock was taken, or null when unknown
  public StoreLockedException(
      Path directory, long holder, @Nullable Instant since, Throwable cause) {
    this(
        holder,
        since,
        "the store in "
            + directory
            + " is open already, "
            + by(holder, since)
            + ". A store has one writer or only readers: close it there, or share that Store"
            + " object",
        cause);
  }

  private StoreLockedException(
      long holder, @Nullable Instant since, String message, Throwable cause) {
    super(message, cause);
    this.holder = holder;
    this.since = since;
  }

  private static String by(long holder, @Nullable Instant since) {
    return holder < 0
        ? "by an unknown process"
        : (holder == ProcessHandle.current().pid()
                ? "by this process (" + holder + ")"
                : "by process " + holder)
            + (since == null ? "" : " since " + since);
  }

  /// Creates the exception for a backup directory, which one process at a time may modify.
  ///
  /// @param holder the process that changes it, or -1 when unknown
  /// @param since the time the lock was taken, or null when unknown
  public static StoreLockedException ofBackups(
      Path directory, long holder, @Nullable Instant since, Throwable cause) {
    return new StoreLockedException(
        holder,
        since,
        "the backups in "
            + directory
            + " are being changed, "
            + by(holder, since)
            + ". Try again when that is done",
        cause);
  }

  /// The process that has the store open, where known.
  public OptionalLong holder() {
    return holder < 0 ? OptionalLong.empty() : OptionalLong.of(holder);
  }

  /// Returns the time the lock was taken, if known.
  public Optional<Instant> since() {
    return Optional.ofNullable(since);
  }
}
