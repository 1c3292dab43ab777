package dev.varve.store;

import dev.varve.engine.EngineRun;
import dev.varve.fs.NoSpaceException;
import dev.varve.kv.ByteSlice;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Limits;
import dev.varve.kv.SortedRun;
import dev.varve.kv.StoreClosedException;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.UsageException;
import dev.varve.store.commit.StoreCore;
import dev.varve.store.state.LeakDetector;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/// A sorted run of an open store: checks its input, and keeps it within the disk and memory
/// budgets.
///
/// @threads as [SortedRun]
final class StoreRun implements SortedRun {
  /// The budgets are checked once for this much input.
  private static final int STEP_BYTES = 256 << 10;

  /// A B+Tree's long value takes 200 bytes, of a share that is a quarter of the cache's.
  private static final int LONG_VALUE_WEIGHT = 800;

  private final StoreKeyspace keyspace;
  private final StoreCore store;
  private final long longValueBytes;

  /// The files for each engine that the keyspace has had. Open scans may read the earlier ones.
  private final List<RunFiles> copies;

  private volatile RunFiles files;
  private final LeakDetector.Handle handle;
  private byte[] first = {};
  private byte[] last = new byte[64];
  private int lastLength;
  private long entries;
  private long bytes;
  private long admittedBytes;

  /// The size that counts toward a move between engines.
  private long cachedBytes;

  private boolean synced;
  private boolean adopted;
  private volatile boolean finished;
  private volatile boolean closed;

  StoreRun(StoreKeyspace keyspace) {
    this.keyspace = keyspace;
    store = keyspace.store();
    longValueBytes = keyspace.options().blobThreshold().bytes();
    RunFiles made = RunFiles.start(keyspace.keyspace());
    if (made == null) {
      throw noRuns();
    }
    files = made;
    List<RunFiles> all = new CopyOnWriteArrayList<>(List.of(made));
    copies = all;
    handle = store.leaks().track(this, "a sorted run", () -> all.forEach(RunFiles::close));
  }

  @Override
  public StoreKeyspace keyspace() {
    return keyspace;
  }

  @Override
  public void appendSlices(ByteSlice key, ByteSlice value) {
    Limits.checkKeyLength(key.length());
    Limits.checkValueLength(value.length());
    requireOpen();
    if (finished || !endsBefore(key)) {
      throw new UsageException(
          finished
              ? "the sorted run is finished; start another one"
              : "the keys of a sorted run must ascend; sort them, or use a BulkLoad");
    }
    long size = (long) key.length() + value.length();
    if (bytes + size > admittedBytes) {
      followSwitch();
      admit(Math.max(size, Math.min(STEP_BYTES, bytes + 4096)));
    }
    try {
      data().append(key, value);
    } catch (IOException | RuntimeException e) {
      throw broken(e);
    }
    if (entries++ == 0) {
      first = key.toArray();
    }
    if (last.length < key.length()) {
      last = new byte[2 * key.length()];
    }
    lastLength = key.copyTo(last, 0);
    bytes += size;
    cachedBytes += value.length() < longValueBytes ? size : LONG_VALUE_WEIGHT;
  }

  boolean endsBefore(ByteSlice key) {
    return key.compareTo(last, 0, lastLength) > 0;
  }

  private void admit(long more) {
    store.pipeline().requireUsable();
    try {
      store.disk().admitUnlogged(more);
    } catch (DiskFullException e) {
      throw broken(e);
    }
    admittedBytes = bytes + more;
    files.entry().measure(first, cachedBytes);
    store.moves().wrote(more);
  }

  private UsageException noRuns() {
    return new UsageException(
        "the engine "
            + keyspace.options().engine()
            + " keeps its entries in memory and has no sorted runs; use a WriteBatch");
  }

  EngineRun data() {
    return files.data();
  }

  /// Writes the entries again if the keyspace has another engine by now.
  private void followSwitch() {
    RunFiles old = files;
    if (adopted || !old.state().isSucceeded()) {
      return;
    }
    RunFiles next = RunFiles.start(old.state());
    if (next == null) {
      throw noRuns();
    }
    copies.add(next);
    try {
      if (!finished) {
        old.data().finish();
      }
      copy(old.data(), next.data());
      if (finished) {
        next.data().finish();
      } else if (copies.remove(old)) {
        old.close();
      }
    } catch (IOException | RuntimeException e) {
      throw broken(e);
    }
    files = next;
    synced = false;
  }

  private void copy(EngineRun from, EngineRun to) throws IOException {
    try (Scan scan = from.scan(KeyRange.all(), false)) {
      for (long credit = 0; scan.next(); ) {
        ByteSlice value = scan.value();
        credit -= (long) scan.key().length() + value.length();
        if (credit < 0) {
          store.disk().admitUnlogged(STEP_BYTES - credit);
          credit = STEP_BYTES;
        }
        to.append(scan.key(), value);
      }
    }
  }

  private RuntimeException broken(Exception cause) {
    close();
    keyspace.requireReadable();
    store.pipeline().requireUsable();
    return switch (cause) {
      case NoSpaceException full -> store.disk().full(full);
      case IOException e ->
          new StoreIoException("a sorted run of '" + keyspace.name() + "' cannot be written", e);
      default -> (RuntimeException) cause;
    };
  }

  private void requireOpen() {
    if (closed) {
      throw new StoreClosedException("the sorted run is closed; start another one");
    }
    keyspace.requireReadable();
  }

  @Override
  public long entries() {
    return entries;
  }

  /// Returns the size of the keys and values.
  long bytes() {
    return bytes;
  }

  byte[] first() {
    return first;
  }

  /// Returns the range from the first key to the last.
  KeyRange span() {
    return KeyRange.closed(first, Arrays.copyOf(last, lastLength));
  }

  @Override
  public void finish() {
    requireOpen();
    if (!finished) {
      try {
        data().finish();
      } catch (IOException | RuntimeException e) {
        throw broken(e);
      }
      finished = true;
    }
  }

  @Override
  public void sync() {
    finish();
    followSwitch();
    if (!synced && entries > 0) {
      try {
        data().sync();
        if (data().needsCatalog()) {
          store.flusher().nameFiles(files.state());
        }
      } catch (IOException | RuntimeException e) {
        throw broken(e);
      }
      synced = true;
    }
  }

  /// Throws unless a commit may adopt the run.
  void requireAdoptable() {
    requireOpen();
    if (adopted) {
      throw new UsageException("the sorted run was already adopted; nothing was written");
    }
  }

  /// Returns whether commits go to an engine that cannot read the run.
  boolean isSwitching() {
    return files.state().next() != null || files.state().isSucceeded();
  }

  void markAdopted() {
    adopted = true;
    files.entry().measure(first, 0);
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    Limits.checkKey(key);
    finish();
    return data().get(key);
  }

  @Override
  public Scan scan(KeyRange range, boolean reverse) {
    finish();
    Scan scan = data().scan(range, reverse);
    return new Scan() {
      private boolean ended = range.isEmpty();

      @Override
      public boolean next() {
        requireOpen();
        ended = ended || !scan.next();
        return !ended;
      }

      @Override
      public ByteSlice key() {
        return scan.key();
      }

      @Override
      public ByteSlice value() {
        return scan.value();
      }

      @Override
      public void close() {
        ended = true;
        scan.close();
      }
    };
  }

  @Override
  public void close() {
    closed = true;
    handle.close();
  }
}
