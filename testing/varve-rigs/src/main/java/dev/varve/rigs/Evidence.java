package dev.varve.rigs;

import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// What `docs/internals/evidence.md` says: which rig shows which promise, and what the rigs counted
/// last.
///
/// @threads stateless
final class Evidence {
  private Evidence() {}

  /// What a rig counted in all of its runs.
  ///
  /// @threads one at a time
  static final class Figures {
    private final Map<String, Long> counts = new LinkedHashMap<>();
    private int runs;
    private long seconds;

    void add(String what, long count) {
      counts.merge(what, count, Long::sum);
    }

    void endRun() {
      runs++;
    }

    void took(long nanos) {
      seconds = TimeUnit.NANOSECONDS.toSeconds(nanos);
    }

    int runs() {
      return runs;
    }

    private long of(String what) {
      return counts.getOrDefault(what, 0L);
    }

    @Override
    public String toString() {
      return String.format(Locale.ROOT, "%d seeds, %d s, %s", runs, seconds, counts);
    }
  }

  /** A rig, what it tries, and the names of the figures that say how much. */
  private record Rig(String name, String tries, List<String> figures) {}

  private static final List<Rig> RIGS =
      List.of(
          new Rig("crash", "power cuts and kills", List.of("cuts", "images", "recoveries")),
          new Rig("error", "failing operations", List.of("operations", "runs", "recoveries")),
          new Rig("damage", "damaged files", List.of("attempts", "flips")),
          new Rig("fuzz", "misleading files", List.of("attempts", "salvaged", "of mutations")),
          new Rig("metamorphic", "lists with many options", List.of("runs", "operations")),
          new Rig("kill", "SIGKILL", List.of("kills", "commits known")),
          new Rig(
              "transactions",
              "SIGKILL within transactions",
              List.of("kills", "transactions judged", "transfers")),
          new Rig("power", "power cuts of an ext4 disk", List.of("kills", "commits known")),
          new Rig("syscall", "failing system calls", List.of("kills", "commits known")),
          new Rig(
              "exhaust",
              "no heap, descriptors, stack",
              List.of("kills", "calls that failed", "stores that failed", "commits known")),
          new Rig("storm", "interrupts, closing", List.of("storms", "interrupts", "calls")),
          new Rig("soak", "a large LSM under kills", List.of("kills", "batches acknowledged")));

  /** A promise, the rigs or tests that show it, and what of it is not shown. */
  private record Promise(String what, String shownBy, String lacks) {}

  private static final List<Promise> PROMISES =
      List.of(
          new Promise(
              "A write acknowledged at `SYNC` or `GROUP` is durable",
              "crash, error, power, kill, syscall",
              ""),
          new Promise(
              "`PERIODIC` loses at most its interval; `NONE` recovers an earlier state",
              "crash, power",
              "throttling when a sync is late"),
          new Promise(
              "Recovery yields a prefix of complete commits",
              "crash, metamorphic, kill, power, exhaust",
              ""),
          new Promise("A failed write or sync is final", "error, syscall", ""),
          new Promise(
              "A full disk rejects writes; reads and deletes work",
              "error, syscall",
              "the time until writes resume"),
          new Promise(
              "Corruption never gives a wrong result",
              "damage, fuzz",
              "[undetected corruption](../operations/durability.md#undetected-corruption)"),
          new Promise(
              "Each isolation level prevents its anomalies",
              "transactions, `ScheduleTest`, `RandomTransactionsTest`",
              ""),
          new Promise("No file crashes, hangs or exhausts the process", "fuzz, damage", ""),
          new Promise(
              "A crash during recovery is harmless",
              "crash",
              "only one recovery in 20 is crashed again"),
          new Promise(
              "Write stalls are bounded",
              "[benchmarks](../benchmarks/README.md)",
              "no harness enforces a bound"),
          new Promise(
              "Interrupts, exhaustion and closing lose no data",
              "storm, exhaust",
              "a JVM error within a commit fails the store"),
          new Promise("An unknown format is rejected with no byte changed", "damage, fuzz", ""),
          new Promise(
              "A backup is consistent, and a restore is complete or rejected",
              "crash, error, `BackupTest`, `CheckpointTest`",
              ""));

  /// The page.
  ///
  /// @param figures of each rig that ran
  static String text(Map<String, Figures> figures) {
    StringBuilder text = new StringBuilder();
    text.append("# Evidence\n\n")
        .append("Run of `varve-rigs all`: ")
        .append(LocalDate.now(ZoneOffset.UTC))
        .append(", Java ")
        .append(Runtime.version().feature())
        .append(", ")
        .append(Runtime.getRuntime().availableProcessors())
        .append(" cores.\n\n## Results\n\n")
        .append("| harness | injects | seeds | seconds | counts | violations |\n")
        .append("|---|---|---|---|---|---|\n");
    for (Rig rig : RIGS) {
      Figures own = figures.getOrDefault(rig.name, new Figures());
      List<String> counted = new ArrayList<>();
      for (String what : rig.figures) {
        if (own.of(what) > 0) {
          counted.add(String.format(Locale.ROOT, "%,d %s", own.of(what), what));
        }
      }
      boolean ran = !counted.isEmpty();
      text.append(
          String.format(
              Locale.ROOT,
              "| `%s` | %s | %s | %s | %s | %s |%n",
              rig.name,
              rig.tries,
              ran ? "" + own.runs : "",
              ran ? "" + own.seconds : "",
              ran ? String.join(", ", counted) : "did not run on this machine",
              ran ? "" + own.of("violations") : ""));
    }
    text.append("\n`varve-rigs RIG --seed N` repeats one; a violation prints the whole command.\n")
        .append("\n## Guarantees of the core\n\n")
        .append("| guarantee | tested by | gaps |\n|---|---|---|\n");
    for (Promise promise : PROMISES) {
      text.append("| " + promise.what + " | " + promise.shownBy + " | " + promise.lacks + " |\n");
    }
    return text.toString();
  }
}
