package dev.varve.sql.plan.bind;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.CollatedType;
import dev.varve.sql.type.Collation;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Binds `COLLATE`, and passes collations from operands to results.
record Collating(Binder binder, Scope scope) {
  /// Returns the collation that an expression ends with, or null.
  @Nullable Collation explicit(Expr expr) {
    if (!(expr instanceof Expr.Operation collate && collate.operator().equals("collate"))) {
      return null;
    }
    String schema = (String) ((Expr.Literal) collate.operands().get(1)).value();
    String name = (String) requireNonNull(((Expr.Literal) collate.operands().get(2)).value());
    return binder.resolver.collation(new Name(schema, name, collate.position()));
  }

  Scalar bind(Expr.Operation collate) {
    return apply(
        new ExprBinder(binder, scope).bind(collate.operands().getFirst()),
        requireNonNull(explicit(collate)));
  }

  /// Binds an operand of a comparison, to which the other one's `COLLATE` applies too.
  Scalar operand(Expr own, Expr other) {
    Scalar value = new ExprBinder(binder, scope).bind(own);
    Collation mine = explicit(own);
    Collation theirs = explicit(other);
    if (mine != null && theirs != null && !mine.equals(theirs)) {
      throw new SqlException(
          SqlState.COLLATION_MISMATCH,
          "collation mismatch between explicit collations "
              + Names.quote(mine.name())
              + " and "
              + Names.quote(theirs.name()));
    }
    return theirs == null || Collation.of(value.type()) == null ? value : apply(value, theirs);
  }

  private Scalar apply(Scalar value, Collation collation) {
    Collation present = Collation.of(value.type());
    SqlType type = value.type();
    // Stored definitions can have these collations on a value of any type.
    if (collation.isByCodePoint()
        && (present == null ? type.kind() != SqlType.Kind.NULL : present.isByCodePoint())) {
      return value;
    }
    boolean text =
        type.kind() == SqlType.Kind.NULL
            || (type.isString() && !(type.definition() instanceof CollatedType));
    return binder.types.cast(value, collation.apply(text ? SqlType.TEXT : type.base()));
  }

  /// Gives the text that a call returns the collation of its arguments.
  static Scalar derived(Scalar result, List<Scalar> args) {
    if (result.type().kind() == SqlType.Kind.TEXT) {
      for (Scalar arg : args) {
        if (arg.type().definition() instanceof CollatedType collated) {
          return Scalars.cast(result, collated.type());
        }
      }
    }
    return result;
  }
}
