package dev.varve.server.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.TestServer;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that the player notices wrong replies, and that recording keeps what it must not touch.
class ScriptPlayerTest {
  @AutoClose private static final TestServer SERVER = new TestServer("http-port=off");

  private static RedisScript script(String lines) {
    return RedisScript.parse("test", List.of(lines.split(";", -1)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "PING",
        "ECHO 1 => 1",
        "LPOP none 1 => nil",
        "ECHO a => \"<<.>>\"",
        "ECHO ab => @varies \"<<.>>\"",
        "RPUSH l b a => 2;LRANGE l 0 -1 => [\"a\", \"b\"]",
        "RPUSH l a a => 2;LRANGE l 0 -1 => @unordered [\"a\"]",
        "HSET h a b => 1;HGETALL h => @pairs [\"b\", \"a\"]",
        "PING => +PONG;  differs (reason) => +OK",
        "SUBSCRIBE a b => [\"subscribe\", \"a\", 1]",
        "PING => @silent"
      })
  void wrong_or_unread_reply_fails(String lines) {
    AssertionError failure =
        assertThrows(
            AssertionError.class, () -> ScriptPlayer.check(script(lines), SERVER.server.port()));
    assertTrue(
        failure.getMessage().matches("\ntest:\\d: .*\n  (expected|unread)(?s).*"),
        failure.getMessage());
  }

  @ParameterizedTest
  @ValueSource(strings = {"PING => @sorted", "PING => @silent +PONG", "  differs (reason) => 1"})
  void malformed_line_is_rejected(String line) {
    assertThrows(IllegalArgumentException.class, () -> script(line));
  }

  @Test
  void recording_rewrites_only_the_replies_of_the_reference() throws IOException {
    String kept = "  differs (reason) => 7;INCR n => @varve 7;# note;ECHO a => @varies \"<<.>>\";";
    RedisScript before = script("INCR n => 5;" + kept + "b: INCR n;KEYS * => @unordered");
    RedisScript after =
        script("INCR n => 1;" + kept + "b: INCR n => 2;KEYS * => @unordered [\"n\"]");
    assertEquals(after.lines(), ScriptPlayer.record(before, SERVER.server.port()));
  }
}
