package dev.varve.lua.value;

/// Decides how long a program runs and how much memory it holds. To stop the program, a method
/// throws any unchecked exception but [LuaError]; `pcall` cannot catch it.
public interface Governor {
  /// Called after every [Meter#POLL_STEPS] steps.
  void poll();

  /// Returns how many bytes the program may hold in total, at least `needed`.
  ///
  /// @param wanted an amount that would postpone the next request for long
  long reserve(long needed, long wanted);
}
