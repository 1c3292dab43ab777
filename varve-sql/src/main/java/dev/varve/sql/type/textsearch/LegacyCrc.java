package dev.varve.sql.type.textsearch;

/// The checksum by which PostgreSQL orders the terms of queries and abbreviates trigrams. It uses
/// the table of the reflected CRC-32, but shifts to the left.
public final class LegacyCrc {
  private LegacyCrc() {}

  /// Returns the checksum of some bytes.
  public static int of(byte[] bytes) {
    int crc = -1;
    for (byte each : bytes) {
      int entry = (crc >>> 24 ^ each) & 0xff;
      for (int bit = 0; bit < 8; bit++) {
        entry = entry >>> 1 ^ ((entry & 1) == 0 ? 0 : 0xedb8_8320);
      }
      crc = entry ^ crc << 8;
    }
    return ~crc;
  }
}
