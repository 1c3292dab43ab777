package dev.varve.sql.exec;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Searcher;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.CalledRoutines;
import dev.varve.sql.plan.ColumnUses;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.CurrentRow;
import dev.varve.sql.plan.PlanText;
import dev.varve.sql.plan.PolicyUses;
import dev.varve.sql.plan.ProcedureCall;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.plan.Streaming;
import dev.varve.sql.plan.Use;
import dev.varve.sql.plan.Write;
import dev.varve.sql.plan.bind.Binder;
import dev.varve.sql.plan.optimize.Optimizer;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.remote.Deputy;
import dev.varve.sql.storage.statistics.TableStatistics;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.txn.LockMode;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A planned query, `INSERT`, `UPDATE`, `DELETE` or `EXPLAIN`, for one schema and one role. It has
/// no state of a run, so sessions can [share][#isShareable] it. Each runs it as a [Prepared].
///
/// @threads safe
public final class Program {

  /// A plan is replaced when a table has grown or shrunk by this factor.
  private static final int DRIFT = 3;

  private static final int BASE_BYTES = 2048;

  private record Size(Table table, long rows) {}

  final Command command;
  final Catalog catalog;
  final Tuning tuning;
  final Statement.@Nullable Explain explain;
  final IdentityHashMap<Rel, Double> estimates;

  /// Null unless the best plan depends on the values of the parameters.
  final @Nullable CustomPlans variants;

  private final long bytes;
  private final int statistics;
  private final @Nullable String reader;
  private final List<Use> uses;
  private final List<Write> writes;
  private final boolean isQuery;
  private final boolean readsFiles;
  private final boolean locksRows;
  private final boolean hasLockingClause;
  private final boolean hasFixedRights;
  private final boolean isShareable;
  private final @Nullable ProcedureCall procedure;

  /// A materialized view that the statement reads and that has no data.
  private final @Nullable Entry unpopulated;

  private final List<SqlType> parameterTypes;
  private final List<Table> tables;
  private final Map<Integer, LockMode> claimed;
  private final List<Rel.Scan> keyed;
  private final @Nullable CurrentRow currentRow;
  private final List<Size> sizes = new ArrayList<>();
  private final ColumnUses columnUses;
  private final BiPredicate<Integer, String> assignedColumns;
  private final PolicyUses policyUses;
  private final List<Integer> routines;
  private final List<Integer> views;
  private volatile @Nullable Boolean streams;

  /// @param statistics the version of the statistics before planning began
  Program(
      Statement statement,
      StatementContext context,
      int statistics,
      Binder binder,
      Planner.Plan plan) {
    Optimizer optimizer = plan.optimizer();
    this.statistics = statistics;
    command = plan.command();
    variants = plan.variants();
    locksRows = plan.locksRows();
    claimed = plan.claimed();
    keyed = plan.keyed();
    catalog = context.schema().catalog();
    tuning = context.tuning();
    reader = Planner.reader(context);
    explain = statement instanceof Statement.Explain e ? e : null;
    isQuery = statement instanceof Query;
    readsFiles = binder.readsFiles();
    hasLockingClause = binder.hasLockingClause();
    procedure = binder.procedure();
    currentRow = binder.currentRow();
    bytes = BASE_BYTES + binder.bytes();
    uses = binder.uses();
    writes = binder.writes();
    columnUses = binder.columnUses();
    assignedColumns = columnUses::assigns;
    policyUses = binder.policyUses();
    views = binder.views();
    unpopulated = binder.unpopulated();
    parameterTypes = binder.parameterTypes();
    routines =
        Rels.concat(
            CalledRoutines.of(command, context.schema(), binder.callsRoutines()),
            Rels.concat(binder.inlinedFunctions(), optimizer.inlinedFunctions()));
    estimates = explain == null ? new IdentityHashMap<>(0) : optimizer.estimatedRows();
    if (explain != null
        || !(command.source() instanceof Rel.Scan scan && scan.access() instanceof Access.Lookup)) {
      optimizer.tableRows().forEach((table, rows) -> sizes.add(new Size(table, rows)));
    }
    tables = Rels.concat(optimizer.tableRows().keySet(), plan.distributed());
    Searcher searcher = context.schema().path().searcher();
    hasFixedRights =
        views.isEmpty()
            && routines.isEmpty()
            && (reader == null || (searcher != null && searcher.user().equals(reader)));
    isShareable =
        (isQuery || statement instanceof Statement.Dml)
            && !readsFiles
            && !binder.bindsLate()
            && !binder.callsRoutines()
            && routines.isEmpty()
            && currentRow == null
            && plan.distributed().isEmpty();
  }

  /// Returns whether other sessions may run the program, if they have the same catalog, search
  /// path, role and settings.
  public boolean isShareable() {
    return isShareable;
  }

  /// Returns whether the privileges and policies that it needs follow from its schema alone. A
  /// user's schema changes with every grant, but the owner of a view or a routine may be an account
  /// whose rights are kept outside the catalog.
  public boolean hasFixedRights() {
    return hasFixedRights;
  }

  /// Returns the tables whose row keys follow the columns in each row of a cursor's query.
  public List<Table> keyedTables() {
    return keyed.stream().map(Rel.Scan::table).toList();
  }

  /// Returns the statement's `WHERE CURRENT OF`, or null.
  public @Nullable CurrentRow currentRow() {
    return currentRow;
  }

  /// Takes the locks that precede a run, and checks that its relations can be read.
  void begin(StatementContext context) {
    if (context.transaction().isOnDeputy()) {
      Deputy.admit(context, claimed);
    } else if (!claimed.isEmpty() && writes()) {
      Schema schema = context.schema();
      claimed.forEach((id, mode) -> context.transaction().rows(schema.table(id), schema, mode));
    }
    awaitTables(context);
    if (unpopulated != null && (explain == null || explain.analyze())) {
      throw new SqlException(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "materialized view "
              + Names.quote(unpopulated.name())
              + " has not been populated; run REFRESH MATERIALIZED VIEW");
    }
  }

  /// Waits while another transaction keeps readers out of one of the statement's tables.
  public void awaitTables(StatementContext context) {
    context.beginReading(tables);
  }

  /// Returns the procedure of a `CALL`, or null.
  public @Nullable ProcedureCall procedure() {
    return procedure;
  }

  /// Returns whether the statement is a query with a locking clause.
  public boolean locksRows() {
    return locksRows;
  }

  /// Returns whether the query runs to its end at once for the effects of a function such as
  /// `pg_notify`, and has no locking clause.
  public boolean runsForEffects() {
    return locksRows && !hasLockingClause;
  }

  /// Returns whether the plan accepts streamed values.
  public boolean streamsValues() {
    Boolean known = streams;
    if (known == null) {
      streams = known = Streaming.suits(command);
    }
    return known;
  }

  /// Returns the estimated size of the plan.
  public long bytes() {
    return variants == null ? bytes : bytes + variants.bytes(bytes);
  }

  /// Returns the columns of the result.
  public List<ResultColumn> columns() {
    return explain == null ? command.columns() : Explanation.columns(explain);
  }

  /// Returns whether the statement has a result set.
  public boolean returnsRows() {
    return isQuery || !columns().isEmpty();
  }

  /// Returns whether the statement changes or locks rows.
  public boolean writes() {
    return (command.change() != null || !command.nested().isEmpty())
        && (explain == null || explain.analyze());
  }

  /// Returns the ids of the views and roll-ups that were expanded, even if nothing reads them.
  public List<Integer> views() {
    return views;
  }

  /// Returns the tables and views that the statement reads.
  public List<Use> uses() {
    return uses;
  }

  /// Returns the ids of the users' functions that the plan calls.
  public List<Integer> routines() {
    return routines;
  }

  /// Returns the policies that the plan applies.
  public PolicyUses policyUses() {
    return policyUses;
  }

  /// Returns the columns that need privileges.
  public ColumnUses columnUses() {
    return columnUses;
  }

  /// Returns a test, by table id and name, for the columns that the statement assigns.
  public BiPredicate<Integer, String> assignedColumns() {
    return assignedColumns;
  }

  /// Returns the privileges that the statement's changes need.
  public List<Write> changes() {
    return writes;
  }

  /// Returns the parameter types, with unknown ones inferred where the context allows.
  public List<SqlType> parameterTypes() {
    return parameterTypes;
  }

  /// Returns whether the reader, its policies and the statistics are unchanged. The schema must be
  /// equal to the one that it was planned for.
  boolean isCurrent(StatementContext context) {
    return !readsFiles
        && statistics == TableStatistics.version(context)
        && Objects.equals(reader, Planner.reader(context))
        && policyUses.areEnabled(context)
        && (hasFixedRights || policyUses.isCurrent(context));
  }

  /// Returns the number of tables that [#fitsSizes] compares.
  int sizeCount() {
    return sizes.size();
  }

  /// Returns whether the tables have about the sizes that the plan assumes.
  boolean fitsSizes(StatementContext context) {
    for (int i = 0; i < sizes.size(); i++) {
      if (hasDrifted(sizes.get(i).rows, context.rowCount(sizes.get(i).table))) {
        return false;
      }
    }
    return true;
  }

  static boolean hasDrifted(long then, long now) {
    return Math.max(then, now) > DRIFT * (Math.min(then, now) + 16);
  }

  /// Notes that the rows of this statement have been inserted into a table.
  public void filled(StatementContext context, Table target) {
    for (Use use : uses) {
      Table source =
          use.relation() == target.id() ? null : context.schema().findTable(use.relation());
      if (source != null) {
        context.transaction().store().filled(context, target, source);
      }
    }
  }

  /// Returns the operators on one line. Each has a `>` for every level of its depth.
  public String outline() {
    return PlanText.lines(command).stream()
        .map(line -> (">".repeat(line.depth()) + " " + line.title()).strip())
        .collect(Collectors.joining(" "));
  }

  /// Returns the operators as text, without estimates.
  List<String> shape() {
    return PlanText.lines(command).stream().map(line -> line.depth() + line.title()).toList();
  }
}
