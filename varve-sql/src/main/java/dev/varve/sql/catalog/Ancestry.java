package dev.varve.sql.catalog;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// A table's part in inheritance. A *part* is a column, its `NOT NULL` or a check, under a key from
/// one of the static methods.
///
/// @param parents the ids of the tables after `INHERITS`
/// @param inherited the parts that the table has only because a parent has them
/// @param withheld the constraints with `NO INHERIT`
public record Ancestry(List<Integer> parents, Set<String> inherited, Set<String> withheld) {
  /// That of a table without parents or `NO INHERIT`.
  public static final Ancestry NONE = new Ancestry(List.of(), Set.of(), Set.of());

  /// Copies the collections.
  public Ancestry {
    parents = List.copyOf(parents);
    inherited = Set.copyOf(inherited);
    withheld = Set.copyOf(withheld);
  }

  /// Returns the key of a column.
  public static String part(Column column) {
    return Entry.part(column);
  }

  /// Returns the key of a check.
  public static String part(Check check) {
    return Entry.constraintPart(check.name());
  }

  /// Returns the key of a column's `NOT NULL`.
  public static String notNull(Column column) {
    return "n" + column.slot();
  }

  /// Returns the keys of all parts.
  public static Set<String> parts(List<Column> columns, List<Check> checks) {
    Set<String> all = new HashSet<>();
    columns.forEach(column -> all.add(part(column)));
    columns.stream().filter(Column::rejectsNull).forEach(column -> all.add(notNull(column)));
    checks.forEach(check -> all.add(part(check)));
    return all;
  }

  /// Returns how many parents pass on each part of a table, for the parts that any does.
  public static Map<String, Integer> sources(Schema schema, Table table) {
    Map<String, Integer> counts = new HashMap<>();
    for (int id : table.ancestry().parents) {
      Table parent = schema.table(id);
      for (Column column : parent.columns()) {
        int position = table.columnIndex(column.name());
        if (position >= 0) {
          counts.merge(part(table.columns().get(position)), 1, Integer::sum);
        }
        if (position >= 0 && parent.ancestry().passesNotNull(column)) {
          counts.merge(notNull(table.columns().get(position)), 1, Integer::sum);
        }
      }
      parent.checks().stream()
          .filter(parent.ancestry()::passes)
          .forEach(check -> counts.merge(part(check), 1, Integer::sum));
    }
    return counts;
  }

  /// Returns whether the table's children must have one of its checks.
  public boolean passes(Check check) {
    return !withheld.contains(part(check));
  }

  /// Returns whether the table's children must reject nulls in one of its columns.
  public boolean passesNotNull(Column column) {
    return column.rejectsNull() && !withheld.contains(notNull(column));
  }

  /// Returns a copy with a parent added or removed.
  public Ancestry withParent(int id, boolean present) {
    return new Ancestry(List.copyOf(with(parents, id, present)), inherited, withheld);
  }

  /// Returns a copy in which a part is only inherited, or is also the table's own.
  public Ancestry withInherited(String part, boolean only) {
    return new Ancestry(parents, with(inherited, part, only), withheld);
  }

  /// Returns a copy in which a constraint has or lacks `NO INHERIT`.
  public Ancestry withWithheld(String part, boolean on) {
    return new Ancestry(parents, inherited, with(withheld, part, on));
  }

  /// Returns a copy that also knows a part under another key.
  public Ancestry withAlias(String part, String other) {
    return withInherited(other, inherited.contains(part))
        .withWithheld(other, withheld.contains(part));
  }

  /// Returns a copy without the parts that the table no longer has.
  public Ancestry retaining(List<Column> columns, List<Check> checks) {
    if (equals(NONE)) {
      return NONE;
    }
    Set<String> present = parts(columns, checks);
    return new Ancestry(
        parents,
        inherited.stream().filter(present::contains).collect(Collectors.toSet()),
        withheld.stream().filter(present::contains).collect(Collectors.toSet()));
  }

  private static <T> Set<T> with(Collection<T> all, T one, boolean present) {
    Set<T> changed = new LinkedHashSet<>(all);
    var _ = present ? changed.add(one) : changed.remove(one);
    return changed;
  }

  void write(TaggedRecord.Writer out) {
    out.records(1, parents, (o, id) -> o.id(1, id))
        .texts(2, new TreeSet<>(inherited))
        .texts(3, new TreeSet<>(withheld));
  }

  static Ancestry read(TaggedRecord.Reader in) {
    return new Ancestry(
        in.records(1, parent -> parent.integer(1)),
        Set.copyOf(in.texts(2)),
        Set.copyOf(in.texts(3)));
  }
}
