package dev.varve.sql.plan.bind;

import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.DateStyle;
import dev.varve.sql.type.IntervalStyle;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.SqlType.Kind;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.Zone;
import java.time.Instant;
import java.util.List;

/// Binds what depends on the session's zone, date style or clock. A plan is cached and shared, so
/// these are read when it runs.
final class SessionTime {
  /// Thrown when the meaning of a literal turns out to depend on the session.
  private static final class NeedsSession extends RuntimeException {
    private static final long serialVersionUID = 1;

    NeedsSession() {
      super(null, null, false, false);
    }
  }

  private static final TypeContext NO_SESSION =
      new TypeContext() {
        @Override
        public Zone zone() {
          throw new NeedsSession();
        }

        @Override
        public Instant now() {
          throw new NeedsSession();
        }

        @Override
        public DateStyle dateStyle() {
          throw new NeedsSession();
        }

        @Override
        public IntervalStyle intervalStyle() {
          throw new NeedsSession();
        }
      };

  private SessionTime() {}

  /// Returns whether a name reads the clock, unless a column has it: these words are not reserved.
  static boolean isClock(Expr.ColumnName name) {
    return name.table() == null
        && (name.name().equals("current_time") || name.name().equals("localtime"));
  }

  /// Converts a quoted literal now if every session reads it alike, and otherwise in each run.
  static Scalar literal(Scalar.Constant literal, SqlType type) {
    Object text = literal.value();
    try {
      return new Scalar.Constant(
          text == null ? null : Casts.convert(text, SqlType.NULL, type, true, NO_SESSION), type);
    } catch (NeedsSession _) {
      return Scalars.cast(literal, type);
    }
  }

  /// Rewrites `column::timestamptz op instant` as a comparison of the column with a local time, so
  /// that indexes and the bounds of segments apply. Other conditions are returned as they are.
  static Scalar onColumn(FunctionRegistry functions, Scalar condition) {
    if (!(condition instanceof Scalar.Apply test) || !test.op().isComparison()) {
      return condition;
    }
    boolean mirrored = isConvertedColumn(test.arg(1));
    Scalar converted = test.arg(mirrored ? 1 : 0);
    Scalar instant = test.arg(mirrored ? 0 : 1);
    Op op = mirrored ? test.op().mirrored() : test.op();
    if (op == Op.NE
        || !isConvertedColumn(converted)
        || !Scalars.columns(List.of(instant)).isEmpty()
        || !Scalars.subqueries(List.of(instant)).isEmpty()
        || Scalars.isVolatile(instant)) {
      return condition;
    }
    String bound = op == Op.GT || op == Op.LE ? "last_local_time" : "first_local_time";
    Scalar local =
        new Scalar.Call(bound, functions.resolve(bound, List.of(instant.type())), List.of(instant));
    Scalar direct = Scalars.test(op, converted.arg(0), local);
    // In an hour that occurs twice, no local time equals an instant of the first.
    return op == Op.EQ ? Scalars.join(Op.AND, List.of(direct, condition)) : direct;
  }

  private static boolean isConvertedColumn(Scalar value) {
    return value instanceof Scalar.Apply cast
        && cast.op() == Op.CAST
        && cast.type().equals(SqlType.TIMESTAMPTZ)
        && (cast.arg(0).type().kind() == Kind.TIMESTAMP || cast.arg(0).type().kind() == Kind.DATE)
        && !Scalars.columns(cast.args()).isEmpty();
  }
}
