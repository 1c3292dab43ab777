package dev.varve.sync.protocol;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.storage.outbox.Outbox;
import dev.varve.sql.storage.outbox.RowIdentity;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.ValueCodec;
import dev.varve.sql.type.Values;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Hashes rows in the same way on a device and on its base: by the text that their values have in
/// the base's column types.
public final class RowDigest {
  /// What a comparison knows of a row.
  ///
  /// @param place orders the rows into ranges. It is the time in a time series, and otherwise `id`.
  /// @param id the hash of the row's identity
  /// @param contents the hash of its identity and all values
  public record Print(long place, long id, long contents) {}

  private final Shape shape;
  private final List<SqlType> own;
  private final List<SqlType> onBase;
  private final MessageDigest digest = Bytes.sha256();

  /// @param own the types of the values that this is given
  public RowDigest(Shape shape, List<SqlType> own, List<SqlType> onBase) {
    this.shape = shape;
    this.own = own;
    this.onBase = onBase;
  }

  public long id(Outbox.Change change) {
    addNumber(change.syncId());
    shape.key().forEach(field -> add(field, change.row()[field]));
    return ByteBuffer.wrap(digest.digest()).getLong();
  }

  public Print print(Outbox.Change change) {
    long id = id(change);
    addNumber(id);
    for (int field = 0; field < own.size(); field++) {
      add(field, change.row()[field]);
    }
    long place = shape.identity() == RowIdentity.SERIES ? shape.time(change) : id;
    return new Print(place, id, ByteBuffer.wrap(digest.digest()).getLong());
  }

  private void add(int field, @Nullable Object value) {
    if (value == null) {
      addNumber(-1);
      return;
    }
    SqlType type = own.get(field);
    SqlType target = onBase.get(field);
    String text =
        type.base().equals(target) || !Shape.sent(type).equals(type.base())
            ? Values.output(value, type, TypeContext.DEFAULT)
            : Values.output(
                Casts.convert(requireNonNull(exact(value, target)), target),
                target,
                TypeContext.DEFAULT);
    byte[] bytes = ValueCodec.utf8(text);
    addNumber(bytes.length);
    digest.update(bytes);
  }

  private void addNumber(long number) {
    digest.update(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
  }

  /// Returns a value for a column. A cast would round a float to 15 digits.
  public static @Nullable Object exact(@Nullable Object value, SqlType column) {
    return (value instanceof Double || value instanceof Float) && column.equals(SqlType.DECIMAL)
        ? Casts.convert(Values.toText(((Number) value).doubleValue()), column)
        : value;
  }
}
