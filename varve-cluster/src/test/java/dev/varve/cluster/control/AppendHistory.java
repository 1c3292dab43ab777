package dev.varve.cluster.control;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Checks transactions for strict serializability. Each reads keys and appends its number to some,
/// so a key's last value gives the order of its writers.
final class AppendHistory {
  final class Transaction {
    private final int number = all.size();
    private final long began;
    private final Set<Integer> written;
    private final List<Transaction> predecessors = new ArrayList<>();
    private Map<Integer, String> read = Map.of();
    private long ended = Long.MAX_VALUE;
    private boolean failed;

    private Transaction(long began, Set<Integer> written) {
      this.began = began;
      this.written = written;
    }

    /// Returns what it appends to a key, which is nothing if it only reads that one.
    String suffix(int key) {
      return written.contains(key) ? number + " " : "";
    }

    void succeeded(long now, Map<Integer, String> values) {
      ended = now;
      read = values;
    }

    /// Notes that it certainly had no effect.
    void failed() {
      failed = true;
    }

    private void check(boolean condition, String problem) {
      assertTrue(condition, () -> "not serializable: transaction " + number + " " + problem);
    }
  }

  private static final long VISITING = -1;

  private final List<Transaction> all = new ArrayList<>();
  private final Map<Transaction, Long> earliest = new HashMap<>();

  /// Adds a transaction whose outcome is unknown so far.
  Transaction begin(long now, Set<Integer> written) {
    all.add(new Transaction(now, written));
    return all.getLast();
  }

  /// @param values each key's value after all transactions
  void check(List<String> values) {
    List<List<Transaction>> orders = values.stream().map(this::writers).toList();
    for (List<Transaction> order : orders) {
      for (int i = 1; i < order.size(); i++) {
        order.get(i).predecessors.add(order.get(i - 1));
      }
    }
    for (Transaction each : all) {
      long applied = each.written.stream().filter(key -> orders.get(key).contains(each)).count();
      each.check(applied == 0 || !each.failed, "failed, but has an effect");
      each.check(
          applied == each.written.size() || (applied == 0 && each.ended == Long.MAX_VALUE),
          "lost a write");
      each.read.forEach(
          (key, value) -> {
            each.check(values.get(key).startsWith(value), "read a write that is gone");
            placeReader(each, orders.get(key), writers(value).size());
          });
    }
    all.forEach(each -> each.check(earliest(each) <= each.ended, "depends on a later one"));
  }

  private List<Transaction> writers(String value) {
    return Stream.of(value.split(" "))
        .filter(word -> !word.isEmpty())
        .map(word -> all.get(Integer.parseInt(word)))
        .toList();
  }

  private static void placeReader(Transaction reader, List<Transaction> order, int seen) {
    if (seen > 0) {
      reader.predecessors.add(order.get(seen - 1));
    }
    if (seen < order.size() && order.get(seen) != reader) {
      order.get(seen).predecessors.add(reader);
    }
  }

  /// Returns the first time at which a transaction can have taken effect.
  private long earliest(Transaction transaction) {
    Long known = earliest.putIfAbsent(transaction, VISITING);
    if (known != null) {
      transaction.check(known != VISITING, "depends on itself");
      return known;
    }
    long time = transaction.began;
    for (Transaction before : transaction.predecessors) {
      time = Math.max(time, earliest(before));
    }
    earliest.put(transaction, time);
    return time;
  }
}
