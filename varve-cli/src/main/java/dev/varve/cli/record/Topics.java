package dev.varve.cli.record;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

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

  /// Returns whether a pattern matches an MQTT topic.
  boolean matchesExactly(String topic) {
    return patterns.stream()
        .anyMatch(pattern ->
            matches(
                pattern.replaceFirst("^\\$share/[^/]*/", "").split("/", -1), topic.split("/", -1)));
  }

  /// Returns MQTT filters that cover the patterns, and of which no two match the same topic. A
  /// broker may send a message once for each that does.
  List<String> disjoint() {
    List<String> filters = new ArrayList<>();
    for (String pattern : patterns) {
      String next = pattern;
      for (int i = 0; i < filters.size(); ) {
        String both = cover(filters.get(i), next);
        if (both == null) {
          i++;
        } else {
          filters.remove(i);
          next = both;
          i = 0;
        }
      }
      filters.add(next);
    }
    return filters;
  }

  /// Returns whether a pattern and an MQTT filter match a common topic.
  boolean overlaps(String filter) {
    return patterns.stream()
        .anyMatch(pattern -> cover(pattern.replaceFirst("^\\$share/[^/]*/", ""), filter) != null);
  }

  /// Returns the narrowest filter that covers two, or null if they do not overlap.
  private static @Nullable String cover(String first, String second) {
    // A wildcard does not match a leading $.
    if (first.startsWith("$") != second.startsWith("$")) {
      return null;
    }
    String[] a = first.split("/", -1);
    String[] b = second.split("/", -1);
    StringJoiner both = new StringJoiner("/");
    for (int i = 0; i < Math.max(a.length, b.length); i++) {
      if ((i < a.length && a[i].equals("#")) || (i < b.length && b[i].equals("#"))) {
        return both.add("#").toString();
      }
      if (i == a.length
          || i == b.length
          || !(a[i].equals(b[i]) || a[i].equals("+") || b[i].equals("+"))) {
        return null;
      }
      both.add(a[i].equals(b[i]) ? a[i] : "+");
    }
    return both.toString();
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
