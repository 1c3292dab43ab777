package dev.varve.server.datatype;

/// Maps keys to Redis Cluster hash slots.
public final class Slots {
  public static final int COUNT = 16_384;

  private static final char[] CRC16 = new char[256];

  static {
    for (int i = 0; i < CRC16.length; i++) {
      int crc = i << 8;
      for (int bit = 0; bit < 8; bit++) {
        crc = (crc & 0x8000) == 0 ? crc << 1 : (crc << 1) ^ 0x1021;
      }
      CRC16[i] = (char) crc;
    }
  }

  private Slots() {}

  /// Returns the slot of a key. If the key has a non-empty `{tag}`, only the tag is hashed.
  public static int of(byte[] key) {
    int open = indexOf(key, '{', 0);
    int close = indexOf(key, '}', open + 1);
    boolean tagged = close < key.length && close > open + 1;
    int end = tagged ? close : key.length;
    int crc = 0;
    for (int i = tagged ? open + 1 : 0; i < end; i++) {
      crc = (crc << 8) ^ CRC16[((crc >> 8) ^ key[i]) & 0xff];
    }
    return crc & (COUNT - 1);
  }

  private static int indexOf(byte[] key, char wanted, int from) {
    int at = from;
    while (at < key.length && key[at] != wanted) {
      at++;
    }
    return at;
  }
}
