package dev.varve.sql.catalog;

import dev.varve.sql.syntax.Name;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A user's table, view, sequence, composite type or index: a row of `pg_class`.
///
/// @param entry for an index, its table
public record PgRelation(Entry entry, @Nullable Index index) {
  /// Returns the entry, if it is a relation, and its indexes.
  public static List<PgRelation> of(Entry entry) {
    List<PgRelation> all = new ArrayList<>();
    if (entry.kind().isRelation()) {
      all.add(new PgRelation(entry, null));
    }
    if (entry.definition() instanceof Table table) {
      table.indexes().forEach(index -> all.add(new PgRelation(entry, index)));
    }
    return all;
  }

  /// Returns the relation with this identifier, or null.
  public static @Nullable PgRelation find(Schema schema, long oid) {
    for (Entry entry : Oids.id(oid) > 0 ? Oids.owners(schema, oid) : List.<Entry>of()) {
      for (PgRelation relation : of(entry)) {
        if (relation.oid() == oid) {
          return relation;
        }
      }
    }
    return null;
  }

  /// Returns the object identifier.
  public long oid() {
    return index != null ? Oids.of(index) : Oids.of(entry.id());
  }

  /// Returns the name without the schema.
  public String name() {
    return index != null ? index.name() : entry.name();
  }

  /// Returns the table itself or the table of an index, and otherwise null.
  public @Nullable Table table() {
    return entry.definition() instanceof Table table ? table : null;
  }

  /// Returns the columns.
  public List<Column> columns() {
    return index != null
        ? TableSql.columns((Table) entry.definition(), index)
        : entry.definition().columns();
  }

  /// Returns whether this is a partitioned table or an index of one.
  public boolean isPartitioned() {
    return entry.definition() instanceof Table table && table.isPartitioned();
  }

  /// Returns the table or index of which this is a partition, or null.
  public @Nullable PgRelation parent(Schema schema) {
    if (!(entry.definition() instanceof Table table) || table.bound() == null) {
      return null;
    }
    Entry parent = schema.entry(table.bound().parent());
    Integer above = index == null ? null : table.bound().indexes().get(index.id());
    return index == null
        ? new PgRelation(parent, null)
        : above == null ? null : new PgRelation(parent, ((Table) parent.definition()).index(above));
  }

  /// Returns the direct partitions of the table or index.
  public List<PgRelation> partitions(Schema schema) {
    Partitions all = schema.catalog().partitions();
    List<PgRelation> found = new ArrayList<>();
    for (Table each :
        entry.definition() instanceof Table table ? all.of(table) : List.<Table>of()) {
      Index own = index == null ? null : all.member(each, index.id());
      if (index == null || own != null) {
        found.add(new PgRelation(schema.entry(each.id()), own));
      }
    }
    return found;
  }

  /// Returns whether the name alone finds the relation.
  public boolean isOnPath(Schema schema) {
    Entry found = schema.findOccupant(false, new Name(name(), -1));
    return found != null && found.id() == entry.id();
  }
}
