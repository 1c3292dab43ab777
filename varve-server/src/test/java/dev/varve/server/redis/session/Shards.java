package dev.varve.server.redis.session;

import dev.varve.server.writepath.Shard;

/// Gives tests in other packages the shard of a service.
public final class Shards {
  private Shards() {}

  public static Shard of(Service service) {
    return service.shard;
  }
}
