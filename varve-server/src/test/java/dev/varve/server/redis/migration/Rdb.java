package dev.varve.server.redis.migration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.server.TestClient;
import dev.varve.server.TestServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.HexFormat;

/// Files that Redis and Valkey wrote after `commands.txt`, and ways into and out of a server.
final class Rdb {
  private Rdb() {}

  static byte[] resource(String name) throws IOException {
    try (InputStream in = Rdb.class.getResourceAsStream("/dev/varve/server/rdb/" + name)) {
      return in.readAllBytes();
    }
  }

  static Store store() {
    return Varve.inMemory(StoreOptions.defaults().withMemory(ByteSize.ofMebibytes(128)));
  }

  static RdbImport.Report load(Store store, byte[]... files) throws IOException {
    try (RdbImport target = new RdbImport(store)) {
      for (byte[] file : files) {
        target.add(new ByteArrayInputStream(file), _ -> {});
      }
      return target.finish();
    }
  }

  static TestServer serve(byte[] file) throws IOException {
    Store store = store();
    load(store, file);
    return new TestServer(store, "http-port=off");
  }

  static byte[] export(TestServer server) throws IOException {
    try (TestClient client = server.connect()) {
      client.expect("REPLCONF capa eof rdb-only 1", "OK");
      String sent =
          new String(client.send("SYNC").socket.getInputStream().readAllBytes(), ISO_8859_1)
              .stripLeading();
      assertTrue(sent.startsWith("$EOF:") && sent.endsWith(sent.substring(5, 45)));
      return sent.substring(47, sent.length() - 40).getBytes(ISO_8859_1);
    }
  }

  /// Returns a file without a checksum, from records in hexadecimal.
  static byte[] of(String records) {
    return HexFormat.of()
        .parseHex(("524544495330303039" + records + "ff0000000000000000").replace(" ", ""));
  }
}
