package dev.varve.search.vector;

import org.apache.lucene.index.CorruptIndexException;

/// The bits that a stored vector has for each dimension.
///
/// A code is an array of longs. Each long has four lanes of 16 bits, and each lane holds several
/// elements. Multiplying by a query's lanes in reverse order adds up four products in the top lane,
/// which is as fast as SIMD is without the Vector API, and needs no optimizing compiler.
public enum CodeWidth {
  FOUR(4, 4, 255),
  FIVE(5, 3, 127),
  SEVEN(7, 2, 127),
  /// The vector itself.
  FLOAT(32, 0, 0);

  static final int LANES = 4;
  private static final long LANE_ONES = 0x0001_0001_0001_0001L;

  final int bits;

  /// The elements in a lane.
  final int fields;

  /// The highest level of a query's element for which no lane overflows.
  final int queryLevels;

  CodeWidth(int bits, int fields, int queryLevels) {
    this.bits = bits;
    this.fields = fields;
    this.queryLevels = queryLevels;
  }

  static CodeWidth of(int bits) throws CorruptIndexException {
    for (CodeWidth width : values()) {
      if (width.bits == bits) {
        return width;
      }
    }
    throw new CorruptIndexException("unknown width of codes: " + bits, VectorFile.EXTENSION);
  }

  /// Returns the longs that hold the elements of a vector.
  int words(int dimensions) {
    return Math.ceilDiv(dimensions, this == FLOAT ? 2 : LANES * fields);
  }

  /// Sets an element of a code.
  void put(long[] code, int element, long level) {
    int group = element / LANES;
    code[group / fields] |= level << (16 * (element % LANES) + group % fields * (16 / fields));
  }

  /// Sets an element of a query, which has a long for each field of each word.
  static void putInQuery(long[] query, int element, long level) {
    query[element / LANES] |= level << (16 * (LANES - 1 - element % LANES));
  }

  /// Returns the sum of the products of a code's and a query's levels.
  long dot(long[] code, long[] query) {
    return switch (this) {
      case FOUR -> dotOfFour(code, query);
      case FIVE -> dotOfFive(code, query);
      default -> dotOfSeven(code, query);
    };
  }

  private static long dotOfFour(long[] code, long[] query) {
    long mask = 15 * LANE_ONES;
    long sum = 0;
    for (int i = 0; i < query.length >> 2; i++) {
      long word = code[i];
      sum +=
          ((word & mask) * query[4 * i]
                  + (word >>> 4 & mask) * query[4 * i + 1]
                  + (word >>> 8 & mask) * query[4 * i + 2]
                  + (word >>> 12 & mask) * query[4 * i + 3])
              >>> 48;
    }
    return sum;
  }

  private static long dotOfFive(long[] code, long[] query) {
    long mask = 31 * LANE_ONES;
    long sum = 0;
    for (int i = 0, words = query.length / 3; i < words; i++) {
      long word = code[i];
      sum +=
          ((word & mask) * query[3 * i]
                  + (word >>> 5 & mask) * query[3 * i + 1]
                  + (word >>> 10 & mask) * query[3 * i + 2])
              >>> 48;
    }
    return sum;
  }

  private static long dotOfSeven(long[] code, long[] query) {
    long mask = 127 * LANE_ONES;
    long sum = 0;
    for (int i = 0; i < query.length >> 1; i++) {
      long word = code[i];
      sum +=
          (((word & mask) * query[2 * i]) >>> 48)
              + (((word >>> 8 & mask) * query[2 * i + 1]) >>> 48);
    }
    return sum;
  }
}
