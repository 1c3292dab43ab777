package dev.varve.format;

import static dev.varve.store.TransactionFixture.b;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import dev.varve.Varve;
import dev.varve.kv.EngineKind;
import dev.varve.kv.ImportMode;
import dev.varve.kv.ImportSource;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.store.transfer.ImportJournal;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Compares the example of `import-journal.md` with the journal of a running import.
final class ImportJournalPageTest {
  /// A source of one entry, which runs an action while it is read.
  private record Source(String keyspace, Runnable action) implements ImportSource {
    @Override
    public KeyspaceOptions options() {
      return KeyspaceOptions.of(EngineKind.RBTREE);
    }

    @Override
    public long count() {
      return 1;
    }

    @Override
    public void readTo(Receiver receiver) {
      action.run();
      receiver.put(b("rome"), b("it"));
    }
  }

  @Test
  void the_journal_is_as_its_page_says() {
    try (Store store = Varve.inMemory()) {
      store.keyspace("towns", KeyspaceOptions.of(EngineKind.RBTREE)).put(b("oslo"), b("no"));
      Runnable check =
          () ->
              FormatPage.read("import-journal")
                  .requireEntries(
                      "entries",
                      ((ImportJournal.Host) store)
                          .anyKeyspace("varve:import:2", KeyspaceOptions.of(EngineKind.RBTREE)));
      var _ =
          store.importFrom(
              List.of(new Source("ports", () -> {}), new Source("towns", check)),
              Path.of("example"),
              ImportMode.OVERWRITE,
              ProgressListener.NONE);
      assertArrayEquals(b("it"), store.keyspace("towns").get(b("rome")));
    }
  }
}
