package dev.varve.sql.pgcatalog;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.SearchPath;
import dev.varve.sql.catalog.SystemRow;
import dev.varve.sql.catalog.SystemTable;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.Parser;
import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Reads one system table. The rows of entries are computed one entry at a time and never kept, so
/// a change of the catalog invalidates nothing.
final class Sources {
  /// The entries by the values in one column of their rows, for one version of the catalog as one
  /// database and session see it.
  private record EntryIndex(Catalog catalog, SearchPath path, Map<Object, List<Entry>> entries) {}

  final List<Consumer<Rows>> fixed = new ArrayList<>();
  final List<BiConsumer<Rows, Entry>> perEntry = new ArrayList<>();
  final List<Consumer<Rows>> live = new ArrayList<>();

  private final SystemTable table;
  private final Map<String, int[]> headers = new ConcurrentHashMap<>();
  private final Map<Integer, Map<Object, List<SystemRow>>> fixedByKey = new ConcurrentHashMap<>();
  private final Map<Integer, SoftReference<EntryIndex>> entryIndexes = new ConcurrentHashMap<>();
  private volatile @Nullable List<SystemRow> fixedRows;

  Sources(SystemTable table) {
    this.table = table;
  }

  List<SystemRow> fixedRows() {
    List<SystemRow> known = fixedRows;
    if (known == null) {
      Rows rows = new Rows(table, headers, null, table.table().allColumns());
      fixed.forEach(source -> source.accept(rows));
      fixedRows = known = rows.added;
    }
    return known;
  }

  Iterator<SystemRow> read(StatementContext context, int column, Set<Object> keys, int[] wanted) {
    Rows rows = new Rows(table, headers, context, wanted);
    rows.restrict(column, keys);
    if (column < 0) {
      rows.added.addAll(fixedRows());
    } else {
      Map<Object, List<SystemRow>> index = fixedByKey.computeIfAbsent(column, this::index);
      keys.forEach(key -> rows.added.addAll(index.getOrDefault(key, List.of())));
    }
    live.forEach(source -> source.accept(rows));
    Iterator<Entry> entries = entries(context, column, keys).iterator();
    return new Iterator<>() {
      private int next;

      @Override
      public boolean hasNext() {
        while (next == rows.added.size() && entries.hasNext()) {
          Entry entry = entries.next();
          rows.added.clear();
          next = 0;
          perEntry.forEach(source -> source.accept(rows, entry));
        }
        return next < rows.added.size();
      }

      @Override
      public SystemRow next() {
        if (!hasNext()) {
          throw new NoSuchElementException();
        }
        return rows.added.get(next++);
      }
    };
  }

  private Map<Object, List<SystemRow>> index(int column) {
    return fixedRows().stream()
        .collect(Collectors.groupingBy(row -> requireNonNull(row.values()[column])));
  }

  private Collection<Entry> entries(StatementContext context, int column, Set<Object> keys) {
    Schema schema = context.schema();
    if (perEntry.isEmpty()) {
      return List.of();
    }
    if (column < 0) {
      return schema.entries();
    }
    Map<Integer, Entry> found = new TreeMap<>();
    for (Object key : keys) {
      SystemTable.Key kind = table.key(column, key);
      if (kind == SystemTable.Key.INDEXED) {
        entryIndex(context, column)
            .getOrDefault(key, List.of())
            .forEach(entry -> found.put(entry.id(), entry));
        continue;
      }
      for (Entry entry :
          key instanceof Long oid ? Oids.owners(schema, oid) : named(schema, (String) key)) {
        found.put(entry.id(), entry);
        if (kind == SystemTable.Key.REFERENCE) {
          schema.catalog().dependents(entry.id()).keySet().stream()
              .map(schema::entry)
              .filter(schema::isVisible)
              .forEach(dependent -> found.put(dependent.id(), dependent));
        }
      }
    }
    return found.values();
  }

  /// Returns the entries that yield each value of a column that is looked up as
  /// [SystemTable.Key#INDEXED].
  private Map<Object, List<Entry>> entryIndex(StatementContext context, int column) {
    Schema schema = context.schema();
    SoftReference<EntryIndex> reference = entryIndexes.get(column);
    EntryIndex known = reference == null ? null : reference.get();
    if (known != null && known.catalog == schema.catalog() && known.path.equals(schema.path())) {
      return known.entries;
    }
    Map<Object, List<Entry>> index = new HashMap<>();
    Rows rows = new Rows(table, headers, context, new int[] {column});
    for (Entry entry : schema.entries()) {
      rows.added.clear();
      perEntry.forEach(source -> source.accept(rows, entry));
      rows.added.stream()
          .map(row -> requireNonNull(row.values()[column]))
          .filter(value -> table.key(column, value) == SystemTable.Key.INDEXED)
          .distinct()
          .forEach(value -> index.computeIfAbsent(value, _ -> new ArrayList<>(1)).add(entry));
    }
    entryIndexes.put(
        column, new SoftReference<>(new EntryIndex(schema.catalog(), schema.path(), index)));
    return index;
  }

  /// Returns the schemas, relations and types with a name, and the types with such an array type.
  private static List<Entry> named(Schema schema, String name) {
    // The name of a counter's sequence starts with its table's, unless it has been cut.
    boolean sequence = name.contains("_seq");
    if (sequence && name.length() > Parser.MAX_NAME_LENGTH / 2) {
      return schema.entries();
    }
    Catalog catalog = schema.catalog();
    List<Catalog.Key> keys = new ArrayList<>();
    keys.add(Namespace.key(schema.path().database(), name));
    for (Namespace namespace : catalog.namespaces()) {
      keys.add(new Catalog.Key(namespace.id(), false, name));
      keys.add(new Catalog.Key(namespace.id(), true, name));
      for (int end = name.indexOf('_'); sequence && end >= 0; end = name.indexOf('_', end + 1)) {
        keys.add(new Catalog.Key(namespace.id(), false, name.substring(0, end)));
      }
      if (name.startsWith("_")) {
        keys.add(new Catalog.Key(namespace.id(), true, name.substring(1)));
      }
    }
    List<Entry> found = new ArrayList<>();
    for (Catalog.Key key : keys) {
      Entry entry = catalog.find(key);
      if (entry != null && schema.isVisible(entry)) {
        found.add(entry);
      }
    }
    return found;
  }
}
