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

  /// Notes variables that need a privilege if the statement mentions them by the next [#settle].
  public void mayRead(Use use, List<Var> columns, List<String> names) {
    open.add(new Read(new Write(use.relation(), Privilege.SELECT, use.through()), columns, names));
  }

  /// Notes a column that needs a privilege.
  public void add(Write need, String column) {
    needed.computeIfAbsent(need, _ -> new HashSet<>()).add(column);
  }

  /// Records the mentions by a view's query, or with 0 by the statement.
  public void settle(int through) {
    for (Read read : open) {
      if (read.need.through() == through) {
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
