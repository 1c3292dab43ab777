package dev.varve.sql.term;

import java.util.List;

/// A condition on the terms of one value.
public sealed interface TermQuery {
  /// Holds for every value.
  TermQuery ALL = new AtLeast(0, List.of());

  /// The value has this term.
  record Term(byte[] bytes) implements TermQuery {}

  /// The value has a term that starts with these bytes.
  record Prefix(byte[] bytes) implements TermQuery {}

  /// At least `count` of the parts hold.
  record AtLeast(int count, List<TermQuery> parts) implements TermQuery {}

  /// Returns the condition that all parts hold.
  static TermQuery all(List<TermQuery> parts) {
    return new AtLeast(parts.size(), parts);
  }

  /// Returns the condition that any part holds.
  static TermQuery any(List<TermQuery> parts) {
    return new AtLeast(1, parts);
  }
}
