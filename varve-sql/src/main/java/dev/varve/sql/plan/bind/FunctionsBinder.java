package dev.varve.sql.plan.bind;

import dev.varve.sql.function.TableFunction;
import dev.varve.sql.function.TableFunction.Field;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.TableCall;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.compose.Relation;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/// Binds functions in `FROM`. They may read the entries before them.
record FunctionsBinder(Binder binder, Scope scope) {
  FromBinder.Source bind(Query.Functions from, FromBinder clause) {
    Expr first = from.items().getFirst().call();
    Name alias =
        from.alias() != null ? from.alias() : new Name(SelectList.nameOf(first), first.position());
    if (new FileBinder(binder).handles(first)) {
      if (from.items().size() > 1
          || from.ordinality()
          || !from.items().getFirst().columns().isEmpty()) {
        throw new SqlException(
                SqlState.FEATURE_NOT_SUPPORTED,
                "a file cannot be read with ROWS FROM, WITH ORDINALITY or a column definition list")
            .at(first.position());
      }
      return clause.source(
          alias, new FileBinder(binder).bind((Expr.Call) first).renamed(from.columns()));
    }
    List<TableCall> calls = new ArrayList<>();
    for (Query.FunctionItem item : from.items()) {
      try {
        calls.add(
            call(item, from.items().size() == 1 ? alias.text() : SelectList.nameOf(item.call())));
      } catch (SqlException e) {
        throw e.at(item.call().position());
      }
    }
    Rel.Functions plan =
        new Rel.Functions(calls, from.ordinality() ? new Var("ordinality", SqlType.BIGINT) : null);
    calls.forEach(call -> call.columns().forEach(column -> column.takesFrom(List.of(call.call()))));
    List<Var> columns = plan.columns();
    Binder.checkWidth(columns.size(), first.position());
    Relation rows =
        calls.size() == 1 && !from.ordinality() ? binder.inlining.rows(calls.getFirst()) : null;
    if (rows == null) {
      rows = new Relation(plan, columns, columns.stream().map(Var::toString).toList());
    }
    FromBinder.Source source = clause.source(alias, rows.renamed(from.columns()));
    if (columns.size() > 1 || !calls.getFirst().fields().isEmpty()) {
      return source;
    }
    Scope.Field whole = Scope.Field.whole(alias.text(), rows.columns().getFirst());
    return new FromBinder.Source(rows.plan(), Rels.concat(source.fields(), List.of(whole)));
  }

  private TableCall call(Query.FunctionItem item, String name) {
    Scalar call = bindCall(item.call());
    if (call instanceof Scalar.Call own
        && own.function().routine() != 0
        && call.type().equals(RowType.RECORD)) {
      call = RoutineFunctions.withColumns(own, defined(item.columns()));
    }
    TableFunction function = TableCall.functionOf(call);
    List<Field> fields = function == null ? List.of() : function.columns(call.type());
    boolean values = function == null || function.shape() == TableFunction.Shape.VALUES;
    if (function != null && function.shape() == TableFunction.Shape.RECORDS) {
      fields = defined(item.columns());
    } else if (values && fields.isEmpty() && call.type().definition() instanceof RowType row) {
      fields = fieldsOf(row, item.columns());
    } else if (!item.columns().isEmpty()) {
      throw redundantList();
    } else if (values) {
      Field only =
          fields.isEmpty()
              ? new Field(RoutineFunctions.columnName(binder.schema(), call, name), call.type())
              : fields.getFirst();
      return TableCall.of(call, new Var(only.name(), only.type()));
    }
    return new TableCall(
        call, fields, fields.stream().map(f -> new Var(f.name(), f.type())).toList());
  }

  private static SqlException redundantList() {
    return new SqlException(
        SqlState.SYNTAX_ERROR,
        "a column definition list is allowed only for a function that returns record");
  }

  /// Returns the columns into which rows of this type expand.
  private List<Field> fieldsOf(RowType row, List<Query.ColumnDefinition> columns) {
    List<Field> own = row.fields().stream().map(f -> new Field(f.name(), f.type())).toList();
    if (columns.isEmpty() && !own.isEmpty()) {
      return own;
    }
    if (!row.isAnonymous()) {
      throw redundantList();
    }
    List<Field> defined = defined(columns);
    if (own.size() != defined.size()
        || IntStream.range(0, own.size())
            .anyMatch(i -> !own.get(i).type().isSame(defined.get(i).type()))) {
      throw new SqlException(
          SqlState.DATATYPE_MISMATCH,
          "the function's rows do not match the column definition list");
    }
    return IntStream.range(0, own.size())
        .mapToObj(i -> new Field(defined.get(i).name(), own.get(i).type()))
        .toList();
  }

  private Scalar bindCall(Expr expr) {
    SetReturning found = new SetReturning();
    scope.sets = found;
    Scalar value = new ExprBinder(binder, scope).bind(expr);
    return found.outermost(value);
  }

  private List<Field> defined(List<Query.ColumnDefinition> columns) {
    if (columns.isEmpty()) {
      throw new SqlException(
          SqlState.SYNTAX_ERROR,
          "a function that returns record needs a column definition list, as in AS t(a integer)");
    }
    Set<String> names = new HashSet<>();
    List<Field> fields = new ArrayList<>();
    for (Query.ColumnDefinition column : columns) {
      if (!names.add(column.name().text())) {
        throw new SqlException(
                SqlState.DUPLICATE_COLUMN,
                "column " + Names.quote(column.name().text()) + " is listed twice")
            .at(column.name().position());
      }
      Expr typed =
          new Expr.Cast(
              new Expr.Literal(null, column.name().position()),
              column.type(),
              column.name().position());
      fields.add(new Field(column.name().text(), new ExprBinder(binder, scope).bind(typed).type()));
    }
    return fields;
  }
}
