package dev.varve.sql.pgcatalog;

import dev.varve.sql.catalog.Check;
import dev.varve.sql.catalog.Deferral;
import dev.varve.sql.catalog.Definition;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.ForeignKey;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.NodeTree;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PgConstraint;
import dev.varve.sql.catalog.SystemRow;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.Validity;
import java.util.List;

/// The rows of `pg_constraint`.
final class ConstraintRows {
  private ConstraintRows() {}

  static void addTo(SystemCatalog catalog) {
    catalog.perEntry(
        "pg_constraint", (rows, entry) -> PgConstraint.of(entry).forEach(c -> add(rows, c)));
  }

  private static void add(Rows rows, PgConstraint constraint) {
    Entry entry = constraint.entry();
    boolean domain = entry.kind() == EntryKind.DOMAIN;
    SystemRow row =
        rows.add(
            "oid conname connamespace contype condeferrable condeferred conenforced convalidated"
                + " conrelid contypid connoinherit confupdtype confdeltype confmatchtype",
            constraint.oid(),
            constraint.name(),
            Oids.of(entry.namespace()),
            constraint.type(),
            constraint.deferral().deferrable(),
            constraint.deferral() == Deferral.DEFERRED,
            constraint.validity().enforced(),
            constraint.validity() == Validity.VALID,
            domain ? 0 : Oids.of(entry),
            domain ? Oids.of(entry) : 0,
            constraint.type() != 'c' && constraint.type() != 'n',
            " ",
            " ",
            " ");
    List<Integer> columns = rows.needs("conkey") ? constraint.columns() : List.of();
    if (!columns.isEmpty()) {
      row.set("conkey", AttributeRows.numbers(entry.definition(), columns));
    }
    PartitionRows.describe(rows, row, constraint);
    switch (constraint.source()) {
      case Index index -> row.set("conindid", Oids.of(index));
      case Check check ->
          row.set(
              "conbin", new NodeTree(NodeTree.Kind.CHECK, constraint.oid(), 0).text(check.sql()));
      case ForeignKey key -> foreignKey(rows, row, entry.definition(), key);
      default -> {}
    }
  }

  private static void foreignKey(Rows rows, SystemRow row, Definition child, ForeignKey key) {
    Table parent = rows.schema().table(key.parentId());
    Index index = parent.index(key.parentIndexId());
    row.set("conindid", Oids.of(index))
        .set("confrelid", Oids.of(parent.id()))
        .set("confkey", AttributeRows.numbers(parent, key.asDeclared(index.columns())))
        .set("confupdtype", letter(key.onUpdate()))
        .set("confdeltype", letter(key.onDelete()))
        .set("confmatchtype", key.matchFull() ? "f" : "s");
    if (!key.resetOnDelete().isEmpty()) {
      row.set("confdelsetcols", AttributeRows.numbers(child, key.resetOnDelete()));
    }
  }

  private static String letter(ForeignKey.Action action) {
    return switch (action) {
      case NO_ACTION -> "a";
      case RESTRICT -> "r";
      case CASCADE -> "c";
      case SET_NULL -> "n";
      case SET_DEFAULT -> "d";
    };
  }
}
