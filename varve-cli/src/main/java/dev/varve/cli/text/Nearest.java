package dev.varve.cli.text;

import dev.varve.kv.Spelling;
import java.util.Collection;
import java.util.Optional;

/// Finds what somebody may have meant.
public final class Nearest {
  private static final int LISTED_MAX = 12;

  private Nearest() {}

  /// A clause that helps on from an unknown name: the nearest known one where there is one near, or
  /// else what is known.
  public static String hint(String given, Collection<String> known) {
    if (known.isEmpty()) {
      return "none exist yet";
    }
    Optional<String> nearest = Spelling.nearest(given, known);
    if (nearest.isPresent()) {
      return "did you mean '" + nearest.get() + "'?";
    }
    String list = String.join(", ", known.stream().limit(LISTED_MAX).toList());
    return "available: " + list + (known.size() > LISTED_MAX ? " and more" : "");
  }
}
