package dev.varve.engine.lsm.memtable;

import dev.varve.base.HeapLayout;
import dev.varve.base.ReaderEpochs;
import dev.varve.engine.SizeClasses;
import java.util.Arrays;
import java.util.function.LongConsumer;

/// Collects the records that newer revisions have replaced, and hands their space out again.
///
/// A record is *replaced* while a pin may still read it. After [#retire] only a point read that has
/// already begun can reach it. It is *free* two reader epochs later.
///
/// @threads the memtable's writer
final class ReplacedRecords {
  /// The largest record whose space is reused.
  static final int RECORD_BYTES_MAX = 64 << 10;

  private static final int[] NO_ADDRESSES = {};

  private final LongConsumer account;

  /// A size class in the high half and an address in the low one. The retired records come first.
  private long[] records = new long[16];

  private int count;
  private int retiredCount;
  private long retiredEpoch;

  /// A stack of addresses for each size class.
  private final int[][] free = new int[SizeClasses.classOf(RECORD_BYTES_MAX) + 1][];

  private final int[] freeCounts = new int[free.length];

  /// @param account receives each change of the heap in use
  ReplacedRecords(LongConsumer account) {
    this.account = account;
    Arrays.fill(free, NO_ADDRESSES);
    account.accept(
        HeapLayout.bytesOf(records) + HeapLayout.bytesOf(free) + HeapLayout.bytesOf(freeCounts));
  }

  /// Returns the number of records that are not free yet.
  int waiting() {
    return count;
  }

  void add(int address, int sizeClass) {
    if (count == records.length) {
      records = Arrays.copyOf(records, 2 * count);
      account.accept((long) count * Long.BYTES);
    }
    records[count++] = (long) sizeClass << 32 | Integer.toUnsignedLong(address);
  }

  /// Declares that no later read can reach the records added so far, and frees those that no
  /// earlier read can reach either.
  void retire(ReaderEpochs epochs) {
    freeRetired(epochs);
    if (retiredCount == 0) {
      retiredCount = count;
      retiredEpoch = epochs.epoch();
      freeRetired(epochs);
    }
  }

  private void freeRetired(ReaderEpochs epochs) {
    while (retiredCount > 0 && epochs.epoch() < retiredEpoch + 2) {
      if (!epochs.tryAdvance()) {
        return;
      }
    }
    for (int i = 0; i < retiredCount; i++) {
      push((int) (records[i] >>> 32), (int) records[i]);
    }
    count -= retiredCount;
    System.arraycopy(records, retiredCount, records, 0, count);
    retiredCount = 0;
  }

  private void push(int sizeClass, int address) {
    int[] stack = free[sizeClass];
    if (freeCounts[sizeClass] == stack.length) {
      int[] larger = Arrays.copyOf(stack, Math.max(8, 2 * stack.length));
      account.accept(HeapLayout.bytesOf(larger) - HeapLayout.bytesOf(stack));
      stack = larger;
      free[sizeClass] = larger;
    }
    stack[freeCounts[sizeClass]++] = address;
  }

  /// Returns the address of a free record of a size class, or 0 if there is none.
  int take(int sizeClass) {
    return freeCounts[sizeClass] == 0 ? 0 : free[sizeClass][--freeCounts[sizeClass]];
  }
}
