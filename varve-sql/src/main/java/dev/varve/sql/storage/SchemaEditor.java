package dev.varve.sql.storage;

import dev.varve.kv.EngineKind;
import dev.varve.sql.catalog.ForeignKey;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import java.util.Arrays;
import java.util.function.BiConsumer;

/// The storage operations of a schema change. It locks the entries and names that it changes.
public final class SchemaEditor {
  private final StatementContext context;
  private final SqlTransaction transaction;
  private final CatalogLocks locks;

  /// Fails in a read-only transaction.
  public SchemaEditor(StatementContext context) {
    this.context = context;
    transaction = context.transaction;
    transaction.startSchemaChange();
    locks = new CatalogLocks(context);
  }

  /// Returns the schema with the changes so far.
  public Schema schema() {
    return context.schema();
  }

  /// Replaces the schema with one derived from it. The commit deletes the spaces that it no longer
  /// uses.
  public void set(Schema schema) {
    context.advance();
    locks.cover(schema().catalog(), schema.catalog());
    context.schema(schema);
  }

  /// Allocates the id of an entry that has no space.
  public int newId() {
    return transaction.store.nextId();
  }

  /// Returns the id of the session's temporary schema, whose entry may not exist yet.
  public int temporaryId() {
    return transaction.interrupts.names.temporary(transaction.store);
  }

  /// Allocates an empty space. Its id is also unique among table and index ids.
  public Space newSpace(EngineKind engine) {
    return newSpace(engine, false);
  }

  /// Allocates an empty space, optionally for the rows of a time series.
  public Space newSpace(EngineKind engine, boolean columnar) {
    Space space = transaction.store.open(new Space(newId(), engine, columnar)).space;
    transaction.created(space);
    return space;
  }

  /// Excludes other writers from a table, and ensures that the snapshot has all its rows.
  public Table lock(Table table) {
    SqlTransaction.requireStored(table);
    locks.exclusive(table.id(), false);
    if (transaction.state(table.space()).lockExclusive(transaction).space.lastCommit
        > context.view.commit) {
      throw transaction.conflict();
    }
    return table;
  }

  /// Returns the highest auto-increment value used.
  public long lastAutoIncrement(Space rows) {
    return transaction.state(rows).lastAutoIncrement.get();
  }

  /// Ensures that future auto-increment values are greater than `last`.
  public void raiseAutoIncrement(Space rows, long last) {
    SpaceState state = transaction.state(rows);
    state.lastAutoIncrement.accumulateAndGet(last, Math::max);
    transaction.saveCounters(transaction.writes(state));
  }

  /// Copies all rows into a table with new spaces. Additional columns get their defaults.
  public void copy(Table from, Table to) {
    TableRows rows = transaction.rows(to, schema());
    forEach(
        from,
        (key, old) -> {
          Object[] row = Arrays.copyOf(old, to.columns().size());
          Arrays.fill(row, old.length, row.length, TableWriter.DEFAULT);
          rows.rules.complete(context, rows.writes, row, false);
          // A time series keeps its row ids, which are its order of arrival.
          boolean series = from.series() != null && to.series() != null;
          if (series) {
            rows.writes.space.lastRowId.accumulateAndGet(SeriesKey.of(key).id(), Math::max);
          }
          rows.add(context, rows.key(row, series ? key : null), row);
        });
  }

  /// Fills a new index within this transaction.
  public void fill(Table table, Index index) {
    TableRows rows = transaction.rows(table, schema());
    forEach(table, (key, row) -> rows.addEntries(context, index, key, row));
  }

  /// Checks all rows against the table's `NOT NULL`, `CHECK` and foreign key constraints.
  public void validate(Table table) {
    table.foreignKeys().forEach(key -> lock(schema().table(key.parentId())));
    TableRows rows = transaction.rows(table, schema());
    forEach(
        table,
        (_, row) -> {
          rows.rules.complete(context, rows.writes, row, false);
          for (ForeignKey key : table.foreignKeys()) {
            if (ForeignKeys.isOrphan(context, key, row)) {
              throw ForeignKeys.noParent(schema(), table, key, row);
            }
          }
        });
  }

  private void forEach(Table table, BiConsumer<byte[], Object[]> action) {
    context.advance();
    try (RowCursor cursor = context.scan(table, table.allColumns())) {
      while (cursor.next()) {
        action.accept(cursor.key(), cursor.row());
      }
    }
  }
}
