package dev.varve.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.sql.storage.outbox.Outbox;
import dev.varve.sync.device.TableSender;
import java.sql.SQLException;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Mixes changes of a few rows with single batches, broken links and restarts, on one thread.
@Tag("slow")
class InterleavingTest {
  private static final String FILTER = "v % 3 <> 0";

  private final Random random = new Random(Long.getLong("varve.seed", 1));
  private Node device;
  private Node base;
  private TableSender sender;
  private int rows;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "(n INT PRIMARY KEY, ts TIMESTAMPTZ, v INT)",
        "(n INT, ts TIMESTAMPTZ, v INT, id SERIAL PRIMARY KEY)",
        "(n INT, ts TIMESTAMPTZ, v INT)",
        "(n INT, ts TIMESTAMPTZ, v INT) TIMESERIES(ts)"
      })
  void the_base_equals_the_device_whenever_it_has_caught_up(String definition) throws Exception {
    try (Node first = new Node();
        Node second = new Node()) {
      device = first;
      base = second;
      device.run("CREATE TABLE t " + definition);
      insert();
      open();
      for (int round = 0; round < Integer.getInteger("varve.steps", 8); round++) {
        for (int left = random.nextInt(40); left > 0; left--) {
          act();
        }
        for (int i = 0; i < 2; i++) {
          while (sender.step((Node.Direct) m -> base.receive("NONE", m), Outbox.Scope.ALL)) {}
        }
        assertEquals(
            device.rows("SELECT n, ts, v FROM t WHERE " + FILTER + " ORDER BY n"),
            base.rows("SELECT n, ts, v FROM t ORDER BY n"),
            "round " + round);
        device.run("DELETE FROM t WHERE n < " + (rows - 6));
      }
      sender.close();
    }
  }

  private void open() {
    sender = new TableSender("r1", "t", "t", 0, device.database.outbox("t", FILTER), 1);
  }

  private void act() {
    int choice = random.nextInt(60);
    if (choice == 0) {
      device.restart();
      open();
    } else if (choice == 1) {
      // Old rows get a value, so the table is sent again.
      String column = "c" + random.nextInt(3);
      device.run(
          "ALTER TABLE t DROP COLUMN IF EXISTS " + column,
          "ALTER TABLE t ADD %s FLOAT DEFAULT %s"
              .formatted(column, random.nextBoolean() ? "1" : "random()"));
    } else if (choice == 2) {
      device.run("SELECT pin_range('t', to_timestamp(2), to_timestamp(3))");
    } else if (choice < 30) {
      change();
    } else {
      try {
        Outbox.Scope scope = choice % 5 < 3 ? Outbox.Scope.ALL : Outbox.Scope.PINNED;
        var _ = sender.step((Node.Direct) this::call, scope);
      } catch (SQLException e) {
        assertEquals("08006", e.getSQLState(), e::toString);
      }
    }
  }

  /// Rows change in flight, and either the message or its reply may be lost.
  private byte[] call(byte[] message) throws SQLException {
    while (random.nextBoolean()) {
      change();
    }
    int fate = random.nextInt(5);
    byte[] reply = fate == 0 ? null : base.receive("NONE", message);
    if (fate < 2) {
      throw new SQLException("the link is gone", "08006");
    }
    return reply;
  }

  private void change() {
    String row = " WHERE n = " + (rows - random.nextInt(4));
    switch (random.nextInt(7)) {
      case 0, 1 -> insert();
      case 2 -> device.run("DELETE FROM t" + row);
      case 3, 4 -> device.run("UPDATE t SET v = v + 1" + row);
      default -> device.run("UPDATE t SET ts = " + time() + row);
    }
  }

  private void insert() {
    device.run("INSERT INTO t (n, ts, v) VALUES (%d, %s, 1)".formatted(++rows, time()));
  }

  private String time() {
    return "to_timestamp(" + random.nextInt(5) + ")";
  }
}
