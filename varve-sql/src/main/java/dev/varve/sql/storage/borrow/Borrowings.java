package dev.varve.sql.storage.borrow;

import dev.varve.kv.KeyspaceView;
import dev.varve.sql.catalog.Space;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The [Borrowing]s of a store at one time.
///
/// @threads immutable
public final class Borrowings {
  public static final Borrowings NONE = new Borrowings(List.of());

  private final Map<Integer, Borrowing> byCopy = new LinkedHashMap<>();
  private final Map<Integer, List<Borrowing>> bySource = new HashMap<>();

  public Borrowings(List<Borrowing> all) {
    for (Borrowing each : all) {
      byCopy.put(each.copy.id(), each);
      bySource.computeIfAbsent(each.source.id(), _ -> new ArrayList<>()).add(each);
    }
  }

  public boolean isEmpty() {
    return byCopy.isEmpty();
  }

  /// Returns a new list of them, oldest first.
  public List<Borrowing> all() {
    return new ArrayList<>(byCopy.values());
  }

  /// Returns the borrowing whose copy has this id, or null.
  public @Nullable Borrowing of(int space) {
    return isEmpty() ? null : byCopy.get(space);
  }

  /// Returns the borrowings whose source has this id.
  public List<Borrowing> from(int space) {
    return bySource.getOrDefault(space, List.of());
  }

  /// Returns the source or copy that has this id, or null.
  public @Nullable Space find(int space) {
    Borrowing own = of(space);
    return own != null ? own.copy : from(space).isEmpty() ? null : from(space).getFirst().source;
  }

  /// Returns the number of other spaces that a read of this one consults.
  public int depth(Space space) {
    Borrowing own = of(space.id());
    return own == null ? 0 : 1 + depth(own.source);
  }

  /// Returns a view in which a space has all its entries.
  ///
  /// @param stored a state of its keyspace that does not change
  /// @param borrowings finds those of that state by their copy's id
  public static KeyspaceView view(
      Space space, KeyspaceView stored, IntFunction<@Nullable Borrowing> borrowings) {
    Borrowing own = borrowings.apply(space.id());
    return own == null
        ? stored
        : new BorrowedView(own, stored, view(own.source, stored, borrowings));
  }
}
