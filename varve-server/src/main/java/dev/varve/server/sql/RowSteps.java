package dev.varve.server.sql;

import dev.varve.sql.storage.shard.RowMigration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The transactions that bring the rows of some slots to a shard.
///
/// @threads safe
public interface RowSteps {
  /// Starts a step, after the last one has ended. It moves the first slots that have not arrived,
  /// and its result is the size of their rows. A failed step can be repeated.
  CompletableFuture<Long> next();

  /// Likewise with a pacer, which runs on the step's thread. The result leaves out its bytes.
  default CompletableFuture<Long> next(RowMigration.Pacer pacer) {
    return next();
  }

  /// Returns what has kept the last step from completing, or null.
  @Nullable String waitsFor();
}
