package dev.varve.sql.pgcatalog;

import static dev.varve.sql.function.ScalarFunction.Trait.ACCEPTS_NULL;
import static dev.varve.sql.function.ScalarFunction.Trait.STABLE;
import static dev.varve.sql.function.ScalarFunction.Trait.VARIADIC;
import static dev.varve.sql.function.ScalarFunction.Trait.VOLATILE;

import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PgRoles;
import dev.varve.sql.catalog.PgType;
import dev.varve.sql.catalog.SystemRow;
import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.function.BuiltinRoutines;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The rows of `pg_proc`, `pg_aggregate`, `pg_operator` and `pg_language` for what is written in
/// Java.
final class FunctionRows {
  private static final long INTERNAL = 12;

  /// The functions that an application registers are not dumped, so they count as built in.
  private static final long FIRST_REGISTERED = 14_000;

  private FunctionRows() {}

  static void addTo(SystemCatalog catalog, FunctionRegistry functions) {
    catalog.fixed(
        "pg_language",
        rows -> {
          language(rows, INTERNAL, "internal").set("lanpltrusted", false);
          language(rows, 14, "sql");
        });
    catalog.fixed(
        "pg_proc",
        rows ->
            BuiltinRoutines.all().stream()
                .filter(routine -> !routine.isOperator())
                .forEach(routine -> function(rows, routine)));
    catalog.live("pg_proc", rows -> registered(rows, functions));
    catalog.fixed("pg_aggregate", FunctionRows::aggregates);
    catalog.fixed("pg_operator", FunctionRows::operators);
  }

  private static SystemRow language(Rows rows, long oid, String name) {
    return rows.add("oid lanname lanowner lanpltrusted", oid, name, PgRoles.DEFAULT, true);
  }

  private static void registered(Rows rows, FunctionRegistry functions) {
    long oid = FIRST_REGISTERED;
    for (Map.Entry<String, List<ScalarFunction>> named : functions.registered().entrySet()) {
      for (ScalarFunction function : named.getValue()) {
        if (oid < Oids.FIRST) {
          function(rows, new BuiltinRoutines.Routine(oid++, named.getKey(), function));
        }
      }
    }
  }

  private static void function(Rows rows, BuiltinRoutines.Routine routine) {
    SystemRow row =
        rows.add(
            "oid proname pronamespace proowner prolang prosrc proparallel pronargs proargtypes"
                + " prorettype",
            routine.oid(),
            routine.name(),
            Oids.of(Namespace.PG_CATALOG.id()),
            PgRoles.DEFAULT,
            INTERNAL,
            routine.name(),
            "s",
            routine.parameters().size(),
            routine.parameters(),
            routine.result());
    ScalarFunction function = routine.function();
    if (function == null) {
      row.set("proisstrict", true).set("provolatile", "i");
      return;
    }
    Set<ScalarFunction.Trait> traits = function.traits();
    List<Long> parameters = routine.parameters();
    row.set("pronargdefaults", parameters.size() - function.required())
        .set("proisstrict", !traits.contains(ACCEPTS_NULL))
        .set("provariadic", traits.contains(VARIADIC) ? parameters.getLast() : 0L)
        .set("provolatile", traits.contains(VOLATILE) ? "v" : traits.contains(STABLE) ? "s" : "i");
    if (function.body() instanceof AggregateFunction aggregate) {
      row.set("prokind", aggregate.form() == AggregateFunction.Form.WINDOW ? "w" : "a")
          .set("proisstrict", false);
    } else if (function.body() instanceof TableFunction table) {
      row.set("proretset", true).set("prorows", 100);
      if (table.shape() != TableFunction.Shape.VALUES) {
        row.set("prorettype", PgType.of(RowType.RECORD).oid());
      }
      if (table.shape() == TableFunction.Shape.ROWS) {
        outputs(row, parameters, table.columns());
      }
    }
  }

  private static void outputs(SystemRow row, List<Long> inputs, List<TableFunction.Field> columns) {
    List<Long> types = new ArrayList<>(inputs);
    List<String> modes = new ArrayList<>(Collections.nCopies(inputs.size(), "i"));
    List<String> names = new ArrayList<>(Collections.nCopies(inputs.size(), ""));
    for (TableFunction.Field column : columns) {
      types.add(BuiltinRoutines.typeOid(column.type()));
      modes.add("o");
      names.add(column.name());
    }
    row.set("proallargtypes", types).set("proargmodes", modes).set("proargnames", names);
  }

  private static void aggregates(Rows rows) {
    for (BuiltinRoutines.Routine routine : BuiltinRoutines.all()) {
      if (routine.function() != null
          && routine.function().body() instanceof AggregateFunction aggregate
          && aggregate.form() != AggregateFunction.Form.WINDOW) {
        rows.add(
            "aggfnoid aggtranstype aggkind",
            routine.oid(),
            PgType.INTERNAL,
            switch (aggregate.form()) {
              case ORDERED_SET -> "o";
              case HYPOTHETICAL -> "h";
              default -> "n";
            });
      }
    }
  }

  private static void operators(Rows rows) {
    for (BuiltinRoutines.Routine routine : BuiltinRoutines.all()) {
      ScalarFunction function = routine.function();
      if (routine.isOperator() && function != null) {
        List<SqlType> operands = function.parameters();
        SqlType left = operands.size() == 2 ? operands.getFirst() : null;
        operator(rows, routine.oid(), routine.name(), left, operands.getLast(), function.result())
            .set("oprcanmerge", routine.name().equals("="))
            .set("oprcanhash", routine.name().equals("="));
      }
    }
  }

  private static SystemRow operator(
      Rows rows, long oid, String symbol, @Nullable SqlType left, SqlType right, SqlType result) {
    return rows.add(
        "oid oprname oprnamespace oprowner oprkind oprleft oprright oprresult",
        oid,
        symbol,
        Oids.of(Namespace.PG_CATALOG.id()),
        PgRoles.DEFAULT,
        left == null ? "l" : "b",
        left == null ? 0 : BuiltinRoutines.typeOid(left),
        BuiltinRoutines.typeOid(right),
        BuiltinRoutines.typeOid(result));
  }
}
