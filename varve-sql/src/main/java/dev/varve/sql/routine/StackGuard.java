package dev.varve.sql.routine;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;

/// Limits recursion, so that the stack never overflows in the middle of a change.
final class StackGuard {
  /// The most routines that can be running in one session.
  static final int DEPTH_MAX = 1000;

  private static final int PROBE_INTERVAL = 12;

  /// Enough frames of [#descend] for that many levels and the deepest work below them.
  private static final int PROBE_FRAMES = 2000;

  private StackGuard() {}

  /// Throws unless the thread's stack has space for the next levels.
  static void check(int depth) {
    if (depth > DEPTH_MAX || (depth % PROBE_INTERVAL == 0 && !hasSpace())) {
      throw new SqlException(SqlState.STATEMENT_TOO_COMPLEX, "stack depth limit exceeded")
          .withHint(
              "Routines and triggers can be nested "
                  + DEPTH_MAX
                  + " levels deep, as far as the thread's stack (-Xss) allows.");
    }
  }

  private static boolean hasSpace() {
    try {
      return descend(PROBE_FRAMES, 1, 2, 3, 4, 5, 6) != Long.MIN_VALUE;
    } catch (StackOverflowError _) {
      return false;
    }
  }

  /// Each frame keeps its arguments, so that compiled code cannot make it much smaller.
  private static long descend(int frames, long a, long b, long c, long d, long e, long f) {
    return frames == 0
        ? a
        : ((((((descend(frames - 1, b, c, d, e, f, a + 1) ^ a) + b) ^ c) + d) ^ e) + f) & 0xffff;
  }
}
