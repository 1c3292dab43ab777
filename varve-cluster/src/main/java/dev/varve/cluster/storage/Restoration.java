package dev.varve.cluster.storage;

import java.util.UUID;
import tools.jackson.databind.json.JsonMapper;

/// The backup that a cluster was created from. It is one value in shard 0.
///
/// @param name the series in each node's `backup-dir`
/// @param made the time of the restored cut, in milliseconds since 1970
/// @param cluster the id of the cluster that was backed up
/// @param pending whether data shards are still to be loaded
public record Restoration(String name, long number, long made, UUID cluster, boolean pending) {
  /// Returns a copy for a cluster that has loaded all its shards.
  public Restoration done() {
    return new Restoration(name, number, made, cluster, false);
  }

  static Restoration parse(byte[] stored) {
    return JsonMapper.shared().readValue(stored, Restoration.class);
  }

  byte[] toBytes() {
    return JsonMapper.shared().writeValueAsBytes(this);
  }
}
