package dev.varve.sql.catalog;

import dev.varve.sql.syntax.Parser;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A schema's tables, views, indexes and constraints, with the object identifiers and definitions
/// that PostgreSQL's tools expect.
public final class PgObjects {
  /// The role of objects without an owner.
  static final long DEFAULT_ROLE = 10;

  private static final long FIRST_RELATION = 16_384;
  private static final long FIRST_CONSTRAINT = 1L << 29;

  /// A row of `pg_class`. `table` is set for tables and indexes.
  public record Relation(
      long oid,
      String name,
      List<Column> columns,
      Entry entry,
      @Nullable Table table,
      @Nullable Index index,
      @Nullable View view) {}

  /// A row of `pg_constraint`.
  record Constraint(
      long oid,
      String name,
      String type,
      Table table,
      List<Integer> columns,
      long index,
      @Nullable ForeignKey key,
      String definition) {}

  final Schema schema;
  final Map<Long, Relation> relations = new TreeMap<>();
  final List<Constraint> constraints = new ArrayList<>();
  private final Map<String, Relation> byName = new HashMap<>();
  private final List<String> roles = new ArrayList<>(List.of(Caller.EMBEDDED.user()));

  PgObjects(Schema schema) {
    this.schema = schema;
    for (Table table : schema.tables()) {
      add(
          new Relation(
              oid(table),
              table.name(),
              table.columns(),
              schema.entry(table.id()),
              table,
              null,
              null));
      for (Index index : table.indexes()) {
        add(
            new Relation(
                oid(index),
                index.name(),
                TableSql.columns(table, index),
                schema.entry(table.id()),
                table,
                index,
                null));
      }
      addConstraints(table);
    }
    for (View view : schema.views()) {
      add(
          new Relation(
              oid(view), view.name(), view.columns(), schema.entry(view.id()), null, null, view));
    }
  }

  private void add(Relation relation) {
    relations.put(relation.oid, relation);
    byName.put(relation.name, relation);
    String owner = relation.entry.grants().owner();
    if (owner != null && !roles.contains(owner)) {
      roles.add(owner);
    }
  }

  private void addConstraints(Table table) {
    for (Index index : table.finishedIndexes()) {
      if (index.isConstraint()) {
        add(
            index.name(),
            index.origin() == Index.Origin.PRIMARY_KEY ? "p" : "u",
            table,
            index.columns(),
            oid(index),
            null,
            TableSql.key(table, index));
      }
    }
    table
        .checks()
        .forEach(check -> add(check.name(), "c", table, List.of(), 0, null, TableSql.check(check)));
    for (ForeignKey key : table.foreignKeys()) {
      Table parent = schema.table(key.parentId());
      Index index = parent.index(key.parentIndexId());
      add(
          key.name(),
          "f",
          table,
          key.columns(),
          oid(index),
          key,
          TableSql.foreignKey(table, key, parent, Parser.quote(parent.name())));
    }
  }

  private void add(
      String name,
      String type,
      Table table,
      List<Integer> columns,
      long index,
      @Nullable ForeignKey key,
      String definition) {
    constraints.add(
        new Constraint(
            FIRST_CONSTRAINT + constraints.size(),
            name,
            type,
            table,
            columns,
            index,
            key,
            definition));
  }

  static long oid(Definition definition) {
    return FIRST_RELATION + 2L * definition.id();
  }

  static long oid(Index index) {
    return FIRST_RELATION + 2L * index.id() + 1;
  }

  long owner(Relation relation) {
    String owner = relation.entry.grants().owner();
    return DEFAULT_ROLE + (owner == null ? 0 : roles.indexOf(owner));
  }

  /// Returns the name of an owner, or null.
  public @Nullable String role(long oid) {
    return oid >= DEFAULT_ROLE && oid - DEFAULT_ROLE < roles.size()
        ? roles.get((int) (oid - DEFAULT_ROLE))
        : null;
  }

  /// Returns the relation with this identifier, or null.
  public @Nullable Relation find(long oid) {
    return relations.get(oid);
  }

  /// Returns the relation with this name, or null.
  public @Nullable Relation find(String name) {
    return byName.get(name);
  }

  /// Returns a constraint as it is written in `CREATE TABLE`, or null.
  public @Nullable String constraintDefinition(long oid) {
    return oid >= FIRST_CONSTRAINT && oid - FIRST_CONSTRAINT < constraints.size()
        ? constraints.get((int) (oid - FIRST_CONSTRAINT)).definition
        : null;
  }

  /// Returns `CREATE INDEX` for column 0, otherwise the name of that column; null if there is none.
  public @Nullable String indexDefinition(long oid, long column) {
    Relation relation = find(oid);
    if (relation == null
        || relation.index == null
        || relation.table == null
        || column < 0
        || column > relation.columns.size()) {
      return null;
    }
    if (column == 0) {
      return TableSql.index(
          relation.table, relation.index, "public." + Parser.quote(relation.table.name()));
    }
    return column <= relation.index.columns().size()
        ? TableSql.part(relation.table, relation.index, (int) column - 1)
        : Parser.quote(relation.columns.get((int) column - 1).name());
  }
}
