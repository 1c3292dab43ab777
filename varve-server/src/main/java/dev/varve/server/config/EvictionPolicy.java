package dev.varve.server.config;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/// The values of `maxmemory-policy`: which keys are removed when the data exceeds `maxmemory`.
public enum EvictionPolicy {
  NOEVICTION,
  ALLKEYS_LRU,
  ALLKEYS_LFU,
  ALLKEYS_RANDOM,
  VOLATILE_LRU,
  VOLATILE_LFU,
  VOLATILE_RANDOM,
  VOLATILE_TTL;

  public static EvictionPolicy of(ServerConfig config) {
    return values()[(int) config.number(Setting.MAXMEMORY_POLICY)];
  }

  static List<String> labels() {
    return Arrays.stream(values()).map(EvictionPolicy::label).toList();
  }

  /// Returns the name used in the setting.
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// Returns whether only keys with an expiry time are evicted.
  public boolean isVolatile() {
    return name().startsWith("VOLATILE");
  }

  public boolean usesRecency() {
    return this == ALLKEYS_LRU || this == VOLATILE_LRU;
  }

  public boolean usesFrequency() {
    return this == ALLKEYS_LFU || this == VOLATILE_LFU;
  }
}
