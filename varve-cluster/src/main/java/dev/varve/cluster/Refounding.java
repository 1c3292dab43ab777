package dev.varve.cluster;

import dev.varve.cluster.backup.Loader;
import dev.varve.cluster.backup.Manifest;
import dev.varve.cluster.backup.Series;
import dev.varve.cluster.control.Controller;
import dev.varve.cluster.net.Address;
import dev.varve.cluster.net.ClusterKey;
import dev.varve.cluster.storage.Charter;
import dev.varve.cluster.storage.Disk;
import dev.varve.cluster.storage.Layout;
import dev.varve.cluster.storage.Member;
import dev.varve.cluster.storage.RaftLog;
import dev.varve.cluster.storage.RaftStore;
import dev.varve.cluster.storage.Restoration;
import dev.varve.cluster.storage.ShardStore;
import dev.varve.cluster.storage.Snapshots;
import dev.varve.fs.OsFileSystem;
import dev.varve.kv.BackupInfo;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.UsageException;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.maintenance.Maintenance;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Gives a stopped node a new shard 0 that keeps the data shards in its layout.
public final class Refounding {
  /// Exceeds the seats and attempts that entries lost with the majority can have used.
  private static final int ID_GAP = 4096;

  private final NodeDirectory directory;

  public Refounding(NodeDirectory directory) {
    this.directory = directory;
  }

  /// A backup to restore.
  ///
  /// @param name a series in the `backup-dir` of every node
  /// @param number 0 for the newest, with its archived log
  /// @param replicas the copies of each data shard, or 0 for as many as before
  /// @param time selects the state at that time, in place of a number
  /// @param orEarlier whether to accept an earlier state if the backups do not hold that one
  public record Source(
      String name, long number, int replicas, @Nullable Instant time, boolean orEarlier) {
    public Source {
      if (number != 0 && time != null) {
        throw new UsageException("give either --backup or --to-time");
      }
      if (orEarlier && time == null) {
        throw new UsageException("--or-earlier needs --to-time");
      }
    }

    public Source(String name, long number, int replicas) {
      this(name, number, replicas, null);
    }

    public Source(String name, long number, int replicas, @Nullable Instant time) {
      this(name, number, replicas, time, false);
    }

    private Manifest findIn(Series series) {
      if (time == null) {
        return series.findWithLog(number);
      }
      return orEarlier ? series.findUpTo(time) : series.findAt(time);
    }
  }

  /// Creates the first node of a cluster from a backup, which it returns. The cluster loads the
  /// data shards once `nodes` vote, and serves clients after that.
  public BackupInfo restore(
      NodeFile settings, ClusterKey key, int nodes, ServerConfig config, Source source) {
    directory.requireNew();
    directory.requireNoStore();
    if (source.replicas > Controller.REPLICAS_MAX) {
      throw new UsageException("a shard has at most " + Controller.REPLICAS_MAX + " replicas");
    }
    Series series = Series.at(Maintenance.backupDirectory(config, source.name));
    Manifest manifest = source.findIn(series);
    Charter charter = awaiting(UUID.randomUUID(), nodes);
    Disk disk = Disk.of(OsFileSystem.INSTANCE, ClusterNode.storeOptions(config), directory.keys());
    NodeDirectory next = directory.prepare(settings, key);
    try (RaftStore raft = new RaftStore(disk, next.raft(), _ -> {})) {
      next.saveClusterId(charter.id());
      ShardBuilder.load(
          disk,
          new Loader(series::open, disk.keys(), () -> {}),
          manifest,
          new ShardBuilder.Order(
              0, source.name, manifest.number(), manifest.made(), manifest.slots(), null, 0),
          next.shard(0));
      Layout layout = unplaced(layoutIn(disk, next.shard(0)), manifest, source.replicas);
      if ((long) layout.shards().size() * Math.min(nodes, layout.replicas())
          > (long) nodes * Controller.SEATS_PER_NODE_MAX) {
        throw new UsageException(
            "a node may have at most %s shards, so %s nodes are too few for this backup"
                .formatted(Controller.SEATS_PER_NODE_MAX, nodes));
      }
      new Snapshots(disk, next.shard(0))
          .found(
              settings.member(raft.assignNodeId()),
              charter,
              List.of(
                  ShardStore.save(layout),
                  ShardStore.save(
                      new Restoration(
                          source.name,
                          manifest.number(),
                          manifest.made(),
                          manifest.cluster(),
                          true))));
    } catch (RuntimeException e) {
      Disk.delete(next.root());
      throw e;
    }
    Disk.rename(next.root(), directory.root());
    return manifest.info();
  }

  private static Charter awaiting(UUID id, int nodes) {
    if (nodes < 1) {
      throw new UsageException("a cluster needs at least 1 node");
    }
    return new Charter(Charter.VERSION, id, nodes);
  }

  private static Layout layoutIn(Disk disk, Path shard) {
    try (ShardStore data = new ShardStore(disk, shard)) {
      return data.layout();
    }
  }

  /// The shards themselves said which slots they owned at the cut; the stored map may be ahead.
  private static Layout unplaced(Layout stored, Manifest manifest, int replicas) {
    return stored.edit(draft -> {
      draft.replicas = replicas == 0 ? draft.replicas : replicas;
      draft.slots.clear();
      draft.slots.addAll(manifest.slots());
      draft.migrations.clear();
      draft.leaving.clear();
      draft.shards.clear();
      manifest.shards().stream()
          .filter(part -> part.shard() != 0)
          .forEach(part -> draft.put(new Layout.Shard(part.shard(), -1, 0, false, List.of())));
    });
  }

  /// Makes this node the only member of shard 0 after that shard's majority is lost. Its data
  /// shards stay as they are, and a new key locks out the other members until they [#rejoin].
  ///
  /// @param nodes how many nodes must vote before the cluster serves clients or moves replicas
  /// @return where the old files of shard 0 are kept
  public Path recover(int nodes) {
    NodeFile settings = directory.settings().withPeers(List.of(), false);
    UUID id = directory.clusterId();
    if (id == null) {
      throw new UsageException("this node does not know its cluster's id; recover without --shard");
    }
    Charter charter = awaiting(id, nodes);
    Disk disk = Disk.of(OsFileSystem.INSTANCE, StoreOptions.defaults(), directory.keys());
    Path ready = ShardBuilder.ready(directory, 0);
    try (RaftStore raft = new RaftStore(disk, directory.raft(), _ -> {})) {
      // Otherwise an earlier attempt has stopped between the two renames.
      if (Files.exists(directory.shard(0)) || !Files.exists(ready)) {
        refound(disk, raft, settings.member(raft.nodeId()), charter, ready);
      }
      Path kept = detach(raft, settings, ClusterKey.generate());
      Disk.rename(ready, directory.shard(0));
      return kept;
    }
  }

  /// From its creation on, `ready` keeps the node from starting: the replay applies entries that
  /// the old cluster may never have committed.
  private void refound(Disk disk, RaftStore raft, Member self, Charter charter, Path ready) {
    Disk.list(ready).forEach(Disk::delete);
    Disk.access(ready, () -> disk.fileSystem().createDirectories(ready));
    try {
      new Snapshots(disk, directory.shard(0)).replay(new RaftLog(raft, 0));
    } catch (UsageException e) {
      Disk.delete(ready); // The node had nothing to replay.
      throw e;
    }
    try (ShardStore data = new ShardStore(disk, directory.shard(0))) {
      Layout layout =
          data.layout()
              .edit(draft -> {
                draft.nextId += ID_GAP;
                draft.leaving.clear();
              });
      data.store().checkpoint(ShardStore.directory(ready));
      new Snapshots(disk, ready).found(self, charter, List.of(ShardStore.save(layout)));
    }
  }

  /// Makes this survivor follow a node that has run [#recover], with its data shards.
  ///
  /// @param keyFile a copy of that node's new key
  /// @return where the old files of shard 0 are kept
  public Path rejoin(Address peer, Path keyFile) {
    NodeFile old = directory.settings();
    NodeFile settings = old.withPeers(List.of(peer), old.learner());
    if (settings.peers().isEmpty()) {
      throw new UsageException(peer + " is this node's own address; give the recovered node's");
    }
    ClusterKey key = ClusterKey.read(keyFile);
    if (key.id().equals(ClusterKey.read(directory.keyFile()).id())
        && Files.exists(directory.shard(0))) {
      throw new UsageException(
          "this node has that key already; give the new cluster.key of the recovered node");
    }
    Disk disk = Disk.of(OsFileSystem.INSTANCE, StoreOptions.defaults(), directory.keys());
    try (RaftStore raft = new RaftStore(disk, directory.raft(), _ -> {})) {
      Path kept = detach(raft, settings, key);
      Disk.delete(ShardBuilder.ready(directory, 0));
      return kept;
    }
  }

  /// Sets shard 0 aside and leaves the old members. This can be repeated after a crash.
  private Path detach(RaftStore raft, NodeFile settings, ClusterKey key) {
    Path kept = directory.root().resolve("shard-0.old-" + System.currentTimeMillis());
    if (Files.exists(directory.shard(0))) {
      Disk.rename(directory.shard(0), kept);
    }
    new RaftLog(raft, 0).reset(1);
    directory.save(settings);
    directory.save(key);
    return kept;
  }
}
