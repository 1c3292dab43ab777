package dev.varve.sync.protocol;

import org.jspecify.annotations.Nullable;

/// The rows of a published table after the previous range, through a key or to the end.
///
/// @param sum the sum of their hashes
public record SurveyRange(RowFormat.@Nullable RowKey through, long count, long sum) {
  /// The most ranges in one survey.
  public static final int RANGES_MAX = 64;

  /// The most hashes of rows in one fetch.
  public static final int HASHES_MAX = 4096;
}
