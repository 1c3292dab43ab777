package dev.varve.sql.session;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.exec.Planner.Typing;
import dev.varve.sql.exec.Prepared;
import dev.varve.sql.exec.Program;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.CatalogCommand;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parsed;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.syntax.StatementShape;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Datum;
import dev.varve.sql.type.DomainType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A parsed statement with its cached plan. It belongs to the session that prepared it.
public final class Command {
  /// The memory of a command that holds no tree.
  private static final int BASE_BYTES = 256;

  /// The session's commands, which may take the tree and the plan away. Null until one has it.
  @Nullable Commands owner;

  @Nullable Statement tree;
  long cachedBytes;
  boolean hasRun;

  /// True until a plan shows otherwise.
  boolean mayCallRoutines = true;

  @Nullable StatementShape shape;

  private final String sql;
  private final long treeBytes;
  private final boolean planned;
  private final boolean fetches;
  final boolean declares;
  final boolean changesRows;

  /// Whether running the statement is running its program.
  final boolean runsProgram;

  /// The statement, if it is a `CREATE TABLE AS` with parameters.
  final CatalogCommand.@Nullable CreateFromQuery fills;

  final @Nullable Name database;

  /// Whether the text itself has a result set.
  final boolean hasColumns;

  /// Whether the tree comes from the strict parser.
  boolean hasStrictSyntax;

  /// The prepared statement that the command runs, if it is an `EXECUTE`.
  private final @Nullable String executes;

  /// The procedure of a `CALL`, which decides whether it returns a row.
  private final @Nullable Name calls;

  private final int argumentCount;
  private final Class<?>[] plannedClasses;
  private final SqlType[] plannedTypes;
  private @Nullable Prepared plan;

  /// Keeps the plan's program available to other sessions.
  private WeakCache.@Nullable Entry<Programs.Key, Program> program;

  private @Nullable Described described;
  private boolean narrow;

  /// The parameter types of `PREPARE`, which may be more than the statement uses.
  private @Nullable List<SqlType> fixedTypes;

  private @Nullable Schema fixedSchema;

  /// The types of the current execution's parameters, and those that the plan was made for. They
  /// are empty if the values decide.
  private List<SqlType> declaredTypes = List.of();

  private List<SqlType> declaredForPlan = List.of();

  /// The name of the portal that the next execution opens.
  @Nullable String opens;

  /// Whether the query has turned out to have effects, so that opening a portal must not run it.
  boolean deferred;

  private boolean plannedForCursor;

  private record Described(
      Schema schema,
      List<SqlType> declared,
      WeakCache.Entry<Programs.Key, Programs.Signature> signature) {}

  Command(Parsed parsed, long treeBytes) {
    Statement statement = parsed.statement();
    this.treeBytes = treeBytes;
    tree = statement;
    sql = parsed.sql();
    database = parsed.database();
    declares = statement instanceof Statement.Declare;
    calls = statement instanceof Statement.Call call ? call.call().qualifiedName() : null;
    argumentCount = statement instanceof Statement.Call call ? call.call().arguments().size() : 0;
    fills =
        parsed.parameterCount() > 0
                && statement instanceof Ddl.OfCatalog(CatalogCommand.CreateFromQuery create)
            ? create
            : null;
    planned =
        fills != null
            || declares
            || calls != null
            || !(statement instanceof Ddl || statement instanceof Statement.Control);
    runsProgram = planned && fills == null && !declares && calls == null;
    executes =
        statement instanceof Statement.Execute execute
                && execute.explain() == null
                && execute.into() == null
            ? execute.name().text()
            : null;
    changesRows = statement.changesRows();
    fetches = statement instanceof Statement.Fetch;
    hasColumns =
        switch (statement) {
          case Statement.Dml dml -> !dml.returning().isEmpty();
          case Statement.Fetch fetch -> !fetch.move();
          case Statement.Show _ -> true;
          case Statement.Execute execute -> execute.explain() != null;
          default -> planned && !declares && fills == null;
        };
    if (parsed.parameterCount() > 0 && !planned) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "only queries, changes of rows and CREATE TABLE AS can have parameters");
    }
    plannedClasses = new Class<?>[parsed.parameterCount()];
    plannedTypes = new SqlType[parsed.parameterCount()];
  }

  /// Parses one statement for the session that will run it. No budget is at hand, so the syntax
  /// tree may take a quarter of the heap; prefer [Session#prepare].
  public static Command parse(String sql) {
    try {
      long[] bytes = {Values.size(sql)};
      Parsed parsed =
          Parser.parse(
              sql,
              more -> {
                bytes[0] += more;
                if (bytes[0] > Runtime.getRuntime().maxMemory() / 4) {
                  throw new SqlException(
                      SqlState.OUT_OF_MEMORY,
                      "the statement needs more than a quarter of the heap; split it, or raise the"
                          + " heap size");
                }
              });
      return new Command(parsed, bytes[0]);
    } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
      throw Failures.translate(e).in(sql);
    }
  }

  /// Parses a statement whose parameters stand for literals of the type `integer`, and have that
  /// type rather than `bigint`.
  public static Command template(String sql) {
    Command command = parse(sql);
    command.narrow = true;
    return command;
  }

  /// Returns the text.
  public String sql() {
    return sql;
  }

  /// Returns the syntax tree. A large command that has run is parsed again for this.
  public Statement statement() {
    Statement known = tree;
    return known != null ? known : requireNonNull(owner).restore(this);
  }

  /// Returns the number of parameters.
  public int parameterCount() {
    return plannedTypes.length;
  }

  /// Returns whether the result has rows.
  public boolean returnsRows() {
    if (calls != null) {
      return owner != null && owner.hasOutputs(calls, argumentCount);
    }
    return executes == null ? hasColumns : target().hasColumns;
  }

  /// Returns whether the statement inserts, updates or deletes rows.
  public boolean changesRows() {
    return changesRows;
  }

  /// Returns the command that runs: for `EXECUTE` the prepared statement if it exists, and
  /// otherwise this one.
  public Command target() {
    Command prepared = executes == null || owner == null ? null : owner.named.find(executes);
    return prepared != null ? prepared : this;
  }

  /// Returns whether the columns are those of a cursor or prepared statement that the text names.
  public boolean refersByName() {
    return executes != null || fetches;
  }

  /// Runs an execution of this command whose parameters have these types, whatever their values.
  public SqlResult withTypes(List<SqlType> types, Supplier<SqlResult> execution) {
    declaredTypes = types;
    try {
      return execution.get();
    } finally {
      declaredTypes = List.of();
    }
  }

  /// Returns what an execution that starts now runs: the statement, or a `DECLARE` of it.
  Statement takeExecuted() {
    String cursor = opens;
    opens = null;
    return cursor == null
        ? statement()
        : new Statement.Declare(new Name(cursor, -1), false, false, false, (Query) statement());
  }

  void fixTypes(List<SqlType> types) {
    fixedTypes = List.copyOf(types);
  }

  /// Returns the parameter types of a statement of `PREPARE`, which may be more than it uses.
  public List<SqlType> fixedTypes() {
    return requireNonNull(fixedTypes);
  }

  /// Returns the parameter types of `PREPARE`, with what `ALTER TYPE` has changed since.
  List<SqlType> fixedTypes(Schema schema) {
    if (schema != fixedSchema) {
      fixTypes(fixedTypes().stream().map(type -> UserTypes.current(schema, type)).toList());
      fixedSchema = schema;
    }
    return fixedTypes();
  }

  /// Returns the part of the statement that has a plan.
  Statement planned() {
    return fills == null
        ? statement()
        : Parser.parse(" ".repeat(fills.query().position()) + fills.query().text()).statement();
  }

  boolean isPlanned() {
    return planned;
  }

  /// Returns the estimated size of the text, the tree and the plan.
  long bytes() {
    return BASE_BYTES + treeBytes + (plan == null ? 0 : plan.program().bytes());
  }

  /// Drops the tree and the plan.
  void shed() {
    tree = null;
    plan = null;
    program = null;
  }

  /// Returns a plan for these parameters. A null fits the type that its parameter had before, so
  /// rows with different nulls share one plan.
  Prepared plan(StatementContext context, Programs programs, @Nullable Object[] parameters) {
    return plan(planned(), context, programs, parameters);
  }

  /// @param executed the result of [#takeExecuted]
  Prepared plan(
      Statement executed,
      StatementContext context,
      Programs programs,
      @Nullable Object[] parameters) {
    boolean forCursor = executed instanceof Statement.Declare;
    for (int i = 0; i < declaredTypes.size(); i++) {
      checkDomains(parameters[i], declaredTypes.get(i), context);
    }
    if (plan != null
        && forCursor == plannedForCursor
        && declaredTypes.equals(declaredForPlan)
        && fits(parameters)
        && plan.isCurrent(context)) {
      context.charge(
          plan.program().bytes()); // An open result keeps the plan, even if the cache does not.
      return plan;
    }
    boolean fresh = plan == null || !declaredTypes.equals(declaredForPlan);
    for (int i = 0; i < parameters.length; i++) {
      if (parameters[i] != null || fresh) {
        plannedClasses[i] = parameters[i] == null ? Void.class : parameters[i].getClass();
        plannedTypes[i] = narrow ? SqlType.INTEGER : Values.typeOf(parameters[i]);
      }
    }
    declaredForPlan = declaredTypes;
    if (!declaredTypes.isEmpty()) {
      Arrays.setAll(plannedTypes, declaredTypes::get);
    } else if (fixedTypes != null) {
      Arrays.setAll(plannedTypes, fixedTypes(context.schema())::get);
    }
    plan = null;
    plannedForCursor = forCursor;
    program =
        programs.plan(
            context,
            this,
            executed,
            List.of(plannedTypes),
            fixedTypes != null || !declaredTypes.isEmpty() ? Typing.FIXED : Typing.VALUES);
    plan = new Prepared(program.value(), context);
    mayCallRoutines = calls != null || !program.value().routines().isEmpty();
    if (narrow) {
      plan.standsForLiterals();
    }
    return plan;
  }

  /// A client's values are read without a catalog, so their domains are checked here.
  private static void checkDomains(@Nullable Object value, SqlType type, StatementContext context) {
    if (UserTypes.id(type) == 0) {
      return;
    }
    DomainType domain = type.domain();
    if (value != null && UserTypes.anyPart(type.base(), part -> part.domain() != null)) {
      // Reading the text checks each member.
      var _ =
          Casts.convert(
              Values.output(value, type, context), SqlType.TEXT, type.base(), false, context);
    }
    if (domain != null) {
      context.checkDomain(domain, value);
    }
  }

  /// Returns the last description if it is still valid.
  @Nullable Description described(Schema schema, List<SqlType> declared) {
    return described != null && described.schema == schema && described.declared.equals(declared)
        ? described.signature.value().description()
        : null;
  }

  Description describe(StatementContext context, Programs programs, List<SqlType> declared) {
    List<SqlType> given =
        fixedTypes == null
            ? declared.stream().map(type -> UserTypes.current(context.schema(), type)).toList()
            : fixedTypes(context.schema()).subList(0, declared.size());
    WeakCache.Entry<Programs.Key, Programs.Signature> signature =
        programs.describe(
            context, this, given, fixedTypes == null ? Typing.DECLARED : Typing.FIXED);
    mayCallRoutines = calls != null || signature.value().callsRoutines();
    described = new Described(context.schema(), declared, signature);
    return signature.value().description();
  }

  /// Returns whether the current plan takes these parameters.
  boolean fits(@Nullable Object[] parameters) {
    if (parameters.length != plannedClasses.length) {
      return false;
    }
    for (int i = 0; i < parameters.length; i++) {
      if (parameters[i] != null
          && (parameters[i].getClass() != plannedClasses[i]
              || (parameters[i] instanceof Datum datum
                  && datum.type().definition() != plannedTypes[i].definition()))) {
        return false;
      }
    }
    return true;
  }
}
