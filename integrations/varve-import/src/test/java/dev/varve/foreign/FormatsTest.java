package dev.varve.foreign;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.EngineKind;
import dev.varve.kv.ImportFormat;
import dev.varve.kv.ImportMode;
import dev.varve.kv.Keyspace;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.StoreLockedException;
import dev.varve.kv.UsageException;
import dev.varve.kv.VarveException;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.stream.Stream;
import jetbrains.exodus.ArrayByteIterable;
import jetbrains.exodus.bindings.StringBinding;
import jetbrains.exodus.env.Environment;
import jetbrains.exodus.env.Environments;
import jetbrains.exodus.env.StoreConfig;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.type.ByteArrayDataType;
import org.h2.mvstore.type.StringDataType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lmdbjava.ByteArrayProxy;
import org.lmdbjava.Dbi;
import org.lmdbjava.DbiFlags;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.Txn;
import org.mapdb.DB;
import org.mapdb.DBMaker;
import org.mapdb.Serializer;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/// A small store of each product comes in entry for entry and stays as it was; damaged, locked and
/// foreign ones are told.
@Tag("slow")
final class FormatsTest {
  private static final int ENTRIES = 3000;

  @TempDir Path directory;

  private static byte[] b(String text) {
    return text.getBytes(UTF_8);
  }

  private static byte[] key(int i) {
    return b(String.format("key %05d", i));
  }

  private static byte[] value(int i) {
    return b("value ".repeat(i % 20) + i);
  }

  private static ImportFormat format(String name) {
    return ServiceLoader.load(ImportFormat.class).stream()
        .map(ServiceLoader.Provider::get)
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  /** Every file of a directory with what it holds. */
  private static Map<String, Integer> files(Path of) throws IOException {
    Map<String, Integer> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(of)) {
      for (Path each : all.filter(Files::isRegularFile).toList()) {
        files.put(each.toString(), Arrays.hashCode(Files.readAllBytes(each)));
      }
    }
    return files;
  }

  private static void take(Store store, String name, Path path, String types) throws IOException {
    Map<String, Integer> before = files(path);
    try (ImportFormat.Opened opened = format(name).open(path, types)) {
      var _ =
          store.importFrom(opened.sources(), path, ImportMode.INTO_EMPTY, ProgressListener.NONE);
    }
    assertEquals(before, files(path), "nothing in it changed");
  }

  private static void requireNumbered(Store store, String keyspace, EngineKind engine) {
    Keyspace found = store.findKeyspace(keyspace).orElseThrow();
    assertEquals(engine, found.options().engine());
    assertEquals(ENTRIES, found.count());
    for (int i = 0; i < ENTRIES; i++) {
      assertArrayEquals(value(i), found.get(key(i)));
    }
  }

  private static void requireRefused(String name, Path path) throws IOException {
    Map<String, Integer> before = files(path);
    try (Store store = Varve.inMemory()) {
      Exception refused = assertThrows(Exception.class, () -> take(store, name, path, null));
      assertTrue(
          refused instanceof IOException || refused instanceof VarveException,
          () -> name + ": " + refused);
      assertEquals(List.of(), store.keyspaces());
    }
    assertEquals(before, files(path), "nothing in it changed");
  }

  /** Overwrites the middle of each file that a pattern names. */
  private static void damage(Path of, String pattern) throws IOException {
    int damaged = 0;
    try (var files = Files.newDirectoryStream(of, pattern)) {
      for (Path each : files) {
        byte[] bytes = Files.readAllBytes(each);
        Arrays.fill(bytes, 0, bytes.length, (byte) 0x5A);
        Files.write(each, bytes);
        damaged++;
      }
    }
    assertTrue(damaged > 0, pattern);
  }

  private void rocks(Path path) throws RocksDBException {
    RocksDB.loadLibrary();
    try (Options options = new Options().setCreateIfMissing(true);
        RocksDB db = RocksDB.open(options, path.toString());
        ColumnFamilyHandle other = db.createColumnFamily(new ColumnFamilyDescriptor(b("other")));
        FlushOptions flush = new FlushOptions()) {
      for (int i = 0; i < ENTRIES; i++) {
        db.put(key(i), value(i));
        if (i == ENTRIES / 2) {
          db.flush(flush);
        }
      }
      db.put(key(-1), value(1));
      db.delete(key(-1));
      db.put(other, b("k"), b("v"));
      // The rest is in its log.
    }
  }

  @Test
  void column_families_of_rocksdb_become_keyspaces() throws Exception {
    Path path = directory.resolve("rocks");
    rocks(path);
    try (Store store = Varve.inMemory()) {
      take(store, "rocksdb", path, null);
      requireNumbered(store, "default", EngineKind.LSM);
      assertArrayEquals(b("v"), store.keyspace("other").get(b("k")));
    }
    damage(path, "*.sst");
    requireRefused("rocksdb", path);
    damage(path, "MANIFEST-*");
    requireRefused("rocksdb", path);
  }

  /// Makes a database of RocksDB, and has it open until its input ends.
  static final class Holder {
    private Holder() {}

    public static void main(String[] args) throws Exception {
      RocksDB.loadLibrary();
      try (RocksDB _ = RocksDB.open(args[0])) {
        System.out.println("open");
        int _ = System.in.read();
      }
    }
  }

  @Test
  void a_database_of_rocksdb_that_another_process_has_open_is_refused() throws Exception {
    Path path = directory.resolve("rocks");
    Process holder =
        new ProcessBuilder(
                ProcessHandle.current().info().command().orElseThrow(),
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                Holder.class.getName(),
                path.toString())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try (BufferedReader said = holder.inputReader()) {
      assertEquals("open", said.readLine());
      assertThrows(StoreLockedException.class, () -> format("rocksdb").open(path, null).close());
    } finally {
      holder.getOutputStream().close();
      assertEquals(0, holder.waitFor());
    }
    format("rocksdb").open(path, null).close();
  }

  private static Env<byte[]> lmdb(Path path, EnvFlags... flags) {
    return Env.builder(ByteArrayProxy.PROXY_BA).mapSize(16 << 20).maxDbs(4).flags(flags).open(path);
  }

  private static void fill(Env<byte[]> env, Dbi<byte[]> into) {
    try (Txn<byte[]> txn = env.txnWrite()) {
      for (int i = 0; i < ENTRIES; i++) {
        boolean _ = into.put(txn, key(i), value(i));
      }
      txn.commit();
    }
  }

  @Test
  void databases_of_lmdb_become_keyspaces() throws Exception {
    Path path = Files.createDirectory(directory.resolve("lmdb"));
    try (Env<byte[]> env = lmdb(path)) {
      fill(
          env,
          env.dbiBuilder().name("users").defaultComparator().flags(DbiFlags.MDB_CREATE).open());
      env.dbiBuilder().name("empty").defaultComparator().flags(DbiFlags.MDB_CREATE).open();
      Dbi<byte[]> main = env.dbiBuilder().unnamed().defaultComparator().open();
      main.put(b("own"), b("entry"));
      main.put(b("zzz"), new byte[48]);
      byte[] likeOne = new byte[48];
      ByteBuffer.wrap(likeOne).putLong(40, -1);
      main.put(b("like"), likeOne);
    }
    Files.delete(path.resolve("lock.mdb"));
    try (Store store = Varve.inMemory()) {
      take(store, "lmdb", path, null);
      requireNumbered(store, "users", EngineKind.BTREE);
      assertEquals(0, store.findKeyspace("empty").orElseThrow().count());
      assertEquals(3, store.keyspace("default").count());
      assertArrayEquals(b("entry"), store.keyspace("default").get(b("own")));
      assertEquals(3, store.keyspaces().size());
    }
    damage(path, "data.mdb");
    requireRefused("lmdb", path);
  }

  @Test
  void a_file_of_lmdb_is_read_while_others_write_and_duplicates_are_told() throws Exception {
    Path file = directory.resolve("one.mdb");
    try (Env<byte[]> env = lmdb(file, EnvFlags.MDB_NOSUBDIR);
        Store store = Varve.inMemory()) {
      fill(env, env.dbiBuilder().unnamed().defaultComparator().open());
      // Within one process LMDB must not open a file twice, so the copy is what is read.
      Path copy = directory.resolve("copy.mdb");
      Files.copy(file, copy);
      take(store, "lmdb", copy, null);
      requireNumbered(store, "default", EngineKind.BTREE);
    }
    Path path = Files.createDirectory(directory.resolve("twice"));
    try (Env<byte[]> env = lmdb(path)) {
      Dbi<byte[]> many =
          env.dbiBuilder()
              .name("many")
              .defaultComparator()
              .flags(DbiFlags.MDB_CREATE, DbiFlags.MDB_DUPSORT)
              .open();
      many.put(b("k"), b("1"));
      many.put(b("k"), b("2"));
    }
    try (Store store = Varve.inMemory()) {
      UsageException refused =
          assertThrows(UsageException.class, () -> take(store, "lmdb", path, null));
      assertTrue(refused.getMessage().contains("several values under one key"));
      assertEquals(List.of(), store.keyspaces());
    }
  }

  @Test
  void maps_of_mapdb_become_keyspaces_and_any_other_collection_stops_the_import() throws Exception {
    Path file = directory.resolve("maps.db");
    try (DB db = DBMaker.fileDB(file.toFile()).make()) {
      Map<byte[], byte[]> tree =
          db.treeMap("tree", Serializer.BYTE_ARRAY, Serializer.BYTE_ARRAY).create();
      Map<String, Long> hash = db.hashMap("hash", Serializer.STRING, Serializer.LONG).create();
      for (int i = 0; i < ENTRIES; i++) {
        tree.put(key(i), value(i));
        hash.put("name " + i, (long) i);
      }
      Map<Object, Object> any =
          db.hashMap("any", db.getDefaultSerializer(), db.getDefaultSerializer()).create();
      any.put(7, "sieben");
      db.atomicLong("count").create().set(5);
    }
    try (Store store = Varve.inMemory()) {
      Imported.assertRejected(
          "'count' is of type AtomicLong",
          () -> {
            take(store, "mapdb", file, null);
            return null;
          });
      assertEquals(List.of(), store.keyspaces());
      try (ImportFormat.Opened opened = format("mapdb").open(file, null)) {
        var maps =
            opened.sources().stream().filter(each -> !each.keyspace().equals("count")).toList();
        store.importFrom(maps, file, ImportMode.INTO_EMPTY, ProgressListener.NONE);
      }
      requireNumbered(store, "tree", EngineKind.BTREE);
      assertEquals(ENTRIES, store.keyspace("hash").count());
      assertArrayEquals(
          ByteBuffer.allocate(8).putLong(7).array(), store.keyspace("hash").get(b("name 7")));
      assertArrayEquals(
          b("sieben"), store.keyspace("any").get(ByteBuffer.allocate(4).putInt(7).array()));
      assertThrows(UsageException.class, () -> take(store, "mapdb", file, "bytes"));
    }
    try (DB _ = DBMaker.fileDB(file.toFile()).make()) {
      assertThrows(StoreLockedException.class, () -> format("mapdb").open(file, null).close());
    }
    Files.writeString(directory.resolve("maps.db.wal.0"), "left by a kill");
    assertThrows(IOException.class, () -> format("mapdb").open(file, null).close());
    Files.delete(directory.resolve("maps.db.wal.0"));
    damage(directory, "maps.db");
    requireRefused("mapdb", file);
  }

  @Test
  void a_map_of_mapdb_with_other_objects_is_refused() throws Exception {
    Path file = directory.resolve("objects.db");
    try (DB db = DBMaker.fileDB(file.toFile()).make()) {
      Map<Object, Object> any =
          db.treeMap("any", db.getDefaultSerializer(), db.getDefaultSerializer()).create();
      any.put("k", 1.5);
    }
    requireRefused("mapdb", file);
  }

  @Test
  void maps_of_mvstore_become_keyspaces() throws Exception {
    Path file = directory.resolve("maps.mv");
    try (MVStore mv = MVStore.open(file.toString())) {
      MVMap<Object, Object> any = mv.openMap("any");
      for (int i = 0; i < ENTRIES; i++) {
        any.put(new String(key(i), UTF_8), value(i));
      }
      mv.commit();
      assertThrows(StoreLockedException.class, () -> format("mvstore").open(file, null).close());
    }
    try (Store store = Varve.inMemory()) {
      take(store, "mvstore", file, null);
      requireNumbered(store, "any", EngineKind.BTREE);
    }
    damage(directory, "maps.mv");
    requireRefused("mvstore", file);
  }

  @Test
  void types_that_mvstore_does_not_note_are_said_and_checked() throws Exception {
    Path file = directory.resolve("bytes.mv");
    try (MVStore mv = MVStore.open(file.toString())) {
      MVMap<byte[], byte[]> bytes =
          mv.openMap(
              "bytes",
              new MVMap.Builder<byte[], byte[]>()
                  .keyType(ByteArrayDataType.INSTANCE)
                  .valueType(ByteArrayDataType.INSTANCE));
      for (int i = 0; i < ENTRIES; i++) {
        bytes.put(key(i), value(i));
      }
    }
    for (String wrong : Arrays.asList(null, "object", "long", "bytes,long", "object,bytes")) {
      try (Store store = Varve.inMemory()) {
        UsageException refused =
            assertThrows(
                UsageException.class, () -> take(store, "mvstore", file, wrong), "" + wrong);
        assertTrue(refused.getMessage().contains("--types"), refused.getMessage());
        assertEquals(List.of(), store.keyspaces());
      }
    }
    try (Store store = Varve.inMemory()) {
      take(store, "mvstore", file, "bytes");
      requireNumbered(store, "bytes", EngineKind.BTREE);
      assertThrows(UsageException.class, () -> take(store, "mvstore", file, "text"));
      assertThrows(UsageException.class, () -> take(store, "mvstore", file, "bytes,bytes,bytes"));
    }
    Path mixed = directory.resolve("mixed.mv");
    try (MVStore mv = MVStore.open(mixed.toString())) {
      MVMap<String, byte[]> map =
          mv.openMap(
              "mixed",
              new MVMap.Builder<String, byte[]>()
                  .keyType(StringDataType.INSTANCE)
                  .valueType(ByteArrayDataType.INSTANCE));
      map.put("Zürich", b("See"));
    }
    try (Store store = Varve.inMemory()) {
      take(store, "mvstore", mixed, "string,bytes");
      assertArrayEquals(b("See"), store.keyspace("mixed").get(b("Zürich")));
    }
  }

  private static void xodus(Path path) {
    Environment environment = Environments.newInstance(path.toFile());
    environment.executeInTransaction(txn -> {
      var users = environment.openStore("users", StoreConfig.WITHOUT_DUPLICATES, txn);
      for (int i = 0; i < ENTRIES; i++) {
        boolean _ = users.put(txn, new ArrayByteIterable(key(i)), new ArrayByteIterable(value(i)));
      }
      var tries =
          environment.openStore("tries", StoreConfig.WITHOUT_DUPLICATES_WITH_PREFIXING, txn);
      boolean _ = tries.put(txn, new ArrayByteIterable(b("k")), StringBinding.stringToEntry("v"));
    });
    environment.close();
  }

  @Test
  void stores_of_xodus_become_keyspaces() throws Exception {
    Path path = directory.resolve("xodus");
    xodus(path);
    Environment open = Environments.newInstance(path.toFile());
    assertThrows(StoreLockedException.class, () -> format("xodus").open(path, null).close());
    open.close();
    try (Store store = Varve.inMemory()) {
      take(store, "xodus", path, null);
      requireNumbered(store, "users", EngineKind.BTREE);
      assertEquals(1, store.keyspace("tries").count());
    }
    // As a kill leaves it.
    Files.write(path.resolve("00000000000.xd"), new byte[100], StandardOpenOption.APPEND);
    try (Store store = Varve.inMemory()) {
      take(store, "xodus", path, null);
      requireNumbered(store, "users", EngineKind.BTREE);
    }
    damage(path, "*.xd");
    requireRefused("xodus", path);
  }

  @Test
  void what_is_none_is_refused() throws IOException {
    Path empty = Files.createDirectory(directory.resolve("empty"));
    Path text = Files.writeString(directory.resolve("text"), "ident,name\n".repeat(900));
    requireRefused("rocksdb", empty);
    requireRefused("lmdb", empty);
    requireRefused("xodus", empty);
    requireRefused("lmdb", text);
    requireRefused("mapdb", text);
    requireRefused("mvstore", text);
  }
}
