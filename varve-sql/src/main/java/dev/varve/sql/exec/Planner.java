package dev.varve.sql.exec;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.copy.CopyInput;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.function.Variables;
import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.CurrentRow;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Use;
import dev.varve.sql.plan.Write;
import dev.varve.sql.plan.bind.Binder;
import dev.varve.sql.plan.distribute.DeputyPlans;
import dev.varve.sql.plan.distribute.Distributor;
import dev.varve.sql.plan.distribute.ShardLocks;
import dev.varve.sql.plan.optimize.Optimizer;
import dev.varve.sql.plan.optimize.RunValues;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.statistics.TableStatistics;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.txn.LockMode;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Binds and optimizes one statement. A statement whose best plan depends on its values keeps its
/// planner, and plans again for new kinds of values.
///
/// @threads safe
public final class Planner {

  /// Where the types of a statement's parameters come from.
  public enum Typing {
    /// The classes of their values. [SqlType#NULL] stands for an unknown type.
    VALUES,
    /// An earlier declaration or inference.
    FIXED,
    /// A client's declaration, which a strict session checks.
    DECLARED
  }

  /// What a [Program] is made of, besides what the binder has noted.
  ///
  /// @param claimed the tables that a deputy claims, or that the coordinator locks for data shards
  /// @param keyed the scans whose row keys follow the columns of a cursor's query
  record Plan(
      Command command,
      Optimizer optimizer,
      boolean locksRows,
      Set<Table> distributed,
      Map<Integer, LockMode> claimed,
      List<Rel.Scan> keyed,
      @Nullable CustomPlans variants) {}

  private final Statement statement;
  private final Supplier<Binder> binders;

  /// False if the plan only describes a view.
  private final boolean runs;

  private Planner(Statement statement, Supplier<Binder> binders, boolean runs) {
    this.statement = statement;
    this.binders = binders;
    this.runs = runs;
  }

  /// Plans a statement for parameters of the given types.
  public static Program plan(
      Statement statement,
      StatementContext context,
      FunctionRegistry functions,
      List<SqlType> parameterTypes,
      Typing typing) {
    return new Planner(statement, binders(context, functions, parameterTypes, typing), true)
        .plan(context, null);
  }

  /// Plans the query of a view, which must not be executed. Whether shards can run it depends on
  /// the conditions of the statement that uses the view.
  public static Program ofView(
      Statement query, StatementContext context, FunctionRegistry functions) {
    return new Planner(query, binders(context, functions, List.of(), Typing.VALUES), false)
        .plan(context, null);
  }

  /// Plans the query of a materialized view, as its owner would run it.
  public static Program ofSource(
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
    return new Planner(Parser.parse(sql).statement(), binders, true).plan(context, null);
  }

  /// Plans one run of `COPY FROM`.
  public static Program ofCopy(
      Statement.Copy copy, CopyInput input, StatementContext context, FunctionRegistry functions) {
    Supplier<Binder> binders =
        () -> new Binder(context.schema(), functions, List.of(), reader(context)).copying(input);
    return new Planner(copy, binders, true).create(context, null);
  }

  private static Supplier<Binder> binders(
      StatementContext context, FunctionRegistry functions, List<SqlType> types, Typing typing) {
    Schema schema = context.schema();
    String reader = reader(context);
    Variables variables = context.variables();
    return () -> {
      Binder binder =
          new Binder(schema, functions, types, reader).withFixedParameters(typing != Typing.VALUES);
      return typing == Typing.DECLARED ? binder.declaring() : binder.seeing(variables);
    };
  }

  /// Returns the role that decides which views are barriers, or null for an administrator.
  public static @Nullable String reader(StatementContext context) {
    return context.caller().isAdministrator() ? null : context.caller().user();
  }

  /// @param known null for the generic plan, which fits any values
  Program plan(StatementContext context, @Nullable RunValues known) {
    try {
      return create(context, known);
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

  private Program create(StatementContext context, @Nullable RunValues known) {
    int statistics = TableStatistics.version(context);
    Binder binder = binders.get();
    Questions.Collector asked = new Questions.Collector(Questions.NONE);
    Optimizer optimizer =
        new Optimizer(
            context,
            binder.functions(),
            known != null ? known : asked.answers(context, null, false));
    Command bound = bind(binder, context);
    boolean locksRows = bound.change() instanceof Command.Lock;
    if (statement instanceof Query
        && bound.change() == null
        && runsToItsEnd(bound, binder, context)) {
      bound =
          new Command(bound.source(), new Command.Lock(), bound.outputs(), bound.columns())
              .with(bound.source(), bound.nested());
    }
    Set<Table> distributed = distributedTables(context, binder);
    List<Rel.Scan> keyed =
        statement instanceof Statement.Declare
            ? CurrentRow.sources(bound.source()).stream()
                .filter(scan -> !distributed.contains(scan.table()))
                .toList()
            : List.of();
    bound = keyed.isEmpty() ? bound : withKeys(bound, keyed);
    if (runs && !distributed.isEmpty()) {
      bound = distribute(bound, binder, optimizer, context);
    }
    Map<Integer, LockMode> claimed = claimedTables(bound, binder, context);
    Command command =
        statement instanceof Statement.Declare cursor && !cursor.hold()
            ? optimizer.optimizeCursor(bound)
            : optimizer.optimize(bound);
    Questions questions =
        optimizer.hadChoices() ? asked.questions() : asked.questions().withoutMeasures();
    CustomPlans variants =
        questions.isEmpty() || binder.readsFiles() || !distributed.isEmpty() || readsOneKey(command)
            ? null
            : new CustomPlans(questions, this);
    return new Program(
        statement,
        context,
        statistics,
        binder,
        new Plan(command, optimizer, locksRows, distributed, claimed, keyed, variants));
  }

  private Command bind(Binder binder, StatementContext context) {
    if (runs && context.role() == ShardRole.STANDALONE) {
      binder.inlineFunctions();
    }
    if (runs) {
      binder.applyPolicies(context);
    }
    Statement inner =
        switch (statement) {
          case Statement.Declare declare -> declare.query();
          case Statement.Explain explain -> explain.statement();
          default -> statement;
        };
    return binder.within(context).bind(inner, context::charge);
  }

  private static Command distribute(
      Command bound, Binder binder, Optimizer optimizer, StatementContext context) {
    if (binder.currentRow() != null) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "WHERE CURRENT OF cannot be used with a distributed table");
    }
    Catalog catalog = context.schema().catalog();
    return Distributor.distribute(
        bound,
        context,
        binder,
        optimizer::estimate,
        Frame.hasSideEffects(bound, catalog),
        each -> StatementTriggers.mayFire(each.change(), catalog));
  }

  private static Map<Integer, LockMode> claimedTables(
      Command bound, Binder binder, StatementContext context) {
    if (context.transaction().isOnDeputy()) {
      return DeputyPlans.tables(bound, binder, context.schema());
    }
    return context.role() == ShardRole.COORDINATOR
        ? ShardLocks.of(bound, binder.writes(), context.schema())
        : Map.of();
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
}
