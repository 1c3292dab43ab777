package dev.varve.sql.ddl;

import static dev.varve.sql.ddl.DdlContext.at;
import static dev.varve.sql.ddl.DdlContext.error;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.RollUp;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.exec.Planner;
import dev.varve.sql.exec.Prepared;
import dev.varve.sql.exec.Result;
import dev.varve.sql.exec.VectorRows;
import dev.varve.sql.storage.TableRows;
import dev.varve.sql.storage.series.RollUps;
import dev.varve.sql.storage.write.TableWriter;
import dev.varve.sql.storage.write.VectorInsert;
import dev.varve.sql.syntax.CatalogCommand;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Stores a query's rows in a new table or in a materialized view, which is a table whose entry
/// keeps the query.
record QueryTables(DdlContext ddl) {
  /// Returns the number of rows.
  long create(CatalogCommand.CreateFromQuery create) {
    Ddl.Source source = create.query();
    return create(
        create, () -> at(source.position(), () -> ddl.prepare(source.text())), new Object[0]);
  }

  long create(
      CatalogCommand.CreateFromQuery create,
      Supplier<Prepared> planner,
      @Nullable Object[] values) {
    Name name = create.name();
    Ddl.Source source = create.query();
    int namespace = ddl.home(name);
    if (create.ifNotExists() && ddl.isTaken(namespace, name.text())) {
      ddl.skipExisting(SqlState.DUPLICATE_TABLE, "relation", name);
      return 0;
    }
    String text = ddl.newName(namespace, name);
    Prepared query = planner.get();
    if (create.withData() || RollUpDefinitions.isRequested(create.options())) {
      Privileges.checkQuery(ddl.statement(), query.program());
    }
    Views views = new Views(ddl);
    StoredQuery stored = create.kind() == Ddl.ObjectKind.TABLE ? null : views.resolve(source);
    if (stored != null
        && (ddl.schema().namespace(namespace).isTemporary() || views.readsTemporary(stored))) {
      throw error(
          SqlState.FEATURE_NOT_SUPPORTED,
          "materialized view",
          name,
          "cannot be temporary or read a temporary object");
    }
    boolean rollsUp = stored != null && RollUpDefinitions.isRequested(create.options());
    Map<String, String> options = rollsUp ? Map.of() : create.options();
    Space space = TableOptions.newSpace(ddl, options);
    TableDraft draft =
        new TableDraft(
            ddl,
            namespace,
            new Table(space.id(), text, space, List.of(), 0, List.of(), List.of(), List.of()));
    TableOptions.applyAutoIncrement(draft, options);
    draft.hint(options);
    for (Column column : Views.columns(name, create.columns(), query.program().columns())) {
      SqlType type = column.type();
      boolean nested = (type.isArray() ? type.element() : type).equals(SqlType.NESTED_JSON);
      draft.addColumn(
          new Name(column.name(), source.position()), nested ? type.unconstrained() : type);
    }
    draft.series = SeriesOptions.create(draft, options);
    if (stored != null) {
      Distributing.reject(create.options(), "a materialized view cannot be distributed");
    }
    Distributing.define(draft, options);
    Distributing.addSlotIndex(draft, options);
    Table table = draft.save();
    if (stored != null) {
      ddl.put(
          ddl.schema()
              .entry(table.id())
              .withSource(stored)
              .with(Entry.Flag.UNPOPULATED, !create.withData() && !rollsUp));
    }
    if (rollsUp) {
      new RollUpDefinitions(ddl).create(ddl.schema().entry(table.id()), create.options());
      return 0;
    }
    return create.withData() ? fill(table, query, values) : 0;
  }

  /// The rows go into new spaces, so readers keep the old ones until the commit.
  void refresh(CatalogCommand.Refresh refresh) {
    Name name = refresh.name();
    Entry entry =
        new Targets(ddl, Privileges::requireMaintain).owned(Ddl.ObjectKind.MATERIALIZED_VIEW, name);
    Table state = RollUp.stateOf(ddl.schema().catalog(), entry);
    if (state != null) {
      if (!refresh.withData()) {
        throw error(SqlState.FEATURE_NOT_SUPPORTED, "roll-up", name, "cannot be emptied; drop it");
      }
      RollUps.refreshNow(ddl.statement(), state);
      return;
    }
    Table table = ddl.editor().lock((Table) entry.definition());
    if (refresh.concurrently()) {
      checkConcurrently(refresh, entry, table);
    }
    Prepared query =
        new Prepared(Planner.ofSource(entry, ddl.statement(), ddl.functions()), ddl.statement());
    if (refresh.withData()) {
      Privileges.checkSource(ddl.statement(), entry, query.program());
    }
    Table empty = new TableDraft(ddl, table).saveEmpty(table.space().engine());
    ddl.put(ddl.schema().entry(entry.id()).with(Entry.Flag.UNPOPULATED, !refresh.withData()));
    if (refresh.withData()) {
      Privileges.maintain(ddl, entry, () -> fill(empty, query, new Object[0]));
    }
  }

  /// Applies the actions of `ALTER TABLE` that leave the rows to the query.
  void alter(Name name, List<Ddl.Change> changes) {
    Entry entry = new Targets(ddl).owned(Ddl.ObjectKind.MATERIALIZED_VIEW, name);
    for (Ddl.Change change : changes) {
      if (!(change instanceof Ddl.RenameTo
          || change instanceof Ddl.RenameColumn
          || change instanceof Ddl.SetOptions
          || change instanceof Ddl.SetReplicaIdentity
          || change instanceof Ddl.Hint)) {
        throw error(SqlState.WRONG_OBJECT_TYPE, "materialized view", name, "is not a table");
      }
    }
    List<Ddl.Change> own = new ArrayList<>();
    for (Ddl.Change change : changes) {
      Table state = RollUp.stateOf(ddl.schema().catalog(), entry);
      if (state != null && change instanceof Ddl.SetOptions set) {
        new RollUpDefinitions(ddl).setOptions(state, set.options());
      } else {
        own.add(change);
      }
    }
    new AlterTable(ddl, ddl.editor().lock((Table) entry.definition()).id()).apply(own);
  }

  private static void checkConcurrently(CatalogCommand.Refresh refresh, Entry entry, Table table) {
    if (!refresh.withData() || entry.flags().contains(Entry.Flag.UNPOPULATED)) {
      throw error(
          refresh.withData() ? SqlState.FEATURE_NOT_SUPPORTED : SqlState.SYNTAX_ERROR,
          "materialized view",
          refresh.name(),
          "needs rows before and after a concurrent refresh");
    }
    if (table.readableIndexes().stream()
        .noneMatch(index -> index.unique() && index.shape().texts().isEmpty())) {
      throw error(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "materialized view",
          refresh.name(),
          "needs a unique index on plain columns for a concurrent refresh");
    }
  }

  private long fill(Table table, Prepared query, @Nullable Object[] values) {
    Privileges.requireExecute(ddl.statement(), query.program().routines());
    TableWriter writer = TableWriter.of(ddl.statement(), table);
    int width = table.columns().size();
    VectorInsert vectors =
        VectorInsert.of(ddl.statement(), table, IntStream.range(0, width).boxed().toList());
    long count = 0;
    try (Result rows = query.execute(ddl.statement(), values)) {
      for (Object[] first = rows.next(); first != null; first = rows.next()) {
        // The vectors also hold the first row, since each batch is taken whole.
        VectorRows batch = rows.takeComputed();
        int size = batch == null ? 1 : batch.end();
        ddl.statement().expectInserts(size);
        if (batch == null
            || vectors == null
            || !TableRows.isBulk(ddl.statement().tuning(), size)
            || !vectors.insert(batch.columns(), size, 0)) {
          writer.insert(Arrays.copyOf(first, width));
          for (int row = 1; batch != null && row < size; row++) {
            writer.insert(valuesOf(batch, row, width));
          }
        }
        count += size;
      }
    }
    if (count > 0) {
      query.program().filled(ddl.statement(), table);
    }
    return count;
  }

  private static @Nullable Object[] valuesOf(VectorRows batch, int row, int width) {
    @Nullable Object[] values = new Object[width];
    Arrays.setAll(values, column -> batch.columns()[column].get(row));
    return values;
  }
}
