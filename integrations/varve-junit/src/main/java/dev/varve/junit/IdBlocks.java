package dev.varve.junit;

import static java.util.Objects.requireNonNullElse;

import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Keeps the clones behind one data source from repeating blocks of ids. Hibernate and similar
/// libraries draw a block from a sequence with an increment above 1, and use it in later tests.
///
/// @threads safe
final class IdBlocks {
  /// The blocks that are left to each of several tests that run at once.
  private static final int GAP = 1000;

  private static final String SEQUENCES =
      """
      SELECT format('%I.%I', schemaname, sequencename), last_value, start_value, increment_by, max_value
      FROM pg_sequences WHERE increment_by > 1 AND NOT cycle
      """;

  private record Position(
      String sequence, @Nullable Long last, long start, long increment, long max) {}

  private final Map<String, Long> highest = new HashMap<>();
  private final Set<TestDatabase> open = new HashSet<>();

  /// On a clone's first use, moves its sequences past those of all others.
  synchronized void enter(TestDatabase clone, boolean parallel) {
    if (!open.add(clone)) {
      return;
    }
    open.forEach(this::note);
    try (Session session = clone.database().session()) {
      for (Position each : positions(session)) {
        Long used = highest.get(each.sequence());
        long next =
            requireNonNullElse(used, each.start()) + (parallel ? GAP * each.increment() : 0);
        if ((used != null || parallel) && next >= each.start() && next < each.max()) {
          try (SqlResult moved =
              session.execute("SELECT setval(?::regclass, ?)", each.sequence(), next)) {
            var _ = moved.next();
          }
        }
      }
    }
  }

  /// Call this before a clone closes.
  synchronized void leave(TestDatabase clone) {
    if (open.remove(clone)) {
      note(clone);
    }
  }

  private void note(TestDatabase clone) {
    try (Session session = clone.database().session()) {
      for (Position each : positions(session)) {
        if (each.last() != null) {
          highest.merge(each.sequence(), each.last(), Math::max);
        }
      }
    }
  }

  private static List<Position> positions(Session session) {
    List<Position> all = new ArrayList<>();
    try (SqlResult rows = session.execute(SEQUENCES)) {
      for (Object[] row = rows.next(); row != null; row = rows.next()) {
        all.add(
            new Position(
                (String) row[0], (Long) row[1], (Long) row[2], (Long) row[3], (Long) row[4]));
      }
    }
    return all;
  }
}
