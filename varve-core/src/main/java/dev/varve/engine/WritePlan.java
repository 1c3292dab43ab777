package dev.varve.engine;

/// Work done for a put or delete before it locks a lane ([Engine#plan]). It holds no lock, is
/// invisible to others and may be discarded.
///
/// @threads the one that asked for it
/// @lifetime until it is applied, which it is once at most
public interface WritePlan {
  /// The value length that denotes a delete.
  int DELETE = -1;

  /// Returns whether it is of this engine, and what it needs is in memory still, so that
  /// [Engine#prepare] would have nothing to do.
  boolean isPreparedIn(Engine engine);
}
