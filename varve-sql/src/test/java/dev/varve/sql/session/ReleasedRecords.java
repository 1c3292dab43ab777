package dev.varve.sql.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.Varve;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Store;
import dev.varve.sql.storage.Storage;
import java.io.IOException;
import java.io.InputStream;
import java.util.HexFormat;

/// Loads catalogs that release 0.1.1 wrote. A file has a key and a value in each line.
public final class ReleasedRecords {
  private ReleasedRecords() {}

  public static Store store(String file) throws IOException {
    try (InputStream records = ReleasedRecords.class.getResourceAsStream(file)) {
      Store store = Varve.inMemory();
      Keyspace catalog = store.layerKeyspace(Storage.LAYER, "catalog", Storage.options("catalog"));
      for (String line : new String(records.readAllBytes(), UTF_8).lines().toList()) {
        String[] parts = line.split(" ", -1);
        catalog.put(HexFormat.of().parseHex(parts[0]), HexFormat.of().parseHex(parts[1]));
      }
      return store;
    }
  }
}
