package dev.varve.store;

import dev.varve.kv.BulkLoad;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyRange;
import dev.varve.kv.LimitException;
import dev.varve.kv.Limits;
import dev.varve.kv.MutationWriter;
import dev.varve.kv.Progress;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.SortedRun;
import dev.varve.kv.StoreClosedException;
import dev.varve.kv.UsageException;
import dev.varve.kv.WriteBatch;
import dev.varve.store.commit.KeysHeld;
import dev.varve.store.commit.StoreCore;
import dev.varve.store.state.KeyspaceState;
import dev.varve.store.state.LeakDetector;
import dev.varve.store.state.NextEngine;
import dev.varve.store.state.ThrottledListener;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/// A bulk load into a keyspace of an open store: a sorted run, or else a batch.
///
/// @threads one at a time
final class StoreBulkLoad implements BulkLoad {
  private final StoreKeyspace keyspace;
  private final StoreCore store;
  private final KeyspaceState state;
  private final LeakDetector.Handle handle;
  private final long begun;

  /// Null for an engine in memory.
  private final @Nullable LoadSorter sorter;

  private final WriteBatch batch = new WriteBatch();
  private long entries;
  private boolean ended;

  StoreBulkLoad(StoreKeyspace keyspace) {
    this.keyspace = keyspace;
    store = keyspace.store();
    state = keyspace.keyspace();
    begun = store.clock().nanos();
    sorter = state.engine().kind().isResident() ? null : new LoadSorter(keyspace);
    handle = store.leaks().track(this, "a bulk load", sorter == null ? () -> {} : sorter::close);
  }

  private void requireOpen() {
    if (ended) {
      throw new StoreClosedException("the bulk load has ended; begin another one");
    }
    keyspace.requireReadable();
  }

  @Override
  public void put(byte[] key, byte[] value) {
    Limits.checkKey(key);
    Limits.checkValue(value);
    requireOpen();
    if (sorter == null) {
      batch.put(keyspace, key, value);
    } else {
      try {
        if (needsFiles(sorter) && state.isSucceeded()) {
          throw switched();
        }
        sorter.put(key, value);
      } catch (RuntimeException e) {
        close();
        throw e;
      }
    }
    entries++;
  }

  /// A B+Tree takes a small load as a batch, which needs no extra sync.
  private boolean needsFiles(LoadSorter sorted) {
    return sorted.hasRuns() || state.engine().kind() == EngineKind.LSM;
  }

  private UsageException switched() {
    return new UsageException(
        "the engine of keyspace '"
            + keyspace.name()
            + "' was switched during the bulk load, and nothing was loaded: begin it again");
  }

  @Override
  public long entries() {
    return entries;
  }

  @Override
  public void commit() {
    commit(ProgressListener.NONE);
  }

  @Override
  public void commit(ProgressListener listener) {
    requireOpen();
    try {
      if (sorter == null) {
        keyspace.owner().write(batch);
      } else if (!needsFiles(sorter)) {
        writeAsBatch(sorter.buffered());
      } else if (entries > 0) {
        adopt(finish(sorter, new ThrottledListener(listener, store.clock())));
      }
    } finally {
      close();
    }
  }

  private StoreRun finish(LoadSorter sorted, ProgressListener listener) {
    if (state.isSucceeded()) {
      throw switched();
    }
    report(listener, 0);
    StoreRun run = sorted.finish(done -> report(listener, done));
    run.sync();
    report(listener, entries);
    return run;
  }

  private void report(ProgressListener listener, long done) {
    String task = "bulk load " + keyspace.name();
    Duration elapsed = Duration.ofNanos(store.clock().nanos() - begun);
    if (!listener.onProgress(new Progress(task, "entries", done, entries, elapsed))) {
      throw new CancellationException("stopped: " + task);
    }
  }

  private void adopt(StoreRun run) {
    if (state.engine().kind() == EngineKind.LSM) {
      try {
        ingest(run);
      } catch (KeysHeld held) {
        store.pipeline().again(held, () -> ingest(run));
      }
      return;
    }
    try {
      keyspace.owner().write(new WriteBatch().adopt(run));
    } catch (LimitException e) {
      // A batch may use more of the budget than an adoption that has to merge or log its entries.
      if (run.bytes() > store.budget().bytesMax()) {
        throw e;
      }
      writeAsBatch(run.scan(KeyRange.all(), false));
    }
  }

  private void writeAsBatch(SortedRun.Scan scan) {
    try (scan) {
      while (scan.next()) {
        batch.putSlices(keyspace, scan.key(), scan.value());
      }
    }
    keyspace.owner().write(batch);
  }

  /// Unlike a batch, a load into an LSM tree logs only its files even if the log is retained.
  private void ingest(StoreRun run) {
    Adoption adoption = new Adoption(store, List.of(run), new MutationWriter(0));
    Durability durability = store.options().durability();
    long sequence;
    store.pipeline().lockAll();
    try {
      keyspace.requireReadable();
      NextEngine next = state.next();
      if (state.isSucceeded() || (next != null && next.isBound())) {
        throw switched();
      }
      sequence = adoption.ingest(durability, false);
    } finally {
      store.pipeline().unlockAll();
    }
    store.pipeline().awaitDurable(sequence, durability);
  }

  @Override
  public void close() {
    ended = true;
    handle.close();
  }
}
