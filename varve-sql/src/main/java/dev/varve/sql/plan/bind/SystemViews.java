package dev.varve.sql.plan.bind;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.SystemTable;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.compose.Projection;
import dev.varve.sql.plan.compose.Relation;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Query;
import java.util.ArrayList;
import java.util.List;

/// Binds the relations of `pg_catalog` and `information_schema`.
record SystemViews(Binder binder) {
  Relation read(SystemTable table, String alias) {
    String sql = table.query();
    if (sql == null) {
      Relation rows = RelationBinder.scan(table.table(), alias);
      rows.columns().stream().skip(table.columns().size()).forEach(Var::markImplicit);
      return rows;
    }
    Query query = (Query) Parser.parse(sql, binder::charge).statement();
    Relation rows =
        binder.resolver.insideSystemView(sql, () -> binder.queries().bind(query, Scope.empty()));
    List<String> names = table.columns().stream().map(Column::name).toList();
    if (!names.containsAll(rows.names())) {
      throw new IllegalStateException(table.name() + " lacks one of " + rows.names());
    }
    Projection projection = new Projection(rows.plan());
    List<Var> columns = new ArrayList<>();
    for (Column column : table.columns()) {
      int position = rows.names().indexOf(column.name());
      Scalar value = position < 0 ? Scalars.NULL : rows.columns().get(position);
      columns.add(projection.add(Scalars.cast(value, column.type())));
    }
    return new Relation(projection.over(rows.plan()), columns, names);
  }
}
