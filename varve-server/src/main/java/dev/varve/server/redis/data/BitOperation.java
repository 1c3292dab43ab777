package dev.varve.server.redis.data;

/// A step of `BITOP`. Each has its own loop, which the JIT compiler vectorizes.
enum BitOperation {
  AND,
  OR,
  XOR,
  SOURCE_ONLY,
  RESULT_ONLY;

  /// Combines `source` into the start of `result`.
  void apply(byte[] source, byte[] result) {
    switch (this) {
      case AND -> {
        for (int i = 0; i < source.length; i++) {
          result[i] &= source[i];
        }
      }
      case OR -> {
        for (int i = 0; i < source.length; i++) {
          result[i] |= source[i];
        }
      }
      case XOR -> {
        for (int i = 0; i < source.length; i++) {
          result[i] ^= source[i];
        }
      }
      case SOURCE_ONLY -> {
        for (int i = 0; i < source.length; i++) {
          result[i] = (byte) (source[i] & ~result[i]);
        }
      }
      case RESULT_ONLY -> {
        for (int i = 0; i < source.length; i++) {
          result[i] &= (byte) ~source[i];
        }
      }
    }
  }
}
