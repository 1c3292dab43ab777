package dev.varve.sql.function;

import dev.varve.sql.type.Arithmetic;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.List;

/// The functions behind arithmetic operators and `||`, which users' aggregates name as their steps.
final class OperatorFunctions {
  private OperatorFunctions() {}

  static void addTo(Builtins table) {
    for (String type : List.of("int2", "int4", "int8", "float4", "float8")) {
      arithmetic(table, type, type, List.of("pl", "mi", "mul", "div"));
    }
    arithmetic(table, "numeric", "numeric_", List.of("add", "sub", "mul", "div"));
    table.add(
        "textcat(text, text) text",
        a -> {
          a.context().chargeScratch(Values.sizeOfAll(a.values()));
          return Casts.assign(a.text(0) + a.text(1), SqlType.TEXT);
        });
  }

  private static void arithmetic(Builtins table, String type, String prefix, List<String> names) {
    String signature = "(" + type + ", " + type + ") " + type;
    for (int i = 0; i < names.size(); i++) {
      char operator = "+-*/".charAt(i);
      table.add(
          prefix + names.get(i) + signature,
          a -> Arithmetic.apply(operator, a.get(0), a.get(1), a.resultType()));
    }
    table.add(
        prefix + "larger" + signature, a -> a.get(Values.compare(a.get(0), a.get(1)) >= 0 ? 0 : 1));
    table.add(
        prefix + "smaller" + signature,
        a -> a.get(Values.compare(a.get(0), a.get(1)) <= 0 ? 0 : 1));
  }
}
