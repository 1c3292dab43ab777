package dev.varve.sql.catalog;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides which tables the publications of a catalog include.
public record Publications(Schema schema, List<Publication> all) {
  /// How a publication includes a table.
  ///
  /// @param table the one under whose name the changes appear
  /// @param member the entry whose columns and filter apply, if there is one
  public record Inclusion(
      Publication publication, Table table, @Nullable PublicationMember member) {
    /// Returns whether the columns were listed.
    public boolean listsColumns() {
      return member != null && !member.slots().isEmpty();
    }

    /// Returns the published columns.
    public List<Column> columns() {
      return table.columns().stream()
          .filter(
              column ->
                  listsColumns()
                      ? requireNonNull(member).slots().contains(column.slot())
                      : column.generatedSql() == null
                          || (publication.generated() && !column.isVirtual()))
          .toList();
    }
  }

  /// Returns the publications of all databases.
  public static Publications of(Catalog catalog) {
    return new Publications(
        new Schema(catalog, SearchPath.PUBLIC), DatabaseObject.all(catalog, Publication.class));
  }

  /// Returns whether an entry is a user's permanent table.
  public boolean isPublishable(Entry entry) {
    return entry.kind() == EntryKind.TABLE
        && entry.id() != 0
        && !entry.flags().contains(Entry.Flag.UNLOGGED)
        && !schema.isTemporary(entry)
        && RollUp.of((Table) entry.definition()) == null;
  }

  /// Returns a publication's tables and schemas as they were declared.
  public List<PublicationMember> members(Publication publication) {
    return schema.catalog().dependents(publication.id()).keySet().stream()
        .map(id -> (PublicationMember) schema.entry(id).definition())
        .toList();
  }

  /// Returns the member for a table or schema, or null.
  public @Nullable PublicationMember member(Publication publication, int target) {
    Entry entry = schema.entry(target);
    int home = entry.kind() == EntryKind.SCHEMA ? target : entry.namespace();
    Entry found =
        schema
            .catalog()
            .find(new Catalog.Key(home, false, PublicationMember.key(publication.id(), target)));
    return found == null ? null : (PublicationMember) found.definition();
  }

  private boolean hasSchemaOf(Publication publication, Table table) {
    return publication.allTables()
        || member(publication, schema.entry(table.id()).namespace()) != null;
  }

  /// Returns how a publication includes a table, or null if it does not.
  public @Nullable Inclusion find(Publication publication, Table table) {
    Entry entry = schema.entry(table.id());
    if (!isPublishable(entry)
        || schema.namespace(entry).database() != publication.database()
        || (table.isPartitioned() && !publication.viaRoot())) {
      return null;
    }
    Table highest = null;
    for (Table each = table; each != null; each = schema.catalog().partitions().parent(each)) {
      if (hasSchemaOf(publication, each) || member(publication, each.id()) != null) {
        highest = each;
      }
    }
    if (highest == null) {
      return null;
    }
    Table shown = publication.viaRoot() ? highest : table;
    return new Inclusion(
        publication,
        shown,
        hasSchemaOf(publication, shown) ? null : member(publication, shown.id()));
  }

  /// Returns how each publication includes a table.
  public List<Inclusion> including(Table table) {
    return all.stream().flatMap(each -> Stream.ofNullable(find(each, table))).toList();
  }

  /// Returns the tables under whose names a consumer of some publications receives changes.
  public List<Inclusion> tables(List<Publication> chosen) {
    List<Inclusion> found = new ArrayList<>();
    for (Table table : schema.tablesOfAllDatabases()) {
      List<Inclusion> ways = new Publications(schema, chosen).including(table);
      if (ways.stream().allMatch(each -> each.table.id() == table.id())) {
        found.addAll(ways);
      }
    }
    return found;
  }

  /// Throws if a publication includes a table whose changes would not reach it.
  public void validate() {
    for (Publication publication : all) {
      for (Table table : schema.catalog().distributed()) {
        if (find(publication, table) != null) {
          throw excluded(SqlState.FEATURE_NOT_SUPPORTED, publication, "distributed", table);
        }
      }
      for (PublicationMember member : members(publication)) {
        Entry entry = schema.entry(member.target());
        if (entry.definition() instanceof Table table && !isPublishable(entry)) {
          throw excluded(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, publication, "unlogged", table);
        }
      }
    }
  }

  private static SqlException excluded(
      SqlState state, Publication publication, String kind, Table table) {
    return new SqlException(
        state,
        "publication %s cannot include the %s table %s"
            .formatted(Names.quote(publication.name()), kind, Names.quote(table.name())));
  }
}
