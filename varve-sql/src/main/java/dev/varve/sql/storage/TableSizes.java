package dev.varve.sql.storage;

import dev.varve.kv.EngineKind;
import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.SystemTable;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.SizeAccess;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.PieceReference;
import dev.varve.sql.txn.WriteSet;
import org.jspecify.annotations.NullMarked;

/// Counts and measures tables for one statement.
///
/// @threads the context's
@NullMarked
record TableSizes(StatementContext context) implements SizeAccess {

  /// The estimate for a table that has been dropped.
  private static final int UNKNOWN_ROWS = 100;

  /// Returns the table's latest number of rows, with the transaction's changes.
  long rows(Table table) {
    Schema schema = context.schema();
    if (table.isVirtual()) {
      return context.systemRows().estimate(schema, SystemTable.of(table));
    }
    if (table.head() != null) {
      return rows(table.alone()) + schema.descendants(table).stream().mapToLong(this::rows).sum();
    }
    if (table.isPartitioned()) {
      return schema.catalog().partitions().map(table).partitions.stream()
          .mapToLong(this::rows)
          .sum();
    }
    WriteSet own = context.transaction.findWrites(table.space());
    SpaceState state = own != null ? SpaceState.of(own) : store().find(table.space());
    return state == null ? UNKNOWN_ROWS : state.rows + (own == null ? 0 : own.rowDelta);
  }

  @Override
  public long bytes(Space space) {
    ReadView view = context.view;
    boolean lsm = engineOf(space) == EngineKind.LSM;
    if (lsm && space.columnar()) {
      return view.series(space).size();
    }
    return (lsm ? SpaceSizes.bytes(view, space) : view.of(space).estimate(Keys.all(space)).bytes())
        + (store().hasPieces(space) ? bytes(PieceReference.spaceOf(space)) : 0);
  }

  @Override
  public long bytesOfAllShards(Space space) {
    ShardRole role = context.role();
    for (Table table : context.schema().catalog().distributed()) {
      if (Distribution.of(table) != null && table.spaces().contains(space)) {
        role.requireAllShards();
        return bytes(space)
            + (role == ShardRole.COORDINATOR ? context.shardWork().bytes(table, space) : 0);
      }
    }
    return bytes(space);
  }

  /// A derived index knows its size. An engine goes by the number of keys, and such an index has
  /// few.
  @Override
  public long bytesOfAllShards(Table table, Space space) {
    for (Index index : table.indexes()) {
      DerivedKind kind = store().derivedKind(index.kind());
      if (index.space().equals(space)
          && table.distribution() == null
          && !table.isPartitioned()
          && kind != null) {
        return kind.storedBytes(new DerivedView(context, table, index));
      }
    }
    return bytesOfAllShards(space);
  }

  @Override
  public EngineKind engineOf(Space space) {
    return store().keyspace(space.engine()).options().engine();
  }

  private SqlStore store() {
    return context.transaction.store;
  }
}
