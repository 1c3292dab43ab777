package dev.varve.cluster.upgrade;

import dev.varve.cluster.storage.Charter;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Raises a cluster to today's version. The leader of shard 0 replicates the result in one entry,
/// after which the nodes of earlier releases do not start on the data.
public final class CharterUpgrade {
  private CharterUpgrade() {}

  /// Returns the charter that must replace the stored one, or null if that is current.
  ///
  /// @param stored null in a cluster of release 0.1.1, which gets its id here
  public static @Nullable Charter of(@Nullable Charter stored) {
    if (stored == null) {
      return new Charter(Charter.VERSION, UUID.randomUUID(), 0);
    }
    return stored.version() < Charter.VERSION
        ? new Charter(Charter.VERSION, stored.id(), stored.awaitedVoters())
        : null;
  }
}
