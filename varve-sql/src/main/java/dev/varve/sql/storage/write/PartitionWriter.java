package dev.varve.sql.storage.write;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Partitions;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.RowRules;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.TableRows;
import dev.varve.sql.storage.Violations;
import dev.varve.sql.storage.remote.RowConflict;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.syntax.RoutineCommand.Event;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Passes one statement's changes of a partitioned table to the writers of its leaves. A new row
/// goes where its partition key leads, and a stored one is found by the space in its row key.
final class PartitionWriter {
  /// A leaf's writer, and the position in the leaf of each of the table's columns.
  private static final class Leaf {
    final TableWriter writer;
    final int[] positions;
    final boolean sameOrder;
    @Nullable List<Index> arbitersAbove;
    List<Index> arbiters = List.of();

    Leaf(TableWriter writer, Table table) {
      this.writer = writer;
      positions =
          table.columns().stream().mapToInt(c -> writer.table.columnIndex(c.name())).toArray();
      sameOrder = Arrays.equals(positions, table.allColumns());
    }

    /// Returns the row itself, or a copy in the leaf's order.
    @Nullable Object[] down(@Nullable Object[] row) {
      if (sameOrder) {
        return row;
      }
      @Nullable Object[] own = new Object[row.length];
      for (int i = 0; i < row.length; i++) {
        own[positions[i]] = row[i];
      }
      return own;
    }

    /// Adapts a guard to rows in the leaf's order.
    @Nullable Consumer<@Nullable Object[]> below(@Nullable Consumer<@Nullable Object[]> guard) {
      return guard == null || sameOrder
          ? guard
          : own -> guard.accept(up(own, new Object[own.length]));
    }

    /// Reverses [#down].
    @Nullable Object[] up(@Nullable Object[] own, @Nullable Object[] row) {
      for (int i = 0; own != row && i < row.length; i++) {
        row[i] = own[positions[i]];
      }
      return row;
    }
  }

  private final StatementContext context;
  private final TableRows rows;
  private final Table table;
  private final Triggers triggers;
  private final Map<Integer, Leaf> leaves = new HashMap<>();
  private @Nullable Leaf last;

  /// The row that [#admits] has routed to [#last], and that is about to be inserted.
  private @Nullable Object @Nullable [] admitted;

  private long lastId;
  private byte @Nullable [] conflict;
  private boolean upserts;
  private boolean skipped;

  PartitionWriter(StatementContext context, TableRows rows, Triggers triggers) {
    this.context = context;
    this.rows = rows;
    this.triggers = triggers;
    table = rows.table;
  }

  private Partitions partitions() {
    return context.schema().catalog().partitions();
  }

  private Leaf leaf(Table partition) {
    Leaf leaf = leaves.get(partition.id());
    if (leaf == null) {
      leaf = new Leaf(TableWriter.of(context, partition), table);
      leaf.writer.routed = true;
      Triggers own = leaf.writer.triggers();
      if (own != null) {
        own.beginBelow(partition, triggers);
      }
      leaves.put(partition.id(), leaf);
    }
    last = leaf;
    return leaf;
  }

  private Leaf leaf(byte[] key) {
    return leaf(partitions().inSpace(Keys.spaceId(key)));
  }

  /// Fills in the table's own defaults, and finds the row's leaf.
  private Leaf route(@Nullable Object[] row) {
    lastId = context.generatedId();

    rows.rules.supply(context, rows.writes, row, RowRules.Purpose.INSERT);
    if (table.bound() != null) {
      requireNonNull(rows.rules.partitionKeys).require(context, row);
    }
    TableRows level = rows;
    @Nullable Object[] own = row;
    while (true) {
      @Nullable Object[] key =
          requireNonNull(level.rules.partitionKeys).of(context, level.table, own);
      Table next = partitions().map(level.table).find(key);
      if (next == null) {
        throw new Violations(context, level.table).noPartition(key);
      }
      Leaf below = leaf(next);
      if (!next.isPartitioned()) {
        return below;
      }
      level = below.writer.rows;
      own = below.down(row);
    }
  }

  boolean admits(@Nullable Object[] row) {
    Leaf leaf = route(row);
    Triggers before = leaf.writer.triggers();
    if (before != null && before.hasBefore(Event.INSERT)) {
      @Nullable Object[] own = leaf.down(row);
      if (!leaf.writer.admits(own)) {
        return false;
      }
      if (!requireNonNull(leaf.writer.rows.rules.partitionKeys).contains(context, own)) {
        throw new SqlException(
            SqlState.FEATURE_NOT_SUPPORTED,
            "moving row to another partition during a BEFORE FOR EACH ROW trigger is not"
                + " supported");
      }
      leaf.up(own, row);
    }
    admitted = row;
    return true;
  }

  private Leaf leafOfNew(@Nullable Object[] row) {
    return row == admitted ? take() : route(row);
  }

  private Leaf take() {
    admitted = null;
    return requireNonNull(last);
  }

  void insert(@Nullable Object[] row, @Nullable Consumer<@Nullable Object[]> guard) {
    Leaf leaf = leafOfNew(row);
    @Nullable Object[] own = leaf.down(row);
    leaf.writer.insert(own, leaf.below(guard));
    added(true, leaf.up(own, row));
  }

  boolean insertUnlessPresent(
      @Nullable Object[] row, List<Index> arbiters, @Nullable Consumer<@Nullable Object[]> guard) {
    Leaf leaf = leafOfNew(row);
    @Nullable Object[] own = leaf.down(row);
    boolean inserted =
        leaf.writer.insertUnlessPresent(own, arbiters(leaf, arbiters, true), leaf.below(guard));
    added(inserted, leaf.up(own, row));
    return inserted;
  }

  @Nullable RowConflict insertOrConflict(
      @Nullable Object[] row, List<Index> arbiters, @Nullable Consumer<@Nullable Object[]> guard) {
    Leaf leaf = leafOfNew(row);
    @Nullable Object[] own = leaf.down(row);
    RowConflict found =
        leaf.writer.insertOrConflict(own, arbiters(leaf, arbiters, false), leaf.below(guard));
    added(found == null, leaf.up(own, row));
    conflict = found == null ? null : found.key();
    return found == null
        ? null
        : new RowConflict(
            found.key(),
            leaf.up(found.row(), new Object[row.length]),
            found.writtenByThisStatement());
  }

  /// No arbiter stands for all unique indexes, including those that only the leaf has.
  @SuppressWarnings("ReferenceEquality") // A plan passes the same list for each row.
  private List<Index> arbiters(Leaf leaf, List<Index> above, boolean exclusions) {
    if (leaf.arbitersAbove != above || above.isEmpty()) {
      Table own = leaf.writer.table;
      leaf.arbiters =
          above.isEmpty()
              ? own.indexes().stream()
                  .filter(index -> index.unique() || (exclusions && index.isExclusion()))
                  .toList()
              : above.stream()
                  .map(index -> requireNonNull(partitions().member(own, index.id())))
                  .toList();
      leaf.arbitersAbove = above;
    }
    return leaf.arbiters;
  }

  private void added(boolean inserted, @Nullable Object[] row) {
    if (!inserted) {
      context.generatedId(lastId);
      return;
    }

    changed(Event.INSERT, null, row);
  }

  boolean update(byte[] key, @Nullable Object[] row, @Nullable Consumer<@Nullable Object[]> guard) {
    Leaf leaf = leaf(key);
    @Nullable Object[] old = kept(Event.UPDATE, leaf, key);
    for (int i = 0; i < row.length; i++) {
      if (row[i] == Column.DEFAULT) {
        row[i] = rows.rules.defaultOf(context, rows.writes, i);
      }
    }
    @Nullable Object[] own = leaf.down(row);
    upserts = key == conflict;
    boolean updated = leaf.writer.update(key, own, leaf.below(guard), this);
    upserts = false;
    skipped = leaf.writer.wasSkipped();
    if (updated) {
      changed(Event.UPDATE, old, leaf.up(own, row));
    }
    return updated;
  }

  /// Inserts a row that has left a leaf, and completes it in that leaf's order. Returns its new
  /// leaf, or null if a trigger skipped it.
  @Nullable Table receive(
      Table from, @Nullable Object[] moved, @Nullable Consumer<@Nullable Object[]> guard) {
    if (upserts) {
      throw new SqlException(SqlState.FEATURE_NOT_SUPPORTED, "invalid ON UPDATE specification")
          .withDetail(
              "The result tuple would appear in a different partition than the original tuple.");
    }
    Leaf source = leaf(from);
    @Nullable Object[] row = source.up(moved, new Object[moved.length]);
    if (!admits(row)) {
      return null;
    }
    Leaf target = take();
    @Nullable Object[] own = target.down(row);
    target.writer.insert(
        own, guard == null ? null : target.below(stored -> guard.accept(source.down(stored))));
    System.arraycopy(source.down(target.up(own, row)), 0, moved, 0, moved.length);
    return target.writer.table;
  }

  boolean delete(byte[] key) {
    Leaf leaf = leaf(key);
    @Nullable Object[] old = kept(Event.DELETE, leaf, key);
    boolean deleted = leaf.writer.delete(key);
    skipped = leaf.writer.wasSkipped();
    if (deleted) {
      changed(Event.DELETE, old, null);
    }
    return deleted;
  }

  /// Adds a change that a leaf has made by itself to the transition tables.
  void collect(TableWriter writer, Object[] old, @Nullable Object @Nullable [] row) {
    Event event = row == null ? Event.DELETE : Event.UPDATE;
    if (triggers.keepsRows(event)) {
      Leaf leaf = new Leaf(writer, table);
      triggers.changed(
          event,
          leaf.up(old, new Object[old.length]),
          row == null ? null : leaf.up(row, new Object[row.length]));
    }
  }

  /// Reads a row that is about to change, if a transition table needs it.
  private @Nullable Object @Nullable [] kept(Event event, Leaf leaf, byte[] key) {
    if (!triggers.keepsRows(event)) {
      return null;
    }
    // The snapshot's row may be outdated.
    WriteSet.Node node = leaf.writer.claim(key, WriteSet.WRITE);
    Object[] own = node == null ? null : leaf.writer.read(node);
    context.pieces().loadAll(own);
    return own == null ? null : Arrays.stream(leaf.positions).mapToObj(i -> own[i]).toArray();
  }

  private void changed(
      Event event, @Nullable Object @Nullable [] old, @Nullable Object @Nullable [] row) {
    if (triggers.keepsRows(event)) {
      triggers.changed(event, old, row);
    }
    if (row != null) {
      context.writes().report(table, row);
    }
  }

  boolean wasSkipped() {
    return skipped;
  }

  byte @Nullable [] lastKey() {
    return last == null ? null : last.writer.lastKey();
  }
}
