package dev.varve.sql.type;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A value of a [RowType].
///
/// @param fields one for each of the type's fields; the row takes the array over
public record RowValue(RowType definition, @Nullable Object[] fields) implements Datum {
  @Override
  public SqlType type() {
    return definition.type();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof RowValue that
        && definition.equals(that.definition)
        && Arrays.deepEquals(fields, that.fields);
  }

  @Override
  public int hashCode() {
    return Arrays.deepHashCode(fields);
  }

  @Override
  public String toString() {
    return Values.toText(this);
  }
}
