package dev.varve.foreign;

import static dev.varve.foreign.Imported.assertRejected;
import static dev.varve.foreign.Imported.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.ImportFormat;
import dev.varve.kv.ImportMode;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.StoreLockedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.BuiltinComparator;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.StringAppendOperator;
import org.rocksdb.TtlDB;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/// A RocksDB import is exact, warns about what changes, or is rejected.
@Tag("slow")
final class RocksExactnessTest {
  @TempDir Path path;
  private final Options options = new Options().setCreateIfMissing(true);

  @AfterEach
  void closeOptions() {
    options.close();
  }

  private RocksDB open() throws RocksDBException {
    return RocksDB.open(options, path.toString());
  }

  private Imported imported() throws IOException {
    return Imported.from(new RocksFormat(), path, "default", null);
  }

  private Path newest(String glob) throws IOException {
    try (var files = Files.newDirectoryStream(path, glob)) {
      TreeSet<Path> all = new TreeSet<>();
      files.forEach(all::add);
      return all.last();
    }
  }

  private void editOptions(String regex, String replacement) throws IOException {
    Path file = newest("OPTIONS-*");
    Files.writeString(file, Files.readString(file).replaceAll(regex, replacement));
  }

  private void fill() throws RocksDBException {
    try (RocksDB db = open()) {
      for (int i = 0; i < 5000; i++) {
        db.put(bytes("key" + i), bytes("value"));
      }
    }
  }

  private void merge(String delimiter, boolean ttl) throws RocksDBException {
    try (StringAppendOperator operator = new StringAppendOperator(delimiter)) {
      options.setMergeOperator(operator);
    }
    try (RocksDB db = ttl ? TtlDB.open(options, path.toString(), 3600, false) : open()) {
      db.put(bytes("k"), bytes("a"));
      db.merge(bytes("k"), bytes("b"));
    }
  }

  @Test
  void the_documented_example_imports_everything() throws Exception {
    fill();
    try (Store store = Varve.inMemory()) {
      try (ImportFormat.Opened source = new RocksFormat().open(path, null)) {
        store.importFrom(source.sources(), path, ImportMode.INTO_EMPTY, ProgressListener.NONE);
        source.sources().forEach(each -> each.warnings().forEach(System.err::println));
      }
      assertEquals(5000, store.keyspace("default").count());
    }
  }

  @Test
  void an_unknown_merge_operator_is_rejected() throws Exception {
    merge(",", false);
    editOptions("merge_operator=.*", "merge_operator=Custom");
    assertRejected("merge_operator", this::imported);
  }

  @Test
  void a_flipped_log_bit_is_rejected_and_a_torn_tail_is_reported() throws Exception {
    options.setParanoidChecks(false);
    fill();
    Path file = newest("*.log");
    byte[] log = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(log, log.length - 3));
    assertEquals(4999, imported().entries().size());
    imported().assertWarns("incomplete record");
    log[1000] ^= 1;
    Files.write(file, log);
    assertRejected("checksum", this::imported);
  }

  @Test
  void a_separate_log_directory_is_used_and_required(@TempDir Path other) throws Exception {
    options.setWalDir(other.resolve("wal").toString());
    fill();
    Files.writeString(path.resolve("app.log"), "started up");
    Files.writeString(path.resolve("20260101.log"), "started up");
    assertEquals(5000, imported().entries().size());
    Files.move(other.resolve("wal"), other.resolve("moved"));
    assertRejected("wal_dir", this::imported);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " ", ", ", "\t", "\n", ";", "{", "}", ":#\\n", "é"})
  void append_delimiters_are_exact(String delimiter) throws Exception {
    merge(delimiter, false);
    assertEquals(Map.of("k", "a" + delimiter + "b"), imported().entries());
  }

  @Test
  void an_unrecorded_delimiter_must_be_given() throws Exception {
    merge("", false);
    editOptions("rocksdb_version=.*", "rocksdb_version=6.2.2");
    assertRejected("--types append=", this::imported);
    assertEquals(
        Map.of("k", "a+b"),
        Imported.from(new RocksFormat(), path, "default", "append=+").entries());
  }

  @Test
  void values_in_blob_files_are_imported() throws Exception {
    options.setEnableBlobFiles(true);
    try (RocksDB db = open()) {
      db.put(bytes("k"), bytes("v"));
      db.compactRange();
    }
    assertEquals(new Imported(Map.of("k", "v"), ""), imported());
  }

  @Test
  void ttl_timestamps_are_removed() throws Exception {
    merge(" ", true);
    assertEquals(Map.of("k", "a b"), imported().entries());
    imported().assertWarns("expiry is dropped");
  }

  @Test
  void expired_entries_are_left_out_and_an_unknown_time_to_live_must_be_given() throws Exception {
    try (RocksDB db = open()) {
      byte[] old =
          ByteBuffer.allocate(5)
              .order(ByteOrder.LITTLE_ENDIAN)
              .put((byte) 'v')
              .putInt((int) Instant.now().getEpochSecond() - 7200)
              .array();
      db.put(bytes("expired"), old);
    }
    options.setDisableAutoCompactions(true);
    merge(" ", true);
    assertEquals(Map.of("k", "a b"), imported().entries());
    editOptions("ttl=3600;", "");
    assertRejected("--types ttl=SECONDS", this::imported);
    Imported live = Imported.from(new RocksFormat(), path, "default", "ttl=3600");
    assertEquals(Map.of("k", "a b"), live.entries());
    live.assertWarns("left out (1)");
    assertEquals(
        Map.of("expired", "v", "k", "a b"),
        Imported.from(new RocksFormat(), path, "default", "ttl=0").entries());
  }

  @Test
  void a_column_family_that_the_options_file_lacks_is_imported() throws Exception {
    try (RocksDB db = open();
        ColumnFamilyHandle late =
            db.createColumnFamily(new ColumnFamilyDescriptor(bytes("late")))) {
      db.put(late, bytes("k"), bytes("v"));
    }
    editOptions("(?s)\\[CFOptions \"late\"\\].*", "");
    assertEquals(Map.of("k", "v"), Imported.from(new RocksFormat(), path, "late", null).entries());
  }

  @Test
  void a_reverse_comparator_is_reported() throws Exception {
    options.setComparator(BuiltinComparator.REVERSE_BYTEWISE_COMPARATOR);
    fill();
    imported().assertWarns("key order");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void wide_columns_are_rejected_in_the_log_and_in_files() throws Exception {
    // The Java API cannot write entities. This batch puts k = {c: v}.
    byte[] entity = {0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0, 0, 0x16, 1, 'k', 6, 1, 1, 1, 'c', 1, 'v'};
    try (RocksDB db = open();
        WriteBatch batch = new WriteBatch(entity);
        WriteOptions write = new WriteOptions()) {
      db.write(write, batch);
    }
    assertRejected("wide columns", this::imported);
    try (RocksDB db = open()) {
      db.compactRange();
    }
    assertRejected("wide columns", this::imported);
    try (RocksDB db = open()) {
      db.put(bytes("k"), bytes(""));
    }
    assertEquals(new Imported(Map.of("k", ""), ""), imported());
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void a_database_open_in_this_process_keeps_its_lock() throws Exception {
    try (RocksDB _ = open()) {
      assertThrows(StoreLockedException.class, this::imported);
      Process other =
          new ProcessBuilder(
                  ProcessHandle.current().info().command().orElseThrow(),
                  "-cp",
                  System.getProperty("java.class.path"),
                  FormatsTest.Holder.class.getName(),
                  path.toString())
              .redirectErrorStream(true)
              .start();
      other.getOutputStream().close();
      String output = new String(other.getInputStream().readAllBytes(), UTF_8);
      assertEquals(1, other.waitFor(), output);
      assertTrue(output.contains("LOCK"), output);
    }
  }
}
