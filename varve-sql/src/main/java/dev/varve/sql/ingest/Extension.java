package dev.varve.sql.ingest;

import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Collects the changes that many readings need of one table, for one `ALTER TABLE`.
final class Extension {
  /// The table as it will be.
  final Layout layout;

  private final Map<String, SqlType> added = new LinkedHashMap<>();
  private final Map<String, SqlType> widened = new LinkedHashMap<>();
  private final Set<String> options = new LinkedHashSet<>();

  /// Takes a layout that nothing else uses.
  Extension(Layout layout) {
    this.layout = layout;
  }

  /// Returns columns as `CREATE TABLE` defines them.
  static List<String> definitions(Map<String, SqlType> columns) {
    return columns.entrySet().stream()
        .map(each -> Names.quote(each.getKey()) + " " + each.getValue())
        .toList();
  }

  /// Adds the changes of a row that [#layout] has placed.
  void add(Layout.Row row) {
    added.putAll(row.added);
    row.widened.forEach(
        (name, type) -> (added.containsKey(name) ? added : widened).put(name, type));
    options.addAll(row.changes);
    layout.assume(row);
  }

  /// Returns the actions of the statement, or the empty string.
  String actions() {
    List<String> actions = new ArrayList<>();
    widened.forEach(
        (name, type) -> actions.add("ALTER COLUMN " + Names.quote(name) + " TYPE " + type));
    definitions(added).forEach(column -> actions.add("ADD COLUMN " + column));
    actions.addAll(options);
    return String.join(", ", actions);
  }
}
