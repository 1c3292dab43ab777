package dev.varve.store;

import static dev.varve.store.TransactionFixture.b;
import static dev.varve.store.TransactionFixture.n;
import static dev.varve.store.TransactionFixture.number;
import static dev.varve.store.TransactionFixture.s;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.StoreGuard;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.Cursor;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Isolation;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.LimitException;
import dev.varve.kv.NamedSnapshot;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Snapshot;
import dev.varve.kv.SnapshotTooOldException;
import dev.varve.kv.Store;
import dev.varve.kv.StoreClosedException;
import dev.varve.kv.Transaction;
import dev.varve.kv.UsageException;
import dev.varve.store.state.OwnKeyspaces;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Snapshots with names, and moments that are read by their numbers.
@ExtendWith(StoreGuard.class)
final class NamedSnapshotTest {
  private static final int KEYS = 3000;

  private final MemoryFileSystem fs = new MemoryFileSystem();

  private Store open() {
    return StoreFixture.openThreaded(fs, TransactionFixture.options());
  }

  private static List<String> names(Store store) {
    return store.snapshots().stream().map(NamedSnapshot::name).toList();
  }

  private static void fill(Keyspace keyspace, long plus) {
    for (int i = 0; i < KEYS; i++) {
      keyspace.put(n(i), n(i + plus));
    }
  }

  private static void requireFilled(KeyspaceView view, long plus) {
    int found = 0;
    try (Cursor cursor = view.cursor()) {
      for (boolean valid = cursor.seekToFirst(); valid; valid = cursor.next()) {
        assertEquals(
            number(view, cursor.key()), dev.varve.base.Bytes.getLongBigEndian(cursor.value(), 0));
        found++;
      }
    }
    assertEquals(KEYS, found);
    assertEquals(KEYS, view.count());
    for (int i = 0; i < KEYS; i += 97) {
      assertEquals(i + plus, number(view, n(i)));
    }
    assertNull(view.get(b("later")));
  }

  @ParameterizedTest
  @EnumSource(EngineKind.class)
  @Tag("slow")
  void it_stays_as_it_was_whatever_is_written_flushed_and_reopened(EngineKind engine) {
    try (Store store = open()) {
      Keyspace keyspace = TransactionFixture.keyspace(store, engine);
      fill(keyspace, 1);
      store.createSnapshot("first");
      fill(keyspace, 2);
      keyspace.put(b("later"), b("later"));
      store.createSnapshot("second");
      keyspace.clear();
      try (Snapshot first = store.snapshot("first")) {
        requireFilled(keyspace.at(first), 1);
      }
      store.flush();
    }
    for (int process = 0; process < 2; process++) {
      try (Store store = open()) {
        Keyspace keyspace = TransactionFixture.keyspace(store, engine);
        assertEquals(List.of("first", "second"), names(store));
        assertEquals(
            List.of(keyspace.name()), store.keyspaces().stream().map(Keyspace::name).toList());
        assertTrue(keyspace.isEmpty());
        try (Snapshot first = store.snapshot("first");
            Snapshot second = store.snapshot("second")) {
          requireFilled(keyspace.at(first), 1);
          assertEquals("later", s(keyspace.at(second).get(b("later"))));
          assertEquals(2, number(keyspace.at(second), n(0)));
          assertTrue(first.sequenceNumber() < second.sequenceNumber());
          if (!engine.isOrdered()) {
            // As the keyspace itself.
            assertThrows(UsageException.class, () -> keyspace.at(first).first(KeyRange.all()));
          }
        }
        assertTrue(store.verify(true, ProgressListener.NONE).isSound());
        store.flush();
      }
    }
  }

  @Test
  void what_is_dropped_is_gone_with_its_files_for_those_who_read_it_too() {
    try (Store store = open()) {
      Keyspace keyspace = store.keyspace("k");
      fill(keyspace, 1);
      store.flush();
      long before = store.stats().diskBytes();
      store.createSnapshot("one");
      assertTrue(store.snapshots().getFirst().fileBytes() > 10_000, () -> "" + store.snapshots());
      assertThrows(UsageException.class, () -> store.createSnapshot("one"));
      Snapshot reader = store.snapshot("one");
      KeyspaceView view = keyspace.at(reader);
      assertEquals(1, number(view, n(0)));
      store.dropSnapshot("one");
      assertThrows(StoreClosedException.class, () -> view.get(n(0)));
      assertThrows(StoreClosedException.class, () -> keyspace.at(reader));
      assertThrows(UsageException.class, () -> store.snapshot("one"));
      assertThrows(UsageException.class, () -> store.dropSnapshot("one"));
      assertEquals(List.of(), names(store));
      store.flush();
      assertTrue(store.stats().diskBytes() <= before + 200_000);
      assertEquals(0, images(store));
      for (String name : List.of("", "x".repeat(256))) {
        assertThrows(LimitException.class, () -> store.createSnapshot(name));
      }
    }
  }

  private static long images(Store store) {
    return ((OpenStore) store)
        .core().keyspaceTable().all().stream()
            .filter(each -> each.name().startsWith(OwnKeyspaces.IMAGE))
            .count();
  }

  @Test
  void what_has_not_changed_is_there_once() {
    try (Store store = open()) {
      Keyspace still = store.keyspace("still");
      Keyspace moving = store.keyspace("moving");
      still.put(b("a"), b("a"));
      for (int i = 0; i < 4; i++) {
        moving.put(b("a"), n(i));
        store.createSnapshot("" + i);
      }
      assertEquals(5, images(store));
      store.dropSnapshot("0");
      assertEquals(4, images(store));
      for (int i = 1; i < 4; i++) {
        try (Snapshot snapshot = store.snapshot("" + i)) {
          assertEquals("a", s(still.at(snapshot).get(b("a"))));
          assertEquals(i, number(moving.at(snapshot), b("a")));
        }
      }
    }
    try (Store store = open()) {
      store.keyspace("still").put(b("a"), b("b"));
    }
    try (Store store = open()) {
      // What an earlier process has changed, nobody knows any more.
      store.createSnapshot("later");
      try (Snapshot snapshot = store.snapshot("later")) {
        assertEquals("b", s(store.keyspace("still").at(snapshot).get(b("a"))));
      }
      for (String name : names(store)) {
        store.dropSnapshot(name);
      }
      assertEquals(0, images(store));
    }
  }

  @Test
  void a_keyspace_that_was_dropped_is_read_by_one_of_its_name() {
    try (Store store = open()) {
      store.keyspace("k").put(b("a"), b("old"));
      store.createSnapshot("one");
      store.dropKeyspace("k");
      Keyspace anew = store.keyspace("k", KeyspaceOptions.of(EngineKind.HASH));
      try (Snapshot snapshot = store.snapshot("one")) {
        assertEquals("old", s(anew.at(snapshot).get(b("a"))));
        assertNull(anew.get(b("a")));
        Keyspace younger = store.keyspace("younger");
        assertThrows(UsageException.class, () -> younger.at(snapshot));
      }
      store.createSnapshot("two");
      try (Snapshot snapshot = store.snapshot("two")) {
        assertTrue(anew.at(snapshot).isEmpty());
      }
    }
  }

  @Test
  void one_stays_when_the_keyspace_gets_another_engine() {
    try (Store store = open()) {
      Keyspace keyspace = store.keyspace("k");
      fill(keyspace, 1);
      store.createSnapshot("full");
      keyspace.clear();
      store.switchEngine(keyspace, KeyspaceOptions.of(EngineKind.BTREE), ProgressListener.NONE);
      store.createSnapshot("empty");
      try (Snapshot full = store.snapshot("full");
          Snapshot empty = store.snapshot("empty")) {
        requireFilled(keyspace.at(full), 1);
        assertTrue(keyspace.at(empty).isEmpty());
      }
    }
  }

  @Test
  void one_that_is_stopped_leaves_nothing() {
    try (Store store = open()) {
      Keyspace keyspace = store.keyspace("k");
      fill(keyspace, 1);
      assertThrows(CancellationException.class, () -> store.createSnapshot("one", _ -> false));
      assertEquals(0, images(store));
      assertThrows(
          IllegalStateException.class,
          () ->
              store.createSnapshot(
                  "one",
                  _ -> {
                    store.createSnapshot("two");
                    return true;
                  }));
      store.createSnapshot("one");
      assertEquals(List.of("one"), names(store));
      assertEquals(1, images(store));
    }
  }

  @Test
  void a_moment_is_read_by_its_number_as_long_as_somebody_reads_it() {
    try (Store store = open()) {
      Keyspace keyspace = store.keyspace("k");
      keyspace.put(b("a"), n(1));
      long now = store.stats().visibleThrough();
      Snapshot newest = store.snapshotAt(now);
      keyspace.put(b("a"), n(2));
      Snapshot again = store.snapshotAt(now);
      newest.close();
      keyspace.put(b("a"), n(3));
      assertEquals(1, number(keyspace.at(again), b("a")));
      assertThrows(SnapshotTooOldException.class, () -> store.snapshotAt(now + 1).close());
      again.close();
      assertThrows(SnapshotTooOldException.class, () -> store.snapshotAt(now).close());
      assertThrows(UsageException.class, () -> store.snapshotAt(now + 3).close());
      assertThrows(UsageException.class, () -> store.snapshotAt(-1).close());
      try (Transaction tx = store.begin(Isolation.SNAPSHOT)) {
        assertEquals(3, number(tx.view(keyspace), b("a")));
        keyspace.put(b("a"), n(4));
        keyspace.put(b("a"), n(5));
        Snapshot same = store.snapshotAt(now + 2);
        assertEquals(3, number(keyspace.at(same), b("a")));
        same.close();
      }
      assertEquals(0, store.stats().snapshots());
      store.createSnapshot("named");
      keyspace.put(b("a"), n(6));
    }
    try (Store store = open()) {
      long sequence = store.snapshots().getFirst().sequenceNumber();
      try (Snapshot named = store.snapshotAt(sequence)) {
        assertEquals(sequence, named.sequenceNumber());
        assertEquals(5, number(store.keyspace("k").at(named), b("a")));
      }
      assertFalse(store.snapshots().isEmpty());
    }
  }
}
