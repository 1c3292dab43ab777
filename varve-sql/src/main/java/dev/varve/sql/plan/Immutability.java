package dev.varve.sql.plan;

import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.type.ObjectIdType;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.range.RangeType;
import dev.varve.sql.type.time.TimeArithmetic;
import java.util.List;
import java.util.stream.IntStream;

/// Decides whether an expression has the same value in every session and at any time, as those of
/// indexes and generated columns must.
public final class Immutability {
  private Immutability() {}

  /// Returns whether the value depends on the columns alone.
  public static boolean holds(Scalar expression) {
    return !Scalars.any(expression, Immutability::varies);
  }

  private static boolean varies(Scalar node) {
    if (node instanceof Scalar.Call call) {
      List<SqlType> parameters = call.function().parameterTypes();
      boolean mayFormat =
          !call.type().isNumeric()
              && !isTemporal(call.type())
              && !call.type().isArray()
              && RangeType.of(call.type()) == null
              && !call.type().equals(SqlType.BOOLEAN);
      // Text and JSON that are made from a value show its labels and the names of its fields.
      boolean writesText =
          (isText(call.type()) || call.type().isJson())
              && !call.name().equals("element")
              && !call.name().startsWith("field ");
      return !call.function().deterministic()
          || IntStream.range(0, call.args().size())
              .anyMatch(
                  i ->
                      converts(call.arg(i).type(), parameters.get(i))
                          || (mayFormat && isTemporal(call.arg(i).type()))
                          || (writesText && hasVaryingText(call.arg(i).type())));
    }
    if (!(node instanceof Scalar.Apply apply)) {
      return node instanceof Subquery;
    }
    if (apply.is(Op.CAST)) {
      return converts(apply.arg(0).type(), apply.type());
    }
    // Comparing or subtracting two instants needs no time zone, but mixing them with others does.
    return !apply.is(Op.CASE)
        && apply.args().stream().anyMatch(arg -> isInstant(arg.type()))
        && apply.args().stream().anyMatch(arg -> isTemporal(arg.type()) && !isInstant(arg.type()));
  }

  /// Returns whether a conversion depends on the time zone, a date style or an enum's labels.
  private static boolean converts(SqlType from, SqlType to) {
    if (from.isArray() && to.isArray()) {
      return converts(from.element(), to.element());
    }
    if (TimeArithmetic.isTime(to) && !from.isSame(to) && !isText(from)) {
      return isInstant(from) || to.kind() != SqlType.Kind.TIME;
    }
    if (isTemporal(from) && isTemporal(to)) {
      return isInstant(from) != isInstant(to);
    }
    return (isText(from) && hasVaryingText(to)) || (isText(to) && hasVaryingText(from));
  }

  private static boolean hasVaryingText(SqlType type) {
    return UserTypes.anyPart(
        type,
        part ->
            isTemporal(part)
                || ObjectIdType.isIn(part)
                || (!part.isArray() && UserTypes.id(part.base()) != 0));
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
