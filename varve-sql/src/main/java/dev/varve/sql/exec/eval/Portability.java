package dev.varve.sql.exec.eval;

import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.type.ObjectIdType;
import dev.varve.sql.type.SqlType;
import java.util.Set;
import java.util.function.Predicate;

/// Decides whether threads other than the statement's may evaluate an expression.
public final class Portability {
  /// The stable functions that read nothing of the session but its zone and formats.
  private static final Set<String> READ_ONLY_SETTINGS =
      Set.of("date_trunc", "date_part", "extract", "timezone", "to_char", "to_date", "date");

  private Portability() {}

  /// Returns whether they may.
  ///
  /// @param fixed finds the parts that are the same for all rows, which the statement's thread
  ///   evaluates beforehand
  public static boolean holds(Scalar scalar, Predicate<Scalar> fixed) {
    if (fixed.test(scalar)) {
      return !Scalars.any(
          scalar,
          part ->
              (part instanceof Scalar.Call call && call.function().routine() != 0)
                  || (part instanceof Subquery subquery && subquery.isVolatile()));
    }
    boolean allowed =
        switch (scalar) {
          case Subquery _ -> false;
          case Scalar.Call call ->
              call.function().routine() == 0
                  && call.function().stable()
                  && (call.function().deterministic() || READ_ONLY_SETTINGS.contains(call.name()))
                  && !call.function()
                      .overload()
                      .traits()
                      .contains(ScalarFunction.Trait.TRANSACTIONAL)
                  && !usesCatalog(call);
          default -> !(scalar.is(Op.CAST) && usesCatalog(scalar));
        };
    return allowed && scalar.args().stream().allMatch(arg -> holds(arg, fixed));
  }

  /// A domain's check can run any code, and the name of an object depends on the session.
  private static boolean usesCatalog(Scalar conversion) {
    return UserTypes.anyPart(conversion.type(), part -> part.domain() != null)
        || hasNames(conversion.type())
        || conversion.args().stream().anyMatch(arg -> hasNames(arg.type()));
  }

  private static boolean hasNames(SqlType type) {
    return UserTypes.anyPart(type, ObjectIdType::isIn);
  }
}
