package dev.varve.server;

import dev.varve.kv.Store;
import dev.varve.server.cluster.Cluster;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.redis.admin.Commands;
import dev.varve.server.redis.session.CommandTable;
import dev.varve.server.redis.session.RedisService;
import dev.varve.server.service.Service;
import dev.varve.server.stats.ServerStats;
import dev.varve.server.tuning.Tuning;
import dev.varve.server.writepath.Committer;
import org.jspecify.annotations.Nullable;

/// A server without its listeners. It starts and stops the shared parts and Redis's in the order in
/// which they wait for each other.
record Services(Service shared, RedisService redis) implements AutoCloseable {
  static Services open(
      Store store,
      ServerConfig config,
      Committer committer,
      @Nullable Cluster cluster,
      Tuning tuning) {
    CommandTable commands = Commands.all();
    ServerStats stats = new ServerStats(commands.stats());
    Service shared = new Service(store, config, stats, committer, cluster, tuning);
    return new Services(shared, new RedisService(shared, commands, committer));
  }

  void start() {
    redis.start();
    shared.start();
    redis.serveForwardedSessions();
  }

  /// Stops all threads, after the listeners have closed. The store stays open.
  @Override
  public void close() {
    redis.disconnect();
    shared.sql().close();
    redis.stopTransactions();
    shared.stopWorkers();
    redis.stopWorkers();
    shared.shard.close();
    redis.close();
    shared.close();
  }
}
