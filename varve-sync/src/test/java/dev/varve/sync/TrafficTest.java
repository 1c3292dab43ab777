package dev.varve.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sync.device.PacedSockets;
import dev.varve.sync.device.PgLink;
import dev.varve.sync.protocol.Messages;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// What a device sends, and when it stops.
final class TrafficTest {
  @Test
  void a_backlog_travels_in_growing_batches_and_an_idle_table_sends_no_changes() {
    try (Node device = new Node();
        Node base = new Node()) {
      device.run(
          "CREATE TABLE t (id int PRIMARY KEY, v text)",
          "INSERT INTO t SELECT g, repeat('x', 2000) FROM generate_series(1, 500) g");
      List<Long> arrived = new ArrayList<>();
      Node.Direct link =
          message -> {
            byte[] reply = base.receive("NONE", message);
            if (message[1] == Messages.BATCH) {
              arrived.add(base.number("SELECT count(*) FROM t"));
            }
            return reply;
          };
      try (Sync sync = device.open(Node.builder("r1", "t"), link)) {
        sync.once();
        arrived.removeIf(rows -> rows == 0);
        assertEquals(500, arrived.getLast());
        assertTrue(arrived.size() < 500 / arrived.getFirst(), arrived::toString);
        arrived.clear();
        IntStream.range(0, 10).forEach(_ -> sync.once());
        // A report of the progress may be due.
        assertTrue(arrived.size() < 5, arrived::toString);
      }
    }
  }

  @Test
  void closing_a_link_ends_its_connection_attempt() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      PgLink link =
          new PgLink(
              "jdbc:postgresql://127.0.0.1:" + silent.getLocalPort() + "/varve",
              new Properties(),
              new PacedSockets.Pace(0, false),
              Duration.ofMinutes(1));
      FutureTask<byte[]> call = new FutureTask<>(() -> link.call(new byte[1]));
      Thread.ofPlatform().daemon().start(call);
      try (var _ = silent.accept()) {
        link.close();
        assertInstanceOf(
            SQLException.class,
            assertThrows(ExecutionException.class, () -> call.get(15, TimeUnit.SECONDS))
                .getCause());
      }
    }
  }
}
