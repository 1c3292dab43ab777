package dev.varve.cluster.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.Change;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.DiskSpace;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.Snapshot;
import dev.varve.kv.Store;
import dev.varve.kv.StoreClosedException;
import dev.varve.kv.WriteBatch;
import dev.varve.server.cluster.Cluster;
import dev.varve.sql.storage.DefaultTables;
import dev.varve.sql.storage.Storage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One shard's data. Each commit includes the applied log index and needs no sync of its own: after
/// a crash, the Raft log supplies the rest.
///
/// @threads one changes it; reads are safe
public final class ShardStore implements AutoCloseable {
  private static final String LAYER_PREFIX = "varve:layer:";
  private static final String LAYER = "varve.cluster";
  private static final String MEMBERS = LAYER_PREFIX + LAYER + ":members";
  private static final String LAYOUT = LAYER_PREFIX + LAYER + ":layout";
  private static final String CHARTER = LAYER_PREFIX + LAYER + ":charter";
  private static final byte[] CHARTER_KEY = {'c'};
  private static final byte[] CURRENT = {'l'};
  private static final byte[] RESTORATION = {'r'};
  private static final byte[] APPLIED = {'a'};

  /// Puts into this keyspace are published messages, and are not stored.
  public static final String MESSAGES = LAYER_PREFIX + "redis:" + Cluster.MESSAGES;

  /// A change of this keyspace asks for a checksum, and is not stored.
  public static final String CHECKSUM = LAYER_PREFIX + LAYER + ":checksum";

  /// Layers that each node writes on its own: job schedules and the embedded API's expiry.
  private static final Set<String> LOCAL_LAYERS = Set.of("server", "varve.expiry");

  private static final int PIECE_CHANGES = 128;

  /// How many deletions a range counts as.
  private static final int RANGE_DELETIONS = 100;

  private final Store store;
  private final Keyspace position;
  private final Keyspace memberTable;
  private final Keyspace layoutTable;
  private final Keyspace charterTable;
  private final Map<String, Keyspace> keyspaces = new ConcurrentHashMap<>();
  private final ReplicatedRuns runs;

  /// Starts at one, since earlier runs may have left deleted data.
  private final AtomicLong deletions = new AtomicLong(1);

  private volatile long applied;
  private volatile boolean nearlyFull;
  private volatile long usedBytes;
  private volatile List<Member> members;
  private volatile Layout layout;
  private volatile @Nullable Charter charter;
  private volatile @Nullable Restoration restoration;

  /// Opens or creates the store in a shard's directory.
  public ShardStore(Disk disk, Path shard) {
    this(disk.store(directory(shard)).options(disk.options()).open());
  }

  /// Uses an open store, which [#close] closes.
  public ShardStore(Store store) {
    this.store = store;
    runs = new ReplicatedRuns(store, this::keyspace);
    position = store.layerKeyspace(LAYER, "position", KeyspaceOptions.of(EngineKind.ARRAY));
    memberTable = store.layerKeyspace(LAYER, "members", KeyspaceOptions.of(EngineKind.RBTREE));
    layoutTable = store.layerKeyspace(LAYER, "layout", KeyspaceOptions.of(EngineKind.RBTREE));
    charterTable = store.layerKeyspace(LAYER, "charter", KeyspaceOptions.of(EngineKind.RBTREE));
    layout = readLayout();
    restoration = readRestoration();
    charter = readCharter();
    applied = Disk.number(position.get(APPLIED), 0);
    members = readMembers();
    DefaultTables.watch(store);
  }

  public static Path directory(Path shard) {
    return shard.resolve("data");
  }

  public Store store() {
    return store;
  }

  public ReplicatedRuns runs() {
    return runs;
  }

  public long applied() {
    return applied;
  }

  /// Like [#applied], but never older than data that was read before the call.
  public long storedIndex() {
    return Disk.number(position.get(APPLIED), 0);
  }

  /// Returns the index of the last entry that a snapshot contains completely.
  public long indexAt(Snapshot snapshot) {
    return Disk.number(position.at(snapshot).get(APPLIED), 0);
  }

  /// Returns all members, including removed ones.
  public List<Member> members() {
    return members;
  }

  private List<Member> readMembers() {
    return memberTable.entries(KeyRange.all(), Integer.MAX_VALUE).stream()
        .map(entry -> Member.parse(new String(entry.value(), UTF_8)))
        .toList();
  }

  /// Returns the cluster's layout, if this is shard 0.
  public Layout layout() {
    return layout;
  }

  private Layout readLayout() {
    byte[] stored = layoutTable.get(CURRENT);
    return stored == null ? Layout.INITIAL : Layout.parse(stored);
  }

  /// Returns the change that replaces the layout.
  public static Change save(Layout changed) {
    return new Change.Put(LAYOUT, CURRENT, changed.toBytes());
  }

  /// Returns the backup that the cluster was restored from, if this is shard 0 and there is one.
  public @Nullable Restoration restoration() {
    return restoration;
  }

  private @Nullable Restoration readRestoration() {
    byte[] stored = layoutTable.get(RESTORATION);
    return stored == null ? null : Restoration.parse(stored);
  }

  /// Returns the change that records a restore.
  public static Change save(Restoration changed) {
    return new Change.Put(LAYOUT, RESTORATION, changed.toBytes());
  }

  /// Returns the cluster's charter, if this is shard 0 and the cluster has one.
  public @Nullable Charter charter() {
    return charter;
  }

  private @Nullable Charter readCharter() {
    byte[] stored = charterTable.get(CHARTER_KEY);
    return stored == null ? null : Charter.parse(stored);
  }

  /// Returns the change that replaces the charter.
  public static Change save(Charter changed) {
    return new Change.Put(CHARTER, CHARTER_KEY, changed.toBytes());
  }

  /// Returns whether a change concerns the cluster itself rather than its clients' data.
  public static boolean isMetadata(Change change) {
    return change.keyspace().startsWith(LAYER_PREFIX + LAYER + ":");
  }

  /// Returns the size of the files and memtables of what moves with slots: the keys, and in a data
  /// shard the rows.
  public long slotBytes(int shard) {
    return (shard == 0 ? Stream.of("redis") : Stream.of("redis", Storage.LAYER))
        .flatMap(layer -> store.layerKeyspaces(layer).values().stream())
        .map(Keyspace::stats)
        .mapToLong(stats -> stats.fileBytes() + stats.memoryBytes())
        .sum();
  }

  /// Returns the change that adds or updates a member.
  public static Change save(Member member) {
    return new Change.Put(MEMBERS, member.name().getBytes(UTF_8), member.toText().getBytes(UTF_8));
  }

  /// Makes the data the initial state of a new cluster, or without a charter of a new data shard.
  void found(Member founder, @Nullable Charter created) {
    // The log starts again, so the new cluster has no second site.
    List.copyOf(store.layerKeyspaces(LAYER).keySet()).stream()
        .filter(name -> name.startsWith("site"))
        .forEach(name -> store.dropLayerKeyspace(LAYER, name));
    apply(
        Snapshots.FIRST,
        List.of(
            new Change.DeleteRange(MEMBERS, KeyRange.all()),
            new Change.Delete(LAYOUT, CURRENT),
            created == null ? new Change.Delete(CHARTER, CHARTER_KEY) : save(created),
            save(founder)));
  }

  /// Applies a log entry atomically. Keyspaces are created first, which is safe to repeat.
  public void apply(long index, List<Change> changes) {
    WriteBatch batch = new WriteBatch().put(position, APPLIED, Disk.bytes(index));
    fill(batch, changes, () -> write(batch));
    for (Change change : changes) {
      if (change instanceof Change.DeleteRange(String name, KeyRange range)) {
        deletions.addAndGet(RANGE_DELETIONS);
        if (name.equals(ReplicatedRuns.CHUNKS)) {
          runs.drop(range);
        }
      } else if (change instanceof Change.Delete) {
        deletions.incrementAndGet();
      }
    }
    if (batch.keyspaces().stream().anyMatch(each -> each.id() == memberTable.id())) {
      members = readMembers();
    }
    if (batch.keyspaces().stream().anyMatch(each -> each.id() == layoutTable.id())) {
      layout = readLayout();
      restoration = readRestoration();
    }
    if (batch.keyspaces().stream().anyMatch(each -> each.id() == charterTable.id())) {
      charter = readCharter();
    }
    applied = index;
  }

  /// Throws if this replica might be unable to adopt the runs of an entry in one commit.
  public void checkRuns(List<Change> changes) {
    WriteBatch batch = new WriteBatch();
    fill(batch, changes, () -> store.checkRuns(batch));
  }

  /// Adds an entry to a batch, which is valid while `use` runs.
  private void fill(WriteBatch batch, List<Change> changes, Runnable use) {
    List<Change.Load> loads = new ArrayList<>();
    for (Change change : changes) {
      if (change instanceof Change.Load load) {
        loads.add(load);
      } else if (!change.keyspace().equals(MESSAGES) && !change.keyspace().equals(CHECKSUM)) {
        add(batch, change);
      }
    }
    runs.adopting(loads, batch, use);
  }

  /// A committed entry cannot be rejected, so it may use the store's reserve.
  private void write(WriteBatch batch) {
    try {
      Overdraft.write(store, nearlyFull ? batch.markFreesSpace() : batch, Durability.NONE);
    } catch (DiskFullException e) {
      store.write(batch.markFreesSpace(), Durability.NONE);
    }
  }

  /// Returns the disk space that the store has for new data, and updates [#isNearlyFull] and
  /// [#usedBytes].
  public long measureSpace() {
    DiskSpace space = store.diskSpace();
    usedBytes = space.usedBytes();
    // The store starts to reclaim space at twice this amount.
    nearlyFull = space.availableBytes() <= space.reserveBytes() / 8;
    return space.availableBytes();
  }

  /// Returns whether the default tables are being copied to another engine.
  public boolean isMoving() {
    return DefaultTables.keyspace(store)
        .flatMap(Keyspace::engineMove)
        .filter(move -> move.obstacle() == null)
        .isPresent();
  }

  /// Returns the size of the store's files.
  public long usedBytes() {
    return usedBytes;
  }

  public boolean isNearlyFull() {
    return nearlyFull;
  }

  /// Returns roughly how many keys were deleted since the last [#compact].
  public long deletions() {
    return deletions.get();
  }

  /// Releases the disk space of deleted data. Entries can be applied at the same time.
  public void compact() {
    deletions.set(0);
    for (Keyspace keyspace : replicated()) {
      try {
        store.compact(keyspace);
      } catch (StoreClosedException _) {
        // The keyspace was dropped, or a snapshot has replaced the store.
      }
    }
  }

  /// Applies an entry that is too large for one commit, such as one that changes many B+Tree
  /// leaves. Only the last piece advances the index, so a restart repeats the whole entry.
  public void applyInPieces(long index, List<Change> changes) {
    List<Change> piece = new ArrayList<>();
    Consumer<Change> add =
        change -> {
          if (piece.size() == PIECE_CHANGES) {
            apply(applied, piece);
            piece.clear();
          }
          piece.add(change);
        };
    for (Change change : changes) {
      if (change instanceof Change.Load(String name, long run)) {
        runs.drop(RunChunk.keys(run));
        runs.forEachEntry(
            run, (key, value) -> add.accept(new Change.Put(name, key.toArray(), value.toArray())));
      } else {
        add.accept(change);
      }
    }
    apply(index, piece);
  }

  private void add(WriteBatch batch, Change change) {
    switch (change) {
      case Change.Put put -> batch.put(keyspace(put.keyspace()), put.key(), put.value());
      case Change.Delete delete -> batch.delete(keyspace(delete.keyspace()), delete.key());
      case Change.DeleteRange delete ->
          batch.deleteRange(keyspace(delete.keyspace()), delete.range());
      case Change.CreateKeyspace(String name, KeyspaceOptions options) -> {
        if (store.findKeyspace(name).isEmpty()) {
          keyspaces.put(name, store.keyspace(name, options));
        }
      }
      case Change.DropKeyspace(String name) -> {
        keyspaces.remove(name);
        store.findKeyspace(name).ifPresent(_ -> store.dropKeyspace(name));
      }
      default -> throw new IllegalArgumentException("cannot apply " + change);
    }
  }

  private Keyspace keyspace(String name) {
    return keyspaces.computeIfAbsent(name, this::find);
  }

  private Keyspace find(String name) {
    if (!name.startsWith(LAYER_PREFIX)) {
      return store.findKeyspace(name).orElseThrow();
    }
    // The server creates its tables at startup, but does not run during an offline recovery.
    String[] parts = name.substring(LAYER_PREFIX.length()).split(":", 2);
    Keyspace found =
        store.layerKeyspace(
            parts[0],
            parts[1],
            parts[0].equals(Storage.LAYER)
                ? Storage.options(parts[1])
                : name.equals(ReplicatedRuns.CHUNKS)
                    ? ReplicatedRuns.OPTIONS
                    : KeyspaceOptions.of(EngineKind.LSM));
    DefaultTables.watch(store);
    return found;
  }

  /// Returns the keyspaces that are equal on all replicas, sorted by name.
  public List<Keyspace> replicated() {
    List<Keyspace> all = new ArrayList<>(store.keyspaces());
    store.layers().stream()
        .filter(layer -> !LOCAL_LAYERS.contains(layer))
        .forEach(layer -> all.addAll(store.layerKeyspaces(layer).values()));
    all.sort(Comparator.comparing(Keyspace::name));
    return all;
  }

  /// Returns the keyspaces that belong in a backup, sorted by name: the clients' data and the
  /// layout.
  public List<Keyspace> backedUp() {
    return replicated().stream().filter(each -> isBackedUp(each.name())).toList();
  }

  /// Returns whether a replicated keyspace belongs in a backup.
  public static boolean isBackedUp(String keyspace) {
    return keyspace.equals(LAYOUT) || !keyspace.startsWith(LAYER_PREFIX + LAYER + ":");
  }

  /// Starts computing a checksum of the replicated data as it is now.
  public CompletableFuture<String> checksum(Executor worker) {
    List<Keyspace> all = replicated();
    Snapshot snapshot = store.snapshot();
    return CompletableFuture.supplyAsync(
        () -> {
          try (snapshot) {
            long sum = 0;
            for (Keyspace keyspace : all) {
              KeyspaceView view = keyspace.at(snapshot);
              sum =
                  view.isEmpty()
                      ? sum
                      : 31 * (31 * sum + keyspace.name().hashCode()) + view.checksum();
            }
            return HexFormat.of().toHexDigits(sum);
          }
        },
        worker);
  }

  @Override
  public void close() {
    runs.drop(KeyRange.all());
    store.close();
  }
}
