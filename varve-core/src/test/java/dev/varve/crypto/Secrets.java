package dev.varve.crypto;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.kv.BlockCompression;
import dev.varve.kv.BulkLoad;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Cursor;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Isolation;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.Store;
import dev.varve.kv.Transaction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Fills stores with a marker, and finds it in files.
final class Secrets {
  static final String MARKER = "TopSecretMarker";

  private Secrets() {}

  static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }

  static KeyspaceOptions options(EngineKind engine) {
    KeyspaceOptions options = KeyspaceOptions.of(engine);
    return engine == EngineKind.LSM
        ? options.withCompression(BlockCompression.NONE).withBlobThreshold(ByteSize.ofKibibytes(4))
        : options;
  }

  /// Puts the marker in names, keys, values and range bounds, in files and in the log.
  static void fill(Store store, int entries) {
    for (EngineKind engine : EngineKind.values()) {
      Keyspace keyspace = store.keyspace(MARKER + engine, options(engine));
      for (int i = 0; i < entries; i++) {
        keyspace.put(bytes(MARKER + i), bytes(MARKER.repeat(i % 7)), Durability.NONE);
      }
      keyspace.put(bytes(MARKER + "large"), bytes(MARKER.repeat(entries * 40)), Durability.NONE);
      if (engine.isOrdered()) {
        keyspace.deleteRange(KeyRange.prefix(bytes(MARKER + "1")));
      }
    }
    try (BulkLoad load = store.keyspace("bulk", options(EngineKind.LSM)).bulkLoad()) {
      for (int i = entries; i > 0; i--) {
        load.put(bytes(MARKER + i), bytes(MARKER));
      }
      load.commit();
    }
    store.createSnapshot(MARKER);
    store.flush();
    try (Transaction transaction = store.begin(Isolation.SNAPSHOT)) {
      transaction.put(store.keyspace(MARKER + "BTREE"), bytes(MARKER + "prepared"), bytes(MARKER));
      transaction.prepare(MARKER);
    }
    store.keyspace(MARKER + "HASH").put(bytes(MARKER + "log"), bytes(MARKER));
  }

  static Map<String, String> content(Store store) {
    Map<String, String> content = new TreeMap<>();
    for (Keyspace keyspace : store.keyspaces()) {
      content.put(keyspace.name(), keyspace.options().toText());
      try (Cursor cursor = keyspace.cursor()) {
        for (boolean valid = cursor.seekToFirst(); valid; valid = cursor.next()) {
          content.put(
              keyspace.name() + "/" + new String(cursor.key(), ISO_8859_1),
              new String(cursor.value(), ISO_8859_1));
        }
      }
    }
    return content;
  }

  /// Returns the bytes of every file under `root`, by relative path.
  static Map<String, String> files(Path root) throws IOException {
    Map<String, String> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(root)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        files.put(root.relativize(file).toString(), Files.readString(file, ISO_8859_1));
      }
    }
    return files;
  }

  static List<String> filesWithMarker(Path root) throws IOException {
    return files(root).entrySet().stream()
        .filter(file -> file.getValue().contains(MARKER))
        .map(Map.Entry::getKey)
        .toList();
  }
}
