package dev.varve.server;

import dev.varve.format.FormatPage;
import dev.varve.kv.Keyspace;
import org.junit.jupiter.api.Test;

/// Compares the examples of the server's pages in `docs/format` with what a server stores.
final class ServerPagesTest {
  @Test
  void data_and_users_are_as_their_pages_say() {
    try (TestServer server = new TestServer();
        TestClient client = server.connect()) {
      client.expect("SET motd hi PXAT 4102444800000", "OK");
      client.expect("HSET user name ada", "1");
      client.expect("ACL SETUSER ada on nopass ~cache:* +get", "OK");
      FormatPage.read("server-data").requireEntries("keys", stored(server, "keys"));
      FormatPage.read("server-data").requireEntries("expiry", stored(server, "expiry"));
      client.expect("FUNCTION LOAD \"#!lua name=a\\nredis.register_function('f',redis.log)\"", "a");
      byte[] library = {'f', 'a'};
      FormatPage.read("server-functions")
          .require("library", library, stored(server, "state").get(library));
      client.expect("REPLICAOF 127.0.0.1 0", "OK");
      byte[] source = {'R'};
      FormatPage.read("server-migration")
          .require("source", source, stored(server, "state").get(source));
      FormatPage.read("server-users").requireEntries("user", stored(server, "users"));
    }
  }

  private static Keyspace stored(TestServer server, String name) {
    return server.store.findLayerKeyspace("redis", name).orElseThrow();
  }
}
