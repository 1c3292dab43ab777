package dev.varve.sql.pgcatalog;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PgConstraint;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.catalog.SystemTable;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.plan.bind.Binder;
import dev.varve.sql.plan.bind.Meanings;
import dev.varve.sql.syntax.Identifiers;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.type.SqlException;
import java.util.List;
import java.util.Set;

/// The rows of `pg_depend` for views that group by a primary key and read other columns of its
/// table. A dump must create such a view after the key.
record GroupingKeyRows(FunctionRegistry functions) {
  void add(Rows rows, Entry entry) {
    StoredQuery query = entry.query();
    if (query == null || !Identifiers.words(query.sql()).contains("group")) {
      return;
    }
    for (int table : keyedTables(rows.schema(), query)) {
      for (PgConstraint key : PgConstraint.of(rows.schema().entry(table))) {
        if (key.type() == 'p') {
          rows.add(
              "classid objid objsubid refclassid refobjid refobjsubid deptype",
              SystemTable.named("pg_rewrite").oid(),
              Oids.ofRule(entry.id()),
              0,
              SystemTable.named("pg_constraint").oid(),
              key.oid(),
              0,
              "n");
        }
      }
    }
  }

  private Set<Integer> keyedTables(Schema schema, StoredQuery query) {
    try {
      Query tree = (Query) Parser.parse(query.sql()).statement();
      return Meanings.of(new Binder(schema, functions, List.of()), tree, query).keyedTables();
    } catch (SqlException _) {
      // The view calls a function that the application has not registered.
      return Set.of();
    }
  }
}
