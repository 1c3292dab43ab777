package dev.varve.sql.upgrade;

import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.column.SeriesView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Replaces the segments of [format 1][FirstSegmentFormat], a few in each batch. No row changes, so
/// writers can continue.
final class SegmentUpgrade {
  private static final int BATCH_BYTES = 256 << 10;

  private record Replacement(byte[] key, byte[] old, byte[] converted) {}

  private SegmentUpgrade() {}

  static void run(SqlStore store) {
    for (Table table : store.schema().tablesOfAllDatabases()) {
      if (table.space().columnar() && !table.space().banded()) {
        convert(store, table.space());
      }
    }
  }

  private static void convert(SqlStore store, Space space) {
    KeyRange rest = KeyRange.prefix(latest(store, space).segmentPrefix);
    for (List<Replacement> next = find(store, space, rest);
        !next.isEmpty();
        next = find(store, space, rest)) {
      replace(store, space, next);
      rest = rest.intersect(KeyRange.greaterThan(next.getLast().key));
    }
  }

  private static SeriesView latest(SqlStore store, Space space) {
    return new SeriesView(store.columns, space, store.latest(space), false);
  }

  private static List<Replacement> find(SqlStore store, Space space, KeyRange headers) {
    List<Replacement> found = new ArrayList<>();
    long bytes = 0;
    try (Cursor cursor = store.latest(space).cursor(headers)) {
      for (boolean more = cursor.seekToFirst(); more && bytes < BATCH_BYTES; more = cursor.next()) {
        if (cursor.valueSize() > 0 && cursor.borrowValue().get(0) == FirstSegmentFormat.VERSION) {
          byte[] old = cursor.value();
          found.add(new Replacement(cursor.key(), old, FirstSegmentFormat.convert(old)));
          bytes += old.length;
        }
      }
    }
    return found;
  }

  private static void replace(SqlStore store, Space space, List<Replacement> segments) {
    Keyspace keyspace = store.keyspace(space.engine());
    WriteBatch batch = new WriteBatch().markFreesSpace();
    store.committer.serially(() -> {
      SeriesView view = latest(store, space);
      long size = view.size();
      for (Replacement each : segments) {
        // A writer may have rewritten or deleted the segment since it was read.
        if (Arrays.equals(view.stored.get(each.key), each.old)) {
          batch.put(keyspace, each.key, each.converted);
          size += each.converted.length - each.old.length;
        }
      }
      if (batch.size() > 0) {
        store.committer.write(
            batch.put(keyspace, view.sizeKey, view.sizeValue(size, view.sizeKey)));
      }
    });
  }
}
