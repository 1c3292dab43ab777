package dev.varve.server.redis.migration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.varve.Varve;
import dev.varve.kv.ByteSize;
import dev.varve.kv.StoreOptions;
import dev.varve.server.TestClient;
import dev.varve.server.TestServer;
import dev.varve.server.command.Args;
import dev.varve.server.compat.Contents;
import dev.varve.server.redis.wire.RequestParser;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Follows a scripted source. `LiveMigrationTest` follows real ones.
final class FollowingTest {
  private static final String ID = "a".repeat(40);

  private final ServerSocket listener = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
  private Socket link;
  private long offset = 100;

  FollowingTest() throws IOException {}

  @AfterEach
  void close() throws IOException {
    listener.close();
    if (link != null) {
      link.close();
    }
  }

  private TestClient follow(TestServer server) {
    TestClient client = server.connect();
    client.expect("REPLICAOF 127.0.0.1 " + listener.getLocalPort(), "OK");
    return client;
  }

  /// Accepts the replica's handshake, and returns its requests.
  private List<String> accept() throws IOException {
    if (link != null) {
      link.close();
    }
    link = listener.accept();
    RequestParser parser = new RequestParser(1 << 20);
    List<String> requests = new ArrayList<>();
    while (requests.isEmpty() || !requests.getLast().startsWith("PSYNC")) {
      Args request = parser.next(ByteBuffer.wrap(link.getInputStream().readNBytes(1)), true);
      if (request != null) {
        requests.add(
            IntStream.range(0, request.size())
                .mapToObj(request::text)
                .collect(Collectors.joining(" ")));
        write(request.is(0, "psync") ? "\n" : "+OK\r\n");
      }
    }
    return requests;
  }

  private void write(String bytes) throws IOException {
    link.getOutputStream().write(bytes.getBytes(ISO_8859_1));
  }

  private void snapshot(String records) throws IOException {
    write(
        "+FULLRESYNC "
            + ID
            + " 100\r\n\n$EOF:"
            + ID
            + "\r\n"
            + new String(Rdb.of(records), ISO_8859_1)
            + ID);
  }

  private void stream(String... commands) throws IOException {
    String bytes = String.join("\r\n", commands) + "\r\n";
    offset += bytes.length();
    write(bytes);
  }

  private static void awaitInfo(TestClient client, String line) {
    TestServer.await(() -> client.call("INFO").contains(line));
  }

  private void awaitApplied(TestClient client) {
    awaitInfo(client, "slave_repl_offset:" + offset + "\r");
  }

  @Test
  @Tag("slow")
  void the_password_is_sent_as_given_and_never_reported() throws IOException {
    try (TestServer server = new TestServer("http-port=off")) {
      String password = new String("gehéim".getBytes(UTF_8), ISO_8859_1);
      server.connect().expect("CONFIG SET masterauth \"geh\\xc3\\xa9im\"", "OK");
      TestClient client = follow(server);
      assertEquals("AUTH " + password, accept().getFirst());
      link.close();
      link = listener.accept();
      write("-ERR unknown command 'AUTH', with args beginning with: '" + password + "'\r\n");
      awaitInfo(client, "it answers AUTH with -ERR");
      assertFalse(client.call("INFO").contains("geh"));
    }
  }

  @Test
  void commands_of_the_source_need_no_permission_and_may_keep_a_trim_limit() throws IOException {
    try (TestServer server = new TestServer("http-port=off")) {
      TestClient client = follow(server);
      client.call("ACL SETUSER admin on >secret ~* +@all", "AUTH admin secret");
      client.expect("ACL SETUSER default reset", "OK");
      accept();
      snapshot("00 0161 0131");
      stream(
          "XADD s MAXLEN = 5 LIMIT 1 1-1 f v",
          "XADD s 1-2 f v",
          "XADD s 1-3 f v",
          "XTRIM s MAXLEN = 1 LIMIT 1",
          "RPUSH l a",
          "SORT l BY nosort GET * STORE sorted");
      awaitApplied(client);
      client.expect("XLEN s", "1");
      client.expect("LRANGE sorted 0 -1", "[1]");
    }
  }

  @Test
  void follows_across_a_restart_until_the_cut_over(@TempDir Path directory) throws IOException {
    StoreOptions options = StoreOptions.defaults().withMemory(ByteSize.ofMebibytes(64));
    try (TestServer server = new TestServer(Varve.open(directory, options), "http-port=off")) {
      server.connect().expect("CONFIG SET masterauth secret", "OK");
      server.connect().expect("SET stale 1", "OK");
      TestClient client = follow(server);
      client.expect("CONFIG GET masterauth", "[]");
      List<String> handshake = accept();
      assertEquals(
          List.of("AUTH secret", "PSYNC ? -1"), List.of(handshake.getFirst(), handshake.getLast()));
      snapshot("00 0161 0131");
      stream("INCR a", "SELECT 2", "MULTI", "RPUSH l x", "RPUSH l y", "EXEC", "PING");
      awaitApplied(client);
      write("MULTI\r\nRPUSH l unfinished\r\n");
      client.expect("KEYS *", "[a]");
      client.expectPart("SET b 1", "-READONLY");
      client.expectPart("EVAL \"return redis.call('del', 'a')\" 0", "-READONLY");
      client.expect("EVAL \"return redis.call('get', 'a')\" 0", "2");
    }
    try (TestServer server = new TestServer(Varve.open(directory, options), "http-port=off")) {
      TestClient client = server.connect();
      assertEquals("PSYNC " + ID + " " + (offset + 1), accept().getLast());
      write("+CONTINUE\r\n");
      stream("RPUSH l z");
      awaitApplied(client);
      client.expect(
          "ROLE", "[slave, 127.0.0.1, " + listener.getLocalPort() + ", connected, " + offset + "]");
      assertEquals(
          "[x, y, z, own]",
          client.call("REPLICAOF NO ONE", "SELECT 2", "RPUSH l own", "LRANGE l 0 -1"));
    }
    try (TestServer server = new TestServer(Varve.open(directory, options), "http-port=off")) {
      server.connect().expect("INCR a", "3");
    }
  }

  @Test
  void only_the_source_expires_keys() throws IOException {
    try (TestServer server = new TestServer("http-port=off")) {
      TestClient client = follow(server);
      accept();
      snapshot("fc e803000000000000 00 0161 0131");
      stream(
          "SET b 1 PXAT 2000",
          "SET c 1 PXAT 2000",
          "HSET h f v",
          "HPEXPIREAT h 2000 FIELDS 1 f",
          "SET d 1 PX 900000");
      awaitApplied(client);
      client.expect("KEYS *", "[d]");
      stream("PERSIST a", "PEXPIREAT b 4102444800000", "HPERSIST h FIELDS 1 f");
      awaitApplied(client);
      client.expect("EXISTS a b c d h", "4");
    }
  }

  @Test
  void an_unknown_command_stops_the_link_before_its_transaction() throws IOException {
    try (TestServer server = new TestServer("http-port=off")) {
      TestClient client = follow(server);
      accept();
      snapshot("");
      awaitApplied(client);
      stream("MULTI", "SET a 1", "BF.ADD j 1", "EXEC", "SET b 1");
      awaitInfo(client, "master_link_error:the source sent the command 'BF.ADD'");
      client.expect("DBSIZE", "0");
      client.expectPart("SET b 1", "-READONLY");
    }
  }

  private static String words(String format, int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> format.replace("#", "" + (10_000 + i)))
        .collect(Collectors.joining(" "));
  }

  @Test
  @Tag("slow")
  void commands_larger_than_a_batch_have_the_same_effect_in_steps() throws IOException {
    String wide = "#" + "x".repeat(100);
    List<String> commands = new ArrayList<>();
    for (int i = 0; i < 80; i++) {
      String members = words(i + 10 + wide, 100);
      commands.add("SADD s" + i % 2 + " " + members);
      commands.add("SADD all " + members);
      commands.add("RPUSH list " + members);
      commands.add("ZADD names " + words("0 " + (i + 10) + wide, 100));
      commands.add("ZADD scores " + words(i + "# " + i + wide, 100));
    }
    for (int i = 1; i <= 3000; i++) {
      commands.add("XADD stream " + i + " f " + "v".repeat(100));
    }
    commands.addAll(
        List.of(
            "SUNIONSTORE union s0 s1 none",
            "SDIFFSTORE difference all s0",
            "SINTERSTORE all all s1",
            "MULTI",
            "SADD many " + words("#", 2500),
            "SADD more " + words("#", 2500),
            "SUNIONSTORE s0 s0 s1",
            "ZREMRANGEBYSCORE scores (500000 7700000",
            "EXEC",
            "ZREMRANGEBYLEX names [11 (88",
            "ZPOPMAX names 150",
            "LTRIM list 3000 -4000",
            "XTRIM stream MINID 2900",
            "SET last 1"));
    try (TestServer server =
            new TestServer("http-port=off", "max-client-buffer=256KiB", "max-request=128KiB");
        TestServer direct = new TestServer("http-port=off")) {
      TestClient client = follow(server);
      accept();
      snapshot("");
      stream(commands.toArray(String[]::new));
      var _ = direct.connect().call(commands.toArray(String[]::new));
      awaitApplied(client);
      client.expect("REPLICAOF NO ONE", "OK");
      try (TestServer copy = Rdb.serve(Rdb.export(server))) {
        assertEquals(Contents.of(direct.server.port()), Contents.of(copy.server.port()));
      }
    }
  }

  @Test
  @Tag("slow")
  void a_large_command_without_steps_leads_to_a_new_snapshot() throws IOException {
    try (TestServer server =
        new TestServer("http-port=off", "max-client-buffer=256KiB", "max-request=128KiB")) {
      TestClient client = follow(server);
      accept();
      snapshot("");
      for (int i = 0; i < 8; i++) {
        stream("SADD s " + words(i + "#", 1000));
      }
      awaitApplied(client);
      stream("ZUNIONSTORE z 1 s");
      assertEquals("PSYNC ? -1", accept().getLast());
      client.expect("SCARD s", "8000");
      snapshot("00 0161 0131");
      TestServer.await(() -> client.call("GET a").equals("1"));
      write("*3\r\n$3\r\nSET\r\n$1\r\nb\r\n$300000\r\n");
      assertEquals("PSYNC ? -1", accept().getLast());
    }
  }

  @Test
  void a_followed_valkey_keeps_an_emptied_document() throws IOException {
    try (TestServer server = new TestServer("http-port=off")) {
      TestClient client = follow(server);
      accept();
      snapshot("");
      stream("JSON.SET j . [1]", "JSON.DEL j [0]", "JSON.ARRAPPEND j . 2");
      awaitApplied(client);
      client.expect("JSON.GET j", "[2]");
    }
  }

  @Test
  void a_part_of_a_snapshot_is_never_served() throws IOException {
    try (TestServer server = new TestServer("http-port=off")) {
      TestClient client = follow(server);
      accept();
      write("+FULLRESYNC " + ID + " 100\r\n$999999\r\nREDIS0009");
      for (int i = 1000; i < 3000; i++) {
        write("\0\4" + i + "\1v");
      }
      awaitInfo(client, "db0:keys=");
      client.expectPart("GET 1000", "-LOADING");
      client.expect("REPLICAOF NO ONE", "OK");
      client.expect("DBSIZE", "0");
    }
  }
}
