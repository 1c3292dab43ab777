package dev.varve.sql.pgcatalog;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.IndexShape;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.NodeTree;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PgRoles;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TableSql;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.EnumType;
import dev.varve.sql.type.PseudoType;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The rows of `pg_index`, `pg_am`, `pg_opclass` and `information_schema.indexes`.
final class IndexRows {
  /// The operator class that orders a built-in type has this identifier plus the type's position.
  private static final long FIRST_CLASS = 10_000;

  /// The types that have an operator class.
  private static final List<SqlType> ORDERED =
      Stream.concat(
              Types.all().stream().filter(type -> !type.isArray()),
              Stream.of(PseudoType.ANY_ARRAY, PseudoType.ANY_ENUM))
          .toList();

  private IndexRows() {}

  static void addTo(SystemCatalog catalog) {
    catalog.fixed("pg_am", AccessMethods::rows);
    catalog.fixed("pg_opclass", IndexRows::classes);
    catalog.fixed("pg_opfamily", IndexRows::families);
    catalog.perEntry(
        "pg_index",
        (rows, entry) -> {
          if (entry.definition() instanceof Table table) {
            table.indexes().forEach(index -> index(rows, table, index));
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
      collations.add(TypeTraits.of(index.type(table, i)).collation());
      classes.add(operatorClass(index.type(table, i)));
      options.add((index.descending().get(i) ? 1 : 0) + (index.nullsFirst(i) ? 2 : 0));
    }
    rows.add(
        "indexrelid indrelid indnatts indnkeyatts indisunique indnullsnotdistinct indisprimary"
            + " indimmediate indisvalid indkey indcollation indclass indoption indexprs indpred",
        Oids.of(index),
        Oids.of(table.id()),
        columns.size(),
        index.columns().size(),
        index.unique(),
        shape.nullsNotDistinct(),
        index.origin() == Index.Origin.PRIMARY_KEY,
        !index.deferral().deferrable(),
        index.ready(),
        AttributeRows.numbers(table, columns),
        collations,
        classes,
        options,
        shape.expressions().isEmpty()
            ? null
            : new NodeTree(NodeTree.Kind.KEYS, Oids.of(index), 0)
                .text(String.join(", ", TableSql.partNames(table, index))),
        shape.predicate() == null
            ? null
            : new NodeTree(NodeTree.Kind.PREDICATE, Oids.of(index), 0).text(shape.predicate()));
  }

  private static long operatorClass(SqlType type) {
    SqlType general =
        type.isArray()
            ? PseudoType.ANY_ARRAY
            : type.definition() instanceof EnumType
                ? PseudoType.ANY_ENUM
                : type.definition() instanceof RowType ? RowType.RECORD : type.unconstrained();
    int position = ORDERED.indexOf(general);
    return position < 0 ? 0 : FIRST_CLASS + position;
  }

  private static String className(SqlType type) {
    return type.definition().identity().name().replaceFirst("^any", "") + "_ops";
  }

  private static void classes(Rows rows) {
    for (SqlType type : ORDERED) {
      rows.add(
          "oid opcmethod opcname opcnamespace opcowner opcfamily opcintype opcdefault",
          operatorClass(type),
          AccessMethods.BTREE,
          className(type),
          Oids.of(Namespace.PG_CATALOG.id()),
          PgRoles.DEFAULT,
          operatorClass(type),
          type.definition().identity().oid(),
          true);
    }
  }

  private static void families(Rows rows) {
    for (SqlType type : ORDERED) {
      rows.add(
          "oid opfmethod opfname opfnamespace opfowner",
          operatorClass(type),
          AccessMethods.BTREE,
          className(type),
          Oids.of(Namespace.PG_CATALOG.id()),
          PgRoles.DEFAULT);
    }
  }

  private static void summaries(Rows rows, Entry entry) {
    if (entry.kind() == EntryKind.TABLE && entry.definition() instanceof Table table) {
      for (Index index : table.indexes()) {
        rows.add(
            "table_catalog table_schema table_name index_name index_kind column_names is_unique"
                + " is_primary is_ready",
            Parser.DATABASE,
            rows.schema().schemaName(table),
            table.name(),
            index.name(),
            index.kind(),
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
