package dev.varve.sql.catalog;

import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.EnumType;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.Map;

/// An enum type.
public record Enumeration(int id, String name, EnumType labels) implements Definition {
  /// Creates an enum from the rank of each label.
  public Enumeration(int id, String name, Map<String, BigDecimal> ranks) {
    this(id, name, new EnumType(UserTypes.identity(id, name, 4), Parser.quote(name), ranks));
  }

  @Override
  public EntryKind kind() {
    return EntryKind.ENUM;
  }

  /// Returns a new map of the labels, in order, and their ranks.
  public Map<String, BigDecimal> ranks() {
    Map<String, BigDecimal> ranks = new LinkedHashMap<>();
    labels.values().forEach(value -> ranks.put(value.label(), value.rank()));
    return ranks;
  }
}
