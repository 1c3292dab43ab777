package dev.varve.sql.plan.bind;

import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.SystemTable;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Var;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// The bound entries of a select list or of `RETURNING`, with `*` expanded.
record SelectList(List<Scalar> values, List<String> names) {
  static SelectList bind(List<Query.Item> items, Binder binder, Scope scope) {
    SelectList list = new SelectList(new ArrayList<>(), new ArrayList<>());
    for (Query.Item written : items) {
      Query.Item item =
          new Query.Item(
              new VariableBinder(binder).expanded(written.expr(), scope), written.alias());
      if (item.expr() instanceof Expr.Star star) {
        for (Scope.Field field : scope.expand(star)) {
          list.values.add(scope.mention(field, star.position()));
          list.names.add(field.name());
        }
      } else if (item.expr() instanceof Expr.Operation all && all.operator().equals("fields")) {
        Scalar row = new ExprBinder(binder, scope).bind(all.operands().getFirst());
        list.values.addAll(Composites.fields(row));
        Composites.rowType(row.type()).fields().forEach(field -> list.names.add(field.name()));
      } else {
        list.values.add(new ExprBinder(binder, scope).bind(item.expr()));
        list.names.add(nameOf(item));
      }
      Binder.checkWidth(list.values.size(), item.expr().position());
    }
    return list;
  }

  private static String nameOf(Query.Item item) {
    return item.alias() == null ? nameOf(item.expr(), "?column?") : item.alias();
  }

  static String nameOf(Expr expr) {
    return nameOf(expr, "?column?");
  }

  private static Expr withoutCasts(Expr expr) {
    return expr instanceof Expr.Cast cast ? withoutCasts(cast.operand()) : expr;
  }

  private static String nameOf(Expr expr, String otherwise) {
    return switch (expr) {
      case Expr.ColumnName e -> e.name();
      case Expr.Call e -> e.name().toLowerCase(Locale.ROOT);
      case Expr.Cast e -> nameOf(withoutCasts(e), e.type().name().replace("\"", ""));
      case Expr.Operation e when e.operator().startsWith("array") -> "array";
      case Expr.Operation e when e.operator().equals("row") -> "row";
      case Expr.Operation e when e.operator().equals("collate") ->
          nameOf(e.operands().getFirst(), otherwise);
      case Expr.Operation e when e.operator().equals("path") ->
          e.operands().reversed().stream()
              .filter(step -> Composites.is(step, "field"))
              .map(
                  step ->
                      String.valueOf(
                          ((Expr.Literal) ((Expr.Operation) step).operands().getFirst()).value()))
              .findFirst()
              .orElse(nameOf(e.operands().getFirst(), otherwise));
      case Expr.Case _ -> "case";
      case Expr.Exists _ -> "exists";
      case Expr.Subquery e
          when e.query().body() instanceof Query.Select select && !select.items().isEmpty() ->
          nameOf(select.items().getFirst());
      default -> otherwise;
    };
  }

  /// Returns the entry that a position or a bare name refers to, or -1.
  int indexOf(Expr expr) {
    if (expr instanceof Expr.Literal(Long position, int at)) {
      if (position < 1 || position > names.size()) {
        throw new SqlException(
                SqlState.INVALID_COLUMN_REFERENCE,
                "position " + position + " is not in the select list")
            .at(at);
      }
      return position.intValue() - 1;
    }
    if (!(expr instanceof Expr.ColumnName name) || name.table() != null) {
      return -1;
    }
    int first = names.indexOf(name.name());
    for (int i = first + 1; first >= 0 && i < names.size(); i++) {
      if (names.get(i).equals(name.name()) && !values.get(i).equals(values.get(first))) {
        throw new SqlException(
                SqlState.AMBIGUOUS_COLUMN,
                Names.quote(name.name()) + " names several columns of the select list")
            .at(expr.position());
      }
    }
    return first;
  }

  List<ResultColumn> describe() {
    List<ResultColumn> columns = new ArrayList<>();
    for (int i = 0; i < names.size(); i++) {
      Scalar value = values.get(i);
      if (value instanceof Var column && column.table() != null && column.ordinal() >= 0) {
        Table table = column.table();
        columns.add(
            new ResultColumn(
                names.get(i),
                value.type(),
                table.name(),
                column.nullable(),
                table.id(),
                table.isVirtual() ? SystemTable.of(table).oid() : Oids.of(table.id()),
                Oids.attnum(table, column.ordinal()),
                table.columns().get(column.ordinal()).name()));
      } else {
        columns.add(
            new ResultColumn(
                names.get(i),
                value.type(),
                "",
                !(value instanceof Var column) || column.nullable()));
      }
    }
    return columns;
  }
}
