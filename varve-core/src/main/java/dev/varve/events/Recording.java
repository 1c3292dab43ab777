package dev.varve.events;

import jdk.jfr.FlightRecorder;

/// Whether events are made.
///
/// @threads safe
public final class Recording {
  /** False on a runtime without the flight recorder, where no event class can be loaded. */
  private static final boolean AVAILABLE = isAvailable();

  private Recording() {}

  private static boolean isAvailable() {
    Module recorder = ModuleLayer.boot().findModule("jdk.jfr").orElse(null);
    return recorder != null && Recording.class.getModule().canRead(recorder);
  }

  /// Whether anybody has begun to record in this JVM. Until then no event is made: with the first
  /// one the JDK sets its recorder up, which takes as long as to open a store.
  public static boolean isOn() {
    return AVAILABLE && FlightRecorder.isInitialized();
  }
}
