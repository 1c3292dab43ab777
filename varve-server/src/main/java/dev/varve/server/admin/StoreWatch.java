package dev.varve.server.admin;

import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceStats;
import dev.varve.kv.StallStats;
import dev.varve.kv.Store;
import dev.varve.kv.StoreStats;
import dev.varve.sql.monitor.Incident;
import dev.varve.sql.monitor.IncidentLog;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Reports the incidents that only a store's statistics show.
///
/// @threads one timer
public final class StoreWatch {
  /// Shorter delays between two checks are ordinary pacing.
  private static final long STALL_MILLIS = 100;

  private final Store store;
  private final IncidentLog incidents;
  private Map<String, Long> stalledMillis = Map.of();

  public StoreWatch(Store store, IncidentLog incidents) {
    this.store = store;
    this.incidents = incidents;
  }

  /// Reports what has happened since the last call.
  public void check() {
    StoreStats stats = store.stats();
    if (stats.lastFlushFailure() != null) {
      incidents.report(
          Incident.IO_ERROR, () -> "flushes fail, so the log grows: " + stats.lastFlushFailure());
    }
    Map<String, Long> totals = new HashMap<>();
    for (KeyspaceStats each : keyspaces(store, stats)) {
      StallStats stalls =
          each.lsm() != null
              ? each.lsm().stalls()
              : each.btree() != null ? each.btree().stalls() : null;
      long total = stalls == null ? 0 : stalls.nanos() / 1_000_000;
      long millis = total - stalledMillis.getOrDefault(each.name(), 0L);
      totals.put(each.name(), total);
      if (millis >= STALL_MILLIS) {
        incidents.report(
            Incident.WRITE_STALL,
            () ->
                "writers of the keyspace "
                    + each.name()
                    + " waited "
                    + millis
                    + " ms for flushes or compactions");
      }
    }
    stalledMillis = totals;
  }

  /// Returns the statistics of the layers' keyspaces and of the plain ones.
  public static List<KeyspaceStats> keyspaces(Store store, StoreStats stats) {
    Stream<KeyspaceStats> internal =
        stats.failed()
            ? Stream.empty()
            : store.layers().stream()
                .flatMap(layer -> store.layerKeyspaces(layer).values().stream())
                .map(Keyspace::stats);
    return Stream.concat(internal, stats.keyspaces().stream()).toList();
  }
}
