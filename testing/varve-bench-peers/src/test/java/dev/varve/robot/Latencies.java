package dev.varve.robot;

/// A histogram in steps of 10 microseconds, small enough not to disturb the memory figures.
final class Latencies {
  private static final int STEP_NANOS = 10_000;

  private final int[] counts = new int[10_000];
  private long total;
  private long worst;

  void add(long nanos) {
    counts[(int) Math.min(counts.length - 1, nanos / STEP_NANOS)]++;
    total++;
    worst = Math.max(worst, nanos);
  }

  /// Reports the median, the 99.9th percentile and the maximum, in milliseconds.
  void report(String name) {
    Meters.report(name + ".p50", millis(0.5));
    Meters.report(name + ".p999", millis(0.999));
    Meters.report(name + ".worst", worst / 1e6);
  }

  private double millis(double share) {
    long seen = 0;
    for (int i = 0; i < counts.length - 1; i++) {
      seen += counts[i];
      if (seen >= share * total) {
        return Math.min(worst, (i + 1L) * STEP_NANOS) / 1e6;
      }
    }
    return worst / 1e6;
  }
}
