package dev.varve.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.datatype.Databases;
import dev.varve.server.redis.session.RedisService;
import dev.varve.server.service.Service;
import dev.varve.server.tuning.Tuning;
import dev.varve.server.writepath.Committer;
import dev.varve.server.writepath.LocalCommitter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/// A server on a free loopback port, with its store and clients.
public final class TestServer implements AutoCloseable {
  public final Store store;
  public final VarveServer server;
  private final List<TestClient> clients = new ArrayList<>();

  /// Serves a store in memory. Settings are written `key=value`.
  public TestServer(String... settings) {
    this(Varve.inMemory(StoreOptions.defaults().withMemory(ByteSize.ofMebibytes(128))), settings);
  }

  /// Takes ownership of `store`.
  public TestServer(Store store, String... settings) {
    this(store, new LocalCommitter(store), settings);
  }

  public TestServer(Store store, Committer committer, String... settings) {
    this(store, committer, Tuning.STANDARD, settings);
  }

  public TestServer(Store store, Committer committer, Tuning tuning, String... settings) {
    this.store = store;
    try {
      this.server = VarveServer.start(store, config(settings), committer, null, tuning);
    } catch (RuntimeException e) {
      store.close();
      throw e;
    }
  }

  public static ServerConfig config(String... settings) {
    ServerConfig config =
        ServerConfig.defaults()
            .with("port", "0")
            .with("http-port", "0")
            .with("password-iterations", "10")
            .with("login-timeout", "0");
    for (String setting : settings) {
      String[] parts = setting.split("=", 2);
      config = config.with(parts[0], parts[1]);
    }
    return config;
  }

  public RedisService redis() {
    return server.redis();
  }

  /// Runs `reader` on the shard's thread.
  public <T> CompletableFuture<T> readDatabases(Function<Databases, T> reader) {
    return redis().shard.call(() -> reader.apply(redis().ownDatabases().getFirst()));
  }

  public Service service() {
    return server.service();
  }

  public TestClient connect() {
    clients.add(new TestClient(server.port()));
    return clients.getLast();
  }

  public void sendAndAwaitArrival(TestClient client, String... requests) {
    long before = service().stats().inputBytes.sum();
    client.send(requests);
    await(() -> service().stats().inputBytes.sum() > before);
  }

  public static void await(BooleanSupplier condition) {
    long began = System.nanoTime();
    while (!condition.getAsBoolean()) {
      assertTrue(
          System.nanoTime() - began < TimeUnit.SECONDS.toNanos(90), "the condition never held");
      LockSupport.parkNanos(5_000_000);
    }
  }

  @Override
  public void close() {
    clients.forEach(TestClient::close);
    server.close();
    store.close();
  }
}
