package dev.varve.cli.transfer;

import static dev.varve.cli.Loads.expect;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.cli.Loads;
import dev.varve.cli.Ran;
import dev.varve.kv.Store;
import dev.varve.server.VarveServer;
import dev.varve.server.admin.Administration;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.maintenance.Maintenance;
import dev.varve.server.redis.client.RespClient;
import dev.varve.server.reply.Reply;
import dev.varve.server.sql.FileLoader;
import dev.varve.server.sql.Principal;
import dev.varve.server.sql.SqlService;
import dev.varve.server.sql.Upload;
import dev.varve.server.stats.ServerStats;
import dev.varve.sql.catalog.Accounts;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Files that go to and come from a running server.
@Timeout(180)
final class ServerFilesTest {
  private static final ServerConfig CONFIG =
      ServerConfig.defaults()
          .with("port", "0")
          .with("http-port", "off")
          .with("password-iterations", "10")
          .with("max-upload", "256KiB");

  private final Store store = Varve.inMemory();
  private final VarveServer server = VarveServer.start(store, CONFIG);
  @TempDir private Path directory;

  @AfterEach
  void stop() {
    server.close();
    store.close();
  }

  private Ran remote(String... arguments) {
    return Ran.with(new byte[0], Map.of(), false, withServer(arguments));
  }

  private String[] withServer(String... arguments) {
    return Stream.concat(Stream.of("--server", "127.0.0.1:" + server.port()), Stream.of(arguments))
        .toArray(String[]::new);
  }

  private String sql(String sql) {
    Ran ran = remote("sql", "--json", sql);
    assertEquals(0, ran.code(), ran::toString);
    return String.join(" ", ran.lines()).replace('"', '\'');
  }

  private String file(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text).toString();
  }

  private static String numbers(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> i + ",row number " + i + "\n")
        .collect(Collectors.joining("", "id,name\n", ""));
  }

  @Test
  void a_table_is_loaded_with_its_options_and_notes() throws IOException {
    String csv = file("a.csv", "id;day;zip\n1;01/02/2026; 12345\n2\n");
    expect(2, "--dates dmy", remote("load", csv, "--table", "t"));
    expect(2, "on a server", remote("load", csv, "--table=t", "--max-expanded-size=1TiB"));
    String[] load = {
      "load", csv, "--table=t", "--dates=dmy", "--text=zip", "--no-trim", "--key=id"
    };
    expect(1, "line 3 rejected", remote(load));
    assertEquals("{'id':1,'day':'2026-02-01','zip':' 12345'}", sql("TABLE t"));
    file("a.csv", "id;day;zip\n1;01/02/2026; 12345\n2;02/02/2026;x\n");
    expect(0, "resuming", remote(load));
    assertEquals("{'count':2}", sql("SELECT count(*) FROM t"));
  }

  @Test
  @Tag("slow")
  void parquet_goes_out_and_in_again_with_its_types() throws IOException {
    expect(0, "loaded 4,000 rows", remote("load", file("n.csv", numbers(4000)), "--table=n"));
    sql("CREATE TABLE t AS SELECT id::numeric(9, 2), md5(name), '[1,2]'::vector(2) AS v FROM n");
    String parquet = directory.resolve("t.parquet").toString();
    expect(0, "exported 4,000 rows", remote("export", parquet, "--table=t"));
    expect(0, "numeric(9,2)", remote("load", parquet, "--table=u"));
    assertEquals("", sql("TABLE t EXCEPT TABLE u"));
    Path failed = directory.resolve("failed.parquet");
    expect(2, "zero", remote("sql", "--parquet=" + failed, "SELECT 1 / (id - 3999) FROM n"));
    assertFalse(Files.exists(failed));
  }

  @Test
  void a_keyspace_is_loaded_from_a_pipe() {
    expect(
        0,
        "loaded 2,501 rows into k (1 replaced",
        Ran.withInput(numbers(2500) + "7,again\n", withServer("load", "-", "--format=csv", "-kk")));
    expect(0, "again", remote("get", "-kk", "7"));
  }

  @Test
  void uploads_are_limited_and_need_privileges() throws IOException {
    expect(2, "max-upload", remote("load", file("big.csv", numbers(20_000)), "--table=big"));
    String csv = file("a.csv", numbers(2));
    expect(0, "loaded 2 rows", remote("load", csv, "--table=t"));
    try (RespClient admin = RespClient.connect("127.0.0.1", server.port())) {
      admin.call("ACL", "SETUSER", "reader", "on", ">secret", "+sql");
      admin.call("SQL", "UPLOAD", "a\n1\n", "a.csv");
      admin.call("SQL", "LOAD", "--key-file=" + csv);
      List<Reply> events = List.of();
      while (events.isEmpty()) {
        events = ((Reply.Array) admin.call("SQL", "POLL")).items();
      }
      assertTrue(events.toString().contains("Unknown option"), events::toString);
    }
    sql("GRANT SELECT ON t TO reader");
    String[] load = withServer("--user=reader", "load", csv, "--table=t");
    expect(2, "permission", Ran.with(new byte[0], Map.of("VARVE_PASSWORD", "secret"), false, load));
    assertEquals("{'count':2}", sql("SELECT count(*) FROM t"));
  }

  @Test
  void an_export_is_copied_to_the_server() throws IOException {
    Path export = directory.resolve("all.varve");
    try (Store source = Varve.inMemory()) {
      source.keyspace("k").put(new byte[] {0}, new byte[] {1, 2});
      try (VarveServer other = VarveServer.start(source, CONFIG);
          RespClient client = RespClient.connect("127.0.0.1", other.port())) {
        client.call("SELECT", "3");
        client.call("RPUSH", "list", "a", "b");
        client.call("PEXPIREAT", "list", "9000000000000");
      }
      try (var out = Files.newOutputStream(export)) {
        source.exportTo(out, _ -> true);
      }
    }
    expect(0, "imported", remote("import", export.toString()));
    assertArrayEquals(new byte[] {1, 2}, store.keyspace("k").get(new byte[] {0}));
    try (RespClient client = RespClient.connect("127.0.0.1", server.port())) {
      client.call("SELECT", "3");
      assertEquals(Reply.of(2), client.call("LLEN", "list"));
      assertEquals(Reply.of(9_000_000_000_000L), client.call("PEXPIRETIME", "list"));
    }
    expect(2, "already has Redis data", remote("import", export.toString()));
  }

  @Test
  void copy_moves_rows_between_the_session_and_local_files() throws IOException {
    String good = file("it's.csv", "\uFEFFa,b\n1,\"x\ny\"\n2,\n").replace("'", "''");
    String bad = file("bad.tsv", "3\tz\nfour\tz\n");
    Path out = directory.resolve("out.tsv");
    try (Loads local = new Loads()) {
      for (boolean isRemote : new boolean[] {false, true}) {
        String script =
            """
            CREATE TABLE t (a int, b text);
            BEGIN;
            \\copy t (a, b) from '%s' with (format csv, header match)
            COMMIT;
            \\copy (SELECT * FROM t WHERE b IS DISTINCT FROM ') to x' ORDER BY a) TO %s
            \\copy t from %s
            """
                .formatted(good, out, bad);
        Ran ran = isRemote ? remote("sql", script) : local.run("sql", script);
        expect(2, "COPY line 2", ran);
        assertEquals("1\tx\\ny\n2\t\\N\n", Files.readString(out));
        String again = "\\copy (SELECT count(*) FROM t) to stdout csv header";
        assertEquals(
            "count\n2\n", (isRemote ? remote("sql", again) : local.run("sql", again)).text());
        Files.delete(out);
      }
    }
  }

  @Test
  void a_locked_store_suggests_the_server() {
    try (Store _ = Varve.open(directory)) {
      expect(4, "--server", Ran.varve("-d", directory.toString(), "put", "-kk", "a", "b"));
    }
  }

  record Administrator() implements Principal {
    @Override
    public String name() {
      return "default";
    }

    @Override
    public Role role() {
      return Role.ADMINISTRATOR;
    }

    @Override
    public Accounts accounts() {
      return Accounts.EMBEDDED;
    }

    @Override
    public void audit(String event, String detail, String outcome) {}
  }

  @Test
  void a_new_server_deletes_only_the_uploads_of_ended_processes() throws IOException {
    String own = "varve-upload-" + ProcessHandle.current().pid() + "-";
    Path ended = Files.createTempFile("varve-upload-" + Integer.MAX_VALUE + "-", "");
    Path beforeRestart = Files.createTempFile(own, "");
    Files.setLastModifiedTime(beforeRestart, FileTime.fromMillis(0));
    Path live = Files.createTempFile(own, "");
    try (Store store = Varve.inMemory();
        SqlService _ = serviceOf(store, CONFIG)) {
      assertEquals(
          List.of(live), Stream.of(ended, beforeRestart, live).filter(Files::exists).toList());
    } finally {
      Files.deleteIfExists(live);
    }
  }

  @Test
  void a_preview_has_the_types_of_the_whole_file_and_changes_nothing() {
    try (Store own = Varve.inMemory();
        SqlService service = serviceOf(own, CONFIG);
        Upload upload = new Upload(service, new Administrator(), "../My Parts.csv")) {
      upload.append(ByteBuffer.wrap((numbers(50) + "1.5,\n").getBytes(UTF_8)));
      FileLoader.Preview preview = upload.preview(List.of()).getFirst();
      assertEquals("my_parts", preview.table());
      assertFalse(preview.exists());
      assertEquals(new FileLoader.Column("id", "numeric"), preview.columns().getFirst());
      assertEquals(20, preview.rows().size());
      assertEquals(Arrays.asList("0", "row number 0"), preview.rows().getFirst());
      FileLoader.Listener cancels =
          new FileLoader.Listener() {
            @Override
            public void progress(String task, String unit, long done, long total) {
              upload.cancel();
            }
          };
      assertEquals(
          SqlState.QUERY_CANCELED,
          assertThrows(SqlException.class, () -> upload.load(List.of(), cancels)).state());
      assertEquals(
          List.of(new FileLoader.Loaded("my_parts", 51, 0, true)),
          upload.load(List.of("--text=id"), new FileLoader.Listener() {}));
      preview = upload.preview(List.of()).getFirst();
      assertTrue(preview.exists());
      assertEquals("text", preview.columns().getFirst().type());
    }
  }

  /// Creates a service without a server.
  static SqlService serviceOf(Store store, ServerConfig config) {
    return new SqlService(
        store,
        new Administration(config, new Maintenance(store, config), () -> {}),
        new ServerStats(List.of()),
        null);
  }
}
