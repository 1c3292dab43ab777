package dev.varve.sql.storage.changes;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.Partitions;
import dev.varve.sql.catalog.PgType;
import dev.varve.sql.catalog.Publication.Action;
import dev.varve.sql.catalog.PublicationMember;
import dev.varve.sql.catalog.Publications;
import dev.varve.sql.catalog.Publications.Inclusion;
import dev.varve.sql.catalog.ReplicaIdentity;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.storage.RowRules;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// What the publications of one catalog demand of a table's writers.
///
/// @threads safe
final class PublishedTable {
  /// The tables of one catalog, by id.
  record Cache(Publications publications, Map<Integer, PublishedTable> tables) {}

  /// A row filter, and the positions of its columns.
  record Filter(RowRules.Expression condition, List<Integer> columns) {}

  final Table table;
  final int database;
  final ReplicaIdentity identity;
  final byte[] description;

  /// The filter of each route, or null.
  final List<@Nullable Filter> filters = new ArrayList<>();

  /// The columns and actions that any route publishes.
  final BitSet columns = new BitSet();

  final Set<Action> actions = EnumSet.noneOf(Action.class);

  private final Schema schema;
  private final boolean everything;
  private final List<Routes.Relation> relations = new ArrayList<>();
  private final List<Routes.Route> routes = new ArrayList<>();

  /// Why a consumer could not find the row of an action.
  private final Map<Action, String> defects = new HashMap<>();

  /// Returns null unless the table is published now, whatever the statement's snapshot says.
  static @Nullable PublishedTable of(ChangeLog log, StatementContext context, Table table) {
    Catalog latest = log.store.schema().catalog();
    Catalog catalog =
        context.transaction().changesSchema() ? context.schema().catalog().onto(latest) : latest;
    Cache cache = log.tables;
    if (cache == null || cache.publications.schema().catalog() != catalog) {
      log.tables = cache = new Cache(Publications.of(catalog), new ConcurrentHashMap<>());
    }
    boolean everything = log.slots.readEverything(context.schema().path().database());
    if (!everything && cache.publications.all().isEmpty()) {
      return null;
    }
    PublishedTable known = cache.tables.get(table.id());
    if (known == null || known.table != table || known.everything != everything) {
      known = new PublishedTable(log.store, cache.publications, table, everything);
      cache.tables.put(table.id(), known);
    }
    return known.routes.isEmpty() ? null : known;
  }

  private PublishedTable(
      SqlStore store, Publications publications, Table table, boolean everything) {
    this.table = table;
    this.everything = everything;
    schema = publications.schema().homeOf(table);
    database = schema.path().database();
    Entry entry = schema.entry(table.id());
    identity = ReplicaIdentity.of(entry);
    for (Inclusion each : publications.including(table)) {
      Filter filter = filter(store, each);
      add(
          each.publication().name(),
          each.publication().actions(),
          each.table(),
          each.columns(),
          filter);
      String defect = table.isPartitioned() ? null : defect(each, filter);
      if (defect != null) {
        each.publication().actions().forEach(action -> defects.put(action, defect));
      }
    }
    if (everything && publications.isPublishable(entry) && table.distribution() == null) {
      add(Routes.EVERYTHING, EnumSet.allOf(Action.class), table, table.columns(), null);
    }
    description = new Routes(table.columns().size(), relations, routes).encode();
  }

  private void add(
      String publication,
      Set<Action> published,
      Table shown,
      List<Column> listed,
      @Nullable Filter filter) {
    ReplicaIdentity key = ReplicaIdentity.of(schema.entry(shown.id()));
    List<Routes.Field> fields =
        listed.stream()
            .map(
                column ->
                    field(
                        column,
                        key.includes(shown.columnIndex(column.name())),
                        publication.equals(Routes.EVERYTHING)))
            .toList();
    Routes.Relation relation =
        new Routes.Relation(
            (int) Oids.of(shown.id()), schema.schemaName(shown), shown.name(), key.kind(), fields);
    if (!relations.contains(relation)) {
      relations.add(relation);
    }
    Partitions partitions = schema.catalog().partitions();
    String letters =
        published.stream()
            .map(action -> String.valueOf(action.letter()))
            .collect(Collectors.joining());
    routes.add(
        new Routes.Route(
            publication,
            letters,
            partitions.lineage(table).size() - partitions.lineage(shown).size(),
            relations.indexOf(relation)));
    filters.add(filter);
    fields.forEach(field -> columns.set(field.position()));
    actions.addAll(published);
  }

  /// `pgoutput` names the base type of a user's type, and `test_decoding` each declared type.
  private Routes.Field field(Column column, boolean key, boolean declared) {
    PgType type = PgType.of(column.type());
    String home = null;
    String name = declared ? type.format(Long.MIN_VALUE) : null;
    if (!declared && UserTypes.id(column.type()) != 0) {
      int base = UserTypes.id(column.type().base());
      home = base == 0 ? "" : schema.namespace(schema.entry(base)).name();
      name = PgType.of(column.type().base()).typeName();
    }
    return new Routes.Field(
        column.name(),
        table.columnIndex(column.name()),
        key,
        type.oid(),
        column.type().domain() == null ? PgType.modifier(column.type()) : -1,
        home,
        name);
  }

  private @Nullable Filter filter(SqlStore store, Inclusion inclusion) {
    PublicationMember member = inclusion.member();
    if (member == null || member.filter() == null) {
      return null;
    }
    List<Column> read = new ArrayList<>();
    List<Integer> positions = new ArrayList<>();
    for (StoredQuery.BoundColumn bound : member.filterColumns()) {
      Column column =
          inclusion.table().columns().get(Oids.position(inclusion.table(), bound.slot() + 1L));
      read.add(column.withName(bound.name()));
      positions.add(table.columnIndex(column.name()));
    }
    return new Filter(store.compiler(schema).compile(member.condition(), read), positions);
  }

  private @Nullable String defect(Inclusion inclusion, @Nullable Filter filter) {
    if (filter != null && !filter.columns.stream().allMatch(identity::includes)) {
      return "Column used in the publication WHERE expression is not part of the replica identity.";
    }
    List<String> names = inclusion.columns().stream().map(Column::name).toList();
    boolean covered =
        IntStream.of(table.allColumns())
            .filter(identity::includes)
            .allMatch(i -> names.contains(table.columns().get(i).name()));
    if (inclusion.listsColumns() && (!covered || identity.isFull())) {
      return "Column list used by the publication does not cover the replica identity.";
    }
    if (!covered) {
      return "Replica identity must not contain unpublished generated columns.";
    }
    return identity.exists() ? null : "";
  }

  /// Throws unless consumers can find the rows that are updated or deleted.
  void requireIdentity(Action action) {
    String defect = defects.get(action);
    if (defect == null) {
      return;
    }
    boolean update = action == Action.UPDATE;
    String message =
        (update ? "cannot update table " : "cannot delete from table ") + Names.quote(table.name());
    if (!defect.isEmpty()) {
      throw new SqlException(SqlState.INVALID_COLUMN_REFERENCE, message).withDetail(defect);
    }
    throw new SqlException(
            SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
            message
                + " because it does not have a replica identity and publishes "
                + (update ? "updates" : "deletes"))
        .withHint("Add a primary key, or set REPLICA IDENTITY with ALTER TABLE.");
  }
}
