package dev.varve.sql.ingest;

import dev.varve.sql.type.Json;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// An array of numbers that is too long for an array column on a small device, such as an occupancy
/// grid.
///
/// @param bytes its elements as the message has them
/// @param json converts it for a `json` column, or returns null if that text would be too long
public record LongArray(Object bytes, Supplier<@Nullable Json> json) {
  /// The most elements of an array that is not long.
  public static final int ELEMENTS_MAX = 1 << 16;
}
