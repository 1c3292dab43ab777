package dev.varve.engine.btree;

import dev.varve.base.Bytes;
import dev.varve.engine.EngineContext;
import dev.varve.engine.btree.heap.Heap;
import dev.varve.kv.MutationReader;
import dev.varve.kv.MutationWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Adds sorted runs to the tree. A leaf that fits a gap between existing keys is linked in without
/// being read. The entries of any other are put one by one.
///
/// @threads the writer, or between commits
final class TreeIngest {
  /// A leaf that takes new keys is rebuilt or split, and the flush may keep its old entries.
  private static final int COPIES = 3;

  /// The memory of a cached entry besides its key and value.
  private static final int ENTRY_BYTES = 24;

  private final EngineContext context;
  private final Heap heap;
  private final Tree tree;
  private final LeafLoader loader;
  private final LargeValueTable table;
  private final FlushEpochs epochs;
  private final TreeWriter writer;

  /// The runs that have their slots and wait for their commit, by generation.
  private final Map<Long, LoadedLeaves> expected = new HashMap<>();

  TreeIngest(
      EngineContext context,
      Heap heap,
      Tree tree,
      LeafLoader loader,
      LargeValueTable table,
      FlushEpochs epochs,
      TreeWriter writer) {
    this.context = context;
    this.heap = heap;
    this.tree = tree;
    this.loader = loader;
    this.table = table;
    this.epochs = epochs;
    this.writer = writer;
  }

  void expect(LoadedLeaves run) {
    expected.put(run.generation(), run);
  }

  void forget(LoadedLeaves run) {
    expected.remove(run.generation());
  }

  /// Returns the run that the log describes. During recovery this takes its slots.
  LoadedLeaves reserve(byte[] description) {
    return expected.computeIfAbsent(
        LoadedLeaves.generationOf(description, context.directory()),
        _ -> {
          LoadedLeaves run = LoadedLeaves.decode(description, context.directory());
          run.objects().forEach(heap::claim);
          return run;
        });
  }

  /// Ingests a run, and returns the size of its keys and values.
  long apply(long sequence, byte[] description) {
    LoadedLeaves run = reserve(description);
    forget(run);
    loader.ingested(run.generation(), sequence);
    FlushEpochs.Ingest objects = new FlushEpochs.Ingest(new ArrayList<>(), new ArrayList<>());
    List<LoadedLeaf> leaves = run.leaves();
    for (int next = 0; next < leaves.size(); ) {
      List<LoadedLeaf> fitting = leaves.subList(next, endOfGap(leaves, next));
      if (fitting.isEmpty()) {
        objects.merged().addAll(leaves.get(next).objects());
        merge(sequence, leaves.get(next++));
        continue;
      }
      for (LoadedLeaf leaf : fitting) {
        objects.linked().addAll(leaf.objects());
        Arrays.asList(leaf.values()).forEach(table::add);
      }
      writer.link(sequence, fitting);
      next += fitting.size();
    }
    epochs.add(objects);
    return leaves.stream().mapToLong(leaf -> leaf.keyBytes() + leaf.valueBytes()).sum();
  }

  /// Returns the index after the leaves from `start` on among whose keys the tree has neither a
  /// separator nor a key that a snapshot can see.
  private int endOfGap(List<LoadedLeaf> leaves, int start) {
    byte[] first = leaves.get(start).first();
    Tree.Place place = new Tree.Place();
    tree.place(first, place);
    if (Arrays.equals(place.low(), first)) {
      return start;
    }
    Leaf leaf = place.leaf();
    LeafRebuild kept =
        new LeafRebuild(Retention.of(context.visibility())).add(loader.entries(leaf), leaf.cover());
    int rank = kept.rankOf(first);
    byte[] limit = rank < kept.keys() ? kept.key(rank) : place.high();
    int end = start;
    while (end < leaves.size()
        && (limit == null || Bytes.compare(leaves.get(end).last(), limit) < 0)) {
      end++;
    }
    return end;
  }

  private void merge(long sequence, LoadedLeaf leaf) {
    LeafEntries entries = loader.read(leaf.object(), leaf);
    MutationWriter put = new MutationWriter(0);
    MutationReader reader = new MutationReader();
    for (int record : LeafOrder.newestOf(entries)) {
      put.clear();
      put.put(0, entries.key(record), loader.value(entries, record));
      boolean _ = reader.reset(put.array(), MutationWriter.HEADROOM_BYTES, put.end()).next();
      writer.put(sequence, reader, null);
    }
  }

  /// See [dev.varve.engine.EngineRun#ingestBytes]. It reads the leaves that [#apply] changes, so a
  /// corrupt one rejects the commit before it is logged.
  long memoryBytes(LoadedLeaves run, List<byte[]> changed, Set<Object> counted, long limit) {
    List<LoadedLeaf> leaves = run.leaves();

    long bytes =
        changed.stream()
            .mapToInt(run::floor)
            .distinct()
            .mapToLong(i -> memoryBytes(leaves.get(i)))
            .sum();
    for (int next = 0; next < leaves.size() && bytes <= limit; ) {
      LoadedLeaf leaf = leaves.get(next);
      int end = endOfGap(leaves, next);
      bytes += memoryBytes(leaf.first(), counted);
      if (end == next) {
        bytes += memoryBytes(leaf);
        LeafEntries entries = loader.read(leaf.object(), leaf);
        for (int record : LeafOrder.newestOf(entries)) {
          bytes += memoryBytes(entries.key(record), counted);
        }
      }
      next = Math.max(end, next + 1);
    }
    return bytes;
  }

  private static long memoryBytes(LoadedLeaf leaf) {
    return 2 * (leaf.keyBytes() + leaf.valueBytes() + (long) ENTRY_BYTES * leaf.keys());
  }

  private long memoryBytes(byte[] key, Set<Object> counted) {
    Leaf leaf = tree.find(key, 0, key.length);
    return counted.add(leaf) ? COPIES * loader.entries(leaf).memoryBytes() : 0;
  }
}
