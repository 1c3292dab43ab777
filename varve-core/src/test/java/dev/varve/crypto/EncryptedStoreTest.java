package dev.varve.crypto;

import static dev.varve.crypto.Secrets.MARKER;
import static dev.varve.crypto.Secrets.bytes;
import static dev.varve.crypto.Secrets.content;
import static dev.varve.kv.ProgressListener.NONE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.KeyFile;
import dev.varve.Varve;
import dev.varve.fs.ForwardingFileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.fs.OsFileSystem;
import dev.varve.kv.BackupOptions;
import dev.varve.kv.Backups;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.EncryptionKey;
import dev.varve.kv.EncryptionKeyException;
import dev.varve.kv.FormatException;
import dev.varve.kv.ImportMode;
import dev.varve.kv.KeyProvider;
import dev.varve.kv.Keyspace;
import dev.varve.kv.RestorePoint;
import dev.varve.kv.SpillFile;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

final class EncryptedStoreTest {
  private static final EncryptionKey KEY = EncryptionKey.generate();
  private static final EncryptionKey OTHER = EncryptionKey.generate();

  @TempDir Path root;

  private Store open(String name, KeyProvider keys) {
    return Varve.builder(root.resolve(name)).key(keys).open();
  }

  private Map<String, String> fillAndCopy(Store store) throws IOException {
    Secrets.fill(store, 300);
    store.checkpoint(root.resolve("checkpoint"));
    store.backup(root.resolve("backups"), BackupOptions.defaults(), NONE);
    try (OutputStream out = Files.newOutputStream(root.resolve("all.export"))) {
      assertEquals(store.exportTo(out).bytes(), Files.size(root.resolve("all.export")));
    }
    return content(store);
  }

  private Map<String, String> createEncrypted() throws IOException {
    try (Store store = open("store", KEY)) {
      return fillAndCopy(store);
    }
  }

  private Backups backups(KeyProvider keys) {
    return Varve.backups(OsFileSystem.INSTANCE, root.resolve("backups"), keys);
  }

  private void assertOpensWith(Map<String, String> expected, String name, KeyProvider keys) {
    try (Store store = Varve.builder(root.resolve(name)).key(keys).readOnly().open()) {
      assertEquals(expected, content(store));
      assertEquals(List.of(), store.verify(true, NONE).problems());
    }
  }

  private void assertRejected(String message, Executable call) throws IOException {
    Map<String, String> before = Secrets.files(root);
    String found = assertThrows(EncryptionKeyException.class, call).getMessage();
    assertTrue(found.contains(message), found);
    assertTrue(before.equals(Secrets.files(root)), "files changed");
  }

  @Test
  @Tag("slow")
  void without_a_key_the_marker_is_in_every_kind_of_file() throws IOException {
    try (Store store = Varve.open(root.resolve("store"))) {
      fillAndCopy(store);
    }
    assertEquals(
        Set.of(
            "CATALOG", "seg", "snap", "sst", "blob", "manifest", "heap", "map", "data", "export"),
        Secrets.filesWithMarker(root).stream()
            .map(name -> name.replaceAll(".*[./\\\\]", ""))
            .collect(Collectors.toSet()));
  }

  @Test
  @Tag("slow")
  void with_a_key_the_marker_is_in_no_file_and_every_copy_opens() throws IOException {
    Map<String, String> expected = createEncrypted();
    assertTrue(backups(null).check(NONE).isSound());
    backups(null).restore(new RestorePoint.Newest(), root.resolve("restored"), NONE);
    Varve.salvage(root.resolve("store"), root.resolve("salvaged"), KEY, NONE);
    Path export = root.resolve("all.export");
    try (Store store = open("imported", KEY);
        InputStream in = Files.newInputStream(export)) {
      store.importFrom(in, export, ImportMode.INTO_EMPTY, NONE);
    }
    for (String name : List.of("store", "checkpoint", "restored", "salvaged", "imported")) {
      assertOpensWith(expected, name, KEY);
    }
    assertEquals(List.of(), Secrets.filesWithMarker(root));
    for (String name : Secrets.files(root).keySet()) {
      if (!name.matches("(restored|salvaged|imported).*")) {
        assertEquals(List.of(), Varve.inspect(root.resolve(name), KEY, 5).problems(), name);
      }
    }
  }

  @Test
  @Tag("slow")
  void wrong_or_missing_key_is_rejected_and_changes_no_byte() throws IOException {
    createEncrypted();
    Path store = root.resolve("store");
    Path to = root.resolve("new");
    Files.writeString(store.resolve("LOCK"), "as a crash left it");
    String wrong = KEY.id() + ", but the given key is " + OTHER.id();
    assertRejected(KEY.id() + ", and no key was given", () -> Varve.open(store));
    assertRejected("no key was given", () -> Varve.builder(store).readOnly().open());
    assertRejected("no key was given", () -> Varve.salvage(store, to, NONE));
    assertRejected("no key was given", () -> Varve.inspect(store.resolve("CATALOG"), 1));
    assertRejected("no key was given", () -> Varve.inspect(root.resolve("all.export"), 1));
    assertRejected(wrong, () -> open("store", OTHER));
    assertRejected(wrong, () -> Varve.builder(store).key(OTHER).reencrypt());
    assertRejected(wrong, () -> Varve.salvage(store, to, OTHER, NONE));
    assertRejected(wrong, () -> backups(OTHER).restore(new RestorePoint.Newest(), to, NONE));
    assertRejected("does not exist", () -> open("new", KeyFile.at(root.resolve("missing"))));
    assertRejected("does not find its own", () -> open("new", EncryptionKey::generate));
    KeyProvider failing =
        () -> {
          throw new IllegalStateException("service is down");
        };
    assertRejected("the key provider failed: service is down", () -> open("store", failing));
    assertFalse(Files.exists(to));
  }

  @Test
  void key_for_a_plain_store_is_rejected() throws IOException {
    Varve.open(root.resolve("store")).close();
    assertRejected("is not encrypted", () -> open("store", KEY));
    try (Store store = Varve.open(root.resolve("store"))) {
      assertEquals(Optional.empty(), store.keyId());
      assertThrows(UsageException.class, () -> store.rotateKey(KEY));
    }
  }

  @Test
  void rotation_runs_during_writes_and_retires_the_old_key() throws IOException {
    KeyFile keys = KeyFile.create(root.resolve("keys"));
    EncryptionKey first = keys.currentKey();
    Map<String, String> expected;
    try (Store store = open("store", keys)) {
      Keyspace keyspace = store.keyspace("k");
      store.backup(root.resolve("backups"), BackupOptions.defaults(), NONE);
      CompletableFuture<Void> writer =
          CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 20; i++) {
              keyspace.put(bytes("k" + i), bytes(MARKER));
              store.flush();
            }
          });
      for (int i = 0; i < 20; i++) {
        String id = keys.addKey().id();
        assertEquals(id, store.rotateKey());
        assertEquals(Optional.of(id), store.keyId());
      }
      writer.join();
      store.rotateKey(OTHER);
      store.backup(root.resolve("backups"), BackupOptions.defaults(), NONE);
      expected = content(store);
    }
    assertOpensWith(expected, "store", OTHER);
    assertRejected("give the right key", () -> open("store", keys));
    for (EncryptionKey key : List.of(first, OTHER)) {
      backups(key).restore(new RestorePoint.Backup(1), root.resolve(key.id()), NONE);
      open(key.id(), key).close();
    }
  }

  @Test
  void an_archived_log_is_encrypted_and_restores_with_the_key() throws IOException {
    Map<String, String> expected;
    try (Store store = open("store", KEY)) {
      store.archiveLog(root.resolve("backups"), NONE);
      store.keyspace("k").put(bytes("a"), bytes(MARKER));
      expected = content(store);
      store.archiveLog(root.resolve("backups"), NONE);
    }
    try (Stream<Path> files = Files.list(root.resolve("backups"))) {
      for (Path file : files.toList()) {
        assertFalse(Files.readString(file, StandardCharsets.ISO_8859_1).contains(MARKER));
      }
    }
    RestorePoint point = new RestorePoint.Newest();
    assertRejected("no key was given", () -> backups(null).restore(point, root.resolve("r"), NONE));
    backups(KEY).restore(new RestorePoint.Time(Instant.MAX).orEarlier(), root.resolve("r"), NONE);
    assertOpensWith(expected, "r", KEY);
  }

  @Test
  void restore_to_a_commit_needs_the_key() throws IOException {
    BackupOptions every = BackupOptions.defaults().withEveryCommit(true);
    Map<String, String> expected;
    RestorePoint point;
    try (Store store = open("store", KEY)) {
      Keyspace keyspace = store.keyspace("k");
      store.backup(root.resolve("backups"), every, NONE);
      keyspace.put(bytes("a"), bytes(MARKER));
      point = new RestorePoint.Commit(store.lastSequence());
      expected = content(store);
      keyspace.put(bytes("b"), bytes(MARKER));
      store.backup(root.resolve("backups"), every, NONE);
    }
    assertRejected("no key was given", () -> backups(null).restore(point, root.resolve("r"), NONE));
    backups(KEY).restore(point, root.resolve("r"), NONE);
    assertOpensWith(expected, "r", KEY);
  }

  @Test
  @Tag("slow")
  void salvage_needs_one_copy_of_the_data_key_and_no_catalog_or_map() throws IOException {
    Map<String, String> expected = createEncrypted();
    Path store = root.resolve("store");
    byte[] key = Files.readAllBytes(store.resolve("DATAKEY"));
    Arrays.fill(key, 0, 4096, (byte) 0);
    Files.write(store.resolve("DATAKEY"), key);
    assertThrows(CorruptionException.class, () -> open("store", KEY));
    for (String name : Secrets.files(store).keySet()) {
      if (name.matches("CATALOG|.*\\.map")) {
        Files.delete(store.resolve(name));
      }
    }
    Varve.salvage(store, root.resolve("salvaged"), KEY, NONE);
    try (Store salvaged = open("salvaged", KEY)) {
      // Without a catalog, keyspace names may be lost.
      List<String> values = List.copyOf(content(salvaged).values());
      assertTrue(values.size() >= expected.size(), values.size() + " of " + expected.size());
      assertTrue(values.stream().filter(MARKER.repeat(12_000)::equals).count() >= 5);
    }
    Files.delete(store.resolve("DATAKEY"));
    FormatException lost =
        assertThrows(FormatException.class, () -> Varve.salvage(store, root.resolve("n"), NONE));
    assertTrue(lost.getMessage().contains("DATAKEY is missing"), lost.getMessage());
  }

  @Test
  void export_moves_to_another_key_and_detects_damage() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (Store store = open("store", KEY)) {
      store.keyspace("k").put(bytes("a"), bytes(MARKER));
      store.exportTo(out);
    }
    byte[] export = out.toByteArray();
    try (Store plain = Varve.inMemory()) {
      assertThrows(
          EncryptionKeyException.class,
          () ->
              plain.importFrom(
                  new ByteArrayInputStream(export), root, ImportMode.INTO_EMPTY, NONE));
      plain.importFrom(decrypt(export), root, ImportMode.INTO_EMPTY, NONE);
      assertArrayEquals(bytes(MARKER), plain.keyspace("k").get(bytes("a")));
    }
    for (int at = 0; at < export.length; at++) {
      byte[] flipped = export.clone();
      flipped[at] ^= 1;
      for (byte[] bad :
          List.of(flipped, Arrays.copyOf(export, at), Arrays.copyOf(export, export.length + 1))) {
        assertThrows(CorruptionException.class, () -> Varve.checkExport(decrypt(bad), root, NONE));
      }
    }
  }

  private InputStream decrypt(byte[] export) {
    return Varve.decryptExport(new ByteArrayInputStream(export), root, KEY);
  }

  @Test
  void spill_file_is_encrypted_and_reads_from_any_position() throws IOException {
    MemoryFileSystem memory = new MemoryFileSystem();
    ForwardingFileSystem keepsSpills =
        new ForwardingFileSystem(memory) {
          @Override
          public void delete(Path path) throws IOException {
            if (!path.toString().contains("spill-")) {
              super.delete(path);
            }
          }
        };
    Random random = new Random(1);
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    try (Store store = Varve.builder(root).fileSystem(keepsSpills).key(KEY).open();
        SpillFile spill = store.createSpillFile()) {
      for (int i = 0; i < 40; i++) {
        byte[] more = bytes(MARKER.repeat(random.nextInt(500)) + i);
        spill.output().write(more);
        spill.output().flush();
        all.write(more);
        int from = random.nextInt(all.size() + 1);
        assertArrayEquals(
            Arrays.copyOfRange(all.toByteArray(), from, all.size()),
            spill.input(from).readAllBytes());
      }
      assertThrows(IOException.class, spill::map);
      String name = memory.list(root).getLast();
      String stored = new String(memory.bytes(root.resolve(name)), ISO_8859_1);
      assertTrue(name.startsWith("spill-") && stored.length() > 100_000);
      assertFalse(stored.contains(MARKER));
    }
  }

  @Test
  void a_users_file_named_like_the_data_key_is_left_alone() throws IOException {
    Files.writeString(root.resolve("DATAKEY"), "mine");
    assertThrows(FormatException.class, () -> Varve.builder(root).key(KEY).open());
    assertEquals(Map.of("DATAKEY", "mine"), Secrets.files(root));
  }
}
