package dev.varve.sql.catalog;

import dev.varve.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A type with constraints and a default.
///
/// @param notNull the name of the `NOT NULL` constraint, if it has one
/// @param checks conditions on [#value]
public record Domain(
    int id,
    String name,
    SqlType base,
    @Nullable String notNull,
    @Nullable String defaultSql,
    List<Check> checks)
    implements Definition {
  @Override
  public EntryKind kind() {
    return EntryKind.DOMAIN;
  }

  @Override
  public List<Dependency> dependencies() {
    return UserTypes.dependencies(base);
  }

  /// Returns the only column that the checks read.
  public List<Column> value() {
    return List.of(new Column("value", base, 0));
  }

  /// Returns a copy with other constraints.
  public Domain withConstraints(@Nullable String notNullName, List<Check> conditions) {
    return new Domain(id, name, base, notNullName, defaultSql, List.copyOf(conditions));
  }

  /// Returns a copy with another name.
  public Domain withName(String value) {
    return new Domain(id, value, base, notNull, defaultSql, checks);
  }

  /// Returns a copy with another default.
  public Domain withDefault(@Nullable String sql) {
    return new Domain(id, name, base, notNull, sql, checks);
  }
}
