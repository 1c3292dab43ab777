package dev.varve.rigs;

import dev.varve.kv.Durability;
import java.util.Map;
import java.util.SplittableRandom;

/// How a process that writes comes to its end, and what its files are afterwards.
interface Ending {
  /// The process is killed at a random moment; its files stay as they are.
  Ending KILL = () -> "kill";

  /// The command that repeats it.
  String rig();

  /// The level at which a process writes.
  default Durability level(SplittableRandom random) {
    Durability[] levels = Durability.values();
    return levels[random.nextInt(levels.length)];
  }

  /// What the process finds in its environment.
  default Map<String, String> environment(SplittableRandom random) {
    return Map.of();
  }

  /// Happens just before the process is killed.
  default void strike() {}

  /// Happens when the process is gone.
  default void restore() {}

  /// Whether all that was acknowledged at this level must be there afterwards.
  default boolean keeps(Durability level) {
    return true;
  }

  /// Whether the process may come to its end before it acknowledges anything.
  default boolean mayBeEarly() {
    return false;
  }
}
