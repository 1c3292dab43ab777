package dev.varve.store;

import dev.varve.base.Bytes;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Durability;
import dev.varve.kv.IngestedFile;
import dev.varve.kv.KeyRange;
import dev.varve.kv.LimitException;
import dev.varve.kv.MutationReader;
import dev.varve.kv.MutationWriter;
import dev.varve.kv.SortedRun;
import dev.varve.kv.UsageException;
import dev.varve.store.commit.StoreCore;
import dev.varve.store.state.OwnKeyspaces;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/// Commits a batch together with its sorted runs, in one log record that starts with their ingests.
///
/// @threads one at a time
final class Adoption {
  private static final int MEMORY_SHARE = 4;

  /// The memory of a logged entry in the record and the engine, besides two copies of its bytes.
  private static final int ENTRY_BYTES = 32;

  /// @param changed the keys within the span that the batch puts or deletes
  private record Part(StoreRun run, KeyRange span, List<byte[]> changed) {}

  private final StoreCore store;
  private final MutationWriter others;
  private final List<Part> parts = new ArrayList<>();

  /// The parts by keyspace and first key.
  private final Map<Integer, NavigableMap<byte[], Part>> keyspaces = new TreeMap<>();

  /// Validates and syncs the runs. The caller holds no lane.
  Adoption(StoreCore store, List<SortedRun> runs, MutationWriter others) {
    this.store = store;
    this.others = others;
    for (SortedRun each : runs) {
      if (!(each instanceof StoreRun run)) {
        throw invalid("a run is not from Keyspace.newRun");
      }
      run.requireAdoptable();
      Part part = new Part(run, run.span(), new ArrayList<>());
      NavigableMap<byte[], Part> known =
          keyspaces.computeIfAbsent(run.keyspace().id(), _ -> new TreeMap<>(Bytes::compare));
      if (overlaps(known, part.span)) {
        throw invalid("two of its runs overlap");
      }
      known.put(run.first(), part);
      parts.add(part);
    }
    MutationReader mutation =
        new MutationReader().reset(others.array(), MutationWriter.HEADROOM_BYTES, others.end());
    while (mutation.next()) {
      NavigableMap<byte[], Part> known = keyspaces.get(mutation.keyspace());
      if (known != null) {
        check(known, mutation);
      }
    }
    runs.forEach(SortedRun::sync);
  }

  private static boolean overlaps(NavigableMap<byte[], Part> known, KeyRange range) {
    Map.Entry<byte[], Part> nearest =
        range.to() == null ? known.lastEntry() : known.lowerEntry(range.to());
    return nearest != null && !nearest.getValue().span.intersect(range).isEmpty();
  }

  private static void check(NavigableMap<byte[], Part> known, MutationReader mutation) {
    MutationReader.Kind kind = mutation.kind();
    if (kind == MutationReader.Kind.DELETE_RANGE && overlaps(known, mutation.range())) {
      throw invalid("a range delete overlaps one of its runs");
    }
    if (kind == MutationReader.Kind.PUT || kind == MutationReader.Kind.DELETE) {
      byte[] key = mutation.key();
      Map.Entry<byte[], Part> nearest = known.floorEntry(key);
      if (nearest != null && nearest.getValue().span.contains(key)) {
        if (nearest.getValue().run.get(key) != null) {
          throw invalid("it also changes a key of one of its runs");
        }
        nearest.getValue().changed.add(key);
      }
    }
  }

  private static UsageException invalid(String problem) {
    return new UsageException("invalid batch, nothing was written: " + problem);
  }

  /// Commits, and returns the sequence number. The caller holds all lanes.
  long commit(Durability durability, boolean freesSpace) {
    parts.forEach(part -> part.run.requireAdoptable());
    long sequence =
        isLogged()
            ? store.pipeline().commit(0, asPuts(), durability, freesSpace)
            : ingest(durability, freesSpace);
    parts.forEach(part -> part.run.markAdopted());
    return sequence;
  }

  /// Throws if the runs need more than half of their limit. The caller holds all lanes.
  void checkWithMargin() {
    requireMemory(isLogged(), memoryLimit() / 2);
  }

  private boolean isLogged() {
    boolean ofLayers =
        parts.stream().allMatch(part -> OwnKeyspaces.isOwn(part.run.keyspace().name()));
    return store.log().history().isRetained(ofLayers)
        || parts.stream().anyMatch(part -> part.run.isSwitching());
  }

  private MutationWriter asPuts() {
    requireMemory(true, memoryLimit());
    MutationWriter record = new MutationWriter(others.byteSize());
    for (Part part : parts) {
      try (SortedRun.Scan scan = part.run.scan(KeyRange.all(), false)) {
        while (scan.next()) {
          record.put(part.run.keyspace().id(), scan.key().toArray(), scan.value().toArray());
        }
      }
    }
    record.addAll(others);
    return record;
  }

  /// Commits without logging the entries.
  long ingest(Durability durability, boolean freesSpace) {
    requireMemory(false, memoryLimit());
    MutationWriter record = new MutationWriter(0);
    keyspaces.forEach(
        (keyspace, known) -> {
          List<IngestedFile> files = new ArrayList<>();
          known.values().forEach(part -> part.run.data().describe(keyspace, record, files));
          if (!files.isEmpty()) {
            record.ingest(keyspace, files);
          }
        });
    record.addAll(others);
    parts.forEach(part -> part.run.data().handOver());
    try {
      return store.pipeline().commit(0, record, durability, freesSpace);
    } catch (RuntimeException e) {
      // A commit that fails after it has reached the log fails the store.
      if (!store.failure().isFailed()) {
        parts.forEach(part -> part.run.data().takeBack());
      }
      throw e;
    }
  }

  private long memoryLimit() {
    return store.budget().bytesMax() / MEMORY_SHARE;
  }

  private void requireMemory(boolean logged, long limit) {
    Set<Object> counted = new HashSet<>();
    long bytes = 0;
    for (Part part : parts) {
      bytes +=
          logged
              ? 2 * part.run.bytes() + ENTRY_BYTES * part.run.entries()
              : part.run.data().ingestBytes(part.changed, counted, limit);
      if (bytes > limit) {
        throw new LimitException(
            "the sorted runs of this batch "
                + (logged
                    ? "must be logged, for the store's history or a switch of engines"
                    : "must be merged with existing keys")
                + ", which needs more than "
                + ByteSize.ofBytes(limit).rounded()
                + " of memory; nothing was written. Write their entries in several batches");
      }
    }
  }
}
