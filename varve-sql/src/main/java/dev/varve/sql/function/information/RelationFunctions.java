package dev.varve.sql.function.information;

import static dev.varve.sql.function.ScalarFunction.Trait.STABLE;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PgRelation;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.syntax.RoutineCommand;
import dev.varve.sql.type.ObjectId;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Functions that system views and clients call on the identifier of a relation.
final class RelationFunctions {
  private static final long UPDATE = 4;
  private static final long INSERT = 8;
  private static final long DELETE = 16;

  private RelationFunctions() {}

  static void addTo(Builtins table) {
    table.add(
        "pg_relation_is_updatable(regclass, boolean) integer", RelationFunctions::events, STABLE);
    table.add(
        "pg_column_is_updatable(regclass, bigint, boolean) boolean",
        RelationFunctions::isUpdatable,
        STABLE);
    table.add(
        "pg_stat_get_live_tuples(bigint) bigint",
        a -> {
          PgRelation relation = find(a);
          Table stored = relation == null ? null : relation.table();
          return stored == null || stored.isPartitioned() ? 0 : a.context().rowCount(stored);
        },
        STABLE);
    table.add(
        "_pg_identity_sequence(bigint, bigint) oid", RelationFunctions::identitySequence, STABLE);
    table.add(
        "_pg_index_position(bigint, bigint) integer", RelationFunctions::indexPosition, STABLE);
    IndexProperties.addTo(table);
    table.add(
        "pg_relation_filenode(regclass) oid",
        a ->
            a.context().findSystemRows("pg_class", "oid", oid(a)).stream()
                .map(row -> row.get("relfilenode"))
                .filter(node -> !Objects.equals(node, 0L))
                .findAny()
                .orElse(null),
        STABLE);

    // Relations share their files.
    table.add("pg_relation_filepath(regclass) text", _ -> null);
    PartitionFunctions.addTo(table);
    // No relation has extended statistics.
    table.add("pg_get_statisticsobjdef pg_get_statisticsobjdef_columns(bigint) text", _ -> null);
  }

  private static long oid(Arguments a) {
    return a.get(0) instanceof ObjectId id ? id.oid() : a.integer(0);
  }

  static @Nullable PgRelation find(Arguments a) {
    return PgRelation.find(a.context().schema(), oid(a));
  }

  private static @Nullable List<Boolean> assignable(Arguments a, @Nullable PgRelation relation) {
    return relation == null || relation.index() != null
        ? null
        : a.context().assignableColumns(relation.entry());
  }

  private static Object events(Arguments a) {
    List<Boolean> columns = assignable(a, find(a));
    return triggered(a)
        | (columns == null ? 0 : DELETE | (columns.contains(true) ? UPDATE | INSERT : 0));
  }

  /// Returns the events of the relation's `INSTEAD OF` triggers, if the last argument includes
  /// them.
  private static long triggered(Arguments a) {
    PgRelation relation = find(a);
    if (relation == null || !(Boolean) a.get(a.count() - 1)) {
      return 0;
    }
    return a.context().schema().catalog().triggers(relation.entry().id()).stream()
        .filter(trigger -> trigger.timing() == RoutineCommand.Timing.INSTEAD_OF)
        .flatMap(trigger -> trigger.events().stream())
        .distinct()
        .mapToLong(event ->
            switch (event) {
              case INSERT -> INSERT;
              case UPDATE -> UPDATE;
              case DELETE -> DELETE;
              default -> 0;
            })
        .sum();
  }

  private static Object isUpdatable(Arguments a) {
    if ((triggered(a) & (UPDATE | DELETE)) == (UPDATE | DELETE)) {
      return a.integer(1) > 0;
    }
    PgRelation relation = find(a);
    List<Boolean> columns = assignable(a, relation);
    if (relation == null || columns == null) {
      return false;
    }
    int position = Oids.position(relation.entry().definition(), a.integer(1));
    return position >= 0 && columns.get(position);
  }

  private static @Nullable Object identitySequence(Arguments a) {
    Table table = a.context().schema().findTable(Oids.id(a.integer(0)));
    int position = table == null ? -1 : Oids.position(table, a.integer(1));
    Column column = table == null || position < 0 ? null : table.columns().get(position);
    return column != null && column.isIdentity() && column.sequenceId() != 0
        ? Oids.of(column.sequenceId())
        : null;
  }

  private static @Nullable Object indexPosition(Arguments a) {
    PgRelation relation = find(a);
    if (relation == null || relation.index() == null) {
      return null;
    }
    int position = Oids.position(relation.entry().definition(), a.integer(1));
    long part = position < 0 ? -1 : relation.index().columns().indexOf(position);
    return part < 0 ? null : part + 1;
  }
}
