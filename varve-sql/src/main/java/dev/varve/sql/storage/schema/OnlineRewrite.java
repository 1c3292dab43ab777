package dev.varve.sql.storage.schema;

import dev.varve.kv.Isolation;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.monitor.Task;
import dev.varve.sql.storage.ChangedRows;
import dev.varve.sql.storage.PendingSpaces;
import dev.varve.sql.storage.ReadView;
import dev.varve.sql.storage.RowRules;
import dev.varve.sql.storage.SpaceState;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.TableRows;
import dev.varve.sql.storage.transfer.CatchUp;
import java.util.BitSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Copies a table into new spaces while it is being written. Separate transactions commit the rows
/// of a snapshot, and then the changes since. Writers wait only for the last of those.
///
/// @param changed the positions of the columns that get new values
/// @param convert must give the same result for the same row
@NullMarked
record OnlineRewrite(
    StatementContext statement,
    Table from,
    Table to,
    BitSet changed,
    UnaryOperator<@Nullable Object[]> convert) {

  /// @param copy copies all rows with an editor
  /// @param exclude keeps writers out
  void run(Consumer<SchemaEditor> copy, Runnable exclude) {
    SqlTransaction transaction = statement.transaction();
    SpaceState source = transaction.state(from.space());
    PendingSpaces.start(transaction, to);
    report("waiting for writers");
    // A transaction that stays open would otherwise fail the statement only after the copy.
    source.awaitEarlierWriters(transaction);
    try (ChangedRows changes = new ChangedRows(transaction.store(), from.space())) {
      report("copying rows");
      transact(changes.after(), context -> copy.accept(new SchemaEditor(context)));
      report("copying changes");
      CatchUp.outwaitWriters(
          () -> transaction.session().patiently(() -> source.awaitEarlierWriters(transaction)),
          () -> CatchUp.approach(() -> catchUp(changes), () -> {}));
      exclude.run();
      var _ = catchUp(changes);
    }
  }

  private void report(String phase) {
    statement
        .transaction()
        .session()
        .activity()
        .task(new Task("ALTER TABLE", from.id(), 0, phase, -1));
  }

  /// All old rows go first, so that a unique value can pass from one row to another.
  private CatchUp.Round catchUp(ChangedRows changes) {
    if (changes.advance() > 0) {
      transact(
          changes.after(),
          context -> {
            SchemaEditor editor = new SchemaEditor(context);
            TableRows rows = context.transaction().rows(to, context.schema());
            RowRules.Rewrite rules = rows.rules.rewrite(changed);
            try (StatementContext earlier =
                context.transaction().context(changes.before().retain(), 0)) {
              changes.forEach(
                  false,
                  context::checkCancelled,
                  (key, stored) ->
                      editor.remove(to, rules, key, converted(earlier, rules, rows, stored)));
            }
            changes.forEach(
                true,
                context::checkCancelled,
                (key, stored) ->
                    editor.store(to, rules, key, converted(context, rules, rows, stored)));
          });
    }
    return new CatchUp.Round(changes.passedRows(), changes.passedBytes());
  }

  private @Nullable Object[] converted(
      StatementContext reader, RowRules.Rewrite rules, TableRows rows, byte[] stored) {
    @Nullable Object[] row = convert.apply(reader.pieces().decode(from, stored));
    rules.supply(reader, rows.writes, row);
    return row;
  }

  private void transact(ReadView view, Consumer<StatementContext> work) {
    SqlTransaction owner = statement.transaction();
    try (SqlTransaction helper =
        owner.store().begin(Isolation.REPEATABLE_READ, false, owner.session())) {
      helper.replaceView(view.retain());
      helper.now(owner.now());
      var _ =
          helper.run(
              0,
              context -> {
                work.accept(context);
                return true;
              });
      helper.commit();
    }
  }
}
