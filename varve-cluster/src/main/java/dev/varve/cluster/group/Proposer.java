package dev.varve.cluster.group;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import dev.varve.cluster.storage.OutgoingRun;
import dev.varve.cluster.storage.ShardStore;
import dev.varve.kv.Change;
import dev.varve.kv.Keyspace;
import dev.varve.kv.SortedRun;
import dev.varve.kv.WriteBatch;
import dev.varve.server.writepath.ClientLatency;
import dev.varve.server.writepath.Committer;
import dev.varve.server.writepath.NotCommittedException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// Commits a shard's batches through Raft, one round at a time.
///
/// A round takes all waiting batches: as one log entry if any writes, otherwise as one quorum
/// check. JRaft can reject an entry and accept the next, so with several in flight a batch could
/// commit without the one that it was evaluated on.
///
/// The committer's term is a local epoch, not the Raft term. It is odd while this node leads and
/// has applied every earlier entry, and changes with each entry applied outside such a period.
///
/// @threads safe
final class Proposer implements Committer {
  private static final int MERGED_BYTES_MAX = 512 << 10;
  private static final CompletableFuture<?> DONE = CompletableFuture.completedFuture(true);

  /// The group's Raft node. Neither method may call back before it returns.
  interface Consensus {
    /// Appends an entry if this node leads in `raftTerm`. Success is reported through
    /// [Proposer#apply].
    void append(long raftTerm, Round round);

    /// Asks a majority whether this node still leads in `raftTerm`.
    void confirm(long raftTerm, Consumer<Boolean> result);
  }

  /// Batches that succeed or fail together.
  final class Round implements Closure {
    final List<Change> changes = new ArrayList<>();
    private final CompletableFuture<Long> index = new CompletableFuture<>();
    private long bytes;
    private int batches;
    boolean foreign;

    /// Whether the round is a log entry even without changes.
    private boolean logged;

    @Override
    public void run(Status status) {
      if (!status.isOk()) {
        abort(this);
      }
    }
  }

  private final Consensus consensus;
  private final Supplier<ShardStore> data;

  /// Throws to reject a batch, and otherwise returns the share of a replica's memory that it needs.
  private final ToDoubleFunction<WriteBatch> admission;

  private final ReentrantLock evaluation = new ReentrantLock(true);
  private final Deque<Round> waiting = new ArrayDeque<>();
  private final Gathering gathering;
  private final ClientLatency latency = new ClientLatency();
  private final AtomicLong epoch = new AtomicLong();
  private @Nullable Round active;

  /// The batches of [#commitLater], which precede any later write.
  private final Deque<Round> deferred = new ArrayDeque<>();

  /// The Raft term in which this node leads, or 0.
  private long raftTerm;

  private boolean closed;

  /// Receives the changes of each proposal but a foreign one, and none for a read. Throws to
  /// reject.
  volatile Consumer<List<Change>> guard = _ -> {};

  /// The first epoch of the current period of leading.
  private long leadingSince;

  private boolean awaitsForeign;

  /// @param delay how long a round may [wait for more batches][Gathering]
  Proposer(
      Consensus consensus,
      Supplier<ShardStore> data,
      ToDoubleFunction<WriteBatch> admission,
      Duration delay) {
    gathering = new Gathering(delay);
    this.consensus = consensus;
    this.data = data;
    this.admission = admission;
  }

  @Override
  public long term() {
    return epoch.get();
  }

  boolean leads(long term) {
    return term % 2 == 1 && term == epoch.get();
  }

  @Override
  public CompletableFuture<?> commit(long term, WriteBatch batch) {
    long bytes = admit(batch);
    return propose(term, OutgoingRun.entryOf(batch), bytes);
  }

  /// A committed entry must fit every replica as a whole, so memory limits merging too.
  private long admit(WriteBatch batch) {
    long weight = (long) Math.ceil(admission.applyAsDouble(batch) * MERGED_BYTES_MAX);
    return Math.max(batch.byteSize(), weight);
  }

  @Override
  public CompletableFuture<?> commitLater(long term, WriteBatch batch) {
    long bytes = admit(batch);
    List<Change> changes = OutgoingRun.entryOf(batch);
    synchronized (this) {
      if (!leads(term) || awaitsForeign) {
        return CompletableFuture.failedFuture(notLeader());
      }
      guard.accept(changes);
      return merge(deferred, changes, bytes).index;
    }
  }

  @Override
  public synchronized void flush() {
    takeDeferred();
    advance();
  }

  private void takeDeferred() {
    for (Round later : deferred) {
      var _ =
          merge(waiting, later.changes, later.bytes)
              .index
              .whenComplete((index, error) -> {
                var _ =
                    error == null
                        ? later.index.complete(index)
                        : later.index.completeExceptionally(error);
              });
    }
    deferred.clear();
  }

  /// Adds changes to the last round of a queue, or to a new one if that is full.
  private Round merge(Deque<Round> queue, List<Change> changes, long bytes) {
    assert Thread.holdsLock(this) && (active == null || !queue.contains(active))
        : "changed a round in flight";
    if (queue.isEmpty() || queue.getLast().bytes + bytes > MERGED_BYTES_MAX) {
      queue.add(new Round());
    }
    Round round = queue.getLast();
    round.changes.addAll(changes);
    round.bytes += bytes;
    return round;
  }

  @Override
  public SortedRun newRun(Keyspace keyspace, Function<WriteBatch, CompletableFuture<?>> submit) {
    return new OutgoingRun(data.get(), keyspace, submit);
  }

  @Override
  public long idOf(SortedRun run) {
    return ((OutgoingRun) run).id();
  }

  @Override
  public SortedRun reopenRun(Keyspace keyspace, long id) {
    return new OutgoingRun(data.get(), keyspace, id);
  }

  @Override
  public CompletableFuture<?> commitChecked(long term, WriteBatch batch) {
    return propose(term, OutgoingRun.entryOf(batch), MERGED_BYTES_MAX);
  }

  @Override
  public void check(WriteBatch batch) {
    var _ = admission.applyAsDouble(batch);
  }

  /// In an even epoch, routing admits only commands that need no current data.
  @Override
  public CompletableFuture<?> readBarrier(long term, boolean plainKeyspaces) {
    guard.accept(List.of());
    return term % 2 == 0 ? DONE : confirm(term);
  }

  /// A foreign entry does not make earlier reads wrong, and they must not queue behind it: it waits
  /// for the shard's task, which may wait for them.
  private synchronized CompletableFuture<?> confirm(long term) {
    if (!awaitsForeign) {
      return propose(term >= leadingSince ? term() : term, List.of(), 0);
    }
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    consensus.confirm(
        raftTerm,
        confirmed -> {
          var _ =
              (confirmed && term >= leadingSince())
                  ? done.complete(true)
                  : done.completeExceptionally(notLeader());
        });
    return done;
  }

  private synchronized long leadingSince() {
    return leadingSince;
  }

  /// Replicates changes that the local shard did not evaluate. Later batches of this epoch fail.
  synchronized CompletableFuture<Long> proposeForeign(long term, List<Change> changes) {
    if (!leads(term) || awaitsForeign) {
      return CompletableFuture.failedFuture(notLeader());
    }
    Round round = new Round();
    round.changes.addAll(changes);
    round.foreign = true;
    takeDeferred();
    waiting.add(round);
    awaitsForeign = true;
    advance();
    return round.index;
  }

  /// Returns the log index at which the changes were applied.
  synchronized CompletableFuture<Long> propose(long term, List<Change> changes, long bytes) {
    if (!leads(term) || awaitsForeign) {
      return CompletableFuture.failedFuture(notLeader());
    }
    if (!changes.isEmpty()) {
      guard.accept(changes);
      takeDeferred();
    }
    Round round = merge(waiting, changes, bytes);
    round.batches++;
    advance();
    return round.index;
  }

  /// Makes the next round a log entry, even if nothing is written.
  synchronized void appendEntry() {
    if (leads(term()) && !awaitsForeign) {
      if (waiting.isEmpty()) {
        waiting.add(new Round());
      }
      waiting.getFirst().logged = true;
      advance();
    }
  }

  synchronized void leaderStarted(long term) {
    raftTerm = closed ? 0 : term;
    advance();
  }

  void close() {
    synchronized (this) {
      closed = true;
    }
    leaderStopped();
  }

  void leaderStopped() {
    synchronized (this) {
      raftTerm = 0;
    }
    abort(null);
  }

  /// Starts the next round. A leader begins with an empty entry, which follows all earlier ones.
  synchronized void advance() {
    if (active != null
        || raftTerm == 0
        || (waiting.size() == 1 && gathering.delays(waiting.getFirst().batches, this::advance))) {
      return;
    }
    Round round = leads(term()) ? waiting.poll() : new Round();
    active = round;
    if (round == null) {
      return;
    }
    if (round.changes.isEmpty() && !round.foreign && !round.logged && leads(term())) {
      consensus.confirm(
          raftTerm,
          confirmed -> {
            if (confirmed) {
              finish(round, 0);
            } else {
              appendInstead(round);
            }
          });
    } else {
      consensus.append(raftTerm, round);
    }
  }

  /// A quorum check fails when followers are merely slow; an entry waits for them.
  private synchronized void appendInstead(Round round) {
    if (isActive(round)) {
      consensus.append(raftTerm, round);
    }
  }

  private synchronized boolean isActive(@Nullable Round round) {
    return round != null && round == active;
  }

  synchronized boolean isIdle() {
    return active == null && waiting.isEmpty() && deferred.isEmpty();
  }

  /// Applies a committed entry through `write`, and returns whether the local shard evaluated it.
  boolean apply(@Nullable Round round, long index, Runnable write) {
    boolean own = round != null && isActive(round);
    if (round != null && own && !round.foreign) {
      write.run();
      finish(round, index);
      return true;
    }
    lock();
    try {
      write.run();
      epoch.addAndGet(2);
    } finally {
      unlock();
    }
    if (round != null && own) {
      finish(round, index);
    }
    return false;
  }

  private void finish(Round round, long index) {
    synchronized (this) {
      if (!isActive(round)) {
        return;
      }
      active = null;
      awaitsForeign &= !round.foreign;
      epoch.updateAndGet(value -> value | 1);
      gathering.roundEnded(round.batches, waiting.isEmpty() ? 0 : waiting.getFirst().batches);
      advance();
    }
    round.index.complete(index);
  }

  /// Ends the epoch, unless `cause` is a round that has already ended.
  private void abort(@Nullable Round cause) {
    Round sent;
    List<Round> unsent;
    synchronized (this) {
      if (cause != null && !isActive(cause)) {
        return;
      }
      sent = active;
      takeDeferred();
      unsent = List.copyOf(waiting);
      active = null;
      waiting.clear();
      awaitsForeign = false;
      leadingSince = epoch.updateAndGet(value -> (value | 1) + 1);
    }
    if (sent != null) {
      sent.index.completeExceptionally(
          sent.changes.isEmpty()
              ? notLeader()
              : new IllegalStateException("leadership was lost during the commit"));
    }
    unsent.forEach(round -> round.index.completeExceptionally(notLeader()));
  }

  private static NotCommittedException notLeader() {
    return new NotCommittedException("this node is not the leader");
  }

  @Override
  public ClientLatency latency() {
    return latency;
  }

  @Override
  public void lock() {
    evaluation.lock();
  }

  @Override
  public void unlock() {
    evaluation.unlock();
  }

  @Override
  public boolean appliesImmediately() {
    return false;
  }

  @Override
  public boolean prefersFullBatches() {
    return true;
  }
}
