package dev.varve.cluster;

import dev.varve.kv.WriteBatch;
import dev.varve.server.writepath.Committer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A defect injected into every node, to show that the harness finds it.
enum Bug {
  NONE,
  /// A leader answers reads without asking a majority.
  STALE_READ,
  /// A leader acknowledges a write after 100 ms, committed or not.
  EARLY_ACK;

  Committer inject(Committer real) {
    return this == NONE ? real : new Defective(this, real);
  }

  private record Defective(Bug bug, Committer real) implements Committer {
    @Override
    public CompletableFuture<?> commit(long term, WriteBatch batch) {
      CompletableFuture<Boolean> done = real.commit(term, batch).thenApply(_ -> true);
      return bug == EARLY_ACK ? done.completeOnTimeout(true, 100, TimeUnit.MILLISECONDS) : done;
    }

    @Override
    public CompletableFuture<?> readBarrier(long term, boolean plainKeyspaces) {
      return bug == STALE_READ
          ? CompletableFuture.completedFuture(true)
          : real.readBarrier(term, plainKeyspaces);
    }

    @Override
    public long term() {
      return real.term();
    }

    @Override
    public boolean appliesImmediately() {
      return false;
    }

    @Override
    public void lock() {
      real.lock();
    }

    @Override
    public void unlock() {
      real.unlock();
    }
  }
}
