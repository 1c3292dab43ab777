package dev.varve.store.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.BulkLoad;
import dev.varve.kv.Cursor;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Entry;
import dev.varve.kv.FormatException;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.LockTimeoutException;
import dev.varve.kv.Progress;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import dev.varve.store.commit.StoreCore;
import dev.varve.store.state.KeyspaceState;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Records how to undo an import, so that a failure or a crash leaves its targets as they were. See
/// `docs/format/import-journal.md`.
///
/// @threads one at a time
public final class ImportJournal {
  /* Recovery yields a prefix of the commit order, so ordering is enough: a target's saved copy precedes its journal entry, which precedes any change to the target. Dropping the journal commits the import. A rollback can be repeated. */

  private static final String JOURNAL = "varve:import:";
  private static final String SAVED = "varve:undo:";
  private static final byte VERSION = 1;
  private static final byte CREATED = 0;
  private static final byte EXISTED = 1;
  private static final int HEADER_BYTES = 2;
  private static final int ENTRIES_BETWEEN_REPORTS = 1 << 14;

  /// A store that also gives access to its internal keyspaces.
  public interface Host extends Store {
    /// Lets a keyspace be opened with any codecs again.
    void forgetCodecs(String name);

    /// Opens or creates a keyspace of any name.
    Keyspace anyKeyspace(String name, KeyspaceOptions options);

    /// Drops a keyspace of any name.
    void dropAnyKeyspace(String name);

    /// Returns the store's internals.
    StoreCore core();
  }

  private final Host store;
  private final Keyspace journal;
  private final String savedPrefix;

  private ImportJournal(Host store, String name) {
    this.store = store;
    this.journal = store.anyKeyspace(name, KeyspaceOptions.of(EngineKind.RBTREE));
    this.savedPrefix = SAVED + name.substring(JOURNAL.length()) + ":";
  }

  /// Starts a journal. The lock keeps concurrent imports from choosing the same name.
  static synchronized ImportJournal begin(Host store) {
    return new ImportJournal(store, JOURNAL + store.core().keyspaceTable().nextId());
  }

  /// Returns whether an import has neither finished nor been rolled back.
  public static boolean isPending(StoreCore core) {
    return !names(core, JOURNAL).isEmpty();
  }

  /// Rolls back the imports that a crash interrupted. Call it before the store is handed out.
  public static void recover(Host store) {
    if (store.isReadOnly()) {
      if (isPending(store.core())) {
        throw new UsageException(
            "the store has an interrupted import, which a read-only open cannot roll back. Open it"
                + " for writing once");
      }
      return;
    }
    for (String name : names(store.core(), JOURNAL)) {
      new ImportJournal(store, name).rollBack();
    }
    names(store.core(), SAVED).forEach(store::dropAnyKeyspace);
  }

  private static List<String> names(StoreCore core, String prefix) {
    List<String> names = new ArrayList<>();
    for (KeyspaceState each : core.keyspaceTable().all()) {
      if (each.name().startsWith(prefix)) {
        names.add(each.name());
      }
    }
    return names;
  }

  /// Records that the import is about to create a keyspace.
  void beforeCreate(String name) {
    journal.put(name.getBytes(UTF_8), new byte[] {VERSION, CREATED}, Durability.NONE);
  }

  /// Saves the entries of a keyspace that the import is about to change.
  void beforeChange(Keyspace target, ProgressListener listener) {
    String saved = target.isEmpty() ? "" : savedPrefix + target.id();
    if (!saved.isEmpty()) {
      copy(target, store.anyKeyspace(saved, KeyspaceOptions.of(EngineKind.LSM)), listener);
    }
    byte[] entry =
        ByteBuffer.allocate(HEADER_BYTES + saved.length())
            .put(VERSION)
            .put(EXISTED)
            .put(saved.getBytes(UTF_8))
            .array();
    journal.put(target.name().getBytes(UTF_8), entry, Durability.NONE);
  }

  /// Makes the current state final and durable.
  void finish() {
    store.dropAnyKeyspace(journal.name());
    names(store.core(), savedPrefix).forEach(store::dropAnyKeyspace);
    store.sync();
  }

  /// Restores all targets. It empties them first, so that restoring needs no more memory than the
  /// old entries had.
  void rollBack() {
    if (find(journal.name()) == null) {
      return;
    }
    Map<Keyspace, Keyspace> restores = new LinkedHashMap<>();
    for (Entry entry : journal.entries(KeyRange.all(), Integer.MAX_VALUE)) {
      byte[] value = entry.value();
      if (value.length < HEADER_BYTES || value[0] != VERSION) {
        throw new FormatException(
            store.core().directory(),
            "an import by a newer version of Varve was interrupted; open the store with that"
                + " version");
      }
      Keyspace target = find(new String(entry.key(), UTF_8));
      Keyspace saved = find(new String(value, HEADER_BYTES, value.length - HEADER_BYTES, UTF_8));
      if (target == null || (saved != null && saved.checksum() == target.checksum())) {
        continue;
      }
      boolean emptied = empty(target, value[1] == CREATED);
      if (saved != null) {
        restores.put(
            saved,
            emptied ? target : store.keyspace("before-import-" + saved.id(), saved.options()));
      }
    }
    restores.forEach((saved, target) -> copy(saved, target, ProgressListener.NONE));
    finish();
  }

  /// Returns false if a prepared transaction holds the keyspace. That must not keep the store from
  /// opening, because only an open store can resolve the transaction.
  private boolean empty(Keyspace target, boolean drop) {
    try {
      if (drop) {
        store.dropAnyKeyspace(target.name());
      } else if (!target.isEmpty()) {
        target.clear();
      }
      return true;
    } catch (UsageException | LockTimeoutException held) {
      System.getLogger("dev.varve")
          .log(
              System.Logger.Level.WARNING,
              "cannot roll back the import into '"
                  + target.name()
                  + "'; any previous entries go to a keyspace named before-import-N",
              held);
      return false;
    }
  }

  private @Nullable Keyspace find(String name) {
    KeyspaceState state = store.core().keyspaceTable().find(name);
    return state == null ? null : store.anyKeyspace(name, state.options());
  }

  private void copy(Keyspace from, Keyspace to, ProgressListener listener) {
    if (to.options().engine() == EngineKind.LSM) {
      try (BulkLoad load = to.bulkLoad()) {
        scan(from, load::put, listener);
        load.commit();
      }
    } else {
      BatchedPuts puts = new BatchedPuts(store, to);
      scan(from, puts::put, listener);
      puts.finish();
    }
  }

  private void scan(Keyspace from, BiConsumer<byte[], byte[]> receiver, ProgressListener listener) {
    long begun = store.core().clock().nanos();
    long done = 0;
    try (Cursor cursor = from.cursor()) {
      for (boolean valid = cursor.seekToFirst(); valid; valid = cursor.next()) {
        receiver.accept(cursor.key(), cursor.value());
        if (++done % ENTRIES_BETWEEN_REPORTS == 0) {
          Duration elapsed = Duration.ofNanos(store.core().clock().nanos() - begun);
          if (!listener.onProgress(new Progress("save", "entries", done, -1, elapsed))) {
            throw new CancellationException("the import was cancelled");
          }
        }
      }
    }
  }
}
