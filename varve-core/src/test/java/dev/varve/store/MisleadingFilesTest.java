package dev.varve.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.base.Bytes;
import dev.varve.base.Checksum;
import dev.varve.base.InlineBackground;
import dev.varve.format.Envelope;
import dev.varve.format.FilesNumber;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.FormatException;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.store.state.Catalog;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/// Files whose checksums are right and that no store wrote: what the fuzz rig found is here in its
/// least form.
final class MisleadingFilesTest {
  private static final Path CATALOG = StoreFixture.DIRECTORY.resolve("CATALOG");

  private static Catalog.Entry with(Catalog.Entry entry, int id, String name, String options) {
    return new Catalog.Entry(id, entry.flushedThrough(), entry.engineState(), name, options);
  }

  /** Opens a store whose catalog was written with other keyspaces. */
  private static CorruptionException refusal(
      int nextKeyspace, String options, UnaryOperator<List<Catalog.Entry>> change)
      throws IOException {
    CorruptionException refused = refusal(CorruptionException.class, nextKeyspace, options, change);
    assertEquals(CATALOG, refused.file());
    return refused;
  }

  private static <T extends Throwable> T refusal(
      Class<T> expected,
      int nextKeyspace,
      String options,
      UnaryOperator<List<Catalog.Entry>> change)
      throws IOException {
    MemoryFileSystem fs = StoreFixture.memory();
    InlineBackground background = new InlineBackground();
    try (Store store = StoreFixture.openInline(fs, StoreOptions.defaults(), background)) {
      store.keyspace("a").put(new byte[] {1}, new byte[] {2});
      store.flush();
    }
    Catalog was = Catalog.read(fs, CATALOG);
    new Catalog(
            was.store(),
            was.edition() + 1,
            was.createdMillis(),
            was.catalogThrough(),
            was.durableThrough(),
            nextKeyspace,
            was.incarnation(),
            was.segments(),
            was.options() + options,
            was.consumers(),
            was.dropped(),
            change.apply(was.keyspaces()))
        .write(fs, StoreFixture.DIRECTORY);
    return assertThrows(
        expected,
        () -> StoreFixture.openInline(fs, StoreOptions.defaults(), new InlineBackground()));
  }

  @Test
  void an_unknown_option_in_the_catalog_is_a_format_error() throws IOException {
    for (String option : List.of("cipher=aes\n", "memory=much\n", "engine=columns\n")) {
      assertEquals(CATALOG, refusal(FormatException.class, 2, option, entries -> entries).file());
      assertEquals(
          CATALOG,
          refusal(
                  FormatException.class,
                  2,
                  "",
                  entries -> List.of(with(entries.getFirst(), 1, "a", option)))
              .file());
    }
  }

  @Test
  void a_catalog_with_a_keyspace_that_has_no_number_yet_is_damaged() throws IOException {
    String options = "engine=rbtree\n";
    for (int number : new int[] {Integer.MIN_VALUE, 0, 2, Integer.MAX_VALUE}) {
      CorruptionException refused =
          refusal(2, "", entries -> List.of(with(entries.getFirst(), number, "a", options)));
      assertEquals("" + number, refused.found());
    }
  }

  @Test
  void a_catalog_with_two_keyspaces_of_one_name_is_damaged() throws IOException {
    CorruptionException refused =
        refusal(
            3,
            "",
            entries -> {
              List<Catalog.Entry> twice = new ArrayList<>(entries);
              twice.add(with(entries.getFirst(), 2, "a", entries.getFirst().options()));
              return twice;
            });
    assertEquals("one that came before", refused.found());
  }

  /// Numbers are never given twice, so a store in which keyspaces come and go has large ones; they
  /// must not take memory.
  @Test
  void the_number_of_a_keyspace_may_be_as_large_as_any() throws IOException {
    MemoryFileSystem fs = StoreFixture.memory();
    try (Store store =
        StoreFixture.openInline(fs, StoreOptions.defaults(), new InlineBackground())) {
      store.keyspace("a");
      store.flush();
    }
    Catalog was = Catalog.read(fs, CATALOG);
    int large = FilesNumber.KEYSPACES_MAX - 10;
    new Catalog(
            was.store(),
            was.edition() + 1,
            was.createdMillis(),
            was.catalogThrough(),
            was.durableThrough(),
            large,
            was.incarnation(),
            was.segments(),
            was.options(),
            was.consumers(),
            was.dropped(),
            was.keyspaces())
        .write(fs, StoreFixture.DIRECTORY);
    try (Store store =
        StoreFixture.openInline(fs, StoreOptions.defaults(), new InlineBackground())) {
      store.keyspace("b").put(new byte[] {1}, new byte[] {2});
      assertEquals(large, store.keyspace("b").id());
      assertEquals(1, store.keyspace("b").count());
      assertEquals(0, store.keyspace("a").count());
      store.dropKeyspace("b");
      assertEquals(List.of("a"), store.keyspaces().stream().map(k -> k.name()).toList());
    }
  }

  @Test
  void an_export_makes_no_room_for_a_part_before_its_bytes_are_there() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (Store store = Varve.inMemory()) {
      var _ = store.exportTo(out);
    }
    byte[] export = out.toByteArray();
    int salt = Envelope.checksumOf(export);
    Bytes.putInt(export, Envelope.SIZE, 1 << 30);
    Bytes.putInt(export, Envelope.SIZE + 12, Checksum.of(export, Envelope.SIZE, 12) ^ salt);
    int[] largest = {0};
    InputStream source =
        new ByteArrayInputStream(export) {
          @Override
          public synchronized int read(byte[] to, int offset, int length) {
            largest[0] = Math.max(largest[0], to.length);
            return super.read(to, offset, length);
          }

          @Override
          public int readNBytes(byte[] to, int offset, int length) {
            largest[0] = Math.max(largest[0], to.length);
            return super.readNBytes(to, offset, length);
          }
        };
    CorruptionException refused =
        assertThrows(
            CorruptionException.class,
            () -> Varve.checkExport(source, Path.of("export"), ProgressListener.NONE));
    assertEquals(export.length, refused.offset());
    assertTrue(largest[0] < 1 << 24, () -> "room for " + largest[0]);
  }
}
