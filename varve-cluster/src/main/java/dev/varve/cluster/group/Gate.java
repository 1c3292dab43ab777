package dev.varve.cluster.group;

import dev.varve.kv.Change;
import java.util.List;

/// Restricts the replicas of a site that is not the primary.
///
/// @threads safe; no method may block
public interface Gate {
  /// Throws if the replica must not propose these changes. Changes from another site bypass it.
  void checkWrite(Replica replica, List<Change> changes);

  /// Throws if the replica's data must not be read.
  void checkRead(Replica replica);
}
