package dev.varve.sql.plan.bind;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.copy.CopyInput;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.function.Variables;
import dev.varve.sql.plan.ColumnUses;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.CurrentRow;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.PolicyUses;
import dev.varve.sql.plan.ProcedureCall;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Use;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.Write;
import dev.varve.sql.plan.compose.Relation;
import dev.varve.sql.plan.typing.Coercion;
import dev.varve.sql.plan.typing.SessionLiterals;
import dev.varve.sql.plan.typing.Strictness;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Binds one statement, and enforces the limits that apply once views are expanded.
public final class Binder {
  /// The deepest nesting of subqueries and views.
  public static final int MAX_QUERY_DEPTH = 64;

  /// The most entries in all `FROM` clauses.
  public static final int MAX_TABLES = 1000;

  /// The most columns of a query.
  public static final int MAX_COLUMNS = 4096;

  /// The most operators and operands.
  public static final int MAX_EXPRESSIONS = 1_000_000;

  /// Estimates of what an expression, and a column of a `FROM` entry, add to a compiled plan.
  private static final int EXPRESSION_BYTES = 128;

  static final int COLUMN_BYTES = 256;

  final FunctionRegistry functions;
  final Coercion types;
  final Strictness strict;
  @Nullable BiConsumer<Expr, Scalar> observer;
  final RowPolicies policies;
  final Scores scores = new Scores(this);
  final RowLocking locking;
  final Resolver resolver = new Resolver(this);
  final SetInlining inlining = new SetInlining(this);

  /// One element for each time that a relation is read.
  final List<Use> uses = new ArrayList<>();

  final Set<Write> writes = new LinkedHashSet<>();
  final ColumnUses columnUses = new ColumnUses();

  /// Whether the statement calls a function that must run before the transaction ends.
  boolean needsTransaction;

  boolean hasSideEffects;

  /// The changes in `WITH`, each after those that it reads.
  final List<Command.Nested> nested = new ArrayList<>();

  /// The number of times that a `WITH` query was bound again.
  int repeatedQueries;

  /// The id and plan of each view that was expanded, inner views first.
  final List<Map.Entry<Integer, Rel>> expanded = new ArrayList<>();

  /// The columns of those views that have a default, by their value in the plan. An outer view
  /// replaces an inner one.
  final Map<Var, Column> viewDefaults = new HashMap<>(0);

  /// The tables whose columns have changed since a stored query was bound, as they are now, by the
  /// first column that the query sees.
  final Map<Var, Relation> reshaped = new HashMap<>(0);

  /// The ids of those whose whole rows the statement's own text reads.
  public final Set<Integer> reshapedRows = new HashSet<>(0);

  /// The roll-ups among them.
  final List<RollUpPlan.Expansion> rollUps = new ArrayList<>();

  /// The user who runs the statement, or null for an administrator.
  final @Nullable String reader;

  /// The plans of the subqueries in the `FROM` of views.
  final List<Rel> viewSubqueries = new ArrayList<>();

  /// The id of the innermost view that is being expanded, or 0.
  int view;

  /// Set while a tree is bound in order to be written as text.
  @Nullable Meanings meanings;

  /// The variables of the routine that the statement belongs to.
  @Nullable Variables variables;

  @Nullable ProcedureCall procedure;
  boolean callsRoutines;

  /// The statement on whose behalf files are read, if any.
  @Nullable StatementContext statement;

  boolean readsFiles;
  boolean bindsLate;

  private final Schema schema;
  private final List<SqlType> parameterTypes;
  private final QueryBinder queries = new QueryBinder(this);
  private @Nullable CurrentRow currentRow;
  private @Nullable CopyInput copyInput;
  private int expressions;
  private int tables;
  private LongConsumer memory = _ -> {};
  private boolean counting = true;
  private boolean allowsQueries = true;
  private long bytes;

  /// Creates a binder for an administrator's statement.
  public Binder(Schema schema, FunctionRegistry functions, List<SqlType> parameterTypes) {
    this(schema, functions, parameterTypes, null);
  }

  /// Creates a binder for a user's statement. A null user is an administrator.
  public Binder(
      Schema schema,
      FunctionRegistry functions,
      List<SqlType> parameterTypes,
      @Nullable String reader) {
    this.reader = reader;
    this.schema = schema;
    this.functions = functions;
    this.parameterTypes = parameterTypes;
    types =
        new Coercion(
            parameterTypes,
            functions,
            resolver::objectId,
            schema,
            () -> view != 0 || resolver.isInsideStoredText());
    strict = types.strict;
    policies = new RowPolicies(this, reader);
    locking = new RowLocking(policies, this);
  }

  /// Creates a binder that accepts no queries.
  public static Binder forExpressions(Schema schema, FunctionRegistry functions) {
    Binder binder = new Binder(schema, functions, List.of());
    binder.allowsQueries = false;
    return binder;
  }

  /// Makes the binder read the literals that depend on a session at once, and returns it.
  public Binder reading(SessionLiterals literals) {
    types.literals = literals;
    return this;
  }

  /// Notes that the client has declared the types of the parameters, and returns the binder.
  public Binder declaring() {
    strict.declaredParameters = true;
    return this;
  }

  /// Notes whether the parameters' types are certain, and returns the binder.
  public Binder withFixedParameters(boolean fixed) {
    types.fixedParameters = fixed;
    return this;
  }

  /// Makes a routine's variables visible, and returns the binder.
  public Binder seeing(@Nullable Variables visible) {
    variables = visible;
    strict.declaredParameters |= visible != null;
    if (visible != null && visible.bindings() != null) {
      resolver.pin(visible.bindings());
    }
    return this;
  }

  /// Lets the binder read files if a statement's caller may, and returns the binder.
  public Binder within(StatementContext context) {
    statement = context;
    return this;
  }

  /// Sets the input of a `COPY FROM`, and returns the binder.
  public Binder copying(CopyInput input) {
    copyInput = input;
    return this;
  }

  /// Lets the binder replace set-returning SQL functions by their queries. The plan then holds only
  /// for the caller and the schema of the statement.
  public void inlineFunctions() {
    inlining.enabled = true;
  }

  /// Returns the ids of the functions that were replaced by their queries.
  public List<Integer> inlinedFunctions() {
    return inlining.inlined;
  }

  /// Makes the binder apply row-level security, for a plan that is going to run.
  public void applyPolicies(StatementContext context) {
    policies.context = context;
  }

  /// Returns the policies that were applied.
  public PolicyUses policyUses() {
    return policies.uses;
  }

  /// Returns whether the plan depends on files, and so must not be reused.
  public boolean readsFiles() {
    return readsFiles;
  }

  /// Returns whether the plan has a long list, whose elements this binder binds as they are read.
  public boolean bindsLate() {
    return bindsLate;
  }

  /// Returns the procedure of a `CALL`, or null.
  public @Nullable ProcedureCall procedure() {
    return procedure;
  }

  /// Returns whether the statement has a locking clause.
  public boolean hasLockingClause() {
    return locking.isUsed();
  }

  /// Returns whether the statement calls a user's routine.
  public boolean callsRoutines() {
    return callsRoutines;
  }

  /// Returns whether the statement calls a function that changes state, other than a routine.
  public boolean hasSideEffects() {
    return hasSideEffects;
  }

  /// Binds the default of a routine's parameter.
  Scalar initial(StoredQuery text) {
    Binder own = forExpressions(schema, functions);
    own.resolver.pin(text);
    Expr expr = Parser.parseExpression(text.sql());
    Scalar value = own.bind(expr, List.of());
    // Only a bare literal leaves its type to the call.
    return expr instanceof Expr.Literal || !Coercion.isUntyped(value)
        ? value
        : new Scalar.Apply(Op.CAST, List.of(value), value.type());
  }

  /// Binds the default of a view's column, or returns null if it has none.
  @Nullable Scalar viewDefault(Column column) {
    if (column.defaultSql() == null) {
      return null;
    }
    Binder own = forExpressions(schema.forStoredText(), functions);
    Scalar value = own.bind(Parser.parseExpression(column.defaultSql()), List.of());
    callsRoutines |= own.callsRoutines;
    return own.types.cast(value, column.type().unconstrained());
  }

  Command bindChange(Statement.Dml dml, Scope enclosing) {
    Entry target = resolver.relation(dml.target().name());
    Command instead =
        target.kind() == EntryKind.VIEW ? InsteadBinder.bind(this, dml, target, enclosing) : null;
    instead = instead != null ? instead : SettingsUpdate.bind(this, dml, enclosing);
    return instead != null ? instead : new DmlBinder(this, dml, enclosing).bind();
  }

  /// Binds a query or a change, and returns it with the meaning of its names.
  public StoredQuery resolveStatement(String sql) {
    resolver.startRecording();
    var _ = bind(Parser.parse(sql).statement());
    return new StoredQuery(sql, resolver.bindings(), true);
  }

  /// Binds a query or a statement that changes rows.
  public Command bind(Statement statement) {
    Command command =
        switch (statement) {
          case Statement.Dml dml -> bindChange(dml, Scope.empty());
          case Statement.Call call -> new RoutineBinder(this, Scope.empty()).procedure(call.call());
          case Statement.Copy copy ->
              new CopyBinder(this, copy, Objects.requireNonNull(copyInput)).bind();
          default -> bindQuery((Query) statement);
        };
    columnUses.settle(view);
    scores.check();
    for (Use use : locking.locked) {
      Write need = new Write(use.relation(), Privilege.UPDATE, use.through());
      writes.add(need);
      columnUses.addAny(need);
    }
    return nested.isEmpty() ? command : command.with(command.source(), List.copyOf(nested));
  }

  private Command bindQuery(Query query) {
    Relation rows = queries.bindOutermost(query, Scope.empty());
    SelectList list = new SelectList(List.copyOf(rows.columns()), rows.names());
    return new Command(
        rows.plan(),
        locking.isUsed() || needsTransaction ? new Command.Lock() : null,
        list.values(),
        list.describe());
  }

  /// Like [#bind(Statement)], and reports the estimated size of the plan as it grows.
  public Command bind(Statement statement, LongConsumer growth) {
    memory = growth;
    try {
      return bind(statement);
    } finally {
      memory = _ -> {};
    }
  }

  /// Returns the functions that names are resolved in.
  public FunctionRegistry functions() {
    return functions;
  }

  /// Returns the implicit conversions.
  public Coercion types() {
    return types;
  }

  /// Returns the estimated size of the plan.
  public long bytes() {
    return bytes;
  }

  /// Binds an expression over the given columns, which are found by their names.
  public Scalar bind(Expr expr, List<Var> columns) {
    return new ExprBinder(
            this,
            new Scope(
                null,
                columns.stream().map(c -> new Scope.Field("", c.toString(), c, false)).toList()))
        .bind(expr);
  }

  List<Scalar> currentOf(String cursor, Rel.Scan target) {
    if (currentRow != null) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, "a statement can have only one WHERE CURRENT OF");
    }
    if (target.table().spansTables()) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "WHERE CURRENT OF cannot be used with a partitioned table, or with a parent without"
              + " ONLY");
    }
    currentRow = new CurrentRow(cursor, target.table());
    return currentRow.conditions(target, parameterTypes.size());
  }

  /// Returns the statement's `WHERE CURRENT OF`, or null.
  public @Nullable CurrentRow currentRow() {
    return currentRow;
  }

  /// Binds a query or a change, and throws also for an invalid string that it assigns to a user's
  /// type.
  ///
  /// @param target the type to which a query's result is assigned, or null
  public void checkLabels(String sql, @Nullable SqlType target) {
    types.convertsLabels = true;
    Statement statement = Parser.parse(sql).statement();
    if (target != null && statement instanceof Query query) {
      Relation rows = queries.bindOutermost(query, Scope.empty());
      if (rows.columns().size() == 1) {
        types.expect(rows.definition(0), target);
      }
      if (target.definition() instanceof RowType row
          && row.fields().size() == rows.columns().size()
          && rows.columns().size() > 1) {
        for (int i = 0; i < row.fields().size(); i++) {
          types.expect(rows.definition(i), row.fields().get(i).type());
        }
      }
    } else {
      var _ = bind(statement);
    }
  }

  /// Binds a query, and returns it with the meaning of its names.
  public StoredQuery resolve(String sql) {
    resolver.startRecording();
    queries.bind((Query) Parser.parse(sql).statement(), Scope.empty());
    return new StoredQuery(sql, resolver.bindings(), true);
  }

  /// Binds an expression over the given columns, and returns it with the meaning of its names.
  public StoredQuery resolve(String sql, List<Column> columns) {
    resolver.startRecording();
    var _ =
        bind(
            Parser.parseExpression(sql),
            columns.stream().map(c -> new Var(c.name(), c.type())).toList());
    return new StoredQuery(sql, resolver.bindings(), true);
  }

  /// Returns the number of columns that the query of a view or materialized view yields now.
  public int width(Entry entry) {
    return describe(entry).size();
  }

  /// Returns the columns that the query of a view or materialized view yields now.
  public List<ResultColumn> describe(Entry entry) {
    StoredQuery query = requireNonNull(entry.query());
    return resolver.inside(
        query, () -> bindQuery((Query) Parser.parse(query.sql()).statement()).columns());
  }

  /// Returns a materialized view without data that the statement reads, or null.
  public @Nullable Entry unpopulated() {
    for (Use use : uses) {
      Entry entry = schema().entry(use.relation());
      if (entry.flags().contains(Entry.Flag.UNPOPULATED)) {
        return entry;
      }
    }
    return null;
  }

  /// Makes this a binder for the query of a materialized view.
  public void enter(Entry materialized) {
    view = materialized.id();
    resolver.pin(requireNonNull(materialized.source()));
  }

  /// Returns a stored query with exactly the names and columns that it uses.
  public StoredQuery refine(StoredQuery query) {
    functions.requirePlugins(query.sql());
    return resolver.inside(query, () -> resolve(query.sql()));
  }

  /// Reports each expression of the text with its value, but not those of the views that it reads.
  public Binder observedBy(BiConsumer<Expr, Scalar> receiver) {
    observer = receiver;
    return this;
  }

  /// Returns the tables and views in all `FROM` clauses, apart from unread `WITH` queries.
  public List<Use> uses() {
    return uses.stream().distinct().toList();
  }

  /// Returns the ids of the views and roll-ups that were expanded, even if nothing reads them.
  public List<Integer> views() {
    return expanded.stream().map(Map.Entry::getKey).toList();
  }

  /// Returns the columns that need privileges.
  public ColumnUses columnUses() {
    return columnUses;
  }

  /// Returns the privileges that the statement's changes need.
  public List<Write> writes() {
    return List.copyOf(writes);
  }

  /// Returns the parameter types, with unknown ones inferred where the context allows.
  public List<SqlType> parameterTypes() {
    return List.copyOf(types.inferred);
  }

  Schema schema() {
    return schema;
  }

  QueryBinder queries() {
    if (!allowsQueries) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, "a subquery is not allowed in DEFAULT or CHECK");
    }
    return queries;
  }

  Scalar parameter(int index) {
    Scalar variable = new VariableBinder(this).numbered(index);
    if (variable != null) {
      return variable;
    }
    if (index >= parameterTypes.size() || variables != null) {
      throw new SqlException(
          SqlState.UNDEFINED_PARAMETER, "parameter " + (index + 1) + " has no value");
    }
    return new Scalar.Parameter(index, parameterTypes.get(index));
  }

  /// Records that a function reads the whole table of a column, also if the column comes from a
  /// view.
  void readsTableOf(Scalar value) {
    if (value instanceof Var column && column.table() != null && !column.table().isVirtual()) {
      uses.add(new Use(column.table().id(), view));
      Write need = new Write(column.table().id(), Privilege.SELECT, view);
      column.table().columns().forEach(each -> columnUses.add(need, each.name()));
    }
  }

  /// Calls a built-in function on typed arguments.
  Scalar call(String name, List<Scalar> args) {
    return new Scalar.Call(
        name, functions.resolve(name, args.stream().map(Scalar::type).toList()), args);
  }

  boolean allowsQueries() {
    return allowsQueries;
  }

  void charge(long more) {
    if (counting) {
      memory.accept(more);
      bytes += more;
    }
  }

  /// Binds expressions that the plan does not keep.
  <T> T uncounted(Supplier<T> binding) {
    boolean outer = counting;
    int before = expressions;
    counting = false;
    try {
      return binding.get();
    } finally {
      counting = outer;
      expressions = before;
    }
  }

  void countExpression() {
    charge(EXPRESSION_BYTES);
    if (++expressions > MAX_EXPRESSIONS) {
      throw new SqlException(
          SqlState.STATEMENT_TOO_COMPLEX,
          "the statement expands to more than " + MAX_EXPRESSIONS + " expressions");
    }
  }

  void countTable(int position) {
    if (++tables > MAX_TABLES) {
      throw new SqlException(
              SqlState.STATEMENT_TOO_COMPLEX,
              "the statement reads more than " + MAX_TABLES + " tables and subqueries")
          .at(position);
    }
  }

  static void checkWidth(int columns, int position) {
    if (columns > MAX_COLUMNS) {
      throw new SqlException(
              SqlState.TOO_MANY_COLUMNS, "a query may have at most " + MAX_COLUMNS + " columns")
          .at(position);
    }
  }
}
