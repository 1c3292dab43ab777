package dev.varve.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.StoreOptions;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.storage.RetentionClock;
import dev.varve.sql.type.SqlException;
import dev.varve.testing.Samples;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Mixes recording, clock jumps, backfills, pins, outages, dumps and restores on a device and its
/// base. Every row that leaves either needs a reason.
class KeepingModelTest {
  private static final long HOUR = 3_600_000;
  private static final long DAY = 24 * HOUR;
  private static final long TTL = 7 * DAY;
  private static final int ROW_BYTES = 20_000;

  /// The rows that always fit in the cap, less its headroom.
  private static final int ROWS_WITHIN_CAP = 44;

  @Test
  void every_row_is_accounted_for() {
    run(Samples.seed(), 80);
  }

  @Test
  @Tag("slow")
  void every_row_is_accounted_for_with_more_seeds() {
    for (int i = 1; i <= Integer.getInteger("varve.runs", 8); i++) {
      run(Samples.seed() + i, 200);
    }
  }

  private static void run(long seed, int steps) {
    Model model = new Model(new Random(new Random(seed).nextLong()), seed % 2 == 0);
    try (model) {
      for (int i = 0; i < steps; i++) {
        model.step();
      }
      model.finish();
    } catch (AssertionError | RuntimeException e) {
      List<String> last = model.log.subList(Math.max(0, model.log.size() - 30), model.log.size());
      throw new AssertionError("seed " + seed + " after " + last, e);
    }
  }

  /// @param time its column, in milliseconds
  /// @param born the real time at which its age was 0
  private record Row(long time, long born, long forgiven) {}

  private record Pin(long first, long last) {}

  private record DeviceBackup(
      MemoryFileSystem files, List<Pin> pins, Set<Integer> deleted, Set<Integer> rows) {}

  private record Times(long real, long error) {}

  private static final class Model implements RetentionClock, AutoCloseable {
    final List<String> log = new ArrayList<>();
    private final Random random;
    private final boolean capped;
    private volatile Times times =
        new Times(Instant.parse("2030-06-01T00:00:00Z").toEpochMilli(), 0);
    private final Node device;
    private final Node base = new Node();
    private final Map<Integer, Row> rows = new HashMap<>();
    private List<Pin> pins = new ArrayList<>();
    private Set<Integer> onDevice = new TreeSet<>();
    private Set<Integer> onBase = new TreeSet<>();

    /// The rows that the base has had, those that the user has deleted, and those that the cap took
    /// before they were sent.
    private final Set<Integer> sent = new TreeSet<>();

    private Set<Integer> deleted = new TreeSet<>();
    private final Set<Integer> lost = new TreeSet<>();

    /// The rows whose deletion a restore of the device has undone, but perhaps not on the base.
    private final Set<Integer> undone = new TreeSet<>();

    private int lostAtLastSync;

    /// The time by which expiry may be early: a gap with a wrong clock counts as a quarter TTL.
    private long forgiven;

    private boolean online = true;
    private boolean deviceRestored;
    private DeviceBackup deviceBackup;
    private MemoryFileSystem baseBackup;

    Model(Random random, boolean capped) {
      this.random = random;
      this.capped = capped;
      device = new Node(this, StoreOptions.defaults());
      device.run(
          "CREATE TABLE t (ts TIMESTAMPTZ, n INT, b BYTEA) TIMESERIES(ts) TTL 7d"
              + (capped ? " WITH (max_size = '1MiB')" : ""));
      sync();
    }

    @Override
    public long millis() {
      Times now = times;
      return now.real + now.error;
    }

    @Override
    public long nanos() {
      return 1_000_000 * times.real;
    }

    void step() {
      switch (random.nextInt(16)) {
        case 0, 1, 2, 3 -> record();
        case 4 -> backfill();
        case 5, 6 -> pass(random.nextLong(3 * DAY));
        case 7 -> jump();
        case 8 -> restart();
        case 9 -> pin();
        case 10 -> online = random.nextBoolean();
        case 11 -> delete();
        case 12 -> dump();
        case 13 -> backUpOrRestore();
        default -> sync();
      }
      account(0);
    }

    private static Set<Integer> read(Node node) {
      return node.rows("SELECT n FROM t").stream()
          .map(Integer::valueOf)
          .collect(Collectors.toCollection(TreeSet::new));
    }

    private boolean isPinned(long time) {
      return pins.stream().anyMatch(pin -> pin.first <= time && time <= pin.last);
    }

    /// Checks the rows that have left the device, and returns those that the cap has taken.
    private Set<Integer> account(int added) {
      device.run("COMMENT ON SCHEMA public IS '" + System.nanoTime() + "'");
      Set<Integer> present = read(device);
      Set<Integer> evicted = new TreeSet<>();
      for (int n : onDevice) {
        Row row = rows.get(n);
        if (present.contains(n)) {
          continue;
        }
        assertFalse(isPinned(row.time), "pinned row " + n + " is gone");
        boolean expired = times.real - row.born + forgiven - row.forgiven >= TTL;
        if (!(expired && sent.contains(n))) {
          assertTrue(
              capped && added > 0 && onDevice.size() > ROWS_WITHIN_CAP,
              "row " + n + " is gone: " + row);
          evicted.add(n);
          if (!sent.contains(n)) {
            lost.add(n);
          }
        }
      }
      assertTrue(onDevice.containsAll(present));
      onDevice = present;
      return evicted;
    }

    /// Returns the row's number, or 0 if it was rejected.
    private int insert(long time) {
      byte[] image = new byte[ROW_BYTES];
      random.nextBytes(image);
      int n = rows.size() + 1;
      try {
        var _ = device.rows("INSERT INTO t VALUES (?, ?, ?)", Instant.ofEpochMilli(time), n, image);
      } catch (SqlException e) {
        assertEquals("22008", e.code());
        assertTrue(time < millis() - TTL && !isPinned(time));
        return 0;
      }
      rows.put(n, new Row(time, times.real - (millis() - time), forgiven));
      onDevice.add(n);
      return n;
    }

    private void record() {
      log.add("record " + (rows.size() + 1));
      for (int i = random.nextInt(8); i >= 0; i--) {
        times = new Times(times.real + 1000, times.error);
        int n = insert(millis());
        account(1);
        assertTrue(onDevice.contains(n), "recording has stopped");
      }
    }

    private void backfill() {
      long time = millis() - HOUR - random.nextLong(9 * DAY);
      log.add("backfill " + (rows.size() + 1));
      for (int i = random.nextInt(12); i >= 0; i--) {
        long own = time - 60_000L * i;
        int n = insert(own);
        Set<Integer> evicted = account(1);
        // The times of a clock that was never set tell no age.
        if (onDevice.contains(n) && !isPinned(own) && Math.abs(own) > 366 * DAY) {
          evicted.forEach(
              other -> assertTrue(rows.get(other).time <= own, n + " has displaced " + other));
        }
      }
    }

    private void pass(long millis) {
      log.add("pass " + Duration.ofMillis(millis).toHours() + " h");
      times = new Times(times.real + millis, times.error);
    }

    private long anyError() {
      return List.of(0L, 0L, -times.real, -400 * DAY, -3 * HOUR, 5 * DAY, 3650 * DAY)
          .get(random.nextInt(7));
    }

    private void jump() {
      times = new Times(times.real, anyError());
      log.add("jump to " + times.error / HOUR + " h");
    }

    private void restart() {
      MemoryFileSystem files = device.backUp();
      device.close();
      long error = random.nextInt(3) == 0 ? anyError() : times.error;
      forgiven += error > times.error ? TTL / 4 : 0;
      times = new Times(times.real + random.nextLong(3 * DAY), error);
      log.add("restart at " + error / HOUR + " h");
      device.restore(files);
    }

    private void pin() {
      List<Integer> candidates = List.copyOf(onDevice);
      if (pins.size() < 2 && !candidates.isEmpty()) {
        long time = rows.get(candidates.get(random.nextInt(candidates.size()))).time;
        pins.add(new Pin(time - 2000, time + 2000));
        log.add("pin");
        var _ =
            device.rows(
                "SELECT pin_range('t', ?, ?)",
                Instant.ofEpochMilli(time - 2000),
                Instant.ofEpochMilli(time + 2000));
      } else {
        log.add("unpin");
        pins.clear();
        device.run("SELECT unpin_range('t', '-infinity', 'infinity')");
        account(1);
      }
    }

    private void delete() {
      if (!onDevice.isEmpty()) {
        int n = List.copyOf(onDevice).get(random.nextInt(onDevice.size()));
        log.add("delete " + n);
        device.run("DELETE FROM t WHERE n = " + n);
        onDevice.remove(n);
        deleted.add(n);
      }
    }

    /// Loads the statements of a dump into a new store, some time later.
    private void dump() {
      log.add("dump");
      long later = millis() + random.nextLong(30 * DAY);
      try (Node copy = new Node(() -> later, StoreOptions.defaults());
          SqlResult dumped = device.session.execute("SELECT * FROM t")) {
        List<List<Object>> all = dumped.toList();
        copy.run(
            "SET check_function_bodies = off",
            device.rows("SHOW CREATE TABLE t").getFirst(),
            "BEGIN");
        all.forEach(row -> copy.rows("INSERT INTO t VALUES (?, ?, ?)", row.toArray()));
        copy.run("COMMIT");
        copy.restart();
        assertEquals(onDevice, read(copy));
        String ranges = "SELECT first_time, last_time FROM pinned_ranges()";
        assertEquals(device.rows(ranges), copy.rows(ranges));
      }
    }

    private void backUpOrRestore() {
      int choice = random.nextInt(4);
      if (choice == 0 || deviceBackup == null) {
        log.add("back up the device");
        deviceBackup =
            new DeviceBackup(
                device.backUp(),
                List.copyOf(pins),
                new TreeSet<>(deleted),
                new TreeSet<>(onDevice));
      } else if (choice == 1 || baseBackup == null) {
        log.add("back up the base");
        baseBackup = base.backUp();
      } else if (choice == 2) {
        log.add("restore the base");
        base.restore(baseBackup);
        onBase = read(base);
      } else {
        log.add("restore the device");
        forgiven += TTL / 4;
        device.restore(deviceBackup.files);
        pins = new ArrayList<>(deviceBackup.pins);
        onDevice = new TreeSet<>(deviceBackup.rows);
        // The base keeps what it has, and the device forgets its later deletes.
        undone.addAll(deleted.stream().filter(n -> !deviceBackup.deleted.contains(n)).toList());
        deleted = new TreeSet<>(deviceBackup.deleted);
        deviceRestored = true;
      }
    }

    private void sync() {
      log.add(online ? "sync" : "sync in vain");
      Set<Integer> offered = new TreeSet<>(onDevice);
      Node.Direct link =
          message -> {
            if (!online) {
              throw new SQLException("no route", "28000");
            }
            return base.receive("NONE", message);
          };
      try (Sync sync = device.open(Node.builder("r1", "t"), link)) {
        String problem = "";
        try {
          var _ = sync.once();
        } catch (SyncException e) {
          problem = e.getMessage();
        }
        if (!online) {
          assertTrue(problem.contains("no route"), problem);
          return;
        }
        // A restore also takes the device's count back.
        if (!deviceRestored) {
          assertEquals(lost.size(), sync.status().getFirst().lost());
          assertEquals(lost.size() > lostAtLastSync, !problem.isEmpty(), problem);
        }
        assertTrue(problem.isEmpty() || problem.contains("before they were sent"), problem);
      }
      lostAtLastSync = lost.size();
      Set<Integer> present = read(base);
      assertEquals(
          present.size(), base.number("SELECT count(*) FROM t"), "a row has arrived twice");
      for (int n : offered) {
        assertTrue(
            present.contains(n)
                || undone.contains(n)
                || (sent.contains(n) && !read(device).contains(n)),
            "the base lacks " + n);
      }
      for (int n : onBase) {
        assertTrue(
            present.contains(n) || deleted.contains(n) || undone.contains(n),
            "the base has lost " + n);
      }
      deleted.forEach(
          n -> assertFalse(present.contains(n) && !deviceRestored, "the base keeps " + n));
      onBase = present;
      sent.addAll(present);
      sent.addAll(offered);
    }

    /// With a right clock and a connection, the TTL has its effect in the end.
    void finish() {
      online = true;
      times = new Times(times.real, 0);
      account(0);
      sync();
      pass(2 * TTL);
      account(0);
      for (int n : onDevice) {
        assertTrue(
            isPinned(rows.get(n).time) || rows.get(n).time >= millis() - TTL,
            "row " + n + " stays");
      }
    }

    @Override
    public void close() {
      device.close();
      base.close();
    }
  }
}
