package dev.varve.kv;

import dev.varve.base.Bytes;

/// An atomic 64-bit counter stored under one key. Each update is one read-modify-write commit at
/// the store's [Durability].
///
/// A counter is an ordinary [Keyspace] entry whose value is [#encode]d in 8 bytes. A missing entry
/// counts as 0. An update that does not change the number writes nothing.
///
/// Every method throws [UsageException] if the value is not 8 bytes long, and the exceptions of
/// [Keyspace].
///
/// @threads safe
/// @lifetime as long as its keyspace; it needs no closing
public interface Counter {
  /// Encodes a number as 8 signed big-endian bytes.
  static byte[] encode(long number) {
    byte[] value = new byte[Long.BYTES];
    Bytes.putLongBigEndian(value, 0, number);
    return value;
  }

  /// Decodes a counter's value.
  ///
  /// @throws UsageException if it is not 8 bytes long
  static long decode(byte[] value) {
    if (value.length != Long.BYTES) {
      throw new UsageException(
          "a counter has 8 bytes, this value has "
              + value.length
              + "; use a key of its own for the counter");
    }
    return Bytes.getLongBigEndian(value, 0);
  }

  /// Returns the current number.
  long get();

  /// Adds `delta` and returns the new number.
  ///
  /// @throws LimitException if the sum does not fit in 64 bits; nothing was changed
  long increment(long delta);

  /// Adds one and returns the new number.
  ///
  /// @throws LimitException if it does not fit in 64 bits; nothing was changed
  default long increment() {
    return increment(1);
  }

  /// Subtracts `amount`, stopping at 0, and returns the new number. A negative number is unchanged.
  ///
  /// @throws UsageException if `amount` is below 0
  long decrement(long amount);

  /// Multiplies by `factor` and returns the new number, saturating at [Long#MAX_VALUE] and
  /// [Long#MIN_VALUE].
  long multiply(long factor);

  /// Divides by `divisor`, truncating, and returns the new number. [Long#MIN_VALUE] divided by -1
  /// gives [Long#MAX_VALUE].
  ///
  /// @throws UsageException if `divisor` is 0
  long divide(long divisor);

  /// Scales the number to `percent` percent, truncating, and returns the new number.
  ///
  /// @throws UsageException if `percent` is not from 0 to 100
  long percentage(int percent);

  /// Sets the number to `updated` if it equals `expected`, and returns the previous number.
  long compareAndExchange(long expected, long updated);

  /// Sets the number to `updated` if it is `expected`. Returns whether it was.
  default boolean compareAndSet(long expected, long updated) {
    return compareAndExchange(expected, updated) == expected;
  }

  /// Sets the number and returns the previous one.
  long getAndSet(long number);

  /// Sets the number to 0 and returns what it was.
  default long reset() {
    return getAndSet(0);
  }
}
