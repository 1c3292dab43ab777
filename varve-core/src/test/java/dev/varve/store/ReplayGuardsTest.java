package dev.varve.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.format.StoreFileName;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.EngineKind;
import dev.varve.kv.FormatException;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.MutationWriter;
import dev.varve.kv.Store;
import dev.varve.log.Log;
import dev.varve.log.RecordKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Logs with valid checksums that this version could not have written.
final class ReplayGuardsTest {
  private static final KeyspaceOptions LSM = KeyspaceOptions.of(EngineKind.LSM);

  /** Opens a store whose log holds keyspace 1 with `entries` puts, followed by one more commit. */
  private static void openWith(int entries, Consumer<MutationWriter> commit) throws IOException {
    MemoryFileSystem fs = new MemoryFileSystem();
    try (Store store = new BudgetFixture(64 << 20, false).open(fs)) {
      BudgetFixture.fill(store.keyspace("k"), 0, entries);
      MutationWriter writer = new MutationWriter(1024);
      commit.accept(writer);
      appendUnchecked(store, writer);
      new BudgetFixture(1 << 20, false).open(fs.kill()).close();
    }
  }

  /// Appends a commit to the log without validating or applying it.
  static void appendUnchecked(Store store, MutationWriter commit) throws IOException {
    Log log = ((OpenStore) store).core().log();
    log.lock(0);
    long _ = log.append(0, RecordKind.COMMIT, commit.array(), commit.byteSize(), true, false);
    log.unlock(0);
  }

  private static void assertCorrupt(int entries, String text, Consumer<MutationWriter> commit) {
    CorruptionException e =
        assertThrows(CorruptionException.class, () -> openWith(entries, commit));
    assertTrue(e.toString().contains(text), e.toString());
  }

  @Test
  void commits_that_contradict_the_keyspaces_are_corruption() {
    assertCorrupt(0, "keyspace 1", writer -> writer.createKeyspace(1, "other", LSM));
    assertCorrupt(0, "keyspace 2", writer -> writer.createKeyspace(2, "k", LSM));
    assertCorrupt(0, "keyspace 3", writer -> writer.dropKeyspace(3));
    assertCorrupt(0, "keyspace 4", writer -> writer.put(4, new byte[1], new byte[1]));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1500})
  void an_unknown_mutation_is_corruption(int entries) {
    assertCorrupt(
        entries,
        "to hold mutations",
        writer -> {
          writer.dropKeyspace(1);
          writer.array()[MutationWriter.HEADROOM_BYTES] = 99;
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1500})
  void an_unknown_keyspace_option_is_a_format_error(int entries) {
    FormatException e =
        assertThrows(
            FormatException.class,
            () ->
                openWith(
                    entries,
                    writer -> {
                      writer.createKeyspace(2, "other", LSM);
                      writer.array()[writer.end() - LSM.toText().length()] = 'x';
                    }));
    assertTrue(e.toString().contains("xngine"), e.toString());
  }

  @ParameterizedTest
  @EnumSource(names = {"LSM", "BTREE"})
  void a_log_that_ends_before_the_engines_files_is_corruption(EngineKind engine)
      throws IOException {
    MemoryFileSystem fs = new MemoryFileSystem();
    Path segment = StoreFixture.DIRECTORY.resolve(StoreFileName.segment(0, 1));
    Path catalog = StoreFixture.DIRECTORY.resolve(StoreFileName.CATALOG);
    BudgetFixture budget = new BudgetFixture(8 << 20, false);
    try (Store store = budget.open(fs)) {
      BudgetFixture.fill(store.keyspace("k", KeyspaceOptions.of(engine)), 0, 1);
      store.flush();
      MemoryFileSystem earlier = fs.kill();
      BudgetFixture.fill(store.keyspace("k"), 1, 2);
      store.flush();
      MemoryFileSystem mixed = fs.kill();
      mixed.replaceBytes(segment, earlier.bytes(segment));
      mixed.replaceBytes(catalog, earlier.bytes(catalog));
      assertEquals(
          segment, assertThrows(CorruptionException.class, () -> budget.open(mixed)).file());
    }
  }
}
