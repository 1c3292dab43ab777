package dev.varve.search.vector;

import java.io.IOException;
import java.util.BitSet;
import org.apache.lucene.index.FloatVectorValues;

/// The repeated vectors of a graph.
///
/// Equal vectors would fill the lists of candidates and prune each other's links. Only the first of
/// them is an ordinary node, and the later copies form a chain that hangs from it.
final class Repeats {
  /// For each ordinal, that of the copy before it, or -1.
  private final int[] previous;

  /// Whether a copy follows.
  private final BitSet copied = new BitSet();

  Repeats(FloatVectorValues vectors) throws IOException {
    previous = new int[vectors.size()];
    long[] fingerprints = new long[previous.length];
    // An open hash table of the latest ordinal of each fingerprint, plus one.
    int[] latest = new int[4 * Integer.highestOneBit(previous.length)];
    for (int ordinal = 0; ordinal < previous.length; ordinal++) {
      long fingerprint = VectorSpace.fingerprint(vectors.vectorValue(ordinal));
      int slot = Long.hashCode(fingerprint) & (latest.length - 1);
      while (latest[slot] != 0 && fingerprints[latest[slot] - 1] != fingerprint) {
        slot = (slot + 1) & (latest.length - 1);
      }
      fingerprints[ordinal] = fingerprint;
      previous[ordinal] = latest[slot] - 1;
      if (latest[slot] != 0) {
        copied.set(previous[ordinal]);
      }
      latest[slot] = ordinal + 1;
    }
  }

  int size() {
    return previous.length;
  }

  boolean isCopy(int ordinal) {
    return previous[ordinal] >= 0;
  }

  boolean hasCopy(int ordinal) {
    return copied.get(ordinal);
  }

  int previousCopy(int ordinal) {
    return previous[ordinal];
  }
}
