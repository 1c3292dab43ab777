package dev.varve.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.ByteSize;
import dev.varve.kv.StoreOptions;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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
        "max-client-buffer=32MiB|local s, t = ('x'):rep(1e6), {} for i = 1, 99 do t[i] = s end"
            + " redis.pcall('del', unpack(t))|a command of the script exceeds",
      })
  @Tag("slow")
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

  @ParameterizedTest
  @ValueSource(strings = {"'publish', 'news', s", "'get', s", "'set', s, i"})
  @Tag("slow")
  void messages_that_wait_for_the_end_of_a_script_are_limited(String command) {
    try (TestServer server =
        new TestServer(
            "http-port=off", "script-timeout=0", "max-request=1MiB", "max-client-buffer=2MiB")) {
      server.connect().call("SUBSCRIBE news");
      TestClient client = server.connect();
      client.call("HELLO 3", "CLIENT TRACKING ON");
      client.expectPart(
          eval("local s = ('x'):rep(9999) for i = 1, 999 do redis.pcall(" + command + ") end"),
          "raise max-client-buffer");
      client.expect("DBSIZE", "0");
    }
  }

  /// The overwritten values together exceed the heap.
  @Test
  @Tag("slow")
  void a_script_holds_no_values_that_it_has_overwritten() {
    try (TestServer server = new TestServer("http-port=off", "script-timeout=0")) {
      TestClient client = server.connect();
      long rounds = Runtime.getRuntime().maxMemory() / 20_000;
      client.expectPart(
          eval(
              "local s = ('x'):rep(24000) for i = 1, "
                  + rounds
                  + " do redis.call('set', 'k', s) end return 'done'"),
          "done");
    }
  }

  @Test
  void a_script_that_overwrites_much_is_undone_to_its_own_start() {
    try (TestServer server = new TestServer("http-port=off", "script-memory=4MiB")) {
      TestClient client = server.connect();
      String overwrites = "for i = 1, 200 do redis.call('set', 'k', ('x'):rep(20000 + i)) end ";
      String replies =
          client.call(
              "MULTI",
              eval(overwrites + "return 1"),
              "SET k old",
              eval(overwrites + "redis.call('set', 'other', 1) return ('x'):rep(1e7)"),
              "MGET k other",
              "EXEC");
      assertTrue(replies.matches("\\[1, OK, -OOM .*, \\[old, null]]"), replies);
    }
  }

  @Test
  void settings_of_libraries_end_with_the_script() {
    try (TestServer server = new TestServer("http-port=off")) {
      TestClient client = server.connect();
      String seeding = eval("math.randomseed(1)");
      String drawing = eval("return math.random() .. math.random()");
      assertNotEquals(client.call(seeding, drawing), client.call(seeding, drawing));
      client.expect(
          eval(
              "cjson.encode_number_precision(1) cjson.encode_max_depth(1) cjson.decode_max_depth(1)"
                  + " cjson.encode_sparse_array(true, 1, 1) return cjson.encode(12345)"),
          "1e+04");
      client.expect(eval("return cjson.encode(cjson.decode('[[12345]]'))"), "[[12345]]");
      client.expect(eval("return cjson.encode({[2] = 1})"), "[null,1]");
    }
  }

  @Test
  void an_error_reply_may_have_many_line_breaks() {
    try (TestServer server = new TestServer("http-port=off")) {
      server
          .connect()
          .expect(eval("return #redis.error_reply(('\\\\n'):rep(1e6) .. 'x\\\\r').err"), "1000005");
    }
  }

  @Test
  @Tag("slow")
  void the_read_category_includes_no_scripts() {
    try (TestServer server = new TestServer("http-port=off")) {
      TestClient client = server.connect();
      client.call("ACL SETUSER reader on >secret ~* +@read", "AUTH reader secret");
      client.expect("EXISTS k", "0");
      for (String command : List.of("EVAL_RO", "EVALSHA_RO", "FCALL_RO")) {
        client.expectPart(command + " return 0", "-NOPERM");
      }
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
      TestServer.await(() -> server.redis().isRunningScript());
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
      TestServer.await(() -> server.redis().isRunningScript());
      server.redis().drain();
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
  @Tag("slow")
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
