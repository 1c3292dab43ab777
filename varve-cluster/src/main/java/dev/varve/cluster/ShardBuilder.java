package dev.varve.cluster;

import dev.varve.cluster.backup.Loader;
import dev.varve.cluster.backup.Manifest;
import dev.varve.cluster.backup.Series;
import dev.varve.cluster.group.Replica;
import dev.varve.cluster.group.Waits;
import dev.varve.cluster.storage.Disk;
import dev.varve.cluster.storage.Layout;
import dev.varve.cluster.storage.RaftLog;
import dev.varve.cluster.storage.RaftStore;
import dev.varve.cluster.storage.ShardStore;
import dev.varve.kv.Change;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.datatype.SlotFilter;
import dev.varve.server.redis.partition.Image;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// A node's side of a restore: it builds a shard's store from a backup or from its own replica. The
/// store lies ready until the layout gives the node a [restoring][Layout.Shard#isRestoring] seat.
///
/// @threads safe
final class ShardBuilder {
  /// The shard to build.
  ///
  /// @param series the backups to read, or null to copy this node's replica
  /// @param made the time of the backup, or of a point in its archive; 0 without one
  /// @param slots the present slot map, which the shard must match
  /// @param switching the migration whose slots have just changed owner, if the shard is part of it
  /// @param metadata the log index of shard 0 that the shard's tables must fit; 0 if shard 0 comes
  ///   from the same backup
  record Order(
      int shard,
      @Nullable String series,
      long number,
      long made,
      List<LayoutStatus.Range> slots,
      Layout.@Nullable Migration switching,
      long metadata) {}

  /// The end of a replica's log. The index is 0 if the node has none of the shard's data.
  record LogEnd(long term, long index) {}

  /// The result says what is lost besides recent writes.
  static final Jobs.Kind<Order, String[]> BUILD =
      new Jobs.Kind<>("build", Order.class, String[].class);

  static final Jobs.Kind<Integer, LogEnd> LOG_END =
      new Jobs.Kind<>("log-end", Integer.class, LogEnd.class);

  private static final Duration CATCH_UP_TIME = Duration.ofSeconds(30);

  private final Jobs jobs;
  private final Status status;
  private final Volumes volumes;
  private final Disk disk;
  private final NodeDirectory directory;
  private final RaftStore raft;

  /// Fair, so that an abandoned order cannot replace the result of a later one.
  private final ReentrantLock building = new ReentrantLock(true);

  /// When each shard was first seen with its leader. Guarded by `building`.
  private final Map<Integer, Long> ledSince = new HashMap<>();

  ShardBuilder(
      Jobs jobs,
      Status status,
      Volumes volumes,
      Disk disk,
      NodeDirectory directory,
      RaftStore raft) {
    this.jobs = jobs;
    this.status = status;
    this.volumes = volumes;
    this.disk = disk;
    this.directory = directory;
    this.raft = raft;
    jobs.serve(BUILD, this::build);
    jobs.serve(LOG_END, (shard, _) -> logEnd(shard));
  }

  /// Returns where a built shard waits for its seat.
  static Path ready(NodeDirectory directory, int shard) {
    return directory.state().resolve("restored-" + shard);
  }

  @SuppressWarnings("deprecation")
  private LogEnd logEnd(int shard) {
    Replica replica = status.replicas().get(shard);
    if (replica == null || replica.data().applied() == 0) {
      return new LogEnd(0, 0);
    }
    RaftLog log = new RaftLog(raft, shard);
    long last = log.getLastLogIndex();
    long applied = replica.data().applied();
    // An empty log follows a snapshot, whose term is at most the replica's.
    return last < log.getFirstLogIndex()
        ? new LogEnd(replica.raftTerm(), applied)
        : new LogEnd(log.getTerm(last), Math.max(last, applied));
  }

  private String[] build(Order order, Runnable cancellation) {
    Path work = directory.state().resolve("restoring");
    building.lock();
    try {
      Disk.delete(work);
      Disk.access(work, () -> disk.fileSystem().createDirectories(work));
      String series = order.series;
      List<String> losses = new ArrayList<>();
      TableRecovery.Origin origin = null;
      if (series == null) {
        int empty = copyReplica(order, work);
        if (empty > 0) {
          losses.add(empty + " slots moved to the shard after that, and are now empty");
        }
      } else {
        Series backups = volumes.series(series, cancellation);
        origin =
            new TableRecovery.Origin(
                new Loader(backups::open, disk.keys(), cancellation),
                backups.findAgain(order.number, order.made));
        load(disk, origin.loader(), origin.manifest(), order, work);
      }
      if (order.metadata > 0) {
        losses.addAll(fitTables(order, origin, work));
      }
      cancellation.run();
      // An earlier result may be the shard's only copy, so it stays until this one is complete.
      Disk.delete(ready(directory, order.shard));
      ledSince.remove(order.shard);
      Disk.rename(work, ready(directory, order.shard));
      return losses.toArray(String[]::new);
    } finally {
      try {
        Disk.delete(work);
      } finally {
        building.unlock();
      }
    }
  }

  private List<String> fitTables(Order order, TableRecovery.@Nullable Origin origin, Path work) {
    Replica first = status.replicas().first();
    if (!Waits.until(CATCH_UP_TIME, () -> first.data().applied() >= order.metadata)) {
      throw new UsageException("the replica of shard 0 is behind; try again");
    }
    try (Store store = disk.store(ShardStore.directory(work)).options(disk.options()).open()) {
      return new TableRecovery(disk, work.resolve("tables"))
          .run(store, order.shard, first.data().store(), origin);
    }
  }

  /// Applies the replica's whole log to the copy, including entries not known to be committed.
  private int copyReplica(Order order, Path work) {
    Replica replica = status.replicas().get(order.shard);
    if (replica == null) {
      throw new UsageException("the replica of shard " + order.shard + " is gone");
    }
    replica.data().store().checkpoint(ShardStore.directory(work));
    try (ShardStore copy = new ShardStore(disk, work)) {
      for (List<Change> entry; (entry = replica.entry(copy.applied() + 1)) != null; ) {
        copy.apply(copy.applied() + 1, entry);
      }
      BitSet missing = Layout.slotsOf(order.slots, order.shard);
      missing.andNot(conform(copy.store(), order));
      return missing.cardinality();
    }
  }

  /// Builds a shard in `work` with the keys that its present slots had in a backup.
  static void load(Disk disk, Loader loader, Manifest manifest, Order order, Path work) {
    try (Store store = disk.store(ShardStore.directory(work)).options(disk.options()).open()) {
      manifest.part(order.shard).ifPresent(part -> loader.load(part, store));
      var _ = conform(store, order);
      for (Manifest.Part other : manifest.shards()) {
        BitSet gained = Layout.slotsOf(order.slots, order.shard);
        gained.and(Layout.slotsOf(manifest.slots(), other.shard()));
        if (other.shard() != order.shard && !gained.isEmpty()) {
          Path scratch = work.resolve("slots");
          try (Store source = disk.store(scratch).options(disk.options()).open()) {
            loader.load(other, source, new SlotFilter(gained)::accepts);
            new Image(store, order.shard).addAll(new Image(source, other.shard()), gained);
          }
          Disk.delete(scratch);
        }
      }
    }
  }

  private static BitSet conform(Store store, Order order) {
    Layout.Migration move = order.switching;
    return new Image(store, order.shard)
        .conform(Layout.slotsOf(order.slots, order.shard), move == null ? 0 : move.attempt());
  }

  /// Deletes built shards that are not needed, since the shard has had a leader for some time. A
  /// brief one does not stop a recovery, and a stale layout may not show its commit yet.
  void tick() {
    if (!building.tryLock()) {
      return;
    }
    try {
      deleteIfPresent(directory.state().resolve("restoring"));
      Replica first = status.replicas().first();
      for (Layout.Shard shard : first.data().layout().shards()) {
        if (!first.isFresh() || shard.founder() != 0 || status.lead(shard.id()).isEmpty()) {
          ledSince.remove(shard.id());
        } else if (jobs.hasExpired(ledSince.computeIfAbsent(shard.id(), _ -> System.nanoTime()))) {
          deleteIfPresent(ready(directory, shard.id()));
        }
      }
    } finally {
      building.unlock();
    }
  }

  /// Deleting a missing file is many times as expensive as looking for it.
  private static void deleteIfPresent(Path path) {
    if (Files.exists(path)) {
      Disk.delete(path);
    }
  }
}
