package dev.varve.kv;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Options of a transaction.
///
/// @param isolation the isolation level
/// @param readOnly whether it only reads; it then never conflicts and is not tracked
/// @param timeout after this long it is rolled back and can do nothing more (1 ms to 1 day, default
///   1 minute)
/// @param lockTimeout how long it waits for a lock (0 to 1 day, default 1 s)
/// @param bytesMax the memory limit for its write set and, at [Isolation#SERIALIZABLE], its read
///   set (at most 1 GiB, default 64 MiB)
/// @param priority a deadlock aborts the lowest priority, and on a tie the youngest transaction
///   (default 0)
/// @param attempts how often [Store#transact(TransactionOptions, TransactionFunction)] tries before
///   it gives up (1 to 1,000,000, default 100)
/// @param durability its durability, or null (the default) for the store's
public record TransactionOptions(
    Isolation isolation,
    boolean readOnly,
    Duration timeout,
    Duration lockTimeout,
    ByteSize bytesMax,
    int priority,
    int attempts,
    @Nullable Durability durability) {
  private static final Duration TIME_MAX = Duration.ofDays(1);

  /** What a batch can hold, less what each mutation takes besides key and value. */
  private static final ByteSize BYTES_MAX = ByteSize.ofGibibytes(1);

  public TransactionOptions {
    if (timeout.compareTo(Duration.ofMillis(1)) < 0 || timeout.compareTo(TIME_MAX) > 0) {
      throw new UsageException("a transaction's timeout must be 1ms to 1 day, not " + timeout);
    }
    if (lockTimeout.isNegative() || lockTimeout.compareTo(TIME_MAX) > 0) {
      throw new UsageException(
          "a transaction's lock timeout must be 0 to 1 day, not " + lockTimeout);
    }
    if (bytesMax.compareTo(BYTES_MAX) > 0) {
      throw new UsageException(
          "a transaction can use at most " + BYTES_MAX + " of memory, not " + bytesMax);
    }
    if (attempts < 1 || attempts > 1_000_000) {
      throw new UsageException("a transaction's attempts must be 1 to 1,000,000, not " + attempts);
    }
  }

  /// Returns the default options for an isolation level.
  public static TransactionOptions of(Isolation isolation) {
    return new TransactionOptions(
        isolation,
        false,
        Duration.ofMinutes(1),
        Duration.ofSeconds(1),
        ByteSize.ofMebibytes(64),
        0,
        100,
        null);
  }

  /// Returns a copy with the given [#readOnly].
  public TransactionOptions withReadOnly(boolean readOnly) {
    return new TransactionOptions(
        isolation, readOnly, timeout, lockTimeout, bytesMax, priority, attempts, durability);
  }

  /// Returns a copy with the given [#timeout].
  public TransactionOptions withTimeout(Duration timeout) {
    return new TransactionOptions(
        isolation, readOnly, timeout, lockTimeout, bytesMax, priority, attempts, durability);
  }

  /// Returns a copy with the given [#lockTimeout].
  public TransactionOptions withLockTimeout(Duration lockTimeout) {
    return new TransactionOptions(
        isolation, readOnly, timeout, lockTimeout, bytesMax, priority, attempts, durability);
  }

  /// Returns a copy with the given [#bytesMax].
  public TransactionOptions withBytesMax(ByteSize bytesMax) {
    return new TransactionOptions(
        isolation, readOnly, timeout, lockTimeout, bytesMax, priority, attempts, durability);
  }

  /// Returns a copy with the given [#priority].
  public TransactionOptions withPriority(int priority) {
    return new TransactionOptions(
        isolation, readOnly, timeout, lockTimeout, bytesMax, priority, attempts, durability);
  }

  /// Returns a copy with the given [#attempts].
  public TransactionOptions withAttempts(int attempts) {
    return new TransactionOptions(
        isolation, readOnly, timeout, lockTimeout, bytesMax, priority, attempts, durability);
  }

  /// Returns a copy with the given [#durability].
  public TransactionOptions withDurability(Durability durability) {
    return new TransactionOptions(
        isolation, readOnly, timeout, lockTimeout, bytesMax, priority, attempts, durability);
  }
}
