package dev.varve.sql.catalog;

import java.util.Locale;

/// The kinds of catalog entry. Names are stored.
public enum EntryKind {
  SCHEMA,
  TABLE,
  VIEW,
  MATERIALIZED_VIEW,
  SEQUENCE,
  ENUM,
  COMPOSITE,
  DOMAIN,
  EXTENSION,
  COLLATION,
  ROUTINE,
  TRIGGER,
  POLICY,
  DATABASE,
  ROLE,
  RANGE,
  EVENT_TRIGGER,
  PUBLICATION,
  PUBLICATION_MEMBER,
  SUBSCRIPTION,
  OPERATOR,
  CAST,
  TEXT_SEARCH_CONFIGURATION;

  /// Returns whether the name is among those of tables and indexes.
  public boolean isRelation() {
    return this == SEQUENCE || (isType() && this != ENUM && this != DOMAIN && this != RANGE);
  }

  /// Returns whether the name is among those of types. A table's name is that of its row type.
  public boolean isType() {
    return this == TABLE || this == VIEW || this == MATERIALIZED_VIEW || isDeclaredType();
  }

  /// Returns whether the entry is a type and nothing else.
  public boolean isDeclaredType() {
    return this == ENUM || this == COMPOSITE || this == DOMAIN || this == RANGE;
  }

  /// Returns the word for messages.
  public String noun() {
    return this == ENUM || this == COMPOSITE || this == RANGE
        ? "type"
        : name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
