package dev.varve.sql.function;

import static dev.varve.sql.function.ScalarFunction.Trait.ACCEPTS_NULL;
import static dev.varve.sql.function.ScalarFunction.Trait.VARIADIC;

/// Functions that take values of any type.
final class ValueFunctions {

  private ValueFunctions() {}

  static void addTo(Builtins table) {
    table.add(
        "num_nonnulls(any) integer", a -> Builtins.present(a).count(), VARIADIC, ACCEPTS_NULL);
    table.add(
        "num_nulls(any) integer",
        a -> a.count() - Builtins.present(a).count(),
        VARIADIC,
        ACCEPTS_NULL);
  }
}
