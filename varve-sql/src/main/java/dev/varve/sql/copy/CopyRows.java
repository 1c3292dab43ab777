package dev.varve.sql.copy;

import dev.varve.sql.storage.StatementContext;
import org.jspecify.annotations.Nullable;

/// The batches of one run of `COPY FROM`.
public interface CopyRows extends AutoCloseable {
  /// Reads a format that needs a library which this module does not have.
  @FunctionalInterface
  interface Decoder {
    /// Starts to read [CopySource#bytes], in batches of up to `rowsMax` rows.
    CopyRows open(CopySource source, StatementContext context, int rowsMax);
  }

  /// Returns the next rows, or null at the end.
  CopyReader.@Nullable Rows next();

  @Override
  default void close() {}
}
