package dev.varve.foreign;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.ImportFormat;
import dev.varve.kv.ImportMode;
import dev.varve.kv.ImportSource;
import dev.varve.kv.KeyRange;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.VarveException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;

/// The result of importing one keyspace of a source.
record Imported(Map<String, String> entries, String warnings) {
  static Imported from(ImportFormat format, Path path, String keyspace, String types)
      throws IOException {
    try (Store store = Varve.inMemory();
        ImportFormat.Opened opened = format.open(path, types)) {
      ImportSource source =
          opened.sources().stream()
              .filter(each -> each.keyspace().equals(keyspace))
              .findFirst()
              .orElseThrow();
      var _ = store.importFrom(List.of(source), path, ImportMode.INTO_EMPTY, ProgressListener.NONE);
      Map<String, String> entries = new TreeMap<>();
      store
          .keyspace(keyspace)
          .entries(KeyRange.all(), 10_000)
          .forEach(
              entry ->
                  entries.put(new String(entry.key(), UTF_8), new String(entry.value(), UTF_8)));
      return new Imported(entries, String.join("\n", source.warnings()));
    }
  }

  static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  static void assertRejected(String message, Callable<?> action) {
    Exception failure = assertThrows(Exception.class, action::call);
    assertTrue(
        failure instanceof IOException || failure instanceof VarveException, failure.toString());
    assertTrue(failure.getMessage().contains(message), failure.toString());
  }

  void assertWarns(String message) {
    assertTrue(warnings.contains(message), warnings);
  }
}
