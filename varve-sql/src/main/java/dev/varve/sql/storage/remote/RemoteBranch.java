package dev.varve.sql.storage.remote;

import dev.varve.sql.shard.MessageReader;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.shard.ShardMessage;
import dev.varve.sql.shard.WaitingThread;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The coordinator's end of a transaction's `Branch` on one data shard.
///
/// Messages go one at a time, and are numbered so that a repeated one runs once. Steps that need no
/// reply wait for the next message.
///
/// @threads the transaction's; replies are handled on the transport's
final class RemoteBranch {
  /// How long a shard may be without a reachable leader before its statements fail.
  static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

  static final long RETRY_MILLIS = 50;

  /// A branch that is older than this has all of its messages repeated.
  private static final long LONG_WORK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /// How often a running message is polled, for about a second, after its coordinator's role has
  /// ended.
  private static final int LATE_POLLS_MAX = 10;

  /// What a message does when the shard does not answer.
  enum Delivery {
    /// It is repeated.
    PATIENT,
    /// It fails unless the branch is old, because its sender holds up others.
    ONCE,
    /// Like [#ONCE], but its outcome may be unknown.
    COMMIT,
    /// It is repeated, but not sent to a shard that has no state of the transaction.
    CLEANUP
  }

  final int shard;

  /// The transactions for which the running message waits.
  volatile List<Long> blockers = List.of();

  private final Branches owner;
  private final long createdAt = System.nanoTime();
  private MessageWriter steps = new MessageWriter();
  private CompletableFuture<?> tail = CompletableFuture.completedFuture(true);
  private CompletableFuture<?> lastWrite = tail;
  private volatile int state;
  private volatile boolean lost;
  private long exchanges;
  private volatile long cancelledThrough;

  // Used by one message at a time.
  private int sequence;
  private long adoptedId;
  private byte[] sentSession = ShardMessage.EMPTY;

  RemoteBranch(Branches owner, int shard) {
    this.owner = owner;
    this.shard = shard;
  }

  /// Returns whether the last reply had one of these flags.
  boolean is(int flags) {
    return (state & flags) != 0;
  }

  boolean isLost() {
    return lost;
  }

  /// Makes the first message take over a deputy's branch, which counts as changed until its reply.
  void adopt(long id) {
    adoptedId = id;
    state = ShardMessage.LIVE | ShardMessage.CHANGED;
  }

  /// Makes all later messages fail.
  void abandon() {
    lost = true;
  }

  /// Adds a step to the next message, and returns the place for its fields.
  MessageWriter step(int code) {
    return steps.code(code);
  }

  /// Returns a future that completes when all messages so far have ended.
  CompletableFuture<?> idle() {
    return tail;
  }

  /// Cancels the calls so far, and returns a future that completes when all messages have ended.
  CompletableFuture<?> cancel() {
    cancelledThrough = exchanges;
    return tail;
  }

  /// Returns whether the shard keeps anything that others may wait for.
  boolean holdsLocks() {
    return !tail.isDone() || is(ShardMessage.CHANGED | ShardMessage.LOCKS);
  }

  /// Returns whether the shard may have changed or locked rows.
  boolean mayHoldRows() {
    return !lastWrite.isDone()
        || is(ShardMessage.CHANGED)
        || (is(ShardMessage.LOCKS) && is(ShardMessage.DEPENDS));
  }

  /// Sends the waiting steps, which need no reply.
  void flush() {
    if (steps.size() > 0) {
      var _ = send(Delivery.CLEANUP, null);
    }
  }

  /// Sends the waiting steps, and returns the result of the last.
  CompletableFuture<byte[]> send(Delivery delivery, @Nullable StatementShards statement) {
    Exchange exchange = new Exchange(steps.toBytes(), delivery, statement);
    steps = new MessageWriter();
    CompletableFuture<byte[]> result = tail.thenCompose(_ -> exchange.start());
    tail = result.handle((_, _) -> true);
    if (statement != null && statement.writes) {
      lastWrite = result;
    }
    return result;
  }

  /// Like [#send], for a caller that has nothing to do until the reply. A shard in this process
  /// then works on the caller's thread. The steps must not continue after their reply, as a vote
  /// does.
  CompletableFuture<byte[]> sendAndHelp(Delivery delivery, @Nullable StatementShards statement) {
    // A deputy's work waits for permits, which its own node may have to issue next.
    if (owner instanceof DeputyBranches
        || !owner.coordinator.store.tuning.allows(Shortcut.LOCAL_BRANCHES)) {
      return send(delivery, statement);
    }
    List<CompletableFuture<byte[]>> reply = new ArrayList<>(1);
    WaitingThread.Work work = WaitingThread.sending(() -> reply.add(send(delivery, statement)));
    if (work != null) {
      owner.help(work, delivery == Delivery.PATIENT);
    }
    return reply.getFirst();
  }

  SqlException unavailable() {
    return new SqlException(
        SqlState.SERIALIZATION_FAILURE,
        "shard " + shard + " has no leader or has changed it; roll back and retry the transaction");
  }

  /// One message, until its final reply.
  private final class Exchange {
    private final CompletableFuture<byte[]> result = new CompletableFuture<>();
    private final long number = ++exchanges;
    private final byte[] body;
    private final Delivery delivery;
    private final @Nullable StatementShards statement;
    private final byte[] session;
    private final byte[] constraints;
    private final byte @Nullable [] agenda;
    private byte[] message = ShardMessage.EMPTY;
    private boolean begins;
    private boolean mayHaveRun;
    private long lastHeard;
    private int latePolls;

    Exchange(byte[] body, Delivery delivery, @Nullable StatementShards statement) {
      this.body = body;
      this.delivery = delivery;
      this.statement = statement;
      session = owner.session();
      constraints = owner.constraints();
      agenda = owner.coordinator.agenda(shard);
    }

    CompletableFuture<byte[]> start() {
      begins = !is(ShardMessage.LIVE);
      if (lost) {
        return CompletableFuture.failedFuture(unavailable());
      }
      if (begins && delivery == Delivery.CLEANUP) {
        return CompletableFuture.completedFuture(ShardMessage.EMPTY);
      }
      boolean adopts = adoptedId != 0 && sequence == 0;
      MessageWriter out =
          owner.request(adopts ? ShardMessage.ADOPT : ShardMessage.RUN).number(++sequence);
      out.bytes(owner.coordinator.takeFinished(shard));
      var _ = adopts ? out.number(adoptedId) : out.bytes(begins ? owner.modes : null);
      out.bytes(agenda);
      out.bytes(begins || !Arrays.equals(session, sentSession) ? session : null);
      sentSession = session;
      message = out.bytes(constraints).raw(body).toBytes();
      lastHeard = System.nanoTime();
      transmit(message);
      return result;
    }

    private void transmit(byte[] request) {
      var _ =
          owner
              .coordinator
              .transmit(shard, request)
              .whenComplete((reply, _) -> {
                try {
                  receive(reply);
                } catch (RuntimeException | OutOfMemoryError e) {
                  lost = true;
                  result.completeExceptionally(e);
                }
              });
    }

    private void receive(byte @Nullable [] reply) {
      blockers = List.of();
      if (reply == null || reply.length == 0) {
        mayHaveRun |= reply == null;
        retry();
        return;
      }
      MessageReader in = new MessageReader(reply);
      int status = in.code();
      if (status == ShardMessage.WORKING) {
        poll(in);
      } else if (status != ShardMessage.LOST) {
        finish(status, in);
      } else if (begins) {
        retry();
      } else {
        giveUp();
      }
    }

    private void poll(MessageReader in) {
      mayHaveRun = true;
      // The shard may be waiting for the next coordinator, which this node cannot become while its
      // sessions run.
      if (!owner.coordinator.calls.isCurrent() && ++latePolls > LATE_POLLS_MAX) {

        giveUp();
        return;
      }
      lastHeard = System.nanoTime();
      List<Long> ids = new ArrayList<>();
      while (in.hasMore()) {
        ids.add(in.number());
      }
      blockers = ids;
      if (owner.interruptsHelp(latePolls > LATE_POLLS_MAX / 2 ? unavailable() : null)) {
        cancelledThrough = number;
      }
      transmit(owner.request(ShardMessage.POLL).number(sequence).flag(isCancelled()).toBytes());
    }

    private boolean isCancelled() {
      return (delivery == Delivery.PATIENT && number <= cancelledThrough)
          || (statement == null ? owner.isAbandoned() : statement.closed);
    }

    /// Others wait while a commit is repeated, so it gets time in proportion to the work that its
    /// failure would lose. Under the load of a large one, a node can briefly lose its route.
    private long patienceNanos() {
      if (delivery == Delivery.PATIENT || delivery == Delivery.CLEANUP) {
        return PATIENCE_NANOS;
      }
      long worked = lastHeard - createdAt;
      return begins || worked < LONG_WORK_NANOS ? -1 : Math.min(PATIENCE_NANOS, 4 * worked);
    }

    private void retry() {
      if ((begins && isCancelled())
          || !owner.coordinator.calls.isCurrent()
          || System.nanoTime() - lastHeard > patienceNanos()) {
        giveUp();
      } else {
        CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
            .execute(() -> transmit(message));
      }
    }

    private void giveUp() {
      owner.watchHelp();
      // A branch that has at most taken a snapshot can begin again.
      lost = !begins || (mayHaveRun && delivery != Delivery.ONCE);
      result.completeExceptionally(
          delivery == Delivery.COMMIT && mayHaveRun ? unknownOutcome(shard) : unavailable());
    }

    private void finish(int status, MessageReader in) {
      state = in.integer();
      for (int left = in.integer(); left > 0; left--) {
        owner.notices.add(in.notice());
      }
      if (statement != null) {
        statement.replied(RemoteBranch.this);
      }
      switch (status) {
        case ShardMessage.DONE -> result.complete(in.bytes());
        case ShardMessage.RESTART -> result.completeExceptionally(owner.transaction.conflict());
        default -> result.completeExceptionally(in.error());
      }
    }
  }

  static SqlException unknownOutcome(int shard) {
    return new SqlException(
        SqlState.STATEMENT_COMPLETION_UNKNOWN,
        "the leader of shard "
            + shard
            + " was lost during the commit, which may or may not have taken effect");
  }
}
