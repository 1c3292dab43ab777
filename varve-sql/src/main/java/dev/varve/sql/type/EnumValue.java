package dev.varve.sql.type;

import java.math.BigDecimal;

/// A label of an enum.
///
/// @param rank the label's place in the order, which rows and keys store instead of the label
public record EnumValue(EnumType definition, BigDecimal rank, String label) implements Datum {
  @Override
  public SqlType type() {
    return definition.type();
  }

  @Override
  public String toString() {
    return label;
  }
}
