package dev.varve.search.vector;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.SpillFile;
import dev.varve.kv.Store;
import dev.varve.search.index.BlockInput;
import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.SegmentWriteState;
import org.apache.lucene.store.IndexInput;
import org.apache.lucene.store.IndexOutput;
import org.apache.lucene.util.IOUtils;
import org.jspecify.annotations.Nullable;

/// The vectors of a segment while its file is written: on the heap if they are few, and otherwise
/// in a mapped spill file. An encrypted store cannot map one, and gets a temporary file of the
/// index.
///
/// @threads one adds; each view is then read by one
final class StagedVectors implements Closeable {
  private static final long HEAP_BYTES_MAX = 1 << 20;

  private interface Source {
    void read(int ordinal, float[] into) throws IOException;
  }

  private final int dimensions;
  private final Store store;
  private final SegmentWriteState state;
  private final List<float[]> held = new ArrayList<>();
  private final ByteBuffer bytes;
  private @Nullable SpillFile spill;
  private @Nullable MemorySegment mapped;
  private @Nullable IndexOutput output;
  private @Nullable IndexInput input;
  private int size;

  StagedVectors(int dimensions, Store store, SegmentWriteState state) {
    this.dimensions = dimensions;
    this.store = store;
    this.state = state;
    bytes = ByteBuffer.allocate(Float.BYTES * dimensions).order(ByteOrder.LITTLE_ENDIAN);
  }

  int size() {
    return size;
  }

  void add(float[] vector) throws IOException {
    held.add(vector);
    if ((long) ++size * bytes.capacity() <= HEAP_BYTES_MAX) {
      return;
    }
    if (spill == null && output == null) {
      if (store.keyProvider().isPresent()) {
        output = state.directory.createTempOutput(state.segmentInfo.name, "staged", state.context);
      } else {
        spill = store.createSpillFile();
      }
    }
    for (float[] each : held) {
      bytes.asFloatBuffer().put(each);
      if (spill != null) {
        spill.output().write(bytes.array());
      } else {
        requireNonNull(output).writeBytes(bytes.array(), bytes.capacity());
      }
    }
    held.clear();
  }

  /// Ends the adding.
  void finish() throws IOException {
    if (spill != null) {
      mapped = spill.map();
    } else if (output != null) {
      output.close();
      input = state.directory.openInput(output.getName(), state.context);
    }
  }

  private Source source() {
    MemorySegment memory = mapped;
    if (memory != null) {
      return (ordinal, into) ->
          MemorySegment.copy(
              memory, BlockInput.FLOAT, (long) ordinal * bytes.capacity(), into, 0, dimensions);
    }
    if (input == null) {
      return (ordinal, into) -> System.arraycopy(held.get(ordinal), 0, into, 0, dimensions);
    }
    IndexInput own = input.clone();
    return (ordinal, into) -> {
      own.seek((long) ordinal * bytes.capacity());
      own.readFloats(into, 0, dimensions);
    };
  }

  /// Returns some of the vectors, with ordinals from 0.
  FloatVectorValues view(int first, int count) {
    Source source = source();
    float[] current = new float[dimensions];
    return new FloatVectorValues() {
      @Override
      public float[] vectorValue(int ordinal) throws IOException {
        source.read(first + ordinal, current);
        return current;
      }

      @Override
      public FloatVectorValues copy() {
        return view(first, count);
      }

      @Override
      public int dimension() {
        return dimensions;
      }

      @Override
      public int size() {
        return count;
      }
    };
  }

  @Override
  public void close() throws IOException {
    if (spill != null) {
      spill.close();
    } else if (output != null) {
      IOUtils.close(input == null ? output : input);
      state.directory.deleteFile(output.getName());
    }
  }
}
