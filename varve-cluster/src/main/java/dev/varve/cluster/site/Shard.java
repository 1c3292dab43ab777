package dev.varve.cluster.site;

import dev.varve.cluster.storage.Layout;
import dev.varve.kv.Change;
import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceOptions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A node's replica of a shard, as replication between sites uses it. The methods are those of
/// [dev.varve.cluster.group.Replica].
///
/// @threads safe
public interface Shard {
  /// What the replica has applied. Two objects are equal if they read the same store.
  interface Data {
    long applied();

    /// Like [#applied], but never older than data that was read before the call.
    long storedIndex();

    long memoryBytes();

    Layout layout();

    /// Reads from one of the cluster's own keyspaces.
    byte @Nullable [] own(String name, byte[] key);

    /// Returns the keyspaces that both sites share, sorted by name.
    List<Table> shared();
  }

  /// A keyspace.
  interface Table {
    String name();

    KeyspaceOptions options();

    boolean isEmpty();

    /// Passes each key of a range and its value to `visitor`, until that returns false.
    void scan(KeyRange range, BiPredicate<byte[], Supplier<byte[]>> visitor);
  }

  int id();

  Data data();

  /// Returns the committer's term.
  long term();

  long raftTerm();

  boolean leads();

  boolean leads(long term);

  boolean isFresh();

  void requireDiskSpace();

  CompletableFuture<Long> propose(long term, List<Change> changes);

  CompletableFuture<Long> proposeForeign(long term, List<Change> changes);

  @Nullable List<Change> entry(long index);
}
