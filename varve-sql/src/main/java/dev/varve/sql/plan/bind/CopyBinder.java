package dev.varve.sql.plan.bind;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.copy.CopyInput;
import dev.varve.sql.copy.CopyOptions;
import dev.varve.sql.copy.CopySource;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.compose.Relation;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.syntax.RoutineCommand.Event;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// Binds `COPY FROM` as an insert whose rows come from a [Rel.CopyScan].
record CopyBinder(Binder binder, Statement.Copy copy, CopyInput input) {
  Command bind() {
    Name table = requireNonNull(copy.table());
    Entry entry = binder.resolver.relation(table);
    List<Column> columns = columns(entry);
    List<String> names = columns.stream().map(Column::name).toList();
    CopyOptions options = CopyOptions.of(copy, names, input.encoding());
    boolean instead =
        entry.kind() == EntryKind.VIEW && InsteadBinder.handles(binder, entry.id(), Event.INSERT);
    CopySource source = new CopySource(input, options, entry, columns, !instead);
    List<SqlType> types = source.types();
    List<Var> values =
        IntStream.range(0, types.size())
            .mapToObj(i -> new Var(names.get(i), types.get(i)))
            .toList();
    Relation all = new Relation(new Rel.CopyScan(source, values, List.of()), values, names);
    Relation rows =
        new Relation(new Rel.CopyScan(source, values, conditions(table, all)), values, names);
    Statement.Insert insert =
        new Statement.Insert(
            List.of(),
            new Query.Named(table, table, List.of()),
            names.stream().map(name -> new Name(name, table.position())).toList(),
            List.of(),
            Statement.Overriding.SYSTEM,
            new Query(new Query.ValueRows(List.of(), table.position())),
            null,
            new Statement.Returning(List.of(), null, null));
    if (instead) {
      return new InsteadBinder(binder, insert, entry, Scope.empty(), rows).command();
    }
    Command command = new DmlBinder(binder, insert, Scope.empty()).insertRows(insert, rows, null);
    source.writesTo(((Command.Insert) requireNonNull(command.change())).target().table());
    return command;
  }

  private List<Column> columns(Entry entry) {
    if (entry.kind() == EntryKind.SEQUENCE) {
      throw new SqlException(
          SqlState.WRONG_OBJECT_TYPE, "cannot copy to sequence " + Names.quote(entry.name()));
    }
    List<Column> all = entry.definition().columns();
    if (copy.columns().isEmpty()) {
      return all.stream().filter(column -> column.generatedSql() == null).toList();
    }
    List<Column> listed = new ArrayList<>();
    for (Name name : copy.columns()) {
      Column column =
          all.stream()
              .filter(each -> each.name().equals(name.text()))
              .findFirst()
              .orElseThrow(() -> invalid(SqlState.UNDEFINED_COLUMN, name, "does not exist"));
      if (column.generatedSql() != null) {
        throw invalid(SqlState.INVALID_COLUMN_REFERENCE, name, "is generated and cannot be copied");
      }
      if (listed.contains(column)) {
        throw invalid(SqlState.DUPLICATE_COLUMN, name, "is listed twice");
      }
      listed.add(column);
    }
    return listed;
  }

  private static SqlException invalid(SqlState state, Name column, String problem) {
    return new SqlException(state, "column " + Names.quote(column.text()) + " " + problem)
        .at(column.position());
  }

  private List<Scalar> conditions(Name table, Relation rows) {
    Ddl.Source where = copy.where();
    if (where == null) {
      return List.of();
    }
    if (copy.options().containsKey("default")) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, "COPY cannot have both DEFAULT and WHERE");
    }
    try {
      List<Scalar> conditions =
          new ExprBinder(binder, new Scope(null, Scope.fields(table.text(), rows)))
              .conditions(Parser.parseExpression(where.text()));
      if (!Scalars.subqueries(conditions).isEmpty()) {
        binder.strict.reject(
            SqlState.FEATURE_NOT_SUPPORTED, "cannot use subquery in COPY FROM WHERE condition");
      }
      return conditions;
    } catch (SqlException e) {
      throw e.movedBy(where.position());
    }
  }
}
