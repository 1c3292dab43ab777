package dev.varve.kv;

import org.jspecify.annotations.Nullable;

/// The outcome of [Keyspace#compareAndSet]. Null means absent.
public sealed interface SwapResult {
  /// Returns whether the value was set.
  default boolean isSwapped() {
    return this instanceof Swapped;
  }

  /// The value matched and was replaced.
  ///
  /// @param previous the old value
  /// @param updated the new value
  record Swapped(byte @Nullable [] previous, byte @Nullable [] updated) implements SwapResult {}

  /// The value did not match and is unchanged.
  ///
  /// @param current the current value
  /// @param proposed the rejected value
  record Refused(byte @Nullable [] current, byte @Nullable [] proposed) implements SwapResult {}
}
