package dev.varve.sql.plan.bind;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.type.SqlException;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides whether statements can change a relation.
public final class Updatability {
  private Updatability() {}

  /// Returns for each column whether it can be assigned, or null if no row can be changed.
  public static @Nullable List<Boolean> columns(
      Schema schema, FunctionRegistry functions, Entry entry) {
    if (entry.kind() != EntryKind.VIEW) {
      return entry.kind() == EntryKind.TABLE
          ? Collections.nCopies(entry.definition().columns().size(), true)
          : null;
    }
    Binder binder = new Binder(schema.unchecked(), functions, List.of());
    Name name = new Name(schema.namespace(entry).name(), entry.name(), 0);
    try {
      Target target =
          new Target(binder, new FromBinder(binder), new Query.Named(name, name, List.of()));
      return target.fields().stream().filter(Scope.Field::isInStar).map(target::isStored).toList();
    } catch (SqlException _) {
      // A change would fail in the same way.
      return null;
    }
  }
}
