package dev.varve.store;

import dev.varve.engine.EngineCursor;
import dev.varve.kv.BulkLoad;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.LimitException;
import dev.varve.kv.Limits;
import dev.varve.kv.NamedSnapshot;
import dev.varve.kv.Progress;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.StoreClosedException;
import dev.varve.kv.UsageException;
import dev.varve.kv.VarveException;
import dev.varve.store.commit.StoreCore;
import dev.varve.store.state.KeyspaceState;
import dev.varve.store.state.Moments;
import dev.varve.store.state.OwnKeyspaces;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Snapshots that have names, and stay until they are dropped.
///
/// @threads safe
final class NamedSnapshots {
  /* A snapshot has an image of each keyspace: a keyspace of the store's own, engine LSM, that is
   * loaded once with the entries as of the snapshot's moment (docs/internals/maintenance.md).
   * It is there once its record is, which names the images; it is gone once that is deleted. Images
   * that no record names were left by a crash, or by a failure, and go before the next one is made.
   *
   * A keyspace that has not changed since an earlier snapshot shares that one's image. */

  private static final int ENTRIES_BETWEEN_REPORTS = 1024;

  private final StoreCore store;

  /** One that is made or dropped at a time. Comes before all other locks. */
  private final ReentrantLock changing = new ReentrantLock();

  /** By name; replaced as a whole. */
  private volatile Map<String, SnapshotRecord> snapshots = Map.of();

  /** What was changed up to this commit was so by a process before, and nobody knows when. */
  private long openedAt;

  NamedSnapshots(StoreCore store) {
    this.store = store;
  }

  /// Learns which there are. Before the store is open.
  ///
  /// @throws CorruptionException when a record is damaged
  void load() {
    openedAt = store.moments().visibleThrough();
    @Nullable KeyspaceState own = store.keyspaceTable().find(OwnKeyspaces.SNAPSHOTS);
    if (own == null) {
      return;
    }
    Map<String, SnapshotRecord> found = new TreeMap<>();
    try (Moments.Pin pin = store.moments().pinForJob();
        EngineCursor cursor = own.engine().cursor(KeyRange.all(), pin.sequence())) {
      for (boolean valid = cursor.seekToFirst(); valid; valid = cursor.next()) {
        @Nullable SnapshotRecord record = SnapshotRecord.decode(cursor.value());
        if (record == null) {
          throw new CorruptionException(
              store.directory(), 0, "the record of a named snapshot", "another entry");
        }
        found.put(new String(cursor.key(), StandardCharsets.UTF_8), record);
      }
    }
    snapshots = found;
  }

  /// Whether there is this one still.
  boolean has(String name, SnapshotRecord record) {
    return record.equals(snapshots.get(name));
  }

  /// The one of this name, or null.
  @Nullable SnapshotRecord find(String name) {
    return snapshots.get(name);
  }

  /// The name of one that sees every commit up to this one and no other, or null.
  @Nullable String at(long sequence) {
    for (Map.Entry<String, SnapshotRecord> each : snapshots.entrySet()) {
      if (each.getValue().sequence() == sequence) {
        return each.getKey();
      }
    }
    return null;
  }

  /// All of them, by name.
  List<NamedSnapshot> list() {
    List<NamedSnapshot> all = new ArrayList<>();
    for (Map.Entry<String, SnapshotRecord> each : snapshots.entrySet()) {
      SnapshotRecord record = each.getValue();
      long bytes = 0;
      for (String image : record.images().values()) {
        @Nullable KeyspaceState state = store.keyspaceTable().find(image);
        bytes += state == null ? 0 : state.engine().stats().fileBytes();
      }
      Instant at = Instant.ofEpochMilli(record.createdMillis());
      all.add(new NamedSnapshot(each.getKey(), record.sequence(), at, bytes));
    }
    return all;
  }

  // Making.

  /** What a snapshot is to hold. */
  private record Moment(Moments.Pin pin, List<KeyspaceState> keyspaces, List<Long> changedAt) {}

  /// Makes one of the moment now.
  void create(OpenStore owner, String name, ProgressListener listener) {
    byte[] key = checkName(name);
    begin();
    try {
      store.pipeline().requireUsable();
      if (snapshots.containsKey(name)) {
        throw new UsageException(
            "there is a snapshot '" + name + "' already; drop it first, or choose another name");
      }
      dropUnnamed();
      try {
        SnapshotRecord record = copy(owner, listener);
        // Whoever waits for this commit waits for all before it: the images are durable, too.
        own(owner, OwnKeyspaces.SNAPSHOTS, EngineKind.RBTREE)
            .put(key, record.encode(), Durability.GROUP);
        change(name, record);
      } catch (VarveException | CancellationException e) {
        takeBack(e);
        throw e;
      }
    } finally {
      changing.unlock();
    }
  }

  private SnapshotRecord copy(OpenStore owner, ProgressListener listener) {
    Moment moment = moment(owner);
    try (Moments.Pin pin = moment.pin) {
      Map<String, String> images = new Copying(owner, moment, listener).run();
      return new SnapshotRecord(pin.sequence(), store.clock().wallMillis(), images);
    }
  }

  private void begin() {
    if (changing.isHeldByCurrentThread()) {
      throw new IllegalStateException(
          "a ProgressListener cannot make or drop snapshots: the one that it hears of goes on only"
              + " when it has answered");
    }
    changing.lock();
  }

  private static byte[] checkName(String name) {
    byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
    if (bytes.length < 1 || bytes.length > Limits.NAME_BYTES_MAX) {
      throw new LimitException(
          "a snapshot's name must have 1 to "
              + Limits.NAME_BYTES_MAX
              + " bytes in UTF-8, this one has "
              + bytes.length);
    }
    if (!new String(bytes, StandardCharsets.UTF_8).equals(name)) {
      throw new UsageException("a snapshot's name must be encodable as UTF-8");
    }
    return bytes;
  }

  private void change(String name, @Nullable SnapshotRecord record) {
    NavigableMap<String, SnapshotRecord> next = new TreeMap<>(snapshots);
    if (record == null) {
      next.remove(name);
    } else {
      next.put(name, record);
    }
    snapshots = next;
  }

  private Moment moment(OpenStore owner) {
    store.pipeline().lockLanes();
    try {
      List<KeyspaceState> keyspaces = owner.dataKeyspaces();
      List<Long> changedAt = keyspaces.stream().map(KeyspaceState::changedAt).toList();
      return new Moment(store.moments().pinForJob(), keyspaces, changedAt);
    } finally {
      store.pipeline().unlockAll();
    }
  }

  private StoreKeyspace own(OpenStore owner, String name, EngineKind engine) {
    return new StoreKeyspace(owner, store.catalog().openAny(name, KeyspaceOptions.of(engine)));
  }

  /** Copies the keyspaces of a moment. */
  private final class Copying {
    private final OpenStore owner;
    private final Moment moment;
    private final ProgressListener listener;
    private final long begun = store.clock().nanos();
    private long done;
    private long total;

    Copying(OpenStore owner, Moment moment, ProgressListener listener) {
      this.owner = owner;
      this.moment = moment;
      this.listener = listener;
    }

    /** Answers the name of each keyspace's image. */
    Map<String, String> run() {
      Map<String, String> images = new TreeMap<>();
      for (KeyspaceState keyspace : moment.keyspaces) {
        total += keyspace.engine().count();
      }
      for (int i = 0; i < moment.keyspaces.size(); i++) {
        KeyspaceState keyspace = moment.keyspaces.get(i);
        @Nullable String image = unchanged(keyspace, moment.changedAt.get(i));
        images.put(keyspace.name(), image == null ? copy(keyspace) : image);
      }
      return images;
    }

    private String copy(KeyspaceState keyspace) {
      StoreKeyspace image = own(owner, newImage(), EngineKind.LSM);
      try (BulkLoad load = image.bulkLoad();
          EngineCursor cursor =
              keyspace
                  .at(moment.pin.sequence())
                  .engine()
                  .cursor(KeyRange.all(), moment.pin.sequence())) {
        for (boolean valid = cursor.seekToFirst(); valid; valid = cursor.next()) {
          load.put(cursor.key(), cursor.value());
          if (++done % ENTRIES_BETWEEN_REPORTS == 0) {
            report();
          }
        }
        // The engine of a keyspace that is dropped has less and less.
        if (keyspace.isDropped()) {
          throw new StoreClosedException(
              "the keyspace '"
                  + keyspace.name()
                  + "' was dropped while a snapshot was being created; try again");
        }
        load.commit();
      }
      return image.name();
    }

    private void report() {
      Duration elapsed = Duration.ofNanos(store.clock().nanos() - begun);
      // Of some engines the number of entries is a guess.
      long most = Math.max(done, total);
      if (!listener.onProgress(new Progress("snapshot", "entries", done, most, elapsed))) {
        throw new CancellationException("the creation of a snapshot was stopped");
      }
    }
  }

  /** The image that an earlier snapshot has of a keyspace which has not changed since, or null. */
  private @Nullable String unchanged(KeyspaceState keyspace, long changedAt) {
    for (SnapshotRecord record : snapshots.values()) {
      if (record.sequence() >= Math.max(changedAt, openedAt)) {
        return record.images().get(keyspace.name());
      }
    }
    return null;
  }

  private String newImage() {
    long number = 1;
    for (KeyspaceState keyspace : images()) {
      String own = keyspace.name().substring(OwnKeyspaces.IMAGE.length());
      number = Math.max(number, Long.parseLong(own) + 1);
    }
    return OwnKeyspaces.IMAGE + number;
  }

  private List<KeyspaceState> images() {
    return store.keyspaceTable().all().stream()
        .filter(each -> each.name().startsWith(OwnKeyspaces.IMAGE))
        .toList();
  }

  private void takeBack(RuntimeException failure) {
    try {
      dropUnnamed();
    } catch (VarveException e) {
      // They go before the next snapshot is made.
      failure.addSuppressed(e);
    }
  }

  // Dropping.

  /// Drops the one of this name.
  ///
  /// @throws UsageException when there is none
  void drop(OpenStore owner, String name) {
    begin();
    try {
      store.pipeline().requireUsable();
      if (!snapshots.containsKey(name)) {
        throw missing(name);
      }
      own(owner, OwnKeyspaces.SNAPSHOTS, EngineKind.RBTREE)
          .delete(name.getBytes(StandardCharsets.UTF_8), Durability.GROUP);
      change(name, null);
      dropUnnamed();
    } finally {
      changing.unlock();
    }
  }

  /// Says that there is none of this name.
  static UsageException missing(String name) {
    return new UsageException(
        "there is no snapshot '" + name + "'; Store.snapshots lists the available ones");
  }

  /** Drops the images that no snapshot has. */
  private void dropUnnamed() {
    Set<String> named = new HashSet<>();
    snapshots.values().forEach(record -> named.addAll(record.images().values()));
    for (KeyspaceState image : images()) {
      if (!named.contains(image.name())) {
        int _ = store.catalog().drop(image.name());
      }
    }
  }
}
