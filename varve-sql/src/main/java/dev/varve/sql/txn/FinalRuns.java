package dev.varve.sql.txn;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.ByteSlice;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyRange;
import dev.varve.kv.SortedRun;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Turns a space's bulk inserts into disjoint runs that a commit can adopt. It keeps each final run
/// that no rollback, later write or other insert has touched, and merges the rest into new runs.
final class FinalRuns {
  private final WriteSet set;
  private final Supplier<SortedRun> newRun;
  private final InsertMerge rest;
  private final Overrides overrides;
  private final List<SortedRun> all = new ArrayList<>();
  private final List<SortedRun> written = new ArrayList<>();
  private @Nullable SortedRun open;

  /// The keys at which a run must end. A B+Tree would merge it with the stored keys that follow.
  private final Deque<byte[]> limits = new ArrayDeque<>();

  private FinalRuns(
      WriteSet set, Supplier<SortedRun> newRun, InsertMerge rest, Overrides overrides) {
    this.set = set;
    this.newRun = newRun;
    this.rest = rest;
    this.overrides = overrides;
    if (set.space.engine() == EngineKind.BTREE) {
      set.space.parts().forEach(part -> limits.add(requireNonNull(part.to())));
    }
  }

  /// Returns durable runs, which the caller closes. The inserts stay readable.
  static List<SortedRun> of(BulkWrites bulk, Supplier<SortedRun> newRun) {
    try (InsertMerge rest = bulk.entries.merge(KeyRange.all(), false, false);
        Overrides overrides = new Overrides(bulk.set)) {
      FinalRuns runs = new FinalRuns(bulk.set, newRun, rest, overrides);
      try {
        bulk.entries.finals.values().forEach(runs::add);
        runs.copyBefore(null);
        runs.finishOpen();
        runs.all.forEach(SortedRun::sync);
        return runs.all;
      } catch (RuntimeException | Error e) {
        runs.written.forEach(SortedRun::close);
        throw e;
      }
    }
  }

  private void add(InsertRun run) {
    copyBefore(run.least);
    ByteSlice next = rest.peek();
    if (run.isCut() || (next != null && next.compareTo(run.greatest) <= 0) || isOverridden(run)) {
      rest.add(run.scan(KeyRange.all(), false));
    } else {
      finishOpen();
      all.add(run.stored());
    }
  }

  private boolean isOverridden(InsertRun run) {
    try (WriteScan writes =
        set.scan(KeyRange.closed(run.least, run.greatest), false, Integer.MAX_VALUE)) {
      for (byte[] key = writes.next(); key != null; key = writes.next()) {
        if (writes.version() != null && run.find(key) != null) {
          return true;
        }
      }
      return false;
    }
  }

  private void copyBefore(byte @Nullable [] limit) {
    for (ByteSlice key = rest.peek();
        key != null && (limit == null || key.compareTo(limit) < 0);
        key = rest.peek()) {
      if (rest.next() && !overrides.has(key)) {
        for (; !limits.isEmpty() && key.compareTo(limits.element()) >= 0; limits.remove()) {
          finishOpen();
        }
        if (open == null) {
          open = newRun.get();
          written.add(open);
          all.add(open);
        }
        open.appendSlices(key, rest.value);
      }
    }
  }

  private void finishOpen() {
    if (open != null) {
      open.finish();
      open = null;
    }
  }
}
