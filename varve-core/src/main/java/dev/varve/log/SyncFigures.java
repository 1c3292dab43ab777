package dev.varve.log;

/// The number of syncs, their total duration and the longest one.
record SyncFigures(long count, long nanos, long nanosMax) {
  SyncFigures plus(long more) {
    return new SyncFigures(count + 1, nanos + more, Math.max(nanosMax, more));
  }
}
