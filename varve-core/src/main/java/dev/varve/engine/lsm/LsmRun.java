package dev.varve.engine.lsm;

import dev.varve.base.Invariants;
import dev.varve.engine.Engine;
import dev.varve.engine.EngineRun;
import dev.varve.engine.lsm.sstable.SstableCursor;
import dev.varve.engine.lsm.sstable.SstableInfo;
import dev.varve.engine.lsm.sstable.SstableLookup;
import dev.varve.engine.lsm.sstable.SstableReader;
import dev.varve.engine.lsm.sstable.Stamp;
import dev.varve.engine.lsm.version.SstableMeta;
import dev.varve.kv.ByteSlice;
import dev.varve.kv.IngestedFile;
import dev.varve.kv.KeyRange;
import dev.varve.kv.MutationWriter;
import dev.varve.kv.SortedRun;
import dev.varve.kv.StoreClosedException;
import dev.varve.kv.StoreIoException;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A sorted run as sstables that no version has yet.
///
/// @threads as [EngineRun]; the engine may close it at any time
final class LsmRun implements EngineRun {
  private final LsmIngest ingest;
  private final LsmFiles files;
  private final LookupPool lookups;
  private final RunWriter writer;
  private final Map<Long, SstableReader> readers = new LinkedHashMap<>();
  private SstableRun sstables = new SstableRun(new SstableMeta[0], new SstableReader[0]);

  /// Keeps compactions from deleting the files once they are handed over.
  private Engine.@Nullable Hold hold;

  private boolean closed;

  LsmRun(LsmIngest ingest, LsmFiles files, LookupPool lookups, long fileBytes) {
    this.ingest = ingest;
    this.files = files;
    this.lookups = lookups;
    writer = new RunWriter(files, files.options(), fileBytes);
  }

  @Override
  public synchronized void append(ByteSlice key, ByteSlice value) throws IOException {
    requireOpen();
    writer.add(key, value);
  }

  private void requireOpen() {
    if (closed || ingest.isClosed()) {
      throw new StoreClosedException("the keyspace of the sorted run is closed");
    }
  }

  @Override
  public synchronized void finish() throws IOException {
    requireOpen();
    List<SstableInfo> written = writer.finish();
    for (SstableInfo info : written) {
      readers.put(info.number(), files.openAside(info.number(), 0));
    }
    sstables =
        new SstableRun(
            written.stream().map(SstableMeta::of).toArray(SstableMeta[]::new),
            readers.values().toArray(SstableReader[]::new));
  }

  /// An sstable is synced when it is finished.
  @Override
  public void sync() {}

  @Override
  public boolean needsCatalog() {
    return false;
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    int file = sstables.fileOf(key);
    SstableLookup lookup = lookups.take();
    try {
      return file >= 0 && sstables.reader(file).get(key, Stamp.SEQUENCE_MAX, lookup)
          ? lookup.value()
          : null;
    } catch (IOException e) {
      throw unreadable(e);
    } finally {
      lookups.give(lookup);
    }
  }

  private static StoreIoException unreadable(IOException cause) {
    return new StoreIoException("the files of a sorted run cannot be read", cause);
  }

  @Override
  public SortedRun.Scan scan(KeyRange range, boolean reverse) {
    return new FileScan(range, reverse);
  }

  private final class FileScan implements SortedRun.Scan {
    private final byte @Nullable [] from;
    private final byte @Nullable [] to;
    private final boolean reverse;
    private final ByteSlice key = new ByteSlice();
    private final ByteSlice value = new ByteSlice();
    private int nextFile;
    private @Nullable SstableCursor cursor;

    FileScan(KeyRange range, boolean reverse) {
      from = range.from();
      to = range.to();
      this.reverse = reverse;
      if (reverse) {
        nextFile = to == null ? sstables.size() - 1 : sstables.lastFrom(to);
      } else {
        nextFile = from == null ? 0 : sstables.firstBehind(from);
      }
    }

    @Override
    public boolean next() {
      try {
        boolean valid = cursor != null && (reverse ? cursor.previous() : cursor.next());
        while (!valid && nextFile >= 0 && nextFile < sstables.size()) {
          valid = openNext();
        }
        if (!valid || cursor == null) {
          return false;
        }
        key.wrap(cursor.keyArray(), 0, cursor.keyLength());
        value.wrap(cursor.valueArray(), cursor.valueOffset(), cursor.valueLength());
        return reverse
            ? from == null || key.compareTo(from) >= 0
            : to == null || key.compareTo(to) < 0;
      } catch (IOException e) {
        throw unreadable(e);
      }
    }

    private boolean openNext() throws IOException {
      close();
      SstableReader reader = sstables.reader(nextFile);
      SstableCursor opened = from == null && !reverse ? reader.scanCursor() : reader.cursor();
      cursor = opened;
      nextFile += reverse ? -1 : 1;
      if (reverse) {
        return to == null ? opened.seekToLast() : opened.seekBeforeKey(to, Stamp.SEQUENCE_MAX);
      }
      return from == null ? opened.seekToFirst() : opened.seekKey(from, Stamp.SEQUENCE_MAX);
    }

    @Override
    public ByteSlice key() {
      return key;
    }

    @Override
    public ByteSlice value() {
      return value;
    }

    @Override
    public void close() {
      try (SstableCursor _ = cursor) {
        cursor = null;
      } catch (IOException e) {
        throw unreadable(e);
      }
    }
  }

  @Override
  public long ingestBytes(List<byte[]> changed, Set<Object> counted, long limit) {
    return 0;
  }

  @Override
  public void describe(int keyspace, MutationWriter record, List<IngestedFile> named) {
    for (SstableInfo info : writer.files()) {
      named.add(
          new IngestedFile(info.number(), info.size(), info.properties().entries(), info.seed()));
    }
  }

  @Override
  public synchronized void handOver() {
    hold = files.hold();
    for (SstableReader reader : readers.values()) {
      Invariants.require(reader.acquire(), "an open file in a sorted run");
    }
    ingest.prepare(readers);
  }

  @Override
  public synchronized void takeBack() {
    ingest.forget(readers.keySet());
    LsmIngest.release(readers.values());
    Objects.requireNonNull(hold).close();
    hold = null;
  }

  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    try (writer) {
      LsmIngest.release(readers.values());
    } catch (IOException _) {
      // The unfinished file is an orphan, which is deleted after the next open.
    }
    if (hold != null) {
      hold.close();
    } else {
      writer.files().forEach(info -> files.discard(info.number()));
    }
    ingest.ended(this);
  }
}
