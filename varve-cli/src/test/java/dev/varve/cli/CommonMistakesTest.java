package dev.varve.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.server.VarveServer;
import dev.varve.server.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests what the commands say about the mistakes of a new user.
final class CommonMistakesTest {
  @TempDir Path directory;

  private Ran run(String... arguments) {
    Stream<String> store = Stream.of("-d", directory.resolve("store").toString());
    return Ran.varve(Stream.concat(store, Stream.of(arguments)).toArray(String[]::new));
  }

  private static void expect(int code, String error, Ran ran) {
    assertEquals(code, ran.code(), ran::toString);
    assertTrue(ran.err().contains(error), ran::toString);
  }

  @Test
  void new_store_is_reported_once_on_standard_error() {
    Ran first = run("sql", "SELECT 1");
    expect(0, "created a new store in ", first);
    assertEquals(new Ran(0, first.out(), "(1 row)\n"), run("sql", "SELECT 1"));
  }

  @Test
  void file_name_as_statement_suggests_the_option_and_creates_no_store() throws IOException {
    Path spaced = Files.writeString(directory.resolve("my script.sql"), "SELECT 1");
    for (String name : List.of("script.sql", "db/V1__init", spaced.toString())) {
      expect(2, "sql -f " + name, run("sql", name));
    }
    assertFalse(Files.exists(directory.resolve("store")));
    for (String sql :
        List.of("SELECT t.sql FROM (SELECT 1 AS sql) t -- a.sql", "SELECT-1./2", "END--.")) {
      assertEquals(0, run("sql", sql).code(), sql);
    }
  }

  @Test
  @Tag("slow")
  void export_writes_a_table_as_csv_or_explains() throws IOException {
    run(
        "sql",
        "CREATE TABLE t (n INT PRIMARY KEY, s TEXT); INSERT INTO t VALUES (1, 'a,ü'), (2, NULL)");
    Path file = directory.resolve("t.CSV");
    expect(2, "--table NAME", run("export", file.toString()));
    expect(2, "missing", run("export", file.toString(), "--table", "missing"));
    assertFalse(Files.exists(file));
    assertTrue(
        run("export", file.toString(), "--table", "t").text().startsWith("exported 2 rows as CSV"));
    assertEquals("n,s\n1,\"a,ü\"\n2,\n", Files.readString(file));
    expect(2, "already exists", run("export", file.toString(), "--table", "t"));
    expect(0, "binary export format", run("export", directory.resolve("t.json").toString()));
  }

  @Test
  @Tag("slow")
  void server_option_names_the_protocol_of_a_wrong_port() {
    ServerConfig config =
        ServerConfig.defaults().with("port", "0").with("http-port", "off").with("pg-port", "0");
    try (Store store = Varve.inMemory();
        VarveServer server = VarveServer.start(store, config)) {
      String address = "127.0.0.1:" + server.pgPort().orElseThrow();
      expect(3, "PostgreSQL port", Ran.varve("--server", address, "keyspaces"));
      expect(3, "PostgreSQL port", Ran.varve("--server", address, "sql", "SELECT 1"));
    }
  }
}
