package dev.varve.sql.type;

/// A cast between two types. Any cast is allowed on assignment to a column.
///
/// @param implicit whether it also applies to operands and arguments
public record Conversion(boolean implicit, Body body) {
  /// Converts a value that is not null. The target's modifiers are applied afterwards.
  @FunctionalInterface
  public interface Body {
    /// Returns the converted value.
    Object apply(Object value, TypeContext context);
  }

  /// Returns a cast that operands and arguments undergo without being asked.
  public static Conversion implicit(Body body) {
    return new Conversion(true, body);
  }

  /// Returns a cast that needs `CAST` or an assignment.
  public static Conversion explicit(Body body) {
    return new Conversion(false, body);
  }
}
