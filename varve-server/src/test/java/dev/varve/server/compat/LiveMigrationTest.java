package dev.varve.server.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.TestClient;
import dev.varve.server.TestServer;
import dev.varve.server.redis.client.RespClient;
import dev.varve.server.reply.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Follows a real server under random commands, then exports the data back to one.
@Tag("acceptance")
class LiveMigrationTest {
  private static void play(RespClient source, int seed) throws IOException {
    int database = 0;
    for (String section : CommandGenerator.sections()) {
      source.call("select", "" + database++);
      CommandGenerator generator = new CommandGenerator(section, seed);
      for (int i = 0; i < 300; i += 5) {
        // A transaction keeps blocking commands from waiting.
        source.call("multi");
        for (int j = 0; j < 5; j++) {
          String[] command = generator.next();
          if (!command[0].matches("flush.*|swapdb|select")) {
            source.call(command);
          }
        }
        source.call("exec");
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"redis-server, 7.2, redis-cli", "valkey-server, 9, valkey-cli"})
  void data_goes_in_and_out_unchanged(
      String program, String version, String cli, @TempDir Path directory) throws Exception {
    try (TestServer varve = new TestServer("http-port=off")) {
      TestClient client = varve.connect();
      Map<String, String> expected = Map.of();
      try (ReferenceRedis source = ReferenceRedis.start(directory, program, version);
          ReferenceRedis replica =
              ReferenceRedis.start(
                  Files.createDirectory(directory.resolve("replica")), program, version)) {
        RespClient writer = source.client();
        writer.call("config", "set", "repl-diskless-sync-delay", "0");
        play(writer, 0);
        // Some changes of consumer groups reach no replica, so the comparison is with a real one.
        replica.client().call("replicaof", "127.0.0.1", "" + source.port());
        client.expect("REPLICAOF 127.0.0.1 " + source.port(), "OK");
        writer.call(
            "function",
            "load",
            "#!lua name=lib\n"
                + "redis.register_function('f', function() return redis.call('incr', 'n') end)");
        // A write before the first replica attaches has offset 0, for which WAIT also counts
        // replicas that are still loading.
        TestServer.await(() ->
            ReplyText.of(writer.call("info", "replication")).contains("connected_slaves:2\r"));
        for (int seed = 1; seed <= Integer.getInteger("varve.seeds", 4); seed++) {
          if (seed > 1) {
            play(writer, seed);
          }
          writer.call("fcall", "f", "0");
          TestServer.await(() -> {
            assertFalse(client.call("ROLE").contains("failed"), client.call("INFO replication"));
            return writer.call("wait", "2", "100").equals(Reply.of(2));
          });
          expected = Contents.of(replica.port());
          assertSame(expected, Contents.of(varve.server.port()));
          writer.call("client", "kill", "type", "replica");
        }
        assertTrue(ReplyText.of(writer.call("info", "stats")).contains("sync_full:2\r"));
      }
      client.expect("REPLICAOF NO ONE", "OK");
      Programs.run(
          "",
          cli,
          "-p",
          "" + varve.server.port(),
          "--rdb",
          directory.resolve("dump.rdb").toString());
      try (ReferenceRedis copy = ReferenceRedis.start(directory, program, version)) {
        assertSame(expected, Contents.of(copy.port()));
      }
    }
  }

  private static void assertSame(Map<String, String> expected, Map<String, String> actual) {
    assertEquals(expected.keySet(), actual.keySet());
    expected.forEach((key, value) -> assertEquals(value, actual.get(key), key));
  }
}
