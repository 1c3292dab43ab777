package dev.varve.sql.function;

import static java.nio.charset.StandardCharsets.UTF_8;

/// `hashtext`, with which applications turn a name into the key of an advisory lock. It is Bob
/// Jenkins's lookup3 with PostgreSQL's start value, so that keys computed there stay the same.
final class TextHash {
  private static final int START = 0x9E3779B9 + 3_923_095;
  private static final int BLOCK_BYTES = 12;
  private static final int[] MIX_ROTATIONS = {4, 6, 8, 16, 19, 4};
  private static final int[] FINAL_ROTATIONS = {14, 11, 25, 16, 4, 14, 24};

  private TextHash() {}

  static int of(String text) {
    byte[] bytes = text.getBytes(UTF_8);
    int start = START + bytes.length;
    int[] words = {start, start, start};
    int at = 0;
    for (; bytes.length - at >= BLOCK_BYTES; at += BLOCK_BYTES) {
      for (int i = 0; i < BLOCK_BYTES; i++) {
        add(words, i, bytes[at + i]);
      }
      for (int i = 0; i < MIX_ROTATIONS.length; i++) {
        int last = words[(i + 2) % 3];
        words[i % 3] = (words[i % 3] - last) ^ Integer.rotateLeft(last, MIX_ROTATIONS[i]);
        words[(i + 2) % 3] += words[(i + 1) % 3];
      }
    }
    // The last block leaves out the lowest byte of the third word.
    for (int i = 0; at + i < bytes.length; i++) {
      add(words, i < 8 ? i : i + 1, bytes[at + i]);
    }
    for (int i = 0; i < FINAL_ROTATIONS.length; i++) {
      int last = words[(i + 1) % 3];
      words[(i + 2) % 3] =
          (words[(i + 2) % 3] ^ last) - Integer.rotateLeft(last, FINAL_ROTATIONS[i]);
    }
    return words[2];
  }

  private static void add(int[] words, int position, byte value) {
    words[position / 4] += Byte.toUnsignedInt(value) << (8 * (position % 4));
  }
}
