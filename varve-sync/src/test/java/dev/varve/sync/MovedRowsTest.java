package dev.varve.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.fs.MemoryFileSystem;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Rows of a time series whose time changed after the backup from which their device is restored.
class MovedRowsTest {
  private static final String TABLE =
      "CREATE TABLE t (n INT, ts TIMESTAMPTZ, v INT) TIMESERIES(ts)";
  private static final String ROWS = "SELECT n, ts, v FROM t ORDER BY n";

  private final Node device = new Node();
  private final Node base = new Node();

  @AfterEach
  void close() {
    assertEquals(List.of(), base.database.verify().problems());
    device.close();
    base.close();
  }

  private void sync(Node node) {
    node.syncTo(base, Node.builder("r1", "t"));
  }

  private static void insert(Node node, int from, int to) {
    node.run(
        "INSERT INTO t SELECT n, to_timestamp(n), 0 FROM generate_series(%d, %d) n"
            .formatted(from, to));
  }

  @ParameterizedTest
  @CsvSource({"true, true", "false, true", "false, false"})
  void each_is_on_the_base_once(boolean beforeFirstSync, boolean sentBeforeBackup) {
    device.run(TABLE);
    if (!beforeFirstSync) {
      sync(device);
    }
    insert(device, 1, 9);
    if (sentBeforeBackup) {
      sync(device);
    }
    MemoryFileSystem backup = device.backUp();
    device.run("UPDATE t SET ts = ts + (n - 3.5) * INTERVAL '1 day' WHERE n <= 6");
    sync(device);

    device.restore(backup);
    device.run(
        "UPDATE t SET v = 1 WHERE n IN (1, 4)",
        "UPDATE t SET ts = ts + INTERVAL '1 year' WHERE n IN (2, 5)",
        "DELETE FROM t WHERE n IN (3, 6)");
    sync(device);
    assertEquals(device.rows(ROWS), base.rows(ROWS));

    device.run("UPDATE t SET v = 2", "DELETE FROM t WHERE n = 5");
    sync(device);
    assertEquals(device.rows(ROWS), base.rows(ROWS));
  }

  @Test
  void a_backup_from_before_the_first_sync_repeats_no_moved_row() {
    device.run(TABLE);
    insert(device, 1, 9);
    MemoryFileSystem backup = device.backUp();
    sync(device);
    for (int round = 0; round < 2; round++) {
      device.run("UPDATE t SET ts = ts + (n - 3.5) * INTERVAL '1 day' WHERE n <= 6");
      device.restart();
      device.run("UPDATE t SET ts = ts + INTERVAL '1 hour' WHERE n IN (1, 7)");
      sync(device);
      assertEquals(device.rows(ROWS), base.rows(ROWS));
      device.restore(backup);
      startSyncing();
      device.run("UPDATE t SET ts = to_timestamp(0) WHERE n = 2", "DELETE FROM t WHERE n = 3");
      sync(device);
      assertEquals(device.rows(ROWS), base.rows(ROWS));
    }
  }

  /// Makes the device note its changes, without sending any.
  private void startSyncing() {
    device.database.outbox("t", "").close();
  }

  /// The base keeps what the device has lost, so it has more rows, but none twice.
  @Test
  void random_changes_and_restores_repeat_no_row() {
    Random random = new Random(Long.getLong("varve.seed", 1));
    device.run(TABLE);
    insert(device, 1, 5);
    MemoryFileSystem neverSynced = device.backUp();
    startSyncing();
    MemoryFileSystem backup = device.backUp();
    int rows = 5;
    for (int step = 0; step < Integer.getInteger("varve.steps", 60); step++) {
      String some = " WHERE n % 3 = " + random.nextInt(3);
      switch (random.nextInt(10)) {
        case 0 -> backup = device.backUp();
        case 1 -> {
          device.restore(random.nextBoolean() ? backup : neverSynced);
          startSyncing();
        }
        case 2 -> {
          rows += 2;
          insert(device, rows - 1, rows);
        }
        case 3 -> device.run("DELETE FROM t WHERE n = " + random.nextInt(rows));
        case 4 -> device.run("UPDATE t SET v = v + 1" + some);
        case 5, 6, 7 ->
            device.run("UPDATE t SET ts = to_timestamp(" + random.nextInt(6) + ")" + some);
        default -> {
          sync(device);
          assertEquals(List.of(), base.rows("SELECT n FROM t GROUP BY n HAVING count(*) > 1"));
        }
      }
    }
    device.run("UPDATE t SET v = -1");
    sync(device);
    assertEquals(device.rows(ROWS), base.rows("SELECT n, ts, v FROM t WHERE v < 0 ORDER BY n"));
    assertEquals(0, base.number("SELECT count(*) - count(DISTINCT n) FROM t"));
  }

  @Test
  void a_replaced_device_does_not_move_the_rows_of_its_predecessor() {
    device.run(TABLE);
    insert(device, 11, 13);
    sync(device);
    try (Node successor = new Node()) {
      successor.run(TABLE);
      insert(successor, 1, 2);
      insert(successor, 21, 21);
      sync(successor);
      successor.run("UPDATE t SET ts = ts + INTERVAL '1 day'", "DELETE FROM t WHERE n = 2");
      sync(successor);
    }
    assertEquals(List.of("11", "12", "13", "1", "21"), base.rows("SELECT n FROM t ORDER BY ts"));
  }
}
