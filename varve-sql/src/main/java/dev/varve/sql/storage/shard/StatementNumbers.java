package dev.varve.sql.storage.shard;

import java.util.Arrays;

/// Translates the coordinator's statement numbers into those of a branch, so that a stable function
/// sees only the writes that precede its caller.
final class StatementNumbers {
  private int[] remote = new int[2];
  private int[] local = new int[2];
  private int size;

  /// Notes that one of the coordinator's statements has begun on this shard.
  void add(int remoteNumber, int localNumber) {
    if (size > 0 && remoteNumber <= remote[size - 1]) {
      return;
    }
    if (size == remote.length) {
      remote = Arrays.copyOf(remote, 2 * size);
      local = Arrays.copyOf(local, 2 * size);
    }
    remote[size] = remoteNumber;
    local[size++] = localNumber;
  }

  /// Returns the first local number of that statement or a later one, or the highest integer.
  int firstSince(int remoteNumber) {
    int found = Arrays.binarySearch(remote, 0, size, remoteNumber);
    int index = found < 0 ? -found - 1 : found;
    return index < size ? local[index] : Integer.MAX_VALUE;
  }

  void clear() {
    size = 0;
  }
}
