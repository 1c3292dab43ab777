package dev.varve.sync.protocol;

import dev.varve.sql.catalog.Schema;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Orders, hashes and encodes the rows of a [Layout], in the same way on a device and on its base.
///
/// @threads one at a time
public final class RowFormat {
  /// Estimates the memory of a decoded value apart from its contents.
  private static final int VALUE_BYTES = 32;

  /// The values of a row's key columns.
  public record RowKey(List<Object> values) implements Comparable<RowKey> {
    @Override
    public int compareTo(RowKey other) {
      int order = 0;
      for (int i = 0; order == 0 && i < values.size(); i++) {
        order = Values.compare(values.get(i), other.values.get(i));
      }
      return order;
    }

    /// Returns whether the key is after an upper bound, which is null for none.
    public boolean exceeds(@Nullable RowKey bound) {
      return bound != null && compareTo(bound) > 0;
    }
  }

  public final Layout layout;
  public final List<SqlType> types;
  public final List<SqlType> keyTypes;
  private final boolean[] binary;
  private final MessageDigest digest = Bytes.sha256();
  private final ByteBuffer length = ByteBuffer.allocate(Integer.BYTES);

  public RowFormat(Layout layout, Schema schema) {
    this.layout = layout;
    types = layout.fields().stream().map(field -> Shape.type(schema, field)).toList();
    keyTypes = layout.key().stream().map(types::get).toList();
    binary = new boolean[types.size()];
    for (int i = 0; i < binary.length; i++) {
      binary[i] = ColumnCodec.isBinary(types.get(i));
    }
  }

  public RowKey key(@Nullable Object[] row) {
    List<Object> values = new ArrayList<>(keyTypes.size());
    for (int position : layout.key()) {
      values.add(present(row[position]));
    }
    return new RowKey(values);
  }

  private static Object present(@Nullable Object value) {
    if (value == null) {
      throw Bytes.invalid("a key is null");
    }
    return value;
  }

  /// Returns a copy with nulls outside the key.
  public @Nullable Object[] onlyKey(@Nullable Object[] row) {
    @Nullable Object[] copy = new Object[row.length];
    layout.key().forEach(position -> copy[position] = row[position]);
    return copy;
  }

  public long hash(@Nullable Object[] row) {
    for (int i = 0; i < binary.length; i++) {
      Object value = row[i];
      byte[] bytes = value == null ? null : ColumnCodec.encode(value, types.get(i), binary[i]);
      digest.update(length.putInt(0, bytes == null ? -1 : bytes.length).array());
      if (bytes != null) {
        digest.update(bytes);
      }
    }
    return ByteBuffer.wrap(digest.digest()).getLong();
  }

  /// Estimates a row's memory.
  public static long size(@Nullable Object[] row) {
    return Math.max(Values.sizeOfAll(row), (long) VALUE_BYTES * row.length);
  }

  /// Writes a key, or that there is none.
  public void writeBound(Bytes.Out out, @Nullable RowKey key) {
    out.number(key == null ? 0 : 1);
    for (int i = 0; key != null && i < keyTypes.size(); i++) {
      Object value = key.values.get(i);
      ColumnCodec.write(out, keyTypes.get(i), 1, _ -> value);
    }
  }

  public @Nullable RowKey readBound(Bytes.In in) {
    return in.count(1) == 0
        ? null
        : new RowKey(
            keyTypes.stream().map(type -> present(ColumnCodec.read(in, type, 1)[0])).toList());
  }

  public void writeRows(Bytes.Out out, List<@Nullable Object[]> rows) {
    out.number(rows.size());
    for (int i = 0; i < types.size(); i++) {
      int column = i;
      ColumnCodec.write(out, types.get(column), rows.size(), row -> rows.get(row)[column]);
    }
  }

  public List<@Nullable Object[]> readRows(Bytes.In in) {
    int most = (int) (Messages.BATCH_BYTES_MAX / VALUE_BYTES / types.size()) + 1;
    List<@Nullable Object[]> rows = new ArrayList<>();
    for (int left = in.count(most); left > 0; left--) {
      rows.add(new Object[types.size()]);
    }
    for (int column = 0; column < types.size(); column++) {
      @Nullable Object[] values = ColumnCodec.read(in, types.get(column), rows.size());
      for (int row = 0; row < values.length; row++) {
        rows.get(row)[column] = values[row];
      }
    }
    return rows;
  }
}
