package dev.varve.testing;

/// Chooses how much a randomized or repeated test does.
public final class Samples {
  private static final boolean SOAK = System.getProperty("varve.soak.minutes") != null;

  private Samples() {}

  /// Returns `quick` in the default tests and `full` with `-Psoak`.
  public static int size(int quick, int full) {
    return SOAK ? full : quick;
  }
}
