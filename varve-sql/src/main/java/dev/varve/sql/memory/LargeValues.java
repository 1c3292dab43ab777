package dev.varve.sql.memory;

import dev.varve.kv.StoreOptions;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Heap outside the budget, which sessions borrow for values that are too large for it. A small
/// device thus needs memory for a camera frame only while a statement cannot stream it.
///
/// A borrower claims memory for all copies of its value at once. Borrowers that each took one copy
/// would wait for each other.
///
/// @threads safe
public final class LargeValues {
  /// The size of the largest such value, or 0 if nothing is lent.
  public static final long BYTES_MAX = StoreOptions.largeValue().bytes();

  /// The size from which a value is large.
  public static final int BYTES_MIN = 1 << 20;

  /// The heap belongs to the process, so all stores share it.
  static final LargeValues SHARED = new LargeValues(BYTES_MAX, Runtime.getRuntime().maxMemory());

  /// A value is charged as a message, a parameter, a row, a segment and a part of the commit.
  private static final int COPIES = 5;

  private static final long POLL_MILLIS = 10;
  private static final long QUIET_SECONDS = 5;

  final long capacity;

  // Guarded by this.
  private final Deque<Loan> waiting = new ArrayDeque<>();
  private long claimedTotal;
  private long claimsEnded;
  private long loans;

  private boolean shrinkPending;

  /// The engines need further copies, so at most half of the heap is lent.
  LargeValues(long valueBytes, long heapBytes) {
    capacity = Math.min(COPIES * valueBytes, heapBytes / 2);
  }

  /// Returns the size of the largest value for whose copies there is memory.
  long valueBytes() {
    return capacity / COPIES;
  }

  private synchronized void noteLoan() {
    loans++;
    if (!shrinkPending) {
      shrinkPending = true;
      shrinkHeapLater();
    }
  }

  /// Only a collection of the whole heap returns memory to the system, and the JVM has no reason to
  /// start one in a heap that is nearly empty.
  private void shrinkHeapLater() {
    long seen = loans;
    CompletableFuture.delayedExecutor(
            QUIET_SECONDS,
            TimeUnit.SECONDS,
            task -> Thread.ofPlatform().daemon().name("varve-shrink").start(task))
        .execute(() -> {
          if (isQuietSince(seen)) {
            System.gc();
          }
        });
  }

  private synchronized boolean isQuietSince(long seen) {
    if (loans != seen || claimedTotal > 0) {
      shrinkHeapLater();
      return false;
    }
    shrinkPending = false;
    return true;
  }

  /// What one session has borrowed. It belongs to that session's thread.
  final class Loan {
    long bytes;
    private long claimed;

    /// A row is charged at once, at two or three times its size. The store would reject a larger
    /// one, perhaps only after its transaction has committed.
    boolean isPossible(long more) {
      return bytes + more <= capacity && more <= capacity / COPIES * 3;
    }

    /// Adds bytes, in the order of arrival, or returns false if the queue stands still for
    /// `waitNanos`.
    boolean borrow(long more, long waitNanos, Runnable check) throws InterruptedException {
      long wanted = claimed == 0 ? Math.min(capacity, COPIES * more) : bytes + more;
      if (!isPossible(more) || (wanted > claimed && !claim(wanted - claimed, waitNanos, check))) {
        return false;
      }
      if (bytes == 0) {
        noteLoan();
      }
      bytes += more;
      return true;
    }

    private boolean claim(long more, long waitNanos, Runnable check) throws InterruptedException {
      long began = System.nanoTime();
      synchronized (LargeValues.this) {
        long seen = claimsEnded;
        waiting.add(this);
        try {
          // A holder goes first, since the others may be waiting for it.
          while (claimedTotal + more > capacity || (claimed == 0 && waiting.peek() != this)) {
            if (claimsEnded != seen && claimed == 0) {
              seen = claimsEnded;
              began = System.nanoTime();
            } else if (System.nanoTime() - began >= waitNanos) {
              return false;
            }
            check.run();
            LargeValues.this.wait(POLL_MILLIS);
          }
          claimed += more;
          claimedTotal += more;
          return true;
        } finally {
          waiting.remove(this);
        }
      }
    }

    /// Returns bytes. The claim ends with the last of them.
    void repay(long less) {
      bytes -= less;
      if (bytes == 0 && claimed > 0) {
        synchronized (LargeValues.this) {
          claimedTotal -= claimed;
          claimed = 0;
          claimsEnded++;
          LargeValues.this.notifyAll();
        }
      }
    }
  }
}
