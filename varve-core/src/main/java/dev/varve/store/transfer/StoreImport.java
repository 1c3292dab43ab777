package dev.varve.store.transfer;

import dev.varve.expiry.ExpiryTables;
import dev.varve.export.ExportedKeyspace;
import dev.varve.kv.BulkLoad;
import dev.varve.kv.EngineKind;
import dev.varve.kv.ExportReport;
import dev.varve.kv.ImportMode;
import dev.varve.kv.ImportSource;
import dev.varve.kv.KeyProvider;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.UsageException;
import dev.varve.store.commit.StoreCore;
import dev.varve.store.state.LayerName;
import dev.varve.store.state.OwnKeyspaces;
import dev.varve.store.state.StoredOptions;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Takes an export, or keyspaces from elsewhere, into an open store.
///
/// @threads one at a time; readers and writers go on
public final class StoreImport implements ExportCheck.Receiver {
  /* Where the engine keeps sorted files a keyspace enters as one bulk load, elsewhere in batches that
   * wait for no device; one sync at the end covers all. Nothing is written before every keyspace of
   * the export was looked at, and what was written is taken out again when anything fails, for only the
   * last part of an export says that it was whole. */

  private final ImportJournal.Host store;
  private final Path name;
  private final ImportMode mode;

  /** Where the entries of each keyspace of the export go. */
  private final List<Keyspace> targets = new ArrayList<>();

  private @Nullable ImportJournal journal;
  private ProgressListener progress = ProgressListener.NONE;

  private @Nullable BulkLoad load;
  private @Nullable BatchedPuts puts;

  public StoreImport(ImportJournal.Host store, Path name, ImportMode mode) {
    this.store = store;
    this.name = name;
    this.mode = mode;
  }

  public ExportReport run(
      InputStream source, @Nullable KeyProvider keys, ProgressListener listener, StoreCore core) {
    progress = listener;
    ExportCheck check = new ExportCheck("import", name, listener, core.clock());
    return run(() -> check.run(source, keys, this));
  }

  public ExportReport run(
      List<? extends ImportSource> sources, ProgressListener listener, StoreCore core) {
    progress = listener;
    SourceReader reader = new SourceReader(name, listener, core.clock());
    ExportReport report = run(() -> reader.run(sources, this));
    for (int i = 0; i < targets.size(); i++) {
      if (targets.get(i).checksum() != reader.checksums().get(i)) {
        throw changedMeanwhile(targets.get(i), "other entries than were imported");
      }
    }
    return report;
  }

  private ExportReport run(Supplier<ExportReport> reading) {
    ExportReport report;
    List<Long> counts = new ArrayList<>();
    try {
      report = reading.get();
      for (int i = 0; i < targets.size(); i++) {
        counts.add(targets.get(i).count());
        requireNoLoss(targets.get(i), counts.get(i), report.keyspaces().get(i).entries());
      }
      Objects.requireNonNull(journal).finish();
    } catch (Throwable failure) {
      takeBack(failure);
      throw failure;
    }
    for (int i = 0; i < targets.size(); i++) {
      requireCount(targets.get(i), counts.get(i), report.keyspaces().get(i).entries());
    }
    return report;
  }

  @Override
  public void begin(List<ExportedKeyspace> keyspaces) {
    List<KeyspaceOptions> options = new ArrayList<>();
    for (ExportedKeyspace each : keyspaces) {
      if (LayerName.parse(each.name()) == null) {
        OwnKeyspaces.checkUsers(each.name());
      }
      options.add(StoredOptions.parse(name, each.options(), KeyspaceOptions::parse));
      Optional<Keyspace> existing = find(each.name());
      if (mode == ImportMode.INTO_EMPTY && existing.isPresent() && !existing.get().isEmpty()) {
        throw new UsageException(
            "the keyspace '"
                + each.name()
                + "' has entries already, and nothing was imported. Import into another store, drop"
                + " the keyspace, or have it overwritten (ImportMode.OVERWRITE, varve import"
                + " --overwrite)");
      }
    }
    requireWholeLayers(keyspaces);
    journal = ImportJournal.begin(store);
    for (int i = 0; i < keyspaces.size(); i++) {
      targets.add(target(keyspaces.get(i).name(), options.get(i), journal));
    }
  }

  /** A layer's keyspaces refer to one another, so those of two stores must not be mixed. */
  private void requireWholeLayers(List<ExportedKeyspace> keyspaces) {
    Set<String> imported = new HashSet<>();
    Set<String> layers = new TreeSet<>();
    for (ExportedKeyspace each : keyspaces) {
      LayerName owned = LayerName.parse(each.name());
      if (owned != null && !owned.layer().equals(ExpiryTables.LAYER)) {
        imported.add(each.name());
        layers.add(owned.layer());
      }
    }
    for (String layer : layers) {
      for (Keyspace existing : store.layerKeyspaces(layer).values()) {
        if (!imported.contains(existing.name()) && !existing.isEmpty()) {
          throw new UsageException(
              "the store has '"
                  + layer
                  + "' data that the import would replace only in part; nothing was imported."
                  + " Import into a new store");
        }
      }
    }
  }

  private Optional<Keyspace> find(String stored) {
    LayerName owned = LayerName.parse(stored);
    return owned == null
        ? store.findKeyspace(stored)
        : store.findLayerKeyspace(owned.layer(), owned.name());
  }

  private Keyspace target(String of, KeyspaceOptions options, ImportJournal undo) {
    Optional<Keyspace> existing = find(of);
    if (existing.isEmpty()) {
      LayerName owned = LayerName.parse(of);
      undo.beforeCreate(of);
      return owned == null
          ? store.keyspace(of, options)
          : store.layerKeyspace(owned.layer(), owned.name(), options);
    }
    undo.beforeChange(existing.get(), progress);
    if (mode == ImportMode.OVERWRITE) {
      existing.get().clear();
      store.forgetCodecs(of);
    }
    return existing.get();
  }

  @Override
  public void put(int keyspace, byte[] key, byte[] value) {
    Keyspace target = targets.get(keyspace);
    if (target.options().engine() == EngineKind.LSM) {
      BulkLoad into = load == null ? target.bulkLoad() : load;
      load = into;
      into.put(key, value);
    } else {
      BatchedPuts into = puts == null ? new BatchedPuts(store, target) : puts;
      puts = into;
      into.put(key, value);
    }
  }

  @Override
  public void end(int keyspace) {
    if (load != null) {
      load.commit();
      load = null;
    }
    if (puts != null) {
      puts.finish();
      puts = null;
    }
  }

  private static void requireNoLoss(Keyspace target, long found, long read) {
    if (found < read) {
      throw new UsageException(
          "the source of '"
              + target.name()
              + "' has duplicate keys, or entries were deleted during the import (read "
              + read
              + ", found "
              + found
              + "); nothing was imported");
    }
  }

  private static void requireCount(Keyspace target, long found, long wanted) {
    if (found != wanted) {
      throw changedMeanwhile(target, found + " entries where " + wanted + " were imported");
    }
  }

  private static UsageException changedMeanwhile(Keyspace target, String what) {
    return new UsageException(
        "the keyspace '"
            + target.name()
            + "' has "
            + what
            + ": it was written concurrently, or the source has a duplicate key. Its contents were"
            + " kept; import again without concurrent writers");
  }

  private void takeBack(Throwable failure) {
    if (load != null) {
      load.close();
    }
    try {
      if (journal != null) {
        journal.rollBack();
      }
    } catch (RuntimeException | Error e) {
      // The next open repeats the rollback, which would discard writes accepted from now on.
      Throwable _ = store.core().failure().fail(e);
      if (e != failure) {
        failure.addSuppressed(e);
      }
    }
  }
}
