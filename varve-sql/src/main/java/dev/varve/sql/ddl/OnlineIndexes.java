package dev.varve.sql.ddl;

import dev.varve.kv.Isolation;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.memory.Admission;
import dev.varve.sql.monitor.Task;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.storage.IndexBackfill;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.SpaceState;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.schema.SchemaEditor;
import dev.varve.sql.syntax.CatalogCommand;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.txn.LockMode;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Builds, rebuilds and drops indexes while their table is being written, in transactions of its
/// own.
///
/// An index is absent, dormant, maintained or ready. Open writers are never more than one state
/// apart, because each step waits for those that began before the previous one.
public record OnlineIndexes(SqlStore store, FunctionRegistry functions, Interrupts interrupts) {
  private record Target(Table table, Index index) {}

  /// Runs a statement if it has an online form, and returns whether it did.
  public boolean run(Ddl statement) {
    switch (statement) {
      case Ddl.CreateIndex create when create.concurrently() ->
          interrupts.patiently(() -> create(create));
      case Ddl.CreateIndex create -> create(create);
      case Ddl.Drop drop when drop.concurrently() -> drop(drop);
      case Ddl.OfCatalog(CatalogCommand.Reindex command) when command.concurrently() ->
          rebuild(statement, (reindexing, action) -> reindexing.select(command, action));
      case Ddl.OfCatalog(CatalogCommand.ReindexAll command) when command.concurrently() ->
          rebuild(statement, (reindexing, action) -> reindexing.select(command, action));
      default -> {
        return false;
      }
    }
    return true;
  }

  /// The partitions or shards of other tables change their indexes in one transaction.
  private boolean isOnline(Table table) {
    return !table.isPartitioned()
        && (store.storage.role() != ShardRole.COORDINATOR || table.distribution() == null);
  }

  private void create(Ddl.CreateIndex create) {
    transact(
            context -> {
              Privileges.check(context, create);
              if (!isOnline(context.schema().table(create.table()))) {
                var _ = interrupts.withTimeout(() -> DdlExecutor.run(context, functions, create));
                return Optional.<Target>empty();
              }
              return new DdlExecutor(context, functions)
                  .addIndex(create, false)
                  .map(this::lastAsDormant);
            })
        .ifPresent(added -> fill(added, () -> setReady(added, true)));
  }

  private Target lastAsDormant(Table table) {
    Index index = table.indexes().getLast();
    store.open(index.space()).setDormant(true);
    return new Target(table, index);
  }

  /// A failed build removes the index again.
  private void fill(Target added, Runnable publish) {
    try {
      alone(
          added,
          () -> {
            report(added, "waiting for writers before build");
            awaitWriters(added);
            setDormant(added, false);
            awaitWriters(added);
            report(added, "building index");
            long rows = store.open(added.table.space()).rows;
            Admission.rebuild(
                store.storage.store(), interrupts.memory(store), rows, () -> build(added));
            publish.run();
          });
    } catch (RuntimeException | Error e) {
      try {
        new OnlineIndexes(store, functions, new Interrupts()).remove(added);
      } catch (RuntimeException cleanup) {
        e.addSuppressed(cleanup);
      }
      throw e;
    }
  }

  private void report(Target added, String phase) {
    interrupts
        .activity()
        .task(new Task("CREATE INDEX", added.table.id(), added.index.id(), phase, -1));
  }

  private void build(Target added) {
    if (store.derivedKind(added.index.kind()) != null) {
      store.derived(added.table, added.index).build(interrupts::check);
    } else {
      backfill(added.table, added.index);
    }
  }

  private void backfill(Table table, Index index) {
    try (IndexBackfill backfill = new IndexBackfill(store, table, index, interrupts)) {
      boolean more = true;
      while (more) {
        more =
            transact(context ->
                context
                    .identity()
                    .asOwner(
                        context.schema().entry(table.id()).grants().owner(),
                        () -> backfill.step(context)));
      }
    }
  }

  private void drop(Ddl.Drop drop) {
    for (Target target : transact(context -> retirable(ddl(context), drop))) {
      interrupts.patiently(() ->
          alone(
              target,
              () -> {
                setReady(target, false);
                awaitWriters(target);
                retire(target);
              }));
    }
    transact(context -> DdlExecutor.run(context, functions, drop));
  }

  /// Returns the indexes that can be taken out of use before the statement drops them. That is none
  /// if the statement may fail, or drop more.
  private List<Target> retirable(DdlContext ddl, Ddl.Drop drop) {
    if (!new EventTriggers(ddl).due("DROP INDEX").isEmpty()) {
      return List.of();
    }
    List<Target> found = new ArrayList<>();
    for (Name name : drop.names()) {
      if (!drop.ifExists() || ddl.exists(name)) {
        Table table =
            (Table) new Targets(ddl, Privileges::requireMayDrop).tableOfIndex(name).definition();
        Index index = new IndexDefinitions(new TableDraft(ddl, table)).find(name);
        boolean inherited =
            table.bound() != null && table.bound().indexes().containsKey(index.id());
        if (!isOnline(table)
            || inherited
            || index.isConstraint()
            || isReferenced(ddl, table, index)
            || drop.table() != null) {
          return List.of();
        }
        found.add(new Target(table, index));
      }
    }
    return List.copyOf(found);
  }

  private static boolean isReferenced(DdlContext ddl, Table table, Index index) {
    return ddl.schema().referencesToRows(table).stream()
        .anyMatch(reference -> reference.key().parentIndexId() == index.id());
  }

  private void rebuild(
      Ddl statement, BiConsumer<Reindexing, BiConsumer<Table, Predicate<Index>>> selection) {
    List<Target> targets =
        transact(context -> {
          Privileges.check(context, statement);
          List<Target> found = new ArrayList<>();
          selection.accept(
              new Reindexing(ddl(context)),
              (table, chosen) ->
                  table.indexes().stream()
                      .filter(chosen)
                      .forEach(index -> found.add(new Target(table, index))));
          return found;
        });
    for (Target old : targets) {
      transact(context -> addTwin(ddl(context), old))
          .ifPresent(twin ->
              interrupts.patiently(() -> {
                fill(twin, () -> transact(context -> swap(ddl(context), old, twin)));
                awaitWriters(twin);
                remove(twin);
              }));
    }
  }

  /// Adds a second index with the same entries, or rebuilds at once one that cannot have a twin.
  private Optional<Target> addTwin(DdlContext ddl, Target old) {
    Index index = current(ddl.schema(), old);
    if (index == null || old.table.isPartitioned()) {
      return Optional.empty();
    }
    Table table = ddl.schema().table(old.table.id());
    if (!isOnline(table)
        || index.isOutdated()
        || index.isExclusion()
        || index.deferral().deferrable()
        || store.derivedKind(index.kind()) != null) {
      new Reindexing(ddl).rebuild(table, each -> each.id() == index.id());
      return Optional.empty();
    }
    TableDraft draft =
        new TableDraft(ddl, ddl.editor().lock(table, LockMode.SHARE_UPDATE_EXCLUSIVE));
    Space space = draft.indexSpace(index.kind());
    draft.indexes.add(
        new Index(
                space.id(),
                index.name() + "_ccnew" + space.id(),
                space,
                index.kind(),
                index.role(),
                index.columns(),
                index.descending(),
                index.options(),
                false)
            .withShape(index.shape()));
    return Optional.of(lastAsDormant(draft.save()));
  }

  /// Gives an index the space of its twin, and the twin the old one.
  private Table swap(DdlContext ddl, Target old, Target twin) {
    Table table = ddl.schema().table(old.table.id());
    Index before = table.index(old.index.id());
    Index built = table.index(twin.index.id());
    // Foreign keys lock the entries of their parent's index, so all writers must use the same one.
    LockMode mode =
        isReferenced(ddl, table, before)
            ? LockMode.ACCESS_EXCLUSIVE
            : LockMode.SHARE_UPDATE_EXCLUSIVE;
    TableDraft draft =
        new TableDraft(ddl, interrupts.withTimeout(() -> ddl.editor().lock(table, mode)));
    draft.indexes.set(draft.indexes.indexOf(before), before.withSpace(built.space()));
    draft.indexes.set(draft.indexes.indexOf(built), built.withSpace(before.space()));
    return draft.save();
  }

  /// Removes an index that no open writer knows as ready.
  private void remove(Target target) {
    Index index = current(store.schema(), target);
    if (index != null && !index.ready()) {
      retire(target);
      edit(target, indexes -> indexes.removeIf(each -> each.id() == index.id()));
    }
  }

  private void retire(Target target) {
    SpaceState state = state(target);
    if (state != null && !state.isUnused()) {
      state.setDormant(true);
      awaitWriters(target);
    }
  }

  /// Drops the indexes whose build a crash interrupted. No build may be running. Those of a table
  /// that a prepared transaction uses only become dormant.
  public void dropUnfinished() {
    for (Table table : store.schema().tablesOfAllDatabases()) {
      for (Index index : table.indexes()) {
        if (!index.ready()) {
          store.open(index.space()).setDormant(true);
          if (store.open(table.space()).owners().isEmpty() && store.catalog().owners().isEmpty()) {
            remove(new Target(table, index));
          }
        }
      }
    }
  }

  private static @Nullable Index current(Schema schema, Target target) {
    return Stream.ofNullable(schema.findTable(target.table.id()))
        .flatMap(table -> table.indexes().stream())
        .filter(index -> index.id() == target.index.id())
        .findAny()
        .orElse(null);
  }

  private @Nullable SpaceState state(Target target) {
    Index index = current(store.schema(), target);
    return index != null ? store.find(index.space()) : null;
  }

  private void setDormant(Target target, boolean dormant) {
    SpaceState state = state(target);
    if (state != null) {
      state.setDormant(dormant);
    }
  }

  /// Keeps a build and a drop of one index from interleaving their steps.
  private void alone(Target target, Runnable steps) {
    try (SqlTransaction holder = store.begin(Isolation.READ_COMMITTED, false, interrupts)) {
      SpaceState index = state(target);
      if (index != null) {
        holder.locks().lockForChange(index, LockMode.EXCLUSIVE);
      }
      steps.run();
    }
  }

  /// It holds no snapshot meanwhile.
  private void awaitWriters(Target target) {
    Table table = store.schema().findTable(target.table.id());
    SpaceState rows = table == null ? null : store.find(table.space());
    if (rows != null) {
      try (SqlTransaction waiter = store.begin(Isolation.READ_COMMITTED, false, interrupts)) {
        rows.awaitEarlierWriters(waiter);
      }
    }
  }

  private void setReady(Target target, boolean ready) {
    edit(
        target,
        indexes ->
            indexes.replaceAll(
                each -> each.id() == target.index.id() ? each.withReady(ready) : each));
  }

  private void edit(Target target, Consumer<List<Index>> edit) {
    transact(context -> {
      DdlContext ddl = ddl(context);
      TableDraft draft =
          new TableDraft(
              ddl,
              ddl.editor()
                  .lock(ddl.schema().table(target.table.id()), LockMode.SHARE_UPDATE_EXCLUSIVE));
      // A foreign key may have been added while this waited for the lock.
      if (isReferenced(ddl, draft.original, target.index)) {
        throw DdlContext.dependency("a foreign key", target.index.name(), "drop it first");
      }
      edit.accept(draft.indexes);
      return draft.save();
    });
  }

  private DdlContext ddl(StatementContext context) {
    return new DdlContext(context, new SchemaEditor(context), functions);
  }

  <T> T transact(Function<StatementContext, T> body) {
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
