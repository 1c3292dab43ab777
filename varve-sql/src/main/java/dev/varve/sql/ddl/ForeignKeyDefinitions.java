package dev.varve.sql.ddl;

import static dev.varve.sql.ddl.DdlContext.error;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.ForeignKey;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.Validity;
import dev.varve.sql.storage.spatial.SpatialKind;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Creates and checks the definitions of a draft's foreign keys.
record ForeignKeyDefinitions(TableDraft draft) {
  ForeignKey add(Ddl.ForeignKey spec, Validity validity) {
    Table parent = isSelf(spec.parent()) ? draft.build() : draft.ddl.lock(spec.parent());
    if (parent.series() != null) {
      throw error(
          SqlState.INVALID_FOREIGN_KEY,
          "table",
          spec.parent(),
          "is a time series, to which no foreign key can refer");
    }
    List<Integer> own = spec.columns().stream().map(draft::position).toList();
    List<Integer> targets = targets(spec, parent);
    Index index = referencedIndex(spec, parent, targets);
    if (!draft.ddl.schema().catalog().partitions().isComplete(parent, index)) {
      throw error(
          SqlState.INVALID_FOREIGN_KEY,
          "table",
          spec.parent(),
          "has a partition that lacks the referenced key");
    }
    if (own.size() != targets.size()) {
      throw new SqlException(
          SqlState.INVALID_FOREIGN_KEY,
          "number of referencing and referenced columns for foreign key disagree");
    }
    for (Name column : spec.resetOnDelete()) {
      if (!own.contains(draft.position(column))) {
        throw error(
            SqlState.INVALID_COLUMN_REFERENCE,
            "column",
            column,
            "referenced in ON DELETE SET action must be part of foreign key");
      }
    }
    ForeignKey key =
        new ForeignKey(
            new ConstraintNames(draft).choose(spec.name(), draft.build().columnNames(own), "fkey"),
            index.columns().stream().map(column -> own.get(targets.indexOf(column))).toList(),
            parent.id(),
            index.id(),
            ForeignKey.Action.valueOf(spec.onDelete().name()),
            ForeignKey.Action.valueOf(spec.onUpdate().name()),
            spec.matchFull(),
            spec.resetOnDelete().stream().map(draft::position).distinct().toList(),
            Constraints.deferral(spec.checking()),
            validity,
            targets.equals(index.columns())
                ? List.of()
                : targets.stream().map(index.columns()::indexOf).toList());
    requireComparable(draft.build(), key, parent);
    requireWritable(key);
    draft.foreignKeys.add(key);
    return key;
  }

  /// Returns whether a name means this table, which may not be in the schema yet.
  private boolean isSelf(Name table) {
    Schema schema = draft.ddl.schema();
    if (!table.text().equals(draft.name)) {
      return false;
    }
    if (table.schema() != null) {
      return schema.namespace(table.schema(), table.position()).id() == draft.namespace;
    }
    Entry other = schema.findRelation(table);
    List<Integer> path = schema.searchedSchemas(true).stream().map(Namespace::id).toList();
    return other == null
        || other.id() == 0
        || path.subList(0, path.indexOf(other.namespace()) + 1).contains(draft.namespace);
  }

  private List<Integer> targets(Ddl.ForeignKey spec, Table parent) {
    if (!spec.parentColumns().isEmpty()) {
      return spec.parentColumns().stream()
          .map(new TableDraft(draft.ddl, draft.namespace, parent)::position)
          .toList();
    }
    Index primary = parent.declaredPrimaryKey();
    if (primary == null) {
      throw error(
          SqlState.UNDEFINED_OBJECT,
          "table",
          spec.parent(),
          "has no primary key to which the foreign key could refer");
    }
    return primary.columns();
  }

  private static Index referencedIndex(Ddl.ForeignKey spec, Table parent, List<Integer> targets) {
    List<Index> matching =
        parent.readableIndexes().stream()
            .filter(
                i ->
                    i.unique()
                        && i.columns().size() == targets.size()
                        && Set.copyOf(targets).size() == targets.size()
                        && i.columns().containsAll(targets))
            .toList();
    if (matching.isEmpty()) {
      throw error(
          SqlState.INVALID_FOREIGN_KEY,
          "table",
          spec.parent(),
          "has no primary key or unique constraint that matches the foreign key");
    }
    return matching.stream()
        .filter(Index::isKey)
        .findFirst()
        .orElseThrow(
            () ->
                error(
                    SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "table",
                    spec.parent(),
                    "has only a deferrable key, to which no foreign key can refer"));
  }

  /// No action may assign to a generated column.
  private void requireWritable(ForeignKey key) {
    if (key.columns().stream().anyMatch(i -> draft.columns.get(i).isVirtual())) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "a foreign key cannot use a virtual column; declare it STORED");
    }
    boolean assigns =
        key.onUpdate() == ForeignKey.Action.CASCADE
            || Stream.of(key.onUpdate(), key.onDelete())
                .anyMatch(
                    a -> a == ForeignKey.Action.SET_NULL || a == ForeignKey.Action.SET_DEFAULT);
    if (assigns
        && key.columns().stream().anyMatch(i -> draft.columns.get(i).generatedSql() != null)) {
      throw new SqlException(
          SqlState.SYNTAX_ERROR,
          "invalid action for foreign key constraint containing generated column");
    }
  }

  /// Requires that each child value converts to its parent's type without a time zone.
  static void requireComparable(Table child, ForeignKey key, Table parent) {
    for (int i = 0; i < key.columns().size(); i++) {
      Column from = child.columns().get(key.columns().get(i));
      Column to = parent.columns().get(parent.index(key.parentIndexId()).columns().get(i));
      if (!comparable(from.type(), to.type())) {
        throw new SqlException(
                SqlState.DATATYPE_MISMATCH,
                "foreign key constraint " + Names.quote(key.name()) + " cannot be implemented")
            .withDetail(
                "Key columns %s of the referencing table and %s of the referenced table are of incompatible types: %s and %s."
                    .formatted(
                        Names.quote(from.name()), Names.quote(to.name()), from.type(), to.type()));
      }
    }
  }

  private static boolean comparable(SqlType child, SqlType parent) {
    if (child.isNumeric() && parent.isNumeric()) {
      return child.isInteger() || parent.isFloat() || child.kind() == parent.kind();
    }
    if (child.isDateTime() && parent.isDateTime()) {
      return (child.kind() == SqlType.Kind.TIMESTAMPTZ)
          == (parent.kind() == SqlType.Kind.TIMESTAMPTZ);
    }
    return child.isSame(parent)
        || (child.isString() && parent.isString())
        || (SpatialKind.accepts(child) && SpatialKind.accepts(parent));
  }
}
