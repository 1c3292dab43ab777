package dev.varve.server.compat;

import dev.varve.Varve;
import dev.varve.kv.Durability;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.server.VarveServer;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.redis.client.RespClient;
import java.nio.file.Path;

/// A server on free ports and a store that does not sync, with one connected client.
public record ScratchServer(Store store, VarveServer server, RespClient client)
    implements AutoCloseable {
  public static final String HOST = "127.0.0.1";

  /// Starts a server; `settings` alternates names and values.
  public static ScratchServer start(Path directory, String... settings) {
    ServerConfig config =
        ServerConfig.defaults().with("port", "0").with("password-iterations", "1000");
    for (int i = 0; i < settings.length; i += 2) {
      config = config.with(settings[i], settings[i + 1]);
    }
    Store store =
        Varve.open(
            directory.resolve("store"), StoreOptions.defaults().withDurability(Durability.NONE));
    VarveServer server = VarveServer.start(store, config);
    return new ScratchServer(store, server, RespClient.connect(HOST, server.port()));
  }

  @Override
  public void close() {
    client.close();
    server.close();
    store.close();
  }
}
