package dev.varve.sql.pgcatalog;

import dev.varve.sql.catalog.Callee;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PgRoles;
import dev.varve.sql.catalog.Routine;
import dev.varve.sql.catalog.UserCast;
import dev.varve.sql.catalog.UserOperator;
import dev.varve.sql.function.BuiltinRoutines;
import dev.varve.sql.type.SqlType;
import java.util.Comparator;
import java.util.List;

/// The rows of users' operators and casts.
final class OperatorRows {
  private OperatorRows() {}

  static void addTo(SystemCatalog catalog) {
    catalog.perEntry("pg_operator", OperatorRows::operator);
    catalog.perEntry("pg_cast", OperatorRows::cast);
  }

  private static void operator(Rows rows, Entry entry) {
    if (entry.definition() instanceof UserOperator operator) {
      List<SqlType> operands = operator.operands();
      rows.add(
          "oid oprname oprnamespace oprowner oprkind oprleft oprright oprresult oprcode",
          Oids.of(entry),
          entry.name(),
          Oids.of(entry.namespace()),
          PgRoles.owner(entry),
          operands.size() == 1 ? "l" : "b",
          operands.size() == 1 ? 0 : Routine.oid(operands.getFirst()),
          Routine.oid(operands.getLast()),
          Routine.oid(operator.result()),
          oid(operator.function(), operands));
    }
  }

  private static void cast(Rows rows, Entry entry) {
    if (entry.definition() instanceof UserCast cast) {
      Callee function = cast.function();
      rows.add(
          "oid castsource casttarget castfunc castcontext castmethod",
          Oids.of(entry),
          Routine.oid(cast.source()),
          Routine.oid(cast.target()),
          function == null ? 0 : oid(function, List.of(cast.source())),
          cast.context().code(),
          function == null ? "i" : "f");
    }
  }

  private static long oid(Callee function, List<SqlType> parameters) {
    if (function.builtIn() == null) {
      return Oids.of(function.routine());
    }
    List<Long> wanted = parameters.stream().map(type -> (long) Routine.oid(type)).toList();
    return BuiltinRoutines.named(function.builtIn()).stream()
        .max(Comparator.comparing(each -> each.parameters().equals(wanted)))
        .map(BuiltinRoutines.Routine::oid)
        .orElse(0L);
  }
}
