package dev.varve.cli.transfer;

import dev.varve.cli.command.StoreAccess;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.Meter;
import dev.varve.cli.load.RemoteLoad;
import dev.varve.kv.Cursor;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import dev.varve.server.VarveServer;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.redis.client.RemoteImport;
import dev.varve.server.redis.client.RemoteStore;
import dev.varve.server.redis.client.RespClient;
import java.io.IOException;
import java.util.UUID;

/// Imports into a running server. The source first goes into a scratch store, which verifies it,
/// and is then copied with ordinary commands, so the user's permissions and replication apply.
final class ServerImport implements StoreAccess, AutoCloseable {
  private static final String REDIS_LAYER = "redis";

  /// Holds only the times of a server's last backup and verification.
  private static final String SCHEDULE_LAYER = "server";

  private static final int BATCH_ENTRIES = 1000;

  private final Console console;
  private final StoreAccess server;
  private final ScratchStore scratch;

  ServerImport(StoreAccess server, Console console) throws IOException {
    this.server = server;
    this.console = console;
    // A wrong address or password should not wait for the whole source to be read.
    try (Lease lease = server.existing()) {
      var _ = lease.store().options();
    }
    scratch = ScratchStore.open(4);
  }

  @Override
  public Lease existing() {
    return new Lease(scratch.store(), false);
  }

  @Override
  public Lease existingOrNew() {
    return existing();
  }

  @Override
  public void publish() {
    Store source = scratch.store();
    try (Lease lease = server.existing();
        Meter meter = console.meter()) {
      Store target = lease.store();
      check(source, target);
      try {
        source.keyspaces().forEach(keyspace -> copy(keyspace, target, meter));
        if (source.layers().contains(REDIS_LAYER)) {
          copyRedis(source, target, meter);
        }
      } catch (RuntimeException e) {
        meter.wipe();
        console.note("the import is incomplete; the server keeps what it has received");
        throw e;
      }
    }
  }

  private static void check(Store source, Store target) {
    for (String layer : source.layers()) {
      if (layer.equals(REDIS_LAYER)) {
        new RemoteImport(target).requireNoRedisKeys();
      } else if (!layer.equals(SCHEDULE_LAYER)) {
        throw new UsageException(
            "an export with internal keyspaces ("
                + layer
                + ") cannot be added to a running server,"
                + " so nothing was imported; stop it and use -d DIR, or move tables as Parquet");
      }
    }
    for (Keyspace keyspace : source.keyspaces()) {
      if (target.findKeyspace(keyspace.name()).filter(found -> found.count() > 0).isPresent()) {
        throw new UsageException(
            "the server's keyspace '"
                + keyspace.name()
                + "' is not empty, so nothing was imported");
      }
    }
  }

  private static void copy(Keyspace keyspace, Store target, Meter meter) {
    String name = keyspace.name();
    RemoteLoad load =
        new RemoteLoad(
            target,
            () ->
                target
                    .findKeyspace(name)
                    .orElseGet(() -> target.keyspace(name, keyspace.options())),
            BATCH_ENTRIES);
    long done = 0;
    try (Cursor cursor = keyspace.cursor()) {
      for (boolean valid = cursor.seekToFirst(); valid; valid = cursor.next()) {
        load.put(cursor.key(), cursor.value());
        if (++done % BATCH_ENTRIES == 0) {
          meter.step("sending " + name, "entries", done, -1);
        }
      }
    }
    var _ = load.flush();
  }

  /// Only a server can read Redis values, so a private one runs on the scratch store.
  private static void copyRedis(Store source, Store target, Meter meter) {
    String password = UUID.randomUUID().toString();
    ServerConfig config =
        ServerConfig.defaults()
            .with("port", "0")
            .with("http-port", "off")
            .with("password", password)
            .with("password-iterations", "1000")
            .with("reset-default-user", "true");
    try (VarveServer reader = VarveServer.start(source, config);
        Store from =
            RemoteStore.over(RespClient.connect("127.0.0.1", reader.port()), null, password)) {
      new RemoteImport(target).copyRedis(from, keys -> meter.step("sending", "keys", keys, -1));
    }
  }

  @Override
  public void close() throws IOException {
    scratch.close();
  }
}
