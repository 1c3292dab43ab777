package dev.varve.store.commit;

import dev.varve.base.Nap;
import dev.varve.cache.MemoryBudget;
import dev.varve.engine.CommitMemory;
import dev.varve.engine.Engine;
import dev.varve.engine.EngineCursor;
import dev.varve.engine.EngineStats;
import dev.varve.kv.ByteSize;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.Durability;
import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.LimitException;
import dev.varve.kv.MutationReader;
import dev.varve.kv.MutationWriter;
import dev.varve.kv.Progress;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.UsageException;
import dev.varve.kv.VarveException;
import dev.varve.store.state.KeyspaceState;
import dev.varve.store.state.Moments;
import dev.varve.store.state.NextEngine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/// Changes the engine of a keyspace while it is in use.
///
/// @threads one at a time; readers and writers go on
public final class EngineSwitch {
  /* From one moment on each commit goes to both engines. What there was at that moment is copied, part
   * by part, each while nobody commits; a key that was written since is read again for it. So the
   * new engine has everything as soon as the copy is at its end, and keeps having it.
   *
   * Then the store is flushed, with the new engine in the place of the old one. The catalog that this
   * writes is the switch: before it, recovery loads the files of the old engine and replays the log into
   * that; behind it, the same with the new one. The log says nothing of engines, but for bulk loads,
   * which name an engine's files: after one the copy begins anew, and none is taken between the last
   * look for one and the switch.
   *
   * Once the catalog is durable the new engine becomes the keyspace's in memory, too. Moments from
   * before are read in the old one, which is closed when there are none (SpareEngines). */

  private static final int PART_ENTRIES = 256;
  private static final int PART_BYTES = 1 << 18;
  private static final int SNAPSHOT_PARTS = 64;

  /// The start of the task's name in reports of the copy.
  static final String TASK = "switch ";

  /** For how long others wait while a part is copied, unless one entry takes longer. */
  private static final long TURN_NANOS = 500_000;

  /** As much of the memory is left for those who write meanwhile. */
  private static final int SPARE_MEMORY_SHIFT = 4;

  private static final int ROOM_ATTEMPTS = 200;
  private static final long ROOM_NAP_NANOS = 10_000_000;

  private final StoreCore store;
  private final KeyspaceOptions options;
  private final ProgressListener listener;
  private final long begun;

  private final MutationWriter part = new MutationWriter(PART_BYTES);
  private final MutationWriter again = new MutationWriter(PART_BYTES);
  private final MutationReader reader = new MutationReader();

  // Of the attempt that is under way.
  private KeyspaceState from;
  private @Nullable NextEngine next;
  private long copied;
  private boolean done;
  private boolean rewrites;

  public EngineSwitch(
      StoreCore store, KeyspaceState keyspace, KeyspaceOptions options, ProgressListener listener) {
    this.store = store;
    this.options = options;
    this.listener = listener;
    this.begun = store.clock().nanos();
    this.from = keyspace;
  }

  /// Returns a switch that only copies a keyspace into new files.
  public static EngineSwitch rewriting(
      StoreCore store, KeyspaceState keyspace, ProgressListener listener) {
    EngineSwitch copy = new EngineSwitch(store, keyspace, keyspace.latest().options(), listener);
    copy.rewrites = true;
    return copy;
  }

  /// As [dev.varve.kv.Store#switchEngine(dev.varve.kv.Keyspace, KeyspaceOptions,
  /// ProgressListener)].
  public void run() {
    KeyspaceCatalog.requireCodec(options);
    while (!done) {
      store.requireReadable(from.latest());
      from = from.latest();
      requireOther();
      requireMemory();
      attempt(store.spareEngines().make(from, options));
    }
    store.spareEngines().look();
  }

  private void requireOther() {
    if (!rewrites && from.options().equals(options)) {
      throw new UsageException(
          "the keyspace '"
              + from.name()
              + "' has the engine "
              + options.engine()
              + " with these options already; nothing was changed");
    }
  }

  private void requireMemory() {
    if (!options.engine().isResident()) {
      return;
    }
    EngineStats stats = from.engine().stats();
    long bytes = stats.keyBytes() + stats.valueBytes();
    if (!store.budget().fits(bytes)) {
      throw outOfMemory(bytes);
    }
  }

  private LimitException outOfMemory(long bytes) {
    MemoryBudget budget = store.budget();
    return new LimitException(
        "the keyspace '"
            + from.name()
            + "' cannot be switched to "
            + options.engine()
            + ": both engines must fit in memory, the new one needs "
            + ByteSize.ofBytes(bytes).rounded()
            + " more, and "
            + ByteSize.ofBytes(budget.used()).rounded()
            + " of "
            + ByteSize.ofBytes(budget.bytesMax()).rounded()
            + " are in use. It keeps its engine; raise the budget (StoreOptions.withMemory), or"
            + " choose LSM or BTREE");
  }

  /** Copies, and switches unless there was a bulk load meanwhile. */
  private void attempt(KeyspaceState made) {
    NextEngine target = new NextEngine(made);
    try {
      begin(target);
      copy(target);
      if (!target.isOutdated()) {
        flush();
      }
    } finally {
      if (!done) {
        giveUp(target);
      }
    }
  }

  private void flush() {
    try {
      store.flusher().flush(listener, this);
    } catch (StoreIoException | DiskFullException e) {
      // Once it is switched, durably, what is left to do is to remove files: the next flush does.
      if (!done) {
        throw e;
      }
    }
  }

  /** From here on the new engine is told of each commit. */
  private void begin(NextEngine target) {
    CommitPipeline pipeline = store.pipeline();
    pipeline.lockAll();
    try {
      pipeline.requireUsable();
      store.requireReadable(from.latest());
      if (from.next() != null || from.isSucceeded()) {
        throw new UsageException(
            "the engine of keyspace '" + from.name() + "' is already being switched");
      }
      from.setNext(target);
      next = target;
      store.keyspaceTable().add(from);
    } finally {
      pipeline.unlockAll();
    }
  }

  private void giveUp(NextEngine target) {
    CommitPipeline pipeline = store.pipeline();
    pipeline.lockLanes();
    try {
      if (from.next() == target) {
        from.setNext(null);
        if (!from.isDropped()) {
          store.keyspaceTable().add(from);
        }
      }
    } finally {
      pipeline.unlockAll();
    }
    next = null;
    store.spareEngines().discard(target.state(), target.isBound());
  }

  /// An ordered engine is copied from a series of snapshots. Few keys then change during each, and
  /// none keeps old revisions for long. The last one ends the copy even if writers append faster.
  private void copy(NextEngine target) {
    long renewable = from.options().engine().isOrdered() ? 2 * from.engine().count() : 0;
    copied = 0;
    for (KeyRange rest = KeyRange.all(); rest != null; ) {
      try (Moments.Pin pin = pin(target);
          EngineCursor cursor = from.engine().cursor(rest, pin.sequence())) {
        rest = copy(target, cursor, copied < renewable ? SNAPSHOT_PARTS : Long.MAX_VALUE);
      }
    }
    if (copied == 0) {
      report();
    }
  }

  private Moments.Pin pin(NextEngine target) {
    store.pipeline().lockLanes();
    try {
      store.requireReadable(from.latest());
      target.forgetWrites();
      return store.moments().pinForJob();
    } finally {
      store.pipeline().unlockAll();
    }
  }

  /// Copies up to a number of parts, and returns the keys that remain, or null.
  private @Nullable KeyRange copy(NextEngine target, EngineCursor cursor, long parts) {
    boolean valid = cursor.seekToFirst();
    for (long left = parts; valid && !target.isOutdated(); left--) {
      if (left == 0) {
        return KeyRange.atLeast(cursor.key());
      }
      part.clear();
      while (valid && part.count() < PART_ENTRIES && part.byteSize() < PART_BYTES) {
        byte[] key = cursor.key();
        if (target.mayBeWritten(key, 0, key.length)) {
          // It will be read again between commits, and should be cached by then.
          var _ = from.engine().contains(key, Engine.LATEST);
        }
        part.put(from.id(), key, cursor.value());
        valid = cursor.next();
      }
      put(target, part);
      copied += part.count();
      report();
    }
    return null;
  }

  private void report() {
    store.requireReadable(from.latest());
    long total = Math.max(copied, from.engine().count());
    Duration elapsed = Duration.ofNanos(store.clock().nanos() - begun);
    String task = TASK + from.name() + " to " + options.engine();
    if (!listener.onProgress(new Progress(task, "entries", copied, total, elapsed))) {
      throw new CancellationException("stopped: " + task);
    }
  }

  /** Puts a part into the new engine, in as many turns as it takes. */
  private void put(NextEngine target, MutationWriter part) {
    MutationReader entries =
        new MutationReader().reset(part.array(), MutationWriter.HEADROOM_BYTES, part.end());
    boolean[] more = {entries.next()};
    while (more[0]) {
      awaitRoom(target, part.byteSize());
      store
          .pipeline()
          .applyAside(sequence -> {
            long end = store.clock().nanos() + TURN_NANOS;
            do {
              put(target, sequence, entries);
              more[0] = entries.next();
            } while (more[0] && store.clock().nanos() < end);
            target.state().finish(sequence);
          });
      requireSound(target);
    }
  }

  private void put(NextEngine target, long sequence, MutationReader entry) {
    MutationReader put = entry;
    if (target.mayBeWritten(entry.array(), entry.keyOffset(), entry.keyLength())) {
      byte[] key = entry.key();
      byte @Nullable [] value = from.engine().get(key, Engine.LATEST);
      if (value == null) {
        return;
      }
      again.clear();
      again.put(from.id(), key, value);
      put = reader.reset(again.array(), MutationWriter.HEADROOM_BYTES, again.end());
      boolean _ = put.next();
    }
    target.state().prepare(put, new CommitMemory(store.budget().bytesMax()));
    boolean _ = target.state().apply(sequence, put, null);
  }

  private void requireSound(NextEngine target) {
    Throwable failure = target.failure();
    if (failure instanceof VarveException known) {
      throw known;
    }
    if (failure != null) {
      throw new IllegalStateException(
          "the new engine of keyspace '" + from.name() + "' failed; it keeps its old one", failure);
    }
  }

  private void awaitRoom(NextEngine target, long bytes) {
    MemoryBudget budget = store.budget();
    long needed = bytes + (budget.bytesMax() >> SPARE_MEMORY_SHIFT);
    for (int attempt = 0; ; attempt++) {
      store.pipeline().awaitRoom(target.engine(), bytes, true);
      if (budget.fits(needed)) {
        return;
      }
      if (options.engine().isResident() || attempt == ROOM_ATTEMPTS) {
        throw outOfMemory(bytes);
      }
      Nap.of(this, ROOM_NAP_NANOS);
    }
  }

  /// The keyspaces of a flush, with the new engine among them. Whoever calls has all lanes.
  List<KeyspaceState> applyTo(List<KeyspaceState> keyspaces) {
    store.requireReadable(from.latest());
    List<KeyspaceState> changed = new ArrayList<>(keyspaces);
    changed.replaceAll(each -> each == from ? target().state() : each);
    return changed;
  }

  private NextEngine target() {
    NextEngine target = next;
    if (target == null) {
      throw new IllegalStateException("no engine is being switched");
    }
    return target;
  }

  /// Is asked, when the new engine's files are written, whether a catalog may name them. From a yes
  /// on until [#flip] no bulk load is taken.
  boolean bind() {
    NextEngine target = target();
    CommitPipeline pipeline = store.pipeline();
    pipeline.lockLanes();
    try {
      store.requireReadable(from.latest());
      requireSound(target);
      if (target.isOutdated()) {
        return false;
      }
      target.bind();
      return true;
    } finally {
      pipeline.unlockAll();
    }
  }

  /// Is told that the catalog names the new engine's files, durably.
  void flip() {
    NextEngine target = target();
    CommitPipeline pipeline = store.pipeline();
    pipeline.lockLanes();
    try {
      if (from.isDropped()) {
        return;
      }
      from.succeed(target.state(), store.moments().visibleThrough() + 1);
      store.keyspaceTable().add(target.state());
      store.spareEngines().replaced(from, target.state());
      done = true;
      // Who begins to read now is to find the new engine, so there must be a moment that is its
      // own.
      long _ = pipeline.commit(0, pipeline.scratch(0), Durability.NONE, true);
    } catch (VarveException e) {
      // Then the old one is read until the next commit: it has all that is visible.
      return;
    } finally {
      pipeline.unlockAll();
    }
  }
}
