package dev.varve.store.commit;

import dev.varve.base.Bytes;
import dev.varve.kv.MutationReader;
import dev.varve.kv.MutationWriter;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// What is kept of a prepared transaction, as bytes; `docs/format/prepared.md` has the table.
///
/// @param preparedMillis when it was prepared, milliseconds since 1970
/// @param bytes the record; whoever has it leaves it alone
/// @param dependencies where that begins what it depends on; what it writes lies before
/// @threads immutable
public record PreparedRecord(long preparedMillis, byte[] bytes, int dependencies) {
  private static final byte VERSION = 1;
  private static final int MILLIS = 1;
  private static final int WRITES_LENGTH = 9;
  private static final int WRITES = 13;

  /// Encodes one.
  public static PreparedRecord of(
      long preparedMillis, MutationWriter writes, MutationWriter dependencies) {
    int from = MutationWriter.HEADROOM_BYTES;
    int behind = WRITES + writes.byteSize();
    byte[] bytes = new byte[Math.addExact(behind, dependencies.byteSize())];
    bytes[0] = VERSION;
    Bytes.putLong(bytes, MILLIS, preparedMillis);
    Bytes.putInt(bytes, WRITES_LENGTH, writes.byteSize());
    System.arraycopy(writes.array(), from, bytes, WRITES, writes.byteSize());
    System.arraycopy(dependencies.array(), from, bytes, behind, dependencies.byteSize());
    return new PreparedRecord(preparedMillis, bytes, behind);
  }

  /// Decodes one, or answers null when these bytes are none.
  public static @Nullable PreparedRecord decode(byte[] bytes) {
    if (bytes.length < WRITES || bytes[0] != VERSION) {
      return null;
    }
    int length = Bytes.getInt(bytes, WRITES_LENGTH);
    if (length < 0 || length > bytes.length - WRITES) {
      return null;
    }
    PreparedRecord record =
        new PreparedRecord(Bytes.getLong(bytes, MILLIS), bytes, WRITES + length);
    return isSound(record.writes()) && isSound(record.held()) ? record : null;
  }

  private static boolean isSound(MutationReader mutations) {
    while (mutations.next()) {
      switch (mutations.kind()) {
        case PUT, DELETE, DELETE_RANGE -> {}
        case INGEST, CREATE_KEYSPACE, DROP_KEYSPACE -> {
          return false;
        }
      }
    }
    return mutations.problem() == null;
  }

  /// What it writes.
  public MutationReader writes() {
    return new MutationReader().reset(bytes, WRITES, dependencies);
  }

  /// What else nobody may write: an empty put for each key that it has locked, a delete for each
  /// key and range that it has read.
  public MutationReader held() {
    return new MutationReader().reset(bytes, dependencies, bytes.length);
  }

  /// Copies the mutation that `from` stands on, as one of another keyspace.
  public static void copy(MutationReader from, int keyspace, MutationWriter to) {
    switch (from.kind()) {
      case PUT -> to.put(keyspace, from.key(), from.value());
      case DELETE -> to.delete(keyspace, from.key());
      case DELETE_RANGE -> to.deleteRange(keyspace, from.range());
      case INGEST, CREATE_KEYSPACE, DROP_KEYSPACE ->
          throw new IllegalStateException("no transaction does " + from.kind());
    }
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof PreparedRecord same && Arrays.equals(bytes, same.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  /// Says only how long it is: keys and values do not belong in logs.
  @Override
  public String toString() {
    return "PreparedRecord[" + bytes.length + " B]";
  }
}
