package dev.varve.store.state;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The files that are being copied: the store deletes none of them meanwhile. What it would have
/// deleted goes when it is copied.
///
/// @threads safe
public final class CopiedFiles {
  private final Map<String, Integer> copies = new HashMap<>();
  private final Set<String> unneeded = new HashSet<>();

  /// Keeps files until [#release] is called with the same names.
  public synchronized void hold(List<String> names) {
    names.forEach(name -> copies.merge(name, 1, Integer::sum));
  }

  /// Answers those that nobody needs any more: whoever calls deletes them.
  public synchronized List<String> release(List<String> names) {
    List<String> deletable = new ArrayList<>();
    for (String name : names) {
      copies.computeIfPresent(name, (n, count) -> count == 1 ? null : count - 1);
      if (!copies.containsKey(name) && unneeded.remove(name)) {
        deletable.add(name);
      }
    }
    return deletable;
  }

  /// Whether a file that the store needs no more must stay for now. If so, [#release] will answer
  /// it.
  public synchronized boolean keeps(String name) {
    if (!copies.containsKey(name)) {
      return false;
    }
    boolean _ = unneeded.add(name);
    return true;
  }
}
