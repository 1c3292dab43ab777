package dev.varve.sync.base;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.row.IndexRange;
import dev.varve.sql.storage.write.TableWriter;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.StreamedBytes;
import dev.varve.sync.protocol.Bytes;
import dev.varve.sync.protocol.Messages;
import dev.varve.sync.protocol.Shape;
import dev.varve.sync.tables.Statements;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Keeps the parts of a large message in `varve_sync.parts_v1` until the last one arrives. The
/// checksum of the message rejects parts of different ones.
final class ReceivedParts {
  private static final int PARTS_MAX = Messages.BODY_BYTES_MAX / Messages.PART_BYTES_MIN;

  private ReceivedParts() {}

  /// Stores a part on the base, or returns the whole message if it is the last.
  static byte @Nullable [] receive(Statements statements, Shape shape, Bytes.In in) {
    long number = in.upTo(PARTS_MAX);
    boolean last = in.count(1) == 1;
    byte[] part = new byte[in.buffer().remaining()];
    in.buffer().get(part);
    if (last) {
      return statements.runAs(
          null, context -> join(statements.caller(), context, shape, number, part));
    }
    if ((number + 1) * part.length > Messages.BODY_BYTES_MAX) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED, "a sync message may have at most 272 MiB");
    }
    var _ = statements.runAs(null, context -> drain(context, shape, number, _ -> {}));
    var _ =
        statements.runAs(
            null,
            context -> {
              TableWriter.of(context, table(context))
                  .insert(new Object[] {shape.device(), shape.name(), number, part});
              return true;
            });
    return null;
  }

  private static Table table(StatementContext context) {
    return Registry.table(context, "parts_v1");
  }

  private static byte[] join(
      StatementContext caller, StatementContext context, Shape shape, long count, byte[] last) {
    @Nullable Object[] first =
        context
            .reads()
            .get(table(context), new Object[] {shape.device(), shape.name(), 0L}, new int[] {3});
    long size =
        count * (first == null ? 0 : StreamedBytes.length(requireNonNull(first[0]))) + last.length;
    caller.charge(size);
    ByteBuffer whole = ByteBuffer.allocate((int) Math.min(size, Messages.BODY_BYTES_MAX));
    var _ =
        drain(
            context,
            shape,
            0,
            part ->
                whole.put(
                    StreamedBytes.whole(part),
                    0,
                    Math.min(whole.remaining(), StreamedBytes.length(part))));
    if (first == null || whole.remaining() != last.length) {
      throw DevicePosition.stale("the base lacks parts of a message");
    }
    return whole.put(last).array();
  }

  /// Deletes the parts from a number on, and returns how many there were.
  static int drain(StatementContext context, Shape shape, long from, Consumer<Object> action) {
    Table table = table(context);
    int count = 0;
    try (RowCursor rows =
        context
            .reads()
            .scan(
                table,
                requireNonNull(table.primaryKey()),
                new IndexRange(
                    new Object[] {shape.device(), shape.name()}, from, true, null, false),
                false,
                new int[] {3})) {
      for (; rows.next(); count++) {
        action.accept(requireNonNull(rows.row()[0]));
        var _ = TableWriter.of(context, table).delete(rows.key());
      }
    }
    return count;
  }
}
