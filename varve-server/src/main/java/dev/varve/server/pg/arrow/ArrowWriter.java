package dev.varve.server.pg.arrow;

import com.google.flatbuffers.FlatBufferBuilder;
import dev.varve.sql.exec.VectorRows;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.txn.CopyProgress;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.wire.ArrowFormat;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.arrow.flatbuf.Buffer;
import org.apache.arrow.flatbuf.Endianness;
import org.apache.arrow.flatbuf.FieldNode;
import org.apache.arrow.flatbuf.Message;
import org.apache.arrow.flatbuf.MessageHeader;
import org.apache.arrow.flatbuf.MetadataVersion;
import org.apache.arrow.flatbuf.RecordBatch;
import org.apache.arrow.flatbuf.Schema;
import org.jspecify.annotations.Nullable;

/// Writes a result as an Arrow IPC stream.
public final class ArrowWriter {
  /// The size at which a record batch ends.
  static final int BATCH_BYTES = 256 << 10;

  /// An estimate of a writer's buffers, for the caller to charge.
  public static final int MEMORY_BYTES = 2 * BATCH_BYTES;

  /// The format `arrow` of `COPY`.
  public static final ArrowFormat FORMAT =
      new ArrowFormat(ArrowReader::new, ArrowWriter::write, MEMORY_BYTES);

  private static final byte[] PADDING = new byte[8];

  private final OutputStream out;
  private final CopyProgress progress;
  private final OutputArray[] arrays;
  private final FlatBufferBuilder metadata = new FlatBufferBuilder();
  private int rows;

  private ArrowWriter(
      SqlResult result, OutputStream out, TypeContext context, CopyProgress progress) {
    this.out = out;
    this.progress = progress;
    arrays =
        result.columns().stream()
            .map(column -> new OutputArray(OutputField.of(column.name(), column.type()), context))
            .toArray(OutputArray[]::new);
  }

  /// Writes all rows, and counts them and their bytes in `progress`.
  public static void write(
      SqlResult result, OutputStream out, TypeContext context, CopyProgress progress)
      throws IOException {
    ArrowWriter writer = new ArrowWriter(result, out, context, progress);
    result.streamValues();
    writer.writeSchema();
    while (writer.add(result.next())) {
      writer.addAll(result.takeComputed());
    }
    writer.writeBatch();
    writer.writePrefix(0);
  }

  private boolean add(@Nullable Object @Nullable [] row) throws IOException {
    if (row != null) {
      for (int i = 0; i < arrays.length; i++) {
        arrays[i].add(row[i]);
      }
      added(1);
    }
    return row != null;
  }

  /// Objects are added a row at a time, so that a batch of large ones can end early.
  private void addAll(@Nullable VectorRows more) throws IOException {
    if (more == null) {
      return;
    }
    ColumnVector[] vectors = more.columns();
    int[] boxed =
        IntStream.range(0, arrays.length).filter(i -> !arrays[i].canCopy(vectors[i])).toArray();
    int step = Math.max(1, BATCH_BYTES / (2 * Long.BYTES * (arrays.length + 1)));
    for (int start = more.start(), end; start < more.end(); start = end) {
      int limit = Math.min(more.end(), start + step);
      end = boxed.length == 0 ? limit : start;
      for (long bytes = 0; end < limit && bytes < BATCH_BYTES; end++) {
        bytes = 0;
        for (int i : boxed) {
          arrays[i].add(vectors[i].get(end));
          bytes += arrays[i].bytes();
        }
      }
      for (int i = 0; i < arrays.length; i++) {
        if (arrays[i].canCopy(vectors[i])) {
          arrays[i].copy(vectors[i], start, end);
        }
      }
      added(end - start);
    }
  }

  private void added(int count) throws IOException {
    rows += count;
    long bytes = 0;
    for (OutputArray array : arrays) {
      bytes += array.bytes();
    }
    if (Math.max(bytes, rows) >= BATCH_BYTES) {
      writeBatch();
    }
  }

  private void writeSchema() throws IOException {
    int fields =
        Schema.createFieldsVector(
            metadata,
            Arrays.stream(arrays).mapToInt(array -> array.field.describe(metadata)).toArray());
    writeMessage(
        MessageHeader.Schema, Schema.createSchema(metadata, Endianness.Little, fields, 0, 0), 0);
  }

  /// FlatBuffers builds a vector from its end.
  private void writeBatch() throws IOException {
    if (rows == 0) {
      return;
    }
    List<OutputArray.Node> nodes = new ArrayList<>();
    for (OutputArray array : arrays) {
      array.finish(nodes);
    }
    RecordBatch.startNodesVector(metadata, nodes.size());
    nodes
        .reversed()
        .forEach(node -> FieldNode.createFieldNode(metadata, node.length(), node.nulls()));
    int nodeVector = metadata.endVector();
    List<OutputBuffer> buffers = nodes.stream().flatMap(node -> node.buffers().stream()).toList();
    long body = buffers.stream().mapToLong(buffer -> padded(buffer.size())).sum();
    long offset = body;
    RecordBatch.startBuffersVector(metadata, buffers.size());
    for (OutputBuffer buffer : buffers.reversed()) {
      offset -= padded(buffer.size());
      Buffer.createBuffer(metadata, offset, buffer.size());
    }
    int bufferVector = metadata.endVector();
    writeMessage(
        MessageHeader.RecordBatch,
        RecordBatch.createRecordBatch(metadata, rows, nodeVector, bufferVector, 0, 0),
        body);
    for (OutputBuffer buffer : buffers) {
      int size = buffer.size();
      buffer.drain(out);
      out.write(PADDING, 0, padded(size) - size);
    }
    progress.bytes += body;
    progress.rows += rows;
    rows = 0;
  }

  private void writeMessage(byte kind, int header, long body) throws IOException {
    metadata.finish(Message.createMessage(metadata, MetadataVersion.V5, kind, header, body, 0));
    byte[] bytes = metadata.sizedByteArray();
    metadata.clear();
    writePrefix(padded(bytes.length));
    out.write(Arrays.copyOf(bytes, padded(bytes.length)));
  }

  private void writePrefix(int length) throws IOException {
    out.write(
        ByteBuffer.allocate(8)
            .order(ByteOrder.LITTLE_ENDIAN)
            .putInt(IpcInput.CONTINUATION)
            .putInt(length)
            .array());
    progress.bytes += 8L + length;
  }

  private static int padded(int size) {
    return (size + 7) & ~7;
  }
}
