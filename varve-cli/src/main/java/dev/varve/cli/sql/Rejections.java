package dev.varve.cli.sql;

import dev.varve.server.sql.FileLoader.Listener;

/// Reports the first rejected rows of a load.
public final class Rejections {
  private static final int SHOWN_MAX = 20;

  private final Listener listener;
  private final boolean strict;
  private long count;

  /// A strict load stops at its first rejected row.
  public Rejections(Listener listener, boolean strict) {
    this.listener = listener;
    this.strict = strict;
  }

  /// Reports a row, and returns whether the load continues.
  ///
  /// @param unit `line` or `row`
  public boolean add(String unit, long number, String reason, boolean isFatal) {
    String message = unit + " " + number + " rejected: " + reason;
    if (strict || isFatal) {
      listener.error(message);
      return false;
    }
    if (++count <= SHOWN_MAX) {
      listener.note(message);
    } else if (count == SHOWN_MAX + 1) {
      listener.note("further rejected " + unit + "s are counted but not shown");
    }
    return true;
  }
}
