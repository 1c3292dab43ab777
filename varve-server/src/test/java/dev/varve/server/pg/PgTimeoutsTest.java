package dev.varve.server.pg;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.TestServer;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Timeouts and cancellation while the server waits for its client.
@NullMarked
@Timeout(300)
final class PgTimeoutsTest {
  /// More output than the sockets' buffers hold.
  private static final String LARGE = "SELECT repeat('x', 10000) FROM generate_series(1, 2000)";

  private static final String IDLE = "BEGIN; SET idle_in_transaction_session_timeout = 1; ";

  @AutoClose private final TestServer server = new TestServer("pg-port=0");

  /// Returns after the server has timed out two idle sessions, and so has checked all connections.
  private void outlastIdleTimeout() throws IOException {
    for (int i = 0; i < 2; i++) {
      try (WireClient idle = new WireClient(server)) {
        assertEquals("SET", idle.query("SET idle_session_timeout = 1"));
        assertEquals("57P05", idle.until('E'));
      }
    }
  }

  @Test
  @Tag("slow")
  void a_paused_copy_is_not_idle() throws IOException {
    try (WireClient client = new WireClient(server)) {
      client.query("CREATE TABLE t (n int)");
      assertEquals("BEGIN SET G", client.send('Q', IDLE + "COPY t FROM STDIN").until('G'));
      client.send('d', "1\n".getBytes(UTF_8));
      outlastIdleTimeout();
      assertEquals("COPY 2", client.send('d', "2\n".getBytes(UTF_8)).send('c').until('Z'));
      assertEquals("25P03", client.until('E'));
    }
  }

  @Test
  @Tag("slow")
  void a_slow_reader_is_not_idle() throws IOException {
    try (WireClient client = new WireClient(server)) {
      client.send('Q', IDLE + LARGE).until('D');
      outlastIdleTimeout();
      assertTrue(client.until('Z').endsWith("] SELECT 2000"));
    }
  }

  @Test
  @Tag("slow")
  void a_portal_that_is_read_without_a_sync_is_not_idle() throws IOException {
    try (WireClient client = new WireClient(server)) {
      client.parse("", "SET idle_in_transaction_session_timeout = 1").bind("", "", false);
      client.execute("", 0).parse("", "VALUES (1), (2)").bind("", "", false).execute("", 1);
      assertEquals("1 2 SET 1 2 [1] s", client.send('H').until('s'));
      outlastIdleTimeout();
      assertEquals("[2] SELECT 1", client.execute("", 0).sync());
    }
  }

  @Test
  void statement_timeout_stops_a_stalled_copy() throws IOException {
    try (WireClient client = new WireClient(server)) {
      client.query("CREATE TABLE t (n int)");
      client.send('Q', "SET LOCAL statement_timeout = 200; COPY t FROM STDIN");
      assertTrue(client.send('d', "1\n".getBytes(UTF_8)).until('Z').endsWith("57014"));
      assertEquals("T [0] SELECT 1", client.send('c').query("SELECT count(*) FROM t"));
    }
  }

  @Test
  @Tag("slow")
  void statement_timeout_counts_the_wait_for_a_reader() throws IOException {
    try (WireClient client = new WireClient(server)) {
      client.send('Q', "SET LOCAL statement_timeout = 200; COPY (" + LARGE + ") TO STDOUT");
      outlastIdleTimeout();
      outlastIdleTimeout();
      assertTrue(client.until('Z').endsWith("57014"));
    }
  }

  @Test
  void cancel_stops_a_copy_that_stalls_anywhere_in_a_message() throws IOException {
    byte[] data = WireClient.fields(new byte[] {'d'}, 8, "1\n2\n".getBytes(UTF_8));
    try (WireClient client = new WireClient(server);
        WireClient other = new WireClient(server)) {
      client.query("CREATE TABLE t (n int); SET application_name = loader");
      for (int sent = 0; sent <= data.length; sent++) {
        assertEquals("G", client.send('Q', "COPY t FROM STDIN").until('G'));
        client.write(Arrays.copyOf(data, sent));
        if (sent % 2 == 0) {
          client.cancel();
        } else {
          other.query(
              "SELECT pg_cancel_backend(pid) FROM pg_stat_activity"
                  + " WHERE application_name = 'loader'");
        }
        assertEquals("57014", client.until('Z'));
        client.write(Arrays.copyOfRange(data, sent, data.length));
        assertEquals("T [0] SELECT 1", client.send('c').query("SELECT count(*) FROM t"));
      }
    }
  }
}
