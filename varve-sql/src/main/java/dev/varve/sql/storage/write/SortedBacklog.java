package dev.varve.sql.storage.write;

import dev.varve.sql.storage.SqlTransaction;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Sorts items through spill files.
///
/// @lifetime until [#close], or the end of its transaction
final class SortedBacklog<T extends Backlog.Item> implements AutoCloseable {
  private static final int FAN_IN = 8;

  private record Head<T>(T item, Iterator<T> rest) {}

  private final SqlTransaction transaction;
  private final Supplier<Backlog<T>> newRun;
  private final Comparator<T> order;
  private final List<T> recent = new ArrayList<>();
  private final List<Backlog<T>> runs = new ArrayList<>();
  private long spills;
  private long bytes;

  SortedBacklog(SqlTransaction transaction, Supplier<Backlog<T>> newRun, Comparator<T> order) {
    this.transaction = transaction;
    this.newRun = newRun;
    this.order = order;
  }

  void add(T item) {
    if (bytes > Backlog.bytesMax(transaction)) {
      // Runs merge as the digits of a counter carry, so that few are open.
      int merged = 0;
      for (long count = ++spills; count % FAN_IN == 0; count /= FAN_IN) {
        merged += FAN_IN - 1;
      }
      Backlog<T> run = newRun.get();
      merge(runs.subList(runs.size() - merged, runs.size()), run::add);
      run.store();
      runs.add(run);
    }
    long size = Backlog.size(item);
    transaction.charge(size);
    bytes += size;
    recent.add(item);
  }

  /// Removes all items, and passes them on in order.
  void drain(Consumer<T> action) {
    merge(runs, action);
  }

  private void merge(List<Backlog<T>> chosen, Consumer<T> action) {
    recent.sort(order);
    PriorityQueue<Head<T>> heads = new PriorityQueue<>(Comparator.comparing(Head::item, order));
    Consumer<Iterator<T>> advance =
        rest -> {
          if (rest.hasNext()) {
            heads.add(new Head<>(rest.next(), rest));
          }
        };
    advance.accept(recent.iterator());
    chosen.forEach(run -> advance.accept(run.iterator()));
    while (!heads.isEmpty()) {
      Head<T> least = heads.remove();
      action.accept(least.item);
      advance.accept(least.rest);
    }
    release(chosen);
  }

  private void release(List<Backlog<T>> chosen) {
    chosen.forEach(Backlog::close);
    chosen.clear();
    recent.clear();
    transaction.charge(-bytes);
    bytes = 0;
  }

  @Override
  public void close() {
    release(runs);
  }
}
