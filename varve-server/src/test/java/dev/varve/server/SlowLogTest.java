package dev.varve.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests how commands that leave the shard's thread are recorded.
@Tag("slow")
final class SlowLogTest {
  @AutoClose private final TestServer server = new TestServer("slowlog-log-slower-than=0");
  private final TestClient client = server.connect();

  @Test
  void sql_is_logged_and_counted_with_the_time_of_its_worker_and_its_outcome() {
    TestClient holder = server.connect();
    holder.call("SQL RUN 'CREATE TABLE t AS SELECT 1 n; BEGIN; UPDATE t SET n = 2'");
    client.call("SQL RUN 'SET lock_timeout = 200'", "CONFIG RESETSTAT");
    client.expectPart("SQL RUN 'UPDATE t SET n = 3'", "55P03");
    String log = client.call("SLOWLOG GET -1");
    assertTrue(number(log, "(\\d+), \\[SQL, RUN, UPDATE t SET n = 3]") >= 200_000, log);
    String stats = client.call("INFO commandstats");
    assertTrue(number(stats, "sql\\|run:calls=1,usec=(\\d+),.*failed_calls=1") >= 200_000, stats);
  }

  private static long number(String text, String pattern) {
    Matcher matcher = Pattern.compile(pattern).matcher(text);
    assertTrue(matcher.find(), text);
    return Long.parseLong(matcher.group(1));
  }

  @Test
  void each_command_is_logged_once_and_those_with_passwords_never() {
    client.call(
        "ACL SETUSER u on >hunter1 +@all",
        "AUTH u hunter2",
        "HELLO 2 AUTH u hunter1",
        "AUTH u hunter1");
    List<String> commands = List.of("VARVE VERIFY", "SAVE", "SQL RUN VALUES(1)", "SQL NEXT");
    commands.forEach(client::call);
    String log = client.call("SLOWLOG GET -1");
    assertFalse(log.contains("hunter"), log);
    for (String command : commands) {
      String words = Pattern.quote("[" + command.replace(" ", ", ") + "]");
      assertEquals(1, Pattern.compile(words).matcher(log).results().count(), log);
    }
  }
}
