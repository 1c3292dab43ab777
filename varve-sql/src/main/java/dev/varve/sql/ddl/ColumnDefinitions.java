package dev.varve.sql.ddl;

import static dev.varve.sql.ddl.DdlContext.at;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.exec.RowExpression;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.typing.SessionLiterals;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Identifiers;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Adds columns to a draft, and checks their defaults and generating expressions.
record ColumnDefinitions(TableDraft draft) {
  /// Gives a column of the draft its default or generator.
  void define(Ddl.ColumnSpec spec) {
    Name name = spec.name();
    if (spec.defaultValue() != null && spec.generator() != null) {
      throw new SqlException(
              SqlState.SYNTAX_ERROR,
              draft.describe(name) + " has both a default and generated values")
          .at(spec.defaultValue().position());
    }
    switch (spec.generator()) {
      case null -> setDefault(name, spec.defaultValue());
      case Ddl.Computed computed ->
          setExpression(
              name,
              computed.stored() ? Column.Generation.STORED : Column.Generation.VIRTUAL,
              computed.expression());
      default -> new IdentityColumns(draft).add(name, spec.generator());
    }
  }

  void setDefault(Name name, Ddl.@Nullable Source source) {
    Column old = draft.column(name);
    if (old.generatedSql() != null
        || (old.isIdentity() && (source != null || old.sequenceId() != 0))) {
      throw new SqlException(
              SqlState.SYNTAX_ERROR,
              draft.describe(name)
                  + (old.isIdentity() ? " is an identity column" : " is a generated column"))
          .withHint("Use DROP " + (old.isIdentity() ? "IDENTITY" : "EXPRESSION") + " first.")
          .at(name.position());
    }
    if (source == null || (source.text().equalsIgnoreCase("null") && old.type().domain() == null)) {
      draft.change(name, c -> c.withDefault(null).withSequence(0, c.isIdentity()));
      return;
    }
    Name sequence = Identifiers.nextValueOf(source.text());
    Entry entry =
        sequence == null
            ? null
            : at(source.position(), () -> draft.ddl.schema().relation(sequence));
    int id = entry != null && entry.kind() == EntryKind.SEQUENCE ? entry.id() : 0;
    String sql =
        id == 0
            ? draft.ddl.storedDefault(source, old.type())
            : new SequenceDefinitions(draft.ddl).nextValueSql(id);
    draft.change(
        name, c -> c.withDefault(sql).withSequence(id, c.autoIncrement() && id == c.sequenceId()));
    RowExpression value = at(source.position(), () -> checkDefault(draft.column(name)));
    Privileges.requireUsage(draft, () -> Rels.concat(value.namedTypes(), List.of(old.type())));
  }

  /// Checks the type of a default. Only a literal is evaluated.
  RowExpression checkDefault(Column column) {
    return checkDefault(draft.ddl, column);
  }

  static RowExpression checkDefault(DdlContext ddl, Column column) {
    RowExpression value;
    try {
      value = ddl.compile(requireNonNull(column.defaultSql()), List.of());
    } catch (SqlException e) {
      throw e.state() != SqlState.UNDEFINED_COLUMN
          ? e
          : new SqlException(
                  SqlState.FEATURE_NOT_SUPPORTED,
                  "cannot use column reference in DEFAULT expression",
                  e)
              .withHint("Text needs single quotes.")
              .at(e.position());
    }
    requireAssignable(ddl, column, value, column.defaultSql(), "default");
    if (value.isConstant() && column.type().kind() != SqlType.Kind.TEXT) {
      Casts.assign(value.evaluate(ddl.statement(), new Object[0]), column.type(), ddl.statement());
    }
    return value;
  }

  void setExpression(Name name, Column.Generation kind, Ddl.Source source) {
    String sql = SessionLiterals.withListType(draft.definition(source), draft.column(name).type());
    draft.change(name, c -> c.withGeneration(kind, sql));
    at(source.position(), () -> checkExpression(draft.column(name)));
  }

  RowExpression checkExpression(Column column) {
    RowExpression value = draft.compile(requireNonNull(column.generatedSql()));
    for (int position : value.columns()) {
      if (draft.columns.get(position).generatedSql() != null) {
        throw new SqlException(
            SqlState.INVALID_OBJECT_DEFINITION,
            "cannot use generated column "
                + Names.quote(draft.columns.get(position).name())
                + " in column generation expression");
      }
    }
    if (!(value.isConstant() || value.isImmutable())) {
      throw new SqlException(
          SqlState.INVALID_OBJECT_DEFINITION, "generation expression is not immutable");
    }
    requireAssignable(draft.ddl, column, value, column.generatedSql(), "generation");
    return value;
  }

  private static void requireAssignable(
      DdlContext ddl, Column column, RowExpression value, String sql, String role) {
    if (!ddl.casts().assigns(sql, value.type(), column.type())) {
      throw new SqlException(
          SqlState.DATATYPE_MISMATCH,
          "column %s is of type %s but %s expression is of type %s"
              .formatted(Names.quote(column.name()), column.type(), role, value.type()));
    }
  }
}
