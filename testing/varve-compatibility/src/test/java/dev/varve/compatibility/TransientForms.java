package dev.varve.compatibility;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Entry;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Store;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.stream.Stream;

/// Checks that a killed store has the forms of data that background work soon replaces. A fixture
/// without them would pass every test.
final class TransientForms {
  private TransientForms() {}

  static void requireIn(Path directory) {
    try (Store store = Varve.builder(directory).readOnly().open()) {
      assertTrue(keys(store, "sql", "catalog").anyMatch(key -> key[0] == 'b'), "no borrowed table");
      assertTrue(
          keys(store, "redis", "parts")
              .anyMatch(
                  key -> key.length > 16 && ByteBuffer.wrap(key).getLong(8) == Long.MAX_VALUE),
          "no change log");
    }
  }

  private static Stream<byte[]> keys(Store store, String layer, String name) {
    Keyspace keyspace = store.findLayerKeyspace(layer, name).orElseThrow();
    return keyspace.entries(KeyRange.all(), 100_000).stream().map(Entry::key);
  }
}
