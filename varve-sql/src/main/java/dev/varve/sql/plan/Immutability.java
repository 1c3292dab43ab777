package dev.varve.sql.plan;

import dev.varve.sql.type.SqlType;
import java.util.Set;
import java.util.stream.Stream;

/// Decides whether an expression has the same value in every session and at any time, as those of
/// indexes and generated columns must.
public final class Immutability {
  /// The functions whose result on a `timestamptz` does not depend on the session's time zone.
  private static final Set<String> ZONE_FREE =
      Set.of("timezone", "greatest", "least", "nullif", "isfinite", "to_micros");

  private Immutability() {}

  /// Returns whether the value depends on the columns alone.
  public static boolean holds(Scalar expression) {
    return !Scalars.any(expression, Immutability::varies);
  }

  private static boolean varies(Scalar node) {
    if (node instanceof Scalar.Call call) {
      return !call.function().deterministic()
          || (hasZone(call) && !ZONE_FREE.contains(call.name()));
    }
    if (!(node instanceof Scalar.Apply apply)) {
      return node instanceof Subquery;
    }
    if (apply.is(Op.CAST)) {
      SqlType from = apply.arg(0).type();
      boolean throughText =
          (isText(from) && isTemporal(apply.type())) || (isTemporal(from) && isText(apply.type()));
      return !(apply.arg(0) instanceof Scalar.Constant)
          && (throughText || isInstant(from) != isInstant(apply.type()));
    }
    // Comparing or subtracting two instants needs no time zone, but mixing them with others does.
    return apply.args().stream().anyMatch(arg -> isInstant(arg.type()))
        && apply.args().stream().anyMatch(arg -> isTemporal(arg.type()) && !isInstant(arg.type()));
  }

  private static boolean hasZone(Scalar.Call call) {
    return Stream.concat(call.args().stream().map(Scalar::type), Stream.of(call.type()))
            .anyMatch(Immutability::isInstant)
        && call.args().stream().anyMatch(arg -> !arg.type().isNumeric());
  }

  private static boolean isInstant(SqlType type) {
    return type.kind() == SqlType.Kind.TIMESTAMPTZ;
  }

  private static boolean isText(SqlType type) {
    return type.isString();
  }

  private static boolean isTemporal(SqlType type) {
    return type.isDateTime() || type.kind() == SqlType.Kind.INTERVAL;
  }
}
