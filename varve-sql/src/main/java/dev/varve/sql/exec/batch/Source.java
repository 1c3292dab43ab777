package dev.varve.sql.exec.batch;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A stream of batches.
public interface Source {
  /// A stream without rows.
  Source EMPTY = () -> null;

  /// Returns between 1 and [Batch#MAX_ROWS] rows, or null at the end. The batch is valid until the
  /// next call, and the caller must not change it.
  @Nullable Batch next();

  /// Passes each remaining batch to an action.
  default void forEach(Consumer<Batch> action) {
    for (Batch batch = next(); batch != null; batch = next()) {
      action.accept(batch);
    }
  }
}
