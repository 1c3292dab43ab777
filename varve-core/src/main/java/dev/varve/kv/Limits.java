package dev.varve.kv;

/// Size limits.
public final class Limits {
  /// The maximum key length in bytes.
  public static final int KEY_BYTES_MAX = 64 << 10;

  /// The maximum value length in bytes.
  public static final int VALUE_BYTES_MAX = 1 << 30;

  /// The maximum size of a write batch: keys, values and a few bytes per entry.
  public static final int BATCH_BYTES_MAX = (1 << 30) + (1 << 20);

  /// The maximum length of a keyspace name in UTF-8 bytes.
  public static final int NAME_BYTES_MAX = 255;

  private Limits() {}

  /// Checks a key.
  ///
  /// @throws LimitException if it is empty or too long
  public static void checkKey(byte[] key) {
    checkKeyLength(key.length);
  }

  public static void checkKeyLength(int length) {
    if ((length - 1) >>> 16 != 0) {
      throw new LimitException(
          "a key must have 1 to " + KEY_BYTES_MAX + " bytes, this one has " + length);
    }
  }

  /// Checks a value.
  ///
  /// @throws LimitException if it is too long
  public static void checkValue(byte[] value) {
    checkValueLength(value.length);
  }

  public static void checkValueLength(int length) {
    if (length > VALUE_BYTES_MAX) {
      throw new LimitException(
          "a value can have at most " + VALUE_BYTES_MAX + " bytes, this one has " + length);
    }
  }
}
