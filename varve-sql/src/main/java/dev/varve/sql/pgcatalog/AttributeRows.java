package dev.varve.sql.pgcatalog;

import dev.varve.sql.catalog.Acl;
import dev.varve.sql.catalog.Analyzers;
import dev.varve.sql.catalog.Ancestry;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Composite;
import dev.varve.sql.catalog.Definition;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Hints;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.NodeTree;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PgRelation;
import dev.varve.sql.catalog.PgRoles;
import dev.varve.sql.catalog.PgType;
import dev.varve.sql.catalog.RecordedField;
import dev.varve.sql.catalog.SystemTable;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.UserCollation;
import dev.varve.sql.type.Collation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The rows of `pg_attribute` and `pg_attrdef`.
final class AttributeRows {

  private AttributeRows() {}

  static void addTo(SystemCatalog catalog) {
    catalog.fixed("pg_attribute", rows -> SystemTable.all().forEach(t -> systemTable(rows, t)));
    catalog.perEntry(
        "pg_attribute", (rows, entry) -> PgRelation.of(entry).forEach(r -> relation(rows, r)));
    catalog.perEntry("pg_attrdef", AttributeRows::defaults);
  }

  /// Returns the number of columns, including dropped ones.
  static int count(Definition relation) {
    return switch (relation) {
      case Table table -> table.slots();
      case Composite type -> type.slots();
      default -> relation.columns().size();
    };
  }

  private static void systemTable(Rows rows, SystemTable table) {
    table.columns().forEach(column -> add(rows, table.oid(), column.slot() + 1, column));
  }

  private static void relation(Rows rows, PgRelation relation) {
    Definition definition = relation.entry().definition();
    List<Column> columns = relation.columns();
    boolean index = relation.index() != null;
    int last = 0;
    Map<String, Integer> sources =
        !index && definition instanceof Table table
            ? Ancestry.sources(rows.schema(), table)
            : Map.of();
    for (int i = 0; i < columns.size(); i++) {
      int number = index ? i + 1 : Oids.attnum(definition, i);
      dropped(rows, relation.oid(), last + 1, number - 1);
      add(rows, relation.oid(), number, columns.get(i));
      if (!index && definition instanceof Table table && table.bound() != null) {
        rows.added.getLast().set("attislocal", false).set("attinhcount", 1);
      } else if (!sources.isEmpty() && definition instanceof Table table) {
        String part = Ancestry.part(columns.get(i));
        rows.added
            .getLast()
            .set("attislocal", !table.ancestry().inherited().contains(part))
            .set("attinhcount", sources.getOrDefault(part, 0));
      }
      Collation declared =
          !index && definition instanceof Table table
              ? collation(rows, table, columns.get(i))
              : null;
      declared =
          declared != null ? declared : TypeRows.domainCollation(rows, columns.get(i).type());
      if (declared != null) {
        rows.added.getLast().set("attcollation", UserCollation.oid(declared));
      }
      RecordedField field =
          !index && definition instanceof Table table
              ? RecordedField.of(table, columns.get(i))
              : null;
      List<String> options = new ArrayList<>(field == null ? List.of() : field.assignments());
      if (!index && definition instanceof Table table) {
        Optional.ofNullable(Analyzers.assignment(relation.entry().hints(), table, i))
            .ifPresent(options::add);
      }
      if (!options.isEmpty()) {
        rows.added.getLast().set("attoptions", options);
      }
      Acl acl = index ? Acl.EMPTY : relation.entry().grants().of(columns.get(i));
      if (!acl.items().isEmpty()) {
        rows.added.getLast().set("attacl", PgRoles.texts(relation.entry().grants(), acl));
      }
      last = number;
    }
    dropped(rows, relation.oid(), last + 1, index ? 0 : count(definition));
  }

  /// Returns the declared collation that a column's type does not hold. A partition has its root's.
  static @Nullable Collation collation(Rows rows, Table table, Column column) {
    Table root =
        table.bound() == null
            ? table
            : rows.schema().catalog().partitions().lineage(table).getLast();
    Hints hints = rows.schema().entry(root.id()).hints();
    return hints.parts().isEmpty()
        ? null
        : hints.collation(root.columns().get(root.columnIndex(column.name())));
  }

  private static void dropped(Rows rows, long relation, int from, int to) {
    for (int number = from; number <= to; number++) {
      rows.add(
          "attrelid attname attnum attlen attalign attstorage attisdropped",
          relation,
          "........pg.dropped." + number + "........",
          number,
          -1,
          "i",
          "x",
          true);
    }
  }

  private static void add(Rows rows, long relation, int number, Column column) {
    PgType type = PgType.of(column.type());
    TypeTraits traits = TypeTraits.of(column.type());
    rows.add(
        "attrelid attname attnum atttypid attlen atttypmod attndims attbyval attalign attstorage"
            + " attcollation attnotnull atthasdef attidentity attgenerated",
        relation,
        column.name(),
        number,
        type.oid(),
        type.length(),
        PgType.modifier(column.type()),
        column.type().isArray() && column.type().domain() == null ? 1 : 0,
        traits.byValue(),
        traits.alignment(),
        traits.storage(),
        traits.collation(),
        column.rejectsNull(),
        expression(column) != null,
        !column.isIdentity() ? "" : column.generation() == Column.Generation.ALWAYS ? "a" : "d",
        column.generatedSql() == null ? "" : column.isVirtual() ? "v" : "s");
  }

  /// Returns the default or the expression of a generated column, or null.
  static @Nullable String expression(Column column) {
    return column.generatedSql() != null ? column.generatedSql() : column.defaultSql();
  }

  private static void defaults(Rows rows, Entry entry) {
    List<Column> columns = entry.definition().columns();
    for (int i = 0; i < columns.size(); i++) {
      String sql = expression(columns.get(i));
      if (sql != null) {
        rows.add(
            "oid adrelid adnum adbin",
            Oids.ofDefault(entry.id(), columns.get(i)),
            Oids.of(entry.id()),
            Oids.attnum(entry.definition(), i),
            new NodeTree(
                    NodeTree.Kind.DEFAULT, Oids.of(entry.id()), Oids.attnum(entry.definition(), i))
                .text(sql));
      }
    }
  }

  /// Returns the numbers of the columns at these positions, with 0 for an expression.
  static List<Integer> numbers(Definition relation, List<Integer> positions) {
    return positions.stream()
        .map(i -> i == Index.EXPRESSION ? 0 : Oids.attnum(relation, i))
        .toList();
  }
}
