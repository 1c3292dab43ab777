package dev.varve.server.redis.session;

import dev.varve.server.redis.partition.Partition;

/// Where a cluster's node runs a command.
sealed interface Route {
  /// On this node, without touching replicated data.
  Route ANYWHERE = new Anywhere();

  /// Through the node's coordinator.
  Route SPREAD = new Spread();

  /// Not until a transaction or migration releases a key.
  Route WAIT = new Wait();

  /// See [#ANYWHERE].
  record Anywhere() implements Route {}

  /// See [#SPREAD].
  record Spread() implements Route {}

  /// See [#WAIT].
  record Wait() implements Route {}

  /// On a local replica, as long as its view has not been discarded.
  record Local(Partition partition, long discards) implements Route {
    Local(Partition partition) {
      this(partition, partition.shard().view().discards());
    }

    boolean isValid() {
      return discards == partition.shard().view().discards();
    }
  }

  /// Not at all.
  record Refused(String error) implements Route {}
}
