package dev.varve.lifetime.report;

/// A quantity that a run follows over time.
public enum Measure {
  LATENCY("longest request, ms"),
  HEAP("heap after GC, MB"),
  RESIDENT("resident memory, MB"),
  THREADS("threads"),
  DESCRIPTORS("descriptors"),
  DISK("disk, MB");

  final String label;

  Measure(String label) {
    this.label = label;
  }
}
