package dev.varve.sql.plan.bind;

import dev.varve.sql.catalog.Callee;
import dev.varve.sql.catalog.Routine;
import dev.varve.sql.catalog.UserCast;
import dev.varve.sql.catalog.UserOperator;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.typing.Polymorphism;
import dev.varve.sql.plan.typing.RoutineOverloads;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.CastContext;
import dev.varve.sql.type.EnumType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Applies users' operators and casts.
record UserOperations(Binder binder, Scope scope) {
  /// Applies a user's operator if it fits better than a built-in one, and otherwise that.
  Scalar operator(Name symbol, List<Scalar> operands, Function<List<Scalar>, Scalar> builtIn) {
    UserOperator own = choose(symbol, operands);
    if (own == null) {
      return withImplicitCasts(operands, builtIn);
    }
    binder.resolver.noteRoutine(symbol, own);
    return call(own.function(), own.operands(), operands);
  }

  /// Returns whether a user's operator or cast may apply to these operands.
  boolean concern(Name symbol, List<Scalar> operands) {
    return choose(symbol, operands) != null
        || (!binder.schema().catalog().casts().isEmpty()
            && !operands.getFirst().type().isSame(operands.getLast().type())
            && operands.stream()
                .flatMap(each -> casts(each).stream())
                .anyMatch(
                    cast ->
                        cast.context() == CastContext.IMPLICIT
                            && operands.stream()
                                .anyMatch(each -> each.type().isSame(cast.target()))));
  }

  private @Nullable UserOperator choose(Name symbol, List<Scalar> operands) {
    List<UserOperator> named = binder.resolver.operators(symbol);
    if (named.isEmpty()) {
      return null;
    }
    List<SqlType> types = binder.types.argumentTypes(operands);
    List<UserOperator> fitting =
        named.stream().filter(each -> fits(each, operands, types)).toList();
    int most = fitting.stream().mapToInt(each -> exactOperands(each, types)).max().orElse(0);
    List<UserOperator> best =
        fitting.stream().filter(each -> exactOperands(each, types) == most).toList();
    if (best.isEmpty()
        || (symbol.schema() == null
            && binder.strict.hasOperator(symbol.text(), types, most == types.size()))) {
      return null;
    }
    if (best.stream().map(UserOperator::operands).distinct().count() > 1) {
      throw new SqlException(
              SqlState.AMBIGUOUS_FUNCTION, "operator is not unique: " + symbol.text())
          .withHint("Add casts to the operands.");
    }
    return best.getFirst();
  }

  private boolean fits(UserOperator operator, List<Scalar> operands, List<SqlType> types) {
    Polymorphism placeholders = new Polymorphism();
    return operator.operands().size() == types.size()
        && IntStream.range(0, types.size())
            .allMatch(
                i -> {
                  SqlType wanted = operator.operands().get(i);
                  SqlType given = types.get(i);
                  return Polymorphism.isPlaceholder(wanted)
                      ? placeholders.add(wanted, given)
                      : Polymorphism.isUnknown(given)
                          || RoutineOverloads.isImplicit(given, wanted)
                          || (isUndeclared(operands.get(i))
                              && given.isInteger()
                              && wanted.isInteger())
                          || find(operands.get(i), wanted, CastContext.IMPLICIT) != null;
                });
  }

  /// A literal counts as having the type of the other operand.
  private static int exactOperands(UserOperator operator, List<SqlType> types) {
    int count = 0;
    for (int i = 0; i < types.size(); i++) {
      SqlType type = types.get(Polymorphism.isUnknown(types.get(i)) ? types.size() - 1 - i : i);
      count +=
          !Polymorphism.isUnknown(type)
                  && Routine.oid(type) == Routine.oid(operator.operands().get(i))
              ? 1
              : 0;
    }
    return count;
  }

  private boolean isUndeclared(Scalar value) {
    return value instanceof Scalar.Parameter && !binder.strict.declaredParameters;
  }

  private Scalar call(Callee function, List<SqlType> parameters, List<Scalar> args) {
    if (function.builtIn() == null) {
      return new RoutineBinder(binder, scope)
          .call((Routine) binder.schema().entry(function.routine()).definition(), args);
    }
    List<Scalar> converted = new ArrayList<>();
    for (Scalar value : args) {
      SqlType type = parameters.get(converted.size());
      converted.add(
          Polymorphism.isPlaceholder(type)
              ? value
              : binder.types.cast(cast(value, type, CastContext.IMPLICIT), type));
    }
    return new ExprBinder(binder, scope).function(function.builtIn(), converted);
  }

  /// Applies a built-in operator or function. If there is none for the arguments, tries each of
  /// their implicit casts.
  Scalar withImplicitCasts(List<Scalar> args, Function<List<Scalar>, Scalar> builtIn) {
    if (binder.schema().catalog().casts().isEmpty()) {
      return builtIn.apply(args);
    }
    try {
      return builtIn.apply(new ArrayList<>(args));
    } catch (SqlException e) {
      if (e.state() != SqlState.UNDEFINED_FUNCTION && e.state() != SqlState.DATATYPE_MISMATCH) {
        throw e;
      }
      // PostgreSQL's operators take any enum, so no cast leads to them.
      for (UserCast cast :
          args.stream()
              .flatMap(each -> casts(each).stream())
              .filter(
                  each ->
                      each.context() == CastContext.IMPLICIT
                          && !(each.target().definition() instanceof EnumType))
              .distinct()
              .toList()) {
        List<Scalar> converted = new ArrayList<>(args);
        converted.replaceAll(each -> casts(each).contains(cast) ? apply(cast, each) : each);
        try {
          return noted(cast, builtIn.apply(converted));
        } catch (SqlException other) {
          e.addSuppressed(other);
        }
      }
      throw e;
    }
  }

  /// A Java string is `varchar` to PostgreSQL's driver, and `text` to Varve's.
  private List<UserCast> casts(Scalar value) {
    if (binder.schema().catalog().casts().isEmpty()
        || Polymorphism.isUnknown(binder.types.argumentTypes(List.of(value)).getFirst())) {
      return List.of();
    }
    List<UserCast> own = binder.resolver.casts(value.type().base());
    return isUndeclared(value) && value.type().equals(SqlType.TEXT)
        ? Rels.concat(binder.resolver.casts(SqlType.VARCHAR), own)
        : own;
  }

  /// Returns the user's cast that converts a value in a context, or null.
  @Nullable UserCast find(Scalar value, SqlType target, CastContext use) {
    for (UserCast each : casts(value)) {
      if (Routine.oid(each.target()) == Routine.oid(target.base())
          && each.context().appliesIn(use)) {
        return each;
      }
    }
    return null;
  }

  /// Applies the user's cast to a type, or returns the value as it is if there is none.
  Scalar cast(Scalar value, SqlType target, CastContext use) {
    UserCast cast =
        find(
            value, target,
            use); // Every type has an explicit cast through text, so such an expression does not
    // depend on a user's.
    return cast == null
            || (use == CastContext.EXPLICIT
                && cast.function() == null
                && (cast.source().isString() || cast.target().isString()))
        ? value
        : noted(cast, apply(cast, value));
  }

  private Scalar noted(UserCast cast, Scalar result) {
    binder.resolver.noteRoutine(new Name(cast.name(), -1), cast);
    return result;
  }

  private Scalar apply(UserCast cast, Scalar value) {
    return cast.function() == null
        ? Scalars.cast(
            value.type().isString() ? value : Scalars.cast(value, SqlType.TEXT), cast.target())
        : call(cast.function(), List.of(cast.source()), List.of(value));
  }
}
