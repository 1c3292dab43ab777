package dev.varve.server.datatype;

import dev.varve.server.reply.CommandException;

/// Limits the data that one command holds in memory, because a collection may exceed the heap.
public final class Allowance {
  /// The estimated heap bytes of the objects around one element.
  private static final int ELEMENT_OVERHEAD = 48;

  private final long max;
  private long limit;
  private long used;

  Allowance(long limit) {
    this.max = limit;
    this.limit = limit;
  }

  void reset() {
    used = 0;
    limit = max;
  }

  /// Lowers the limit for the current command.
  public void lowerTo(long bytes) {
    limit = Math.min(limit, bytes);
  }

  public boolean isExceeded() {
    return used > limit;
  }

  /// Accounts for an element of `bytes` bytes.
  ///
  /// @throws CommandException if the command exceeds the limit
  public void charge(long bytes) {
    used += bytes + ELEMENT_OVERHEAD;
    if (used > limit) {
      throw new CommandException(
          "OOM command needs more than "
              + limit
              + " bytes of memory; use a SCAN command or a smaller range, or increase the heap");
    }
  }

  /// Accounts for a scan of this many elements, but only against a [lowered][#lowerTo] limit, so
  /// that a command that can move to another thread does.
  public void chargeScan(long elements) {
    if (limit < max && elements > limit / ELEMENT_OVERHEAD) {
      charge(limit);
    }
  }

  /// Accounts for an element that is already in memory. The first always fits, so that every value
  /// that could be written can be read.
  public void chargeLoaded(long bytes) {
    charge(used == 0 ? Math.min(bytes, limit / 2) : bytes);
  }
}
