package dev.varve.sql.storage.row;

import org.jspecify.annotations.Nullable;

/// A part of an ordered index: values for its leading columns, then bounds on the next column.
///
/// Bounds are in value order even for a descending column, may have any comparable type, and
/// exclude nulls. A null in `equal` means `IS NULL`.
public record IndexRange(
    @Nullable Object[] equal,
    @Nullable Object low,
    boolean lowInclusive,
    @Nullable Object high,
    boolean highInclusive) {
  /// The whole index.
  public static final IndexRange ALL = equalTo();

  /// A lower bound that excludes only nulls.
  public static final Object NOT_NULL = new Object();

  /// Selects the rows with these values in the leading columns.
  public static IndexRange equalTo(@Nullable Object... values) {
    return new IndexRange(values, null, false, null, false);
  }
}
