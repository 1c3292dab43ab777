package dev.varve.search;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.lucene.index.FloatVectorValues;

/// The codes of a segment's vectors, by ordinal.
interface Codes {
  Quantizer quantizer();

  /// Returns the array that holds a code at its [#offset]. That may be `scratch`, filled with a
  /// copy.
  int[] array(int ordinal, int[] scratch) throws IOException;

  default int offset(int ordinal) {
    return 0;
  }

  /// Starts loading a code into the processor's cache. The result means nothing, but the caller
  /// must keep it, or the compiler removes the load.
  default int prefetch(int ordinal) {
    return 0;
  }

  /// Encodes the vectors of a segment that is still being filled, on the heap.
  ///
  /// @threads one at a time
  final class Growing implements Codes {
    private final Quantizer quantizer;
    private final FloatVectorValues vectors;
    private final List<int[]> codes = new ArrayList<>();

    Growing(Quantizer quantizer, FloatVectorValues vectors) {
      this.quantizer = quantizer;
      this.vectors = vectors;
    }

    @Override
    public Quantizer quantizer() {
      return quantizer;
    }

    @Override
    public int[] array(int ordinal, int[] scratch) throws IOException {
      while (codes.size() <= ordinal) {
        codes.add(quantizer.encode(vectors.vectorValue(codes.size())));
      }
      return codes.get(ordinal);
    }
  }
}
