package dev.varve.server.redis.admin;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Settings with which Redis chooses an encoding in memory or schedules its own work. They change
/// no result, so `CONFIG` keeps their values and Varve ignores them.
final class Hints {
  private final Map<String, String> values = new TreeMap<>();

  Hints() {
    values.putAll(
        Map.of(
            "hash-max-listpack-entries", "128",
            "hash-max-listpack-value", "64",
            "list-max-listpack-size", "-2",
            "list-compress-depth", "0",
            "set-max-intset-entries", "512",
            "set-max-listpack-entries", "128",
            "set-max-listpack-value", "64",
            "zset-max-listpack-entries", "128",
            "zset-max-listpack-value", "64",
            "hll-sparse-max-bytes", "3000"));
    for (String name : List.of("eviction", "expire", "server-del", "user-del", "user-flush")) {
      values.put("lazyfree-lazy-" + name, "yes");
    }
  }

  private static String current(String name) {
    return name.replace("-ziplist-", "-listpack-");
  }

  boolean contains(String name) {
    return values.containsKey(current(name));
  }

  boolean accepts(String name, String value) {
    return value.matches(name.startsWith("lazyfree") ? "yes|no" : "-?\\d{1,18}");
  }

  void set(String name, String value) {
    values.put(current(name), value);
  }

  /// Adds the values under their current and former names.
  void addTo(Map<String, String> settings) {
    values.forEach((name, value) -> {
      settings.put(name, value);
      if (!name.startsWith("set-")) {
        settings.put(name.replace("-listpack-", "-ziplist-"), value);
      }
    });
  }
}
