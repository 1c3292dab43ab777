package dev.varve.search.vector;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import dev.varve.kv.SpillFile;
import dev.varve.kv.Store;
import dev.varve.kv.VarveException;
import dev.varve.search.index.Resources;
import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.apache.lucene.index.FloatVectorValues;
import org.jspecify.annotations.Nullable;

/// The codes with which a graph is built: on the heap if the memory budget allows, otherwise in a
/// mapped spill file, which the operating system can page out.
///
/// @threads any, until it is closed
public interface CodeTable extends Closeable {
  long HEAP_BYTES_MAX = 1L << 30;
  int INTS_PER_CACHE_LINE = 16;

  Quantizer quantizer();

  /// Returns the array that holds a code at its [#offset]. That may be `scratch`, filled with a
  /// copy.
  int[] array(int ordinal, int[] scratch);

  default int offset(int ordinal) {
    return 0;
  }

  /// Starts loading a code into the processor's cache. The result means nothing, but the caller
  /// must keep it, or the compiler removes the load.
  int prefetch(int ordinal);

  @Override
  void close();

  /// Encodes all vectors. Returns null if there is neither memory nor disk space for the codes.
  static @Nullable CodeTable of(
      Quantizer quantizer, FloatVectorValues vectors, Store store, Resources resources)
      throws IOException {
    long bytes = (long) Integer.BYTES * quantizer.codeLength() * vectors.size();
    // As much again must stay free for the other caches.
    if (bytes > HEAP_BYTES_MAX || !resources.tryReserve(store, 2 * bytes)) {
      return store.keyProvider().isPresent() ? null : inFile(quantizer, vectors, store);
    }
    CodeTable table = null;
    try {
      table = new OnHeap(quantizer, encode(quantizer, vectors), resources);
      return table;
    } finally {
      resources.release(table == null ? 2 * bytes : bytes);
    }
  }

  private static int[] encode(Quantizer quantizer, FloatVectorValues vectors) throws IOException {
    int length = quantizer.codeLength();
    int[] codes = new int[length * vectors.size()];
    for (int i = 0; i < vectors.size(); i++) {
      float[] vector = vectors.vectorValue(i);
      System.arraycopy(quantizer.encode(vector), 0, codes, i * length, length);
    }
    return codes;
  }

  private static @Nullable CodeTable inFile(
      Quantizer quantizer, FloatVectorValues vectors, Store store) {
    ByteBuffer code =
        ByteBuffer.allocate(Integer.BYTES * quantizer.codeLength()).order(ByteOrder.nativeOrder());
    SpillFile spill = null;
    CodeTable table = null;
    try {
      spill = store.createSpillFile();
      for (int i = 0; i < vectors.size(); i++) {
        float[] vector = vectors.vectorValue(i);
        code.asIntBuffer().put(quantizer.encode(vector));
        spill.output().write(code.array());
      }
      table = new Mapped(quantizer, spill.map(), spill);
    } catch (IOException | VarveException _) {
      // The caller scores the vectors themselves, which report their own errors.
    } finally {
      if (table == null && spill != null) {
        spill.close();
      }
    }
    return table;
  }

  /// Codes that are scored in place.
  record OnHeap(Quantizer quantizer, int[] codes, Resources resources) implements CodeTable {
    @Override
    public int[] array(int ordinal, int[] scratch) {
      return codes;
    }

    @Override
    public int offset(int ordinal) {
      return ordinal * quantizer.codeLength();
    }

    @Override
    public int prefetch(int ordinal) {
      int start = offset(ordinal);
      int last = start + quantizer.codeLength() - 1;
      int loaded = codes[last];
      // A step that is not a constant keeps the compiler from unrolling so short a loop.
      for (int at = start; at < last; at = Math.min(last, at + INTS_PER_CACHE_LINE)) {
        loaded += codes[at];
      }
      return loaded;
    }

    @Override
    public void close() {
      resources.release((long) Integer.BYTES * codes.length);
    }
  }

  /// Codes that are copied before they are scored, since only loops over arrays are vectorized
  /// reliably.
  record Mapped(Quantizer quantizer, MemorySegment memory, SpillFile file) implements CodeTable {
    @Override
    public int[] array(int ordinal, int[] scratch) {
      long offset = (long) Integer.BYTES * scratch.length * ordinal;
      MemorySegment.copy(memory, JAVA_INT, offset, scratch, 0, scratch.length);
      return scratch;
    }

    @Override
    public int prefetch(int ordinal) {
      return memory.getAtIndex(JAVA_INT, (long) ordinal * quantizer.codeLength());
    }

    @Override
    public void close() {
      file.close();
    }
  }
}
