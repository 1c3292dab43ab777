package dev.varve.sql.exec;

import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.copy.CopyInput;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.function.Variables;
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
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Streaming;
import dev.varve.sql.plan.Use;
import dev.varve.sql.plan.Write;
import dev.varve.sql.plan.bind.Binder;
import dev.varve.sql.plan.distribute.DeputyPlans;
import dev.varve.sql.plan.distribute.Distributor;
import dev.varve.sql.plan.distribute.ShardLocks;
import dev.varve.sql.plan.optimize.Optimizer;
import dev.varve.sql.plan.optimize.RunValues;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.remote.Deputy;
import dev.varve.sql.storage.statistics.TableStatistics;
import dev.varve.sql.syntax.Parser;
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
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A planned query, `INSERT`, `UPDATE`, `DELETE` or `EXPLAIN`. It can run any number of times, with
/// several results open at once.
///
/// @threads one at a time
public final class Prepared {
  /// A plan is replaced when a table has grown or shrunk by this factor.
  private static final int DRIFT = 3;

  /// The most table sizes that are compared for each run, on average.
  private static final int SIZES_PER_RUN = 16;

  private static final int BASE_BYTES = 2048;

  /// Runs an insert within the statement that created it.
  public interface RowInserter {
    /// Inserts the row of these parameters.
    void insert(@Nullable Object[] parameters);

    /// Inserts many rows by column. If it returns false, it has changed nothing.
    ///
    /// @param following how many more rows are likely to come
    boolean insertByColumn(List<Object[]> rows, int following);

    /// Returns whether [#insertByColumn] may succeed, and pays for this many rows.
    boolean prefersColumns(int rows);
  }

  private record Size(Table table, long rows) {}

  private final long bytes;
  private final int statistics;
  private final Schema schema;
  private final Tuning tuning;
  private final @Nullable String reader;
  private final Command command;
  private final Statement.@Nullable Explain explain;

  private final List<Use> uses;
  private final List<Write> writes;
  private final boolean isQuery;
  private final boolean readsFiles;
  private final boolean locksRows;
  private final boolean hasLockingClause;
  private final @Nullable ProcedureCall procedure;

  /// A materialized view that the statement reads and that has no data.
  private final @Nullable Entry unpopulated;

  private final List<SqlType> parameterTypes;
  private final List<Table> tables;

  /// The tables that a deputy claims, or that the coordinator locks for the work of data shards.
  private final Map<Integer, LockMode> claimed;

  private final List<Rel.Scan> keyed;
  private final @Nullable CurrentRow currentRow;
  private final List<Size> sizes = new ArrayList<>();
  private final IdentityHashMap<Rel, Double> estimates;
  private final ColumnUses columnUses;
  private final PolicyUses policyUses;
  private final List<Integer> routines;
  private final List<Integer> views;
  private final @Nullable CustomPlans variants;
  private boolean hasLiterals;
  private @Nullable Prepared lastVariant;
  private @Nullable Execution reusable;
  private long checks;
  private volatile @Nullable Boolean streams;

  /// @param known null for the generic plan, which fits any values
  private Prepared(
      Statement statement,
      StatementContext context,
      Supplier<Binder> binders,
      boolean runs,
      @Nullable RunValues known) {
    Binder binder = binders.get();
    RunProfiles profiles = new RunProfiles();
    schema = context.schema();
    tuning = context.tuning();
    reader = reader(context);
    statistics = TableStatistics.version(context);
    explain = statement instanceof Statement.Explain e ? e : null;
    Optimizer optimizer =
        new Optimizer(
            context,
            binder.functions(),
            known != null ? known : profiles.answers(context, null, false));
    Statement inner =
        statement instanceof Statement.Declare declare
            ? declare.query()
            : explain == null ? statement : explain.statement();
    if (runs && context.role() == ShardRole.STANDALONE) {
      binder.inlineFunctions();
    }
    if (runs) {
      binder.applyPolicies(context);
    }
    Command bound = binder.within(context).bind(inner, context::charge);
    readsFiles = binder.readsFiles();
    hasLockingClause = binder.hasLockingClause();
    locksRows = bound.change() instanceof Command.Lock;
    if (statement instanceof Query
        && bound.change() == null
        && runsToItsEnd(bound, binder, context)) {
      bound =
          new Command(bound.source(), new Command.Lock(), bound.outputs(), bound.columns())
              .with(bound.source(), bound.nested());
    }
    procedure = binder.procedure();
    Set<Table> distributed = distributedTables(context, binder);
    keyed =
        statement instanceof Statement.Declare
            ? CurrentRow.sources(bound.source()).stream()
                .filter(scan -> !distributed.contains(scan.table()))
                .toList()
            : List.of();
    bound = keyed.isEmpty() ? bound : withKeys(bound, keyed);
    if (runs && !distributed.isEmpty()) {
      if (binder.currentRow() != null) {
        throw new SqlException(
            SqlState.FEATURE_NOT_SUPPORTED,
            "WHERE CURRENT OF cannot be used with a distributed table");
      }
      bound =
          Distributor.distribute(
              bound,
              context,
              binder,
              optimizer::estimate,
              Execution.hasSideEffects(bound, schema.catalog()),
              each -> StatementTriggers.mayFire(each.change(), schema.catalog()));
    }
    claimed =
        context.transaction().isOnDeputy()
            ? DeputyPlans.tables(bound, binder, schema)
            : context.role() == ShardRole.COORDINATOR
                ? ShardLocks.of(bound, binder.writes(), schema)
                : Map.of();
    command =
        statement instanceof Statement.Declare cursor && !cursor.hold()
            ? optimizer.optimizeCursor(bound)
            : optimizer.optimize(bound);
    currentRow = binder.currentRow();
    bytes = BASE_BYTES + binder.bytes();

    uses = binder.uses();
    writes = binder.writes();
    columnUses = binder.columnUses();
    routines =
        Rels.concat(
            CalledRoutines.of(command, schema, binder.callsRoutines()),
            Rels.concat(binder.inlinedFunctions(), optimizer.inlinedFunctions()));
    policyUses = binder.policyUses();
    views = binder.views();
    unpopulated = binder.unpopulated();
    isQuery = statement instanceof Query;
    parameterTypes = binder.parameterTypes();
    estimates = explain == null ? new IdentityHashMap<>(0) : optimizer.estimatedRows();
    if (explain != null
        || !(command.source() instanceof Rel.Scan scan && scan.access() instanceof Access.Lookup)) {
      optimizer.tableRows().forEach((table, rows) -> sizes.add(new Size(table, rows)));
    }
    tables = Rels.concat(optimizer.tableRows().keySet(), distributed);
    if (!optimizer.hadChoices()) {
      profiles.forgetMeasures();
    }
    variants =
        profiles.isEmpty() || readsFiles || !distributed.isEmpty() || readsOneKey(command)
            ? null
            : new CustomPlans(
                profiles, (run, values) -> plan(statement, run, binders, true, values));
    reusable = explain == null && known == null && variants == null ? instantiate() : null;
  }

  /// A routine runs statements, so it must end while its transaction is open. Other effects must
  /// not depend on how many rows a client reads; a session always computes the first. A query
  /// within a routine stops where the routine does, as in PostgreSQL.
  private static boolean runsToItsEnd(Command query, Binder binder, StatementContext context) {
    return binder.callsRoutines()
        || (binder.hasSideEffects() && !context.isNested() && !hasOneRow(query.source()));
  }

  private static boolean hasOneRow(Rel rel) {
    return rel instanceof Rel.Compute compute
        ? hasOneRow(compute.input())
        : rel instanceof Rel.Rows rows && rows.rows().size() == 1;
  }

  /// Returns whether a plan reads only one row by its key, so that no other plan can be better.
  private static boolean readsOneKey(Command command) {
    Rel rel = command.source();
    while (rel instanceof Rel.Unary step && Scalars.subqueries(Rels.expressions(rel)).isEmpty()) {
      rel = step.input();
    }
    return rel instanceof Rel.Scan scan
        && scan.access() instanceof Access.Lookup
        && command.nested().isEmpty()
        && Scalars.subqueries(Rels.concat(command.expressions(), Rels.expressions(scan))).isEmpty();
  }

  /// Plans a statement for parameters of the given types. [SqlType#NULL] stands for an unknown
  /// type.
  public static Prepared prepare(
      Statement statement,
      StatementContext context,
      FunctionRegistry functions,
      List<SqlType> parameterTypes) {
    return prepare(statement, context, functions, parameterTypes, true, false);
  }

  /// Like [#prepare], for parameters whose types were declared or have been inferred, and so do not
  /// follow from the classes of their values.
  public static Prepared withFixedTypes(
      Statement statement,
      StatementContext context,
      FunctionRegistry functions,
      List<SqlType> parameterTypes) {
    return prepare(statement, context, functions, parameterTypes, true, true);
  }

  /// Like [#prepare], for the types that a client has declared, which a strict session checks.
  public static Prepared declared(
      Statement statement,
      StatementContext context,
      FunctionRegistry functions,
      List<SqlType> parameterTypes) {
    return plan(
        statement,
        context,
        () ->
            new Binder(context.schema(), functions, parameterTypes, reader(context))
                .withFixedParameters(true)
                .declaring(),
        true,
        null);
  }

  /// Plans the query of a view, which must not be executed. Whether shards can run it depends on
  /// the conditions of the statement that uses the view.
  public static Prepared ofView(
      Statement query, StatementContext context, FunctionRegistry functions) {
    return prepare(query, context, functions, List.of(), false, false);
  }

  private static Prepared prepare(
      Statement statement,
      StatementContext context,
      FunctionRegistry functions,
      List<SqlType> parameterTypes,
      boolean runs,
      boolean fixed) {
    Schema schema = context.schema();
    String reader = reader(context);
    Variables variables = context.variables();
    Supplier<Binder> binders =
        () ->
            new Binder(schema, functions, parameterTypes, reader)
                .withFixedParameters(fixed)
                .seeing(variables);
    return plan(statement, context, binders, runs, null);
  }

  private static Prepared plan(
      Statement statement,
      StatementContext context,
      Supplier<Binder> binders,
      boolean runs,
      @Nullable RunValues known) {
    try {
      return new Prepared(statement, context, binders, runs, known);
    } catch (SqlException e) {
      // A deputy's catalog may be behind, and it lacks the leader's files.
      throw context.transaction().isOnDeputy() && e.state() != SqlState.QUERY_CANCELED
          ? ShardRole.needsLeader()
          : e;
    } catch (StackOverflowError _) {
      // The limits on nesting apply one by one; views can combine them, and a thread's stack may be
      // small.
      throw new SqlException(
          SqlState.STATEMENT_TOO_COMPLEX,
          "the statement is too deeply nested for this thread's stack");
    }
  }

  /// Returns the statement's tables that have rows on other shards, or throws if this database
  /// cannot reach them.
  private static Set<Table> distributedTables(StatementContext context, Binder binder) {
    if (context.role() == ShardRole.STANDALONE) {
      return Set.of();
    }
    List<Table> all =
        Stream.concat(
                binder.uses().stream().map(Use::relation),
                binder.writes().stream().map(Write::relation))
            .<Table>mapMulti((id, tables) ->
                Optional.ofNullable(context.schema().findTable(id)).ifPresent(tables))
            .toList();
    if (context.role() == ShardRole.DATA_SHARD && !all.isEmpty()) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "a function in a constraint, index or generated column of a distributed table cannot use"
              + " a table");
    }
    Set<Table> found =
        all.stream().filter(table -> Distribution.of(table) != null).collect(Collectors.toSet());
    if (!found.isEmpty()) {
      context.role().requireAllShards();
    }
    return found;
  }

  private static Command withKeys(Command query, List<Rel.Scan> scans) {
    List<Scalar> outputs = new ArrayList<>(query.outputs());
    scans.forEach(scan -> outputs.add(scan.columns().getLast()));
    return new Command(query.source(), query.change(), outputs, query.columns())
        .with(query.source(), query.nested());
  }

  /// Returns the tables whose row keys follow the columns in each row of a cursor's query.
  public List<Table> keyedTables() {
    return keyed.stream().map(Rel.Scan::table).toList();
  }

  /// Returns the statement's `WHERE CURRENT OF`, or null.
  public @Nullable CurrentRow currentRow() {
    return currentRow;
  }

  /// Waits while another transaction keeps readers out of one of the statement's tables.
  public void awaitTables(StatementContext context) {
    context.beginReading(tables);
  }

  /// Plans the query of a materialized view, as its owner would run it.
  public static Prepared ofSource(
      Entry materialized, StatementContext context, FunctionRegistry functions) {
    String sql = Objects.requireNonNull(materialized.source()).sql();
    functions.requirePlugins(sql);
    Schema schema = context.schema();
    Supplier<Binder> binders =
        () -> {
          Binder binder = new Binder(schema, functions, List.of(), materialized.grants().owner());
          binder.enter(materialized);
          return binder;
        };
    return plan(Parser.parse(sql).statement(), context, binders, true, null);
  }

  /// Plans one run of `COPY FROM`.
  public static Prepared ofCopy(
      Statement.Copy copy, CopyInput input, StatementContext context, FunctionRegistry functions) {
    Supplier<Binder> binders =
        () -> new Binder(context.schema(), functions, List.of(), reader(context)).copying(input);
    return new Prepared(copy, context, binders, true, null);
  }

  /// The reader decides which views are barriers.
  private static @Nullable String reader(StatementContext context) {
    return context.caller().isAdministrator() ? null : context.caller().user();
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

  /// Returns whether the plan accepts streamed values. Any of a statement's threads may call this.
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

  /// Returns the privileges that the statement's changes need.
  public List<Write> changes() {
    return writes;
  }

  /// Returns the parameter types, with unknown ones inferred where the context allows.
  public List<SqlType> parameterTypes() {
    return parameterTypes;
  }

  /// Returns whether the schema, the reader and its policies are unchanged and the tables have
  /// about the sizes that the plan assumes.
  public boolean isCurrent(StatementContext context) {
    if (readsFiles
        || context.schema() != schema
        || statistics != TableStatistics.version(context)
        || !Objects.equals(reader, reader(context))
        || !policyUses.isCurrent(context)) {
      return false;
    }
    // A plan of many partitions may read only one, so it must not pay for all in each run.
    if (checks++ % (1 + sizes.size() / SIZES_PER_RUN) != 0) {
      return true;
    }
    for (int i = 0; i < sizes.size(); i++) {
      long then = sizes.get(i).rows;
      long now = context.rowCount(sizes.get(i).table);
      if (hasDrifted(then, now)) {
        checks = 0;
        return false;
      }
    }
    return true;
  }

  static boolean hasDrifted(long then, long now) {
    return Math.max(then, now) > DRIFT * (Math.min(then, now) + 16);
  }

  /// Runs the statement. Changes are complete on return; a query's rows are computed as they are
  /// read. The parameters must not change until the result is closed.
  public Result execute(StatementContext context, @Nullable Object[] parameters) {
    if (context.transaction().isOnDeputy()) {
      Deputy.admit(context, claimed);
    } else if (!claimed.isEmpty() && writes()) {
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
    Prepared plan = variants == null ? this : variant(variants, context, parameters);
    if (explain != null) {
      return new Explanation(explain, plan.command, plan.estimates).run(context, parameters);
    }
    lastVariant = variants == null ? null : plan;
    Result result = plan.idle().run(context, parameters);
    if (!uses.isEmpty()
        && command.change() instanceof Command.Insert insert
        && result.updateCount() != 0) {
      filled(context, insert.target().table());
    }
    return result;
  }

  /// Notes that the rows of this statement have been inserted into a table.
  public void filled(StatementContext context, Table target) {
    for (Use use : uses) {
      Table source = use.relation() == target.id() ? null : schema.findTable(use.relation());
      if (source != null) {
        context.transaction().store().filled(context, target, source);
      }
    }
  }

  private Prepared variant(
      CustomPlans custom, StatementContext context, @Nullable Object[] parameters) {
    String mode =
        hasLiterals || parameters.length == 0
            ? "auto"
            : context.settings().get(SettingTable.PLAN_CACHE_MODE);
    Prepared plan =
        switch (mode) {
          case "force_generic_plan" -> this;
          case "force_custom_plan" -> custom.plan(context, parameters, true);
          default ->
              explain == null
                  ? custom.choose(this, context, parameters)
                  : custom.plan(context, parameters, false);
        };
    return plan != this && context.streamsValues() && !plan.streamsValues() ? this : plan;
  }

  /// Declares that the parameters stand for literals, to which `plan_cache_mode` does not apply.
  public void standsForLiterals() {
    hasLiterals = true;
  }

  /// Returns the plan that the last run has used.
  public Prepared lastRun() {
    return lastVariant != null ? lastVariant : this;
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

  /// Takes the snapshots on shards that a later [#execute] in this context will read.
  public void declareShards(StatementContext context, @Nullable Object[] parameters) {
    if (variants == null) {
      idle().declareShards(context, parameters);
    }
  }

  private Execution idle() {
    if (reusable == null || !reusable.isIdle()) {
      reusable = instantiate();
    }
    return reusable;
  }

  /// Locks the table and returns an inserter, if this inserts one row made from its parameters, and
  /// several runs in one statement have the effect of a statement for each. Otherwise null.
  public @Nullable RowInserter inserter(StatementContext context) {
    return explain == null ? ParameterInsert.of(command, context) : null;
  }

  private Execution instantiate() {
    return new Execution(command, schema.catalog(), tuning, null, () -> reusable = null);
  }
}
