package dev.varve.sql.catalog;

import dev.varve.sql.type.DataType;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.range.RangeType;
import java.util.List;

/// A range type, or the multirange type that was created with it. Each is an entry, and describes
/// both.
///
/// @param partnerName the other type's name at its creation, for messages only
public record UserRange(
    int id, String name, SqlType element, boolean multi, int partnerId, String partnerName)
    implements Definition {
  @Override
  public EntryKind kind() {
    return EntryKind.RANGE;
  }

  @Override
  public List<Dependency> dependencies() {
    return multi ? List.of(new Dependency(partnerId, Dependency.TYPE, true)) : List.of();
  }

  /// Returns the range type.
  public RangeType range() {
    DataType.Identity own = UserTypes.identity(id, name, -1);
    DataType.Identity other = UserTypes.identity(partnerId, partnerName, -1);
    return new RangeType(multi ? other : own, multi ? own : other, element, false);
  }

  /// Returns the type that this entry defines.
  public SqlType type() {
    return multi ? range().multirange().type() : range().type();
  }

  /// Returns a copy with another name.
  public UserRange withName(String value) {
    return new UserRange(id, value, element, multi, partnerId, partnerName);
  }
}
