package dev.varve.sql.catalog;

import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.EnumType;
import dev.varve.sql.type.EnumValue;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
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

  /// Throws if the schema's own transaction has added a label to an older type.
  public static void requireCommitted(Schema schema, EnumValue value) {
    Entry committed = schema.catalog().base().find(UserTypes.id(value.type()));
    if (committed != null
        && ((Enumeration) committed.definition())
            .labels().values().stream()
                .noneMatch(each -> each.rank().compareTo(value.rank()) == 0)) {
      throw new SqlException(
              SqlState.UNSAFE_NEW_ENUM_VALUE_USAGE,
              "unsafe use of new value "
                  + Names.quote(value.label())
                  + " of enum type "
                  + value.type())
          .withHint("New enum values must be committed before they can be used.");
    }
  }
}
