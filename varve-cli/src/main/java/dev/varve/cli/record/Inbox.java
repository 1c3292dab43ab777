package dev.varve.cli.record;

import dev.varve.kv.SpillFile;
import dev.varve.sql.memory.LargeValues;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// The messages between a source and the writer, bounded by their size. A full inbox blocks the
/// source, which then stops reading from its socket.
///
/// @threads one source and one writer
final class Inbox {
  /// How long the writer collects messages whose sender is not waiting, to save syncs.
  private static final long LINGER_NANOS = 100_000_000;

  private static final int HEADER_BYTES = 64 << 10;

  /// The size of the largest message that a source may put.
  final int messageBytesMax;

  /// The most that one row can hold apart from bytes, which stream to the disk.
  final int rowBytesMax;

  private final long capacity;
  private final long batchBytes;
  private final Supplier<SpillFile> files;
  private final Tally tally;
  private final Deque<Message> messages = new ArrayDeque<>();
  private long bytes;
  private boolean urgent;
  private boolean stalled;
  private boolean closed;
  private boolean lost;

  /// A transaction needs about four times a value's size of the store's memory budget.
  Inbox(long heapBytes, long budgetBytes, Supplier<SpillFile> files, Tally tally) {
    this.files = files;
    this.tally = tally;
    rowBytesMax = (int) Math.min(32 << 20, Math.min(heapBytes / 32, budgetBytes / 6));
    // Sync must be able to hold the largest value. Its message has a header too.
    messageBytesMax =
        (int)
            Math.min(
                32 << 20,
                Math.min(
                    heapBytes / 8,
                    Math.max(budgetBytes / 6, LargeValues.BYTES_MAX + HEADER_BYTES)));
    capacity = Math.min(Math.clamp(budgetBytes / 4, 4 << 20, 16 << 20), heapBytes / 32);
    batchBytes = capacity / 4;
  }

  Frame newFrame() {
    return new Frame(messageBytesMax, rowBytesMax, files);
  }

  /// Waits for space. While the writer is stalled, it drops a message that its source would not
  /// keep either.
  synchronized void put(Message message) throws InterruptedException {
    awaitSpace(message);
    if (!closed && bytes >= capacity) {
      tally.refused("the store takes no writes, and the queue is full");
      noteLoss();
      message.release.run();
      return;
    }
    if (closed && message.acknowledgement == null) {
      tally.refused("the recorder was stopping");
    } else if (!closed) {
      tally.received(1);
      add(message);
    }
  }

  /// Likewise adds a message that is neither stored nor counted.
  synchronized void overhear(Message message) throws InterruptedException {
    while (!closed && !stalled && bytes >= capacity) {
      wait();
    }
    if (closed || bytes >= capacity) {
      noteLoss();
      message.release.run();
    } else {
      message.overheard = true;
      add(message);
    }
  }

  private synchronized void add(Message message) {
    boolean wasDue = isDue();
    message.afterLoss = lost;
    lost = false;
    messages.add(message);
    bytes += message.size();
    urgent |= message.acknowledgement != null;
    if (!wasDue && isDue()) {
      notifyAll();
    }
  }

  /// Marks the next message as one before which others may be missing.
  synchronized void noteLoss() {
    lost = true;
  }

  private synchronized void awaitSpace(Message message) throws InterruptedException {
    try {
      while (!closed && bytes >= capacity && !(stalled && message.acknowledgement == null)) {
        wait();
      }
    } catch (InterruptedException e) {
      if (message.acknowledgement == null) {
        tally.refused("the recorder was stopping");
      }
      throw e;
    }
  }

  /// Counts a message that is over [#messageBytesMax].
  void skip(long size) {
    tally.refused("a message of " + size + " bytes exceeds the limit of " + messageBytesMax);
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
