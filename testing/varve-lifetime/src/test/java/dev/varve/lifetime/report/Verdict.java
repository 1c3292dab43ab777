package dev.varve.lifetime.report;

import java.util.EnumSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/// Judges the waits and the resources of a run, which depend on the machine.
public final class Verdict {
  /// The source that stands for the bytes of the applications' data.
  public static final String DATA = "data";

  private Verdict() {}

  public static void judgeWaits(Journal journal) {
    for (Journal.Stall stall : journal.stalls) {
      journal.find(
          "%s waited %.1f s from %.0f s, during %s"
              .formatted(stall.client(), stall.seconds(), stall.start(), stall.during()));
    }
  }

  /// Compares the second and the last quarter of a period without restarts. Each is represented by
  /// its lower quartile, which leaves out what maintenance takes for a while.
  public static void judgeGrowth(Journal journal, int from, int to) {
    int quarter = (to - from) / 4;
    for (Measure measure : EnumSet.complementOf(EnumSet.of(Measure.LATENCY))) {
      journal
          .series(measure)
          .forEach(
              (source, values) -> {
                double early = lowerQuartile(values, from + quarter, quarter);
                double late = lowerQuartile(values, to - quarter, quarter);
                double allowed =
                    measure == Measure.DISK
                        ? 1.5
                                * lowerQuartile(
                                    journal.series(measure).get(DATA), to - quarter, quarter)
                            + 1024
                        : 1.15 * early + 10;
                if (late > allowed) {
                  journal.find(
                      "%s of %s grew from %.0f to %.0f"
                          .formatted(measure.label, source, early, late));
                }
              });
    }
  }

  private static double lowerQuartile(NavigableMap<Integer, Double> values, int from, int seconds) {
    List<Double> sorted = values.subMap(from, from + seconds).values().stream().sorted().toList();
    return sorted.isEmpty() ? Double.NaN : sorted.get(sorted.size() / 4);
  }

  /// Prints the latencies outside faults, and returns the findings.
  public static List<String> conclude(Journal journal) {
    System.out.println(
        "\n| Client | Requests | Median, ms | p99, ms | Longest, ms |\n|---|--:|--:|--:|--:|");
    new TreeMap<>(journal.micros)
        .forEach(
            (client, times) ->
                System.out.printf(
                    "| %s | %,d | %.1f | %.0f | %,.0f |%n",
                    client,
                    times.getTotalCount(),
                    times.getValueAtPercentile(50) / 1e3,
                    times.getValueAtPercentile(99) / 1e3,
                    times.getMaxValue() / 1e3));
    return List.copyOf(journal.findings);
  }
}
