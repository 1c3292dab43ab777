package dev.varve.sql.catalog;

import dev.varve.sql.syntax.Identifiers;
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
      Entry entry,
      List<Integer> columns,
      long index,
      @Nullable ForeignKey key,
      Deferral deferral,
      Validity validity,
      String definition) {}

  /// A row of `pg_description`.
  ///
  /// @param catalog the system table that lists the object
  /// @param column counted from 1, or 0 for the object itself
  public record Description(long oid, String catalog, int column, String text) {}

  final Schema schema;
  final List<Entry> entries;
  final List<Description> descriptions = new ArrayList<>();
  final Map<Long, Relation> relations = new TreeMap<>();
  final List<Constraint> constraints = new ArrayList<>();
  private final Map<Long, Description> described = new HashMap<>();
  private final List<String> roles = new ArrayList<>(List.of(Caller.EMBEDDED.user()));

  PgObjects(Schema schema) {
    this.schema = schema;
    entries = schema.entries();
    for (Entry entry : entries) {
      String owner = entry.grants().owner();
      if (owner != null && !roles.contains(owner)) {
        roles.add(owner);
      }
      if (entry.kind().isRelation()) {
        addRelation(entry);
      }
      if (entry.definition() instanceof Domain domain) {
        addConstraints(domain);
      }
      boolean type = entry.kind().isDeclaredType();
      describe(
          type ? Oids.ofType(entry.id()) : Oids.of(entry.id()),
          type ? "pg_type" : entry.kind() == EntryKind.SCHEMA ? "pg_namespace" : "pg_class",
          0,
          entry.comments().get(Entry.SELF));
    }
  }

  private void addRelation(Entry entry) {
    Definition definition = entry.definition();
    Table table = definition instanceof Table t ? t : null;
    List<Column> columns = definition.columns();
    add(
        new Relation(
            oid(definition),
            entry.name(),
            columns,
            entry,
            table,
            null,
            definition instanceof View view ? view : null));
    for (int i = 0; i < columns.size(); i++) {
      describe(
          oid(definition), "pg_class", i + 1, entry.comments().get(Entry.part(columns.get(i))));
    }
    if (table == null) {
      return;
    }
    for (Index index : table.indexes()) {
      add(
          new Relation(
              oid(index), index.name(), TableSql.columns(table, index), entry, table, index, null));
      describe(oid(index), "pg_class", 0, entry.comments().get(Entry.part(index)));
    }
    addConstraints(table);
  }

  private void add(Relation relation) {
    relations.put(relation.oid, relation);
  }

  private void describe(long oid, String catalog, int column, @Nullable String text) {
    if (text != null) {
      descriptions.add(new Description(oid, catalog, column, text));
      if (column == 0) {
        described.put(oid, descriptions.getLast());
      }
    }
  }

  /// Returns the comment on an object, or null.
  public @Nullable Description description(long oid) {
    return described.get(oid);
  }

  private void addConstraints(Domain domain) {
    for (Check check : domain.checks()) {
      add(
          check.name(),
          "c",
          domain,
          List.of(),
          0,
          null,
          Deferral.NOT_DEFERRABLE,
          check.validity(),
          "CHECK (" + check.sql() + ")");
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
            index.deferral(),
            Validity.VALID,
            TableSql.key(table, index));
      }
    }
    for (Check check : table.checks()) {
      List<Integer> columns =
          Identifiers.names(check.sql()).stream()
              .map(table::columnIndex)
              .filter(i -> i >= 0)
              .toList();
      add(
          check.name(),
          "c",
          table,
          columns,
          0,
          null,
          Deferral.NOT_DEFERRABLE,
          check.validity(),
          TableSql.check(check));
    }
    for (int i = 0; i < table.columns().size(); i++) {
      Column column = table.columns().get(i);
      if (column.notNullName() != null) {
        add(
            column.notNullName(),
            "n",
            table,
            List.of(i),
            0,
            null,
            Deferral.NOT_DEFERRABLE,
            column.notNull() ? Validity.VALID : Validity.NOT_VALID,
            TableSql.notNull(column));
      }
    }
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
          key.deferral(),
          key.validity(),
          TableSql.foreignKey(table, key, parent, schema.displayName(schema.entry(parent.id()))));
    }
  }

  private void add(
      String name,
      String type,
      Definition owner,
      List<Integer> columns,
      long index,
      @Nullable ForeignKey key,
      Deferral deferral,
      Validity validity,
      String definition) {
    Entry entry = schema.entry(owner.id());
    describe(
        FIRST_CONSTRAINT + constraints.size(),
        "pg_constraint",
        0,
        entry.comments().get(Entry.constraintPart(name)));
    constraints.add(
        new Constraint(
            FIRST_CONSTRAINT + constraints.size(),
            name,
            type,
            entry,
            columns,
            index,
            key,
            deferral,
            validity,
            definition));
  }

  static long oid(Definition definition) {
    return Oids.of(definition.id());
  }

  static long oid(Index index) {
    return Oids.of(index);
  }

  long owner(Relation relation) {
    return owner(relation.entry);
  }

  long owner(Entry entry) {
    String owner = entry.grants().owner();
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

  /// Returns the identifier of a user who owns something, or null.
  public @Nullable Long role(String name) {
    return roles.contains(name) ? DEFAULT_ROLE + roles.indexOf(name) : null;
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
      return TableSql.index(relation.table, relation.index, schema.qualifiedName(relation.entry));
    }
    return column <= relation.index.columns().size()
        ? TableSql.part(relation.table, relation.index, (int) column - 1)
        : Parser.quote(relation.columns.get((int) column - 1).name());
  }
}
