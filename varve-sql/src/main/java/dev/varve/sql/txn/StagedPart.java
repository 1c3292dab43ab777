package dev.varve.sql.txn;

import dev.varve.kv.KeyRange;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The part of a write set that has moved to the staging keyspace.
///
/// @threads the owner's; others call [#locks] under the monitor of the space
final class StagedPart {
  private final Spill spill;
  private byte[] least;
  private byte[] greatest;

  /// The number of the transaction's locks before the first that is staged here, or -1 if a
  /// rollback has released them all.
  private long firstLock = -1;

  /// The earliest statement with a staged write.
  int firstStatement = Integer.MAX_VALUE;

  /// The number of staged writes, and the size of those that set a value. Both include writes that
  /// were replaced or undone.
  long writes;

  long bytes;

  StagedPart(Spill spill, byte[] key) {
    this.spill = spill;
    least = key;
    greatest = key;
  }

  /// Notes that the keys from `first` to `last` were staged.
  void add(byte[] first, byte[] last) {
    least = Arrays.compareUnsigned(first, least) < 0 ? first : least;
    greatest = Arrays.compareUnsigned(last, greatest) > 0 ? last : greatest;
  }

  /// Notes that a lock was staged which the transaction took after `count` others.
  void lockedAfter(long count) {
    firstLock = firstLock < 0 ? count : firstLock;
  }

  /// Releases the staged locks if all were taken after the first `count`.
  void unlockAfter(long count) {
    firstLock = firstLock >= count ? -1 : firstLock;
  }

  boolean mayHold(byte[] key) {
    return Arrays.compareUnsigned(key, greatest) <= 0 && Arrays.compareUnsigned(key, least) >= 0;
  }

  byte @Nullable [] entry(byte[] key) {
    return mayHold(key) ? spill.view.get(spill.writes.entry(key)) : null;
  }

  int locks(byte[] key) {
    return firstLock < 0 ? 0 : StagedWrites.locks(entry(key));
  }

  WriteSet.@Nullable Version read(byte @Nullable [] entry, int statement) {
    return spill.writes.read(spill.view, entry, statement);
  }

  WriteSet.@Nullable Version before(WriteSet.@Nullable Version newest, int statement) {
    return spill.writes.before(spill.view, newest, statement);
  }

  /// Returns null if the statement sees no staged write in the range.
  @Nullable WriteScan scan(KeyRange range, boolean reverse, int statement) {
    return statement <= firstStatement || range.isAbove(least) || range.isBelow(greatest)
        ? null
        : spill.writes.scan(spill.view, range, reverse, statement);
  }
}
