package dev.varve.sql.ddl;

import static dev.varve.sql.ddl.DdlContext.error;

import dev.varve.sql.catalog.Callee;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.Routine;
import dev.varve.sql.catalog.UserCast;
import dev.varve.sql.catalog.UserOperator;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.function.BoundFunction;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.plan.typing.Polymorphism;
import dev.varve.sql.plan.typing.StrictCasts;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.ObjectCommand;
import dev.varve.sql.syntax.RoutineCommand;
import dev.varve.sql.type.EnumType;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.PseudoType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.List;

/// Creates and finds users' operators and casts, which both stand for the call of a function.
record OperatorDefinitions(DdlContext ddl) {
  private record Found(Callee callee, List<SqlType> parameters, SqlType result) {}

  void create(ObjectCommand.CreateOperator create) {
    Name symbol = create.operator().symbol();
    int namespace = ddl.home(symbol);
    List<SqlType> operands = operands(create.operator());
    Found function = function(create.function(), operands);
    if (ddl.schema().catalog().find(UserOperator.key(namespace, symbol.text(), operands)) != null) {
      throw error(SqlState.DUPLICATE_FUNCTION, "operator", symbol, "already exists");
    }
    StoredExpressions.requireUnaffected(
        ddl,
        ddl.add(
            namespace,
            new UserOperator(
                ddl.editor().newId(), symbol.text(), operands, function.result, function.callee)));
  }

  private List<SqlType> operands(ObjectCommand.Operator operator) {
    return operator.operands().stream()
        .map(
            name -> {
              SqlType placeholder = PseudoType.ofSignature(name.name());
              return placeholder != null ? placeholder : ddl.type(name);
            })
        .toList();
  }

  Entry find(ObjectCommand.Operator named) {
    List<Integer> wanted = oids(operands(named));
    return UserOperator.named(ddl.schema(), named.symbol()).stream()
        .filter(each -> oids(each.operands()).equals(wanted))
        .map(each -> ddl.schema().entry(each.id()))
        .findFirst()
        .orElseThrow(
            () -> error(SqlState.UNDEFINED_FUNCTION, "operator", named.symbol(), "does not exist"));
  }

  private static List<Integer> oids(List<SqlType> types) {
    return types.stream().map(Routine::oid).toList();
  }

  /// Finds a user's or a built-in function that returns one value.
  private Found function(Name name, List<SqlType> parameters) {
    for (Routine each : ddl.schema().routines(name)) {
      if (RoutineLookup.oids(each.inputs()).equals(oids(parameters))) {
        return found(each);
      }
    }
    BoundFunction builtIn =
        ddl.functions().resolve(name.qualified().replaceFirst("^pg_catalog\\.", ""), parameters);
    requirePlain(
        !(builtIn.overload().body() instanceof AggregateFunction
            || builtIn.overload().body() instanceof TableFunction));
    return new Found(new Callee(0, name.text()), parameters, builtIn.type());
  }

  private Found found(Routine routine) {
    requirePlain(routine.routineKind() == RoutineCommand.Kind.FUNCTION && !routine.returnsSet());
    if (!ddl.statement().rights().allows(ddl.schema().entry(routine.id()), Privilege.EXECUTE)) {
      throw Privileges.denied(
          "the caller lacks EXECUTE on the function " + Names.quote(routine.name()));
    }
    return new Found(
        new Callee(routine.id(), null),
        routine.inputs().stream().map(Routine.Parameter::type).toList(),
        routine.result());
  }

  private static void requirePlain(boolean plain) {
    require(plain, "the function must be a plain one that returns one value");
  }

  private static void require(boolean valid, String message) {
    if (!valid) {
      throw new SqlException(SqlState.INVALID_OBJECT_DEFINITION, message);
    }
  }

  /// Returns whether a cast is between an enum and text, which outside `varve.strict` needs no
  /// definition.
  boolean isBuiltIn(ObjectCommand.Cast cast) {
    List<SqlType> types = List.of(ddl.type(cast.source()), ddl.type(cast.target()));
    return !ddl.schema().isStrict()
        && types.stream().anyMatch(SqlType::isString)
        && types.stream().anyMatch(type -> type.definition() instanceof EnumType);
  }

  void create(ObjectCommand.CreateCast create) {
    SqlType source = ddl.type(create.cast().source());
    SqlType target = ddl.type(create.cast().target());
    if (create.function() == null && isBuiltIn(create.cast())) {
      ddl.statement().notice(Notice.of("casts between an enum and text are built in; skipping"));
      return;
    }
    if (!owns(source) && !owns(target)) {
      throw Privileges.denied("must be owner of type " + source + " or type " + target);
    }
    require(
        Routine.oid(source) != Routine.oid(target),
        "source data type and target data type are the same");
    if (UserCast.find(ddl.schema(), source, target) != null
        || StrictCasts.isListed(source, target)) {
      throw new SqlException(
          SqlState.DUPLICATE_OBJECT, UserCast.describe(source, target) + " already exists");
    }
    if (source.domain() != null || target.domain() != null) {
      ddl.statement()
          .notice(
              Notice.warning(
                  SqlState.WRONG_OBJECT_TYPE,
                  "cast will be ignored because one of its types is a domain"));
    }
    DatabaseObjects casts = new DatabaseObjects(ddl, EntryKind.CAST);
    UserCast cast =
        new UserCast(
            ddl.editor().newId(),
            casts.database(),
            source,
            target,
            create.function() == null ? null : callee(create.function(), source, target),
            create.context());
    casts.add(cast);
    StoredExpressions.requireUnaffected(ddl, ddl.schema().entry(cast.id()));
  }

  private Callee callee(RoutineCommand.Signature signature, SqlType source, SqlType target) {
    RoutineLookup lookup = new RoutineLookup(ddl.schema());
    Found function =
        signature.parameters() == null
            ? found((Routine) lookup.find(signature).definition())
            : function(
                signature.name(),
                signature.parameters().stream().map(each -> lookup.type(each.type())).toList());
    if (function.parameters.size() > 1) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, "the function of a cast can have only one parameter");
    }
    require(
        function.parameters.size() == 1
            && (function.parameters.getFirst().isSame(source)
                || Polymorphism.isPlaceholder(function.parameters.getFirst())),
        "argument of cast function must match source data type");
    require(
        function.result.isSame(target),
        "return data type of cast function must match target data type");
    return function.callee;
  }

  private boolean owns(SqlType type) {
    return UserTypes.id(type) == 0
        ? ddl.statement().caller().isAdministrator()
        : ddl.statement().rights().allows(ddl.schema().entry(UserTypes.id(type)), Privilege.OWNER);
  }

  Entry find(ObjectCommand.Cast named) {
    SqlType source = ddl.type(named.source());
    SqlType target = ddl.type(named.target());
    UserCast cast = UserCast.find(ddl.schema(), source, target);
    if (cast == null) {
      throw new SqlException(
          SqlState.UNDEFINED_OBJECT, UserCast.describe(source, target) + " does not exist");
    }
    return ddl.schema().entry(cast.id());
  }
}
