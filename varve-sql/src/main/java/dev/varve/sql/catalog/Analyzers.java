package dev.varve.sql.catalog;

import static java.util.Objects.requireNonNullElse;

import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.json.JsonbType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the analyzer of a column, which decides what `MATCH` finds in it with or without an index.
///
/// `ALTER COLUMN ... SET (analyzer = ...)` declares it. Without a declaration the column takes the
/// analyzer of its oldest text index, preferring one on that column alone, and keeps it when its
/// last one is dropped.
public final class Analyzers {
  /// The kind of a text index.
  public static final String INDEX_KIND = "text";

  /// The option of a column, an index or a call.
  public static final String OPTION = "analyzer";

  /// The analyzer of a column that has no other.
  public static final String STANDARD = "standard";

  /// The name under which a column's [Hints] keep the analyzer of its former indexes.
  private static final String FORMER = "former_analyzer";

  private Analyzers() {}

  /// Returns the analyzer of a text index.
  public static String of(Index index) {
    return index.options().getOrDefault(OPTION, STANDARD).toLowerCase(Locale.ROOT);
  }

  /// Returns the analyzer of a column, or null if it never had a declaration or an index. A
  /// partition has that of the table above it.
  public static @Nullable String find(Schema schema, Table table, String column) {
    Table parent = table.bound() == null ? null : schema.catalog().partitions().parent(table);
    String inherited = parent == null ? null : find(schema, parent, column);
    Entry entry = schema.catalog().find(table.id());
    return inherited != null || entry == null
        ? inherited
        : find(entry.hints(), table, table.columnIndex(column));
  }

  /// Returns the analyzers of a column in all tables that a scan reads.
  public static List<String> all(Schema schema, Table table, String column) {
    Partitions partitions = schema.catalog().partitions();
    List<Table> read = new ArrayList<>(List.of(table));
    if (table.isPartitioned() && find(schema, table, column) == null) {
      read = partitions.leaves(table).isEmpty() ? read : partitions.leaves(table);
    } else if (table.spansTables() && !table.isPartitioned()) {
      read.addAll(schema.descendants(table));
    }
    return read.stream()
        .map(each -> requireNonNullElse(find(schema, each, column), STANDARD))
        .toList();
  }

  private static @Nullable String find(Hints hints, Table table, int position) {
    Map<String, String> own = hints.of(Entry.part(table.columns().get(position)));
    List<String> indexed = ofIndexes(table, position);
    return own.getOrDefault(OPTION, indexed.isEmpty() ? own.get(FORMER) : indexed.getFirst());
  }

  private static List<String> ofIndexes(Table table, int position) {
    return indexes(table, position).map(Analyzers::of).distinct().toList();
  }

  private static Stream<Index> indexes(Table table, int position) {
    return table.indexes().stream()
        .filter(index -> index.ready() && index.kind().equals(INDEX_KIND))
        .filter(index -> columns(table, index).contains(position))
        .sorted(Comparator.comparing(index -> index.searchedParts() > 1));
  }

  /// Returns the positions of the columns from which a text index takes its text.
  public static Set<Integer> columns(Table table, Index index) {
    Set<Integer> read = new LinkedHashSet<>();
    for (int part = 0; part < index.searchedParts(); part++) {
      IndexShape.Expression computed = index.shape().expressions().get(part);
      read.addAll(
          computed == null
              ? List.of(index.columns().get(part))
              : PgConstraint.columnsIn(table, computed.sql()));
    }
    read.removeIf(position -> !holdsText(table.columns().get(position).type()));
    return read;
  }

  /// Returns whether a column of this type can have an analyzer.
  public static boolean holdsText(SqlType type) {
    SqlType base = (type.isArray() ? type.element() : type).base();
    return base.isString() || base.kind() == SqlType.Kind.JSON || base.isSame(JsonbType.JSONB);
  }

  /// Returns whether a new index with another analyzer would leave a column's unchanged.
  public static boolean isSettled(Hints hints, Table table, int position, Index added) {
    return hints.of(Entry.part(table.columns().get(position))).containsKey(OPTION)
        || indexes(table, position)
            .anyMatch(index -> index.searchedParts() == 1 || added.searchedParts() > 1);
  }

  /// Returns hints that remember the analyzers of a table's text indexes.
  public static Hints remember(Hints hints, Table table) {
    Hints result = hints;
    for (Index index : table.indexes()) {
      for (int position :
          index.kind().equals(INDEX_KIND) ? columns(table, index) : Set.<Integer>of()) {
        for (String name : ofIndexes(table, position).reversed()) {
          String part = Entry.part(table.columns().get(position));
          result = result.with(part, FORMER, name.equals(STANDARD) ? null : name);
        }
      }
    }
    return result;
  }

  /// Returns the option that a dump must set on a column, or null if its indexes restore it.
  public static @Nullable String assignment(Hints hints, Table table, int position) {
    String name = find(hints, table, position);
    return name == null
            || !holdsText(table.columns().get(position).type())
            || (!hints.of(Entry.part(table.columns().get(position))).containsKey(OPTION)
                && ofIndexes(table, position).size() == 1)
        ? null
        : OPTION + "='" + name.replace("'", "''") + "'";
  }

  /// Returns hints without a column's declared and former analyzers.
  public static Hints forget(Hints hints, Column column) {
    return hints.with(Entry.part(column), OPTION, null).with(Entry.part(column), FORMER, null);
  }
}
