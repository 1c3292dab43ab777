package dev.varve.sql.plan;

import dev.varve.sql.catalog.Privilege;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The columns on which a statement needs a privilege, if it lacks that on their whole relation. A
/// use that is not listed needs the whole relation.
public final class ColumnUses {
  private record Read(Write need, List<Var> columns, List<String> names) {}

  private final Map<Write, Set<String>> needed = new HashMap<>();
  private final List<Read> open = new ArrayList<>();
  private final List<Read> settled = new ArrayList<>();

  /// Notes variables that need a privilege if the statement mentions them by the next [#settle].
  public void mayRead(Use use, List<Var> columns, List<String> names) {
    open.add(new Read(new Write(use.relation(), Privilege.SELECT, use.through()), columns, names));
  }

  /// Notes a column that needs a privilege.
  public void add(Write need, String column) {
    needed.computeIfAbsent(need, _ -> new HashSet<>()).add(column);
  }

  /// Notes a column of a relation that a view reads, by the variable that stands for it.
  public void add(Write need, Var column) {
    for (Read read : settled) {
      if (read.need.relation() == need.relation() && read.need.through() == need.through()) {
        for (int i = 0; i < read.columns.size(); i++) {
          if (read.columns.get(i).equals(column)) {
            add(need, read.names.get(i));
          }
        }
      }
    }
  }

  /// Notes that a privilege on any one column will do, unless the statement needs particular ones.
  public void addAny(Write need) {
    needed.computeIfAbsent(need, _ -> new HashSet<>());
  }

  /// Returns whether the statement gives a column of a table its value.
  public boolean assigns(int table, String column) {
    return needed.entrySet().stream()
        .anyMatch(
            each ->
                each.getKey().relation() == table
                    && each.getKey().privilege() != Privilege.SELECT
                    && each.getValue().contains(column));
  }

  /// Records the mentions by a view's query, or with 0 by the statement.
  public void settle(int through) {
    for (Read read : open) {
      if (read.need.through() == through) {
        if (through != 0) {
          settled.add(read);
        }
        Set<String> names = needed.computeIfAbsent(read.need, _ -> new HashSet<>());
        for (int i = 0; i < read.columns.size(); i++) {
          if (read.columns.get(i).used()) {
            names.add(read.names.get(i));
          }
        }
      }
    }
    open.removeIf(read -> read.need.through() == through);
  }

  /// Returns the names of the columns, which is empty if any one will do, or null.
  public @Nullable Set<String> of(Write need) {
    return needed.get(need);
  }
}
