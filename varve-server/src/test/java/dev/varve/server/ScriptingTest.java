package dev.varve.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.ByteSize;
import dev.varve.kv.StoreOptions;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The limits of scripts, their rollback, and stored functions.
final class ScriptingTest {
  private static final String WRITES =
      "redis.call('set', 'kept', 'new') redis.call('rpush', 'list', 'x') redis.call('publish',"
          + " 'news', 'early') ";
  private static final String LIBRARY =
      "\"#!lua name=lib\\nlocal seen = {} redis.register_function('add', function(_, args)"
          + " seen[#seen + 1] = ('x'):rep(args[1]) return #seen end)\"";

  private static String eval(String script) {
    return "EVAL \"" + script + "\" 0";
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "script-timeout=50ms|while true do pcall(function() while true do end end) end|longer than"
            + " script-timeout",
        "script-timeout=50ms|('a'):rep(50):find(('a*'):rep(50) .. 'b')|longer than script-timeout",
        "script-memory=4MiB|local t = {} while true do t[#t + 1] = {} end|more than script-memory",
        "script-memory=4MiB|local t = {} for i = 1, 99 do t = {t, t} end return t|more than"
            + " script-memory",
        "script-memory=1GiB|local s = ('x'):rep(2e8)|memory budget",
        "max-client-buffer=32MiB|local s = ('x'):rep(1e6) for i = 1, 99 do redis.pcall('set', i, s)"
            + " end|are limited to",
        "max-client-buffer=32MiB|local s, t = ('x'):rep(1e6), {} for i = 1, 99 do t[i] = s end"
            + " return t|reply exceeds",
      })
  void a_script_that_exceeds_a_limit_leaves_no_trace(String setting, String body, String error) {
    try (TestServer server =
        new TestServer("http-port=off", "script-timeout=0", "max-request=1MiB", setting)) {
      TestClient client = server.connect();
      TestClient listener = server.connect();
      listener.call("SUBSCRIBE news");
      client.expect("SET kept old", "OK");
      client.expectPart(eval(WRITES + "do " + body + " end"), error);
      client.expect("GET kept", "old");
      client.expect("DBSIZE", "1");
      client.expect(eval("return redis.call('publish', 'news', 'late')"), "1");
      assertEquals("[message, news, late]", listener.read());
    }
  }

  @Test
  void a_stopped_script_leaves_the_rest_of_its_transaction() {
    try (TestServer server = new TestServer("http-port=off", "script-timeout=50ms")) {
      TestClient client = server.connect();
      String replies =
          client.call(
              "MULTI", "SET kept old", eval(WRITES + "while true do end"), "GET kept", "EXEC");
      assertTrue(replies.matches("\\[OK, -ERR the script ran longer.*, old]"), replies);
    }
  }

  @Test
  void a_new_connection_can_kill_a_script_that_has_written() {
    try (TestServer server =
        new TestServer("http-port=off", "script-timeout=0", "busy-reply-threshold=1")) {
      TestClient runner = server.connect();
      runner.expect("ACL SETUSER default -function|kill", "OK");
      runner.send(eval(WRITES + "while true do end"), "EXISTS kept");
      TestServer.await(() -> server.service().isRunningScript());
      TestClient operator = server.connect();
      operator.expectPart("GET kept", "-BUSY");
      operator.expectPart("FUNCTION KILL", "-NOPERM");
      operator.expect("SCRIPT KILL", "OK");
      assertTrue(runner.read().contains("killed by user"));
      assertEquals("0", runner.read());
    }
  }

  @Test
  void closing_the_server_stops_a_script() {
    try (TestServer server = new TestServer("http-port=off", "script-timeout=0")) {
      TestClient runner = server.connect().send(eval("while true do end"));
      TestServer.await(() -> server.service().isRunningScript());
      server.service().drain();
      assertTrue(runner.read().contains("stopping"));
    }
  }

  @Test
  void the_cache_drops_the_least_recently_used_scripts() {
    try (TestServer server = new TestServer("http-port=off", "script-memory=1MiB")) {
      TestClient client = server.connect();
      String unused = client.call("SCRIPT LOAD \"return 'unused'\"");
      String used = client.call("SCRIPT LOAD \"return 'used'\"");
      for (int i = 0; i < 40; i++) {
        client.call(eval("return '" + "x".repeat(10_000 + i) + "'"), "EVALSHA " + used + " 0");
      }
      client.expect("SCRIPT EXISTS " + unused + " " + used, "[0, 1]");
    }
  }

  @Test
  void a_library_cannot_collect_memory_across_calls() {
    try (TestServer server = new TestServer("http-port=off", "script-memory=4MiB")) {
      TestClient client = server.connect();
      client.expect("FUNCTION LOAD " + LIBRARY, "lib");
      client.expect("FCALL add 0 1500000", "1");
      client.expect("FCALL add 0 1500000", "2");
      client.expectPart("FCALL add 0 1500000", "-OOM");
      client.expect("FCALL add 0 1500000", "1");
    }
  }

  @Test
  void functions_survive_a_restart_and_failed_changes(@TempDir Path directory) {
    StoreOptions options = StoreOptions.defaults().withMemory(ByteSize.ofMebibytes(64));
    try (TestServer server = new TestServer(Varve.open(directory, options), "http-port=off")) {
      TestClient client = server.connect();
      client.expect("FUNCTION LOAD " + LIBRARY, "lib");
      client.expectPart(
          "FUNCTION LOAD REPLACE \"#!lua name=lib\\nwhile true do end\"", "FUNCTION LOAD timeout");
      client.expect("FCALL add 0 1", "1");
    }
    try (TestServer server = new TestServer(Varve.open(directory, options), "http-port=off")) {
      server.connect().expect("FCALL add 0 1", "1");
    }
  }

  @Test
  void a_pause_of_writes_holds_only_scripts_that_may_write() {
    try (TestServer server = new TestServer("http-port=off")) {
      TestClient client = server.connect();
      client.expect("CLIENT PAUSE 100000 WRITE", "OK");
      TestClient writer = server.connect().send(eval("return redis.call('incr', 'n')"));
      client.expect(eval("#!lua flags=no-writes\\nreturn redis.call('exists', 'n')"), "0");
      client.expect("CLIENT UNPAUSE", "OK");
      assertEquals("1", writer.read());
    }
  }
}
