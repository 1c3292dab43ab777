package dev.varve.sql.storage;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// Lists that are allocated by their first element. Each key lookup is a transaction, and uses none
/// of a transaction's many lists.
public final class Lazy {
  private Lazy() {}

  /// Returns the shared empty list, from which removing is allowed.
  public static <T> List<T> list() {
    return Collections.emptyList();
  }

  /// Adds an element, and returns the list that the caller must keep.
  public static <T> List<T> add(List<T> list, T element) {
    List<T> own = list instanceof ArrayList ? list : new ArrayList<>(2);
    own.add(element);
    return own;
  }
}
