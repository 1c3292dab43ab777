package dev.varve.cli.record;

import java.util.List;

/// Topic patterns. A level `+` matches one level, and a last level `#` all remaining ones.
record Topics(List<String> patterns) {
  /// Returns the patterns without wildcards.
  List<String> literals() {
    return patterns.stream()
        .filter(pattern -> !pattern.matches("(?s)\\$share/.*|.*[+#].*"))
        .toList();
  }

  /// Returns whether a pattern matches a ROS topic, with or without its leading slash.
  boolean matches(String topic) {
    String[] levels = levels(topic);
    return patterns.stream().anyMatch(pattern -> matches(levels(pattern), levels));
  }

  private static String[] levels(String path) {
    return path.substring(path.startsWith("/") ? 1 : 0).split("/", -1);
  }

  private static boolean matches(String[] pattern, String[] topic) {
    for (int i = 0; i < pattern.length; i++) {
      if (pattern[i].equals("#")) {
        return true;
      } else if (i == topic.length || !(pattern[i].equals("+") || pattern[i].equals(topic[i]))) {
        return false;
      }
    }
    return pattern.length == topic.length;
  }
}
