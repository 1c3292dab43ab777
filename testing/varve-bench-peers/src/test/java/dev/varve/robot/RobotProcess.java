package dev.varve.robot;

import dev.varve.Varve;
import dev.varve.kv.Durability;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.WriteVolume;
import dev.varve.sql.jdbc.VarveDataSource;
import dev.varve.sql.session.Database;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// The program on the robot. [RobotBenchmark] starts it once for each phase.
final class RobotProcess {
  private static final int QUERY_TICKS = 500;
  private static final int MEMORY_SAMPLES = 4;

  private RobotProcess() {}

  static void main(String[] args) throws Exception {
    Path directory = Path.of(args[1]);
    switch (args[0]) {
      case "fill" -> fill(directory, Integer.parseInt(args[2]), args[3].equals("inertial"));
      case "query" -> query(directory);
      case "run" ->
          run(
              directory,
              args[2].equals("inertial"),
              Long.parseLong(args[3]),
              Integer.parseInt(args[4]),
              Integer.parseInt(args[5]));
      default -> throw new IllegalArgumentException("unknown phase " + args[0]);
    }
  }

  /// Fills the tables to their caps, a second of rows in each transaction.
  private static void fill(Path directory, int minutes, boolean inertialOnly) throws SQLException {
    try (Connection db =
        DriverManager.getConnection("jdbc:varve:" + directory + "?durability=periodic")) {
      Robot.create(db, minutes);
      Robot robot = new Robot(db, 1);
      db.setAutoCommit(false);
      for (long tick = 0; tick < minutes * 60L * Robot.TICKS_PER_SECOND; tick++) {
        robot.record(tick, inertialOnly);
        if ((tick + 1) % Robot.TICKS_PER_SECOND == 0) {
          db.commit();
        }
      }
    }
  }

  /// Opens the store and answers the combined query.
  private static void query(Path directory) throws SQLException {
    try (Connection db = DriverManager.getConnection("jdbc:varve:" + directory)) {
      Robot robot = new Robot(db, 2);
      robot.search(robot.nextTick());
      System.out.println(Child.DONE);
    }
  }

  /// Records `seconds` of the robot's time at up to `speed` times real time, reports, and then
  /// waits to be killed.
  ///
  /// In real time the store syncs by its own timer. In compressed time that timer would fire too
  /// seldom for each row, so the recorder syncs after each interval of the robot's time instead.
  private static void run(
      Path directory, boolean inertialOnly, long seconds, int speed, int intervalMillis)
      throws Exception {
    StoreOptions options =
        StoreOptions.defaults()
            .withDurability(Durability.PERIODIC)
            .withPeriodicInterval(
                speed == 1 ? Duration.ofMillis(intervalMillis) : Duration.ofHours(1));
    Store store = Varve.builder(directory).options(options).open();
    VarveDataSource source = new VarveDataSource(Database.owning(store));
    Robot recorder = new Robot(source.getConnection(), System.nanoTime());
    Robot searcher = new Robot(source.getConnection(), 3);
    ExecutorService searches = Executors.newSingleThreadExecutor();
    long first = recorder.nextTick();
    // Loading classes and starting the log are not part of the steady state.
    first += Robot.TICKS_PER_SECOND * 10 - first % (Robot.TICKS_PER_SECOND * 10);
    new Robot(source.getConnection(), 4).record(first++, inertialOnly);
    if (!inertialOnly) {
      new Robot(source.getConnection(), 5).search(first);
    }

    long ticks = seconds * Robot.TICKS_PER_SECOND;
    long bytesBefore = Meters.deviceBytes(directory);
    WriteVolume before = store.writeVolume();
    long uncounted = speed == 1 ? 0 : ticks / MEMORY_SAMPLES;
    long start = System.nanoTime();
    long due = start;
    Future<?> search = searches.submit(() -> {});
    double memory = 0;
    for (long done = 1; done <= ticks; done++) {
      // After a delay it catches up by a second of the robot's time at most.
      due = Math.max(due + 10_000_000 / speed, System.nanoTime() - 1_000_000_000 / speed);
      Meters.sleepUntil(due);
      long tick = first + done;
      recorder.record(tick, inertialOnly);
      if (speed > 1 && done % (intervalMillis / 10) == 0) {
        store.sync();
      }
      if (done % QUERY_TICKS == 0) {
        memory = Math.max(memory, Meters.megabytes("VmRSS"));
        if (!inertialOnly) {
          search.get();
          search =
              searches.submit(
                  () -> {
                    searcher.search(tick);
                    return null;
                  });
        }
      }
      if (done == uncounted) {
        // A process fills its log segments with zeros once, and then reuses them.
        bytesBefore = Meters.deviceBytes(directory);
        before = store.writeVolume();
        recorder.payload = 0;
      }
      if (done % (ticks / MEMORY_SAMPLES) == 0) {
        Meters.report("memory." + done / (ticks / MEMORY_SAMPLES), memory);
        memory = 0;
      }
    }
    search.get();
    Meters.report("speed", seconds * 1e9 / (System.nanoTime() - start));
    Meters.report("bytes", Meters.deviceBytes(directory) - bytesBefore);
    Meters.report("bytes.log", store.writeVolume().logBytes() - before.logBytes());
    Meters.report("bytes.data", store.writeVolume().dataBytes() - before.dataBytes());
    Meters.report("counted", (double) (ticks - uncounted) / Robot.TICKS_PER_SECOND);
    Meters.report("payload", recorder.payload);
    Meters.report("memory.peak", Meters.megabytes("VmHWM"));
    recorder.commits.report("commit");
    searcher.queries.report("query");
    System.out.println(Child.DONE);
    System.in.read();
    Runtime.getRuntime().halt(1);
  }
}
