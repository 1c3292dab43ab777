package dev.varve.sql.function;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Finds built-in functions by name, and loads only the groups that have the name. Loading all of
/// them takes a thousand classes, and would delay a new JVM's first query.
///
/// A line of `groups.txt` has a group and some of its names. `BuiltinIndexTest` writes that file.
///
/// @threads safe
final class BuiltinIndex {
  private static final Map<String, List<FunctionGroup>> GROUPS = read();
  private static final Map<String, List<ScalarFunction>> FOUND = new ConcurrentHashMap<>();
  private static final Map<FunctionGroup, Map<String, List<ScalarFunction>>> LOADED =
      new EnumMap<>(FunctionGroup.class);

  private BuiltinIndex() {}

  /// Returns the names of all functions and operators.
  static Set<String> names() {
    return Collections.unmodifiableSet(GROUPS.keySet());
  }

  /// Returns the names that have been looked up, whose functions are loaded.
  static Set<String> usedNames() {
    return Collections.unmodifiableSet(FOUND.keySet());
  }

  /// Returns whether a name is only in the groups that yield to a user's own objects.
  static boolean isRecent(String name) {
    List<FunctionGroup> groups = GROUPS.get(name);
    return groups != null
        && (groups.getFirst() == FunctionGroup.POSTGIS
            || groups.getFirst() == FunctionGroup.GEOGRAPHY
            || groups.getFirst() == FunctionGroup.FIGURE
            || groups.getFirst() == FunctionGroup.XML);
  }

  /// Returns the functions that have a name, if any.
  static List<ScalarFunction> overloads(String name) {
    List<ScalarFunction> found = FOUND.get(name);
    if (found != null) {
      return found;
    }
    List<FunctionGroup> groups = GROUPS.get(name);
    return groups == null ? List.of() : load(name, groups);
  }

  private static synchronized List<ScalarFunction> load(String name, List<FunctionGroup> groups) {
    List<ScalarFunction> overloads = new ArrayList<>();
    for (FunctionGroup group : groups) {
      overloads.addAll(
          requireNonNull(LOADED.computeIfAbsent(group, FunctionGroup::load).get(name)));
    }
    List<ScalarFunction> found = List.copyOf(overloads);
    FOUND.put(name, found);
    return found;
  }

  private static Map<String, List<FunctionGroup>> read() {
    Map<String, List<FunctionGroup>> groups = new HashMap<>();
    try (InputStream in = requireNonNull(BuiltinIndex.class.getResourceAsStream("groups.txt"))) {
      for (String line : new String(in.readAllBytes(), UTF_8).lines().toList()) {
        String[] words = line.split(" ", -1);
        FunctionGroup group = FunctionGroup.valueOf(words[0]);
        for (int i = 1; i < words.length; i++) {
          groups.computeIfAbsent(words[i], _ -> new ArrayList<>(1)).add(group);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return groups;
  }
}
