package dev.varve.sql.plan.bind;

import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.function.Variables;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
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
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Binds the names that stand for a routine's variables and transition tables. A view that the
/// routine reads sees none of them.
record VariableBinder(Binder binder) {
  private @Nullable Variables variables() {
    return binder.view == 0 ? binder.variables : null;
  }

  /// Returns the variable or field that a name means, or null if it is left to the columns.
  @Nullable Scalar column(Expr.ColumnName name, Scope scope) {
    Variables variables = variables();
    if (variables == null) {
      return null;
    }
    List<String> parts = parts(name.schema(), name.table(), name.name());
    Variables.Found found = variables.find(parts);
    if (found == null
        || (found.parts() < parts.size() && !(found.type().definition() instanceof RowType))) {
      return null;
    }
    if (variables.conflict() != Variables.Conflict.USE_VARIABLE && scope.has(name)) {
      if (variables.conflict() == Variables.Conflict.USE_COLUMN
          || (found.parts() < parts.size()
              && Composites.rowType(found.type()).indexOf(parts.get(found.parts())) < 0)) {
        return null;
      }
      throw new SqlException(
              SqlState.AMBIGUOUS_COLUMN,
              "column reference " + Names.quote(String.join(".", parts)) + " is ambiguous")
          .withDetail("It could refer to either a PL/pgSQL variable or a table column.");
    }
    return select(variables, found, parts);
  }

  /// Returns `$n`, or null outside a routine.
  @Nullable Scalar numbered(int index) {
    Variables variables = variables();
    Variables.Found found = variables == null ? null : variables.find(List.of("$" + (index + 1)));
    return variables == null || found == null ? null : value(variables, found);
  }

  /// Returns the row variable of `name.*`, or null if the name is left to the tables.
  @Nullable Scalar row(Expr.Star star, Scope scope) {
    Variables variables = variables();
    if (variables == null
        || star.table() == null
        || scope.chain().stream()
            .flatMap(each -> each.fields.stream())
            .anyMatch(field -> field.table().equals(star.table()))) {
      return null;
    }
    List<String> parts = parts(null, star.schema(), star.table());
    Variables.Found found = variables.find(parts);
    return found == null || !(found.type().definition() instanceof RowType)
        ? null
        : select(variables, found, parts);
  }

  /// Rewrites `name.*` of a row variable as `(name).*`, and returns anything else as it is.
  Expr expanded(Expr expr, Scope scope) {
    return expr instanceof Expr.Star star && star.table() != null && row(star, scope) != null
        ? new Expr.Operation("fields", List.of(star), star.position())
        : expr;
  }

  /// Rewrites `VALUES (row.*)` as a `SELECT`, whose list expands the row.
  static Query withRowsExpanded(Query query) {
    if (query.body() instanceof Query.ValueRows listed
        && listed.rows().size() == 1
        && listed.rows().getFirst().stream()
            .anyMatch(each -> each instanceof Expr.Star || Composites.is(each, "fields"))) {
      return new Query(
          new Query.Select(
              listed.rows().getFirst().stream().map(each -> new Query.Item(each, null)).toList(),
              null));
    }
    return query;
  }

  /// Returns the transition table with a name, or null.
  @Nullable Relation table(Name name) {
    Variables variables = variables();
    Variables.Transition rows =
        variables == null || name.schema() != null ? null : variables.table(name.text());
    if (rows == null) {
      return null;
    }
    List<TableFunction.Field> fields =
        rows.type().fields().stream()
            .map(f -> new TableFunction.Field(f.name(), f.type()))
            .toList();
    List<Var> columns = fields.stream().map(f -> new Var(f.name(), f.type())).toList();
    Scalar call =
        Scalars.call(
            name.text(),
            rows.type().type(),
            List.of(),
            TableFunction.values(_ -> rows.source().get()),
            ScalarFunction.Trait.STABLE);
    return new Relation(
        new Rel.Functions(List.of(new TableCall(call, fields, columns)), null),
        columns,
        fields.stream().map(TableFunction.Field::name).toList());
  }

  private static List<String> parts(@Nullable String first, @Nullable String second, String last) {
    return second == null
        ? List.of(last)
        : first == null ? List.of(second, last) : List.of(first, second, last);
  }

  private static Scalar select(Variables variables, Variables.Found found, List<String> parts) {
    Scalar value = value(variables, found);
    for (int i = found.parts(); i < parts.size(); i++) {
      int index = Composites.rowType(value.type()).indexOf(parts.get(i));
      if (index < 0) {
        String record = "record " + Names.quote(parts.get(i - 1));
        throw value.type().equals(RowType.RECORD)
            ? new SqlException(
                SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, record + " is not assigned yet")
            : new SqlException(
                SqlState.UNDEFINED_COLUMN, record + " has no field " + Names.quote(parts.get(i)));
      }
      value = Composites.field(value, index);
    }
    return value;
  }

  /// A text variable has its type, whereas a client's text parameter takes that of its context.
  private static Scalar value(Variables variables, Variables.Found found) {
    Object[] constants = variables.constants();
    Scalar value =
        variables instanceof SetInlining.Arguments call
            ? Scalars.cast(call.values().get(found.slot()), found.type())
            : constants != null
                ? new Scalar.Constant(constants[found.slot()], found.type())
                : new Scalar.Parameter(found.slot(), found.type());
    return found.type().kind() == SqlType.Kind.TEXT && !(value instanceof Var)
        ? new Scalar.Apply(Op.CAST, List.of(value), found.type().base())
        : value;
  }
}
