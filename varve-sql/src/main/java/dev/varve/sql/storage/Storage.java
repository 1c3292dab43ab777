package dev.varve.sql.storage;

import dev.varve.kv.ByteSize;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.SortedRun;
import dev.varve.sql.memory.SqlMemory;
import dev.varve.sql.shard.DeputyLink;
import dev.varve.sql.shard.ShardAccess;
import dev.varve.sql.shard.ShardLink;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.storage.commit.CommitTarget;
import dev.varve.sql.tuning.Tuning;
import org.jspecify.annotations.Nullable;

/// The path by which SQL changes a store. A transaction is validated before it reaches [#commit],
/// so an implementation can replicate the batch without evaluating anything.
public interface Storage extends CommitTarget {
  /// The layer that owns the SQL keyspaces.
  String LAYER = "sql";

  /// Returns a keyspace of the SQL layer, creating it if necessary.
  default Keyspace keyspace(String name) {
    return store().layerKeyspace(LAYER, name, options(name));
  }

  /// Returns the options of the SQL layer's keyspace with this name.
  static KeyspaceOptions options(String name) {
    return switch (name) {
      // Rows and index entries are small, and each leaf costs memory even when it is not cached.
      case "btree", "named-btree" -> KeyspaceOptions.of(EngineKind.BTREE).withOrder(256);
      // Compactions would copy a longer row about ten times, which costs more than a second read.
      case "lsm" -> KeyspaceOptions.of(EngineKind.LSM).withBlobThreshold(ByteSize.ofBytes(768));
      // Most staged entries are read once and in order, so compacting them early is wasted work.
      case StagedCommits.KEYSPACE -> KeyspaceOptions.of(EngineKind.LSM).withLevelZeroFiles(24);
      default -> KeyspaceOptions.of(EngineKind.RBTREE);
    };
  }

  /// Returns the clocks of retention.
  default RetentionClock clock() {
    return System::currentTimeMillis;
  }

  /// Returns the id of the data's history, which a restore changes. It is 0 if the data is
  /// replicated and has not been restored.
  default long history() {
    return isLocal() ? store().history().id() : 0;
  }

  /// Starts a sorted run that a later batch can adopt on every node.
  default SortedRun newRun(Keyspace keyspace) {
    return keyspace.newRun();
  }

  /// Returns whether this is a clone, whose subscriptions would take the changes of its original.
  default boolean isClone() {
    return false;
  }

  /// Returns what the database does with distributed tables. It never changes.
  default ShardRole role() {
    ShardLink link = link();
    return link == null
        ? ShardRole.STANDALONE
        : link.shard() == ShardAccess.LOCAL ? ShardRole.COORDINATOR : ShardRole.DATA_SHARD;
  }

  /// Returns the memory of statements, which the databases of one node can share.
  default SqlMemory memory() {
    return new SqlMemory(store());
  }

  /// Returns the thresholds and shortcuts, which only tests change.
  default Tuning tuning() {
    return Tuning.STANDARD;
  }

  /// Returns the cluster of a shard's leader, or null.
  default @Nullable ShardLink link() {
    return null;
  }

  /// Returns the cluster of a follower that can act as a deputy, or null.
  default @Nullable DeputyLink deputyLink() {
    return null;
  }

  /// Receives the log to which a [follower][ShardRole#FOLLOWER] must pass every later entry.
  default void follow(FollowedLog log) {}

  /// Throws if a follower's copy is incomplete now.
  default void requireReadable() {}
}
