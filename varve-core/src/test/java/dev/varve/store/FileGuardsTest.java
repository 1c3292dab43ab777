package dev.varve.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.base.Bytes;
import dev.varve.base.Checksum;
import dev.varve.engine.Engine;
import dev.varve.engine.EngineRun;
import dev.varve.export.ExportWriter;
import dev.varve.export.ExportedKeyspace;
import dev.varve.format.EditFile;
import dev.varve.format.Envelope;
import dev.varve.format.FileKind;
import dev.varve.format.StoreId;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.ByteSlice;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.EngineKind;
import dev.varve.kv.FormatException;
import dev.varve.kv.ImportMode;
import dev.varve.kv.IngestedFile;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.MutationWriter;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.store.commit.StoreCore;
import dev.varve.store.state.Catalog;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Catalogs and engine files with valid checksums and impossible content. The byte layouts are in
/// `docs/format`.
final class FileGuardsTest {
  private final MemoryFileSystem fs = new MemoryFileSystem();
  private final BudgetFixture budget = new BudgetFixture(8 << 20, false);

  private void create(EngineKind engine) {
    try (Store store = budget.open(fs)) {
      BudgetFixture.fill(store.keyspace("k", KeyspaceOptions.of(engine)), 0, 1);
      store.flush();
    }
  }

  private Path file(String namePart) throws IOException {
    return StoreFixture.DIRECTORY.resolve(
        fs.list(StoreFixture.DIRECTORY).stream()
            .filter(name -> name.contains(namePart))
            .findFirst()
            .orElseThrow());
  }

  private void assertCorrupt(String text) {
    CorruptionException e = assertThrows(CorruptionException.class, () -> budget.open(fs));
    assertTrue(e.toString().contains(text), e.toString());
    assertEquals(List.of(), fs.openFiles());
  }

  private static List<byte[]> parts(String hex) {
    return Arrays.stream(hex.replace(" ", "").split("/", -1))
        .map(HexFormat.of()::parseHex)
        .toList();
  }

  /** Edits are separated by semicolons and their parts by slashes. */
  @ParameterizedTest
  @CsvSource({
    "LSM, 0101/0101, an edit in one part",
    "LSM, 040009, an edit of the version before",
    "LSM, 63, tag 99",
    "LSM, 0180, a number",
    "LSM, 808008, 131072",
    "LSM, 0463, level 99",
    "LSM, 0300 01010101010101010101, a seed",
    "LSM, 0300 01010101010101010101 0000000000000000 00 09, a key of 9 bytes",
    "LSM, 0300 01010101010101010101 0000000000000000 00 0109 0201, an sstable",
    "BTREE, 0101808004 02010302 040100, a record of totals",
    "BTREE, 0101808002 02010302 0400, slabs of 32768",
    "BTREE, 0101808004 02010302 0400 07010000 0161 054000000000, a first leaf",
    "BTREE, 0101808004 02010302 0400 07020000 0161 054000000000, a large value",
    "BTREE, 0101808004 020103020400 0701000000054000000000;020203020400 0701000000054100000000, a"
        + " duplicate name"
  })
  void impossible_edits_are_corruption(EngineKind engine, String hex, String text)
      throws IOException {
    create(engine);
    Path path = file(engine == EngineKind.LSM ? ".manifest" : ".map");
    Envelope old = Envelope.read(path, fs.bytes(path));
    fs.delete(path);
    var place = new EditFile.Place(fs, path, old.kind(), old.store(), 1, old.number());
    String[] edits = hex.split(";", -1);
    try (EditFile file = EditFile.create(place, 0, parts(edits[0]).iterator())) {
      for (int i = 1; i < edits.length; i++) {
        file.append(parts(edits[i]));
      }
    }
    assertCorrupt(text);
  }

  @ParameterizedTest
  @CsvSource({
    "LSM,1,0,location of keyspace 1's manifest",
    "BTREE,1,0,location of keyspace 1's map",
    "HASH,1,0,state of 20 bytes",
    "HASH,20,7,commit and length",
    "HASH,20,16,checksum"
  })
  void an_impossible_engine_state_is_corruption(
      EngineKind engine, int length, int flipped, String text) throws IOException {
    create(engine);
    Catalog was = Catalog.read(fs, file("CATALOG"));
    Catalog.Entry old = was.keyspaces().getFirst();
    byte[] state = Arrays.copyOf(old.engineState(), length);
    state[flipped] ^= (byte) 0x80;
    var entry = new Catalog.Entry(old.files(), old.flushedThrough(), state, "k", old.options());
    new Catalog(
            was.store(),
            was.edition(),
            0,
            was.catalogThrough(),
            was.durableThrough(),
            was.nextKeyspace(),
            was.incarnation(),
            was.segments(),
            was.options(),
            List.of(),
            List.of(),
            List.of(entry))
        .write(fs, StoreFixture.DIRECTORY);
    assertCorrupt(text);
  }

  @ParameterizedTest
  @CsvSource({"-1,1,a field of", "3,1,3 more bytes", "0,-1,a count"})
  void impossible_catalog_fields_are_corruption(int moreBytes, int lanes, String text)
      throws IOException {
    create(EngineKind.HASH);
    byte[] old = fs.bytes(file("CATALOG"));
    byte[] bytes = Arrays.copyOf(old, old.length + moreBytes);
    Bytes.putInt(bytes, Envelope.SIZE + 24, lanes);
    Bytes.putInt(bytes, bytes.length - 4, Checksum.of(bytes, 0, bytes.length - 4));
    fs.replaceBytes(file("CATALOG"), bytes);
    assertCorrupt(text);
  }

  @Test
  void a_huge_catalog_is_not_read(@TempDir Path directory) throws IOException {
    try (var sparse = new RandomAccessFile(directory.resolve("CATALOG").toFile(), "rw")) {
      sparse.setLength(257 << 20);
    }
    assertTrue(
        assertThrows(CorruptionException.class, () -> Varve.open(directory))
            .toString()
            .contains("at most"));
  }

  /** Sets a field and corrects the masked checksum at `to`, which covers the bytes from `from`. */
  private void setField(Path path, int at, int value, int from, int to) throws IOException {
    byte[] bytes = fs.bytes(path);
    int mask = Bytes.getInt(bytes, to) ^ Checksum.of(bytes, from, to - from);
    Bytes.putInt(bytes, at, value);
    Bytes.putInt(bytes, to, mask ^ Checksum.of(bytes, from, to - from));
    fs.replaceBytes(path, bytes);
  }

  @Test
  void an_impossible_slab_size_is_corruption() throws IOException {
    create(EngineKind.BTREE);
    setField(file(".heap"), Envelope.SIZE, 5000, Envelope.SIZE, Envelope.SIZE + 8);
    assertCorrupt("5000 bytes");
  }

  @Test
  void a_wrong_entry_count_in_a_snapshot_file_is_corruption() throws IOException {
    create(EngineKind.HASH);
    byte[] bytes = fs.bytes(file("ks-"));
    int options = Envelope.SIZE + 4 + "k".length();
    int block = options + 4 + Bytes.getInt(bytes, options) + 4;
    setField(file("ks-"), block + 4, 2, block, block + 12 + Bytes.getInt(bytes, block));
    assertCorrupt("2 entries of keyspace 1");
  }

  @ParameterizedTest
  @CsvSource({"0,0,named twice", "1,1,of the log", "1,0,overlap"})
  void an_ingest_that_contradicts_its_files_is_corruption(int second, int seedError, String text)
      throws IOException {
    try (Store store = budget.open(fs)) {
      int id = store.keyspace("k").id();
      StoreCore core = ((OpenStore) store).core();
      Engine engine = Objects.requireNonNull(core.keyspaceTable().find(id)).engine();
      try (EngineRun a = engine.newRun();
          EngineRun b = engine.newRun()) {
        List<IngestedFile> files = new ArrayList<>();
        for (EngineRun load : Arrays.asList(a, b)) {
          load.append(new ByteSlice().wrap(new byte[1]), new ByteSlice().wrap(new byte[1]));
          load.finish();
          load.describe(id, new MutationWriter(0), files);
        }
        IngestedFile other = files.get(second);
        files.set(
            1, new IngestedFile(other.number(), other.fileBytes(), 1, other.seed() + seedError));
        MutationWriter commit = new MutationWriter(1024);
        commit.ingest(id, files);
        ReplayGuardsTest.appendUnchecked(store, commit);
        CorruptionException e =
            assertThrows(CorruptionException.class, () -> budget.open(fs.kill()));
        assertTrue(e.toString().contains(text), e.toString());
      }
    }
  }

  @Test
  void an_unknown_option_in_an_export_is_a_format_error() throws IOException {
    var out = new ByteArrayOutputStream();
    var export =
        new ExportWriter(
            out,
            Envelope.of(FileKind.EXPORT, new StoreId(1, 2), 0, 0, 0),
            List.of(new ExportedKeyspace("k", "cipher=aes\n")));
    export.endKeyspace();
    export.end();
    try (Store store = budget.open(fs)) {
      assertThrows(
          FormatException.class,
          () ->
              store.importFrom(
                  new ByteArrayInputStream(out.toByteArray()),
                  Path.of("export"),
                  ImportMode.INTO_EMPTY,
                  ProgressListener.NONE));
      assertEquals(List.of(), store.keyspaces());
    }
  }
}
