package dev.varve.sql.routine;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.RowValue;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Strict;
import dev.varve.sql.type.Values;
import org.jspecify.annotations.Nullable;

/// Converts values for variables and results.
final class Conversions {
  private Conversions() {}

  /// Returns whether a plan for one type can read the other. Unlike equality, this includes the
  /// names of an anonymous row's fields.
  static boolean isIdentical(SqlType a, SqlType b) {
    return a.definition() == b.definition()
        ? a.equals(b)
        : a.equals(b)
            && (!(a.definition() instanceof RowType row)
                || row.fields().equals(((RowType) b.definition()).fields()));
  }

  /// Converts as an assignment would, or else through text.
  static @Nullable Object convert(
      StatementContext context, @Nullable Object value, SqlType from, SqlType to) {
    if (value == null) {
      return Casts.assign(null, to, context);
    }
    if (from == to && to.kind() != SqlType.Kind.OTHER) {
      return value;
    }
    if (value instanceof RowValue row && to.definition() instanceof RowType target) {
      return to.equals(RowType.RECORD)
          ? row
          : Casts.convert(
              row.definition().equals(target) && !target.isAnonymous()
                  ? row
                  : toRow(context, row.definition(), row.fields(), target),
              to,
              to,
              false,
              context);
    }
    if (to.equals(RowType.RECORD) || (to.definition() instanceof RowType && !from.isString())) {
      throw new SqlException(
          SqlState.DATATYPE_MISMATCH, "cannot use a value of type " + from + " as a row");
    }
    boolean direct =
        Casts.canCast(Values.typeOf(value, from), to)
            && !(value instanceof Boolean && to.isNumeric());
    return Casts.convert(
        direct ? value : Values.output(value, from, context),
        direct ? from : SqlType.TEXT,
        to,
        false,
        context);
  }

  /// Assigns fields by position. Missing ones are null, and surplus ones are ignored.
  static RowValue toRow(
      StatementContext context, RowType from, @Nullable Object @Nullable [] values, RowType to) {
    @Nullable Object[] fields = new Object[to.fields().size()];
    for (int i = 0; i < fields.length; i++) {
      boolean present = values != null && i < from.fields().size();
      fields[i] =
          convert(
              context,
              present ? requireNonNull(values)[i] : null,
              present ? from.fields().get(i).type() : SqlType.NULL,
              to.fields().get(i).type());
    }
    return new RowValue(to, fields);
  }

  /// Checks that rows of one type can be returned as another. Integers of any width count as one
  /// type, and so do strings.
  static void requireShape(RowType from, RowType to, String message) {
    if (from == to) {
      return;
    }
    if (from.fields().size() != to.fields().size()) {
      throw new SqlException(SqlState.DATATYPE_MISMATCH, message)
          .withDetail(
              "Number of returned columns (%d) does not match expected column count (%d)."
                  .formatted(from.fields().size(), to.fields().size()));
    }
    for (int i = 0; i < from.fields().size(); i++) {
      SqlType given = from.fields().get(i).type();
      SqlType wanted = to.fields().get(i).type();
      if ((!given.isString()
              && SqlType.common(given, wanted) == null
              && !Casts.isImplicit(given, wanted))
          || (differs(given, wanted) && Strict.isOn())) {
        throw new SqlException(SqlState.DATATYPE_MISMATCH, message)
            .withDetail(
                "Returned type %s does not match expected type %s in column %d."
                    .formatted(given, wanted, i + 1));
      }
    }
  }

  /// Returns whether PostgreSQL would see two types. A `text` may stand for any string there, and a
  /// `double precision` for a `real`.
  private static boolean differs(SqlType given, SqlType wanted) {
    if (given.equals(SqlType.TEXT)) {
      return !wanted.isString();
    }
    return given.kind() != SqlType.Kind.NULL
        && given.kind() != SqlType.Kind.OTHER
        && !(given.isFloat() && wanted.isFloat())
        && (given.kind() != wanted.kind()
            || (given.kind() == SqlType.Kind.TEXT && wanted.equals(SqlType.TEXT)));
  }

  /// Converts the value of `RETURN` or `RETURN NEXT`.
  static @Nullable Object result(
      StatementContext context, @Nullable Object value, SqlType from, SqlType to) {
    if (value instanceof RowValue row
        && to.definition() instanceof RowType target
        && !to.equals(RowType.RECORD)) {
      requireShape(
          row.definition(), target, "returned record type does not match expected record type");
    }
    return convert(context, value, from, to);
  }
}
