package dev.varve.sql.function.information;

import static dev.varve.sql.function.ScalarFunction.Trait.ACCEPTS_NULL;
import static dev.varve.sql.function.ScalarFunction.Trait.STABLE;
import static dev.varve.sql.function.ScalarFunction.Trait.VARIADIC;

import dev.varve.sql.catalog.PartitionKey;
import dev.varve.sql.catalog.PartitionSql;
import dev.varve.sql.catalog.PgRelation;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.CatalogNames;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.ObjectId;
import dev.varve.sql.type.ObjectIdType;
import dev.varve.sql.type.PgHash;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The functions that describe partitioned tables and their partitions.
final class PartitionFunctions {
  private PartitionFunctions() {}

  static void addTo(Builtins table) {
    table.add(
        "pg_partition_ancestors(regclass) regclass",
        TableFunction.values(
            "relid regclass", a -> lineage(a).stream().map(each -> id(a, each)).iterator()),
        STABLE);
    table.add(
        "pg_partition_tree(regclass) regclass",
        TableFunction.rows(
            "relid regclass, parentrelid regclass, isleaf boolean, level integer",
            PartitionFunctions::tree),
        STABLE);
    table.add(
        "pg_partition_root(regclass) regclass",
        a -> lineage(a).isEmpty() ? null : id(a, lineage(a).getLast()),
        STABLE);
    table.add(
        "pg_get_partkeydef(bigint) text",
        a -> table(a).filter(Table::isPartitioned).map(sql(a)::key).orElse(null),
        STABLE);
    table.add(
        "pg_get_partition_constraintdef(bigint) text",
        a ->
            table(a)
                .map(found -> sql(a).constraint(a.context().schema().catalog().partitions(), found))
                .orElse(null),
        STABLE);
    table.add(
        "satisfies_hash_partition(bigint, integer, integer, any) boolean",
        PartitionFunctions::satisfies,
        STABLE,
        VARIADIC,
        ACCEPTS_NULL);
  }

  private static PartitionSql sql(Arguments a) {
    return new PartitionSql(a.context().deparser(false), a.context());
  }

  private static Optional<Table> table(Arguments a) {
    return Optional.ofNullable(RelationFunctions.find(a))
        .filter(found -> found.index() == null)
        .map(PgRelation::table);
  }

  private static ObjectId id(Arguments a, PgRelation relation) {
    return new ObjectId(
        ObjectIdType.REGCLASS,
        relation.oid(),
        new CatalogNames(a.context().schema()).name(ObjectIdType.REGCLASS, relation.oid()));
  }

  /// Returns a relation and those above it, or nothing if it takes no part in partitioning.
  private static List<PgRelation> lineage(Arguments a) {
    List<PgRelation> all = new ArrayList<>();
    for (PgRelation each = RelationFunctions.find(a);
        each != null;
        each = each.parent(a.context().schema())) {
      all.add(each);
    }
    return all.size() == 1 && !all.getFirst().isPartitioned() ? List.of() : all;
  }

  private static Iterator<?> tree(Arguments a) {
    Schema schema = a.context().schema();
    List<@Nullable Object[]> rows = new ArrayList<>();
    List<PgRelation> level = lineage(a).stream().limit(1).toList();
    for (long depth = 0; !level.isEmpty(); depth++) {
      for (PgRelation each : level) {
        PgRelation parent = each.parent(schema);
        rows.add(
            new @Nullable Object[] {
              id(a, each), parent == null ? null : id(a, parent), !each.isPartitioned(), depth
            });
      }
      level = level.stream().flatMap(each -> each.partitions(schema).stream()).toList();
    }
    return rows.iterator();
  }

  private static Object satisfies(Arguments a) {
    if (Arrays.asList(a.values()).subList(0, 3).contains(null)) {
      return false;
    }
    PartitionKey key = table(a).map(Table::partitionKey).orElse(null);
    if (key == null || key.strategy() != Ddl.Strategy.HASH || key.parts().size() != a.count() - 3) {
      throw Builtins.invalid(
          "expected a hash-partitioned table, and a value for each part of its key");
    }
    if (a.integer(2) < 0 || a.integer(2) >= a.integer(1)) {
      throw Builtins.invalid("the remainder must be at least zero and less than the modulus");
    }
    @Nullable Object[] values = new Object[key.parts().size()];
    Arrays.setAll(
        values, i -> Casts.assign(a.values()[i + 3], key.parts().get(i).type(), a.context()));
    return Long.remainderUnsigned(PgHash.ofPartitionKey(values), a.integer(1)) == a.integer(2);
  }
}
