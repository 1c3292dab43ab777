package dev.varve.lua.vm;

import dev.varve.lua.compile.Prototype;
import org.jspecify.annotations.Nullable;

/// An active call of a Lua function. Frames are reused.
final class Frame {
  static final @Nullable Object[] NO_VALUES = {};

  Prototype prototype;
  @Nullable Object[] varargs = NO_VALUES;

  /// The stack position of register 0. The closure lies before it, and its results go there.
  int base;

  /// The address of the running instruction.
  int pc;

  /// The number of results that the caller takes, or `Op.ALL`.
  int wanted;

  /// Whether Java code made the call.
  boolean entry;

  /// Whether the frame replaced its caller's.
  boolean tail;

  Frame(Prototype prototype) {
    this.prototype = prototype;
  }
}
