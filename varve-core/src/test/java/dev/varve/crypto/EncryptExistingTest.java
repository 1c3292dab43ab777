package dev.varve.crypto;

import static dev.varve.crypto.Secrets.MARKER;
import static dev.varve.crypto.Secrets.bytes;
import static dev.varve.crypto.Secrets.content;
import static dev.varve.kv.ProgressListener.NONE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.StoreBuilder;
import dev.varve.Varve;
import dev.varve.fs.CrashImage;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.kv.ChangeFeed;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.EncryptionKey;
import dev.varve.kv.EncryptionKeyException;
import dev.varve.kv.EngineKind;
import dev.varve.kv.FeedOptions;
import dev.varve.kv.HistoryGoneException;
import dev.varve.kv.Resolution;
import dev.varve.kv.Snapshot;
import dev.varve.kv.Store;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.StoreLockedException;
import dev.varve.kv.StoreOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Encrypting an existing store and rotating its key, with a crash at every file operation.
final class EncryptExistingTest {
  private static final EncryptionKey KEY = EncryptionKey.generate();
  private static final EncryptionKey NEXT = EncryptionKey.generate();

  @TempDir Path directory;

  private StoreBuilder on(FileSystem fs) {
    return Varve.builder(directory).fileSystem(fs);
  }

  @Test
  @Tag("slow")
  void keeps_data_options_snapshots_prepared_transactions_and_consumers() throws IOException {
    StoreOptions options = StoreOptions.defaults().withLanes(2);
    Map<String, String> expected;
    long sequence;
    try (Store store = Varve.open(directory, options)) {
      store.keyspace("dropped");
      store.changes(FeedOptions.fromNow().withConsumer("behind")).close();
      Secrets.fill(store, 500);
      store.dropKeyspace("dropped");
      store.changes(FeedOptions.fromNow().withConsumer("current")).close();
      expected = content(store);
      sequence = store.lastSequence();
      assertThrows(StoreLockedException.class, Varve.builder(directory).key(KEY)::encrypt);
    }
    Files.writeString(directory.resolve("notes.encrypting"), "not Varve's");
    assertTrue(Varve.builder(directory).key(KEY).encrypt());
    assertFalse(Varve.builder(directory).key(KEY).encrypt());
    assertEquals(List.of(), Secrets.filesWithMarker(directory));
    String dataKey = Secrets.files(directory).get("DATAKEY");
    Varve.builder(directory).key(KEY).reencrypt();
    assertNotEquals(dataKey, Secrets.files(directory).get("DATAKEY"));
    assertTrue(Files.exists(directory.resolve("notes.encrypting")));

    try (Store store = Varve.builder(directory).key(KEY).open()) {
      assertEquals(expected, content(store));
      assertEquals(options, store.options());
      assertEquals(sequence, store.lastSequence());
      try (Snapshot snapshot = store.snapshot(MARKER)) {
        assertEquals(500, store.keyspace("bulk").at(snapshot).count());
      }
      assertEquals(Resolution.COMMITTED, store.commitPrepared(MARKER));
      assertArrayEquals(
          bytes(MARKER), store.keyspace(MARKER + "BTREE").get(bytes(MARKER + "prepared")));
      store.keyspace("bulk").put(bytes("new"), bytes("value"));
      assertFeeds(store, sequence);
    }
    try (Store store = Varve.builder(directory).key(KEY).open()) {
      assertFeeds(store, sequence);
      assertEquals(List.of(), store.verify(true, NONE).problems());
    }
  }

  private static void assertFeeds(Store store, long sequence) {
    try (ChangeFeed feed = store.changes(FeedOptions.fromNow().withConsumer("current"))) {
      assertEquals(sequence + 1, feed.next(Duration.ofMinutes(1)).sequence());
    }
    assertThrows(
        HistoryGoneException.class,
        () -> {
          try (ChangeFeed feed = store.changes(FeedOptions.fromNow().withConsumer("behind"))) {
            feed.poll();
          }
        });
  }

  private Map<String, String> fillSmall(StoreBuilder builder) {
    StoreOptions options = StoreOptions.defaults().withSegment(ByteSize.ofKibibytes(8));
    try (Store store = builder.options(options).open()) {
      for (EngineKind engine : List.of(EngineKind.HASH, EngineKind.BTREE, EngineKind.LSM)) {
        store.keyspace(engine.name(), Secrets.options(engine)).put(bytes(MARKER), bytes(MARKER));
      }
      return content(store);
    }
  }

  /** Returns what a kill and two kinds of power loss leave before each operation of the work. */
  private static List<MemoryFileSystem> images(MemoryFileSystem fs, Consumer<FileSystem> work) {
    List<MemoryFileSystem> images = Collections.synchronizedList(new ArrayList<>());
    CrashImage.Mode[] modes = CrashImage.Mode.values();
    work.accept(
        new FaultFileSystem(
            fs,
            operation -> {
              int seed = images.size();
              if (operation.kind().changes()) {
                images.add(fs.kill());
                images.add(fs.crash(new CrashImage(seed, CrashImage.Mode.NAMES_SUBSET)));
                images.add(fs.crash(new CrashImage(seed, modes[seed / 3 % modes.length])));
              }
            }));
    return images;
  }

  /** Opens the store with whichever of the two builders has its key; returns whether the second. */
  private static boolean opensWithSecond(
      Map<String, String> expected, StoreBuilder first, StoreBuilder second) {
    try (Store store = first.open()) {
      assertEquals(expected, content(store));
      return false;
    } catch (EncryptionKeyException _) {
      try (Store store = second.open()) {
        assertEquals(expected, content(store));
        assertEquals(
            List.of(),
            store.recovery().notices().stream()
                .filter(notice -> !notice.contains(".tmp"))
                .toList());
        return true;
      }
    }
  }

  private void assertNoPlaintext(MemoryFileSystem fs) throws IOException {
    for (String name : fs.list(directory)) {
      assertFalse(name.endsWith(".encrypting"), name);
      assertFalse(new String(fs.bytes(directory.resolve(name)), ISO_8859_1).contains(MARKER), name);
    }
  }

  @Test
  @Tag("slow")
  void crash_during_encryption_leaves_the_plain_or_the_encrypted_store() throws IOException {
    MemoryFileSystem fs = new MemoryFileSystem();
    Map<String, String> expected = fillSmall(on(fs));
    List<MemoryFileSystem> images = images(fs, cut -> on(cut).key(KEY).encrypt());
    int encrypted = 0;
    for (int i = 0; i < images.size(); i++) {
      MemoryFileSystem image = images.get(i);
      MemoryFileSystem again = image.kill();
      if (opensWithSecond(expected, on(image), on(image).key(KEY))) {
        assertNoPlaintext(image);
        encrypted++;
      }
      if (i % 7 == 0) {
        on(again).key(KEY).encrypt();
        assertNoPlaintext(again);
        assertTrue(opensWithSecond(expected, on(again), on(again).key(KEY)));
      }
    }
    assertTrue(encrypted > 20 && images.size() - encrypted > 20, encrypted + "/" + images.size());
  }

  @Test
  void crash_during_rotation_leaves_one_of_the_two_keys() {
    MemoryFileSystem fs = new MemoryFileSystem();
    Map<String, String> expected = fillSmall(on(fs).key(KEY));
    List<Boolean> rotated = new ArrayList<>();
    for (MemoryFileSystem image :
        images(
            fs,
            cut -> {
              try (Store store = on(cut).key(KEY).open()) {
                store.rotateKey(NEXT);
              }
            })) {
      rotated.add(opensWithSecond(expected, on(image).key(KEY), on(image).key(NEXT)));
    }
    assertTrue(rotated.contains(true) && rotated.contains(false));
    MemoryFileSystem synced = fs.crash(new CrashImage(1, CrashImage.Mode.SYNCED_ONLY));
    assertTrue(opensWithSecond(expected, on(synced).key(KEY), on(synced).key(NEXT)));
  }

  @Test
  void full_disk_leaves_the_plain_store_and_no_copy() throws IOException {
    MemoryFileSystem fs = new MemoryFileSystem();
    Map<String, String> expected = fillSmall(on(fs));
    List<String> names = fs.list(directory);
    long used = 0;
    for (String name : names) {
      used += fs.bytes(directory.resolve(name)).length;
    }
    fs.limit(used + 10_000);
    RuntimeException full = assertThrows(RuntimeException.class, on(fs).key(KEY)::encrypt);
    assertTrue(full instanceof DiskFullException || full instanceof StoreIoException, "" + full);
    assertEquals(names, fs.list(directory));
    assertFalse(opensWithSecond(expected, on(fs), on(fs).key(KEY)));
  }
}
