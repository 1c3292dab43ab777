package dev.varve.sql.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.outbox.OutboxSelection;
import dev.varve.sql.storage.outbox.OutboxSelection.Sent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Converts a device's records of version 1 to version 2.
///
/// No step rewrites them, because a prepared transaction can hold an outbox's records and commit
/// their old form later. Each is converted when it is read, and stored with its next change.
final class SyncRecords {
  private static final byte VERSION = 2;

  private SyncRecords() {}

  /// Release 0.2.0 did not store the latest evicted time.
  static byte[] losses(byte[] record) {
    return extended(record, Long.BYTES).putLong(Long.MIN_VALUE).array();
  }

  /// Releases 0.3.0 and 0.4.0 did not store the table's predecessor, so it has none.
  static byte[] name(byte[] record) {
    return extended(record, Integer.BYTES + Long.BYTES).array();
  }

  private static ByteBuffer extended(byte[] record, int added) {
    return ByteBuffer.allocate(record.length + added).put(record).put(0, VERSION);
  }

  /// Release 0.2.0 stored only the columns' names. Their positions identify them if none was
  /// dropped. A column that is not identified, or whose text depends on the catalog, counts as
  /// gone, so that the table is sent again.
  static byte[] selection(byte[] record, Table table) {
    ByteBuffer in = ByteBuffer.wrap(record).position(1);
    int slots = in.getInt();
    List<String> texts = List.of(UTF_8.decode(in).toString().split("\0", -1));
    List<String> names = texts.subList(1, texts.size());
    List<Sent> present =
        OutboxSelection.of("", table, null).columns().stream()
            .filter(column -> column.slot() < slots)
            .toList();
    List<Sent> sent = new ArrayList<>();
    for (int i = 0; i < names.size(); i++) {
      boolean same =
          present.size() == names.size()
              && present.get(i).name().equals(names.get(i))
              && present.get(i).spellings().isEmpty();
      sent.add(same ? present.get(i) : new Sent(names.get(i), OutboxSelection.GONE, Set.of()));
    }
    return new OutboxSelection(texts.getFirst(), slots, sent).encode();
  }
}
