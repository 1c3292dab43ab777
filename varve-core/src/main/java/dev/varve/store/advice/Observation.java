package dev.varve.store.advice;

import dev.varve.kv.KeyspaceStats;
import dev.varve.kv.RecoveryReport;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.StoreStats;
import dev.varve.store.commit.StoreCore;
import dev.varve.store.state.KeyspaceState;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// What an [Advisor] goes by: a store's figures at one moment.
///
/// @param options what the store works with
/// @param recovery what opening it took
/// @param openFor how long ago that was
/// @param commitsSinceOldest how many commits were made since the oldest moment that is still read
/// @param stats its figures
/// @param uses how each keyspace was used since then, by number
public record Observation(
    StoreOptions options,
    RecoveryReport recovery,
    Duration openFor,
    long commitsSinceOldest,
    StoreStats stats,
    Map<Integer, Use> uses) {
  /// How a keyspace was used.
  ///
  /// @param writes how many mutations there were of it
  /// @param refusals how often something was asked of it that needs an order, which its engine does
  ///   not keep
  record Use(long writes, long refusals) {
    static final Use NONE = new Use(0, 0);
  }

  public Observation {
    uses = Map.copyOf(uses);
  }

  /// How a keyspace was used.
  Use use(KeyspaceStats keyspace) {
    return uses.getOrDefault(keyspace.id(), Use.NONE);
  }

  /// The figures of an open store.
  ///
  /// @param openedNanos when it was opened, by its clock
  public static Observation of(StoreCore store, RecoveryReport recovery, long openedNanos) {
    Map<Integer, Use> uses = new HashMap<>();
    long oldest;
    long visible;
    store.pipeline().lockLanes();
    try {
      for (KeyspaceState keyspace : store.keyspaceTable().all()) {
        uses.put(keyspace.id(), new Use(keyspace.writes(), keyspace.refusals()));
      }
      oldest = store.moments().readable()[0];
      visible = store.moments().visibleThrough();
    } finally {
      store.pipeline().unlockAll();
    }
    return new Observation(
        store.options(),
        recovery,
        Duration.ofNanos(store.clock().nanos() - openedNanos),
        visible - oldest,
        store.stats(),
        uses);
  }
}
