package dev.varve.txn;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.base.Bytes;
import dev.varve.engine.EngineCursor;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Codecs;
import dev.varve.kv.ConflictException;
import dev.varve.kv.Cursor;
import dev.varve.kv.Isolation;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Savepoint;
import dev.varve.kv.Store;
import dev.varve.kv.Transaction;
import dev.varve.kv.TransactionOptions;
import java.time.Duration;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The engine work of a transaction's cursors is linear in what the transaction does.
class LargeTransactionTest {
  private static final int COUNT = 2000;

  private final NavigableSet<byte[]> stored = new TreeSet<>(Bytes::compare);
  private final TransactionAccess transaction =
      new TransactionAccess(false, ByteSize.ofBytes(1 << 30));
  private final KeyspaceAccess keyspace = transaction.add(1, "k");
  private int moves;

  LargeTransactionTest() {
    IntStream.range(0, COUNT).forEach(i -> stored.add(key(i)));
  }

  private static byte[] key(int number) {
    return Codecs.INTEGER.encode(number);
  }

  private final class CountingCursor implements EngineCursor {
    private byte[] at;

    private boolean move(byte[] to) {
      moves++;
      at = to;
      return at != null;
    }

    @Override
    public boolean seekToFirst() {
      return move(stored.first());
    }

    @Override
    public boolean seekToLast() {
      return move(stored.last());
    }

    @Override
    public boolean seek(byte[] key) {
      return move(stored.ceiling(key));
    }

    @Override
    public boolean seekForPrevious(byte[] key) {
      return move(stored.floor(key));
    }

    @Override
    public boolean next() {
      return move(stored.higher(at));
    }

    @Override
    public boolean previous() {
      return move(stored.lower(at));
    }

    @Override
    public byte[] key() {
      return at;
    }

    @Override
    public byte[] value() {
      return at;
    }

    @Override
    public long valueSize() {
      return at.length;
    }
  }

  private EngineCursor cursor() {
    return keyspace.over(new CountingCursor(), KeyRange.all(), 0);
  }

  private void assertLinear() {
    assertTrue(moves < 10 * COUNT, moves + " moves");
  }

  @Test
  void rewriting_every_entry_repeatedly() {
    EngineCursor cursor = cursor();
    for (int pass = 0; pass < 2; pass++) {
      for (boolean valid = cursor.seekToFirst(); valid; valid = cursor.next()) {
        transaction.put(keyspace, cursor.key(), key(pass));
      }
      for (boolean valid = cursor.seekToLast(); valid; valid = cursor.previous()) {
        transaction.put(keyspace, cursor.key(), key(pass));
      }
    }
    assertLinear();
  }

  @Test
  void draining_a_queue_from_both_ends() {
    for (int i = 0; i < COUNT; i++) {
      EngineCursor cursor = cursor();
      assertTrue(i % 2 == 0 ? cursor.seekToFirst() : cursor.seekToLast());
      transaction.delete(keyspace, cursor.key());
    }
    assertFalse(cursor().seekToFirst());
    assertLinear();
  }

  @Test
  void seeking_into_deleted_ranges() {
    for (int i = 1; i < COUNT; i++) {
      transaction.deleteRange(keyspace, KeyRange.of(key(i - 1), key(i)));
      EngineCursor cursor = cursor();
      assertTrue(cursor.seekToFirst());
      assertArrayEquals(key(i), cursor.key());
    }
    assertLinear();
  }

  @Test
  void serializable_cursor_that_turns_around_keeps_its_whole_read_range() {
    try (Store store = Varve.inMemory()) {
      Keyspace data = store.keyspace("k");
      IntStream.range(0, 5).forEach(i -> data.put(key(i), key(i)));
      try (Transaction tx = store.begin(Isolation.SERIALIZABLE);
          Cursor cursor = tx.view(data).cursor()) {
        assertTrue(cursor.seekToFirst() && cursor.next() && cursor.next() && cursor.previous());
        tx.put(data, key(9), key(9));
        data.delete(key(0));
        assertThrows(ConflictException.class, tx::commit);
      }
    }
  }

  @Test
  void read_committed_sees_an_insert_among_keys_that_it_deleted() {
    try (Store store = Varve.inMemory();
        Transaction tx = store.begin(Isolation.READ_COMMITTED)) {
      Keyspace data = store.keyspace("k");
      for (int i = 0; i < 100; i += 2) {
        data.put(key(i), key(i));
        tx.delete(data, key(i));
      }
      assertNull(tx.view(data).first());
      data.put(key(51), key(51));
      assertArrayEquals(key(51), tx.view(data).first().key());
    }
  }

  @Test
  void cursor_agrees_with_a_model_under_deletes_and_rollbacks() {
    try (Store store = Varve.inMemory()) {
      Keyspace data = store.keyspace("k");
      TreeMap<Integer, Integer> initial = new TreeMap<>();
      IntStream.range(0, 100).forEach(i -> initial.put(2 * i, i));
      initial.forEach((key, value) -> data.put(key(key), key(value)));
      for (int seed = 0; seed < 200; seed++) {
        try (Transaction tx =
            store.begin(
                TransactionOptions.of(Isolation.SNAPSHOT).withTimeout(Duration.ofHours(1)))) {
          compareWithModel(tx, data, initial, new Random(seed));
        }
      }
    }
  }

  private static void compareWithModel(
      Transaction tx, Keyspace data, NavigableMap<Integer, Integer> initial, Random random) {
    TreeMap<Integer, Integer> model = new TreeMap<>(initial);
    NavigableMap<Integer, Integer> saved = initial;
    Savepoint savepoint = tx.savepoint();
    NavigableMap<Integer, Integer> visible = model.subMap(20, true, 180, false);
    Integer at = null;
    try (Cursor cursor = tx.view(data).cursor(KeyRange.of(key(20), key(180)))) {
      for (int step = 0; step < 200; step++) {
        int from = random.nextInt(200);
        int to = from + random.nextInt(40);
        switch (random.nextInt(16)) {
          case 0, 1 -> {
            IntStream.range(from, to).forEach(i -> tx.delete(data, key(i)));
            model.subMap(from, to).clear();
          }
          case 2 -> {
            tx.deleteRange(data, KeyRange.of(key(from), key(to)));
            model.subMap(from, to).clear();
          }
          case 3 -> {
            if (from < 40) {
              savepoint = tx.savepoint();
              saved = new TreeMap<>(model);
            }
            tx.rollbackTo(savepoint);
            model.clear();
            model.putAll(saved);
          }
          case 4, 5, 6 -> {
            tx.put(data, key(from), key(step));
            model.put(from, step);
          }
          case 7 -> assertEquals(model.size(), tx.view(data).count());
          default ->
              at = move(cursor, visible, to % 3 == 0 ? null : at, from, random.nextBoolean());
        }
      }
    }
  }

  private static Integer move(
      Cursor cursor, NavigableMap<Integer, Integer> model, Integer at, int target, boolean up) {
    Integer expected;
    if (at == null) {
      expected = up ? model.ceilingKey(target) : model.floorKey(target);
      assertEquals(
          expected != null, up ? cursor.seek(key(target)) : cursor.seekForPrevious(key(target)));
    } else {
      expected = up ? model.higherKey(at) : model.lowerKey(at);
      assertEquals(expected != null, up ? cursor.next() : cursor.previous());
    }
    if (expected != null) {
      assertArrayEquals(key(expected), cursor.borrowKey().toArray());
      assertArrayEquals(key(model.get(expected)), cursor.borrowValue().toArray());
    }
    return expected;
  }
}
