package dev.varve.cli.sqlite;

import dev.varve.kv.UsageException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Collects what an import cannot keep, and stops it unless the user accepts that.
final class SqliteLosses {
  private static final int SHOWN_MAX = 20;
  private static final int BRIEF_CHARS = 100;

  private final boolean accepted;
  private final Consumer<String> notes;
  private final List<String> losses = new ArrayList<>();

  SqliteLosses(boolean accepted, Consumer<String> notes) {
    this.accepted = accepted;
    this.notes = notes;
  }

  /// Shortens SQL to one line of a message.
  static String brief(String sql) {
    String line = sql.replaceAll("\\s+", " ");
    return line.codePointCount(0, line.length()) <= BRIEF_CHARS
        ? line
        : line.substring(0, line.offsetByCodePoints(0, BRIEF_CHARS)) + "…";
  }

  void add(String subject) {
    if (accepted) {
      notes.accept("left out " + subject);
    } else {
      losses.add(subject);
    }
  }

  /// Throws if anything would be lost without the user's consent.
  void requireNone(String file) {
    if (!losses.isEmpty()) {
      throw new UsageException(
          "cannot keep all of %s, so nothing was loaded. With --skip-unsupported, import and load leave out %s%s"
              .formatted(
                  file,
                  String.join("; ", losses.subList(0, Math.min(SHOWN_MAX, losses.size()))),
                  losses.size() > SHOWN_MAX
                      ? "; and " + (losses.size() - SHOWN_MAX) + " more"
                      : ""));
    }
  }
}
