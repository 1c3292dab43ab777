package dev.varve.server;

import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import dev.varve.server.writepath.Committer;
import dev.varve.server.writepath.LocalCommitter;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/// A committer whose test decides when and how one commit ends.
final class HeldCommits implements Committer {
  private final LocalCommitter local;
  private final AtomicReference<CompletableFuture<Boolean>> next = new AtomicReference<>();

  HeldCommits(Store store) {
    local = new LocalCommitter(store);
  }

  /// Sends commands, waits for their commit to start, and returns its outcome to complete. The
  /// batch reaches the store only if that is a success.
  CompletableFuture<Boolean> holdNext(TestClient client, String... commands) {
    CompletableFuture<Boolean> outcome = new CompletableFuture<>();
    next.set(outcome);
    client.send(commands);
    TestServer.await(() -> next.get() == null);
    return outcome;
  }

  @Override
  public long term() {
    return 0;
  }

  @Override
  public CompletableFuture<?> commit(long term, WriteBatch batch) {
    CompletableFuture<Boolean> outcome = next.getAndSet(null);
    return outcome == null
        ? local.commit(term, batch)
        : outcome.thenCompose(_ -> local.commit(term, batch));
  }

  @Override
  public CompletableFuture<?> readBarrier(long term, boolean plainKeyspaces) {
    return local.readBarrier(term, plainKeyspaces);
  }

  @Override
  public boolean appliesImmediately() {
    return false;
  }
}
