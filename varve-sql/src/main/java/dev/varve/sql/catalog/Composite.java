package dev.varve.sql.catalog;

import java.util.List;

/// A composite type.
///
/// @param slots the number of attributes that it has ever had
public record Composite(int id, String name, List<Column> columns, int slots)
    implements Definition {
  @Override
  public EntryKind kind() {
    return EntryKind.COMPOSITE;
  }
}
