package dev.varve.rigs;

import dev.varve.base.Bytes;
import java.util.SplittableRandom;

/// Changes bytes in place, as damage never would and somebody who means harm may: numbers become
/// extreme or a little off, ranges are moved, doubled, swapped.
///
/// @threads one at a time
final class Mutator {
  private static final long[] NUMBERS = {
    0,
    1,
    2,
    7,
    8,
    127,
    128,
    255,
    256,
    0x7FFF,
    0x8000,
    0xFFFF,
    0x1_0000,
    1 << 20,
    1 << 30,
    Integer.MAX_VALUE,
    Integer.MIN_VALUE,
    -1,
    -2,
    1L << 32,
    1L << 62,
    Long.MAX_VALUE,
    Long.MIN_VALUE
  };

  /** Where headers and footers are: more often looked at than what is between. */
  private static final int EDGE = 48;

  private static final int RANGE_MAX = 24;

  private final SplittableRandom random;

  Mutator(long seed) {
    this.random = new SplittableRandom(seed);
  }

  /// A number below `bound`, to choose what is changed.
  int choose(int bound) {
    return random.nextInt(bound);
  }

  /// Changes one to four things from `from` to before `to`.
  void mutate(byte[] bytes, int from, int to) {
    for (int more = random.nextInt(4); more >= 0 && from < to; more--) {
      once(bytes, from, to);
    }
  }

  private void once(byte[] bytes, int from, int to) {
    int length = to - from;
    int at = from + place(length);
    int left = to - at;
    switch (random.nextInt(10)) {
      case 0, 1 -> bytes[at] ^= (byte) (1 << random.nextInt(8));
      case 2 -> bytes[at] = (byte) number();
      case 3 -> bytes[at] += (byte) (random.nextInt(9) - 4);
      case 4 -> {
        if (left >= Integer.BYTES) {
          Bytes.putInt(bytes, at, random.nextBoolean() ? (int) number() : near(bytes, at));
        }
      }
      case 5 -> {
        if (left >= Long.BYTES) {
          Bytes.putLong(bytes, at, number());
        }
      }
      case 6 -> {
        // A long number of seven bits a byte, or one that never ends.
        int end = at + Math.min(left, 1 + random.nextInt(11));
        for (int i = at; i < end; i++) {
          bytes[i] |= (byte) 0x80;
        }
      }
      case 7 -> {
        // Some bytes less: what follows moves up.
        int gone = Math.min(left, 1 + random.nextInt(RANGE_MAX));
        System.arraycopy(bytes, at + gone, bytes, at, left - gone);
      }
      case 8 -> {
        // Some bytes twice: what follows moves on.
        int more = Math.min(left, 1 + random.nextInt(RANGE_MAX));
        System.arraycopy(bytes, at, bytes, at + more, left - more);
      }
      default -> {
        int other = from + random.nextInt(length);
        int count = Math.min(Math.min(left, to - other), 1 + random.nextInt(RANGE_MAX));
        System.arraycopy(bytes, other, bytes, at, count);
      }
    }
  }

  private int place(int length) {
    int edge = Math.min(length, EDGE);
    return switch (random.nextInt(4)) {
      case 0 -> random.nextInt(edge);
      case 1 -> length - 1 - random.nextInt(edge);
      default -> random.nextInt(length);
    };
  }

  private long number() {
    return NUMBERS[random.nextInt(NUMBERS.length)];
  }

  private int near(byte[] bytes, int at) {
    return Bytes.getInt(bytes, at) + random.nextInt(33) - 16;
  }
}
