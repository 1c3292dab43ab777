package dev.varve.server.tuning;

import dev.varve.sql.tuning.Marks;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;

/// The value of each [Threshold] and [Shortcut] for one server, and the [Marks] of the paths that
/// they have chosen.
///
/// @threads safe
@SuppressWarnings("EnumOrdinal") // The arrays are never stored, and need no boxing.
public final class Tuning {
  /// The tuning of every server outside tests.
  public static final Tuning STANDARD = new Tuning(Map.of(), Set.of());

  public final Marks marks = new Marks();
  private final int[] thresholds;
  private final boolean[] disabled = new boolean[Shortcut.values().length];

  /// Creates a tuning that differs from the standard one as given, and has no marks yet.
  public Tuning(Map<Threshold, Integer> forced, Set<Shortcut> off) {
    thresholds =
        Arrays.stream(Threshold.values())
            .mapToInt(each -> forced.getOrDefault(each, each.standard))
            .toArray();
    off.forEach(shortcut -> disabled[shortcut.ordinal()] = true);
  }

  /// Returns a threshold's value. The caller marks the path.
  public int get(Threshold threshold) {
    return thresholds[threshold.ordinal()];
  }

  /// Returns whether a size is above the threshold, and if so marks it. Call it last in a
  /// condition, so that the mark means that the path ran.
  public boolean exceeds(Threshold threshold, long size) {
    boolean exceeded = size > get(threshold);
    assert !exceeded || marks.hit(threshold);
    return exceeded;
  }

  /// Returns whether a shortcut may be taken, and marks it. Call it once the shortcut is known to
  /// apply, so that the mark means that the answer mattered.
  public boolean allows(Shortcut shortcut) {
    assert marks.hit(shortcut);
    return !disabled[shortcut.ordinal()];
  }
}
