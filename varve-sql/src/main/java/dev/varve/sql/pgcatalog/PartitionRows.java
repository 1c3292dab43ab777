package dev.varve.sql.pgcatalog;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Ancestry;
import dev.varve.sql.catalog.Check;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.ForeignKey;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.NodeTree;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PartitionKey;
import dev.varve.sql.catalog.Partitions;
import dev.varve.sql.catalog.PgConstraint;
import dev.varve.sql.catalog.PgRelation;
import dev.varve.sql.catalog.SystemRow;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.type.SqlType;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// The rows of `pg_partitioned_table` and `pg_inherits`, and what partitions and inheritance add to
/// other rows.
final class PartitionRows {
  private PartitionRows() {}

  static void addTo(SystemCatalog catalog) {
    catalog.perEntry("pg_partitioned_table", PartitionRows::key);
    catalog.perEntry(
        "pg_inherits",
        (rows, entry) -> {
          List<Integer> parents =
              entry.definition() instanceof Table table ? table.ancestry().parents() : List.of();
          for (int i = 0; i < parents.size(); i++) {
            rows.add("inhrelid inhparent inhseqno", Oids.of(entry), Oids.of(parents.get(i)), i + 1);
          }
          for (PgRelation relation : PgRelation.of(entry)) {
            PgRelation parent = relation.parent(rows.schema());
            if (parent != null) {
              rows.add("inhrelid inhparent inhseqno", relation.oid(), parent.oid(), 1);
            }
          }
        });
  }

  private static void key(Rows rows, Entry entry) {
    if (!(entry.definition() instanceof Table table) || table.partitionKey() == null) {
      return;
    }
    PartitionKey key = table.partitionKey();
    Table fallback = rows.schema().catalog().partitions().map(table).defaultPartition();
    List<SqlType> types = key.parts().stream().map(PartitionKey.Part::type).toList();
    rows.add(
        "partrelid partstrat partnatts partdefid partattrs partclass partcollation partexprs",
        Oids.of(entry),
        key.strategy().name().substring(0, 1).toLowerCase(Locale.ROOT),
        types.size(),
        fallback == null ? 0 : Oids.of(fallback.id()),
        AttributeRows.numbers(
            table, key.parts().stream().map(part -> part.position(table)).toList()),
        Collections.nCopies(types.size(), 0L),
        types.stream().map(type -> TypeTraits.of(type).collation()).toList(),
        key.expressions().isEmpty()
            ? null
            : new NodeTree(NodeTree.Kind.PARTITION_KEY, Oids.of(entry), 0)
                .text(String.join(", ", key.expressions())));
  }

  /// Completes a row of `pg_class`.
  static void describe(Rows rows, SystemRow row, PgRelation relation) {
    if (relation.index() == null
        && relation.entry().definition() instanceof Table table
        && rows.schema().catalog().partitions().hasChildren(table)) {
      row.set("relhassubclass", true);
    }
    if (relation.isPartitioned()) {
      row.set("relkind", relation.index() == null ? "p" : "I")
          .set("relfilenode", 0)
          .set(
              "relhassubclass",
              rows.needs("relhassubclass") && !relation.partitions(rows.schema()).isEmpty());
      if (relation.index() == null) {
        row.set("relam", 0);
      }
    }
    if (relation.parent(rows.schema()) != null) {
      row.set("relispartition", true);
      if (relation.index() == null) {
        row.set("relpartbound", new NodeTree(NodeTree.Kind.BOUND, relation.oid(), 0).text(""));
      }
    }
  }

  /// Completes a row of `pg_constraint`.
  static void describe(Rows rows, SystemRow row, PgConstraint constraint) {
    Partitions partitions = rows.schema().catalog().partitions();
    if (!(constraint.entry().definition() instanceof Table table)) {
      return;
    }
    if (table.isPartitioned()) {
      row.set("connoinherit", false);
    }
    String part =
        constraint.source() instanceof Column column
            ? Ancestry.notNull(column)
            : constraint.source() instanceof Check check ? Ancestry.part(check) : null;
    if (part != null && !table.ancestry().equals(Ancestry.NONE)) {
      row.set("conislocal", !table.ancestry().inherited().contains(part))
          .set("coninhcount", Ancestry.sources(rows.schema(), table).getOrDefault(part, 0))
          .set("connoinherit", table.ancestry().withheld().contains(part));
    }
    Table parent = partitions.parent(table);
    if (parent == null) {
      return;
    }
    Object origin =
        switch (constraint.source()) {
          case Index index ->
              Optional.ofNullable(requireNonNull(table.bound()).indexes().get(index.id()))
                  .map(parent::index)
                  .orElse(null);
          case ForeignKey key -> partitions.origin(table, key);
          case Column column -> parent.columns().get(parent.columnIndex(column.name()));
          default ->
              parent.checks().stream()
                  .filter(check -> check.name().equals(constraint.name()))
                  .findAny()
                  .orElse(null);
        };
    for (PgConstraint above : PgConstraint.of(rows.schema().entry(parent.id()))) {
      if (above.source().equals(origin)) {
        row.set("conislocal", false)
            .set("coninhcount", 1)
            .set("connoinherit", false)
            .set("conparentid", above.type() == 'c' || above.type() == 'n' ? 0 : above.oid());
      }
    }
  }
}
