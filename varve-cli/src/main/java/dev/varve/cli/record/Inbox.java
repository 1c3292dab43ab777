package dev.varve.cli.record;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// The messages between a source and the writer, bounded by their size. A full inbox blocks the
/// source, which then stops reading from its socket.
///
/// @threads one source and one writer
final class Inbox {
  /// How long the writer collects messages whose sender is not waiting, to save syncs.
  private static final long LINGER_NANOS = 100_000_000;

  /// The size of the largest message that a source may put.
  final int messageBytesMax;

  private final long capacity;
  private final long batchBytes;
  private final Tally tally;
  private final Deque<Message> messages = new ArrayDeque<>();
  private long bytes;
  private boolean urgent;
  private boolean stalled;
  private boolean closed;

  /// A transaction needs about four times a value's size of the store's memory budget.
  Inbox(long heapBytes, long budgetBytes, Tally tally) {
    this.tally = tally;
    messageBytesMax = (int) Math.min(32 << 20, Math.min(heapBytes / 32, budgetBytes / 6));
    capacity = Math.min(Math.clamp(budgetBytes / 4, 4 << 20, 16 << 20), heapBytes / 32);
    batchBytes = capacity / 4;
  }

  /// Waits for space. While the writer is stalled, it drops a message that its source would not
  /// keep either.
  synchronized void put(Message message) throws InterruptedException {
    while (!closed && bytes >= capacity) {
      if (stalled && message.acknowledgement == null) {
        tally.dropped(1, "the store takes no writes, and the queue is full");
        return;
      }
      wait();
    }
    if (!closed) {
      boolean wasDue = isDue();
      messages.add(message);
      bytes += message.size();
      urgent |= message.acknowledgement != null;
      if (!wasDue && isDue()) {
        notifyAll();
      }
    }
  }

  /// Counts a message that is over [#messageBytesMax].
  void skip(long size) {
    tally.dropped(1, "a message of " + size + " bytes exceeds the limit of " + messageBytesMax);
  }

  private boolean isDue() {
    return closed || urgent || bytes >= batchBytes;
  }

  /// Returns the next batch, which is empty if nothing has arrived for a while.
  synchronized List<Message> take() throws InterruptedException {
    if (!isDue()) {
      TimeUnit.NANOSECONDS.timedWait(this, LINGER_NANOS);
    }
    List<Message> batch = new ArrayList<>();
    for (long rest = bytes - batchBytes; !messages.isEmpty() && bytes > rest; ) {
      batch.add(messages.remove());
      bytes -= batch.getLast().size();
    }
    urgent = !messages.isEmpty();
    notifyAll();
    return batch;
  }

  /// Sets whether writes are failing.
  synchronized void stall(boolean value) {
    stalled = value;
    notifyAll();
  }

  /// Ignores later messages. They are not acknowledged.
  synchronized void close() {
    closed = true;
    notifyAll();
  }

  synchronized boolean isFinished() {
    return closed && messages.isEmpty();
  }
}
