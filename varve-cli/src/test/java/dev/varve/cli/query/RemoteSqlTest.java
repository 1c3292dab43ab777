package dev.varve.cli.query;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.cli.Ran;
import dev.varve.kv.Store;
import dev.varve.server.VarveServer;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.redis.client.RemoteSql;
import dev.varve.server.redis.client.RespClient;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests `varve --server HOST:PORT sql`.
@Timeout(180)
final class RemoteSqlTest {
  @TempDir Path directory;

  private final Store store = Varve.inMemory();
  private final VarveServer server =
      VarveServer.start(
          store,
          ServerConfig.defaults()
              .with("port", "0")
              .with("http-port", "off")
              .with("login-timeout", "0"));

  @AfterEach
  void stop() {
    server.close();
    store.close();
  }

  private static Ran run(String option, String target, String... arguments) {
    return Ran.with(
        new byte[0],
        Map.of(),
        false,
        Stream.concat(Stream.of(option, target, "sql"), Stream.of(arguments))
            .toArray(String[]::new));
  }

  @Test
  @Tag("slow")
  void a_server_gives_the_same_output_and_exit_code_as_a_directory() {
    for (List<String> arguments :
        List.of(
            List.of(
                "CREATE TABLE t (n INT PRIMARY KEY, r REAL, s TEXT, j JSON, b BYTEA, d"
                    + " NUMERIC(5,2), ok BOOLEAN); INSERT INTO t VALUES (1, 0.1, '=ü', '{\"a\":1}',"
                    + " 'x', 1, true), (2, NULL, '', NULL, NULL, NULL, NULL)"),
            List.of("SELECT * FROM t"),
            List.of("SELECT * FROM t", "--json"),
            List.of("SELECT * FROM t", "--csv"),
            List.of("SELECT j::jsonb, s::char(4) FROM t", "--json"),
            List.of("SELECT * FROM generate_series(1, 3000)", "--csv"),
            List.of(
                "SET timezone = 'Asia/Tokyo'; SET DateStyle = German; SELECT to_timestamp(0),"
                    + " ARRAY[to_timestamp(0)], date 'infinity', 'NaN'::numeric"),
            List.of("SELECT 1;\nSELECT missing FROM t"),
            List.of("DROP TABLE IF EXISTS absent; DO $$BEGIN RAISE WARNING 'low'; END$$"),
            List.of("--continue", "BEGIN; DELETE FROM t; SELECT 1 / 0; COMMIT; TABLE t"),
            List.of("BEGIN; DELETE FROM t"),
            List.of("SELECT count(*) FROM t"))) {
      String[] words = arguments.toArray(String[]::new);
      Ran local = run("-d", directory.toString(), words);
      Ran remote = run("--server", "127.0.0.1:" + server.port(), words);
      assertEquals(
          List.of(
              local.code(),
              new String(local.out(), UTF_8),
              local.err().replaceFirst("^created .*\\R", "")),
          List.of(remote.code(), new String(remote.out(), UTF_8), remote.err()));
    }
  }

  @Test
  void a_cancelled_statement_keeps_its_session() throws InterruptedException {
    try (RemoteSql session =
        new RemoteSql(() -> RespClient.connect("127.0.0.1", server.port()), null, "")) {
      session.execute("BEGIN").close();
      CompletableFuture<SqlException> failure =
          CompletableFuture.supplyAsync(() ->
              assertThrows(
                  SqlException.class,
                  () -> session.execute("SELECT count(*) FROM generate_series(1, 1000000000000)")));
      while (!failure.isDone()) {
        session.cancel();
        Thread.sleep(20);
      }
      assertEquals(SqlState.QUERY_CANCELED, failure.join().state());
      assertTrue(session.inTransaction());
    }
  }
}
