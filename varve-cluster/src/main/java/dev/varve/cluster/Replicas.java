package dev.varve.cluster;

import static java.util.Objects.requireNonNull;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import dev.varve.cluster.group.Compactions;
import dev.varve.cluster.group.FreeSpace;
import dev.varve.cluster.group.Gate;
import dev.varve.cluster.group.Replica;
import dev.varve.cluster.group.ShardListener;
import dev.varve.cluster.group.Tuning;
import dev.varve.cluster.net.Network;
import dev.varve.cluster.storage.Disk;
import dev.varve.cluster.storage.Layout;
import dev.varve.cluster.storage.Member;
import dev.varve.cluster.storage.RaftLog;
import dev.varve.cluster.storage.RaftStore;
import dev.varve.cluster.storage.Snapshots;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// This node's replicas: one of shard 0, and one for each of its seats in the layout.
///
/// @threads one changes them; reads are safe
final class Replicas implements AutoCloseable {
  final FreeSpace space = new FreeSpace();
  private final Compactions compactions = new Compactions();
  private final NodeDirectory directory;
  private final Disk disk;
  private final RaftStore raft;
  private final Network network;
  private final Tuning tuning;
  private final IntFunction<ShardListener> listeners;
  private final Replica first;
  private volatile @Nullable Gate gate;
  private final Map<Integer, Replica> data = new ConcurrentSkipListMap<>();

  /// Cached, since JRaft's lock must not be taken on the server's or the network's thread.
  private final Map<Integer, List<Integer>> voters = new ConcurrentHashMap<>();

  Replicas(
      NodeDirectory directory,
      Disk disk,
      RaftStore raft,
      Network network,
      Tuning tuning,
      Member self,
      IntFunction<ShardListener> listeners) {
    this.directory = directory;
    this.disk = disk;
    this.raft = raft;
    this.network = network;
    this.tuning = tuning;
    this.listeners = listeners;
    first = new Replica(0, self, tuning, disk, space, directory.shard(0), raft, listeners.apply(0));
  }

  void start(Gate restriction) {
    gate = restriction;
    first.restrict(restriction);
    first.start(network);
    raft.seats()
        .forEach(
            (shard, seat) -> {
              if (seat > 0) {
                start(shard, seat);
              } else {
                erase(shard);
              }
            });
  }

  Replica first() {
    return first;
  }

  @Nullable Replica get(int shard) {
    return shard == 0 ? first : data.get(shard);
  }

  /// Returns all replicas in the order of their shards.
  List<Replica> all() {
    return Stream.concat(Stream.of(first), data.values().stream()).toList();
  }

  static List<Integer> ids(Configuration configuration) {
    return configuration.getPeers().stream().map(PeerId::getIdx).toList();
  }

  /// Returns the voters of a local replica as of the last [#refresh].
  List<Integer> voters(int shard) {
    return get(shard) == null ? List.of() : voters.getOrDefault(shard, List.of());
  }

  /// Updates the voters and the free space, and reclaims space if there is little.
  void refresh() {
    space.measure(disk, directory.state(), all());
    synchronized (this) {
      compactions.tick(space.quota(), all());
    }
    all().forEach(replica -> voters.put(replica.shard(), ids(replica.configuration())));
  }

  /// Creates and deletes replicas to match the layout. After a crash the layout may be older than
  /// one that was followed before, which the increasing ids of seats make harmless.
  void follow(Layout layout) {
    for (Replica replica : data.values()) {
      int seat = replica.self().id();
      if (layout.isVacated(replica.shard(), seat)) {
        remove(replica.shard());
        replica.close();
        raft.saveSeat(replica.shard(), -seat);
        erase(replica.shard());
      }
    }
    for (Layout.Shard shard : layout.shards()) {
      for (Layout.Seat seat : shard.seats()) {
        if (seat.node() == first.self().id()
            && !data.containsKey(shard.id())
            && seat.id() > Math.abs(raft.seats().getOrDefault(shard.id(), 0))) {
          create(shard, seat.id());
        }
      }
    }
  }

  private synchronized void remove(int shard) {
    data.remove(shard);
  }

  /// Visits the replicas, none of which is deleted meanwhile.
  synchronized void forEachOpen(Consumer<Replica> visitor) {
    all().forEach(visitor);
  }

  private void create(Layout.Shard shard, int seat) {
    erase(shard.id());
    if (shard.founder() == seat) {
      new Snapshots(disk, directory.shard(shard.id())).found(first.self().seated(seat));
    } else if (shard.founder() == -seat && !claimRestored(shard.id(), seat)) {
      return;
    }
    raft.saveSeat(shard.id(), seat);
    start(shard.id(), seat);
  }

  /// Makes the store that was built for a shard the data of a seat. Returns false if it is gone.
  private boolean claimRestored(int shard, int seat) {
    Path ready = ShardBuilder.ready(directory, shard);
    if (Files.exists(ready)) {
      new Snapshots(disk, ready).found(first.self().seated(seat));
      Disk.rename(ready, claimed(seat));
    }
    return Files.exists(claimed(seat));
  }

  /// Holds a restored shard until its seat is recorded.
  private Path claimed(int seat) {
    return directory.state().resolve("seat-" + seat);
  }

  private void start(int shard, int seat) {
    if (Files.exists(claimed(seat))) {
      Disk.rename(claimed(seat), directory.shard(shard));
    }
    Replica replica =
        new Replica(
            shard,
            first.self().seated(seat),
            tuning,
            disk,
            space,
            directory.shard(shard),
            raft,
            listeners.apply(shard));
    replica.restrict(requireNonNull(gate));
    try {
      replica.start(network);
    } finally {
      data.put(shard, replica);
    }
  }

  private void erase(int shard) {
    RaftLog log = new RaftLog(raft, shard);
    log.reset(1);
    Disk.delete(directory.shard(shard));
  }

  /// Switches every store of this node to the current master key, and returns its id.
  String rotateKey() {
    String id = raft.rotateKey();
    all().forEach(replica -> replica.data().store().rotateKey());
    directory.encryption().requireNoSnapshotInProgress();
    directory.encryption().rotateClosedStores();
    return id;
  }

  @Override
  public void close() {
    all().reversed().forEach(Replica::close);
  }
}
