package dev.varve.server.pg.arrow;

import static dev.varve.server.pg.arrow.IpcInput.invalid;
import static dev.varve.server.pg.arrow.IpcInput.require;
import static dev.varve.server.pg.arrow.IpcInput.unsupported;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.arrow.flatbuf.Buffer;
import org.apache.arrow.flatbuf.FieldNode;
import org.apache.arrow.flatbuf.RecordBatch;
import org.apache.arrow.flatbuf.Type;
import org.jspecify.annotations.Nullable;

/// Reads the arrays of one record batch, in the order of the schema.
@SuppressWarnings("ByteBufferBackingArray") // Each buffer wraps an array of its own.
final class BatchBody {
  private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

  /// Shorter values would each cost a read of their file.
  private static final int SPOOLED_VALUE_BYTES = 64 << 10;

  private final IpcInput input;
  private final RecordBatch batch;
  private final Map<Long, List<@Nullable Object>> dictionaries;
  private int nodes;
  private int buffers;
  private int views;

  BatchBody(
      IpcInput input, @Nullable RecordBatch batch, Map<Long, List<@Nullable Object>> dictionaries) {
    if (batch == null) {
      throw invalid("a message has no record batch");
    }
    if (batch.compression() != null) {
      throw unsupported("compressed Arrow data; write it uncompressed");
    }
    this.input = input;
    this.batch = batch;
    this.dictionaries = dictionaries;
  }

  int rows() {
    return count(batch.length());
  }

  private static int count(long value) {
    require(value >= 0 && value < Integer.MAX_VALUE, "a length is out of range");
    return (int) value;
  }

  /// Reads a column, or with `codes` null the entries of its dictionary.
  ///
  /// @param streams whether its values go into a `bytea` column as they are
  InputArray array(InputField field, InputField.@Nullable Codes codes, boolean streams) {
    require(nodes < batch.nodesLength(), "a record batch has too few columns");
    FieldNode node = batch.nodes(nodes++);
    int length = count(node.length());
    if (field.kind == Type.Null && codes == null) {
      return new InputArray(field, length, null, EMPTY, List.of(), List.of(), null);
    }
    ByteBuffer bitmap = buffer(node.nullCount() == 0 ? 0 : (length + 7L) / 8);
    byte[] validity = node.nullCount() == 0 ? null : bitmap.array();
    if (codes != null) {
      return new InputArray(
          field,
          length,
          validity,
          buffer((long) length * codes.width()),
          List.of(),
          List.of(),
          dictionaries.getOrDefault(codes.id(), List.of()));
    }
    ByteBuffer values =
        switch (field.kind) {
          case Type.Struct_, Type.FixedSizeList -> EMPTY;
          case Type.Bool -> buffer((length + 7L) / 8);
          default -> buffer((long) length * field.width);
        };
    List<Object> data = new ArrayList<>();
    for (int left = dataBuffers(field); left > 0; left--) {
      Buffer entry = nextBuffer();
      data.add(
          streams && entry.length() >= (long) length * SPOOLED_VALUE_BYTES
              ? input.binary(entry.offset(), entry.length())
              : input.buffer(entry.offset(), entry.length()).array());
    }
    List<InputArray> children = new ArrayList<>();
    for (InputField child : field.children) {
      children.add(array(child, child.codes, false));
    }
    return new InputArray(field, length, validity, values, data, children, null);
  }

  private int dataBuffers(InputField field) {
    return switch (field.kind) {
      case Type.Utf8, Type.LargeUtf8, Type.Binary, Type.LargeBinary -> 1;
      case Type.Utf8View, Type.BinaryView -> count(batch.variadicBufferCounts(views++));
      default -> 0;
    };
  }

  private Buffer nextBuffer() {
    require(buffers < batch.buffersLength(), "a record batch has too few buffers");
    return batch.buffers(buffers++);
  }

  private ByteBuffer buffer(long bytesMin) {
    Buffer entry = nextBuffer();
    require(entry.length() >= bytesMin, "a buffer is too short for its column");
    return input.buffer(entry.offset(), entry.length());
  }
}
