package dev.varve.store;

import dev.varve.base.Bytes;
import dev.varve.engine.Engine;
import dev.varve.kv.CommitResult;
import dev.varve.kv.ConflictCause;
import dev.varve.kv.Durability;
import dev.varve.kv.Isolation;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.Limits;
import dev.varve.kv.LockResult;
import dev.varve.kv.MutationWriter;
import dev.varve.kv.Savepoint;
import dev.varve.kv.StoreClosedException;
import dev.varve.kv.Transaction;
import dev.varve.kv.TransactionOptions;
import dev.varve.kv.UsageException;
import dev.varve.store.commit.BeforeLane;
import dev.varve.store.commit.CommitPipeline;
import dev.varve.store.commit.KeysHeld;
import dev.varve.store.commit.PreparedHolds;
import dev.varve.store.commit.PreparedTransactions;
import dev.varve.store.commit.StoreCore;
import dev.varve.store.state.LeakDetector;
import dev.varve.store.state.Moments;
import dev.varve.txn.CommittedWrite;
import dev.varve.txn.KeyspaceAccess;
import dev.varve.txn.LockOutcome;
import dev.varve.txn.RecentCommits;
import dev.varve.txn.TransactionAccess;
import dev.varve.txn.TransactionLife;
import dev.varve.txn.TransactionLife.State;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A transaction of an open store.
///
/// @threads one at a time
final class StoreTransaction implements Transaction {
  /* What it holds of the store is its life's, which others may end: locks, the moment that it reads,
   * its mark in the chain of recent commits. What it reads and writes is its own.
   *
   * The mark is taken first, the moment pinned afterwards (RecentCommits says why). A commit looks
   * through the chain twice: before it takes the lanes, since it may be long, and then, with all of
   * them, through what was added; so nobody waits for the first. */

  /** Of so many calls one looks at the clock, which takes as long as a tenth of a short read. */
  private static final int CLOCK_MASK = 7;

  /** So much more in memory is told to the store's budget; small transactions never are. */
  private static final int ACCOUNTED_BYTES = 64 << 10;

  private final StoreCore store;
  private final TransactionOptions options;
  private final Isolation isolation;
  private final TransactionAccess access;
  private final TransactionLife life;
  private final LeakDetector.Handle handle;
  private final List<TransactionView> views = new ArrayList<>(2);

  private long moment = Engine.LATEST;
  private Moments.@Nullable Pin pin;
  private RecentCommits.@Nullable Mark mark;

  private int calls;
  private long accounted;

  /** Whether anything was read at the moment, which then stays. */
  private boolean hasRead;

  /**
   * The last of what was committed that was looked at for the commit, of all that it depends on.
   */
  private @Nullable CommittedWrite checked;

  private StoreTransaction(OpenStore owner, TransactionOptions options, TransactionLife life) {
    this.store = owner.core();
    this.options = options;
    this.isolation = options.isolation().effective();
    this.access =
        new TransactionAccess(
            isolation == Isolation.SERIALIZABLE && !options.readOnly(), options.bytesMax());
    this.life = life;
    this.handle = store.leaks().trackOften(this, "a transaction", life::release);
  }

  /// Begins a transaction.
  ///
  /// @param id which says how old it is
  static StoreTransaction begin(OpenStore owner, TransactionOptions options, long id) {
    StoreCore core = owner.core();
    core.pipeline().requireOpen();
    long deadline = core.clock().nanos() + options.timeout().toNanos();
    TransactionLife life =
        new TransactionLife(id, options.priority(), deadline, core.locks(), core.recentCommits());
    StoreTransaction transaction = new StoreTransaction(owner, options, life);
    if (transaction.isolation != Isolation.READ_COMMITTED) {
      transaction.takeMoment();
    }
    return transaction;
  }

  /** Has it read the moment now. */
  private void takeMoment() {
    RecentCommits.Mark newMark = newMark();
    Moments.Pin newPin = store.moments().pin();
    mark = newMark;
    pin = newPin;
    moment = newPin.sequence();
    boolean _ = life.hold(newMark, newPin);
  }

  private RecentCommits.Mark newMark() {
    RecentCommits recent = store.recentCommits();
    while (true) {
      RecentCommits.@Nullable Mark newMark = recent.begin(life, !options.readOnly());
      if (newMark != null) {
        return newMark;
      }
      boolean _ =
          store.pipeline().betweenCommits(() -> recent.start(store.moments().visibleThrough()));
    }
  }

  // What it may do.

  /// The moment that it reads, or [Engine#LATEST].
  long moment() {
    return moment;
  }

  /// Whether it has ended, and how.
  State state() {
    return life.state();
  }

  /// The moment that it reads, held once more, or the newest.
  Moments.Pin pin() {
    Moments.Pin own = pin;
    if (own == null) {
      return store.moments().pin();
    }
    if (!own.hold()) {
      requireOpen();
      throw new IllegalStateException("an open transaction holds its moment");
    }
    return own;
  }

  /// Checks that it has not ended.
  void requireOpen() {
    State state = life.state();
    if (state != State.OPEN) {
      throw ended(state);
    }
  }

  private RuntimeException ended(State state) {
    String how =
        switch (state) {
          case TIMED_OUT -> "";
          case COMMITTED -> "was committed";
          case PREPARED -> "was prepared, and the store resolves it by its id";
          case CONFLICT -> "was rolled back after a conflict";
          case DEADLOCK -> "was rolled back to resolve a deadlock";
          case LOCK_TIMEOUT -> "waited too long for a lock";
          case OPEN, COMMITTING, ROLLED_BACK -> "was rolled back";
        };
    return state == State.TIMED_OUT
        ? Refusals.timedOut(options.timeout())
        : new StoreClosedException("the transaction " + how + "; begin another one");
  }

  /** That it has not ended, and, now and then, that it is in time; its commit looks in any case. */
  private void requireInTime() {
    if ((++calls & CLOCK_MASK) == 0) {
      boolean _ = life.endLate(store.clock().nanos());
    }
    requireOpen();
    long bytes = access.memoryBytes();
    if (bytes - accounted >= ACCOUNTED_BYTES) {
      accounted = bytes;
      life.account(bytes);
    }
  }

  /// Is called before each read.
  void beginRead() {
    requireInTime();
    hasRead = true;
  }

  private void requireWriting() {
    requireInTime();
    if (options.readOnly()) {
      throw new UsageException(
          "the transaction is read-only; begin one without TransactionOptions.withReadOnly(true)");
    }
  }

  // Reads and writes.

  @Override
  public TransactionOptions options() {
    return options;
  }

  @Override
  public KeyspaceView view(Keyspace keyspace) {
    return viewOf(keyspace);
  }

  private TransactionView viewOf(Keyspace keyspace) {
    for (int i = 0; i < views.size(); i++) {
      if (views.get(i).keyspace().id() == keyspace.id()
          && keyspace instanceof StoreKeyspace own
          && own.store() == store) {
        return views.get(i);
      }
    }
    if (!(keyspace instanceof StoreKeyspace own) || own.store() != store) {
      throw new UsageException("the transaction names a keyspace of another store");
    }
    requireOpen();
    own.requireReadable();
    KeyspaceAccess part = access.add(own.id(), own.name());
    TransactionView view = new TransactionView(this, own, part);
    views.add(view);
    return view;
  }

  @Override
  public byte @Nullable [] get(Keyspace keyspace, byte[] key) {
    return viewOf(keyspace).get(key);
  }

  @Override
  public Transaction put(Keyspace keyspace, byte[] key, byte[] value) {
    requireWriting();
    access.put(viewOf(keyspace).access(), key, value);
    return this;
  }

  @Override
  public Transaction delete(Keyspace keyspace, byte[] key) {
    requireWriting();
    access.delete(viewOf(keyspace).access(), key);
    return this;
  }

  @Override
  public Transaction deleteRange(Keyspace keyspace, KeyRange range) {
    requireWriting();
    TransactionView view = viewOf(keyspace);
    if (!range.isAll()) {
      view.requireOrder("deleteRange of a range");
    }
    if (!range.isEmpty()) {
      access.deleteRange(view.access(), range);
    }
    return this;
  }

  @Override
  public Savepoint savepoint() {
    requireInTime();
    return access.savepoint();
  }

  @Override
  public void rollbackTo(Savepoint savepoint) {
    requireInTime();
    access.rollbackTo(savepoint);
  }

  @Override
  public void release(Savepoint savepoint) {
    requireInTime();
    access.release(savepoint);
  }

  // Locks.

  @Override
  public byte @Nullable [] getForUpdate(Keyspace keyspace, byte[] key) {
    return switch (tryGetForUpdate(keyspace, key)) {
      case LockResult.Locked locked -> locked.value();
      case LockResult refused -> throw Refusals.of(refused);
    };
  }

  @Override
  public LockResult tryGetForUpdate(Keyspace keyspace, byte[] key) {
    Limits.checkKey(key);
    TransactionView view = viewOf(keyspace);
    @Nullable LockResult refused = lock(view, List.of(key.clone()));
    return refused == null ? new LockResult.Locked(view.get(key)) : refused;
  }

  @Override
  public List<byte @Nullable []> getAllForUpdate(Keyspace keyspace, Collection<byte[]> keys) {
    TreeSet<byte[]> sorted = new TreeSet<>(Bytes::compare);
    for (byte[] key : keys) {
      Limits.checkKey(key);
      sorted.add(key.clone());
    }
    TransactionView view = viewOf(keyspace);
    @Nullable LockResult refused = lock(view, sorted);
    if (refused != null) {
      throw Refusals.of(refused);
    }
    return view.getAll(keys);
  }

  /** Locks keys, in this order; answers what is in the way, or null. */
  private @Nullable LockResult lock(TransactionView view, Collection<byte[]> keys) {
    requireWriting();
    KeyspaceAccess part = view.access();
    boolean waited = false;
    for (byte[] key : keys) {
      LockOutcome outcome =
          store.locks().lock(life, part.keyspace(), key, options.lockTimeout().toNanos());
      switch (outcome) {
        case GRANTED -> {}
        case GRANTED_LATER -> waited = true;
        case TIMED_OUT -> {
          return new LockResult.TimedOut(options.lockTimeout());
        }
        case DEADLOCK -> {
          end(State.DEADLOCK);
          return new LockResult.Deadlock();
        }
        case ENDED -> {
          requireOpen();
          throw new IllegalStateException("an open transaction may have locks");
        }
      }
    }
    if (isolation == Isolation.READ_COMMITTED) {
      watch();
    } else if (!hasRead && store.moments().visibleThrough() != moment) {
      takeMoment();
    }
    long since = pin == null ? store.moments().visibleThrough() : moment;
    for (byte[] key : keys) {
      part.lock(key, since);
    }
    return waited && hasRead ? refuseEarly() : null;
  }

  /** Has what is committed from now on noticed by a transaction that reads the newest. */
  private void watch() {
    if (mark == null) {
      RecentCommits.Mark newMark = newMark();
      mark = newMark;
      boolean _ = life.hold(newMark, null);
    }
  }

  private @Nullable LockResult refuseEarly() {
    RecentCommits.Mark own = mark;
    CommittedWrite from = own == null ? null : own.from();
    if (from == null) {
      return null;
    }
    TransactionAccess.@Nullable Meeting meeting = access.meet(from, since());
    if (meeting == null) {
      return null;
    }
    end(State.CONFLICT);
    return new LockResult.Conflict(meeting.keyspace(), meeting.sequence());
  }

  private long since() {
    return isolation == Isolation.READ_COMMITTED ? -1 : moment;
  }

  // The end.

  private void end(State state) {
    life.end(state);
    handle.close();
  }

  @Override
  public void commit() {
    CommitResult result = tryCommit();
    if (!result.isCommitted()) {
      throw Refusals.of(result);
    }
  }

  @Override
  public CommitResult tryCommit() {
    boolean _ = life.endLate(store.clock().nanos());
    if (life.state() == State.TIMED_OUT) {
      handle.close();
      return new CommitResult.TimedOut(options.timeout());
    }
    requireOpen();
    if (access.isEmpty()) {
      end(State.COMMITTED);
      return new CommitResult.Committed(0);
    }
    try {
      @Nullable CommitResult refused = awaitOthers(false);
      return refused == null ? write(null) : refused;
    } finally {
      // Whatever was thrown, it has ended.
      end(State.ROLLED_BACK);
    }
  }

  @Override
  public void prepare(String id) {
    requireWriting();
    boolean _ = life.endLate(store.clock().nanos());
    requireOpen();
    try {
      @Nullable CommitResult refused = awaitOthers(true);
      CommitResult result = refused == null ? write(id) : refused;
      if (!result.isCommitted()) {
        throw Refusals.of(result);
      }
    } finally {
      // Whatever was thrown, it has ended.
      end(State.ROLLED_BACK);
    }
  }

  /**
   * Waits for the locks that others have on what it writes.
   *
   * @param all whether it takes the locks that nobody has, too
   */
  private @Nullable CommitResult awaitOthers(boolean all) {
    if (!all && store.locks().count() == 0) {
      return null;
    }
    views.sort(Comparator.comparingInt(view -> view.access().keyspace()));
    for (TransactionView view : views) {
      KeyspaceAccess part = view.access();
      LockOutcome outcome =
          store
              .locks()
              .lockAll(
                  life,
                  part.keyspace(),
                  part.writes().sortedKeys(),
                  options.lockTimeout().toNanos(),
                  all);
      switch (outcome) {
        case GRANTED, GRANTED_LATER -> {}
        case TIMED_OUT -> {
          return lockTimeout();
        }
        case DEADLOCK -> {
          end(State.DEADLOCK);
          return new CommitResult.Deadlock();
        }
        case ENDED -> {
          return new CommitResult.TimedOut(options.timeout());
        }
      }
    }
    return null;
  }

  private CommitResult lockTimeout() {
    end(State.LOCK_TIMEOUT);
    return new CommitResult.LockTimeout(options.lockTimeout());
  }

  /**
   * Makes the commit, or prepares it, unless somebody else wrote what it depends on.
   *
   * @param id what it is prepared as, or null for a commit
   */
  private CommitResult write(@Nullable String id) {
    MutationWriter writer = access.encode();
    boolean onlyDeletes = access.isOnlyDeletes();
    PreparedTransactions.@Nullable Draft draft = null;
    if (id == null) {
      for (TransactionView view : views) {
        if (!view.access().writes().isEmpty()) {
          store.pipeline().awaitRoom(view.keyspace().engine(), writer.byteSize(), !onlyDeletes);
        }
      }
    } else {
      draft = new PreparedTransactions.Draft(id, writer, access.encodeDependencies());
      store.prepared().makeRoom(draft);
    }
    if (!life.beginCommit()) {
      return new CommitResult.TimedOut(options.timeout());
    }
    long begin = store.clock().nanos();
    while (true) {
      try {
        return write(writer, onlyDeletes, draft);
      } catch (KeysHeld held) {
        PreparedHolds holds = store.prepared().holds();
        if (!holds.await(held, store.pipeline(), begin, options.lockTimeout())) {
          return lockTimeout();
        }
      }
    }
  }

  private CommitResult write(
      MutationWriter writer, boolean onlyDeletes, PreparedTransactions.@Nullable Draft draft) {
    CommitPipeline pipeline = store.pipeline();
    boolean checks = isolation != Isolation.READ_COMMITTED || access.hasLocks();
    @Nullable CommitResult refused = checks ? check() : null;
    if (refused != null) {
      return refused;
    }
    Durability level = options.durability();
    Durability durability = level == null ? store.options().durability() : level;
    BeforeLane.fetch(store, writer);
    boolean takesAll = checks || draft != null;
    long sequence;
    int lane = takesAll ? 0 : pipeline.lock();
    if (takesAll) {
      pipeline.lockAll();
    }
    try {
      pipeline.requireUsable();
      for (TransactionView view : views) {
        view.requireKeyspace();
      }
      refused = checks ? check() : null;
      if (refused != null) {
        return refused;
      }
      if (draft == null) {
        // Nothing is read at its moment any more: engines need not keep for it what it replaces
        // now.
        boolean _ = life.hold(null, null);
        sequence = pipeline.commit(lane, writer, durability, onlyDeletes);
      } else {
        durability = Durability.GROUP;
        sequence = store.prepared().prepare(draft, life);
      }
    } finally {
      if (takesAll) {
        pipeline.unlockAll();
      } else {
        pipeline.unlock(lane);
      }
    }
    end(draft == null ? State.COMMITTED : State.PREPARED);
    pipeline.awaitDurable(sequence, durability);
    return new CommitResult.Committed(sequence);
  }

  /** Looks through what was committed since it last looked. */
  private @Nullable CommitResult check() {
    RecentCommits.Mark own = Objects.requireNonNull(mark);
    CommittedWrite from = own.from();
    TransactionAccess.@Nullable Meeting meeting =
        from == null ? null : access.meet(checked == null ? from : checked, since());
    if (meeting != null) {
      end(State.CONFLICT);
      return new CommitResult.Conflict(meeting.cause(), meeting.keyspace(), meeting.sequence());
    }
    checked = access.walked();
    // What was too much to be kept was cut off, perhaps under the walk.
    if (own.from() == null) {
      end(State.CONFLICT);
      return new CommitResult.Conflict(ConflictCause.HISTORY, "", 0);
    }
    return null;
  }

  @Override
  public void rollback() {
    end(State.ROLLED_BACK);
  }

  @Override
  public void close() {
    rollback();
  }
}
