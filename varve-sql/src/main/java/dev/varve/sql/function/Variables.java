package dev.varve.sql.function;

import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.SqlType;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The parameters and variables of a routine, as one of its statements sees them. The statement
/// receives their values as its parameters.
public interface Variables {
  /// The rule for a name that is both a variable and a column.
  enum Conflict {
    ERROR,
    USE_VARIABLE,
    USE_COLUMN
  }

  /// A variable.
  ///
  /// @param parts how many parts of the dotted name stand for it; the rest select fields
  record Found(int slot, SqlType type, int parts) {}

  /// A transition table. The rows are asked for each time that the statement runs.
  record Transition(RowType type, Supplier<Iterator<?>> source) {}

  /// Finds the variable with which a dotted name starts. A numbered parameter has a name such as
  /// `$1`.
  @Nullable Found find(List<String> name);

  /// Returns how to resolve a name that a column has too.
  default Conflict conflict() {
    return Conflict.USE_COLUMN;
  }

  /// Returns the values for a statement that takes no parameters, or else null.
  default @Nullable Object @Nullable [] constants() {
    return null;
  }

  /// Returns the meaning of the statement's other names, if they were resolved earlier.
  default @Nullable StoredQuery bindings() {
    return null;
  }

  /// Returns the transition table with this name, or null.
  default @Nullable Transition table(String name) {
    return null;
  }

  /// A fixed list of variables, which a label may qualify.
  record Listed(
      String label, List<String> names, List<SqlType> types, @Nullable StoredQuery bindings)
      implements Variables {
    @Override
    public @Nullable Found find(List<String> name) {
      int slot = name.size() > 1 && name.getFirst().equals(label) ? names.indexOf(name.get(1)) : -1;
      if (slot >= 0) {
        return new Found(slot, types.get(slot), 2);
      }
      slot =
          name.getFirst().matches("\\$\\d{1,5}")
              ? Integer.parseInt(name.getFirst().substring(1)) - 1
              : names.indexOf(name.getFirst());
      return slot < 0 || slot >= types.size() ? null : new Found(slot, types.get(slot), 1);
    }
  }
}
