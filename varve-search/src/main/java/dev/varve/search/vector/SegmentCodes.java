package dev.varve.search.vector;

import dev.varve.search.index.BlockInput;
import dev.varve.search.index.Layout;
import dev.varve.search.index.Search;
import java.io.IOException;
import java.util.Arrays;
import org.apache.lucene.index.BinaryDocValues;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.util.Bits;
import org.jspecify.annotations.Nullable;

/// Compares one query with the documents of one segment.
///
/// @threads one at a time
final class SegmentCodes {
  final VectorFile file;
  final BlockInput in;

  /// Whether floors are certain, instead of very likely.
  final boolean exact;

  private final LeafReader segment;
  private final @Nullable Bits live;
  private final Estimator estimator;
  private final long[] code;
  private BinaryDocValues keys = DocValues.emptyBinary();
  private int lastKey = Integer.MAX_VALUE;

  @SuppressWarnings("unused")
  private long prefetched;

  SegmentCodes(VectorFile file, LeafReader segment, float[] target, boolean exact) {
    this.exact = exact;
    this.file = file;
    this.segment = segment;
    in = file.reader();
    live = segment.getLiveDocs();
    estimator = new Estimator(file.book, target);
    code = new long[file.book.codeLength()];
  }

  boolean isLive(int document) {
    return live == null || live.get(document);
  }

  /// Starts loading the codes of some documents. The loads do not depend on each other, so their
  /// cache misses overlap.
  void prefetch(int first, int[] nodes, int count) {
    long loaded = 0;
    for (int i = 0; i < count; i++) {
      loaded += in.touch(file.position(first + nodes[i]), Long.BYTES * code.length);
    }
    prefetched = loaded;
  }

  float estimate(int document) throws IOException {
    in.readLongs(file.position(document), code, code.length);
    return estimator.estimate(code);
  }

  /// Returns the [Estimator#floor] of the document that was estimated last.
  float floor(float estimate) {
    return exact ? estimator.certainFloor(code, estimate) : estimator.floor(code, estimate);
  }

  /// Returns whether a document has the code of the one that was estimated last.
  boolean hasSameCode(int document) throws IOException {
    long[] other = new long[code.length];
    in.readLongs(file.position(document), other, other.length);
    return Arrays.equals(code, other);
  }

  byte[] key(int document) throws IOException {
    if (document <= lastKey) {
      keys = DocValues.getBinary(segment, Layout.KEY);
    }
    lastKey = document;
    return Search.key(keys, document);
  }
}
