package dev.varve.sql.plan.deparse;

import dev.varve.sql.plan.bind.Meanings;
import dev.varve.sql.syntax.Spelling;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/// The names under which the tables and columns of the open query levels are written.
final class Aliases {
  private record Shown(String table, String name) {}

  private static final class Level {
    /// The aliases as they are shown, by their original text.
    final Map<String, String> tables = new HashMap<>();

    final Map<Meanings.Source, Shown> columns = new HashMap<>();
    int entries;
  }

  /// Innermost first.
  private final Deque<Level> levels = new ArrayDeque<>();

  /// Whether the only column is the `VALUE` of a domain's check.
  boolean ofDomain;

  /// The number of columns written so far.
  int reads;

  void enter() {
    levels.push(new Level());
  }

  void leave() {
    levels.pop();
  }

  /// Adds an entry of `FROM`, and returns an alias for it that hides no other.
  String add(String written, String wanted) {
    String alias = wanted;
    for (int suffix = 1; isTaken(alias); suffix++) {
      alias = wanted + "_" + suffix;
    }
    Level level = levels.getFirst();
    level.tables.put(level.tables.containsKey(written) ? written + "." + alias : written, alias);
    level.entries++;
    return alias;
  }

  private boolean isTaken(String alias) {
    return levels.stream().anyMatch(level -> level.tables.containsValue(alias));
  }

  /// Sets how a column of the innermost level is written. Its table is empty if it has none.
  void show(Meanings.Source column, String table, String name) {
    levels.getFirst().columns.put(column, new Shown(table, name));
  }

  /// Writes a column that `USING` merges like the column of the side that supplies its value.
  void showLike(Meanings.Source merged, Meanings.Source side) {
    Shown shown = levels.getFirst().columns.get(side);
    if (shown != null) {
      levels.getFirst().columns.put(merged, shown);
    }
  }

  String table(String written) {
    for (Level level : levels) {
      String alias = level.tables.get(written);
      if (alias != null) {
        return Spelling.name(alias);
      }
    }
    throw new Unwritable();
  }

  /// The columns of a query with a single table need no alias.
  Term column(Meanings.Source source) {
    return column(
        source, levels.size() > 1 || (!levels.isEmpty() && levels.getFirst().entries > 1));
  }

  Term column(Meanings.Source source, boolean qualified) {
    reads++;
    Shown shown = find(source);
    return new Term(
        (qualified && !shown.table.isEmpty() ? Spelling.name(shown.table) + "." : "")
            + (ofDomain ? "VALUE" : Spelling.name(shown.name)),
        source.column().type(),
        Term.Form.COLUMN);
  }

  /// Returns the present name of a column.
  String name(Meanings.Source source) {
    return find(source).name;
  }

  private Shown find(Meanings.Source source) {
    for (Level level : levels) {
      Shown shown = level.columns.get(source);
      if (shown != null) {
        return shown;
      }
    }
    if (!source.table().isEmpty()) {
      throw new Unwritable();
    }
    return new Shown("", source.name());
  }
}
