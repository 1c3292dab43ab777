package dev.varve.engine;

/// What an engine has found out and made ready for a put or a delete before its commit has a lane
/// ([Engine#plan]). It holds no lock, and nobody else sees anything of it: it may be dropped.
///
/// @threads the one that asked for it
/// @lifetime until it is applied, which it is once at most
public interface WritePlan {
  /// Stands, in the place of a value's length, for a delete.
  int DELETE = -1;

  /// Whether it is of this engine, and what it needs is in memory still, so that [Engine#prepare]
  /// would have nothing to do.
  boolean isPreparedIn(Engine engine);
}
