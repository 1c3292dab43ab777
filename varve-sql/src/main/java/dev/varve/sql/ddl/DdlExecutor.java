package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.Publications;
import dev.varve.sql.catalog.RequiredVersion;
import dev.varve.sql.catalog.Rights;
import dev.varve.sql.catalog.RollUp;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.View;
import dev.varve.sql.exec.Prepared;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.changes.ChangeLog;
import dev.varve.sql.storage.schema.SchemaEditor;
import dev.varve.sql.storage.statistics.TableStatistics;
import dev.varve.sql.syntax.CatalogCommand;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.txn.LockMode;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Executes a DDL statement inside a transaction.
public final class DdlExecutor {
  private final DdlContext ddl;

  /// Whether the statement is the only one of its transaction.
  private boolean alone;

  /// Fails in a read-only transaction.
  public DdlExecutor(StatementContext context, FunctionRegistry functions) {
    this(new DdlContext(context, new SchemaEditor(context), functions));
  }

  DdlExecutor(DdlContext ddl) {
    this.ddl = ddl;
  }

  /// Runs a statement, and returns the number of rows that `CREATE TABLE AS` inserted.
  public static long run(StatementContext context, FunctionRegistry functions, Ddl statement) {
    return run(context, functions, statement, false);
  }

  /// @param alone whether the statement is the only one of its transaction
  public static long run(
      StatementContext context, FunctionRegistry functions, Ddl statement, boolean alone) {
    DdlExecutor executor = new DdlExecutor(context, functions);
    executor.alone = alone;
    return executor.announce(statement, () -> executor.execute(statement));
  }

  /// Runs a statement between its event triggers, and reports if it raises the version.
  private long announce(Ddl statement, LongSupplier work) {
    StatementContext context = ddl.statement();
    int before = RequiredVersion.of(context.schema().catalog()).major();
    long rows = new EventTriggers(ddl).around(statement, work);
    RequiredVersion now = RequiredVersion.of(context.schema().catalog());
    if (now.major() > before && !context.settings().hasFixedVersion() && !context.isStrict()) {
      context.notice(
          Notice.of(
              "the reported version rises to "
                  + now.major()
                  + " for "
                  + now.reason()
                  + "; dumps now need pg_dump "
                  + now.major()
                  + " or later"));
    }
    return rows;
  }

  /// Runs `CREATE TABLE AS` with a prepared query, and returns the number of rows.
  public static long create(
      StatementContext context,
      FunctionRegistry functions,
      CatalogCommand.CreateFromQuery create,
      Supplier<Prepared> query,
      @Nullable Object[] values) {
    DdlExecutor executor = new DdlExecutor(context, functions);
    Ddl statement = new Ddl.OfCatalog(create);
    return executor.announce(
        statement,
        () -> {
          Privileges.check(context, statement);
          return new QueryTables(executor.ddl.creating(create.persistence()))
              .create(create, query, values);
        });
  }

  /// Runs the statement and returns the number of rows that `CREATE TABLE AS` inserted.
  public long execute(Ddl statement) {
    Privileges.check(ddl.statement(), statement);
    return ddl.editor().locking(LockLevels.of(statement), () -> applyAndSettle(statement));
  }

  private long applyAndSettle(Ddl statement) {
    Catalog before = ddl.schema().catalog();
    long rows = apply(statement);
    boolean only =
        statement instanceof Ddl.Alter alter
            ? alter.only()
            : statement instanceof Ddl.CreateIndex create && create.only();
    if (!ddl.schema().catalog().partitions().isEmpty()) {
      new Inheritance(ddl, before, only).settle();
    }
    Publications.of(ddl.schema().catalog()).validate();
    if (ddl.schema().catalog().distributed().size() > before.distributed().size()) {
      ChangeLog.of(ddl.statement().transaction().store()).slots.validate(ddl.schema().catalog());
    }
    return rows;
  }

  private long apply(Ddl statement) {
    switch (statement) {
      case Ddl.CreateTable create -> createTable(create);
      case Ddl.CreateIndex create ->
          addIndex(create, true)
              .ifPresent(table -> ddl.editor().fill(table, table.indexes().getLast()));
      case Ddl.CreateView create -> new Views(ddl).create(create);
      case Ddl.OfCatalog catalog -> {
        return new CatalogExecutor(ddl).execute(catalog.command());
      }

      case Ddl.Drop drop -> drop(drop);
      case Ddl.Alter alter -> alter(alter);
      case Ddl.Truncate truncate -> new Truncation(ddl).run(truncate);
      case Ddl.CreateSequence create -> new SequenceDefinitions(ddl).create(create);
      case Ddl.AlterSequence alter -> new SequenceDefinitions(ddl).alter(alter);
      case Ddl.Analyze analyze -> analyze(analyze);
    }
    return 0;
  }

  private void analyze(Ddl.Analyze analyze) {
    if (analyze.full()) {
      ddl.statement().transaction().requireWritable();
      throw new SqlException(
              SqlState.ACTIVE_SQL_TRANSACTION, "VACUUM FULL cannot run inside a transaction block")
          .withHint("Commit first, and send it as a statement of its own.");
    }
    var _ = maintained(analyze);
  }

  /// Returns the statement's tables, after gathering their statistics if it asks for that. Skips
  /// those that the caller may not maintain, with a warning if they are named.
  List<Table> maintained(Ddl.Analyze analyze) {
    List<Table> tables = new ArrayList<>();
    if (analyze.tables().isEmpty()) {
      ddl.schema().tables().stream().filter(this::mayAnalyze).forEach(tables::add);
    }
    for (Map.Entry<Name, List<Name>> named : analyze.tables().entrySet()) {
      Table table = ddl.schema().table(named.getKey());
      if (mayAnalyze(table)) {
        requireColumns(named.getKey(), named.getValue());
        tables.add(table);
      } else {
        ddl.statement()
            .notice(
                Notice.warning(
                    SqlState.WARNING,
                    "permission denied to "
                        + analyze.tag().toLowerCase(Locale.ROOT)
                        + " "
                        + Names.quote(table.name())
                        + ", skipping it"));
      }
    }
    if (analyze.samples()) {
      tables.forEach(table -> TableStatistics.analyze(ddl.statement(), table));
    }
    return tables;
  }

  private boolean mayAnalyze(Table table) {
    Rights rights = ddl.statement().rights();
    return table.isVirtual()
        || rights.allows(ddl.schema().entry(table.id()), Privilege.MAINTAIN)
        || rights.allows(ddl.schema().database(), Privilege.OWNER);
  }

  private void requireColumns(Name name, List<Name> columns) {
    Table table = ddl.schema().table(name);
    for (Name column : columns) {
      if (table.columnIndex(column.text()) < 0) {
        throw DdlContext.error(SqlState.UNDEFINED_COLUMN, "column", column, "does not exist");
      }
    }
  }

  private void createTable(Ddl.CreateTable create) {
    int namespace = ddl.home(create.name());
    if (create.ifNotExists() && ddl.isTaken(namespace, create.name().text())) {
      ddl.skipExisting(SqlState.DUPLICATE_TABLE, "relation", create.name());
      return;
    }
    String name = ddl.newName(namespace, create.name());
    Map<String, String> options = new HashMap<>(create.options());
    if (create.partitionOf() != null) {
      options.putIfAbsent("engine", ddl.schema().table(create.partitionOf().parent()).engineName());
    }
    Space space = TableOptions.newSpace(ddl, options);
    TableDraft draft =
        new TableDraft(
            ddl,
            namespace,
            new Table(space.id(), name, space, List.of(), 0, List.of(), List.of(), List.of()));
    new CreateTable(draft).define(create);
  }

  /// Adds an empty index as its table's last. Returns nothing if `IF NOT EXISTS` applies.
  Optional<Table> addIndex(Ddl.CreateIndex create, boolean ready) {
    Table table = ddl.schema().table(create.table());
    if (create.ifNotExists()
        && create.name() != null
        && !table.isVirtual()
        && ddl.isTaken(ddl.schema().entry(table.id()).namespace(), create.name().text())) {
      ddl.skipExisting(SqlState.DUPLICATE_TABLE, "relation", create.name());
      return Optional.empty();
    }
    if (!table.isVirtual()
        && RollUp.stateOf(ddl.schema().catalog(), ddl.schema().entry(table.id())) != null) {
      throw DdlContext.error(
          SqlState.FEATURE_NOT_SUPPORTED, "roll-up", create.table(), "cannot have an index");
    }
    RollUp.requireOrdinary(table);
    TableDraft draft =
        new TableDraft(
            ddl,
            ddl.editor().lock(table, ready ? LockMode.SHARE : LockMode.SHARE_UPDATE_EXCLUSIVE));
    draft.indexes.add(new IndexDefinitions(draft).index(create).withReady(ready));
    draft.requireExecute(draft.indexes.getLast().shape().predicate());
    return Optional.of(draft.save());
  }

  private void drop(Ddl.Drop drop) {
    List<Entry> targets = new ArrayList<>();
    for (Name name : drop.names()) {
      if (drop.kind() != Ddl.ObjectKind.INDEX) {
        Optional.ofNullable(
                new Targets(ddl, Privileges::requireMayDrop)
                    .owned(drop.kind(), name, drop.ifExists()))
            .ifPresent(targets::add);
      } else if (!drop.ifExists() || ddl.exists(name)) {
        dropIndex(name, drop);
      } else {
        ddl.skipMissing("index", name);
      }
    }
    new Drops(ddl, drop.cascade()).drop(targets);
  }

  private void dropIndex(Name name, Ddl.Drop drop) {
    Entry entry = new Targets(ddl, Privileges::requireMayDrop).tableOfIndex(name);
    Table table = (Table) entry.definition();
    boolean dormant =
        drop.concurrently()
            && table.indexes().stream()
                .anyMatch(index ->
                    index.name().equals(name.text())
                        && !index.ready()
                        && ddl.statement().transaction().state(index.space()).isUnused());
    ddl.editor().lock(table, dormant ? LockMode.SHARE_UPDATE_EXCLUSIVE : LockMode.ACCESS_EXCLUSIVE);
    if (drop.table() != null && ddl.schema().table(drop.table()).id() != table.id()) {
      throw DdlContext.error(
          SqlState.UNDEFINED_OBJECT, "index", name, "belongs to " + Names.quote(table.name()));
    }
    Index index =
        table.indexes().stream()
            .filter(i -> i.name().equals(name.text()))
            .findFirst()
            .orElseThrow();
    DroppedObjects.note(index.id(), DroppedObjects.Cause.NAMED);
    new Constraints(ddl, table.id()).dropIndexAlone(index, drop.cascade());
  }

  private void alter(Ddl.Alter alter) {
    Name name = alter.name();
    if (alter.ifExists() && !ddl.exists(name)) {
      ddl.skipMissing("relation", name);
      return;
    }
    // As in PostgreSQL, ALTER TABLE also works on a view.
    View view = ddl.schema().findView(name);
    if (alter.kind() == Ddl.ObjectKind.VIEW
        || (view != null && alter.kind() == Ddl.ObjectKind.TABLE)) {
      int id = new Targets(ddl).owned(Ddl.ObjectKind.VIEW, name).id();
      alter.changes().forEach(change -> new Views(ddl).alter(name, id, change));
      return;
    }
    Entry entry = ddl.schema().findRelation(name);
    if (alter.kind() == Ddl.ObjectKind.MATERIALIZED_VIEW
        || (entry != null && entry.source() != null)) {
      new QueryTables(ddl).alter(name, alter.changes());
    } else if (alter.kind() == Ddl.ObjectKind.SEQUENCE
        || (entry != null && entry.kind() == EntryKind.SEQUENCE)) {
      new SequenceDefinitions(ddl).rename(name, alter.changes());
    } else if (ddl.schema().findIndexOwner(name) == null
        && (alter.kind() == Ddl.ObjectKind.TABLE
            || (entry != null && alter.changes().getFirst() instanceof Ddl.RenameTo))) {
      if (alone
          && LockLevels.mayCopyOnline(alter)
          && entry != null
          && entry.definition() instanceof Table plain
          && !plain.isVirtual()
          && !plain.isPartitioned()
          && plain.bound() == null
          && !Parents.isInFamily(ddl.schema(), plain)) {
        ddl.editor().admitWriters(plain);
      } else if (alone
          && LockLevels.onlyChangesBands(alter)
          && entry != null
          && entry.definition() instanceof Table spread
          && Distribution.of(spread) != null) {
        ddl.editor().admitWritersOnAllShards(spread);
      }
      Table table = ddl.lock(name);
      if (Parents.isInFamily(ddl.schema(), table)) {
        new Descendants(ddl, ddl.schema(), alter).alter(table);
      } else {
        new PartitionColumns(ddl).alter(table, alter);
        ddl.editor().excludeWriters();
      }
    } else {
      new AlterTable(ddl, ddl.editor().lock(indexOwner(name)).id())
          .applyToIndex(name, alter.changes());
    }
  }

  private Table indexOwner(Name name) {
    return (Table) new Targets(ddl).tableOfIndex(name).definition();
  }
}
