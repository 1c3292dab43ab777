package dev.varve.sql.ddl;

import dev.varve.kv.Isolation;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.storage.IndexBackfill;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/// Builds an index while its table is being written: publishes it to writers, adds the existing
/// rows in chunks, and then publishes it to queries.
public record OnlineIndexBuild(SqlStore store, FunctionRegistry functions, Interrupts interrupts) {
  /// Runs `CREATE INDEX` in transactions of its own. A failed build removes the index again.
  public void run(Ddl.CreateIndex create) {
    transact(
            context -> {
              Privileges.check(context, create);
              Table table = context.schema().table(create.table());
              if (table.isPartitioned()
                  || (context.role() == ShardRole.COORDINATOR && table.distribution() != null)) {
                // The partitions or shards build it in this one transaction, and writers wait.
                var _ = DdlExecutor.run(context, functions, create);
                return Optional.<Table>empty();
              }
              return new DdlExecutor(context, functions).addIndex(create, false);
            })
        .ifPresent(this::fill);
  }

  private void fill(Table table) {
    Index index = table.indexes().getLast();
    try {
      if (store.derivedKind(index.kind()) != null) {
        store.derived(table, index).build(interrupts::check);
      } else {
        backfill(table, index);
      }
      edit(table, indexes -> indexes.replaceAll(i -> i.id() == index.id() ? i.withReady(true) : i));
    } catch (RuntimeException | Error e) {
      try {
        new OnlineIndexBuild(store, functions, new Interrupts())
            .edit(table, indexes -> indexes.removeIf(i -> i.id() == index.id()));
      } catch (RuntimeException cleanup) {
        e.addSuppressed(cleanup);
      }
      throw e;
    }
  }

  private void backfill(Table table, Index index) {
    try (IndexBackfill backfill = new IndexBackfill(store, table, index, interrupts)) {
      boolean more = true;
      while (more) {
        more =
            transact(
                context ->
                    context
                        .identity()
                        .asOwner(
                            context.schema().entry(table.id()).grants().owner(),
                            () -> backfill.step(context)));
      }
    }
  }

  /// Drops the indexes whose build a crash interrupted. No build may be running.
  public void dropUnfinished() {
    for (Table table : store.schema().tablesOfAllDatabases()) {
      if (store.mayChangeSchema() && !table.indexes().stream().allMatch(Index::ready)) {
        edit(table, indexes -> indexes.removeIf(i -> !i.ready()));
      }
    }
  }

  private void edit(Table table, Consumer<List<Index>> edit) {
    transact(context -> new DdlExecutor(context, functions).editIndexes(table.id(), edit));
  }

  private <T> T transact(Function<StatementContext, T> body) {
    while (true) {
      try (SqlTransaction transaction = store.begin(Isolation.READ_COMMITTED, false, interrupts)) {
        T result = transaction.run(0, body);
        transaction.commit();
        return result;
      } catch (SqlException e) {
        if (e.state() != SqlState.DEADLOCK_DETECTED) {
          throw e;
        }
      }
    }
  }
}
