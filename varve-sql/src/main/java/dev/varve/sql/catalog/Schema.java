package dev.varve.sql.catalog;

import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// All tables and views at one point in time. Every change creates a new instance.
public final class Schema {
  /// A foreign key and the table that declares it.
  public record Reference(Table child, ForeignKey key) {}

  private final Map<String, Table> tables = new HashMap<>();
  private final Map<Integer, Table> byId = new HashMap<>();
  private final Map<String, View> views = new TreeMap<>();
  private final Map<Integer, List<Reference>> references = new HashMap<>();

  private final Grants grants;
  private volatile @Nullable PgObjects pgObjects;

  /// Creates a schema of these objects.
  public Schema(Collection<Table> allTables, Collection<View> allViews, Grants grants) {
    this.grants = grants;
    for (Table table : allTables) {
      tables.put(table.name(), table);
      byId.put(table.id(), table);
      for (ForeignKey key : table.foreignKeys()) {
        references
            .computeIfAbsent(key.parentId(), _ -> new ArrayList<>())
            .add(new Reference(table, key));
      }
    }
    allViews.forEach(view -> views.put(view.name(), view));
  }

  /// Returns the stored tables in no particular order.
  public Collection<Table> tables() {
    return Collections.unmodifiableCollection(byId.values());
  }

  /// Returns the views, sorted by name.
  public Collection<View> views() {
    return Collections.unmodifiableCollection(views.values());
  }

  /// Returns the table with this name, or null.
  public @Nullable Table findTable(String name) {
    if (name.startsWith(InformationSchema.PREFIX)) {
      return InformationSchema.find(name);
    }
    Table table = tables.get(name);
    return table == null && name.startsWith("pg_") ? PgCatalog.find(name) : table;
  }

  /// Returns the privileges.
  public Grants grants() {
    return grants;
  }

  /// Returns the key in [#grants] of the table or view with this name.
  public String grantKey(String relation) {
    View view = views.get(relation);
    return view != null ? Grants.key(view) : Grants.key(table(relation));
  }

  /// Returns the objects as `pg_catalog` shows them.
  public PgObjects pgObjects() {
    PgObjects known = pgObjects;
    if (known == null) {
      known = new PgObjects(this);
      pgObjects = known;
    }
    return known;
  }

  /// Replaces the privileges.
  public Schema with(Grants changed) {
    return new Schema(tables(), views(), changed);
  }

  /// Returns the table with this id, or null.
  public @Nullable Table findTable(int id) {
    return byId.get(id);
  }

  /// Returns the view with this name, or null.
  public @Nullable View findView(String name) {
    return views.get(name);
  }

  /// Returns the table that has an index with this name, or null.
  public @Nullable Table findIndexOwner(String name) {
    for (Table table : byId.values()) {
      for (Index index : table.indexes()) {
        if (index.name().equals(name)) {
          return table;
        }
      }
    }
    return null;
  }

  /// Returns the table with this name, or throws an error that suggests a similar name.
  public Table table(String name) {
    Table table = findTable(name);
    if (table != null) {
      return table;
    }
    if (views.containsKey(name)) {
      throw new SqlException(
          SqlState.WRONG_OBJECT_TYPE, Names.quote(name) + " is a view, not a table");
    }
    Set<String> known = new TreeSet<>(tables.keySet());
    known.addAll(views.keySet());
    known.addAll(InformationSchema.names());
    throw new SqlException(
        SqlState.UNDEFINED_TABLE,
        "table " + Names.quote(name) + " does not exist" + Names.suggest(name, known));
  }

  /// Returns the table with this id.
  public Table table(int id) {
    Table table = byId.get(id);
    if (table == null) {
      throw new SqlException(SqlState.UNDEFINED_TABLE, "the table was dropped");
    }
    return table;
  }

  /// Returns the foreign keys that refer to a table.
  public List<Reference> referencesTo(Table parent) {
    return references.getOrDefault(parent.id(), List.of());
  }

  /// Adds a table or replaces the one with its id.
  public Schema with(Table table) {
    return new Schema(Stream.concat(others(table), Stream.of(table)).toList(), views(), grants);
  }

  /// Adds a view or replaces the one with its name.
  public Schema with(View view) {
    return new Schema(tables(), Stream.concat(views().stream(), Stream.of(view)).toList(), grants);
  }

  /// Removes a table.
  public Schema without(Table table) {
    return new Schema(others(table).toList(), views(), grants.replace(Grants.key(table), Map.of()));
  }

  /// Removes a view.
  public Schema without(View view) {
    return new Schema(
        tables(),
        views().stream().filter(v -> !v.name().equals(view.name())).toList(),
        grants.replace(Grants.key(view), Map.of()));
  }

  private Stream<Table> others(Table table) {
    return tables().stream().filter(t -> t.id() != table.id());
  }
}
