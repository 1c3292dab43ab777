package dev.varve.sql.ddl;

import static dev.varve.sql.ddl.RoutineSignatures.invalid;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Routine;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.function.BoundFunction;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.function.Variables;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.bind.Binder;
import dev.varve.sql.plan.typing.Polymorphism;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.setting.Setting;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.RoutineCommand;
import dev.varve.sql.syntax.RoutineCommand.Kind;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.PseudoType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Executes the statements that define functions, procedures and aggregates.
record RoutineDefinitions(DdlContext ddl) {
  /// The most characters in a body. The catalog is held in memory.
  private static final int BODY_MAX = 1 << 20;

  void execute(RoutineCommand command) {
    switch (command) {
      case RoutineCommand.OfTrigger trigger -> new TriggerDefinitions(ddl).execute(trigger);
      case RoutineCommand.Create create -> create(create);
      case RoutineCommand.CreateAggregate create -> createAggregate(create);
      case RoutineCommand.Alter alter -> {
        Entry entry = owned(alter.routine());
        Routine routine = (Routine) entry.definition();
        if (routine.routineKind() == Kind.AGGREGATE) {
          throw new SqlException(
              SqlState.WRONG_OBJECT_TYPE, ddl.describe(entry) + " has no such property");
        }
        ddl.put(
            entry.with(
                routine.with(
                    options(
                        routine.routineKind(),
                        routine.returnsSet(),
                        routine.options(),
                        alter.clauses()))));
      }
      case RoutineCommand.Rename rename -> {
        Entry entry = owned(rename.routine());
        move(entry.with(((Routine) entry.definition()).withName(rename.to().text())));
      }
      case RoutineCommand.SetSchema set -> {
        Entry entry = owned(set.routine());
        int home = ddl.home(new Name(set.schema().text(), entry.name(), set.schema().position()));
        if (home != entry.namespace()) {
          move(entry.withNamespace(home));
        }
      }
      case RoutineCommand.SetOwner set -> new Owners(ddl).set(owned(set.routine()), set.owner());
      case RoutineCommand.Comment comment ->
          new Comments(ddl).set(owned(comment.routine()), comment.text());
      case RoutineCommand.Drop drop -> drop(drop);
    }
  }

  private Entry owned(RoutineCommand.Signature signature) {
    Entry entry = new RoutineLookup(ddl.schema()).find(signature);
    Privileges.requireOwner(ddl.statement(), entry);
    return entry;
  }

  private void move(Entry entry) {
    Privileges.requireCreate(ddl.statement(), ddl.schema().namespace(entry));
    if (ddl.schema().catalog().find(entry.names().getFirst()) != null) {
      throw duplicate((Routine) entry.definition());
    }
    Schema before = ddl.schema();
    ddl.put(entry);
    StoredExpressions.requireSameCalls(ddl, before, entry.name());
  }

  private static SqlException duplicate(Routine routine) {
    return new SqlException(
        SqlState.DUPLICATE_FUNCTION,
        "function " + Names.quote(routine.name()) + " already exists with same argument types");
  }

  private void drop(RoutineCommand.Drop drop) {
    List<Entry> targets = new ArrayList<>();
    for (RoutineCommand.Signature signature : drop.routines()) {
      try {
        Entry entry = new RoutineLookup(ddl.schema()).find(signature);
        Privileges.requireMayDrop(ddl.statement(), entry);
        if (signature.kind() == Kind.FUNCTION
            && ((Routine) entry.definition()).routineKind() == Kind.AGGREGATE) {
          throw new SqlException(
              SqlState.WRONG_OBJECT_TYPE,
              Names.quote(entry.name()) + " is an aggregate; use DROP AGGREGATE");
        }
        targets.add(entry);
      } catch (SqlException e) {
        if (!drop.ifExists()
            || !Set.of(
                    SqlState.UNDEFINED_FUNCTION,
                    SqlState.UNDEFINED_OBJECT,
                    SqlState.INVALID_SCHEMA_NAME)
                .contains(e.state())) {
          throw e;
        }
        ddl.statement()
            .notice(
                Notice.of(
                    signature.kind().name().toLowerCase(Locale.ROOT)
                        + " "
                        + RoutineLookup.describe(signature)
                        + " does not exist, skipping"));
      }
    }
    new Drops(ddl, drop.cascade()).drop(targets);
  }

  private void create(RoutineCommand.Create create) {
    int home = ddl.home(create.name());
    Ddl.Source text = create.clauses().values().get("as");
    String language = language(create, text != null);
    RoutineSignatures signatures = new RoutineSignatures(ddl);
    List<Routine.Parameter> parameters = signatures.parameters(create.kind(), create.parameters());
    Routine routine =
        new Routine(
            ddl.editor().newId(),
            create.name().text(),
            create.kind(),
            parameters,
            signatures.result(create, parameters),
            create.returnsSet(),
            options(
                create.kind(),
                create.returnsSet(),
                defaults(create.returnsSet()),
                create.clauses()),
            text != null
                ? new Routine.Source(language, limited(text.text()))
                : statements(create, parameters));
    if (language.equals("sql") && PseudoType.isTrigger(routine.result())) {
      throw invalid("a function in SQL cannot return trigger");
    }
    Routine stored = store(home, routine, create.orReplace());
    if (text == null || ddl.statement().settings().get(SettingTable.CHECK_FUNCTION_BODIES)) {
      DdlContext.at(
          text == null ? 0 : text.position(),
          () -> {
            ddl.statement().routines().validate(ddl.statement(), stored);
            return true;
          });
    }
  }

  private static String limited(String body) {
    if (body.length() > BODY_MAX) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "the body of a routine may have at most " + BODY_MAX + " characters");
    }
    return body;
  }

  private static String language(RoutineCommand.Create create, boolean hasText) {
    Ddl.Source written = create.clauses().values().get("language");
    boolean standard = create.returned() != null || create.atomic() != null;
    String language = written != null ? written.text() : standard ? "sql" : null;
    if (language != null && !language.equals("sql") && !language.equals("plpgsql")) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "language " + Names.quote(language) + " is not supported; use sql or plpgsql");
    }
    if (language == null || hasText == standard || (standard && !language.equals("sql"))) {
      throw invalid(
          "a routine needs a language and one body: a string after AS, or in SQL also RETURN or"
              + " BEGIN ATOMIC");
    }
    return language;
  }

  private Routine.Body statements(
      RoutineCommand.Create create, List<Routine.Parameter> parameters) {
    List<Routine.Parameter> inputs =
        parameters.stream().filter(each -> each.mode().isInput()).toList();
    if (inputs.stream().anyMatch(each -> Polymorphism.isPlaceholder(each.type()))) {
      throw invalid("a function with polymorphic arguments needs its body in a string");
    }
    Variables variables = RoutineTexts.inputs(create.name().text(), inputs, null);
    Ddl.Source value = create.returned();
    List<Ddl.Source> sources =
        value == null
            ? requireNonNull(create.atomic())
            : List.of(
                new Ddl.Source("SELECT " + value.text(), value.position() - "SELECT ".length()));
    var _ = limited(sources.stream().map(Ddl.Source::text).collect(Collectors.joining()));
    return new Routine.Statements(
        sources.stream()
            .map(
                each ->
                    DdlContext.at(
                        each.position(),
                        () ->
                            new Binder(ddl.schema(), ddl.functions(), List.of())
                                .within(ddl.statement())
                                .seeing(variables)
                                .resolveStatement(each.text())))
            .toList(),
        value == null);
  }

  /// Adds a routine or replaces the one with its signature, and returns it with its final id.
  private Routine store(int home, Routine routine, boolean orReplace) {
    Schema before = ddl.schema();
    Entry old = ddl.schema().catalog().find(new Entry(routine, home).names().getFirst());
    if (old == null) {
      Entry entry = ddl.add(home, routine);
      StoredExpressions.requireSameCalls(ddl, before, routine.name());
      return (Routine) entry.definition();
    }
    if (!orReplace) {
      throw duplicate(routine);
    }
    Privileges.requireOwner(ddl.statement(), old);
    new RoutineSignatures(ddl).requireCompatible((Routine) old.definition(), routine);
    Routine replacement =
        new Routine(
            old.id(),
            routine.name(),
            routine.routineKind(),
            routine.parameters(),
            routine.result(),
            routine.returnsSet(),
            routine.options(),
            routine.body());
    ddl.put(old.with(replacement));
    StoredExpressions.requireSameCalls(ddl, before, routine.name());
    if (!routine.body().equals(((Routine) old.definition()).body())) {
      new Reindexing(ddl).warnAboutUsersOf(old.id());
    }
    return replacement;
  }

  private static Routine.Options defaults(boolean set) {
    return new Routine.Options(
        Routine.Volatility.VOLATILE, false, false, false, "unsafe", 100, set ? 1000 : 0, Map.of());
  }

  private Routine.Options options(
      Kind kind, boolean set, Routine.Options old, RoutineCommand.Clauses clauses) {
    Map<String, String> given = new HashMap<>();
    clauses.values().forEach((key, value) -> given.put(key, value.text()));
    if (kind == Kind.PROCEDURE
        && !Set.of("as", "language", "security").containsAll(given.keySet())) {
      throw invalid("a procedure can have only the properties SECURITY and SET");
    }
    if (Boolean.parseBoolean(given.get("leakproof"))) {
      Privileges.requireAdministrator(ddl.statement(), "define a leakproof function");
    }
    String parallel = given.getOrDefault("parallel", old.parallel());
    if (!Set.of("safe", "restricted", "unsafe").contains(parallel)) {
      throw new SqlException(SqlState.SYNTAX_ERROR, "PARALLEL must be SAFE, RESTRICTED or UNSAFE");
    }
    if (given.containsKey("rows") && !set) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE, "ROWS applies only to a function that returns a set");
    }
    return new Routine.Options(
        Routine.Volatility.valueOf(
            given.getOrDefault("volatility", old.volatility().name()).toUpperCase(Locale.ROOT)),
        given.containsKey("strict") ? given.get("strict").equals("true") : old.strict(),
        given.containsKey("security")
            ? given.get("security").equals("definer")
            : old.securityDefiner(),
        given.containsKey("leakproof") ? given.get("leakproof").equals("true") : old.leakproof(),
        parallel,
        positive(given.get("cost"), old.cost()),
        positive(given.get("rows"), old.rows()),
        settings(old.settings(), clauses.settings()));
  }

  private static double positive(@Nullable String text, double otherwise) {
    double value = text == null ? otherwise : (Double) Casts.convert(text, SqlType.DOUBLE);
    if (text != null && !(value > 0)) {
      throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, "COST and ROWS must be positive");
    }
    return value;
  }

  /// Each value is tried in the session, which checks it and gives it its canonical form.
  private Map<String, String> settings(
      Map<String, String> old, List<RoutineCommand.Setting> changes) {
    Map<String, String> values = new LinkedHashMap<>(old);
    Settings session = ddl.statement().settings();
    for (RoutineCommand.Setting change : changes) {
      if (change.name() == null) {
        values.clear();
        continue;
      }
      Setting<?> known = SettingTable.find(change.name());
      String name = known == null ? change.name() : known.name();
      if (change.values() == null) {
        values.remove(name);
        continue;
      }
      Settings.Mark before = session.mark();
      try {
        if (!change.values().isEmpty()) {
          session.set(name, change.values(), true);
        }
        values.put(name, session.show(name));
      } finally {
        session.rollbackTo(before);
      }
    }
    return values;
  }

  private void createAggregate(RoutineCommand.CreateAggregate create) {
    int home = ddl.home(create.name());
    RoutineSignatures signatures = new RoutineSignatures(ddl);
    List<Routine.Parameter> parameters = signatures.parameters(Kind.AGGREGATE, create.parameters());
    if (parameters.stream().anyMatch(each -> each.mode().isOutput() || each.initial() != null)) {
      throw invalid("an aggregate cannot have OUT parameters or defaults");
    }
    SqlType state = signatures.type(create.state());
    RoutineSignatures.requireDetermined(state, parameters);
    List<SqlType> types =
        Rels.concat(List.of(state), parameters.stream().map(Routine.Parameter::type).toList());
    Support step = support(create.step(), types);
    if (!fits(step.result, state)) {
      throw new SqlException(
          SqlState.DATATYPE_MISMATCH,
          "the function " + create.step().qualified() + " must return " + state);
    }
    if (step.strict
        && create.initial() == null
        && (types.size() < 2 || !fits(types.get(1), state))) {
      throw invalid("a strict SFUNC needs INITCOND, unless the state has the type of the input");
    }
    if (!Polymorphism.isPlaceholder(state)) {
      var _ = Casts.assign(create.initial(), state.base(), ddl.statement());
    }
    Support finish =
        create.finish() == null
            ? null
            : support(create.finish(), create.extra() ? types : List.of(state));

    var _ =
        store(
            home,
            new Routine(
                ddl.editor().newId(),
                create.name().text(),
                Kind.AGGREGATE,
                parameters,
                finish == null ? state : finish.result,
                false,
                new Routine.Options(
                    Routine.Volatility.IMMUTABLE,
                    false,
                    false,
                    false,
                    create.parallel().toLowerCase(Locale.ROOT),
                    1,
                    0,
                    Map.of()),
                new Routine.Fold(
                    step.callee,
                    state,
                    finish == null ? null : finish.callee,
                    create.extra(),
                    create.initial())),
            create.orReplace());
  }

  private record Support(Routine.Callee callee, SqlType result, boolean strict) {}

  private static boolean fits(SqlType declared, SqlType given) {
    return Polymorphism.isPlaceholder(declared) || declared.isSame(given);
  }

  /// Finds a function that takes these types without a conversion.
  private Support support(Name name, List<SqlType> types) {
    Optional<Routine> own =
        ddl.schema().routines(name).stream()
            .filter(
                each ->
                    each.routineKind() == Kind.FUNCTION
                        && !each.returnsSet()
                        && each.inputs().size() == types.size()
                        && IntStream.range(0, types.size())
                            .allMatch(i -> fits(each.inputs().get(i).type(), types.get(i))))
            .min(
                Comparator.comparingLong(
                    each ->
                        each.inputs().stream()
                            .filter(p -> Polymorphism.isPlaceholder(p.type()))
                            .count()));
    if (own.isPresent()) {
      ddl.statement().routines().authorize(ddl.statement(), own.get().id());
      return new Support(
          new Routine.Callee(own.get().id(), ""), own.get().result(), own.get().options().strict());
    }
    boolean generic = types.stream().anyMatch(Polymorphism::isPlaceholder);
    BoundFunction builtIn =
        ddl.functions()
            .resolve(
                name.text(),
                types.stream()
                    .map(type -> Polymorphism.isPlaceholder(type) ? SqlType.NULL : type)
                    .toList());
    if (builtIn.overload().body() instanceof AggregateFunction
        || builtIn.overload().body() instanceof TableFunction) {
      throw new SqlException(SqlState.WRONG_OBJECT_TYPE, name.text() + " is not a scalar function");
    }
    return new Support(
        new Routine.Callee(0, name.text()),
        generic ? builtIn.overload().result() : builtIn.type(),
        !builtIn.overload().traits().contains(ScalarFunction.Trait.ACCEPTS_NULL));
  }
}
