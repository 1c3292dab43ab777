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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// With `--server`, every command either works or is refused without an effect.
@Timeout(180)
final class ServerOptionTest {
  @TempDir Path directory;
  @TempDir Path files;
  private Store store;
  private VarveServer server;

  @BeforeEach
  void serve() {
    store = Varve.open(directory);
    server =
        VarveServer.start(
            store, ServerConfig.defaults().with("port", "0").with("http-port", "off"));
    assertEquals(0, remote("put -k t a 1").code());
    String sql =
        "CREATE TABLE u (a int UNIQUE); CREATE TABLE v (a int) WITH (engine = 'lsm');"
            + " INSERT INTO u VALUES (1); INSERT INTO v VALUES (1), (2)";
    assertEquals(0, remote("sql", sql).code());
  }

  @AfterEach
  void stop() {
    server.close();
    store.close();
  }

  private Ran remote(String line) {
    return remote(line, "");
  }

  private Ran remote(String line, String input) {
    return Ran.withInput(
        input,
        Stream.concat(
                Stream.of("--server", "127.0.0.1:" + server.port()),
                Stream.of(line.split(" ", -1)).map(word -> word.replace("@", files + "/")))
            .toArray(String[]::new));
  }

  private static void expect(int code, String part, Ran ran) {
    assertEquals(code, ran.code(), ran::toString);
    assertTrue(ran.toString().contains(part), ran::toString);
  }

  @Test
  void deep_verify_compares_indexes_on_the_server() {
    expect(0, "with 3 rows in 2 tables", remote("verify --deep"));
    store.layerKeyspaces("sql").get("btree").popLast();
    expect(3, "missing entries: 1", remote("verify --deep"));
  }

  @Test
  void internal_keyspaces_are_listed_with_exact_counts() {
    expect(
        0,
        "\"engine\":\"lsm\",\"entries\":2,\"entriesExact\":true",
        remote("keyspaces --all --json"));
    expect(0, "varve:layer:sql:catalog", remote("keyspaces --all"));
  }

  @Test
  void the_shell_sends_sql_and_verification_to_the_server() {
    expect(
        0, "{\"n\":2}", remote("shell", "sql --json 'SELECT count(*) AS n FROM v'\nverify --deep"));
    expect(0, "Usage", remote("load --help"));
  }

  @Test
  void commands_on_local_files_reject_a_server() {
    store.backup(files.resolve("backups"));
    for (String line : List.of("backups @backups", "prune @backups --last 1", "keygen @key")) {
      Ran ran = remote(line);
      assertEquals(2, ran.code(), ran::toString);
      assertTrue(ran.err().contains("remove --server"), ran::toString);
    }
    assertFalse(Files.exists(files.resolve("key")));
  }

  @Test
  @Tag("slow")
  void a_refused_command_leaves_nothing() throws IOException {
    Path csv = Files.writeString(files.resolve("in.csv"), "a\n1\n");
    long commits = store.lastSequence();
    for (String line :
        List.of(
            "load @in.csv -k z --durability none",
            "load @in.csv --table z --sheet s",
            "load @in.parquet --table z",
            "put -k z a 1 --durability none",
            "delete -k t a --durability none",
            "export @out",
            "export @out.mcap",
            "export @out.parquet --table none",
            "import @in.csv",
            "checkpoint @out",
            "backup nightly",
            "restore @out",
            "salvage @out",
            "encrypt",
            "rotate-key",
            "inspect CATALOG",
            "drop -k t",
            "compact",
            "switch -k t --engine btree",
            "prepared",
            "prepared commit x",
            "snapshots create s",
            "snapshots drop s",
            "consumers forget c",
            "changes --consumer c --after 999999",
            "get -k t a --at s",
            "serve",
            "record mqtt://127.0.0.1:1 --topic t",
            "quickstart",
            "bench",
            "plugins")) {
      for (Ran ran : List.of(remote(line), remote("shell", line.replace("@", files + "/")))) {
        assertEquals(2, ran.code(), line + "\n" + ran);
        assertFalse(ran.err().contains("internal error"), line + "\n" + ran);
      }
    }
    assertEquals(commits, store.lastSequence());
    assertEquals(1, store.keyspaces().size());
    assertEquals(List.of(), store.feedConsumers());
    try (Stream<Path> left = Files.list(files)) {
      assertEquals(List.of(csv), left.toList());
    }
  }
}
