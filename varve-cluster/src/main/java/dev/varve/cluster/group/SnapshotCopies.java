package dev.varve.cluster.group;

import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.alipay.sofa.jraft.util.Endpoint;
import dev.varve.cluster.net.RaftRpc;
import dev.varve.cluster.storage.Snapshots;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Gives the peers that need a snapshot a copy of the data, if the snapshot itself has none. The
/// copy takes no log entry, since no entry may commit until such a peer has caught up.
///
/// @threads safe
final class SnapshotCopies implements RaftRpc.SnapshotSource {
  private static final System.Logger LOG = System.getLogger(SnapshotCopies.class.getName());

  /// After a failure, the next attempt uses the same copy, or waits this long to make another.
  private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /// A copy for one snapshot. The enclosing object guards its fields.
  private static final class Shared {
    final long index;
    final CompletableFuture<Snapshots.Copy> copy;
    int users;
    long keptUntil;
    boolean failed;

    Shared(long index, CompletableFuture<Snapshots.Copy> copy) {
      this.index = index;
      this.copy = copy;
    }
  }

  private final Snapshots snapshots;
  private final ShardMachine machine;
  private final Endpoint self;
  private final List<Shared> copies = new ArrayList<>();

  SnapshotCopies(Snapshots snapshots, ShardMachine machine, Endpoint self) {
    this.snapshots = snapshots;
    this.machine = machine;
    this.self = self;
    snapshots.deleteCopies();
  }

  @Override
  public CompletableFuture<InstallSnapshotRequest> complete(
      InstallSnapshotRequest request, boolean reachable, CompletableFuture<?> response) {
    if (snapshots.hasData(request.getMeta().getLastIncludedIndex())) {
      return CompletableFuture.completedFuture(request);
    } else if (!reachable) {
      return CompletableFuture.failedFuture(new IOException("the peer is not connected"));
    }
    Shared shared = acquire(request);
    var _ =
        response.whenComplete(
            (reply, _) ->
                release(
                    shared, reply instanceof InstallSnapshotResponse done && done.getSuccess()));
    return shared.copy.thenApply(copy -> request.toBuilder().setUri(copy.uri()).build());
  }

  private synchronized Shared acquire(InstallSnapshotRequest request) {
    long index = request.getMeta().getLastIncludedIndex();
    Shared shared = copies.stream().filter(each -> each.index == index).findAny().orElse(null);
    if (shared == null) {
      shared =
          new Shared(index, CompletableFuture.supplyAsync(() -> copy(request), machine.workers));
      copies.add(shared);
    }
    shared.users++;
    return shared;
  }

  private Snapshots.Copy copy(InstallSnapshotRequest request) {
    try {
      Snapshots.Copy copy = snapshots.copy(machine.data, request.getMeta(), self);
      machine.snapshotBytes = copy.bytes();
      return copy;
    } catch (RuntimeException e) {
      LOG.log(System.Logger.Level.WARNING, "Cannot copy the data for a peer: " + e.getMessage());
      throw e;
    }
  }

  private synchronized void release(Shared shared, boolean installed) {
    shared.users--;
    if (!shared.failed) {
      shared.keptUntil = System.nanoTime() + (installed ? 0 : KEPT_NANOS);
      shared.failed = shared.copy.isCompletedExceptionally();
    }
  }

  /// Deletes the copies that are no longer needed, or all of them once the group has stopped.
  synchronized void sweep(boolean stopped) {
    for (Shared shared : List.copyOf(copies)) {
      if (stopped || (shared.users == 0 && System.nanoTime() - shared.keptUntil >= 0)) {
        copies.remove(shared);
        var _ = shared.copy.thenAcceptAsync(Snapshots.Copy::close, machine.workers);
      }
    }
  }
}
