package dev.varve.sql.storage.shard;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.Participant;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.tuning.Shortcut;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;

/// The column segments out of which a transaction has taken all rows of some slots. A segment never
/// changes, so it need not be read again.
final class TakenSegments implements Participant {
  private record Source(int space, BitSet slots) {}

  private final Map<Source, Set<Long>> numbers = new HashMap<>();

  private TakenSegments() {}

  /// Returns a test that notes a segment as taken, and returns whether it already was.
  static LongPredicate of(StatementContext context, Table table, BitSet slots) {
    SqlTransaction transaction = context.transaction();
    TakenSegments all =
        transaction.participant(Role.MOVES) instanceof TakenSegments known
            ? known
            : transaction.join(Role.MOVES, new TakenSegments());
    Set<Long> taken =
        all.numbers.computeIfAbsent(new Source(table.space().id(), slots), _ -> new HashSet<>());
    return number -> !taken.add(number) && context.tuning().allows(Shortcut.TAKEN_SEGMENTS);
  }

  @Override
  public void rollBack(long[] mark, int statement, boolean releasesLocks) {
    numbers.clear();
  }
}
