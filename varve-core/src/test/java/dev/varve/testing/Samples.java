package dev.varve.testing;

import java.time.Duration;

/// Chooses how much a randomized or repeated test does.
public final class Samples {
  static final boolean SOAK = System.getProperty("varve.soak.minutes") != null;

  private Samples() {}

  /// Returns the seed that chooses a share of the cases: `varve.seed`, or else the [Share]'s
  /// number.
  public static long seed() {
    Long chosen = Long.getLong("varve.seed");
    return chosen != null ? chosen : Share.number();
  }

  /// Returns `quick` in the default tests and `full` with `-Psoak`.
  public static int size(int quick, int full) {
    return SOAK ? full : quick;
  }

  /// Returns how long a stress test runs: `seconds` with `-Psoak` and a third of that by default.
  /// The property `varve.stress.seconds` overrides both.
  public static Duration stress(int seconds) {
    Long chosen = Long.getLong("varve.stress.seconds");
    return chosen != null
        ? Duration.ofSeconds(chosen)
        : Duration.ofSeconds(seconds).dividedBy(size(3, 1));
  }
}
