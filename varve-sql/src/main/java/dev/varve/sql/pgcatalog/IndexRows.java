package dev.varve.sql.pgcatalog;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.IndexShape;
import dev.varve.sql.catalog.NodeTree;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.ReplicaIdentity;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TableSql;
import dev.varve.sql.catalog.UserCollation;
import dev.varve.sql.type.Collation;
import java.util.ArrayList;
import java.util.List;

/// The rows of `pg_index`, `pg_am` and `information_schema.indexes`.
final class IndexRows {

  private IndexRows() {}

  static void addTo(SystemCatalog catalog) {
    catalog.fixed("pg_am", AccessMethods::rows);
    OperatorClassRows.addTo(catalog);
    catalog.perEntry(
        "pg_index",
        (rows, entry) -> {
          if (entry.definition() instanceof Table table) {
            table.indexes().forEach(index -> index(rows, table, index.asDeclared()));
          }
        });
    catalog.perEntry("information_schema.indexes", IndexRows::summaries);
  }

  private static void index(Rows rows, Table table, Index index) {
    IndexShape shape = index.shape();
    List<Integer> columns = new ArrayList<>(index.columns());
    columns.addAll(shape.included());
    List<Long> collations = new ArrayList<>();
    List<Long> classes = new ArrayList<>();
    List<Integer> options = new ArrayList<>();
    for (int i = 0; i < index.columns().size(); i++) {
      int position = index.columns().get(i);
      Collation declared =
          position < 0 ? null : AttributeRows.collation(rows, table, table.columns().get(position));
      collations.add(
          declared != null
              ? UserCollation.oid(declared)
              : TypeTraits.of(index.type(table, i)).collation());
      classes.add(OperatorClassRows.oid(table, index, i));
      options.add((index.descending().get(i) ? 1 : 0) + (index.nullsFirst(i) ? 2 : 0));
    }
    rows.add(
        "indexrelid indrelid indnatts indnkeyatts indisunique indnullsnotdistinct indisprimary"
            + " indisexclusion indimmediate indisvalid indkey indcollation indclass indoption"
            + " indisreplident indexprs indpred",
        Oids.of(index),
        Oids.of(table.id()),
        columns.size(),
        index.columns().size(),
        index.unique(),
        shape.nullsNotDistinct(),
        index.origin() == Index.Origin.PRIMARY_KEY,
        index.isExclusion(),
        !index.deferral().deferrable(),
        index.ready() && rows.schema().catalog().partitions().isComplete(table, index),
        AttributeRows.numbers(table, columns),
        collations,
        classes,
        options,
        ReplicaIdentity.of(rows.schema().entry(table.id())).names(index),
        shape.expressions().isEmpty()
            ? null
            : new NodeTree(NodeTree.Kind.KEYS, Oids.of(index), 0)
                .text(String.join(", ", TableSql.partNames(table, index))),
        shape.predicate() == null
            ? null
            : new NodeTree(NodeTree.Kind.PREDICATE, Oids.of(index), 0).text(shape.predicate()));
  }

  private static void summaries(Rows rows, Entry entry) {
    if (entry.kind() == EntryKind.TABLE && entry.definition() instanceof Table table) {
      for (Index index : table.indexes()) {
        rows.add(
            "table_catalog table_schema table_name index_name index_kind column_names is_unique"
                + " is_primary is_ready",
            rows.schema().database().name(),
            rows.schema().schemaName(table),
            table.name(),
            index.name(),
            index.isInverted() ? index.method() : index.kind(),
            String.join(", ", TableSql.partNames(table, index)),
            yes(index.unique()),
            yes(index.origin() == Index.Origin.PRIMARY_KEY),
            yes(index.ready()));
      }
    }
  }

  private static String yes(boolean value) {
    return value ? "YES" : "NO";
  }
}
