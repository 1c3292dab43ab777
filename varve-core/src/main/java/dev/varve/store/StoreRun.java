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
import dev.varve.store.state.KeyspaceState;
import dev.varve.store.state.LeakDetector;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A sorted run of an open store: checks its input, and keeps it within the disk and memory
/// budgets.
///
/// @threads as [SortedRun]
final class StoreRun implements SortedRun {
  /// The budgets are checked once for this much input.
  private static final int STEP_BYTES = 256 << 10;

  final EngineRun data;
  private final StoreKeyspace keyspace;
  private final StoreCore store;
  private final KeyspaceState state;
  private final LeakDetector.Handle handle;
  private byte[] first = {};
  private byte[] last = new byte[64];
  private int lastLength;
  private long entries;
  private long bytes;
  private long admittedBytes;
  private boolean synced;
  private boolean adopted;
  private volatile boolean finished;
  private volatile boolean closed;

  StoreRun(StoreKeyspace keyspace) {
    this.keyspace = keyspace;
    store = keyspace.store();
    state = keyspace.keyspace();
    EngineRun made = state.engine().newRun();
    if (made == null) {
      throw new UsageException(
          "the engine "
              + state.engine().kind()
              + " keeps its entries in memory and has no sorted runs; use a WriteBatch");
    }
    data = made;
    handle = store.leaks().track(this, "a sorted run", made::close);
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
      admit(Math.max(size, Math.min(STEP_BYTES, bytes + 4096)));
    }
    try {
      data.append(key, value);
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
  }

  private RuntimeException broken(Exception cause) {
    close();
    requireEngine();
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
    requireEngine();
  }

  private void requireEngine() {
    keyspace.requireReadable();
    if (state.isSucceeded()) {
      throw new UsageException(
          "the engine of keyspace '" + keyspace.name() + "' was switched; write the run again");
    }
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
        data.finish();
      } catch (IOException | RuntimeException e) {
        throw broken(e);
      }
      finished = true;
    }
  }

  @Override
  public void sync() {
    finish();
    if (!synced && entries > 0) {
      try {
        data.sync();
        if (data.needsCatalog()) {
          store.flusher().nameFiles(state);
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

  /// Returns whether commits also go to an engine that cannot read the run.
  boolean isSwitching() {
    return state.next() != null;
  }

  void markAdopted() {
    adopted = true;
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    Limits.checkKey(key);
    finish();
    return data.get(key);
  }

  @Override
  public Scan scan(KeyRange range, boolean reverse) {
    finish();
    Scan scan = data.scan(range, reverse);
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
