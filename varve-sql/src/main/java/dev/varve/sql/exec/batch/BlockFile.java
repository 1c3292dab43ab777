package dev.varve.sql.exec.batch;

import dev.varve.kv.SpillFile;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.StreamedBytes;
import dev.varve.sql.type.ValueCodec;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A temporary file that holds any number of row sequences, each a list of column-wise blocks.
final class BlockFile {
  /// The size in memory at which a block ends. A reader or writer holds one block.
  static final int BLOCK_BYTES = 32 << 10;

  private final Workspace workspace;
  private final List<SqlType> types;
  private final SpillFile file;

  /// Values that are on disk already. A block has the complement of their position as their length.
  private final List<StreamedBytes> streamed = new ArrayList<>(0);

  private ByteBuffer buffer = ByteBuffer.allocate(BLOCK_BYTES);

  BlockFile(Workspace workspace, List<SqlType> types) {
    this.workspace = workspace;
    this.types = types;
    workspace.admit();
    file = workspace.createFile();
  }

  /// One sequence of rows. It can be read any number of times.
  final class Run {
    private long[] offsets = new long[4];
    private int blocks;
    private Batch pending = new Batch(types);
    private long pendingBytes;
    private final Batch cached = new Batch(types);
    private int cachedBlock = -1;

    void add(Batch batch, int row) {
      pending.appendRow(batch, row);
      pendingBytes += batch.bytes(row, row + 1);
      if (pendingBytes >= BLOCK_BYTES || pending.size == Batch.MAX_ROWS) {
        flush();
      }
    }

    Run addAll(Source source) {
      for (Batch batch = source.next(); batch != null; batch = source.next()) {
        for (int row = 0; row < batch.size; row++) {
          add(batch, row);
        }
      }
      finish();
      return this;
    }

    void finish() {
      if (pending.size > 0) {
        flush();
      }
      pending = new Batch(types);
    }

    private void flush() {
      if (blocks == offsets.length) {
        offsets = Arrays.copyOf(offsets, 2 * blocks);
      }
      offsets[blocks++] = write(pending);
      pending.clear();
      pendingBytes = 0;
    }

    /// Returns a block. The one after the last on disk is still being filled.
    Batch block(int index) {
      if (index == blocks) {
        return pending;
      }
      if (index != cachedBlock) {
        load(offsets[index], cached);
        cachedBlock = index;
      }
      return cached;
    }

    Source read() {
      finish();
      Batch batch = new Batch(types);
      return new Source() {
        private int block;

        @Override
        public @Nullable Batch next() {
          return block == blocks ? null : load(offsets[block++], batch);
        }
      };
    }
  }

  Run newRun() {
    return new Run();
  }

  void close() {
    workspace.delete(file);
  }

  /// Appends a block and returns its offset.
  long write(Batch batch) {
    long offset = file.size();
    workspace.checkCancelled();
    buffer.clear().putInt(0).putInt(batch.size);
    for (ColumnVector column : batch.columns) {
      for (int row = 0; row < batch.size; row++) {
        encode(column, row);
      }
    }
    try {
      file.output()
          .write(buffer.putInt(0, buffer.position() - Integer.BYTES).array(), 0, buffer.position());
      return offset;
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private void encode(ColumnVector column, int row) {
    reserve(1 + Long.BYTES).put((byte) (column.nulls[row] ? 1 : 0));
    if (column.nulls[row]) {
      return;
    }
    switch (column.layout) {
      case LONG -> buffer.putLong(column.longs[row]);
      case DOUBLE -> buffer.putDouble(column.doubles[row]);
      case OBJECT -> {
        if (column.object(row) instanceof StreamedBytes value) {
          buffer.putInt(~streamed.size());
          streamed.add(value);
          return;
        }
        // A value in a column of `record` or `record[]` has another type than the one that reads
        // it.
        byte[] bytes =
            column.type.isArray() || column.type.definition() instanceof RowType
                ? column.type.definition().toBytes(column.object(row))
                : ValueCodec.toBytes(column.object(row));
        reserve(Integer.BYTES + bytes.length).putInt(bytes.length).put(bytes);
      }
    }
  }

  private ByteBuffer reserve(int bytes) {
    if (buffer.remaining() < bytes) {
      buffer = ByteBuffer.allocate(buffer.capacity() + bytes + BLOCK_BYTES).put(buffer.flip());
    }
    return buffer;
  }

  Batch load(long offset, Batch batch) {
    workspace.checkCancelled();
    try {
      DataInputStream in = new DataInputStream(file.input(offset));
      in.readFully(buffer.clear().array(), 0, in.readInt());
    } catch (IOException e) {
      throw failure(e);
    }
    int size = buffer.getInt();
    batch.clear().reserve(size);
    batch.size = size;
    for (ColumnVector column : batch.columns) {
      for (int row = 0; row < size; row++) {
        decode(column, row);
      }
    }
    return batch;
  }

  private void decode(ColumnVector column, int row) {
    if (buffer.get() != 0) {
      column.set(row, null);
      return;
    }
    switch (column.layout) {
      case LONG -> column.longs[row] = buffer.getLong();
      case DOUBLE -> column.doubles[row] = buffer.getDouble();
      case OBJECT -> {
        int length = buffer.getInt();
        if (length < 0) {
          column.objects[row] = streamed.get(~length);
          return;
        }
        column.objects[row] =
            ValueCodec.fromBytes(column.type, buffer.array(), buffer.position(), length);
        buffer.position(buffer.position() + length);
      }
    }
  }

  private static SqlException failure(IOException cause) {
    return new SqlException(
        SqlState.IO_ERROR,
        "cannot use a temporary file in the store's directory: " + cause.getMessage(),
        cause);
  }
}
