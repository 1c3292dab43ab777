package dev.varve.sql.storage;

import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.Keys;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Collects the row keys that an index of terms holds for a search.
final class TermKeys {
  private TermKeys() {}

  /// Returns the distinct keys in order, or null if they exceed 1/32 of the store's memory.
  static @Nullable Set<byte[]> find(
      StatementContext context, Index index, String function, @Nullable Object[] constants) {
    Set<byte[]> found = new TreeSet<>(Arrays::compareUnsigned);
    long budget = context.store().options().memory().bytes() / 32;
    for (KeyRange terms : context.indexKind(index).search(index, function, constants)) {
      try (Entries entries = context.entries(index.space(), Keys.terms(index, terms), false)) {
        while (entries.next()) {
          context.checkCancelled();
          budget -= found.add(entries.value().toArray()) ? entries.value().length() + 64 : 0;
          if (budget < 0) {
            return null;
          }
        }
      }
    }
    return found;
  }
}
