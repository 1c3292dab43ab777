package dev.varve.sql.pgcatalog;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.SqlText;
import dev.varve.sql.catalog.SystemRow;
import dev.varve.sql.catalog.SystemTable;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.plan.bind.Updatability;
import dev.varve.sql.plan.deparse.Deparser;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.SystemRows;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The sources of the system tables' rows for one database. A table can have several sources, and
/// one without any is empty. `docs/internals/sql-catalog.md` shows how to add one.
///
/// @threads safe once all sources have been added
public final class SystemCatalog implements SystemRows {
  /// Typical numbers of rows for each entry; 1 for the other tables.
  private static final Map<String, Integer> ROWS_PER_ENTRY =
      Map.of("pg_attribute", 10, "pg_depend", 10, "pg_constraint", 4, "pg_class", 2, "pg_type", 2);

  private final Map<SystemTable, Sources> tables = new HashMap<>();
  private final FunctionRegistry functions;

  /// Creates the sources for schemas, relations, types and built-in objects.
  public SystemCatalog(FunctionRegistry functions) {
    this.functions = functions;
    RelationRows.addTo(this);
    AttributeRows.addTo(this);
    ConstraintRows.addTo(this);
    IndexRows.addTo(this);
    PartitionRows.addTo(this);
    TypeRows.addTo(this);
    CollationRows.addTo(this);
    TextSearchRows.addTo(this);
    OperatorRows.addTo(this);
    ExtensionRows.addTo(this);
    DependencyRows.addTo(this);
    FunctionRows.addTo(this, functions);
    RoutineRows.addTo(this);
    RuleRows.addTo(this, functions);
    DatabaseRows.addTo(this);
    RoleRows.addTo(this);
    PolicyRows.addTo(this);
    PublicationRows.addTo(this);
    SubscriptionRows.addTo(this);
    PrivilegeRows.addTo(this);
    SessionRows.addTo(this);
    MonitorRows.addTo(this);
    CounterRows.addTo(this);
    StatisticsRows.addTo(this);
    live("pg_prepared_xacts", PreparedRows::add);
    perEntry("pg_depend", new GroupingKeyRows(functions)::add);
  }

  /// Adds rows that never change. They are computed once.
  public void fixed(String table, Consumer<Rows> source) {
    sources(table).fixed.add(source);
  }

  /// Adds a source that is called for each entry that the session sees. A query that compares a
  /// [key][SystemTable.Key] with a value calls it only for the entries which that value leads to.
  public void perEntry(String table, BiConsumer<Rows, Entry> source) {
    sources(table).perEntry.add(source);
  }

  /// Adds a source that is called whenever the table is read.
  public void live(String table, Consumer<Rows> source) {
    sources(table).live.add(source);
  }

  @Override
  public SqlText deparser(StatementContext context, boolean pretty) {
    return new Deparser(context.schema(), functions, context, pretty);
  }

  private Sources sources(String table) {
    return tables.computeIfAbsent(SystemTable.named(table), Sources::new);
  }

  @Override
  public Iterator<SystemRow> rows(
      StatementContext context, SystemTable table, int column, Set<Object> keys, int[] wanted) {
    Sources sources = tables.get(table);
    return sources == null
        ? Collections.emptyIterator()
        : sources.read(context, column, keys, wanted);
  }

  @Override
  public @Nullable List<Boolean> assignableColumns(Schema schema, Entry relation) {
    return Updatability.columns(schema, functions, relation);
  }

  @Override
  public long estimate(Schema schema, SystemTable table) {
    Sources sources = tables.get(table);
    if (sources == null) {
      return 1;
    }
    long entries =
        table.name().equals("pg_namespace")
            ? schema.catalog().namespaces().size()
            : schema.catalog().size();
    return sources.fixedRows().size()
        + 10L * sources.live.size()
        + (sources.perEntry.isEmpty() ? 0 : entries * ROWS_PER_ENTRY.getOrDefault(table.name(), 1));
  }
}
