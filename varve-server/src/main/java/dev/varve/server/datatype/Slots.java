package dev.varve.server.datatype;

/// Maps keys to Redis Cluster hash slots.
public final class Slots {
  public static final int COUNT = 16_384;

  /// Four tables: the CRC of a byte that is followed by 0 to 3 zero bytes.
  private static final char[] CRC16 = new char[4 * 256];

  static {
    for (int i = 0; i < CRC16.length; i++) {
      int crc = (i & 0xff) << 8;
      for (int bit = 0; bit < 8 * (1 + i / 256); bit++) {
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
    int i = tagged ? open + 1 : 0;
    for (; i + Integer.BYTES <= end; i += Integer.BYTES) {
      int word = Bytes.intAt(key, i) ^ (crc << 16);
      crc =
          CRC16[768 + (word >>> 24)]
              ^ CRC16[512 + (word >>> 16 & 0xff)]
              ^ CRC16[256 + (word >>> 8 & 0xff)]
              ^ CRC16[word & 0xff];
    }
    for (; i < end; i++) {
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
