package dev.varve.server.redis.script;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/// A property that a script declares after `#!lua flags=`, or a function when it is registered.
public enum ScriptFlag {
  NO_WRITES,
  ALLOW_OOM,
  ALLOW_STALE,
  NO_CLUSTER,
  ALLOW_CROSS_SLOT_KEYS;

  /// Returns the name in scripts.
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static Optional<ScriptFlag> named(String label) {
    return Arrays.stream(values()).filter(flag -> flag.label().equals(label)).findFirst();
  }
}
