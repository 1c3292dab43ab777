package dev.varve.search;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import dev.varve.kv.SpillFile;
import dev.varve.kv.Store;
import dev.varve.kv.VarveException;
import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.apache.lucene.index.FloatVectorValues;
import org.jspecify.annotations.Nullable;

/// The codes of a complete segment, outside the heap: in a native buffer if the memory budget
/// allows, otherwise in a mapped spill file, which the operating system can page out.
///
/// @threads any, until [#close]
final class CodeTable implements Codes, Closeable {
  private static final int CACHE_LINE = 64;

  /// Sees each vector as it is encoded, and may throw to cancel.
  interface Observer {
    void accept(int ordinal, float[] vector);
  }

  private final Quantizer quantizer;
  private final MemorySegment memory;
  private final Runnable free;
  private final int codeBytes;

  private CodeTable(Quantizer quantizer, MemorySegment memory, Runnable free) {
    this.quantizer = quantizer;
    this.memory = memory;
    this.free = free;
    codeBytes = Integer.BYTES * quantizer.codeLength();
  }

  /// Encodes all vectors. Returns null if there is neither memory nor disk space for the codes.
  static @Nullable CodeTable of(
      Quantizer quantizer,
      FloatVectorValues vectors,
      Store store,
      Resources resources,
      Observer observer)
      throws IOException {
    long bytes = (long) Integer.BYTES * quantizer.codeLength() * vectors.size();
    // As much again must stay free for the other caches.
    if (resources.tryReserve(store, 2 * bytes)) {
      resources.release(bytes);
      return inBuffer(quantizer, vectors, bytes, resources, observer);
    }
    return store.keyProvider().isPresent() ? null : inFile(quantizer, vectors, store, observer);
  }

  private static CodeTable inBuffer(
      Quantizer quantizer,
      FloatVectorValues vectors,
      long bytes,
      Resources resources,
      Observer observer)
      throws IOException {
    Arena arena = Arena.ofShared();
    Runnable free =
        () -> {
          arena.close();
          resources.release(bytes);
        };
    CodeTable table = null;
    try {
      MemorySegment memory = arena.allocate(bytes, CACHE_LINE);
      for (int i = 0; i < vectors.size(); i++) {
        float[] vector = vectors.vectorValue(i);
        observer.accept(i, vector);
        int[] code = quantizer.encode(vector);
        long offset = (long) Integer.BYTES * code.length * i;
        MemorySegment.copy(code, 0, memory, JAVA_INT, offset, code.length);
      }
      table = new CodeTable(quantizer, memory, free);
      return table;
    } finally {
      if (table == null) {
        free.run();
      }
    }
  }

  private static @Nullable CodeTable inFile(
      Quantizer quantizer, FloatVectorValues vectors, Store store, Observer observer) {
    ByteBuffer code =
        ByteBuffer.allocate(Integer.BYTES * quantizer.codeLength()).order(ByteOrder.nativeOrder());
    SpillFile spill = null;
    CodeTable table = null;
    try {
      spill = store.createSpillFile();
      for (int i = 0; i < vectors.size(); i++) {
        float[] vector = vectors.vectorValue(i);
        observer.accept(i, vector);
        code.asIntBuffer().put(quantizer.encode(vector));
        spill.output().write(code.array());
      }
      table = new CodeTable(quantizer, spill.map(), spill::close);
    } catch (IOException | VarveException _) {
      // The caller scores the vectors themselves, which report their own errors.
    } finally {
      if (table == null && spill != null) {
        spill.close();
      }
    }
    return table;
  }

  @Override
  public Quantizer quantizer() {
    return quantizer;
  }

  @Override
  public void read(int ordinal, int[] into) {
    MemorySegment.copy(memory, JAVA_INT, (long) ordinal * codeBytes, into, 0, into.length);
  }

  @Override
  public int prefetch(int ordinal) {
    long start = (long) ordinal * codeBytes;
    return memory.get(JAVA_INT, start) + memory.get(JAVA_INT, start + codeBytes - Integer.BYTES);
  }

  @Override
  public void close() {
    free.run();
  }
}
