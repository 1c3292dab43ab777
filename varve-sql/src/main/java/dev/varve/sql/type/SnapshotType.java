package dev.varve.sql.type;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// `pg_snapshot` and `txid_snapshot`. A value is kept as its text, as in `10:20:12,15`.
public final class SnapshotType extends DataType {
  public static final SqlType PG_SNAPSHOT =
      new SnapshotType(new Identity("pg_snapshot", 5038, 5039, -1)).type();
  public static final SqlType TXID_SNAPSHOT =
      new SnapshotType(new Identity("txid_snapshot", 2970, 2949, -1)).type();

  /// The transactions that a statement sees: all below `min`, and those below `max` that are not
  /// running.
  public record Value(long min, long max, List<Long> running) {
    /// Throws `IllegalArgumentException` unless the ids are in order.
    public Value {
      expect(min > 0 && min <= max);
      long last = min;
      for (long id : running) {
        expect(id >= last && id < max);
        last = id;
      }
      running = running.stream().distinct().toList();
    }

    /// Reads the text of a value.
    public static Value of(String text) {
      String[] parts = text.split(":", -1);
      expect(parts.length == 3);
      return new Value(
          Long.parseLong(parts[0]),
          Long.parseLong(parts[1]),
          parts[2].isEmpty()
              ? List.of()
              : Stream.of(parts[2].split(",", -1)).map(Long::valueOf).toList());
    }

    /// Returns whether a transaction had ended.
    public boolean sees(long id) {
      return id < max && !running.contains(id);
    }

    @Override
    public String toString() {
      return running.stream()
          .map(String::valueOf)
          .collect(Collectors.joining(",", min + ":" + max + ":", ""));
    }
  }

  private SnapshotType(Identity identity) {
    super(identity);
  }

  @Override
  public Object parse(String text, TypeContext context) {
    return Value.of(text).toString();
  }

  @Override
  public byte[] toBytes(Object value) {
    return ValueCodec.utf8((String) value);
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    return new String(bytes, offset, length, UTF_8);
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    Value ids = Value.of((String) value);
    ByteBuffer out =
        ByteBuffer.allocate(Integer.BYTES + Long.BYTES * (2 + ids.running.size()))
            .putInt(ids.running.size())
            .putLong(ids.min)
            .putLong(ids.max);
    ids.running.forEach(out::putLong);
    return out.array();
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    int count = in.getInt();
    return new Value(in.getLong(), in.getLong(), Stream.generate(in::getLong).limit(count).toList())
        .toString();
  }
}
