package dev.varve.sql.tuning;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Records which paths have run, so that a test can prove that it reached one. A path calls `assert
/// marks.hit(name)`, which costs nothing while assertions are off.
///
/// @threads safe
public final class Marks {
  private final Set<Enum<?>> reached = ConcurrentHashMap.newKeySet();

  /// Records that a path runs, and returns true.
  public boolean hit(Enum<?> path) {
    if (!wasHit(path)) {
      reached.add(path);
    }
    return true;
  }

  /// Returns whether a path has run with assertions on.
  public boolean wasHit(Enum<?> path) {
    return reached.contains(path);
  }
}
