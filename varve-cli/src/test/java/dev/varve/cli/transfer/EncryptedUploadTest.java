package dev.varve.cli.transfer;

import static dev.varve.cli.Loads.expect;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.cli.Loads;
import dev.varve.kv.EncryptionKey;
import dev.varve.kv.Store;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.sql.FileLoader;
import dev.varve.server.sql.SqlService;
import dev.varve.server.sql.Upload;
import dev.varve.sql.type.SqlException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// No form of an upload to an encrypted store is on disk in plaintext, while it waits or loads.
final class EncryptedUploadTest {
  private static final int ROWS = 3000;

  private final String secret = "s" + UUID.randomUUID();
  private final Store store;
  private final SqlService service;
  private final Path directory;

  EncryptedUploadTest(@TempDir Path directory) {
    this.directory = directory;
    store = Varve.builder(directory.resolve("store")).key(EncryptionKey.generate()).open();
    service = ServerFilesTest.serviceOf(store, ServerConfig.defaults());
  }

  @AfterEach
  void close() {
    service.close();
    store.close();
  }

  private void requireNoPlaintext() {
    try (Stream<Path> entries = Files.list(Path.of(System.getProperty("java.io.tmpdir")))) {
      entries
          .filter(each -> each.getFileName().toString().matches("varve-(upload|load|recording).*"))
          .forEach(each -> assertFalse(holdsSecret(each), each::toString));
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private boolean holdsSecret(Path path) {
    try {
      if (!Files.isDirectory(path)) {
        return Files.size(path) < 1 << 22 && Files.readString(path, ISO_8859_1).contains(secret);
      }
      try (Stream<Path> files = Files.list(path)) {
        return files.anyMatch(this::holdsSecret);
      }
    } catch (IOException _) {
      // The file belongs to another process.
      return false;
    }
  }

  private long load(String name, byte[] content) {
    try (Upload upload = new Upload(service, new ServerFilesTest.Administrator(), name)) {
      for (int at = 0; at < content.length; at += 5000) {
        upload.append(ByteBuffer.wrap(content, at, Math.min(5000, content.length - at)));
      }
      requireNoPlaintext();
      assertFalse(upload.preview(List.of()).isEmpty());
      FileLoader.Listener watcher =
          new FileLoader.Listener() {
            @Override
            public void note(String text) {
              requireNoPlaintext();
            }
          };
      return upload.load(List.of(), watcher).stream().mapToLong(FileLoader.Loaded::loaded).sum();
    }
  }

  @Test
  @Tag("slow")
  void text_archives_and_workbooks() throws IOException {
    byte[] csv = ("id,word\n" + ("1," + secret + "\n").repeat(ROWS)).getBytes(UTF_8);
    assertEquals(ROWS, load("plain.csv", csv));
    byte[] zip = Packed.zip("inner.zip", Packed.zip("packed.csv", csv));
    assertEquals(ROWS, load("outer.zip", zip));
    SqlException cut =
        assertThrows(SqlException.class, () -> load("cut.zip", Arrays.copyOf(zip, 99)));
    assertTrue(cut.reason().contains("cut.zip is truncated or corrupt"), cut::reason);
    String rows = Packed.row(1, "a", "b") + Packed.row(2, secret, Packed.number(0, "1"));
    assertEquals(1, load("book.xlsx", Packed.workbook(rows)));
  }

  @Test
  void sqlite_databases_and_dumps() throws Exception {
    String script =
        """
        CREATE TABLE %%s AS WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT %d)
        SELECT '%s' AS word FROM n;
        """
            .formatted(ROWS, secret);
    Path file = directory.resolve("a.db");
    try (Connection sqlite = DriverManager.getConnection("jdbc:sqlite:" + file.toUri());
        Statement statement = sqlite.createStatement()) {
      statement.execute("PRAGMA journal_mode = WAL");
      statement.executeUpdate(script.formatted("a"));
    }
    assertEquals(ROWS, load("a.zip", Packed.zip("a.db", Files.readAllBytes(file))));
    String dump = "BEGIN TRANSACTION;\n" + script.formatted("b") + "COMMIT;";
    assertEquals(ROWS, load("b.sql", dump.getBytes(UTF_8)));
  }

  @Test
  @Tag("slow")
  void parquet_and_recordings() throws IOException {
    Path file = directory.resolve("a.parquet");
    try (Loads source = new Loads()) {
      String query =
          "SELECT i, '%s' || i AS word FROM generate_series(1, %d) i".formatted(secret, ROWS);
      expect(0, "", source.run("sql", "--parquet", file.toString(), query));
    }
    assertEquals(ROWS, load("a.parquet", Files.readAllBytes(file)));
    Path recording = Path.of("../testing/varve-compatibility/recordings/run-0.mcap");
    assertTrue(load("run.mcap", Files.readAllBytes(recording)) > 0);
  }
}
