package dev.varve.bench.against;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Compares the cost of each [Workload] in two builds. Each build gets a JVM, and the two take
/// short turns, so that a slow period of the machine affects both.
public final class Against {
  private static final int WARMUPS = 4;
  private static final int ROUNDS = Integer.getInteger("rounds", 6);
  private static final String ROW = "%-16s %9s %9s %5s %-11s %9s %9s %5s %9s %9s %5s%n";

  private Against() {}

  /// Takes a scratch directory, and the class paths of the old and the new build. The property
  /// `only` is a regular expression for the workloads.
  public static void main(String[] arguments) throws IOException {
    Pattern only = Pattern.compile(System.getProperty("only", ""));
    List<Workload> chosen =
        Stream.of(Workload.values()).filter(each -> only.matcher(each.label()).find()).toList();
    if (chosen.isEmpty() || ROUNDS < 1) {
      System.err.println(
          "bench: -Drounds must be positive, and -Donly must match one of "
              + Stream.of(Workload.values()).map(Workload::label).toList());
      System.exit(2);
    }

    System.out.printf(
        "%-16s %25s %37s %25s%n",
        "per operation", "CPU microseconds", "bytes allocated", "bytes written");
    System.out.printf(
        ROW, "", "old", "new", "ratio", "by round", "old", "new", "ratio", "old", "new", "ratio");
    for (Workload workload : chosen) {
      Path scratch = Path.of(arguments[0], workload.label());
      try (Side before = new Side(arguments[1], workload, scratch.resolve("old"));
          Side after = new Side(arguments[2], workload, scratch.resolve("new"))) {
        compare(workload, before, after);
      }
    }
  }

  private static void compare(Workload workload, Side before, Side after) throws IOException {
    for (int turn = 0; turn < (WARMUPS + ROUNDS) * Worker.TURNS; turn++) {
      for (Side side : turn % 2 == 0 ? List.of(before, after) : List.of(after, before)) {
        side.runTurn();
      }
    }

    DoubleSummaryStatistics rounds =
        IntStream.range(0, ROUNDS)
            .mapToDouble(
                i -> after.cost(Usage::nanos, i, i + 1) / before.cost(Usage::nanos, i, i + 1))
            .summaryStatistics();
    List<String> cells = new ArrayList<>(List.of(workload.label()));
    cells.addAll(cells(before, after, usage -> usage.nanos() / 1000.0, "%.2f"));
    cells.add("%.2f-%.2f".formatted(rounds.getMin(), rounds.getMax()));
    cells.addAll(cells(before, after, Usage::allocated, "%.0f"));
    cells.addAll(cells(before, after, Usage::written, "%.0f"));
    System.out.printf(ROW, cells.toArray());
  }

  private static List<String> cells(
      Side before, Side after, ToDoubleFunction<Usage> of, String format) {
    double old = before.cost(of, 0, ROUNDS);
    double now = after.cost(of, 0, ROUNDS);
    boolean isZero = format.formatted(old).equals(format.formatted(0.0));
    return List.of(
        format.formatted(old), format.formatted(now), isZero ? "-" : "%.2f".formatted(now / old));
  }

  /// The [Worker] of one build.
  private static final class Side implements AutoCloseable {
    private final Workload workload;
    private final Path directory;
    private final Process process;
    private final List<Usage> totals = new ArrayList<>();

    Side(String jars, Workload workload, Path directory) throws IOException {
      this.workload = workload;
      this.directory = directory;
      Path classes = Path.of(System.getProperty("java.class.path").split(":", 2)[0]);
      List<String> command =
          new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java"));
      command.addAll(List.of("-Xms512m", "-Xmx512m", "-XX:+UseSerialGC", "-XX:+AlwaysPreTouch"));
      command.add(Usage.JVM_OPTION);
      command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
      command.addAll(List.of("-cp", classes + ":" + jars, Worker.class.getName()));
      command.addAll(List.of(workload.name(), directory.toString()));
      process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    }

    void runTurn() throws IOException {
      process.outputWriter().append('\n').flush();
      String line = process.inputReader().readLine();
      if (line == null) {
        throw new IOException("the workload in " + directory + " has failed");
      }
      if (!line.isEmpty()) {
        totals.add(Usage.parse(line));
      }
    }

    /// Returns the mean for an operation, from one measured round up to but excluding another.
    double cost(ToDoubleFunction<Usage> of, int from, int to) {
      double used =
          of.applyAsDouble(totals.get(WARMUPS - 1 + to))
              - of.applyAsDouble(totals.get(WARMUPS - 1 + from));
      return used / (to - from) / workload.operations;
    }

    @Override
    public void close() {
      process.destroyForcibly().onExit().join();
    }
  }
}
