package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.txn.WriteSet.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Changes the rows of a table for one statement, and enforces every constraint.
///
/// Rows have a value for each column. They are completed in place, so after a call the array holds
/// what was stored. After an exception the statement must fail.
public final class TableWriter {
  /// Stands for a column's default in a row.
  public static final Object DEFAULT = new Object();

  /// The locked row with which an insert collided.
  public record Conflict(byte[] key, @Nullable Object[] row, boolean writtenByThisStatement) {}

  /// An updated row whose unique key is taken, possibly by a row that the statement has yet to
  /// move.
  private record Displaced(byte[] key, byte[] row) {}

  final Table table;
  final TableRows rows;
  private final StatementContext context;
  private final List<Displaced> displaced = new ArrayList<>();
  private final @Nullable ForeignKeys foreignKeys;

  TableWriter(StatementContext context, TableRows rows) {
    this.context = context;
    this.rows = rows;
    table = rows.table;
    boolean related =
        !table.foreignKeys().isEmpty() || !context.schema().referencesTo(table).isEmpty();
    foreignKeys = related ? new ForeignKeys(context, rows) : null;
  }

  /// Inserts a row.
  public void insert(@Nullable Object[] row) {
    boolean givesNumber = complete(row);
    add(row, givesNumber);
  }

  /// Inserts a row unless it collides in one of the unique indexes `arbiters`.
  public @Nullable Conflict insertOrConflict(@Nullable Object[] row, List<Index> arbiters) {
    long lastId = context.generatedId;
    boolean givesNumber = complete(row);
    for (Index index : arbiters) {
      byte[] owner = rows.owner(context, rows.rules.keys(index), row);
      if (owner != null) {
        context.generatedId = lastId;
        Node node = rows.lock(context, rows.writes, owner);
        return new Conflict(owner, requireNonNull(read(node)), isWritten(node));
      }
    }
    add(row, givesNumber);
    return null;
  }

  /// Inserts a row and returns true, unless it collides in one of the indexes. A collision leaves
  /// no lock behind, and waits only for a transaction that inserts or deletes the key.
  public boolean insertUnlessPresent(@Nullable Object[] row, List<Index> arbiters) {
    long lastId = context.generatedId;
    boolean givesNumber = complete(row);
    int locks = context.transaction.lockCount();
    for (Index index : arbiters) {
      IndexKeys keys = rows.rules.keys(index);
      if (rows.isCommitted(context, keys, row) || rows.owner(context, keys, row) != null) {
        context.generatedId = lastId;
        context.transaction.unlockAfter(locks);
        return false;
      }
    }
    add(row, givesNumber);
    return true;
  }

  /// Completes a new row, and returns whether it came with a value for a serial column.
  private boolean complete(@Nullable Object[] row) {
    boolean givesNumber = rows.rules.givesNumber(row);
    rows.rules.complete(context, rows.writes, row, RowRules.Purpose.INSERT);
    return givesNumber;
  }

  private void add(@Nullable Object[] row, boolean givesNumber) {
    rows.add(context, rows.key(row, null), row, false);
    if (foreignKeys != null) {
      foreignKeys.requireParents(null, row, false);
    }
    if (givesNumber) {
      rows.rules.follow(context, null, row);
    }
    report(row);
  }

  /// Replaces a row that the statement has read. Returns false if it already changed that row.
  public boolean update(byte[] key, @Nullable Object[] row) {
    Node node = claim(key, WriteSet.WRITE);
    if (node == null) {
      return false;
    }
    change(node, requireNonNull(read(node)), row);
    report(row);
    return true;
  }

  /// Returns the key of the row that was inserted or updated last.
  public byte @Nullable [] lastKey() {
    return rows.lastKey;
  }

  /// Deletes a row that the statement has read. Returns false if it already changed that row.
  public boolean delete(byte[] key) {
    Node node = claim(key, WriteSet.WRITE | WriteSet.REMOVE);
    if (node == null) {
      return false;
    }
    remove(
        node,
        foreignKeys == null && rows.secondary.length == 0
            ? new Object[0]
            : requireNonNull(read(node)));
    return true;
  }

  /// Locks a row that the statement is going to delete.
  void lock(byte[] key) {
    claim(key, WriteSet.WRITE | WriteSet.REMOVE);
  }

  private @Nullable Node claim(byte[] key, int locks) {
    Node node = rows.lock(context, rows.writes, key, locks);
    context.stale =
        context.stale
            || (!context.transaction.hasFixedSnapshot() && TableRows.changed(context, node));
    return context.stale || isWritten(node) ? null : node;
  }

  private boolean isWritten(Node node) {
    return node.version != null && node.version.statement() >= context.statement;
  }

  private void report(@Nullable Object[] row) {
    if (context.rowListener != null) {
      context.rowListener.accept(table, row);
    }
  }

  Object @Nullable [] read(Node node) {
    byte[] stored = rows.writes.latest(node);
    if (stored == null) {
      return null;
    }
    Object[] row = RowCodec.decode(table, stored);
    rows.rules.computeVirtual(context, row);
    return row;
  }

  void remove(Node node, Object[] old) {
    if (foreignKeys != null) {
      foreignKeys.removeKeys(old, null);
    }
    rows.remove(context, node, old);
  }

  void change(Node node, Object[] old, @Nullable Object[] row) {
    rows.rules.complete(context, rows.writes, row, RowRules.Purpose.UPDATE);

    boolean moves =
        table.series() != null && TableRows.differ(old, row, List.of(table.timeColumn()));
    for (IndexKeys keys : rows.rules.immediateKeys) {
      moves |= keys.differ(context, old, row);
    }
    if (moves) {
      move(node, old, row);
    } else {
      rows.replace(context, node, old, row);
    }

    if (foreignKeys != null) {
      foreignKeys.requireParents(old, row, moves);
    }
    rows.rules.follow(context, old, row);
  }

  private void move(Node node, Object[] old, @Nullable Object[] row) {
    if (foreignKeys != null) {
      foreignKeys.removeKeys(old, row);
    }
    rows.remove(context, node, old);
    byte[] key = rows.key(row, node.key);
    if (Stream.of(rows.rules.immediateKeys)
        .anyMatch(keys -> rows.owner(context, keys, row) != null)) {
      byte[] stored = new RowCodec().encode(table, row);
      context.transaction.charge(stored.length + 80L);
      displaced.add(new Displaced(key, stored));
    } else {
      rows.add(context, key, row, false);
    }
  }

  void placeDisplaced() {
    while (!displaced.isEmpty()) {
      Displaced next = displaced.removeLast();
      rows.add(context, next.key(), RowCodec.decode(table, next.row()), false);
    }
  }

  /// Returns whether the deferred work may have produced more.
  boolean runDeferred() {
    placeDisplaced();
    return foreignKeys != null && foreignKeys.runActions();
  }

  void checkDeferred() {
    if (foreignKeys != null) {
      foreignKeys.check();
    }
  }
}
