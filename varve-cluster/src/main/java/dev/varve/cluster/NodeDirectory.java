package dev.varve.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.Varve;
import dev.varve.cluster.net.Address;
import dev.varve.cluster.net.ClusterKey;
import dev.varve.cluster.storage.Charter;
import dev.varve.cluster.storage.Disk;
import dev.varve.cluster.storage.NodeEncryption;
import dev.varve.cluster.storage.RaftLog;
import dev.varve.cluster.storage.RaftStore;
import dev.varve.cluster.storage.ShardStore;
import dev.varve.cluster.storage.Snapshots;
import dev.varve.fs.OsFileSystem;
import dev.varve.kv.FormatException;
import dev.varve.kv.KeyProvider;
import dev.varve.kv.Store;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The files of a node, and the operations on a stopped one. Each takes effect with one rename.
public final class NodeDirectory {
  /// The shard that also holds the members, users and plain keyspaces.
  static final int FIRST_SHARD = 0;

  private final Path parent;
  private final Path root;
  private final @Nullable KeyProvider keys;

  public NodeDirectory(Path directory) {
    this(directory, null);
  }

  /// @param keys the master key of the node's stores; null if they are not encrypted
  public NodeDirectory(Path directory, @Nullable KeyProvider keys) {
    this(directory, "cluster", keys);
  }

  private NodeDirectory(Path directory, String name, @Nullable KeyProvider keys) {
    this.keys = keys;
    parent = directory;
    root = directory.resolve(name);
  }

  /// Returns whether the directory holds a node.
  public boolean exists() {
    return Files.exists(root);
  }

  @Nullable KeyProvider keys() {
    return keys;
  }

  /// Returns the operations on the keys of the node's stores.
  public NodeEncryption encryption() {
    if (keys == null) {
      throw new UsageException("this needs the node's key; give it with --key-file");
    }
    return new NodeEncryption(state(), raft(), keys);
  }

  /// Returns the file that other nodes need for joining.
  public Path keyFile() {
    return root.resolve("cluster.key");
  }

  public NodeFile settings() {
    if (!exists()) {
      throw new UsageException(
          parent + " holds no cluster node; run 'varve cluster init' or 'join' first");
    }
    return NodeFile.read(root.resolve("node.properties"));
  }

  void save(NodeFile settings) {
    write(root.resolve("node.properties"), settings.toText());
  }

  /// Returns the id of the cluster that the node has joined, or null if it knows none.
  @Nullable UUID clusterId() {
    Path file = root.resolve("cluster.id");
    try {
      return Files.exists(file)
          ? UUID.fromString(Files.readString(file, ISO_8859_1).strip())
          : null;
    } catch (IOException e) {
      throw new StoreIoException("cannot read " + file, e);
    } catch (IllegalArgumentException e) {
      throw new FormatException(file, file + " is corrupt; copy it from another node");
    }
  }

  void saveClusterId(UUID id) {
    write(root.resolve("cluster.id"), id + "\n");
  }

  Path root() {
    return root;
  }

  /// Takes the permissions of other users from the directory.
  void makePrivate() {
    Disk.access(root, () -> OsFileSystem.INSTANCE.makePrivate(root));
  }

  Path state() {
    return root.resolve("state");
  }

  Path raft() {
    return state().resolve("raft");
  }

  Path shard(int number) {
    return state().resolve("shard-" + number);
  }

  /// Returns the file whose presence makes the next start rebuild the node.
  Path corruptionMarker() {
    return state().resolve("CORRUPT");
  }

  /// Creates the first node of a new cluster. A standalone store in the directory becomes its data.
  public void init(Address address, int peerPort) {
    init(new NodeFile(address, peerPort, false, List.of()));
  }

  /// Creates the first node with these settings.
  public void init(NodeFile settings) {
    init(settings, ClusterKey.generate());
  }

  /// As [#init(NodeFile)], with the key of another cluster, so that it can become its standby.
  public void init(NodeFile settings, ClusterKey key) {
    init(settings, key, 1);
  }

  /// As [#init(NodeFile, ClusterKey)], for a cluster that serves clients only once `nodes` vote.
  public void init(NodeFile settings, ClusterKey key, int nodes) {
    if (nodes < 1) {
      throw new UsageException("a cluster needs at least 1 node");
    }
    requireNew();
    try (Store source =
        (keys == null ? Varve.builder(parent) : Varve.builder(parent).key(keys)).open()) {
      if (!source.preparedTransactions().isEmpty()) {
        throw new UsageException(
            "the store has prepared transactions; resolve them with 'varve prepared' first");
      }
      Disk.rename(found(source, settings, key, nodes), root);
    }
    Disk.list(parent).stream()
        .filter(file ->
            String.valueOf(file.getFileName())
                .matches(
                    "CATALOG|DATAKEY|LOCK|log-[\\d-]+\\.seg|ks-[\\d-]+\\.(snap|manifest|sst|blob|heap|map)"))
        .forEach(Disk::delete);
  }

  /// Creates a node that joins the cluster of `settings.peers()` when it starts.
  public void join(NodeFile settings, Path keyFile) {
    requireNew();
    requireNoStore();
    Disk.rename(prepare(settings, ClusterKey.read(keyFile)).root, root);
  }

  void requireNoStore() {
    if (Files.exists(parent.resolve("CATALOG"))) {
      throw new UsageException(
          parent + " holds a store, which cannot be merged into a cluster; use an empty directory");
    }
  }

  /// Makes this node the only member of a new cluster, and returns where its old files are kept.
  /// The new key locks out the other old members.
  public Path recover() {
    NodeFile old = settings();
    Disk disk = Disk.of(OsFileSystem.INSTANCE, StoreOptions.defaults(), keys);
    Path prepared;
    try (RaftStore raft = new RaftStore(disk, raft(), _ -> {})) {
      new Snapshots(disk, shard(FIRST_SHARD)).replay(new RaftLog(raft, FIRST_SHARD));
      try (ShardStore data = new ShardStore(disk, shard(FIRST_SHARD))) {
        NodeFile settings = old.withPeers(List.of(), false);
        prepared =
            data.layout().shards().isEmpty()
                ? found(data.store(), settings, ClusterKey.generate(), 1)
                : new Merger(disk, this, raft)
                    .merge(data, merged -> found(merged, settings, ClusterKey.generate(), 1));
      }
    }
    Path kept = setAside(root);
    Disk.rename(prepared, root);
    return kept;
  }

  /// Sets the node's data and votes aside, so that it rejoins as a new member. Returns their
  /// location.
  public Path discardState() {
    if (settings().peers().isEmpty()) {
      throw new UsageException("this node has no peer to be rebuilt from; restore a backup");
    }
    requireStopped();
    return setAside(state());
  }

  private static Path setAside(Path directory) {
    Path kept =
        directory.resolveSibling(directory.getFileName() + ".old-" + System.currentTimeMillis());
    Disk.rename(directory, kept);
    return kept;
  }

  /// Gives a stopped node the addresses and the zone of `place`. It stays the same member.
  public void move(NodeFile place) {
    NodeFile old = settings();
    NodeFile moved = old.movedTo(place);
    if (moved.equals(old)) {
      return;
    }
    if (clusterId() == null && !isBlank()) {
      throw new UsageException(
          "this node has the address %s and the peer port %s, which cannot change until its cluster has started once with this release"
              .formatted(old.address(), old.peerPort()));
    }
    requireStopped();
    save(moved);
  }

  /// Returns whether the node was told to join, and has never been part of a cluster.
  boolean isBlank() {
    Path snapshots = shard(FIRST_SHARD).resolve("snapshots");
    return clusterId() == null
        && !has(root, "state.old-")
        && !(Files.exists(snapshots) && has(snapshots, "snapshot_"));
  }

  private static boolean has(Path directory, String prefix) {
    return Disk.list(directory).stream()
        .anyMatch(file -> String.valueOf(file.getFileName()).startsWith(prefix));
  }

  /// Deletes the node if it is stopped and [blank][#isBlank].
  void deleteIfBlank() {
    if (exists() && isBlank()) {
      requireStopped();
      Path deleted = parent.resolve("cluster.new");
      Disk.delete(deleted);
      Disk.rename(root, deleted);
      Disk.delete(deleted);
    }
  }

  /// Creates the first node of an empty cluster. Unlike [#init], a crash leaves no store behind.
  void initEmpty(NodeFile settings, ClusterKey key, int nodes) {
    requireNew();
    Path scratch = parent.resolve("cluster.first");
    Disk.delete(scratch);
    NodeDirectory first = new NodeDirectory(scratch, keys);
    first.init(settings, key, nodes);
    Disk.rename(first.root, root);
    Disk.delete(scratch);
  }

  /// Writes a new cluster key to a file that only its owner can read.
  public static void createKey(Path file) {
    if (Files.exists(file)) {
      throw new UsageException(file + " exists already");
    }
    write(file.toAbsolutePath(), ClusterKey.generate().toPem());
  }

  void save(ClusterKey key) {
    write(keyFile(), key.toPem());
  }

  private void requireStopped() {
    if (Files.exists(raft())) {
      Disk.access(raft(), () -> OsFileSystem.INSTANCE.lock(raft().resolve("LOCK")).close());
    }
  }

  /// Throws [UsageException] if the directory holds a node.
  public void requireNew() {
    if (exists()) {
      throw new UsageException(root + " exists already; run the node with 'varve cluster start'");
    }
  }

  NodeDirectory prepare(NodeFile settings, ClusterKey key) {
    NodeDirectory next = new NodeDirectory(parent, "cluster.new", keys);
    Disk.delete(next.root);
    Disk.access(parent, () -> OsFileSystem.INSTANCE.createDirectories(next.root));
    write(next.keyFile(), key.toPem());
    next.save(settings);
    return next;
  }

  private Path found(Store source, NodeFile settings, ClusterKey key, int nodes) {
    NodeDirectory next = prepare(settings, key);
    Charter charter = Charter.create(nodes);
    next.saveClusterId(charter.id());
    Disk disk = Disk.of(OsFileSystem.INSTANCE, StoreOptions.defaults(), keys);
    try (RaftStore raft = new RaftStore(disk, next.raft(), _ -> {})) {
      new Snapshots(disk, next.shard(FIRST_SHARD))
          .found(source, settings.member(raft.assignNodeId()), charter);
    }
    return next.root;
  }

  /// Replaces a file. Only its owner can read it, as with every temporary file.
  private static void write(Path file, String text) {
    Disk.access(
        file,
        () -> {
          Path temporary = Files.createTempFile(file.getParent(), "new", ".tmp");
          Files.writeString(temporary, text, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
          Disk.rename(temporary, file);
        });
  }
}
