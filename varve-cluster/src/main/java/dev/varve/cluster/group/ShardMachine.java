package dev.varve.cluster.group;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import dev.varve.cluster.net.Address;
import dev.varve.cluster.storage.Disk;
import dev.varve.cluster.storage.EntryCodec;
import dev.varve.cluster.storage.ReplicatedRuns;
import dev.varve.cluster.storage.ShardStore;
import dev.varve.cluster.storage.Snapshots;
import dev.varve.kv.Change;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.LimitException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Applies committed entries to a shard's store, and saves and loads its snapshots.
///
/// @threads JRaft calls it on one thread; the accessors are safe
final class ShardMachine extends StateMachineAdapter {
  private static final System.Logger LOG = System.getLogger(ShardMachine.class.getName());
  private static final int ENTRY_OVERHEAD = 64;
  private static final int APPLY_ATTEMPTS = 3;

  private record Checksum(long index, CompletableFuture<String> value) {}

  final AtomicLong bytesSinceSnapshot = new AtomicLong();

  /// The index of the last snapshot that was saved or loaded.
  volatile long snapshotIndex;

  final AtomicLong snapshotReceived = new AtomicLong();
  final CommitTimes commitTimes = new CommitTimes();
  final ExecutorService workers =
      Executors.newCachedThreadPool(
          Thread.ofPlatform().daemon().name("varve-snapshot-", 0).factory());
  volatile ShardStore data;
  volatile boolean started;
  volatile @Nullable PeerId leader;
  volatile Function<PeerId, Address> addresses = peer -> Address.of(peer.getEndpoint());
  volatile long snapshotBytes;

  /// The ids of the voters as of the last applied entry, or none if they are unknown.
  volatile List<Integer> voters = List.of();

  volatile Runnable afterEntries = () -> {};

  volatile BiConsumer<List<Change>, Runnable> applier = (_, write) -> write.run();

  /// The size of the current snapshot, if it was loaded rather than saved.
  volatile long checkpointBytes;

  /// Begins every log message.
  private final String name;

  private final Supplier<ShardStore> opener;
  private final Snapshots snapshots;
  private final Proposer proposer;
  private final ShardListener listener;
  private final LongSupplier appliedIndex;
  private volatile @Nullable Checksum checksum;

  ShardMachine(
      int shard,
      Supplier<ShardStore> opener,
      Snapshots snapshots,
      Proposer proposer,
      ShardListener listener,
      LongSupplier appliedIndex) {
    this.name = "Shard " + shard + ": ";
    this.opener = opener;
    this.snapshots = snapshots;
    this.proposer = proposer;
    this.listener = listener;
    this.appliedIndex = appliedIndex;
    this.data = opener.get();
  }

  @Override
  public void onApply(com.alipay.sofa.jraft.Iterator entries) {
    try {
      for (; entries.hasNext(); entries.next()) {
        bytesSinceSnapshot.addAndGet((long) entries.getData().remaining() + ENTRY_OVERHEAD);
        if (entries.getIndex() > data.applied()) {
          apply(entries.getIndex(), entries.getData(), (Proposer.Round) entries.done());
          assert data.applied() == entries.getIndex() : "an entry was applied in part";
        }
      }
      afterEntries.run();
    } catch (RuntimeException | Error e) {
      listener.failed(e);
      throw e;
    }
  }

  void apply(long index, ByteBuffer entry, Proposer.@Nullable Round round) {
    if (round != null) {
      commitTimes.note(index, System.currentTimeMillis());
    }
    List<Change> changes = round == null ? EntryCodec.decode(entry) : round.changes;
    // SQL on the leader reads without a lock, and must not see part of its own commit.
    boolean maySplit = round == null || round.foreign;
    Runnable write = () -> write(index, changes, maySplit);
    boolean local = proposer.apply(round, index, () -> applier.accept(changes, write));
    List<byte[]> messages = new ArrayList<>();
    for (Change change : changes) {
      if (change.keyspace().equals(ShardStore.CHECKSUM)) {
        checksum = new Checksum(index, data.checksum(workers));
      } else if (change instanceof Change.Put put && put.keyspace().equals(ReplicatedRuns.CHUNKS)) {
        data.runs().received(put);
      } else if (!local
          && change instanceof Change.Put put
          && put.keyspace().equals(ShardStore.MESSAGES)) {
        messages.add(put.value());
      }
    }
    if (!messages.isEmpty()) {
      listener.published(messages);
    }
  }

  private void write(long index, List<Change> changes, boolean maySplit) {
    for (int attempt = 1; attempt < APPLY_ATTEMPTS; attempt++) {
      try {
        data.apply(index, changes);
        return;
      } catch (LimitException | DiskFullException e) {
        LOG.log(System.Logger.Level.WARNING, "Retrying log entry " + index + ": " + e.getMessage());
        // A move that began after the entry was admitted prevents the adoption of its runs.
        do {
          LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
        } while (!maySplit && data.isMoving());
      }
    }
    if (maySplit) {
      data.applyInPieces(index, changes);
    } else {
      data.apply(index, changes);
    }
  }

  /// Returns the last applied index, which may be that of a configuration, or 0 after a stop.
  long appliedThrough() {
    try {
      return appliedIndex.getAsLong();
    } catch (IllegalStateException stopped) {
      return 0;
    }
  }

  @Nullable CompletableFuture<String> checksumAt(long index) {
    Checksum last = checksum;
    return last != null && last.index == index ? last.value : null;
  }

  @Override
  public void onSnapshotSave(SnapshotWriter writer, Closure done) {
    bytesSinceSnapshot.set(0);
    snapshotIndex = appliedThrough();
    checkpointBytes = 0;
    var _ =
        CompletableFuture.runAsync(this::recordIndex, Runnable::run)
            .thenRunAsync(() -> Snapshots.saveInPlace(data), workers)
            .whenComplete((_, error) -> {
              if (error != null) {
                LOG.log(
                    System.Logger.Level.WARNING, "Cannot save a snapshot: " + error.getMessage());
              }
              done.run(error == null ? Status.OK() : new Status(RaftError.ECANCELED, "not saved"));
            });
  }

  /// Accounts for configuration entries, which JRaft does not pass to [#onApply].
  private void recordIndex() {
    data.apply(Math.max(data.applied(), appliedIndex.getAsLong()), List.of());
  }

  @Override
  public boolean onSnapshotLoad(SnapshotReader snapshot) {
    voters = List.of();
    try {
      long index = snapshot.load().getLastIncludedIndex();
      snapshotIndex = index;
      snapshotBytes =
          Disk.list(Path.of(snapshot.getPath())).stream()
              .mapToLong(file -> file.toFile().length())
              .sum();
      checkpointBytes = snapshotBytes;
      if (data.applied() < index) {
        snapshots.install(
            snapshot,
            () -> {
              listener.closing();
              data.close();
            });
        data = opener.get();
        listener.opened(data.store(), proposer);
        LOG.log(System.Logger.Level.INFO, name + "installed the snapshot at index " + index);
      }
      if (started) {
        // JRaft closes only the snapshot that it starts from, and never deletes an open one.
        Disk.access(Path.of(snapshot.getPath()), snapshot::close);
      }
      snapshotReceived.set(0);
      return true;
    } catch (RuntimeException | Error e) {
      listener.failed(e);
      return false;
    }
  }

  @Override
  public void onConfigurationCommitted(Configuration committed) {
    voters = committed.getPeers().stream().map(PeerId::getIdx).toList();
  }

  @Override
  public void onLeaderStart(long term) {
    LOG.log(System.Logger.Level.INFO, name + "leading in term " + term);
    proposer.leaderStarted(term);
  }

  @Override
  public void onLeaderStop(Status status) {
    proposer.leaderStopped();
    LOG.log(System.Logger.Level.INFO, name + "no longer leading: " + status.getErrorMsg());
  }

  @Override
  public void onStartFollowing(LeaderChangeContext context) {
    leader = context.getLeaderId();
    LOG.log(
        System.Logger.Level.INFO,
        name
            + "following "
            + addresses.apply(context.getLeaderId())
            + " in term "
            + context.getTerm());
  }

  @Override
  public void onStopFollowing(LeaderChangeContext context) {
    leader = null;
    snapshotReceived.set(0);
  }

  @Override
  public void onError(RaftException error) {
    listener.failed(new IllegalStateException(error.getStatus().getErrorMsg(), error));
  }
}
