package dev.varve.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Codecs;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests `drop`, `compact`, `consumers`, completion and quoting in the shell.
final class MaintenanceTest {
  @TempDir Path store;

  private Ran varve(String line) {
    return Ran.varve(
        Stream.concat(Stream.of("-d", store.toString()), Shell.words(line).stream())
            .toArray(String[]::new));
  }

  private String ok(String line) {
    Ran ran = varve(line);
    assertEquals(0, ran.code(), ran.toString());
    return ran.text();
  }

  @Test
  void drop_removes_only_an_explicitly_named_keyspace() {
    ok("put -k a k v");
    ok("put -k b k v");
    assertEquals(2, Ran.withInput("use a\ndrop\n", "-d", store.toString(), "shell").code());
    Json.check(ok("--json drop -k a"));
    assertEquals(1, varve("drop -k a").code());
    assertEquals("v\n", ok("get -k b k"));
  }

  @Test
  void compact_reclaims_deleted_entries() {
    try (Store open = Varve.open(store)) {
      Keyspace keyspace = open.keyspace("a");
      Random random = new Random(1);
      for (int i = 0; i < 100; i++) {
        byte[] value = new byte[1000];
        random.nextBytes(value);
        keyspace.put(new byte[] {(byte) i}, value, Durability.NONE);
      }
      open.flush();
      keyspace.deleteRange(KeyRange.atLeast(new byte[] {1}));
    }
    Json.check(ok("--json compact"));
    try (Store open = Varve.open(store)) {
      assertEquals(1, open.keyspace("a").count());
      assertTrue(open.keyspace("a").stats().fileBytes() < 20_000);
    }
    assertEquals(1, varve("compact -k missing").code());
  }

  @Test
  void a_consumer_is_listed_and_forgotten() {
    ok("put -k a k v");
    ok("changes --consumer index");
    assertEquals("{\"consumer\":\"index\",\"position\":2}\n", ok("--json consumers"));
    assertEquals(2, varve("consumers forget").code());
    ok("consumers forget index");
    assertEquals("", ok("--json consumers"));
  }

  @Test
  void reading_commands_share_the_store_with_other_readers() {
    ok("put -k a k v");
    try (Store _ = Varve.builder(store).readOnly().open()) {
      List.of(
              "get -k a k",
              "scan -k a",
              "count -k a",
              "dump -k a",
              "keyspaces",
              "stats",
              "doctor",
              "verify --deep",
              "export -",
              "changes",
              "snapshots",
              "prepared",
              "consumers")
          .forEach(this::ok);
      assertEquals(4, varve("put -k a k w").code());
    }
  }

  @Test
  void the_keyspaces_of_layers_are_listed_on_request_and_compacted() {
    try (Store open = Varve.open(store)) {
      open.layerKeyspace("app", "rows", KeyspaceOptions.of(EngineKind.LSM));
      open.expiringKeyspace("sessions", Codecs.STRING, Codecs.STRING);
    }
    assertTrue(varve("keyspaces").err().contains("--all"));
    assertTrue(ok("keyspaces --all").contains("sessions"));
    assertTrue(ok("compact").contains("rows"));
  }

  @Test
  void a_snapshot_can_be_dumped() {
    ok("put -k a k old");
    ok("snapshots create s");
    ok("put -k a k new");
    assertEquals("k\told\n", ok("dump -k a --at s"));
  }

  @Test
  void zstandard_keyspaces_are_readable() {
    ok("put -k a k v");
    ok("switch -k a --engine lsm --option compression=zstd");
    assertEquals("v\n", ok("get -k a k"));
  }

  @Test
  @Tag("slow")
  void help_and_completion_cover_all_commands() {
    assertEquals(ok("help"), ok("--help get"));
    assertTrue(ok("completion").contains("--delimiter"));
  }

  @Test
  void the_shell_keeps_json_and_backslashes() {
    for (String value :
        List.of(
            "{\"name\":\"Ada\"}",
            "{\"a b\": [1, \"it's } \\\" \\n\"]}",
            "[\"x\", {}]",
            "{tag}:1",
            "[open")) {
      Ran ran =
          Ran.withInput(
              "# it's a comment\nput -k k ada " + value + " -q\nget -k k ada\n",
              "-d",
              store.toString(),
              "shell");
      assertEquals(0, ran.code(), ran.toString());
      assertEquals(value + "\n", ran.text());
    }
    assertEquals(List.of("C:\\temp"), Shell.words("\"C:\\temp\""));
    assertThrows(UsageException.class, () -> Shell.words("put ada {\"name\":\"Ada\""));
  }
}
