package dev.varve.store;

import dev.varve.base.Bytes;
import dev.varve.cache.MemoryBudget;
import dev.varve.kv.ByteSize;
import dev.varve.kv.ByteSlice;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.SortedRun;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.LongConsumer;

/// Turns the entries of a bulk load into one sorted run. The last value of a key counts.
///
/// A full buffer is sorted, and extends the open run if its keys follow that run's, so sorted input
/// is written once. Other buffers start new runs, which are merged in tiers and at the end.
///
/// @threads one at a time
/// @lifetime until [#close], which closes all runs
final class LoadSorter implements AutoCloseable {
  /// The memory of a run that is being read.
  private static final long SCAN_BYTES = 320 << 10;

  private static final int REPORT_ENTRIES = 4096;

  private record Part(StoreRun run, int tier) {}

  /// A scan at its next entry. Of equal keys, that of the latest scan comes first.
  private record Head(SortedRun.Scan scan, int number) implements Comparable<Head> {
    @Override
    public int compareTo(Head other) {
      ByteSlice a = scan.key();
      ByteSlice b = other.scan.key();
      int order =
          Bytes.compare(a.array(), a.offset(), a.length(), b.array(), b.offset(), b.length());
      return order != 0 ? order : Integer.compare(other.number, number);
    }
  }

  private final StoreKeyspace keyspace;
  private final MemoryBudget budget;
  private final SortBuffer buffer;
  private final int fanIn;
  private final List<Part> parts = new ArrayList<>();
  private byte[] lastKey = {};

  LoadSorter(StoreKeyspace keyspace) {
    this.keyspace = keyspace;
    budget = keyspace.store().budget();
    long memory = budget.bytesMax();
    KeyspaceOptions options = keyspace.options();
    ByteSize memtable = options.engine() == EngineKind.LSM ? options.lsm().memtable() : null;
    buffer =
        new SortBuffer(
            budget,
            memtable == null
                ? Math.clamp(memory / 8, 256 << 10, 64 << 20)
                : (int) Math.min(memtable.bytes(), Math.min(memory / 4, 256 << 20)));
    fanIn = Math.clamp(memory / 8 / SCAN_BYTES, 4, 32);
  }

  void put(byte[] key, byte[] value) {
    while (!buffer.add(key, value)) {
      spill();
    }
  }

  boolean hasRuns() {
    return !parts.isEmpty();
  }

  /// Scans the entries that are in no run.
  SortedRun.Scan buffered() {
    buffer.sort();
    return buffer.entries();
  }

  private void spill() {
    try (SortedRun.Scan entries = buffered()) {
      if (parts.isEmpty() || !buffer.isBehind(lastKey)) {
        startRun();
      }
      StoreRun open = parts.getLast().run;
      while (entries.next()) {
        open.appendSlices(entries.key(), entries.value());
      }
    }
    lastKey = buffer.lastKey();
    buffer.clear();
  }

  private void startRun() {
    parts.forEach(part -> part.run.finish());
    while (parts.size() >= fanIn && parts.get(parts.size() - fanIn).tier == parts.getLast().tier) {
      merge(parts.size() - fanIn, false, _ -> {});
    }
    parts.add(new Part(new StoreRun(keyspace), 0));
  }

  /// Returns the run of all entries, of which there must be one.
  ///
  /// @param progress receives the number of merged entries now and then
  StoreRun finish(LongConsumer progress) {
    buffer.sort();
    if (parts.size() <= 1 && buffer.isBehind(lastKey)) {
      spill();
    } else {
      merge(0, true, progress);
    }
    buffer.close();
    return parts.getFirst().run;
  }

  /// Replaces the runs from `first` on by one.
  private void merge(int first, boolean withBuffer, LongConsumer progress) {
    Part merged = new Part(new StoreRun(keyspace), parts.get(first).tier + 1);
    parts.add(merged);
    List<Part> sources = parts.subList(first, parts.size() - 1);
    List<SortedRun.Scan> scans = new ArrayList<>();
    budget.use(sources.size() * SCAN_BYTES);
    try {
      sources.forEach(part -> scans.add(part.run.scan(KeyRange.all(), false)));
      if (withBuffer) {
        scans.add(buffered());
      }
      copy(scans, merged.run, progress);
    } finally {
      budget.use(-sources.size() * SCAN_BYTES);
      scans.forEach(SortedRun.Scan::close);
    }
    sources.forEach(part -> part.run.close());
    sources.clear();
  }

  private static void copy(List<SortedRun.Scan> scans, StoreRun target, LongConsumer progress) {
    PriorityQueue<Head> heads = new PriorityQueue<>();
    for (SortedRun.Scan scan : scans) {
      if (scan.next()) {
        heads.add(new Head(scan, heads.size()));
      }
    }
    for (long done = 1; !heads.isEmpty(); done++) {
      Head head = heads.remove();
      if (target.endsBefore(head.scan.key())) {
        target.appendSlices(head.scan.key(), head.scan.value());
      }
      if (head.scan.next()) {
        heads.add(head);
      }
      if (done % REPORT_ENTRIES == 0) {
        progress.accept(done);
      }
    }
    target.finish();
  }

  @Override
  public void close() {
    buffer.close();
    parts.forEach(part -> part.run.close());
  }
}
