package dev.varve.sql.storage.row;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.varve.Varve;
import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.Snapshot;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import dev.varve.testing.Samples;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/// Compares an overlay with a store that has applied its batches.
final class OverlayViewTest {
  private final Random random = new Random(1);

  private byte[] key() {
    return new byte[] {(byte) (120 + random.nextInt(16))};
  }

  @Test
  void it_shows_the_last_batch_however_many_are_stored() {
    try (Store store = Varve.inMemory()) {
      Keyspace rows = store.keyspace("rows");
      Keyspace records = store.keyspace("records");
      for (int round = 0; round < Samples.size(200, 20_000); round++) {
        List<PendingBatch> pending = new ArrayList<>();
        List<WriteBatch> batches = new ArrayList<>();
        for (byte i = 0; i < 3; i++) {
          byte[] marker = {i};
          records.put(marker, marker);
          batches.add(randomBatch(rows).delete(records, marker));
          pending.add(PendingBatch.of(records, marker, batches.getLast()));
        }
        int stored = random.nextInt(4);
        batches.subList(0, stored).forEach(store::write);
        if (stored == 3) {
          store.write(randomBatch(rows));
        }
        try (Snapshot snapshot = store.snapshot()) {
          batches.subList(stored, 3).forEach(store::write);
          compare(rows, OverlayView.of(rows, pending, keyspace -> keyspace.at(snapshot)));
        }
      }
      assertNull(
          PendingBatch.of(records, key(), new WriteBatch().deleteRange(rows, KeyRange.all())));
    }
  }

  private WriteBatch randomBatch(Keyspace rows) {
    WriteBatch batch = new WriteBatch();
    for (int i = 0; i < 4; i++) {
      var _ =
          random.nextBoolean()
              ? batch.put(rows, key(), new byte[random.nextInt(50)])
              : batch.delete(rows, key());
    }
    return batch;
  }

  private void compare(KeyspaceView expected, KeyspaceView actual) {
    KeyRange range =
        random.nextBoolean()
            ? KeyRange.all()
            : KeyRange.atLeast(key()).intersect(KeyRange.lessThan(key()));
    try (Cursor wanted = expected.cursor(range);
        Cursor found = actual.cursor(range)) {
      for (int step = 0; step < 60; step++) {
        byte[] key = key();
        assertArrayEquals(expected.get(key), actual.get(key));
        Predicate<Cursor> move =
            switch (random.nextInt(wanted.isValid() ? 10 : 4)) {
              case 0 -> Cursor::seekToFirst;
              case 1 -> Cursor::seekToLast;
              case 2 -> cursor -> cursor.seek(key);
              case 3 -> cursor -> cursor.seekForPrevious(key);
              case 4, 5, 6 -> Cursor::next;
              default -> Cursor::previous;
            };
        assertEquals(move.test(wanted), move.test(found));
        assertEquals(wanted.isValid(), found.isValid());
        if (wanted.isValid()) {
          assertArrayEquals(wanted.key(), found.borrowKey().toArray());
          assertArrayEquals(wanted.value(), found.borrowValue().toArray());
          assertEquals(wanted.valueSize(), found.valueSize());
        }
      }
    }
  }
}
