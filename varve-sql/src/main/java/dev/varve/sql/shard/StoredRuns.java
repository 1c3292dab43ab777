package dev.varve.sql.shard;

import dev.varve.kv.Keyspace;
import dev.varve.kv.SortedRun;

/// The sorted runs that a shard has replicated. They outlast their transaction and their leader for
/// as long as an intent names them.
@FunctionalInterface
public interface StoredRuns {
  /// Returns a run for a batch to adopt. The caller closes it.
  SortedRun reopenRun(Keyspace keyspace, long id);
}
