package dev.varve.server.redis.session;

import dev.varve.server.datatype.AccessListener;
import dev.varve.server.datatype.Entry;
import dev.varve.server.redis.wire.RequestParser;
import dev.varve.server.reply.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/// Takes what [ParallelReader]s have done to the shard's thread, which owns the statistics, the
/// slow log and the record of used keys.
///
/// @threads [#record] is for the shard's thread; the rest is safe
final class ReadTallies {
  /// While more than this waits to be recorded, reads take the ordinary path.
  private static final long WAITING_BYTES_MAX = 1 << 20;

  /// The reads of one pipeline.
  static final class Tally implements AccessListener {
    private final List<Call> calls = new ArrayList<>();
    private final List<byte[]> usedKeys = new ArrayList<>();
    private long bytes;
    private long hits;
    private long misses;
    private long endedAt;

    // The running command counts only if it ends.
    private boolean usesKeys;
    private int newHits;
    private int newMisses;

    AccessListener begin(Call call) {
      usesKeys = call.service.lookups.recordsUse(call.entry.command(), call.session.touches);
      return this;
    }

    @Override
    public void accessed(byte[] key, Entry entry, long now) {
      newHits += entry.exists() ? 1 : 0;
      newMisses += entry.exists() ? 0 : 1;
      if (usesKeys && entry.exists()) {
        usedKeys.add(key);
      }
    }

    void end(Call call, Reply reply, long nanos) {
      if (reply instanceof Reply.Failure failure) {
        throw new IllegalStateException(failure.text());
      }
      call.handlerNanos = nanos;
      calls.add(call);
      bytes += RequestParser.size(call.args);
      hits += newHits;
      misses += newMisses;
      newHits = 0;
      newMisses = 0;
    }
  }

  private final RedisService service;
  private final Queue<Tally> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicLong waitingBytes = new AtomicLong();

  /// The number of reads that were recorded.
  long reads;

  ReadTallies(RedisService service) {
    this.service = service;
  }

  boolean isFull() {
    return waitingBytes.get() > WAITING_BYTES_MAX;
  }

  /// Takes a tally, before its replies are sent.
  void add(Tally tally) {
    tally.endedAt = System.nanoTime();
    waitingBytes.addAndGet(tally.bytes);
    waiting.add(tally);
  }

  /// Records every read whose reply a client has received.
  void record() {
    // Stopping at the present size keeps busy readers from holding this thread.
    for (long left = waitingBytes.get(); left > 0; ) {
      Tally tally = waiting.poll();
      if (tally == null) {
        return;
      }
      left -= tally.bytes;
      waitingBytes.addAndGet(-tally.bytes);
      record(tally);
    }
  }

  private void record(Tally tally) {
    reads += tally.calls.size();
    service.lookups.add(tally.hits, tally.misses, tally.usedKeys);
    for (Call call : tally.calls) {
      service.dispatcher.account(call, call.handlerNanos, false);
    }
    Call last = tally.calls.getLast();
    if (tally.endedAt - last.session.activeAt > 0) {
      last.session.activeAt = tally.endedAt;
      last.session.lastCommand = last.entry.name();
    }
  }
}
