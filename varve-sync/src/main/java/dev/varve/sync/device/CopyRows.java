package dev.varve.sync.device;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.session.Session;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.outbox.RejectedRows;
import dev.varve.sql.storage.write.TableWriter;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sync.protocol.RowFormat;
import dev.varve.sync.protocol.RowFormat.RowKey;
import dev.varve.sync.tables.ChangeStamps;
import dev.varve.sync.tables.OrderedRows;
import dev.varve.sync.tables.RowErrors;
import dev.varve.sync.tables.Statements;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads and changes the rows of a device's table that [fits][CopyDefinition#fits] a publication.
final class CopyRows {
  /// Stores a row, or deletes it if `row` is null.
  @SuppressWarnings("ArrayRecordComponent")
  record Change(RowKey key, @Nullable Object @Nullable [] row) {}

  private final Session session;
  private final FunctionRegistry functions;
  private final Table table;
  private final RowFormat format;
  private final int[] positions;

  CopyRows(Session session, FunctionRegistry functions, Table table, RowFormat format) {
    this.session = session;
    this.functions = functions;
    this.table = table;
    this.format = format;
    positions = format.layout.names().stream().mapToInt(table::columnIndex).toArray();
  }

  /// Returns whether the table's definition is unchanged.
  @SuppressWarnings("ReferenceEquality") // An unchanged table keeps its instance.
  boolean isCurrent(Schema schema) {
    return schema.findTable(table.id()) == table;
  }

  private void requireCurrent(StatementContext context) {
    if (!isCurrent(context.schema())) {
      throw new SqlException(
          SqlState.SERIALIZATION_FAILURE, "the device's table was altered meanwhile");
    }
  }

  long stamp(ChangeStamps stamps) {
    return session.runStatement(context -> stamps.of(context, List.of(table), ""));
  }

  /// Runs a statement that reads rows. It may run again.
  <T> T read(Function<OrderedRows, T> reader) {
    return session.runStatement(context -> {
      requireCurrent(context);
      return reader.apply(new OrderedRows(context, functions, table, format, "true", ""));
    });
  }

  /// Commits the changes that the table accepts, as its owner, and reports the others.
  RejectedRows apply(List<Change> changes) {
    return session.runStatement(context -> {
      requireCurrent(context);
      // A deferred check would fail the commit, where no row can be singled out.
      context.transaction().deferred().set(context, List.of(), false);
      return context
          .identity()
          .asOwner(
              context.schema().entry(table.id()).grants().owner(),
              () -> bisect(new Statements(context), changes));
    });
  }

  private RejectedRows bisect(Statements statements, List<Change> changes) {
    SqlTransaction transaction = statements.caller().transaction();
    SqlTransaction.Mark start = transaction.mark();
    try {
      // Without this check, a row that a trigger alters would be written again in every pass.
      if (statements.run(context -> write(context, changes))
          && !statements.run(
              context -> changes.stream().allMatch(each -> isApplied(context, each)))) {
        throw new SqlException(SqlState.CHECK_VIOLATION, "a trigger alters or skips the change");
      }
      return RejectedRows.NONE;
    } catch (SqlException e) {
      if (!RowErrors.isOfRows(e) || transaction.isEnded()) {
        throw e;
      }
      transaction.rollbackTo(start);
      if (changes.size() == 1) {
        return new RejectedRows(1, e.reason());
      }
      int half = changes.size() / 2;
      return sum(
          bisect(statements, changes.subList(0, half)),
          bisect(statements, changes.subList(half, changes.size())));
    }
  }

  static RejectedRows sum(RejectedRows a, RejectedRows b) {
    return a.count() == 0 ? b : new RejectedRows(a.count() + b.count(), a.reason());
  }

  /// Returns whether the table has triggers.
  private boolean write(StatementContext context, List<Change> changes) {
    requireCurrent(context);
    TableWriter writer = TableWriter.of(context, table);
    int[] rowKey = {Table.ROW_KEY};
    List<@Nullable Object[]> inserts = new ArrayList<>();
    for (Change change : changes) {
      context.checkCancelled();
      @Nullable Object[] found = context.reads().get(table, change.key.values().toArray(), rowKey);
      if (found != null && found[0] instanceof byte[] key) {
        var _ =
            change.row == null
                ? writer.delete(key)
                : writer.update(
                    key,
                    filled(
                        requireNonNull(context.reads().get(table, key, table.allColumns())),
                        change.row));
      } else if (change.row != null) {
        inserts.add(change.row);
      }
    }
    // New rows go last, in case the device has a unique index of its own.
    for (@Nullable Object[] values : inserts) {
      @Nullable Object[] row = new Object[table.columns().size()];
      Arrays.fill(row, TableWriter.DEFAULT);
      if (writer.admits(filled(row, values))) {
        writer.insert(row);
      }
    }
    return writer.hasTriggers();
  }

  /// Columns that the base does not have keep their values.
  private @Nullable Object[] filled(@Nullable Object[] row, @Nullable Object[] values) {
    for (int i = 0; i < positions.length; i++) {
      row[positions[i]] = values[i];
    }
    return row;
  }

  private boolean isApplied(StatementContext context, Change change) {
    @Nullable Object[] stored =
        context.reads().get(table, change.key.values().toArray(), positions);
    return change.row == null
        ? stored == null
        : stored != null && format.hash(stored) == format.hash(change.row);
  }
}
