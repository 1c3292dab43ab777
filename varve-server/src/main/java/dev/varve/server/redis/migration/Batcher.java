package dev.varve.server.redis.migration;

import dev.varve.server.reply.CommandException;
import dev.varve.server.writepath.CommitFailure;
import dev.varve.server.writepath.Shard;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs changes on a shard in order, several to a command. After one fails, no later one runs.
///
/// @threads one besides the shard's
final class Batcher {
  private static final long BATCH_BYTES = 256 << 10;

  private final Shard shard;
  private final Consumer<Runnable> wrapper;
  private List<Runnable> changes = new ArrayList<>();
  private long bytes;

  /// The outcome of the last changes. The wrapper may have ended their batch.
  private volatile @Nullable CommitFailure failure;

  private CompletableFuture<?> previous = CompletableFuture.completedFuture(true);

  /// @param wrapper runs each command's changes, on the shard's thread
  Batcher(Shard shard, Consumer<Runnable> wrapper) {
    this.shard = shard;
    this.wrapper = wrapper;
  }

  void add(long size, Runnable change) {
    changes.add(change);
    bytes += size;
  }

  boolean isFull() {
    return bytes >= BATCH_BYTES;
  }

  /// Waits for the previous command to commit, and starts one with the added changes.
  void submit() {
    join();
    List<Runnable> batch = changes;
    changes = new ArrayList<>();
    bytes = 0;
    previous =
        shard.call(() -> {
          shard.submit(); // A rejected batch should fail no client's command.
          wrapper.accept(() -> {
            batch.forEach(Runnable::run);
            shard.afterCommit(outcome -> failure = outcome);
          });
          return true;
        });
  }

  /// Waits for the last submitted command.
  void join() {
    try {
      previous.join();
      CommitFailure failed = failure;
      if (failed != null) {
        throw new CompletionException(failed.cause());
      }
    } catch (CompletionException e) {
      throw switch (e.getCause()) {
        case CommandException cause -> new MigrationException(cause);
        case RuntimeException cause -> cause;
        case null, default -> e;
      };
    }
  }
}
