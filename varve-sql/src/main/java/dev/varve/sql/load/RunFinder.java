package dev.varve.sql.load;

import dev.varve.sql.load.UnfinishedLoad.Run;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/// Finds the runs of an unfinished load in an input, in order and in one pass. Other rows, such as
/// corrected ones, may lie between the runs.
final class RunFinder {
  private static final int CANDIDATES_MAX = 1024;

  /// A row at which the next run may start, and the hash of all rows before it.
  private record Candidate(long index, long hashBefore) {}

  final byte[] key;
  final UnfinishedLoad load;

  /// The index in the input of the first row of each run found.
  final List<Long> starts = new ArrayList<>();

  /// The number of rows in those runs.
  long rowsFound;

  /// Whether the input has the load's first row at its former position or earlier.
  boolean startsAlike;

  private final Deque<Candidate> candidates = new ArrayDeque<>();
  private long index;
  private long hash;

  RunFinder(byte[] key, UnfinishedLoad load) {
    this.key = key;
    this.load = load;
  }

  boolean foundAll() {
    return starts.size() == load.runs().size();
  }

  /// Takes the input's next row.
  void accept(long position, long fingerprint) {
    if (foundAll()) {
      return;
    }
    Run run = load.runs().get(starts.size());
    if (fingerprint == run.first() && candidates.size() < CANDIDATES_MAX) {
      candidates.add(new Candidate(index, hash));
      startsAlike |= starts.isEmpty() && position <= load.firstPosition();
    }
    index++;
    hash = hash * UnfinishedLoad.BASE + fingerprint;
    if (!candidates.isEmpty() && index - candidates.element().index() == run.length()) {
      Candidate oldest = candidates.remove();
      if (hash - oldest.hashBefore() * power(run.length()) == run.hash()) {
        starts.add(oldest.index());
        rowsFound += run.length();
        candidates.clear();
      }
    }
  }

  private static long power(long exponent) {
    long result = 1;
    long square = UnfinishedLoad.BASE;
    for (long rest = exponent; rest > 0; rest >>= 1) {
      result *= (rest & 1) == 1 ? square : 1;
      square *= square;
    }
    return result;
  }
}
