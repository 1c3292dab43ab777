package dev.varve.sql.catalog;

/// The key range that holds one table's rows or one index's entries. All spaces of an engine share
/// a keyspace, in which the id is the key prefix.
///
/// @param columnar whether it holds the rows of a column table or time series, in segments
/// @param banded whether each key starts with the band of its row's slot. It is fixed for an id, so
///   references to a space may leave it out, and it does not count for equality.
public record Space(int id, TableEngine engine, boolean columnar, boolean banded) {
  /// Creates a space without bands.
  public Space(int id, TableEngine engine, boolean columnar) {
    this(id, engine, columnar, false);
  }

  /// Creates a space with one entry for each row.
  public Space(int id, TableEngine engine) {
    this(id, engine, false);
  }

  // Every write looks its space up. A record's own methods are slow until they are compiled.
  @Override
  public int hashCode() {
    return id;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Space space
        && id == space.id
        && engine == space.engine
        && columnar == space.columnar;
  }
}
