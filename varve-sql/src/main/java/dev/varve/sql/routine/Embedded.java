package dev.varve.sql.routine;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.ShortenedNames;
import dev.varve.sql.ddl.DdlExecutor;
import dev.varve.sql.ddl.Privileges;
import dev.varve.sql.exec.Prepared;
import dev.varve.sql.exec.Result;
import dev.varve.sql.exec.SimpleExpression;
import dev.varve.sql.function.Variables;
import dev.varve.sql.plan.CurrentRow;
import dev.varve.sql.plan.ProcedureCall;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.CatalogCommand;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One SQL statement or expression of a routine, with its cached plan.
final class Embedded {
  /// The variables of one run.
  interface Scope {
    /// Returns the names for a new plan.
    ///
    /// @param assumed receives the type of each variable that the plan reads and whose type can
    ///   change
    Variables names(Map<Integer, SqlType> assumed);

    /// Returns the type that a variable has now.
    SqlType typeOf(int slot);

    @Nullable Object[] values();

    /// Returns the cursor that a name in `WHERE CURRENT OF` means.
    default String cursor(String name) {
      return name;
    }
  }

  /// A plan, with the types of the variables for which it was made.
  private static final class Plan {
    final Schema schema;
    final Map<Integer, SqlType> assumed = new HashMap<>(2);
    @Nullable SimpleExpression simple;
    @Nullable Prepared prepared;
    @Nullable RowType type;

    Plan(Schema schema) {
      this.schema = schema;
    }

    boolean fits(Schema current, Scope scope) {
      if (current != schema) {
        return false;
      }
      for (Map.Entry<Integer, SqlType> each : assumed.entrySet()) {
        if (!Conversions.isIdentical(each.getValue(), scope.typeOf(each.getKey()))) {
          return false;
        }
      }
      return true;
    }
  }

  /// Variables that a statement without parameters reads as constants.
  private record Inlined(Variables names, Scope scope) implements Variables {
    @Override
    public @Nullable Found find(List<String> name) {
      return names.find(name);
    }

    @Override
    public Conflict conflict() {
      return names.conflict();
    }

    @Override
    public @Nullable Object[] constants() {
      return scope.values();
    }

    @Override
    public @Nullable Transition table(String name) {
      return names.table(name);
    }
  }

  final String text;
  private @Nullable Statement tree;
  private @Nullable Plan direct;
  private @Nullable Plan planned;

  /// The type of the value that [#value] returned last.
  SqlType valueType = SqlType.NULL;

  Embedded(String text, @Nullable Statement tree) {
    this.text = text;
    this.tree = tree;
  }

  Statement tree() {
    tree = tree != null ? tree : Parser.parseInRoutine(text, _ -> {});
    return tree;
  }

  long bytes() {
    return (direct == null || direct.simple == null ? 0 : direct.simple.bytes())
        + (planned == null || planned.prepared == null ? 0 : planned.prepared.program().bytes());
  }

  /// Returns the statement as an expression that needs no query, or null.
  @Nullable SimpleExpression simple(Activation on, Scope scope) {
    Schema schema = on.schemaOfExpression();
    if (direct == null || !direct.fits(schema, scope)) {
      Plan plan = new Plan(schema);
      plan.simple =
          on.context.tuning().allows(Shortcut.SIMPLE_EXPRESSION)
              ? SimpleExpression.of(
                  tree(), schema, on.runner.functions, scope.names(plan.assumed), on.fresh)
              : null;
      direct = plan;
      on.runner.planned();
    }
    return direct.simple;
  }

  /// Evaluates an expression. It may have a `FROM` clause that yields at most one row.
  @Nullable Object value(Activation on, Scope scope) {
    SimpleExpression simple = simple(on, scope);
    if (simple != null) {
      Object value = simple.evaluate(on.context, scope.values());
      valueType = simple.type();
      return value;
    }
    try (Rows rows = open(on, scope)) {
      RowType type = rows.requireType();
      Object[] row = rows.next();
      if (row != null && rows.next() != null) {
        throw new SqlException(SqlState.CARDINALITY_VIOLATION, "query returned more than one row");
      }
      if (type.fields().size() != 1) {
        throw new SqlException(
            SqlState.SYNTAX_ERROR, "query returned " + type.fields().size() + " columns");
      }
      valueType = type.fields().getFirst().type();
      return row == null ? null : row[0];
    }
  }

  /// Runs the statement. Its changes are complete on return.
  Rows open(Activation on, Scope scope) {
    Statement statement = tree();
    if (!on.fresh
        && (statement.changesRows()
            || !(statement instanceof Query || statement instanceof Statement.Show))) {
      throw notVolatile();
    }
    return switch (statement) {
      case Statement.Call _ -> call(on, scope, _ -> {});
      case Statement.Do block -> {
        on.runner.anonymous(on, block);
        yield Rows.of(null, List.of(), 0);
      }
      case Ddl ddl -> Rows.of(null, List.of(), define(on, ddl, scope));
      case Statement.Begin _,
          Statement.Commit _,
          Statement.Rollback _,
          Statement.PrepareTransaction _,
          Statement.FinishPrepared _,
          Statement.Savepoint _,
          Statement.Release _,
          Statement.Copy _ ->
          throw new SqlException(
                  SqlState.FEATURE_NOT_SUPPORTED, "a routine cannot run this statement")
              .withHint("Instead of savepoints, use a block with an EXCEPTION clause.");
      case Statement.Control _ -> Rows.of(on.runner.host().control(on.context, text));
      default -> on.run(context -> start(on, context, scope));
    };
  }

  private static SqlException notVolatile() {
    return new SqlException(
        SqlState.FEATURE_NOT_SUPPORTED, "this statement is not allowed in a non-volatile function");
  }

  private long define(Activation on, Ddl ddl, Scope scope) {
    long count = -1;
    try {
      count =
          ShortenedNames.resolve(
              on.schema(),
              text,
              ddl,
              each -> on.run(context -> define(on, context, (Ddl) each, scope)));
      return count;
    } finally {
      on.context.identity().login().routineDefined(ddl, text, count >= 0);
    }
  }

  private static long define(Activation on, StatementContext context, Ddl ddl, Scope scope) {
    if (ddl instanceof Ddl.OfCatalog(CatalogCommand.CreateFromQuery create)
        && create.kind() == Ddl.ObjectKind.TABLE) {
      context.variables(new Inlined(scope.names(new HashMap<>()), scope));
    }
    return DdlExecutor.run(context, on.runner.functions, ddl);
  }

  private Plan plan(Activation on, StatementContext context, Statement statement, Scope scope) {
    Plan plan = planned;
    if (plan == null
        || !plan.fits(context.schema(), scope)
        || !requireNonNull(plan.prepared).isCurrent(context)) {
      plan = new Plan(context.schema());
      context.variables(scope.names(plan.assumed));
      plan.prepared =
          ShortenedNames.resolve(
              context.schema(),
              text,
              statement,
              each ->
                  Prepared.prepare(
                      each,
                      context,
                      on.runner.functions,
                      Collections.nCopies(scope.values().length, SqlType.NULL)));
      plan.type =
          plan.prepared.program().returnsRows() || statement instanceof Statement.Declare
              ? Rows.typeOf(plan.prepared.program().columns())
              : null;
      planned = plan;
      on.runner.planned();
    }
    Privileges.check(context, requireNonNull(plan.prepared));
    if (!on.fresh && plan.prepared.program().locksRows()) {
      throw notVolatile();
    }
    return plan;
  }

  private Rows start(Activation on, StatementContext context, Scope scope) {
    Plan plan = plan(on, context, tree(), scope);
    Prepared prepared = requireNonNull(plan.prepared);
    CurrentRow current = prepared.program().currentRow();
    @Nullable Object[] values =
        current == null
            ? scope.values().clone()
            : on.runner
                .host()
                .locate(
                    new CurrentRow(scope.cursor(current.cursor()), current.table()),
                    context,
                    scope.values());
    Result result = prepared.execute(context, values);
    if (plan.type == null) {
      try (result) {
        return Rows.of(null, List.of(), result.updateCount());
      }
    }
    try {
      context.keepOpen();
    } catch (RuntimeException | Error e) {
      result.close();
      throw e;
    }
    return new Rows(
        plan.type,
        result.updateCount(),
        result::next,
        () -> {
          try (context) {
            result.close();
          }
        });
  }

  /// Runs `CALL`, and first passes its plan on for a check.
  Rows call(Activation on, Scope scope, Consumer<ProcedureCall> check) {
    if (!on.fresh) {
      throw notVolatile();
    }
    RoutineRunner.Invocation invocation =
        on.run(context ->
            RoutineRunner.Invocation.of(
                requireNonNull(plan(on, context, tree(), scope).prepared),
                context,
                scope.values()));
    check.accept(invocation.procedure());
    return Rows.of(on.runner.procedure(on, invocation));
  }

  /// Opens a cursor for the query.
  void declare(Activation on, Scope scope, String name, @Nullable Boolean scroll) {
    if (!(tree() instanceof Query query) || query.changesRows()) {
      throw new SqlException(
          SqlState.INVALID_CURSOR_DEFINITION, "a cursor needs a query that changes no rows");
    }
    Statement.Declare declare =
        new Statement.Declare(new Name(name, -1), false, scroll, false, query);
    on.run(context -> {
      on.runner
          .host()
          .declare(
              declare,
              text,
              requireNonNull(plan(on, context, declare, scope).prepared),
              context,
              scope.values());
      return true;
    });
  }

  /// Variables that never change their types.
  static final class Fixed implements Scope {
    private final Variables names;
    private final @Nullable Object[] values;

    Fixed(Variables names, @Nullable Object[] values) {
      this.names = names;
      this.values = values;
    }

    @Override
    public Variables names(Map<Integer, SqlType> assumed) {
      return names;
    }

    @Override
    public SqlType typeOf(int slot) {
      throw new IllegalStateException("nothing was assumed");
    }

    @Override
    public @Nullable Object[] values() {
      return values;
    }
  }
}
