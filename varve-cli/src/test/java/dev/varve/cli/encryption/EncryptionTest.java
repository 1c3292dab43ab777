package dev.varve.cli.encryption;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.KeyFile;
import dev.varve.StoreBuilder;
import dev.varve.Varve;
import dev.varve.cli.Ran;
import dev.varve.fs.ForwardingFileSystem;
import dev.varve.fs.OsFileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.server.VarveServer;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.redis.client.RespClient;
import dev.varve.server.reply.Reply;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Writes a marker through the command line, Redis, SQL and JDBC, and looks for it in every file.
final class EncryptionTest {
  private static final String MARKER = "topsecretmarker";

  @TempDir Path root;

  @BeforeEach
  void generateKey() {
    ok("keygen ~key");
  }

  /** Runs a command in which {@code ~NAME} is a file in the test's directory. */
  private Ran run(String line, String... more) {
    return Ran.varve(
        Stream.concat(
                Stream.of(line.split(" ", -1))
                    .map(
                        word -> word.startsWith("~") ? "" + root.resolve(word.substring(1)) : word),
                Stream.of(more))
            .toArray(String[]::new));
  }

  private String ok(String line, String... more) {
    Ran ran = run(line, more);
    assertEquals(0, ran.code(), ran::toString);
    return ran.text();
  }

  private void fails(int code, String message, String line) {
    Ran ran = run(line);
    assertEquals(code, ran.code(), ran::toString);
    assertTrue(ran.err().contains(message), ran::toString);
  }

  private List<String> filesWithMarker() throws IOException {
    List<String> found = new ArrayList<>();
    try (Stream<Path> all = Files.walk(root)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        if (Files.readString(file, ISO_8859_1).contains(MARKER)) {
          found.add(root.relativize(file).toString());
        }
      }
    }
    return found;
  }

  @Test
  @Tag("slow")
  void commands_encrypt_copy_check_and_rotate_a_store() throws IOException {
    ok("-d ~db put -k k a " + MARKER);
    assertFalse(filesWithMarker().isEmpty());
    fails(3, "is not encrypted", "-d ~db --key-file ~key get -k k a");
    fails(2, "needs a closed store and a key", "-d ~db encrypt");
    fails(2, "was not replaced", "keygen ~key");
    fails(2, "takes no --key-file", "--key-file ~key quickstart");
    String keyed = "-d ~db --key-file ~key ";
    assertTrue(ok(keyed + "encrypt").startsWith("encrypted"));
    assertTrue(ok(keyed + "encrypt").contains("already"));
    ok(keyed + "encrypt --again");
    fails(3, "no key was given", "-d ~db get -k k a");
    for (String command :
        List.of(
            "verify --deep",
            "inspect CATALOG",
            "backup ~backups",
            "checkpoint ~copy",
            "salvage ~salvaged",
            "export ~all.export")) {
      ok(keyed + command);
    }
    ok("backups ~backups --check");
    ok("-d ~restored restore ~backups --key-file ~key");
    ok("-d ~imported --key-provider file:" + root.resolve("key") + " import ~all.export");
    for (String copy : List.of("db", "copy", "salvaged", "restored", "imported")) {
      assertEquals(MARKER, ok("-d ~" + copy + " --key-file ~key get -k k a").strip());
    }
    assertEquals(List.of(), filesWithMarker());

    ok("keygen ~next");
    assertTrue(ok(keyed + "rotate-key").contains("is still"));
    assertTrue(ok(keyed + "rotate-key --new-key-file ~next").startsWith("rotated"));
    fails(3, "give the right key", keyed + "get -k k a");
    ok("-d ~db --key-file ~next get -k k a");
    fails(3, "no key was given", "-d ~plain import ~all.export");
    assertFalse(Files.exists(root.resolve("plain")));
    ok("-d ~plain import ~all.export --export-key-file ~key");
    assertEquals(MARKER, ok("-d ~plain get -k k a").strip());
  }

  @Test
  void server_stores_no_plaintext_and_rotates_while_it_runs() throws IOException {
    ServerConfig config =
        ServerConfig.defaults()
            .with("port", "0")
            .with("http-port", "off")
            .with("audit-file", root.resolve("audit.log").toString())
            .with("backup-dir", root.resolve("backups").toString());
    KeyFile keys = KeyFile.at(root.resolve("key"));
    try (Store store = Varve.builder(root.resolve("db")).key(keys).open();
        VarveServer server = VarveServer.start(store, config);
        RespClient client = RespClient.connect("127.0.0.1", server.port())) {
      String remote = "--server 127.0.0.1:" + server.port() + " ";
      for (String command :
          List.of("SET @ @ EX 9999", "HSET @h @ @", "RPUSH @l @", "SADD @s @", "ZADD @z 1 @")) {
        Reply reply = client.call(command.replace("@", MARKER).split(" ", -1));
        assertFalse(reply instanceof Reply.Failure, command);
      }
      ok(remote + "put -k k " + MARKER + " " + MARKER);
      ok("keygen --add ~key");
      assertTrue(ok(remote + "rotate-key").strip().endsWith("to " + keys.currentKey().id()));
      ok(remote + "backup nightly");
      assertEquals(List.of(), filesWithMarker());
    }
    try (Store store = Varve.builder(root.resolve("db")).key(keys.currentKey()).open()) {
      assertEquals(1, store.keyspace("k").count());
    }
    assertEquals(List.of(), filesWithMarker());
  }

  /** Returns the spill files of a sort and two index builds, which are kept instead of deleted. */
  private List<Path> runSql(StoreBuilder builder, Path directory) throws IOException {
    ForwardingFileSystem keepsSpills =
        new ForwardingFileSystem(OsFileSystem.INSTANCE) {
          @Override
          public void delete(Path path) throws IOException {
            if (!path.getFileName().toString().startsWith("spill-")) {
              super.delete(path);
            }
          }
        };
    StoreOptions small = StoreOptions.defaults().withMemory(ByteSize.ofMebibytes(8));
    try (Store store = builder.fileSystem(keepsSpills).options(small).open();
        Database database = Database.on(store);
        Session session = database.session()) {
      for (String sql :
          List.of(
              "CREATE TABLE @ (id INT PRIMARY KEY, note TEXT DEFAULT '@', emb VECTOR(2))",
              "INSERT INTO @ SELECT n, '@ w' || n, [n, 1] FROM generate_series(1, 300) AS g(n)",
              "CREATE TEXT INDEX by_note ON @ (note)",
              "CREATE VECTOR INDEX by_emb ON @ (emb)",
              "CREATE TABLE sorted AS SELECT min(t) AS t FROM (SELECT repeat('@', 100) || n AS t"
                  + " FROM generate_series(1, 4000) AS g(n) ORDER BY t DESC OFFSET 1) AS s")) {
        session.execute(sql.replace("@", MARKER)).close();
      }
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.getFileName().toString().startsWith("spill-")).toList();
    }
  }

  @Test
  @Tag("slow")
  void sql_tables_indexes_and_spills_hold_no_plaintext() throws IOException, SQLException {
    Path db = root.resolve("db");
    long spilled = 0;
    for (Path spill : runSql(Varve.builder(db).key(KeyFile.at(root.resolve("key"))), db)) {
      spilled += Files.size(spill);
    }
    assertTrue(spilled > 1 << 20, spilled + " bytes were spilled");
    assertEquals(List.of(), filesWithMarker());

    String url = "jdbc:varve:" + db;
    try (Connection connection = DriverManager.getConnection(url + "?key-file=" + root + "/key")) {
      // Repeated, so that the index files are copied to memory.
      for (int i = 1; i <= 40; i++) {
        for (String rest :
            List.of("WHERE MATCH(note) AGAINST('w" + i + "')", "ORDER BY emb <-> [" + i + ", 1]")) {
          try (ResultSet rows =
              connection
                  .createStatement()
                  .executeQuery("SELECT id FROM " + MARKER + " " + rest + " LIMIT 1")) {
            assertTrue(rows.next());
            assertEquals(i, rows.getInt(1));
          }
        }
      }
      String message =
          assertThrows(SQLException.class, () -> DriverManager.getConnection(url)).getMessage();
      assertTrue(message.contains("key-file=FILE"), message);
    }
    ok("-d ~db --key-file ~key verify --deep");
    ok("-d ~db --key-file ~key backup ~backups");
    assertEquals(List.of(), filesWithMarker());
  }

  @Test
  @Tag("slow")
  void without_a_key_the_same_sql_spills_the_marker() throws IOException {
    runSql(Varve.builder(root.resolve("db")), root.resolve("db"));
    assertTrue(filesWithMarker().stream().anyMatch(name -> name.contains("spill-")));
  }
}
