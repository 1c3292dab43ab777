package dev.varve.cluster.group;

import dev.varve.cluster.storage.OutgoingRun;
import dev.varve.kv.BtreeStats;
import dev.varve.kv.Change;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Entry;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceStats;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.storage.Storage;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Estimates the memory that `BTREE` keyspaces cannot evict. The estimates do not depend on what is
/// cached, so they hold for every replica.
final class TreeMemory {
  private static final int LEAF_BYTES_MAX = 16 << 10;
  private static final int ENTRY_OVERHEAD = 24;

  /// A changed leaf and its larger replacement are both in memory.
  private static final double CHANGED_FACTOR = 2.5;

  /// This many adjacent keys of a batch share one estimate.
  private static final int GROUP = 256;

  private static final int SAMPLED_ENTRIES = 4;

  /// A third of the memory that a long value takes, so that they may fill three quarters of the
  /// budget.
  private static final int LONG_VALUE_BYTES = 70;

  private TreeMemory() {}

  static boolean isTree(Keyspace keyspace) {
    return keyspace.options().engine() == EngineKind.BTREE;
  }

  /// Returns the size of the inner nodes, with an allowance for each long value.
  static long innerBytes(Store store) {
    return Stream.concat(
            store.keyspaces().stream(), store.layerKeyspaces(Storage.LAYER).values().stream())
        .filter(TreeMemory::isTree)
        .mapToLong(keyspace -> innerBytes(Objects.requireNonNull(keyspace.stats().btree())))
        .sum();
  }

  private static long innerBytes(BtreeStats stats) {
    return stats.tree().innerBytes() + LONG_VALUE_BYTES * stats.heap().values();
  }

  static boolean growsTree(WriteBatch batch) {
    List<String> trees =
        batch.keyspaces().stream().filter(TreeMemory::isTree).map(Keyspace::name).toList();
    return OutgoingRun.entryOf(batch).stream()
        .anyMatch(
            change ->
                (change instanceof Change.Put || change instanceof Change.Load)
                    && trees.contains(change.keyspace()));
  }

  /// Returns the memory that a batch needs if each change is in another leaf of the largest size.
  static double changedBytesMax(WriteBatch batch) {
    return batch.size() * CHANGED_FACTOR * LEAF_BYTES_MAX;
  }

  /// Returns whether the leaves that a batch changes may need more than `limit` until a flush.
  static boolean exceeds(WriteBatch batch, long limit) {
    if (changedBytesMax(batch) <= limit) {
      return false;
    }
    return batch.keyspaces().stream()
            .filter(TreeMemory::isTree)
            .mapToDouble(keyspace -> changedBytes(keyspace, keys(batch, keyspace)))
            .sum()
        > limit;
  }

  /// A range deletion holds only the leaves at its ends, and is left out.
  private static List<byte[]> keys(WriteBatch batch, Keyspace keyspace) {
    return OutgoingRun.entryOf(batch).stream()
        .filter(change -> change.keyspace().equals(keyspace.name()))
        .<byte[]>mapMulti(
            (change, keys) -> {
              switch (change) {
                case Change.Put put -> keys.accept(put.key());
                case Change.Delete delete -> keys.accept(delete.key());
                default -> {}
              }
            })
        .sorted(Arrays::compareUnsigned)
        .toList();
  }

  private static double changedBytes(Keyspace keyspace, List<byte[]> sorted) {
    KeyspaceStats stats = keyspace.stats();
    double entriesPerLeaf = Math.max(1, (double) stats.entries() / tree(stats).leaves());
    double bytes = 0;
    for (int first = 0; first < sorted.size(); first += GROUP) {
      List<byte[]> group = sorted.subList(first, Math.min(sorted.size(), first + GROUP));
      long spanned = keyspace.estimate(KeyRange.closed(group.getFirst(), group.getLast())).count();
      if (spanned > 0) {
        double leaves = Math.min(group.size(), spanned / entriesPerLeaf + 1);
        bytes += leaves * leafBytes(keyspace, group.getFirst(), tree(stats).order());
      }
    }
    return bytes * CHANGED_FACTOR;
  }

  /// Returns the size of a full leaf near a key. Tables with rows of different sizes share a tree.
  private static double leafBytes(Keyspace keyspace, byte[] key, int order) {
    double entryBytes =
        keyspace.entries(KeyRange.atLeast(key), SAMPLED_ENTRIES).stream()
            .mapToLong(TreeMemory::size)
            .average()
            .orElse(0);
    return Math.min(LEAF_BYTES_MAX, order * entryBytes);
  }

  private static long size(Entry entry) {
    return (long) entry.key().length + entry.value().length + ENTRY_OVERHEAD;
  }

  private static BtreeStats.Tree tree(KeyspaceStats stats) {
    return Objects.requireNonNull(stats.btree()).tree();
  }
}
