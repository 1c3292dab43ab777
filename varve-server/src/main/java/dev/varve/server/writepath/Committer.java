package dev.varve.server.writepath;

import dev.varve.kv.Keyspace;
import dev.varve.kv.SortedRun;
import dev.varve.kv.WriteBatch;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Makes a shard's batches durable and confirms its reads. This is all that differs between a
/// standalone server and a replicated one.
///
/// @threads called on the shard's thread; the futures may complete on any thread
public interface Committer {
  /// Returns a number that changes whenever the server's tables may have changed other than through
  /// [#commit], as after an election. The shard then drops its pending writes and cached reads.
  long term();

  /// Starts committing a batch that was evaluated in `term`. Batches take effect in call order.
  ///
  /// The future completes when the batch is durable and visible in the store. If it fails, the
  /// outcome is unknown unless the cause is a [NotCommittedException], and no later batch of that
  /// term may take effect without this one.
  ///
  /// @throws RuntimeException if the batch was rejected and certainly has no effect
  CompletableFuture<?> commit(long term, WriteBatch batch);

  /// Like [#commit], for a caller that has nothing else to do. It may hand `syncer` one task that
  /// waits for the disk, which saves waking another thread and being woken by it.
  default CompletableFuture<?> commitAndSync(long term, WriteBatch batch, Executor syncer) {
    return commit(term, batch);
  }

  /// Like [#commit], for a batch that has passed [#check] earlier and must not be rejected now.
  default CompletableFuture<?> commitChecked(long term, WriteBatch batch) {
    return commit(term, batch);
  }

  /// Like [#commit], for a batch that nobody waits for. It may start only with the next batch that
  /// writes, with [#flush] or after a short time, and [#readBarrier] does not wait for it.
  default CompletableFuture<?> commitLater(long term, WriteBatch batch) {
    return commit(term, batch);
  }

  /// Starts the batches of [#commitLater]. Any thread may call it.
  default void flush() {}

  /// Starts a sorted run that [#commit] can adopt. Any thread may call it.
  ///
  /// @param submit commits the batches that carry the run to the replicas
  default SortedRun newRun(Keyspace keyspace, Function<WriteBatch, CompletableFuture<?>> submit) {
    return keyspace.newRun();
  }

  /// Returns the id under which the replicas store a result of [#newRun].
  default long idOf(SortedRun run) {
    throw new UnsupportedOperationException("runs are not replicated");
  }

  /// Opens a stored run of an earlier term, which [#commit] can adopt. Any thread may call it.
  default SortedRun reopenRun(Keyspace keyspace, long id) {
    throw new UnsupportedOperationException("runs are not replicated");
  }

  /// Throws if [#commit] would reject a batch now. Any thread may call it.
  default void check(WriteBatch batch) {}

  /// Returns a future that completes when the reads just evaluated in `term` may be revealed: they
  /// are current, and no crash can undo what they saw. Called for batches without writes.
  ///
  /// @param plainKeyspaces whether the reads include keyspaces that the application also writes
  CompletableFuture<?> readBarrier(long term, boolean plainKeyspaces);

  /// Returns whether a batch is visible in the store as soon as [#commit] returns. Otherwise the
  /// shard keeps reading its own copy until the future completes. If it is, the shard reuses the
  /// batch.
  boolean appliesImmediately();

  /// Returns whether the shard should keep filling its batch while another is in flight.
  default boolean prefersFullBatches() {
    return false;
  }

  /// Returns where the shard's clients record their waits, or null if no migration asks for them.
  default @Nullable ClientLatency latency() {
    return null;
  }

  /// Keeps other leaders' writes from reaching the store until [#unlock].
  default void lock() {}

  /// Ends the task that called [#lock].
  default void unlock() {}
}
