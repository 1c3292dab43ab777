package dev.varve.sql.tuning;

import java.util.Map;
import java.util.Set;

/// The value of each [Threshold] and [Shortcut] for one database, and the [Marks] of the paths that
/// they have chosen. A decision is one array access, made once for a plan, a run or a batch.
///
/// @threads safe
@SuppressWarnings("EnumOrdinal") // The arrays are never stored, and need no boxing.
public final class Tuning {
  /// The tuning of every database outside tests.
  public static final Tuning STANDARD = new Tuning(Map.of(), Set.of());

  public final Marks marks = new Marks();
  private final int[] thresholds = new int[Threshold.values().length];
  private final boolean[] disabled = new boolean[Shortcut.values().length];

  /// Creates a tuning that differs from the standard one as given, and has no marks yet.
  public Tuning(Map<Threshold, Integer> forced, Set<Shortcut> off) {
    for (Threshold each : Threshold.values()) {
      thresholds[each.ordinal()] = forced.getOrDefault(each, each.standard);
    }
    off.forEach(shortcut -> disabled[shortcut.ordinal()] = true);
  }

  /// Returns a threshold's value. The caller marks the path.
  public int get(Threshold threshold) {
    return thresholds[threshold.ordinal()];
  }

  /// Returns whether a size is at least the threshold, and if so marks it. Call it last in a
  /// condition, so that the mark means that the path ran.
  public boolean reaches(Threshold threshold, long size) {
    boolean reached = size >= get(threshold);
    assert !reached || marks.hit(threshold);
    return reached;
  }

  /// Returns whether a shortcut may be taken, and marks it. Call it once the shortcut is known to
  /// apply, so that the mark means that the answer mattered.
  public boolean allows(Shortcut shortcut) {
    assert marks.hit(shortcut);
    return !disabled[shortcut.ordinal()];
  }
}
