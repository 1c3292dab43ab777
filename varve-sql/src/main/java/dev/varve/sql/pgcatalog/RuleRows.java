package dev.varve.sql.pgcatalog;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.plan.bind.Binder;
import dev.varve.sql.type.SqlException;
import java.util.List;
import java.util.StringJoiner;

/// The rows of `pg_rewrite`. PostgreSQL keeps a view's query as a rule, and Varve has no others.
final class RuleRows {
  private RuleRows() {}

  static void addTo(SystemCatalog catalog, FunctionRegistry functions) {
    catalog.perEntry(
        "pg_rewrite",
        (rows, entry) -> {
          if (entry.query() != null) {
            rows.add(
                "oid rulename ev_class ev_type is_instead ev_qual ev_action",
                Oids.ofRule(entry.id()),
                "_RETURN",
                Oids.of(entry),
                "1",
                true,
                "<>",
                rows.needs("ev_action") ? action(rows.schema(), functions, entry) : "");
          }
        });
  }

  /// Writes the part of PostgreSQL's query tree that says from which table each column comes.
  private static String action(Schema schema, FunctionRegistry functions, Entry view) {
    StringJoiner targets = new StringJoiner(" ", "({QUERY :commandType 1 :targetList (", ")})");
    try {
      List<ResultColumn> columns = new Binder(schema, functions, List.of()).describe(view);
      for (int i = 0; i < view.definition().columns().size(); i++) {
        targets.add(
            "{TARGETENTRY :resno %s :resorigtbl %s :resorigcol %s :resjunk false}"
                .formatted(i + 1, columns.get(i).tableOid(), columns.get(i).columnNumber()));
      }
    } catch (SqlException _) {
      // A view that needs a missing plugin must not hide the others. Reading it reports the error.
    }
    return targets.toString();
  }
}
