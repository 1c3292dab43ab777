package dev.varve.lifetime;

import java.nio.file.Path;

/// The parameters of a run.
///
/// @param heap each server's or node's heap in MiB
/// @param volume an empty file system for the server's store, which the run may fill, or null
/// @param jvmOptions further options for the base
record Plan(double minutes, long seed, boolean cluster, int heap, Path volume, String jvmOptions) {
  /// No process is restarted between these shares of the time, so that a leak can show.
  static final double CALM_FROM = 0.35;

  static final double CALM_TO = 0.88;

  Plan {
    if (!(minutes > 0) || (cluster && volume != null)) {
      throw new IllegalArgumentException("minutes must be positive, and a cluster takes no volume");
    }
  }

  static Plan ofProperties() {
    boolean cluster = Boolean.getBoolean("cluster");
    String volume = System.getProperty("volume");
    return new Plan(
        Double.parseDouble(System.getProperty("minutes", "60")),
        Long.parseLong(System.getProperty("seed", "1")),
        cluster,
        Integer.parseInt(System.getProperty("heap", cluster ? "256" : "128")),
        volume == null ? null : Path.of(volume).toAbsolutePath(),
        System.getProperty("jvm", ""));
  }

  double seconds() {
    return minutes * 60;
  }

  /// In a long run, the data reaches twenty times the heap shortly before the end. A short one has
  /// the rate of an hour.
  double bytesPerSecond() {
    return 20.0 * heap * (1 << 20) / (0.95 * (isLong() ? seconds() : 3600));
  }

  /// Returns whether the run is long enough to judge waits and growth.
  boolean isLong() {
    return minutes >= 15;
  }
}
