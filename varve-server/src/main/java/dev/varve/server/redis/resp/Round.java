package dev.varve.server.redis.resp;

import dev.varve.server.command.Args;
import dev.varve.server.redis.session.ClientSession;
import dev.varve.server.redis.session.ParallelReader;
import dev.varve.server.redis.session.RedisService;
import dev.varve.server.tuning.Shortcut;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.FastThreadLocal;
import java.util.Deque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/// Shared by the connections of one event loop. A round is one pass over the ready sockets. Its
/// writes are committed and synced together at its end, and finished replies are sent between its
/// reads.
///
/// @threads the event loop, except for [#flushSoon]
final class Round {
  private static final FastThreadLocal<Round> CURRENT = new FastThreadLocal<>();

  // A write that wakes a sleeping client costs more than one to a running client, so the replies of
  // this many turns, or of this time, are sent together.
  private static final int FLUSH_TURNS = 16;
  private static final long FLUSH_NANOS = 400_000;

  /// Each snapshot replays the change log of a hot value again, which pays only for a short one.
  private static final long REPLAY_BYTES_MAX = 16 << 10;

  /// Holds output while it is encoded.
  final byte[] scratch = new byte[16 << 10];

  private final ParallelReader reader;
  private final RedisService service;
  private final EventLoop loop;
  private final Queue<Connection> unflushed = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean endScheduled = new AtomicBoolean();
  private final Runnable end = this::end;
  private final Runnable again = this::commitSoon;
  private final AtomicBoolean uncommitted = new AtomicBoolean();

  private int turns;
  private long flushedAt;

  private Round(RedisService service, EventLoop loop) {
    this.service = service;
    this.loop = loop;
    reader = new ParallelReader(service, REPLAY_BYTES_MAX);
  }

  /// Returns the instance of `loop`, which must be the calling thread.
  static Round of(RedisService service, EventLoop loop) {
    Round round = CURRENT.getIfExists();
    if (round == null) {
      round = new Round(service, loop);
      CURRENT.set(round);
    }
    return round;
  }

  /// See [ParallelReader#answer].
  boolean answerReads(ClientSession session, Deque<Args> requests) {
    boolean answered = reader.answer(session, requests);
    if (answered) {
      scheduleEnd();
    }
    return answered;
  }

  /// Notes that a session has had its turn, and may send the replies that are ready.
  ///
  /// @param ranHere false if the turn was queued for another thread
  void afterTurn(boolean ranHere) {
    if (ranHere) {
      commitSoon();
    }
    if (++turns >= FLUSH_TURNS
        || System.nanoTime() - flushedAt > FLUSH_NANOS
        || !service.tuning.allows(Shortcut.GROUPED_REPLIES)) {
      flush();
    }
  }

  private void commitSoon() {
    if (!uncommitted.get()) {
      uncommitted.set(true);
    }
    scheduleEnd();
  }

  void flushSoon(Connection connection) {
    unflushed.add(connection);
    scheduleEnd();
  }

  /// The loop runs its tasks after it has read all ready sockets.
  private void scheduleEnd() {
    if (!endScheduled.get() && !endScheduled.getAndSet(true)) {
      loop.execute(end);
    }
  }

  private void end() {
    try {
      reader.release();
      flush();
      if (uncommitted.getAndSet(false)) {
        service.endRound(again);
      }
    } finally {
      endScheduled.set(false);
    }
    flush();
    if (uncommitted.get()) {
      scheduleEnd();
    }
  }

  private void flush() {
    turns = 0;
    for (Connection next = unflushed.poll(); next != null; next = unflushed.poll()) {
      next.flush();
    }
    flushedAt = System.nanoTime();
  }
}
