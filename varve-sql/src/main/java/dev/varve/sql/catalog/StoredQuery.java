package dev.varve.sql.catalog;

import dev.varve.sql.syntax.Name;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A query as it was written, and the meaning that its names had then.
///
/// The binder resolves the names through the bindings, and shows the query each table with the
/// columns that it had, under the names that they had. `*`, `NATURAL` and unqualified columns
/// therefore keep their meaning through later DDL and under any `search_path`.
///
/// @param exact false if the text has not been bound yet, so that all columns count as used
public record StoredQuery(String sql, List<Binding> bindings, boolean exact) {
  /// The entry that a name stood for.
  ///
  /// @param type whether the name is that of a type
  /// @param id 0 for a system table
  /// @param mentions where the name occurs in the text
  public record Binding(
      boolean type,
      @Nullable String schema,
      String name,
      int id,
      List<BoundColumn> columns,
      List<Mention> mentions) {
    /// Returns whether the name is that of a routine. Each overload has a binding of its own.
    public boolean isRoutine() {
      return !mentions.isEmpty() && mentions.getFirst().form() == Form.ROUTINE;
    }
  }

  /// A column as the query knows it.
  public record BoundColumn(String name, int slot, boolean used) {}

  /// One occurrence of a name.
  public record Mention(int position, Form form) {}

  /// How a name is written. Names are stored.
  public enum Form {
    /// An entry of `FROM` whose name is also its alias.
    TABLE,
    /// An entry of `FROM` with an alias.
    ALIASED,
    TYPE,
    /// The table that a statement changes.
    TARGET,
    /// The name in a call.
    ROUTINE,
    /// A string that is cast to `regclass` or the like.
    LITERAL
  }

  /// Returns the binding of a name, or null.
  public @Nullable Binding find(boolean type, Name name) {
    for (Binding binding : bindings) {
      if (binding.type == type
          && !binding.isRoutine()
          && binding.name.equals(name.text())
          && Objects.equals(binding.schema, name.schema())) {
        return binding;
      }
    }
    return null;
  }

  /// Returns the entries and the columns that the query uses.
  public List<Dependency> dependencies() {
    List<Dependency> all = new ArrayList<>();
    for (Binding binding : bindings) {
      if (binding.id != 0) {
        all.add(binding.type ? Dependency.onType(binding.id) : Dependency.on(binding.id));
        binding.columns.stream()
            .filter(BoundColumn::used)
            .forEach(column -> all.add(new Dependency(binding.id, column.slot, false)));
      }
    }
    return all;
  }
}
