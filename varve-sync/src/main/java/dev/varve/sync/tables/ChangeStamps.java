package dev.varve.sync.tables;

import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.storage.SpaceState;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sync.protocol.Bytes;
import java.util.Collection;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/// Gives the contents of some tables a number that differs after any change, without reading them.
///
/// @threads safe
public final class ChangeStamps {
  /// Says nothing about the contents.
  public static final long UNKNOWN = 0;

  private @Nullable Schema schema;
  private long epoch;

  /// Returns the stamp of the tables at a statement's snapshot.
  ///
  /// @param selection whatever else decides which rows are meant
  public long of(StatementContext context, Collection<Table> tables, String selection) {
    long last = 0;
    for (Table table : tables) {
      last = Math.max(last, lastCommit(context, table));
    }
    // A commit marks its tables before it is visible.
    return last > context.view().commit
        ? UNKNOWN
        : new Bytes.Out().number(epoch(context.view().schema)).number(last).text(selection).hash();
  }

  private static long lastCommit(StatementContext context, Table table) {
    if (table.isVirtual()
        || (context.role() != ShardRole.STANDALONE && Distribution.of(table) != null)) {
      return Long.MAX_VALUE;
    }
    if (table.isPartitioned()) {
      return context.schema().catalog().partitions().map(table).partitions.stream()
          .mapToLong(partition -> lastCommit(context, partition))
          .reduce(0, Math::max);
    }
    SpaceState state = context.transaction().store().find(table.space());
    return state == null ? Long.MAX_VALUE : state.lastCommit;
  }

  /// Commit numbers start anew with each run, and a schema change can alter rows without writing
  /// them.
  @SuppressWarnings("ReferenceEquality") // An unchanged schema keeps its instance.
  private synchronized long epoch(Schema current) {
    if (schema != current) {
      schema = current;
      epoch = ThreadLocalRandom.current().nextLong();
    }
    return epoch;
  }
}
