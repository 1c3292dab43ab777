package dev.varve.store.commit;

import dev.varve.base.FailureLatch;
import dev.varve.engine.Engine;
import dev.varve.events.FlushEvent;
import dev.varve.events.Recording;
import dev.varve.format.StoreFileName;
import dev.varve.fs.NoSpaceException;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.VarveException;
import dev.varve.log.Log;
import dev.varve.log.LogHistory;
import dev.varve.store.state.Catalog;
import dev.varve.store.state.KeyspaceState;
import dev.varve.store.state.Moments;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Has the engines write what they have in memory only, names their files in the catalog, and then
/// gives back the log that nobody needs any more: in this order, so that a crash at any point
/// leaves a store that is whole.
///
/// @threads safe
public final class Flusher {
  /** For how long nothing is written before the log counts as idle. */
  private static final Duration REST_AFTER = Duration.ofMillis(500);

  private static final Duration RETRY_AFTER = Duration.ofMillis(50);

  /** The catalog names a keyspace's first files after this part of the budget was written. */
  private static final int UNNAMED_SHIFT = 3;

  /// With a large budget it names them sooner, since recovery replays all until then.
  private static final long UNNAMED_BYTES_MAX = 16 << 20;

  private final StoreCore store;
  private final Log log;
  private final FailureLatch failure;

  /** One flush or verification at a time. Comes before all other locks. */
  private final ReentrantLock lock = new ReentrantLock();

  private final CatalogFile catalog;
  private volatile long flushedThrough;

  /** Whether [#whileStill] holds the lock. */
  private volatile boolean still;

  /** The bytes accepted when the catalog last named files that engines wrote. Under the lock. */
  private long namedAt;

  // Whoever has the turn.
  private long logBytes;
  private long nextLook;

  /** Whether there are more segments of earlier processes than are worth keeping. */
  private boolean crowded;

  private final AtomicBoolean asked = new AtomicBoolean();
  private final AtomicBoolean restAsked = new AtomicBoolean();
  private final AtomicBoolean giveBackAsked = new AtomicBoolean();
  private volatile @Nullable String lastFailure;

  Flusher(
      StoreCore store,
      Log log,
      FailureLatch failure,
      CatalogFile catalog,
      long logBytes,
      int logSegments) {
    this.store = store;
    this.log = log;
    this.failure = failure;
    this.catalog = catalog;
    this.flushedThrough = catalog.newest().flushedThrough();
    this.logBytes = logBytes;
    this.crowded = FlushPolicy.isCrowded(logSegments, logBytes, store.options().segment().bytes());
    this.nextLook = crowded ? 0 : store.disk().logBytesMax();
  }

  /// Takes note of a commit's bytes in the log; answers whether [#flushSoon] is due. Whoever calls
  /// has the turn.
  boolean wrote(long bytes) {
    logBytes += bytes;
    if (logBytes < nextLook) {
      return false;
    }
    long due =
        crowded ? 0 : FlushPolicy.logBytesMax(store.disk().logBytesMax(), store.payloadBytes());
    crowded = false;
    if (logBytes < due) {
      nextLook = due;
      return false;
    }
    nextLook = logBytes + store.disk().logBytesMax();
    return true;
  }

  /// Has the background flush, unless it is about to. Not from within a commit.
  void flushSoon() {
    if (asked.compareAndSet(false, true)) {
      store.background().submit(this::flushInBackground);
    }
  }

  private void flushInBackground() {
    if (!lock.isHeldByCurrentThread() && still) {
      // Waiting for a verification or backup would take a thread from the flushes that free memory.
      store.background().submitAfter(RETRY_AFTER, this::flushInBackground);
      return;
    }
    try {
      if (!failure.isFailed()) {
        flush(ProgressListener.NONE);
        lastFailure = null;
      }
    } catch (VarveException e) {
      // The log grows until a later flush succeeds; nothing is lost by it.
      lastFailure = e.getMessage();
    } finally {
      // Not before: a second flush would wait here for the first, and keep a thread from the log.
      asked.set(false);
    }
  }

  /// Is told that an engine which writes its files by itself has written some.
  void engineFlushed() {
    if (!store.isEphemeral() && giveBackAsked.compareAndSet(false, true)) {
      store.background().submit(this::giveBackInBackground);
    }
  }

  private void giveBackInBackground() {
    giveBackAsked.set(false);
    // Whoever flushes now gives back more; it may be this thread, in the middle of it.
    if (failure.isFailed() || lock.isHeldByCurrentThread() || !lock.tryLock()) {
      return;
    }
    try {
      giveBackLog(false, false);
    } catch (IOException | VarveException | CancellationException e) {
      // The log stays until a flush of the store; what fails the store has failed it by now.
      return;
    } finally {
      lock.unlock();
    }
  }

  /// Waits for the flush or the check that somebody may have under way, and gives back the log that
  /// engines have in their files, before the store closes.
  void giveBackLast() {
    lock.lock();
    try {
      if (!store.isEphemeral() && !failure.isFailed()) {
        giveBackLog(true, true);
      }
    } catch (IOException | CancellationException e) {
      // Nothing depends on it; what fails the store has failed it by now.
      return;
    } finally {
      lock.unlock();
    }
  }

  /// Ensures that the catalog names the files of a keyspace whose engine has written some.
  ///
  /// @throws IOException if an I/O error occurs
  public void nameFiles(KeyspaceState keyspace) throws IOException {
    while (!store.isEphemeral()
        && keyspace.engineState().length == 0
        && !keyspace.isDropped()
        && !keyspace.isSucceeded()) {
      lock.lock();
      try {
        store.pipeline().requireUsable();
        // Taking a lane starts the log.
        store.pipeline().unlock(store.pipeline().lock());
        giveBackLog(true, false);
      } finally {
        lock.unlock();
      }
    }
  }

  /**
   * Names in the catalog what engines have written by themselves: if that frees a segment, and at
   * last in any case. A file's end that no catalog knows of could be lost, and pass for torn.
   */
  private void giveBackLog(boolean always, boolean last) throws IOException {
    if (!log.hasBegun()) {
      return;
    }
    CommitPipeline pipeline = store.pipeline();
    Moment moment;
    long visible;
    long accepted;
    pipeline.lockLanes();
    try {
      visible = store.moments().visibleThrough();
      accepted = pipeline.acceptedBytes();
      moment = moment();
    } finally {
      pipeline.unlockAll();
    }
    long through = visible;
    List<Long> each = new ArrayList<>();
    for (int i = 0; i < moment.keyspaces.size(); i++) {
      KeyspaceState keyspace = moment.keyspaces.get(i);
      long held = Math.max(keyspace.flushedThrough(), keyspace.engine().flushedThrough());
      // It has not changed since: its files hold what came after, too.
      long own = moment.changedAt.get(i) <= held ? Math.max(held, visible) : held;
      each.add(own);
      through = Math.min(through, own);
    }
    boolean due =
        through > flushedThrough && log.frees(through, catalog.newest().segments().firstNeeded());
    due |=
        accepted - namedAt > Math.min(UNNAMED_BYTES_MAX, store.budget().bytesMax() >> UNNAMED_SHIFT)
            && hasUnnamedFiles(moment);
    if (!due && !always) {
      return;
    }
    List<byte[]> states = new ArrayList<>();
    for (int i = 0; i < moment.keyspaces.size(); i++) {
      KeyspaceState keyspace = moment.keyspaces.get(i);
      states.add(writtenState(keyspace));
      due |= !Arrays.equals(states.getLast(), keyspace.engineState());
    }
    if (!due || moment.isPast()) {
      return;
    }
    publish(moment, states, visible, each);
    if (!last) {
      // A flush skips a catalog that is up to date, so a dropped keyspace's files must go now.
      ObsoleteFiles.remove(store, moment.keyspaces, moment.nextId, states);
    }
    namedAt = accepted;
    pipeline.lockLanes();
    try {
      logBytes = Math.min(logBytes, log.usedBytes());
      nextLook = store.disk().logBytesMax();
    } finally {
      pipeline.unlockAll();
    }
  }

  /**
   * Recovery ignores a keyspace's files, and replays all its commits, until a catalog names them.
   */
  private static boolean hasUnnamedFiles(Moment moment) {
    return moment.keyspaces.stream()
        .anyMatch(each ->
            each.engineState().length == 0
                && each.engine().flushedThrough() > 0
                && each.engine().stats().fileBytes() > 0);
  }

  /// Why the last flush in the background failed, or null.
  @Nullable String lastFailure() {
    return lastFailure;
  }

  /// The engines' files hold every commit up to this number.
  long flushedThrough() {
    return flushedThrough;
  }

  /// Whether this thread is in the middle of a flush: its listener called.
  boolean isFlushing() {
    return lock.isHeldByCurrentThread();
  }

  /// Flushes every keyspace.
  ///
  /// @throws DiskFullException when the device is full
  /// @throws StoreIoException when it refuses
  /// @throws CancellationException when the listener stopped it
  /// @throws dev.varve.kv.StoreClosedException when the closing of the store did
  /// @throws IllegalStateException when called by the listener of a flush
  public void flush(ProgressListener listener) {
    flush(listener, null);
  }

  /// As [#flush(ProgressListener)], with another engine in the place of a keyspace's.
  void flush(ProgressListener listener, @Nullable EngineSwitch change) {
    flush(listener, change, false);
  }

  /// Flushes each keyspace as far as the disk allows, and releases the log up to there.
  void flushWhatFits() {
    flush(ProgressListener.NONE, null, true);
    rest();
  }

  private void flush(ProgressListener listener, @Nullable EngineSwitch change, boolean partly) {
    if (lock.isHeldByCurrentThread()) {
      throw new IllegalStateException(
          "a ProgressListener cannot flush the store: the work that it hears of goes on only when"
              + " it has answered; flush when that work is done, or on another thread");
    }
    lock.lock();
    try {
      if (store.isEphemeral()) {
        if (change != null && change.bind()) {
          change.flip();
        }
        forgetLog();
      } else {
        while (!flushLocked(listener, change, partly)) {
          // A keyspace was dropped meanwhile: the next moment does without it.
        }
      }
    } catch (CancellationException e) {
      store.pipeline().requireOpen();
      throw e;
    } catch (NoSpaceException e) {
      requireSound();
      throw new DiskFullException(
          "the disk of "
              + store.directory()
              + " is full: nothing was flushed, and nothing is lost; free disk space and try again",
          e);
    } catch (IOException e) {
      requireSound();
      throw new StoreIoException("the store in " + store.directory() + " cannot flush", e);
    } finally {
      lock.unlock();
    }
  }

  /** What failed the store is told rather than what came of it. */
  private void requireSound() {
    if (failure.isFailed()) {
      throw store.pipeline().failed();
    }
  }

  /** What a flush writes: the keyspaces as of one commit. */
  private record Moment(List<KeyspaceState> keyspaces, List<Long> changedAt, int nextId) {
    /** Whether a keyspace of it was dropped since. */
    boolean isPast() {
      return keyspaces.stream().anyMatch(KeyspaceState::isDropped);
    }
  }

  /** Answers whether it is done, and false when a drop got in its way. */
  private boolean flushLocked(
      ProgressListener listener, @Nullable EngineSwitch change, boolean partly) throws IOException {
    CommitPipeline pipeline = store.pipeline();
    pipeline.requireUsable();
    if (change == null && store.moments().visibleThrough() == catalog.newest().flushedThrough()) {
      return true;
    }
    Moments.Pin pin;
    Moment moment;
    pipeline.lockAll();
    try {
      pipeline.requireUsable();
      moment = change == null ? moment() : moment(change.applyTo(store.keyspaceTable().all()));
      pin = store.moments().pinForJob();
      moment.keyspaces.forEach(keyspace -> keyspace.engine().prepareFlush());
      store.disk().flushing();
      logBytes = 0;
      nextLook = store.disk().logBytesMax();
    } finally {
      pipeline.unlockAll();
    }
    List<byte[]> states = new ArrayList<>();
    boolean publishing = false;
    try (pin) {
      // What the engines write must not outlive what the log could lose.
      log.syncNow();
      List<Long> each = writeEngines(moment, pin.sequence(), listener, states, partly);
      // The engine of a keyspace that is dropped gives up, and answers anything. A catalog must not
      // name that: the drop may not be durable, and then the keyspace comes back.
      if (moment.isPast()) {
        return false;
      }
      if (change == null || change.bind()) {
        publishing = true;
        publish(moment, states, pin.sequence(), each, change);
        ObsoleteFiles.remove(store, moment.keyspaces, moment.nextId, states);
      }
      return true;
    } catch (CancellationException e) {
      if (moment.isPast()) {
        return false;
      }
      throw e;
    } finally {
      // Not later: a catalog may name them, whatever became of the call that wrote it.
      if (!publishing && !failure.isFailed()) {
        ObsoleteFiles.removeUnpublished(store, moment.keyspaces, states);
      }
    }
  }

  /**
   * All of the keyspaces as of `sequence`; the switch of an engine is done once that is durable.
   */
  private void publish(
      Moment moment,
      List<byte[]> states,
      long sequence,
      List<Long> each,
      @Nullable EngineSwitch change)
      throws IOException {
    Catalog before = catalog.newest();
    try {
      publish(moment, states, sequence, each);
    } finally {
      if (change != null && catalog.newest() != before) {
        change.flip();
      }
    }
  }

  /** The keyspaces now; whoever calls has all lanes. */
  private Moment moment() {
    return moment(store.keyspaceTable().all());
  }

  private Moment moment(List<KeyspaceState> keyspaces) {
    return new Moment(
        keyspaces,
        keyspaces.stream().map(KeyspaceState::changedAt).toList(),
        store.keyspaceTable().nextId());
  }

  /** Adds each engine's state to `states` once its files are written; returns how far each got. */
  private List<Long> writeEngines(
      Moment moment, long sequence, ProgressListener listener, List<byte[]> states, boolean partly)
      throws IOException {
    List<Long> each = new ArrayList<>();
    for (int i = 0; i < moment.keyspaces.size(); i++) {
      KeyspaceState keyspace = moment.keyspaces.get(i);
      long known = keyspace.flushedThrough();
      // A process before may have brought its files further than the catalog knows.
      boolean changed =
          moment.changedAt.get(i) > known || keyspace.engine().flushedThrough() > known;
      try {
        states.add(changed ? flush(keyspace, sequence, listener) : keyspace.engineState());
        each.add(sequence);
      } catch (NoSpaceException full) {
        if (!partly || failure.isFailed()) {
          throw full;
        }
        each.add(Math.max(known, keyspace.engine().flushedThrough()));
        states.add(writtenState(keyspace));
      }
    }
    return each;
  }

  /** Returns the state of the files that an engine has already written. */
  private static byte[] writtenState(KeyspaceState keyspace) throws IOException {
    return keyspace.options().engine().isResident()
        ? keyspace.engineState()
        : keyspace.engine().flush(keyspace.engine().flushedThrough(), ProgressListener.NONE);
  }

  /** An engine that writes its files by itself tells of each of them itself. */
  private static byte[] flush(KeyspaceState keyspace, long sequence, ProgressListener listener)
      throws IOException {
    Engine engine = keyspace.engine();
    FlushEvent event = Recording.isOn() ? new FlushEvent() : null;
    if (event != null) {
      event.begin();
    }
    byte[] state = engine.flush(sequence, listener);
    if (event != null && engine.kind().isResident() && event.shouldCommit()) {
      event.keyspace = keyspace.name();
      event.engine = engine.kind().name();
      event.entries = engine.count();
      event.bytes = engine.stats().fileBytes();
      event.succeeded = true;
      event.commit();
    }
    return state;
  }

  /** Names what the files hold: the keyspaces as of `sequence`, and `each` up to its own commit. */
  private void publish(Moment moment, List<byte[]> states, long sequence, List<Long> each)
      throws IOException {
    long through = sequence;
    for (long own : each) {
      through = Math.min(through, own);
    }
    LogHistory.Kept segments = segments(through);
    List<Catalog.Entry> entries = new ArrayList<>();
    for (int i = 0; i < moment.keyspaces.size(); i++) {
      KeyspaceState keyspace = moment.keyspaces.get(i);
      entries.add(
          new Catalog.Entry(
              keyspace.files(),
              each.get(i),
              states.get(i),
              keyspace.name(),
              keyspace.options().toText()));
    }
    catalog.write(sequence, moment.nextId, segments, entries);
    for (int i = 0; i < moment.keyspaces.size(); i++) {
      moment.keyspaces.get(i).flushed(each.get(i), states.get(i));
      if (states.get(i).length > 0) {
        moment.keyspaces.get(i).engine().published();
      }
    }
    flushedThrough = through;
    log.checkpoint(through, segments.firstKept());
    if (restAsked.compareAndSet(false, true)) {
      store.background().submitAfter(REST_AFTER, this::rest);
    }
  }

  /// The result of [#eraseLog].
  ///
  /// @param held whether old segments must stay for readers of the log
  /// @param firstKept for each lane, the number below which all segments should be gone
  public record ErasedLog(boolean held, List<Long> firstKept) {}

  /// Continues the log in new files, flushes, and deletes the old files instead of recycling them.
  ///
  /// @throws StoreIoException if an I/O error occurs
  public ErasedLog eraseLog(ProgressListener listener) {
    lock.lock();
    try {
      // Taking a lane starts the log.
      store.pipeline().unlock(store.pipeline().lock());
      List<Long> fresh = log.startAfresh();
      while (!flushLocked(listener, null, false)) {
        // A keyspace was dropped meanwhile.
      }
      LogHistory.Kept segments = segments(flushedThrough);
      catalog.write(segments);
      log.retire(segments.firstKept());
      return new ErasedLog(
          log.ranges().stream().anyMatch(each -> each.number() < fresh.get(each.lane())),
          IntStream.range(0, fresh.size())
              .mapToObj(lane -> Math.min(fresh.get(lane), segments.firstKept().get(lane)))
              .toList());
    } catch (NoSpaceException e) {
      requireSound();
      throw new DiskFullException(
          "the disk of "
              + store.directory()
              + " is full, so its log was not erased; free disk space and try again",
          e);
    } catch (IOException e) {
      requireSound();
      throw new StoreIoException("the store in " + store.directory() + " cannot erase its log", e);
    } finally {
      log.resumeRecycling();
      lock.unlock();
    }
  }

  /// Tries again to delete the obsolete files whose deletion was postponed or has failed, and
  /// returns the names of those that remain.
  ///
  /// @throws StoreIoException if an I/O error occurs
  public List<String> deleteLeftovers(ErasedLog erased) {
    lock.lock();
    try {
      store.pipeline().requireUsable();
      log.retryDeletions();
      List<String> names = store.fileSystem().list(store.directory());
      List<String> remaining = ObsoleteFiles.removeLeftovers(store, catalog.newest(), names);
      for (String name : names) {
        if (StoreFileName.parse(name) instanceof StoreFileName.Segment(int lane, long number)
            && lane < erased.firstKept.size()
            && number < erased.firstKept.get(lane)) {
          remaining.add(name);
        }
      }
      return remaining;
    } catch (IOException e) {
      throw new StoreIoException("the store in " + store.directory() + " cannot delete files", e);
    } finally {
      lock.unlock();
    }
  }

  /// When nothing was written since a flush, has the log go on in short segments, and gives back
  /// all the others.
  void rest() {
    restAsked.set(false);
    // Whoever flushes now will ask again.
    if (failure.isFailed() || !lock.tryLock()) {
      return;
    }
    try {
      if (log.rest(flushedThrough)) {
        LogHistory.Kept segments = segments(flushedThrough);
        catalog.write(segments);
        log.retire(segments.firstKept());
      }
    } catch (IOException | VarveException e) {
      // Nothing depends on it; what fails the store has failed it by now.
      return;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Which segments stay, to stand in the catalog. The lowest that is needed may have become the
   * active one just now: its begin is made durable, for recovery misses it where it is named.
   */
  private LogHistory.Kept segments(long sequence) {
    LogHistory.Kept segments = log.keep(sequence);
    log.syncNow();
    return segments;
  }

  /// Notes in the catalog up to where the log is durable, and who follows it, before the store
  /// closes.
  ///
  /// @throws IOException when the device refuses; the catalog before remains good
  void writeLast() throws IOException {
    lock.lock();
    try {
      if (!store.isEphemeral()) {
        catalog.writeLast();
      }
    } finally {
      lock.unlock();
    }
  }

  /** A store that is gone with the process needs no log of the past. */
  private void forgetLog() throws IOException {
    // In this order: what is made between the two looks is younger.
    int nextId = store.keyspaceTable().nextId();
    List<KeyspaceState> keyspaces = store.keyspaceTable().all();
    // The states are empty unless the store is a clone or has been cloned.
    ObsoleteFiles.remove(
        store, keyspaces, nextId, keyspaces.stream().map(KeyspaceState::engineState).toList());
    long sequence = store.moments().visibleThrough();
    log.checkpoint(sequence, log.keep(sequence).firstKept());
    keyspaces.forEach(keyspace -> keyspace.engine().published());
    flushedThrough = sequence;
    store.pipeline().lockAll();
    logBytes = 0;
    nextLook = store.disk().logBytesMax();
    store.pipeline().unlockAll();
  }

  /** Work that the files must hold still for. */
  public interface StillWork<T> {
    T run(Catalog catalog) throws IOException;
  }

  /// Runs `work` while no flush changes files.
  ///
  /// @throws IOException when `work` does
  public <T> T whileStill(StillWork<T> work) throws IOException {
    lock.lock();
    still = true;
    try {
      return work.run(catalog.newest());
    } finally {
      still = false;
      lock.unlock();
    }
  }
}
