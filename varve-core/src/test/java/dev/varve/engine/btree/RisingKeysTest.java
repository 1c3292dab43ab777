package dev.varve.engine.btree;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.Varve;
import dev.varve.kv.Cursor;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyWriter;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import java.util.Arrays;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class RisingKeysTest {
  /// Runs start anywhere, so they continue, overwrite and run into each other.
  @ParameterizedTest
  @ValueSource(ints = {4, 32, 256})
  void runs_in_the_middle_of_a_tree_agree_with_a_sorted_map(int order) {
    Random random = new Random(order);
    TreeMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
    try (Store store = Varve.inMemory()) {
      Keyspace tree = store.keyspace("tree", KeyspaceOptions.of(EngineKind.BTREE).withOrder(order));
      for (int commit = 0; commit < 25; commit++) {
        WriteBatch batch = new WriteBatch();
        for (int run = 0; run < 4; run++) {
          int table = random.nextInt(4);
          int from = random.nextInt(6000);
          int to = from + random.nextInt(600);
          if (random.nextInt(5) == 0) {
            batch.deleteRange(tree, KeyRange.of(key(table, from), key(table, to)));
            model.subMap(key(table, from), key(table, to)).clear();
          }
          for (int id = from; id < to - 100; id++) {
            byte[] value = new byte[random.nextInt(1 + 70 * table)];
            random.nextBytes(value);
            batch.put(tree, key(table, id), value);
            model.put(key(table, id), value);
          }
        }
        store.write(batch);
      }
      assertEquals(model.size(), tree.count());
      try (Cursor cursor = tree.cursor(KeyRange.all())) {
        cursor.seekToFirst();
        model.forEach(
            (key, value) -> {
              assertArrayEquals(key, cursor.key());
              assertArrayEquals(value, tree.get(key));
              cursor.next();
            });
      }
    }
  }

  private static byte[] key(int table, long id) {
    return new KeyWriter().writeByte(table).writeLong(id).toByteArray();
  }
}
