package dev.varve.server.session;

import dev.varve.server.shard.Shard;

/// Gives tests in other packages the shard of a service.
public final class Shards {
  private Shards() {}

  public static Shard of(Service service) {
    return service.shard;
  }
}
