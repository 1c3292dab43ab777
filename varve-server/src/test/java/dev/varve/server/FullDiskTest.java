package dev.varve.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.fs.MemoryFileSystem;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Fills a server's volume, empties it, and requires that no acknowledged write is lost, no
/// rejected one appears, and writes resume.
@Tag("slow")
class FullDiskTest {
  /// How to add an item, count the items and remove them. `#` is its number and `$` its value.
  private record Workload(String add, String count, String remove) {}

  private static final List<Workload> WORKLOADS =
      List.of(
          new Workload("SET k# $", "DBSIZE", "DEL k#"),
          new Workload("SET k# $ EX 10000", "DBSIZE", "FLUSHDB"),
          new Workload("RPUSH list $", "LLEN list", "DEL list"),
          new Workload("HSET hash f# $", "HLEN hash", "HDEL hash f#"),
          new Workload("RPUSH list $", "LLEN list", "LPOP list #"),
          new Workload("XADD stream * f $", "XLEN stream", "XTRIM stream MAXLEN 0"));

  @TempDir Path directory;
  private MemoryFileSystem volume = new MemoryFileSystem();
  private Random random = new Random(1);

  private TestServer start() {
    return new TestServer(Varve.builder(directory).fileSystem(volume).open());
  }

  private boolean add(TestClient client, Workload workload, int number, int valueBytes) {
    byte[] noise = new byte[valueBytes * 3 / 4];
    random.nextBytes(noise);
    String value = Base64.getEncoder().encodeToString(noise);
    String reply = client.call(workload.add.replace("#", "" + number).replace("$", value));
    assertTrue(!reply.startsWith("-") || reply.startsWith("-NOSPACE"), reply);
    return !reply.startsWith("-");
  }

  /// With it, FLUSHDB cannot discard everything at once.
  private static void keepKeyInOtherDatabase(TestClient client) {
    client.expect("SELECT 1", "OK");
    client.expect("SET other database", "OK");
    client.expect("SELECT 0", "OK");
  }

  private void rounds(long bytes, int valueBytes, List<Workload> workloads) {
    volume.limit(bytes);
    TestServer server = start();
    try {
      for (Workload workload : workloads) {
        TestClient client = server.connect();
        keepKeyInOtherDatabase(client);
        int items = 0;
        // Deleted collections and databases are removed in the background.
        for (long end = System.nanoTime() + 60_000_000_000L; ; ) {
          assertTrue(System.nanoTime() < end, items + " items of " + workload);
          if (add(client, workload, items, valueBytes)) {
            items++;
          } else if ((long) items * valueBytes > bytes / 2) {
            break;
          }
        }
        if (random.nextBoolean()) {
          MemoryFileSystem killed = volume.kill();
          server.close();
          volume = killed;
          server = start();
          client = server.connect();
        }
        client.expect(workload.count, "" + items);
        for (int i = 0; i < (workload.remove.contains("#") ? items : 1); i++) {
          String reply = client.call(workload.remove.replace(" #", "").replace("#", "" + i));
          assertTrue(!reply.startsWith("-"), i + " of " + items + " in " + workload + ": " + reply);
        }
        client.expect(workload.count, "0");
        client.expect("FLUSHALL", "OK");
        TestServer running = server;
        TestServer.await(() -> running.service().notReadyReasons().isEmpty());
      }
      assertEquals("OK", server.connect().call("SET k v"));
    } finally {
      server.close();
    }
  }

  @Test
  void full_volume_is_emptied_and_fills_again() {
    rounds(8 << 20, 60_000, WORKLOADS.subList(0, 4));
  }

  @Tag("soak")
  @Test
  void full_volumes_of_random_sizes() {
    long first = Long.getLong("varve.seed", 0);
    for (long seed = first; seed < first + Integer.getInteger("varve.fullDiskRuns", 5); seed++) {
      random = new Random(seed);
      volume = new MemoryFileSystem();
      List<Workload> workloads = new ArrayList<>(WORKLOADS);
      Collections.shuffle(workloads, random);
      try {
        rounds(random.nextInt(8, 33) << 20, 1000 << random.nextInt(7), workloads);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("-Dvarve.seed=" + seed, e);
      }
    }
  }

  /// Packed values lose elements by puts alone.
  @ParameterizedTest
  @ValueSource(ints = {40, 2000})
  void elements_are_removed_from_a_full_volume(int elements) {
    volume.limit(8 << 20);
    try (TestServer server = start()) {
      TestClient client = server.connect();
      for (int i = 1; i <= elements; i++) {
        for (String add :
            List.of(
                "RPUSH l #",
                "HSET h # v",
                "SADD s #",
                "ZADD z # #",
                "ZADD lex 0 #",
                "XADD x #-0 f v")) {
          client.call(add.replace("#", "" + i));
        }
      }
      client.expect("JSON.SET j $ [1,2,3,4,5,6,7,8]", "OK");
      client.expect("XGROUP CREATE x g 0", "OK");
      client.call("XREADGROUP GROUP g c COUNT 20 STREAMS x >");
      int items = 0;
      while (add(client, WORKLOADS.getFirst(), items, 60_000) || items < 100) {
        items++;
      }
      volume.limit((8 << 20) - (600 << 10));
      String removals =
"""
LPOP l, RPOP l, BLPOP l 1, BRPOP l 1, LMPOP 1 l LEFT, BLMPOP 1 1 l LEFT, LREM l 1 20, LTRIM l 1 -2,
HDEL h 1, HGETDEL h FIELDS 1 2, SREM s 1, SPOP s, ZREM z 20, ZPOPMIN z, ZPOPMAX z, BZPOPMIN z 1, BZPOPMAX z 1,
ZMPOP 1 z MIN, BZMPOP 1 1 z MIN, ZREMRANGEBYRANK z 0 0, ZREMRANGEBYSCORE z 21 21, ZREMRANGEBYLEX lex [2 [2,
XACK x g 1, XDEL x 9, XDELEX x IDS 1 10, XACKDEL x g IDS 1 11, XTRIM x MINID 3, XGROUP DELCONSUMER x g c, XGROUP DESTROY x g,
JSON.DEL j $[0], JSON.FORGET j $[0], JSON.ARRPOP j, JSON.ARRTRIM j $ 1 2, JSON.CLEAR j\
""";
      assertEquals(
          List.of(),
          Stream.of(removals.split(",\\s"))
              .map(each -> each + ": " + client.call(each).replaceAll(" .*", ""))
              .filter(each -> each.contains(": -"))
              .toList());
      client.expect("LLEN l", "" + (elements - 9));
      assertTrue(client.call("RPUSH l more").startsWith("-NOSPACE"));
    }
  }
}
