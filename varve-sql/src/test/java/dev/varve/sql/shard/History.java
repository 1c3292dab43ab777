package dev.varve.sql.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import org.jspecify.annotations.NullMarked;

/// Checks for strict serializability. Each key holds the list of the transactions that wrote it, so
/// the final state gives the order of writes, and a read tells its place in that order.
@NullMarked
final class History {
  enum Outcome {
    UNKNOWN,
    COMMITTED,
    ABORTED
  }

  static final class Transaction {
    final int id;
    final Map<Integer, List<Integer>> reads = new TreeMap<>();
    final Set<Integer> writes = new TreeSet<>();
    private final long began;
    private final BitSet successors = new BitSet();
    private long acknowledged = Long.MAX_VALUE;
    private Outcome outcome = Outcome.UNKNOWN;

    private Transaction(int id, long began) {
      this.id = id;
      this.began = began;
    }

    @Override
    public String toString() {
      return "T" + id + " (" + outcome + ") read " + reads + " and wrote " + writes;
    }
  }

  private final List<Transaction> all = new ArrayList<>();
  private long events;

  Transaction begin() {
    all.add(new Transaction(all.size(), ++events));
    return all.getLast();
  }

  void end(Transaction transaction, Outcome outcome) {
    transaction.outcome = outcome;
    if (outcome == Outcome.COMMITTED) {
      settle(transaction);
    }
  }

  /// Notes that a transaction precedes all later ones, if it takes effect.
  void settle(Transaction transaction) {
    transaction.acknowledged = Math.min(transaction.acknowledged, ++events);
  }

  void check(IntFunction<List<Integer>> last) {
    List<Transaction> effective = all.stream().filter(each -> tookEffect(each, last)).toList();
    for (Transaction each : effective) {
      each.reads.forEach((key, seen) -> placeRead(each, seen, last.apply(key)));
      for (Transaction other : effective) {
        if (each.acknowledged < other.began) {
          each.successors.set(other.id);
        }
      }
    }
    BitSet done = new BitSet();
    effective.forEach(each -> visit(each, new ArrayList<>(), done));
  }

  private static boolean tookEffect(Transaction each, IntFunction<List<Integer>> last) {
    long applied = each.writes.stream().filter(key -> last.apply(key).contains(each.id)).count();
    boolean committed =
        each.outcome == Outcome.UNKNOWN ? applied > 0 : each.outcome == Outcome.COMMITTED;
    assertEquals(committed ? each.writes.size() : 0, applied, () -> "not atomic: " + each);
    return committed;
  }

  /// A writer also reads its key, so this orders the writes too.
  private void placeRead(Transaction reader, List<Integer> seen, List<Integer> last) {
    assertTrue(
        seen.size() <= last.size() && seen.equals(last.subList(0, seen.size())),
        () -> "lost write: " + reader);
    if (!seen.isEmpty()) {
      all.get(seen.getLast()).successors.set(reader.id);
    }
    if (seen.size() < last.size() && last.get(seen.size()) != reader.id) {
      reader.successors.set(last.get(seen.size()));
    }
  }

  private void visit(Transaction each, List<Transaction> path, BitSet done) {
    if (!done.get(each.id)) {
      int earlier = path.indexOf(each);
      assertTrue(earlier < 0, () -> "cycle: " + path.subList(earlier, path.size()));
      path.add(each);
      each.successors.stream().forEach(next -> visit(all.get(next), path, done));
      path.removeLast();
      done.set(each.id);
    }
  }
}
