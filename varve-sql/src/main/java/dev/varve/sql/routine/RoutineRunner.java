package dev.varve.sql.routine;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Definition;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EventTrigger;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.Routine;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Trigger;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.exec.Prepared;
import dev.varve.sql.exec.Result;
import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.plan.ProcedureCall;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.plan.bind.RoutineFunctions;
import dev.varve.sql.plan.typing.Polymorphism;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.storage.Nesting;
import dev.varve.sql.storage.Routines;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.remote.ShardSession;
import dev.varve.sql.syntax.RoutineCommand;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.PseudoType;
import dev.varve.sql.type.RoutineType;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.RowValue;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Strict;
import dev.varve.sql.type.WorkMeter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs the routines of one session, and keeps their compiled bodies.
///
/// @threads one at a time
public final class RoutineRunner implements Routines {
  /// The most memory for compiled bodies while a statement runs.
  private static final long CACHE_BYTES = 8 << 20;

  /// A procedure with the values of its parameters.
  public record Invocation(
      ProcedureCall procedure, List<ResultColumn> columns, List<@Nullable Object> arguments) {
    /// Evaluates the arguments of a `CALL`.
    public static Invocation of(
        Prepared plan, StatementContext context, @Nullable Object[] parameters) {
      try (Result result = plan.execute(context, parameters)) {
        return new Invocation(
            requireNonNull(plan.program().procedure()),
            plan.program().columns(),
            Arrays.asList(requireNonNull(result.next())));
      }
    }
  }

  /// @param id that of a routine, or of a trigger
  private record Key(int id, List<SqlType> types, SqlType result) {}

  /// A compiled body, and the definitions that it was compiled from.
  private record Compiled(
      Definition source,
      @Nullable Definition relation,
      @Nullable Trigger trigger,
      List<SqlType> types,
      Body body) {}

  final FunctionRegistry functions;

  /// The PL/pgSQL routines that are running, outermost first.
  final List<Interpreter> running = new ArrayList<>();

  private final @Nullable Host host;
  private final Map<Key, Compiled> cache = new LinkedHashMap<>(16, 0.75f, true);
  private @Nullable Firing firing;
  private int depth;
  private int triggerDepth;
  private int newPlans;
  private long cursors;

  /// Creates a runner. Without a host it fires no triggers, and routines cannot write.
  public RoutineRunner(FunctionRegistry functions, @Nullable Host host) {
    this.functions = functions;
    this.host = host;
  }

  Host host() {
    if (host == null) {
      throw new SqlException(SqlState.FEATURE_NOT_SUPPORTED, "this statement needs a session");
    }
    return host;
  }

  /// Returns whether a routine is running.
  public boolean isRunning() {
    return depth > 0;
  }

  Runnable savepoint() {
    return host == null ? () -> {} : host.savepoint();
  }

  Firing firing() {
    return requireNonNull(firing);
  }

  String newCursorName() {
    String name = "<unnamed portal " + ++cursors + ">";
    return host().hasCursor(name) ? newCursorName() : name;
  }

  @Override
  public boolean firesTriggers() {
    return host != null;
  }

  @Override
  public int triggerDepth() {
    return triggerDepth;
  }

  @Override
  public void authorize(StatementContext caller, int id) {
    Entry entry = caller.caller().isAdministrator() ? null : entry(caller.latestSchema(), id);
    if (entry != null && !caller.rights().allows(entry, Privilege.EXECUTE)) {
      throw new SqlException(
          SqlState.INSUFFICIENT_PRIVILEGE, "permission denied for function " + entry.name());
    }
  }

  private static Entry entry(Schema schema, int id) {
    Entry entry = schema.catalog().find(id);
    if (entry == null) {
      throw new SqlException(SqlState.UNDEFINED_FUNCTION, "the function was dropped");
    }
    return entry;
  }

  @Override
  public @Nullable Object call(StatementContext caller, int id, Arguments arguments) {
    authorize(caller, id);
    Entry entry = entry(caller.schema(), id);
    Routine routine = (Routine) entry.definition();
    Body body = body(caller, routine, arguments.types(), arguments.resultType());
    ReturnedSet set = routine.returnsSet() ? new ReturnedSet(caller, arguments.resultType()) : null;
    Object result =
        run(
            caller,
            entry,
            on -> body.run(new Body.Call(on, Arrays.asList(arguments.values()), set, null)));
    return set != null ? set : result;
  }

  @SuppressWarnings("ReferenceEquality") // An unchanged definition keeps its instance.
  private Body body(
      StatementContext context, Routine routine, List<SqlType> types, SqlType result) {
    Key key = new Key(routine.id(), types, result);
    Compiled known = cache.get(key);
    boolean fits =
        known != null
            && known.source == routine
            && Conversions.isIdentical(known.types.getLast(), result);
    for (int i = 0; fits && i < types.size(); i++) {
      fits = Conversions.isIdentical(requireNonNull(known).types.get(i), types.get(i));
    }
    if (known == null || !fits) {
      known =
          new Compiled(
              routine,
              null,
              null,
              Rels.concat(types, List.of(result)),
              compile(context, routine, types, result));
      cache.put(key, known);
      planned();
    }
    return known.body;
  }

  private static Body compile(
      StatementContext context, Routine routine, List<SqlType> types, SqlType result) {
    if (routine.language().equals("sql")) {
      return new SqlBody(routine, types, result);
    }
    long[] charged = {0};
    try {
      return new PlBody(
          routine,
          ((Routine.Source) routine.body()).text(),
          types,
          result,
          bytes -> {
            context.charge(bytes);
            charged[0] += bytes;
          });
    } catch (SqlException e) {
      throw e.within("compilation of PL/pgSQL function " + Names.quote(routine.name()));
    } finally {
      // A body that the cache does not keep is compiled for each call, and then is garbage. The
      // statement therefore pays only for the largest.
      context.charge(-charged[0]);
      context.chargeScratch(charged[0]);
    }
  }

  /// Runs a routine's body in an activation of its own, with its settings and its user.
  private @Nullable Object run(
      StatementContext caller, Entry entry, Function<Activation, @Nullable Object> body) {
    boolean definer = ((Routine) entry.definition()).options().securityDefiner();
    // Work that belongs to no session, such as indexing, must not lend its privileges. Nor may the
    // owners of the functions that the first one calls.
    if (depth == 0 && !caller.identity().isLoggedIn()) {
      boolean asOwner = definer || !ShardSession.servesClient(caller.transaction());
      return caller
          .transaction()
          .session()
          .<@Nullable Object>runIn(
              caller.schema().namespace(entry), () -> run(caller, entry, asOwner, body));
    }
    return run(caller, entry, definer, body);
  }

  private @Nullable Object run(
      StatementContext caller,
      Entry entry,
      boolean asOwner,
      Function<Activation, @Nullable Object> body) {
    Nesting nesting = caller.transaction().nesting();
    int outer = nesting.routine;
    nesting.routine = entry.id();
    try {
      return runWithOptions(caller, entry, asOwner, body);
    } finally {
      nesting.routine = outer;
    }
  }

  private @Nullable Object runWithOptions(
      StatementContext caller,
      Entry entry,
      boolean asOwner,
      Function<Activation, @Nullable Object> body) {
    Routine.Options options = ((Routine) entry.definition()).options();
    boolean fresh = options.volatility() == Routine.Volatility.VOLATILE && host != null;
    if (!asOwner && options.settings().isEmpty()) {
      return activate(caller, fresh, false, body);
    }
    Settings settings = caller.settings();
    Settings.Mark before = settings.mark();
    try {
      return caller.<@Nullable Object>runAs(
          asOwner ? caller.identity().as(entry.grants().owner()) : caller.caller(),
          () -> {
            options.settings().forEach((name, value) -> settings.set(name, value, true));
            return activate(caller, fresh, false, body);
          });
    } finally {
      options.settings().keySet().forEach(name -> settings.restore(name, before));
    }
  }

  private @Nullable Object activate(
      StatementContext caller,
      boolean fresh,
      boolean ownsTransaction,
      Function<Activation, @Nullable Object> body) {
    caller.checkCancelled();
    StackGuard.check(depth + 1);
    Activation on = new Activation(this, caller, fresh, ownsTransaction);
    depth++;
    try {
      return WorkMeter.<@Nullable Object>run(
          Strict.check(caller.isStrict(), () -> on.context.checkCancelled()), () -> body.apply(on));
    } finally {
      depth--;
      on.leave();
      if (depth == 0 && newPlans > 0) {
        trim();
      }
    }
  }

  /// Runs a procedure or block that may end its caller's transaction in the caller's activation.
  private @Nullable Object within(Activation on, Function<Activation, @Nullable Object> body) {
    on.context.checkCancelled();
    StackGuard.check(depth + 1);
    depth++;
    try {
      return body.apply(on);
    } finally {
      depth--;
    }
  }

  /// Notes that the cache has grown.
  void planned() {
    if (++newPlans % 256 == 0) {
      trim();
    }
  }

  /// Drops the least recently used bodies that exceed the session's share of memory.
  private void trim() {
    newPlans = 0;
    long bytes = cache.values().stream().mapToLong(each -> each.body.bytes()).sum();
    for (Iterator<Compiled> oldest = cache.values().iterator();
        (bytes > CACHE_BYTES || (host != null && !host.keepsPlans(bytes))) && oldest.hasNext(); ) {
      bytes -= oldest.next().body.bytes();
      oldest.remove();
    }
  }

  @Override
  public void query(
      StatementContext caller,
      String sql,
      List<SqlType> columns,
      Consumer<@Nullable Object[]> rows) {
    var _ = activate(caller, false, false, on -> new TextQuery(sql, columns).run(on, rows));
  }

  /// Runs a client's `DO`. With `ownsTransaction` the block may commit, and closes the context.
  public void anonymous(StatementContext caller, Statement.Do block, boolean ownsTransaction) {
    var _ = activate(caller, true, ownsTransaction, on -> block(on, block));
  }

  void anonymous(Activation on, Statement.Do block) {
    var _ = within(on, same -> block(same, block));
  }

  private static @Nullable Object block(Activation on, Statement.Do block) {
    if (!block.language().equalsIgnoreCase("plpgsql")) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "DO does not support language " + Names.quote(block.language()) + "; use plpgsql");
    }
    PlBody body;
    try {
      body = new PlBody(null, block.body().text(), List.of(), RoutineType.VOID, on.context::charge);
    } catch (SqlException e) {
      throw e.movedBy(block.body().position());
    }
    return body.run(new Body.Call(on, List.of(), null, null));
  }

  /// Runs a client's `CALL`. With `ownsTransaction` the procedure may commit, and closes the
  /// context.
  public Host.Output procedure(
      StatementContext caller, Invocation invocation, boolean ownsTransaction) {
    return (Host.Output)
        requireNonNull(activate(caller, true, ownsTransaction, on -> procedure(on, invocation)));
  }

  Host.Output procedure(Activation on, Invocation invocation) {
    int id = invocation.procedure.id();
    Entry entry = entry(on.schema(), id);
    authorize(on.context, id);
    Routine routine = (Routine) entry.definition();
    SqlType result =
        invocation.columns.isEmpty() ? RoutineType.VOID : Rows.typeOf(invocation.columns).type();
    Body body = body(on.context, routine, invocation.procedure.types(), result);
    Function<Activation, @Nullable Object> call =
        each -> body.run(new Body.Call(each, invocation.arguments, null, null));
    boolean plain =
        !routine.options().securityDefiner()
            && routine.options().settings().isEmpty()
            && body instanceof PlBody;
    Object outputs = plain ? within(on, call) : run(on.context, entry, call);
    List<@Nullable Object[]> rows = new ArrayList<>();
    if (!invocation.columns.isEmpty()) {
      rows.add(
          outputs instanceof RowValue row ? row.fields() : new Object[invocation.columns.size()]);
    }
    return new Host.Output(invocation.columns, rows, 0);
  }

  /// Returns a trigger's function, or with `condition` its `WHEN`, compiled for its relation.
  @SuppressWarnings("ReferenceEquality") // An unchanged definition keeps its instance.
  private Compiled forTrigger(StatementContext context, Trigger trigger, boolean condition) {
    Definition source =
        condition ? trigger : entry(context.schema(), trigger.function().id()).definition();
    Definition relation = context.schema().entry(trigger.relation()).definition();
    Key key = new Key(trigger.id(), List.of(), condition ? SqlType.BOOLEAN : PseudoType.TRIGGER);
    Compiled known = cache.get(key);
    if (known == null
        || known.source != source
        || known.relation != relation
        || known.trigger != trigger) {
      SqlType row = UserTypes.of(relation);
      Body body =
          condition
              ? new TriggerCondition(requireNonNull(trigger.when()).query(), row)
              : compile(context, (Routine) source, List.of(), row);
      known = new Compiled(source, relation, trigger, List.of(row), body);
      cache.put(key, known);
      planned();
    }
    return known;
  }

  @Override
  public boolean holds(StatementContext caller, Firing event) {
    if (event.trigger().when() == null) {
      return true;
    }
    Body condition = forTrigger(caller, event.trigger(), true).body;
    return activate(
                caller,
                false,
                false,
                on -> condition.run(new Body.Call(on, List.of(), null, event)))
            instanceof Boolean holds
        && holds;
  }

  @Override
  public @Nullable Object @Nullable [] fire(StatementContext caller, Firing event) {
    Trigger trigger = event.trigger();
    if (trigger.function().id() == 0) {
      return BuiltinTriggers.fire(caller, functions, event);
    }
    Body body = forTrigger(caller, trigger, false).body;
    Firing outer = firing;
    firing = event;
    triggerDepth++;
    try {
      Object result =
          run(
              caller,
              entry(caller.schema(), trigger.function().id()),
              on -> body.run(new Body.Call(on, List.of(), null, event)));
      if (result != null
          && trigger.timing() == RoutineCommand.Timing.BEFORE
          && !trigger.forEachRow()) {
        throw new SqlException(
            SqlState.TRIGGER_PROTOCOL_VIOLATED, "BEFORE STATEMENT trigger cannot return a value");
      }
      return result instanceof RowValue row ? row.fields() : null;
    } finally {
      triggerDepth--;
      firing = outer;
    }
  }

  @Override
  public void fire(StatementContext caller, EventTrigger trigger) {
    Entry entry = entry(caller.schema(), trigger.function());
    Body body = body(caller, (Routine) entry.definition(), List.of(), RoutineType.VOID);
    var _ = run(caller, entry, on -> body.run(new Body.Call(on, List.of(), null, null)));
  }

  @Override
  public void validate(StatementContext caller, Routine routine) {
    List<SqlType> types = routine.passed().stream().map(Routine.Parameter::type).toList();
    boolean generic =
        types.stream()
            .anyMatch(type -> Polymorphism.isPlaceholder(type) || type.equals(RowType.RECORD));
    SqlType result =
        generic || PseudoType.isTrigger(routine.result())
            ? routine.result()
            : RoutineFunctions.resultType(routine);
    Settings.Mark before = caller.settings().mark();
    try {
      routine
          .options()
          .settings()
          .forEach((name, value) -> caller.settings().set(name, value, true));
      var _ =
          activate(
              caller,
              false,
              false,
              on -> {
                if (routine.language().equals("sql")) {
                  new SqlBody(routine, types, result).validate(on.context, functions, !generic);
                } else {
                  var _ =
                      new PlBody(
                              routine,
                              ((Routine.Source) routine.body()).text(),
                              types,
                              result,
                              caller::charge)
                          .types(on.schema());
                }
                return null;
              });
    } finally {
      caller.settings().rollbackTo(before);
    }
  }
}
