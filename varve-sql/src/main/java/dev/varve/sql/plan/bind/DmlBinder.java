package dev.varve.sql.plan.bind;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.JoinType;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.TableWriter;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.syntax.Reparsed;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Binds one `INSERT`, `UPDATE` or `DELETE`.
final class DmlBinder {
  private static final Scalar DEFAULT = new Scalar.Constant(TableWriter.DEFAULT, SqlType.NULL);

  private final Binder binder;
  private final Statement.Dml statement;
  private final FromBinder from;
  private final Scope outer;
  private final Rel.Scan target;
  private final List<Scope.Field> targetFields;
  private Scope scope;

  DmlBinder(Binder binder, Statement.Dml statement) {
    this.binder = binder;
    this.statement = statement;
    from = new FromBinder(binder);
    outer = binder.queries().with(statement.with(), Scope.empty());
    FromBinder.Source source =
        from.source(statement.target().alias(), from.table(statement.target()));
    target = (Rel.Scan) source.plan();
    targetFields = source.fields();
    scope = new Scope(outer, targetFields);
  }

  Command bind() {
    return switch (statement) {
      case Statement.Insert s -> insert(s);
      case Statement.Update s ->
          command(
              rows(s.from(), s.where()),
              new Command.Update(target, newRow(s.assignments(), scope)));
      case Statement.Delete s -> command(rows(s.using(), s.where()), new Command.Delete(target));
    };
  }

  private Command command(Rel source, Command.Change change) {
    SelectList returning = SelectList.bind(statement.returning(), binder, scope);
    return new Command(source, change, returning.values(), returning.describe());
  }

  private Rel rows(Query.@Nullable From others, @Nullable Expr where) {
    Rel plan = target;
    if (others != null) {
      FromBinder.Source source = from.bind(others, outer, List.of());
      plan = new Rel.Join(JoinType.INNER, target, source.plan(), List.of());
      scope = new Scope(outer, Rels.concat(targetFields, source.fields()));
    }
    return Rels.filter(plan, new ExprBinder(binder, scope).conditions(where));
  }

  private List<Integer> ordinals(List<Name> names) {
    Set<Integer> ordinals = new LinkedHashSet<>();
    Scope columns = new Scope(null, targetFields);
    for (Name name : names) {
      if (!ordinals.add(
          columns.resolve(new Expr.ColumnName(null, name.text(), name.position())).ordinal())) {
        throw new SqlException(
                SqlState.DUPLICATE_COLUMN,
                "column " + Names.quote(name.text()) + " is listed twice")
            .at(name.position());
      }
    }
    return List.copyOf(ordinals);
  }

  private List<Scalar> newRow(List<Statement.Assignment> assignments, Scope visible) {

    List<Scalar> row = new ArrayList<>(target.columns().subList(0, targetFields.size()));
    List<Integer> ordinals =
        ordinals(assignments.stream().map(Statement.Assignment::column).toList());
    for (int i = 0; i < ordinals.size(); i++) {
      row.set(ordinals.get(i), value(assignments.get(i).value(), ordinals.get(i), visible));
    }
    return row;
  }

  private Scalar value(Expr expr, int ordinal, Scope visible) {
    if (expr instanceof Expr.Default) {
      return DEFAULT;
    }
    Scalar value = new ExprBinder(binder, visible).bind(expr);
    checkAssignable(value, ordinal, expr.position());
    return value;
  }

  private void checkAssignable(Scalar value, int ordinal, int position) {
    Column column = target.table().columns().get(ordinal);
    binder.types.expect(value, column.type());
    if (!Casts.canCast(value.type(), column.type())) {
      throw new SqlException(
              SqlState.DATATYPE_MISMATCH,
              "column "
                  + Names.quote(column.name())
                  + " is of type "
                  + column.type()
                  + ", but the value is of type "
                  + value.type())
          .at(position);
    }
  }

  private Command insert(Statement.Insert insert) {
    Query query = insert.source();
    Command.Upsert upsert = insert.onConflict() == null ? null : upsert(insert.onConflict());
    if (query.body() instanceof Query.ValueRows values && query.equals(new Query(values))) {
      List<Integer> ordinals = insertColumns(insert, values.rows().getFirst().size());
      Rel.Rows rows = valueRows(values, ordinals);
      return command(rows, new Command.Insert(target, ordinals, rows.columns(), upsert));
    }
    Relation rows = binder.queries().bind(query, outer);
    List<Integer> ordinals = insertColumns(insert, rows.columns().size());
    for (int i = 0; i < ordinals.size(); i++) {
      checkAssignable(rows.definition(i), ordinals.get(i), insert.target().name().position());
    }
    return command(rows.plan(), new Command.Insert(target, ordinals, rows.columns(), upsert));
  }

  private List<Integer> insertColumns(Statement.Insert insert, int width) {
    List<Integer> ordinals =
        insert.columns().isEmpty()
            ? IntStream.range(0, Math.min(width, targetFields.size())).boxed().toList()
            : ordinals(insert.columns());
    checkWidth(width, ordinals, insert.target().name().position());
    return ordinals;
  }

  private static void checkWidth(int width, List<Integer> ordinals, int position) {
    if (width != ordinals.size()) {
      throw new SqlException(
              SqlState.SYNTAX_ERROR,
              "INSERT has " + width + " values for " + ordinals.size() + " columns")
          .at(position);
    }
  }

  /// The columns are untyped because the table writer converts each value on its own.
  private Rel.Rows valueRows(Query.ValueRows values, List<Integer> ordinals) {
    IntFunction<List<Scalar>> bind =
        index -> {
          List<Expr> row = values.rows().get(index);
          checkWidth(
              row.size(), ordinals, row.isEmpty() ? values.position() : row.getFirst().position());
          List<Scalar> bound = new ArrayList<>(row.size());
          for (int i = 0; i < row.size(); i++) {
            bound.add(value(row.get(i), ordinals.get(i), outer));
          }
          return bound;
        };
    int count = values.rows().size();
    List<List<Scalar>> rows =
        values.rows() instanceof Reparsed
            ? new LongList(binder, count, bind).rows()
            : IntStream.range(0, count).mapToObj(bind).toList();
    return new Rel.Rows(
        ordinals.stream().map(i -> new Var(targetFields.get(i).name(), SqlType.NULL)).toList(),
        rows);
  }

  private Command.Upsert upsert(Statement.OnConflict clause) {
    List<Scope.Field> excluded =
        targetFields.stream()
            .map(
                f ->
                    new Scope.Field(
                        "excluded",
                        f.name(),
                        new Var("excluded." + f.name(), f.column().type()),
                        true))
            .toList();
    Scope visible = new Scope(outer, Rels.concat(targetFields, excluded));
    return new Command.Upsert(
        arbiter(clause),
        excluded.stream().map(Scope.Field::column).toList(),
        clause.assignments().isEmpty() ? List.of() : newRow(clause.assignments(), visible),
        Scalars.join(Op.AND, new ExprBinder(binder, visible).conditions(clause.where())));
  }

  private @Nullable Index arbiter(Statement.OnConflict clause) {
    Name constraint = clause.constraint();
    if (constraint == null && clause.columns().isEmpty()) {
      return null;
    }
    Set<Integer> columns = Set.copyOf(ordinals(clause.columns()));
    for (Index index : target.table().readableIndexes()) {
      if (index.unique()
          && (constraint == null
              ? columns.equals(Set.copyOf(index.columns()))
              : index.name().equals(constraint.text()))) {
        return index;
      }
    }
    throw new SqlException(
            SqlState.INVALID_COLUMN_REFERENCE,
            "no primary key or unique constraint matches the ON CONFLICT target")
        .at(clause.position());
  }
}
