package dev.varve.server.writepath;

import dev.varve.kv.KeyspaceOptions;
import dev.varve.server.tuning.Tuning;

/// A shard's data as a command sees it: the store plus the writes that it has not applied yet.
///
/// A command that throws leaves no writes behind. A batch that cannot be committed is discarded.
///
/// @threads the shard's thread only
public interface View {
  /// Returns the server's internal table of this name, creating it if necessary. Call it at
  /// startup; the handle is valid as long as the shard.
  Table table(String name, KeyspaceOptions options);

  /// Returns a number that changes whenever writes are discarded or the store may have changed
  /// through another leader. Anything cached from the tables must then be read again.
  long epoch();

  /// Returns the thresholds and shortcuts of the server that owns the data.
  default Tuning tuning() {
    return Tuning.STANDARD;
  }

  /// Runs `action` if the writes made at this point of the current command are undone.
  default void onRollback(Runnable action) {}

  /// Declares that the current command has changed state in memory, so that a [CacheMiss] must no
  /// longer end it.
  default void proceed() {}
}
