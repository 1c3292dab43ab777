package dev.varve.sql.catalog;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import org.jspecify.annotations.Nullable;

/// The columns by which a consumer of changes finds an updated or deleted row.
///
/// @param kind the letter in `pg_class.relreplident`
/// @param index the key that has these columns, if there is one
public record ReplicaIdentity(char kind, @Nullable Index index) {
  /// The part of a table's [Hints] that holds its choice.
  static final String PART = "r";

  static final String NAME = "identity";

  /// Returns the identity of a table.
  public static ReplicaIdentity of(Entry entry) {
    Table table = (Table) entry.definition();
    String stored = entry.hints().of(PART).get(NAME);
    if (stored == null) {
      return new ReplicaIdentity('d', table.immediatePrimaryKey());
    }
    return new ReplicaIdentity(
        stored.charAt(0),
        table.indexes().stream()
            .filter(each -> Entry.part(each).equals(stored))
            .findAny()
            .orElse(null));
  }

  /// Returns a table's entry with this identity.
  public Entry applyTo(Entry entry) {
    String stored = index == null ? String.valueOf(kind) : Entry.part(index);
    return entry.with(entry.hints().with(PART, NAME, kind == 'd' ? null : stored));
  }

  /// Returns whether it is the whole row.
  public boolean isFull() {
    return kind == 'f';
  }

  /// Returns whether it can find a row.
  public boolean exists() {
    return isFull() || index != null;
  }

  /// Returns whether it includes the column at a position.
  public boolean includes(int position) {
    return isFull() || (index != null && index.columns().contains(position));
  }

  /// Throws if a column that is about to allow nulls is in the index of `USING INDEX`.
  public void requireOutside(int position) {
    if (kind == 'i' && includes(position)) {
      throw new SqlException(
          SqlState.INVALID_TABLE_DEFINITION,
          "the column is in the index that is used as replica identity");
    }
  }

  /// Returns whether `USING INDEX` has named an index.
  public boolean names(Index other) {
    return kind == 'i' && index != null && index.id() == other.id();
  }
}
