package dev.varve.sql.ddl;

import static dev.varve.sql.ddl.DdlContext.at;
import static dev.varve.sql.ddl.DdlContext.error;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.ForeignKey;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.Validity;
import dev.varve.sql.exec.RowExpression;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Changes the types of a locked table's columns, with one rewrite at most. Every `USING`
/// expression reads the old row.
final class ColumnTypes {
  private final DdlContext ddl;
  private final TableDraft old;
  private final TableDraft draft;
  private final Map<Integer, RowExpression> conversions = new HashMap<>();
  private final Set<Integer> changed = new HashSet<>();
  private boolean rewrite;

  ColumnTypes(DdlContext ddl, int tableId) {
    this.ddl = ddl;
    old = new TableDraft(ddl, ddl.schema().table(tableId));
    draft = new TableDraft(ddl, old.original);
  }

  void apply(List<Ddl.SetType> changes) {
    changes.forEach(this::change);
    draft.foreignKeys.stream()
        .filter(key -> !Collections.disjoint(changed, key.columns()))
        .forEach(key -> Privileges.requireReferences(ddl.statement(), key));
    ColumnDefinitions columns = new ColumnDefinitions(draft);
    for (int position : changed) {
      Column column = draft.columns.get(position);
      new IdentityColumns(draft).retype(column);
      if (column.defaultSql() != null) {
        columns.checkDefault(column);
      } else if (column.generatedSql() != null) {
        columns.checkExpression(column);
      }
    }
    draft.checks.forEach(check -> draft.condition(check.sql(), "CHECK"));
    if (ddl.schema().isStrict()) {
      Schema checking =
          new Schema(ddl.schema().catalog(), ddl.schema().forStoredText().path().strict(true));
      draft.checks.stream()
          .filter(check -> changed.stream().anyMatch(i -> old.reads(check.sql(), i)))
          .forEach(check -> StoredExpressions.pin(ddl, checking, check.sql(), draft.columns));
    }
    // A literal may now be a `timestamptz`, in the zone in which the rows are converted.
    List<Column> retyped = List.copyOf(draft.columns);
    draft.replaceExpressions(
        sql -> StoredExpressions.pin(ddl, ddl.schema().forStoredText(), sql, retyped));
    draft.indexes.replaceAll(new IndexDefinitions(draft)::validate);
    // An expression can have another value for the same operand of a wider type.
    rewrite |=
        draft.indexes.stream()
            .anyMatch(index ->
                index.isComputed() && changed.stream().anyMatch(i -> draft.uses(index, i)));
    if (!rewrite) {
      draft.save();
      return;
    }
    recheckForeignKeys(ddl, draft.rewrite(draft.space.engine(), changed, conversions), changed);
  }

  /// Checks the foreign keys from and to columns whose values were replaced.
  static void recheckForeignKeys(DdlContext ddl, Table table, Set<Integer> columns) {
    for (ForeignKey key : table.foreignKeys()) {
      if (!Collections.disjoint(columns, key.columns())) {
        recheck(ddl, table, key);
      }
    }
    for (Schema.Reference reference : ddl.schema().referencesTo(table)) {
      if (!Collections.disjoint(columns, table.index(reference.key().parentIndexId()).columns())) {
        recheck(ddl, reference.child(), reference.key());
      }
    }
  }

  private void change(Ddl.SetType set) {
    Name name = set.column();
    int position = draft.position(name);
    Column column = old.columns.get(position);
    new PartitionDefinitions(old).requireOutsideKey(position, "alter");
    SqlType type = ddl.type(set.type());
    draft.collate(name, set.type());
    if (!changed.add(position) && !column.type().equals(draft.columns.get(position).type())) {
      throw error(
          SqlState.FEATURE_NOT_SUPPORTED,
          "the type of column",
          name,
          "cannot be altered twice in one statement");
    }
    if (old.columns.stream().anyMatch(other -> old.reads(other.generatedSql(), position))) {
      throw error(
          SqlState.FEATURE_NOT_SUPPORTED,
          "column",
          name,
          "is used by a generated column, so its type cannot be altered");
    }
    SqlType from = column.type();
    if (set.using() != null) {
      if (column.generatedSql() != null) {
        throw error(
            SqlState.INVALID_TABLE_DEFINITION, "column", name, "is generated and takes no USING");
      }
      String sql = old.expression(set.using());
      conversions.put(position, at(set.using().position(), () -> old.compile(sql)));
      old.requireExecute(sql);
      from = requireNonNull(conversions.get(position)).type();
    }
    if (column.isIdentity()) {
      IdentityColumns.requireInteger(name, type);
    }
    if (!(set.using() == null
        ? ddl.casts().assigns(from, type)
        : ddl.casts().assigns(set.using().text(), from, type))) {
      throw error(
              SqlState.DATATYPE_MISMATCH,
              "column",
              name,
              "cannot be cast automatically to type " + type.standardName())
          .withHint("Give the new value with USING.");
    }
    RowExpression using = conversions.get(position);
    boolean widens =
        (using == null || using.isColumn(position, type)) && widens(column.type(), type);
    rewrite |= !widens;
    draft.columns.set(
        position,
        column
            .withType(type)
            .withMissing(widens ? column.missing() : null)
            .withSequence(column.sequenceId(), column.autoIncrement() && type.isInteger()));
  }

  private static void recheck(DdlContext ddl, Table child, ForeignKey key) {
    ForeignKeyDefinitions.requireComparable(child, key, ddl.schema().table(key.parentId()));
    if (key.validity() == Validity.VALID) {
      ddl.editor().validate(ddl.editor().lock(child), key);
    }
  }

  /// Returns whether every stored value is already a valid value of the new type.
  private static boolean widens(SqlType from, SqlType to) {
    if (to.domain() != null) {
      return from.equals(to);
    }
    if (from.kind() == SqlType.Kind.TEXT && to.kind() == from.kind()) {
      return to.precision() == 0 || (from.precision() > 0 && to.precision() >= from.precision());
    }
    return from.equals(to)
        || (from.isInteger() && to.isInteger() && to.equals(SqlType.common(from, to)));
  }
}
