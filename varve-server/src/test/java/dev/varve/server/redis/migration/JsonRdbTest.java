package dev.varve.server.redis.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.TestClient;
import dev.varve.server.TestServer;
import dev.varve.server.redis.dump.Pieces;
import dev.varve.server.redis.dump.RdbReader;
import dev.varve.server.reply.CommandException;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Imports, exports, dumps and restores JSON documents.
final class JsonRdbTest {
  private static final String MODULE = " 81 45e25238df912c";
  private static final byte[] FILE =
      Rdb.of(
          ("07 0130" + MODULE + "00 0220 0201 024080 050161 024040 0202 0208 0207 0201 00")
              + ("07 0132" + MODULE + "02 05 03 5b325d 0201 050161 050162 00")
              + ("07 0133" + MODULE + "03 05 04 5b20335d 00")
              // An object with typed arrays of int8, uint16, float16 and bfloat16.
              + ("07 0134" + MODULE + "04 05 2c a5 617a 85 20 f5 f6 f93e00 62c3a9")
              + "6162 d848 42 ff01 6163 d845 42 ffff 6164 d854 42 003e 6165 da00010000 42 c03f 00");

  @Test
  void every_encoding_is_imported_and_survives_an_export() throws IOException {
    try (TestServer server = Rdb.serve(FILE)) {
      server.connect().expect("JSON.SET long $ '[\"" + "x".repeat(50_000) + "\",1]'", "OK");
      try (TestServer copy = Rdb.serve(Rdb.export(server))) {
        TestClient client = copy.connect();
        client.expect("JSON.GET 0", "{\"a\":[7,null]}");
        client.expect("JSON.MGET 2 3 .", "[[2], [3]]");
        client.expect("JSON.GET 4 $.z[0:4]", "[-1,true,null,1.5]");
        client.expect("JSON.STRLEN 4 .z[4]", "2");
        client.expect("JSON.GET 4 \"$['b','c','d','e']\"", "[[-1,1],[65535],[1.5],[1.5]]");
        client.expect(
            "EVAL \"return redis.call('restore', 'again', 0, redis.call('dump', 'long'))\" 0",
            "OK");
        client.expect("JSON.STRLEN again $.*", "[50000, null]");
      }
    }
  }

  @Test
  void a_corrupt_value_is_rejected_with_an_error() throws IOException {
    Random random = new Random(4);
    int rejected = 0;
    for (int i = 0; i < 3000; i++) {
      byte[] file = FILE.clone();
      file[9 + random.nextInt(file.length - 18)] = (byte) random.nextInt();
      try {
        new RdbReader(new ByteArrayInputStream(file), 1 << 20).readInto(new Discard());
      } catch (CommandException | EOFException _) {
        rejected++;
      }
    }
    assertTrue(rejected > 1000);
  }

  private static final class Discard implements RdbReader.Target {
    @Override
    public Pieces key(int database, byte[] name) {
      return (_, _) -> {};
    }

    @Override
    public void library(byte[] source) {}

    @Override
    public void skipped(String moduleType) {}
  }

  @Test
  void acl_categories_and_events_cover_documents() {
    try (TestServer server = new TestServer("http-port=off", "notify-keyspace-events=Ed")) {
      TestClient events = server.connect();
      var _ = events.call("SUBSCRIBE __keyevent@0__:json.set");
      TestClient client = server.connect();
      client.expect("ACL SETUSER app on nopass ~doc:* +@json", "OK");
      client.expect("AUTH app any", "OK");
      client.expect("JSON.SET doc:1 $ 1", "OK");
      client.expectPart("JSON.MSET doc:1 $ 2 other $ 2", "-NOPERM");
      client.expectPart("JSON.DEBUG MEMORY other", "-NOPERM");
      client.expectPart("GET doc:1", "-NOPERM");
      assertEquals("[message, __keyevent@0__:json.set, doc:1]", events.read());
    }
  }
}
