package dev.varve.cluster.group;

import dev.varve.kv.Change;
import java.util.List;

/// Restricts the replicas of a cluster that must not serve every client: a new one, or a standby.
///
/// @threads safe; no method may block
public interface Gate {
  /// Throws if the replica must not propose these changes. Changes from another site bypass it.
  void checkWrite(Replica replica, List<Change> changes);

  /// Throws if the replica's data must not be read.
  void checkRead(Replica replica);

  /// Returns a gate that passes what both gates pass.
  default Gate and(Gate other) {
    return new Gate() {
      @Override
      public void checkWrite(Replica replica, List<Change> changes) {
        Gate.this.checkWrite(replica, changes);
        other.checkWrite(replica, changes);
      }

      @Override
      public void checkRead(Replica replica) {
        Gate.this.checkRead(replica);
        other.checkRead(replica);
      }
    };
  }
}
