package dev.varve.robot;

import dev.varve.kv.StoreOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Measures a robot's memory, flash wear, commit times and restart, and prints a Markdown table.
/// `docs/benchmarks/robot.md` describes the method.
final class RobotBenchmark {
  /// The minutes of the robot's time in each compressed run.
  private static final int MINUTES = Integer.getInteger("minutes", 20);

  /// The minutes of data that the size caps hold.
  private static final int CAPS = Integer.getInteger("caps", 30);

  /// The seconds of each run in real time.
  private static final int SECONDS = Integer.getInteger("seconds", 12);

  private static final int SPEED = Integer.getInteger("speed", 30);

  /// Below the rate at which the log changes to its mapping.
  private static final int INERTIAL_SPEED = 80;

  private static final Set<String> PARTS =
      Set.of(System.getProperty("parts", "rows,inertial,day,day-1s,live").split(",", -1));

  private final Path work;
  private final Child child;

  private RobotBenchmark(Path work, Child child) {
    this.work = work;
    this.child = child;
  }

  /// Takes a directory for the stores, which `-Ddirectory` overrides, and the file of JVM options.
  static void main(String[] args) throws Exception {
    Path parent = Files.createDirectories(Path.of(System.getProperty("directory", args[0])));
    Path work = Files.createTempDirectory(parent.toAbsolutePath(), "robot");
    new RobotBenchmark(work, new Child(Path.of(args[1]), work)).run();
    try (Stream<Path> all = Files.walk(work)) {
      for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }

  private void run() throws Exception {
    System.out.println("| measure | case | result |\n|---|---|---|");
    if (PARTS.contains("rows")) {
      rows();
    }
    if (PARTS.contains("inertial")) {
      Path store = filled("inertial");
      memory("inertial rows only", record(store, "inertial", 60 * MINUTES, INERTIAL_SPEED, 1000));
    }
    if (PARTS.contains("day") || PARTS.contains("day-1s") || PARTS.contains("live")) {
      Path store = filled("all");
      if (PARTS.contains("day")) {
        day(store, 50);
      }
      if (PARTS.contains("day-1s")) {
        day(store, 1000);
      }
      if (PARTS.contains("live")) {
        live(store);
        restart(store);
      }
    }
  }

  private void rows() throws Exception {
    String embodied =
        StoreOptions.preset(StoreOptions.Preset.EMBODIED).toText().strip().replace('\n', '&');
    rows("`periodic`", "varve:%s?durability=periodic");
    rows("`embodied` preset", "varve:%s?" + embodied);
    rows("default durability", "varve:%s");
    rows("SQLite, WAL, `NORMAL`", "sqlite:%s/db?journal_mode=WAL&synchronous=NORMAL");
  }

  private void rows(String label, String url) throws Exception {
    Path store = Files.createTempDirectory(work, "rows");
    List<String> command =
        child.command(
            List.of(), SensorProcess.class, work, "jdbc:" + url.formatted(store), SECONDS);
    settle();
    Map<String, Double> run = Child.run(command, false);
    row(
        "bytes at the device per 32-byte row, 200 Hz",
        label,
        "%,.0f (%.0f MB resident)",
        run.get("bytes"),
        run.get("memory.peak"));
  }

  private void day(Path store, int intervalMillis) throws Exception {
    Map<String, Double> run = record(store, "all", 60 * MINUTES, SPEED, intervalMillis);
    String label = "a sync every %,d ms".formatted(intervalMillis);
    memory("all sensors, " + label, run);
    wear(label, run);
    commits("%.0f times real time, %s".formatted(run.get("speed"), label), run);
  }

  private void live(Path store) throws Exception {
    Map<String, Double> run = record(store, "all", SECONDS, 1, 50);
    commits("real time", run);
    row(
        "combined query",
        "real time",
        "median %.0f ms, worst %.0f ms",
        run.get("query.p50"),
        run.get("query.worst"));
  }

  /// Each start opens its own copy of the killed store, on one core.
  private void restart(Path killed) throws Exception {
    Path cache = work.resolve("robot.aot");
    List<String> training = List.of("-XX:AOTCacheOutput=" + cache);
    Child.run(child.command(training, RobotProcess.class, "query", copy(killed)), false);
    restart(killed, "with a start-up cache", List.of("-XX:AOTMode=on", "-XX:AOTCache=" + cache));
    restart(killed, "without", List.of());
  }

  private void restart(Path killed, String label, List<String> options) throws Exception {
    List<String> command = new ArrayList<>(List.of("taskset", "-c", "0"));
    command.addAll(child.command(options, RobotProcess.class, "query", copy(killed)));
    settle();
    row(
        "JVM start after a kill to the first combined query, one core",
        label,
        "%.2f s",
        Child.run(command, true).get("seconds"));
  }

  private Path filled(String sensors) throws Exception {
    Path store = work.resolve(sensors);
    // Filling is not measured, so it may use the optimizing compiler.
    List<String> fast = List.of("-XX:TieredStopAtLevel=4", "-XX:CICompilerCount=2", "-Xmn32m");
    Child.run(child.command(fast, RobotProcess.class, "fill", store, CAPS, sensors), false);
    return store;
  }

  private Map<String, Double> record(
      Path store, String sensors, int seconds, int speed, int intervalMillis) throws Exception {
    settle();
    return Child.run(
        child.command(
            List.of(), RobotProcess.class, "run", store, sensors, seconds, speed, intervalMillis),
        true);
  }

  private static void memory(String label, Map<String, Double> run) {
    row(
        "resident memory",
        label,
        "peak %.0f MB; by quarter %.0f, %.0f, %.0f, %.0f",
        run.get("memory.peak"),
        run.get("memory.1"),
        run.get("memory.2"),
        run.get("memory.3"),
        run.get("memory.4"));
  }

  private static void wear(String label, Map<String, Double> run) {
    double payload = run.get("payload");
    row(
        "bytes at the device per payload byte",
        label,
        "%.1f, or %.0f GB a day; Varve's estimate: log %.1f, other files %.1f",
        run.get("bytes") / payload,
        run.get("bytes") / run.get("counted") * 86_400 / 1e9,
        run.get("bytes.log") / payload,
        run.get("bytes.data") / payload);
  }

  private static void commits(String label, Map<String, Double> run) {
    row(
        "commit time",
        label,
        "median %.2f ms, p99.9 %.1f ms, worst %.0f ms",
        run.get("commit.p50"),
        run.get("commit.p999"),
        run.get("commit.worst"));
  }

  @SuppressWarnings("AnnotateFormatMethod")
  private static void row(String measure, String label, String format, Object... figures) {
    System.out.println(
        "| "
            + measure
            + " | "
            + label
            + " | "
            + String.format(Locale.ROOT, format, figures)
            + " |");
  }

  private Path copy(Path store) throws IOException {
    Path copy = Files.createTempDirectory(work, "copy");
    try (Stream<Path> files = Files.list(store)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(file.getFileName()));
      }
    }
    return copy;
  }

  /// Writes out what earlier phases left in the page cache, so that the next is not charged for it.
  private void settle() throws Exception {
    Child.run(List.of("sync", "-f", work.toString()), false);
  }
}
