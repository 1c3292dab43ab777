package dev.varve.foreign;

import static dev.varve.foreign.Imported.assertRejected;
import static dev.varve.foreign.Imported.bytes;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.Varve;
import dev.varve.kv.ImportFormat;
import dev.varve.kv.ImportMode;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.type.StringDataType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lmdbjava.ByteArrayProxy;
import org.lmdbjava.Dbi;
import org.lmdbjava.DbiFlags;
import org.lmdbjava.Env;
import org.mapdb.DB;
import org.mapdb.DBMaker;
import org.mapdb.Serializer;
import org.mapdb.serializer.SerializerCompressionWrapper;
import org.mapdb.serializer.SerializerString;

/// An LMDB, MapDB or MVStore import is exact, warns about what changes, or is rejected.
@Tag("slow")
final class MapExactnessTest {
  @TempDir Path path;

  private Env<byte[]> lmdb() {
    return Env.builder(ByteArrayProxy.PROXY_BA).mapSize(1 << 20).maxDbs(2).open(path);
  }

  @Test
  void lmdb_duplicates_leave_an_overwritten_keyspace_intact() throws Exception {
    try (Env<byte[]> env = lmdb()) {
      Dbi<byte[]> dbi =
          env.dbiBuilder()
              .name("a")
              .defaultComparator()
              .flags(DbiFlags.MDB_CREATE, DbiFlags.MDB_DUPSORT)
              .open();
      dbi.put(bytes("k"), bytes("1"));
      dbi.put(bytes("k"), bytes("2"));
    }
    try (Store store = Varve.inMemory();
        ImportFormat.Opened opened = new LmdbFormat().open(path, null)) {
      store.keyspace("a").put(bytes("old"), bytes("v"));
      assertThrows(
          UsageException.class,
          () ->
              store.importFrom(
                  opened.sources(), path, ImportMode.OVERWRITE, ProgressListener.NONE));
      assertArrayEquals(bytes("v"), store.keyspace("a").get(bytes("old")));
      assertEquals(1, store.keyspace("a").count());
    }
  }

  @Test
  void lmdb_without_a_usable_lock_is_rejected_when_a_writer_commits() throws Exception {
    writeLmdb();
    Files.delete(path.resolve("lock.mdb"));
    try (ImportFormat.Opened opened = new LmdbFormat().open(path, null)) {
      assertRejected(
          "is being written",
          () -> {
            opened.sources().getFirst().readTo((_, _) -> writeLmdb());
            return null;
          });
    }
  }

  private void writeLmdb() {
    try (Env<byte[]> env = lmdb()) {
      env.dbiBuilder()
          .name("a")
          .defaultComparator()
          .flags(DbiFlags.MDB_CREATE, DbiFlags.MDB_INTEGERKEY)
          .open()
          .put(new byte[4], bytes("v"));
    }
  }

  @Test
  void lmdb_integer_keys_are_reported() throws Exception {
    writeLmdb();
    Imported.from(new LmdbFormat(), path, "a", null).assertWarns("key order");
  }

  @Test
  void mapdb_rejects_unrecorded_serializers_and_reports_order_and_expiry() throws Exception {
    Path file = path.resolve("maps.db");
    try (DB db = DBMaker.fileDB(file.toFile()).make()) {
      db.hashMap(
              "wrapped", Serializer.STRING, new SerializerCompressionWrapper<>(Serializer.STRING))
          .create()
          .put("k", "hello");
      db.treeMap("custom", new SerializerString() {}, Serializer.STRING).create().put("k", "hello");
      db.hashMap("plain", Serializer.STRING, Serializer.STRING).create().put("k", "hello");
      db.hashMap("cache", Serializer.STRING, Serializer.STRING)
          .expireAfterCreate(3_600_000)
          .expireAfterGet(3_600_000)
          .create()
          .put("k", "hello");
      db.treeMap("signed", Serializer.INTEGER, Serializer.STRING)
          .create()
          .putAll(Map.of(-1, "a", 1, "b"));
    }
    ImportFormat format = new MapDbFormat();
    assertRejected("serializer", () -> Imported.from(format, file, "wrapped", null));
    assertRejected("serializer", () -> Imported.from(format, file, "custom", null));
    assertEquals(
        new Imported(Map.of("k", "hello"), ""), Imported.from(format, file, "plain", null));
    Imported.from(format, file, "cache", null).assertWarns("expiry");
    Imported.from(format, file, "signed", null).assertWarns("key order");
  }

  @Test
  void mapdb_leaves_out_expired_entries_and_its_file_unchanged() throws Exception {
    Path file = path.resolve("maps.db");
    try (DB db = DBMaker.fileDB(file.toFile()).make()) {
      var cache =
          db.hashMap("cache", Serializer.STRING, Serializer.STRING)
              .expireAfterCreate(300)
              .expireAfterUpdate(3_600_000)
              .create();
      cache.put("renewed", "first");
      cache.put("renewed", "second");
      cache.put("expired", "old");
    }
    byte[] before = Files.readAllBytes(file);
    Thread.sleep(310);
    Imported imported = Imported.from(new MapDbFormat(), file, "cache", null);
    assertEquals(Map.of("renewed", "second"), imported.entries());
    imported.assertWarns("left out (1)");
    assertArrayEquals(before, Files.readAllBytes(file));
  }

  @Test
  void an_unreadable_mvstore_map_does_not_block_the_others() throws Exception {
    Path file = path.resolve("maps.mv");
    try (MVStore store = MVStore.open(file.toString())) {
      store
          .openMap(
              "odd",
              new MVMap.Builder<String, String>()
                  .keyType(StringDataType.INSTANCE)
                  .valueType(StringDataType.INSTANCE))
          .put("k", "hello");
      store.openMap("plain").put("k", "hello");
      store.openMap("broken").put("k", "\uD800");
      store.openMap("signed").putAll(Map.of(-1L, "a", 1L, "b"));
    }
    ImportFormat format = new MvStoreFormat();
    assertRejected("'odd'", () -> Imported.from(format, file, "odd", null));
    assertRejected("surrogate", () -> Imported.from(format, file, "broken", null));
    assertEquals(
        new Imported(Map.of("k", "hello"), ""), Imported.from(format, file, "plain", null));
    Imported.from(format, file, "signed", null).assertWarns("key order");
  }
}
