package dev.varve.server.redis.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import dev.varve.server.TestClient;
import dev.varve.server.TestServer;
import dev.varve.server.VarveServer;
import dev.varve.server.compat.Contents;
import dev.varve.server.datatype.Databases;
import dev.varve.server.datatype.MemoryShard;
import dev.varve.server.redis.dump.Pieces;
import dev.varve.server.redis.dump.RdbReader;
import dev.varve.server.redis.script.StoredLibraries;
import dev.varve.server.reply.CommandException;
import dev.varve.server.writepath.StoreView;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Imports and exports RDB files.
final class RdbTest {
  @ParameterizedTest
  @CsvSource({
    "redis-6, 28, REDIS0011",
    "redis-7.2, 30, REDIS0011",
    "redis-8, 99, VALKEY080",
    "valkey-9, 99, VALKEY080"
  })
  @Tag("slow")
  void a_file_has_the_data_of_its_commands_and_survives_an_export(
      String name, int lines, String exportedAs) throws IOException {
    try (TestServer direct = new TestServer("http-port=off");
        TestServer imported = Rdb.serve(Rdb.resource(name + ".rdb"))) {
      String commands = new String(Rdb.resource("commands.txt"), UTF_8);
      direct
          .connect()
          .call(
              commands
                  .lines()
                  .limit(lines)
                  .filter(line -> !line.startsWith("#"))
                  .toArray(String[]::new));
      Map<String, String> expected = Contents.of(direct.server.port());
      assertEquals(expected, Contents.of(imported.server.port()));
      byte[] exported = Rdb.export(imported);
      assertEquals(exportedAs, new String(exported, 0, 9, UTF_8));
      try (TestServer again = Rdb.serve(exported)) {
        assertEquals(expected, Contents.of(again.server.port()));
      }
    }
  }

  @Test
  void the_oldest_encodings_are_read_and_expired_keys_left_out() throws IOException {
    byte[] file =
        Rdb.of(
            "09 0168 08 01 0161 0101 62 00 ff" // A zipmap with an unused byte.
                + "03 017a 02 0161 03312e35 0162 fe" // Scores as text.
                + "0a 016c 10 10000000 0d000000 0200 000161 03f3 ff" // A ziplist.
                + "fd 01000000 00 0178 0179" // Expired in 1970.
                + "f7 81 b5eb2dffbadd6c01 02 01 05 0161 00"); // A module's own data.
    Store store = Rdb.store();
    assertEquals(new RdbImport.Report(3, 1, 0, List.of("test_7rdb")), Rdb.load(store, file));
    try (TestServer server = new TestServer(store, "http-port=off")) {
      TestClient client = server.connect();
      client.expect("HGETALL h", "[a, b]");
      client.expect("ZRANGE z 0 -1 WITHSCORES", "[a, 1.5, b, inf]");
      client.expect("LRANGE l 0 -1", "[a, 2]");
      assertEquals("REDIS0009", new String(Rdb.export(server), 0, 9, UTF_8));
    }
  }

  @Test
  @Tag("slow")
  void values_larger_than_a_command_go_out_and_in() throws IOException {
    try (TestServer server = new TestServer("http-port=off")) {
      server
          .connect()
          .expect(
              "EVAL \"redis.call('xgroup', 'create', 'x', 'g', 0, 'mkstream')"
                  + " redis.call('setrange', 'b', 300000, 'end') for i = 1, 100 do local v = i .."
                  + " ('v'):rep(900) redis.call('rpush', 'l', v) redis.call('sadd', 's', v)"
                  + " redis.call('hset', 'h', i, v) redis.call('zadd', 'z', i % 7, v)"
                  + " redis.call('xadd', 'x', i, 'f', v) redis.call('set', i, v) end for i = 101,"
                  + " 1100 do redis.call('xadd', 'x', i, 'f', i) end redis.call('hpexpireat', 'h',"
                  + " 4102444800000, 'fields', 1, 9) redis.call('xreadgroup', 'group', 'g', 'a',"
                  + " 'count', 1050, 'streams', 'x', '>') return #redis.call('xreadgroup', 'group',"
                  + " 'g', 'b', 'streams', 'x', '>')\" 0",
              "1");
      try (TestServer copy = Rdb.serve(Rdb.export(server))) {
        assertEquals(Contents.of(server.server.port()), Contents.of(copy.server.port()));
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "07 016b 81 3016e5a289bef804 00|key 'k': the value has the type 'MBbloom--' of a Redis"
            + " module",
        "fe 10 00 016b 0176|key 'k': it is in database 16",
        "00 0161 0176|key 'a': it occurs twice",
        "02 016b 02 0161 0161|key 'k': Bad data format",
        "01 016b 01 80 1fffffff|key 'k': an element needs more than",
        "1f 016b|key 'k': Bad data format: unsupported RDB type 31",
        "f5 03 616263|Missing library metadata",
        "00 016b 3f|cut off",
        "ff 0100000000000000|checksum does not match",
        "ff 0000000000000000 2a|more data follows",
      })
  void a_rejected_file_leaves_nothing(String records, String problem) throws IOException {
    try (Store store = Rdb.store()) {
      String message =
          assertThrows(
                  MigrationException.class,
                  () -> Rdb.load(store, Rdb.of("00 0161 0176"), Rdb.of(records)))
              .getMessage();
      assertTrue(message.contains(problem), message);
      assertEquals(1, Rdb.load(store, Rdb.of("00 0161 0176")).keys());
      assertThrows(UsageException.class, () -> Rdb.load(store, Rdb.of("")));
    }
  }

  @Test
  void a_server_does_not_start_on_an_interrupted_import() throws IOException {
    Store store = Rdb.store();
    Rdb.load(store, Rdb.of("00 0161 0176"));
    new Bookmarks(new StoreView(store)).setImporting(true);
    assertThrows(UsageException.class, () -> VarveServer.start(store, TestServer.config()));
    Rdb.load(store, Rdb.of("00 0162 0176"));
    try (TestServer server = new TestServer(store, "http-port=off")) {
      server.connect().expect("KEYS *", "[b]");
    }
  }

  /// Without a checksum, damage reaches the decoders.
  @ParameterizedTest
  @ValueSource(strings = {"redis-6", "redis-8", "valkey-9"})
  @Tag("slow")
  void a_damaged_file_is_read_or_rejected(String name) throws IOException {
    byte[] original = Rdb.resource(name + ".rdb");
    Arrays.fill(original, original.length - 8, original.length, (byte) 0);
    Random random = new Random(1);
    int rejected = 0;
    int rounds = Integer.getInteger("varve.rounds", 300);
    for (int round = 0; round < rounds; round++) {
      byte[] file = original.clone();
      for (int i = random.nextInt(1, 4); i > 0; i--) {
        file[random.nextInt(file.length - 8)] = (byte) random.nextInt(256);
      }
      try {
        new RdbReader(new ByteArrayInputStream(file), 1 << 20)
            .readInto(new InMemory(new MemoryShard().databases()));
      } catch (CommandException | EOFException e) {
        rejected++;
      }
    }
    assertTrue(rejected > 0 && rejected < rounds, rejected + " were rejected");
  }

  private record InMemory(Databases databases) implements RdbReader.Target {
    @Override
    public Pieces key(int database, byte[] name) {
      return (_, change) -> {
        databases.begin(1);
        change.accept(databases.get(database).entry(name));
      };
    }

    @Override
    public void library(byte[] source) {
      StoredLibraries.nameOf(source);
    }

    @Override
    public void skipped(String moduleType) {
      assertEquals(9, moduleType.length());
    }
  }
}
