package dev.varve.sql.type.range;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.Datum;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.Values;
import org.jspecify.annotations.Nullable;

/// A value of a [RangeType]. Both ends are null if the range is empty.
public record Range(RangeType definition, @Nullable End lower, @Nullable End upper)
    implements Datum {
  /// An end of a range, as a position between values.
  ///
  /// @param value null if the range has no limit on this side
  /// @param after whether the position is just above the value or, without one, above all values
  public record End(@Nullable Object value, boolean after) implements Comparable<End> {
    @Override
    public int compareTo(End other) {
      if (value == null || other.value == null) {
        return Integer.compare(infinity(), other.infinity());
      }
      int order = Values.compare(value, other.value);
      return order != 0 ? order : Boolean.compare(after, other.after);
    }

    private int infinity() {
      return value != null ? 0 : after ? 1 : -1;
    }
  }

  /// Returns whether the range has no values.
  public boolean isEmpty() {
    return lower == null;
  }

  /// Returns the lower end of a range that is not empty.
  public End from() {
    return requireNonNull(lower);
  }

  /// Returns the upper end of a range that is not empty.
  public End to() {
    return requireNonNull(upper);
  }

  /// Returns whether the range has a lower limit, and includes it.
  public boolean includesLower() {
    return lower != null && lower.value != null && !lower.after;
  }

  /// Returns whether the range has an upper limit, and includes it.
  public boolean includesUpper() {
    return upper != null && upper.value != null && upper.after;
  }

  /// Returns whether this has all values of another range.
  public boolean contains(Range part) {
    return part.isEmpty()
        || (!isEmpty() && from().compareTo(part.from()) <= 0 && to().compareTo(part.to()) >= 0);
  }

  /// Returns the values that both ranges have.
  public Range intersection(Range other) {
    return isEmpty() || other.isEmpty()
        ? definition.empty()
        : definition.between(
            from().compareTo(other.from()) >= 0 ? from() : other.from(),
            to().compareTo(other.to()) <= 0 ? to() : other.to());
  }

  @Override
  public SqlType type() {
    return definition.type();
  }

  @Override
  public String toString() {
    return definition.text(this, TypeContext.DEFAULT);
  }
}
