package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.Snapshot;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.column.SegmentEncoder;
import dev.varve.sql.storage.column.SegmentEncoder.Encoded;
import dev.varve.sql.storage.column.SegmentLimits;
import dev.varve.sql.storage.column.SegmentWriter;
import dev.varve.sql.storage.column.SeriesView;
import dev.varve.sql.txn.Appended;
import dev.varve.sql.txn.WriteSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The [AppendedRows] of one transaction: their memory, their uploads and their commit.
///
/// One full part at a time is compressed and [uploaded][SegmentUploads] on another thread while the
/// next one fills. The commit then adds only the headers. A part that cannot become a segment,
/// because a concurrent commit has stored one in its place, is copied to the write set first.
///
/// @threads one at a time
final class Appends implements Participant {
  /// A writer, its spare capacity and the one that is being uploaded.
  private static final int COPIES = 3;

  private static final long STEP_BYTES = 256 << 10;

  /// Signals that the commit must be prepared again.
  private static final class Overlap extends RuntimeException {
    private static final long serialVersionUID = 1;

    Overlap() {
      super(null, null, false, false);
    }
  }

  private record Upload(Space space, long number) {}

  private final SqlTransaction transaction;
  private final SqlStore store;
  private final List<AppendedRows> tables = new ArrayList<>();
  private final Map<WriteSet, AppendedBands> bands = new HashMap<>();
  private final List<Upload> uploads = new ArrayList<>();
  private final long budget;

  /// The part whose upload is running or has failed, and its table.
  private @Nullable AppendedPart pending;

  private @Nullable AppendedRows pendingTable;
  private @Nullable CompletableFuture<Encoded> flight;

  /// The writer of the last upload, whose arrays the next part can use.
  private @Nullable SegmentWriter spare;

  private long bufferBytes;
  private long charged;
  private @Nullable Snapshot forReaders;

  Appends(SqlTransaction transaction) {
    this.transaction = transaction;
    store = transaction.store;
    budget = store.storage.store().options().memory().bytes();
  }

  AppendedRows of(WriteSet writes, int band, boolean series) {
    AppendedBands all =
        bands.computeIfAbsent(writes, _ -> new AppendedBands(writes.space.space, new TreeMap<>()));
    return all.rows()
        .computeIfAbsent(
            band,
            _ -> {
              tables.add(new AppendedRows(this, transaction, writes, band, series));
              return tables.getLast();
            });
  }

  /// Returns the rows of all bands of a space.
  Appended all(WriteSet writes) {
    return requireNonNull(bands.get(writes));
  }

  long rows() {
    return tables.stream().mapToLong(rows -> rows.count).sum();
  }

  boolean isEmpty() {
    return tables.stream().allMatch(rows -> rows.count == 0);
  }

  @Override
  public long[] mark(Point point) {
    long[] counts = new long[tables.size()];
    for (int i = 0; i < counts.length; i++) {
      counts[i] = tables.get(i).count;
    }
    return counts;
  }

  @Override
  public void rollBack(long[] mark, int statement, boolean releasesLocks) {
    for (int i = 0; i < tables.size(); i++) {
      tables.get(i).truncate(i < mark.length ? mark[i] : 0);
    }
  }

  /// Pays for the open parts, or seals the largest if memory is short.
  void makeSpace() {
    long needed = 0;
    for (int i = 0; i < tables.size(); i++) {
      needed += COPIES * tables.get(i).openWeight();
    }
    if (needed <= bufferBytes) {
      return;
    }
    if (needed > 4 * STEP_BYTES && (needed > budget / 4 || store.memory().total() > budget / 2)) {
      tables.stream().max(Comparator.comparingLong(AppendedRows::openWeight)).orElseThrow().seal();
    } else {
      long more = Math.max(needed - bufferBytes, Math.min(STEP_BYTES, needed));
      charge(more);
      bufferBytes += more;
    }
  }

  private void charge(long bytes) {
    transaction.memory.charge(bytes);
    charged += bytes;
  }

  SegmentWriter newWriter(Table table) {
    SegmentWriter used = spare;
    spare = null;
    if (used == null || used.table != table) {
      return new SegmentWriter(table, SegmentLimits.of(store.storage.store(), store.tuning, table));
    }
    used.truncate(0);
    return used;
  }

  /// Starts to upload a part, once the one before is stored.
  void upload(AppendedRows table, AppendedPart part) {
    settle();
    pending = part;
    pendingTable = table;
    flight =
        CompletableFuture.supplyAsync(
            uploading(table, part),
            task -> Thread.ofPlatform().name("varve-sql-segments").daemon().start(task));
  }

  private Supplier<Encoded> uploading(AppendedRows table, AppendedPart part) {
    Upload upload = new Upload(table.state.space, table.state.newSegmentNumber(table.view.band));
    uploads.add(upload);
    SegmentWriter writer = requireNonNull(part.writer);
    SeriesView view = table.view;
    return () ->
        store.columns.uploads.upload(
            upload.space, SegmentEncoder.encode(writer, view, upload.number), writer.table);
  }

  /// Completes the pending upload. It throws a failure once, and then tries again.
  private void settle() {
    AppendedPart part = pending;
    if (part != null) {
      CompletableFuture<Encoded> running = flight;
      flight = null;
      Encoded result =
          running == null ? uploading(requireNonNull(pendingTable), part).get() : join(running);
      pending = null;
      spare = part.writer;
      charge(part.uploaded(result));
    }
  }

  private static Encoded join(CompletableFuture<Encoded> running) {
    try {
      return running.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  /// Waits until no other thread reads a part that is about to be cut or dropped.
  void release(AppendedPart part, boolean dropped) {
    if (part == pending) {
      discardFlight();
      pending = dropped ? null : part;
    }
  }

  private void discardFlight() {
    if (flight != null) {
      var _ = flight.handle((_, _) -> true).join();
      flight = null;
    }
  }

  @Override
  public boolean needsSeal() {
    return !isEmpty();
  }

  @Override
  public void seal() {
    Schema schema = transaction.changedSchema != null ? transaction.changedSchema : store.schema();
    settle();
    for (AppendedRows table : tables) {
      table.returnIds();
      table.dropped = StagedCommit.tableOf(schema, table.state.space) == null;
      if (!table.dropped) {
        prepare(table);
      }
    }
  }

  /// Runs the transaction's commit, which calls [#validate] and [#segments] under the commit lock.
  @Override
  public CompletableFuture<Void> commit(Supplier<CompletableFuture<Void>> commit) {
    while (true) {
      seal();
      keepReadable();
      try {
        return commit.get();
      } catch (Overlap _) {
        // The next attempt converts that part.
      }
    }
  }

  private void prepare(AppendedRows table) {
    boolean loose = table.isBetterLoose();
    for (AppendedPart part : table.parts) {
      if (part.converted) {
        continue;
      }
      SegmentWriter writer = part.writer;
      if (loose || part.cut || table.overlaps(part)) {
        table.convert(part);
      } else if (writer != null && part.encoded == null) {
        part.encoded =
            writer.weight() > StagedCommits.batchBytes(store)
                ? uploading(table, part).get()
                : SegmentEncoder.encode(
                    writer, table.view, table.state.newSegmentNumber(table.view.band));
      }
    }
  }

  void validate() {
    for (AppendedRows table : tables) {
      for (AppendedPart part : table.parts) {
        if (!table.dropped && !part.converted && part.encoded != null && table.overlaps(part)) {
          throw new Overlap();
        }
      }
    }
  }

  /// Returns the segments that the commit adds to each band of a space.
  Map<Integer, List<Encoded>> segments(WriteSet writes) {
    Map<Integer, List<Encoded>> segments = new HashMap<>();
    for (AppendedRows table : tables) {
      for (AppendedPart part : table.parts) {
        if (table.writes == writes && !part.converted) {
          segments
              .computeIfAbsent(table.view.band, _ -> new ArrayList<>())
              .add(requireNonNull(part.encoded));
        }
      }
    }
    return segments;
  }

  /// Lets open results read the uploads, which may be deleted once the transaction has ended.
  private void keepReadable() {
    if (transaction.hasReaders() && forReaders == null && !uploads.isEmpty()) {
      Snapshot snapshot = store.storage.store().snapshot();
      forReaders = snapshot;
      tables.forEach(table -> table.view = table.view.at(snapshot));
    }
  }

  void readersEnded() {
    if (forReaders != null) {
      forReaders.close();
    }
  }

  /// Deletes the uploads that no commit has adopted. If the commit may still take effect, the next
  /// open does that.
  @Override
  public void close() {
    discardFlight();
    transaction.memory.charge(-charged);
    tables.forEach(AppendedRows::close);
    keepReadable();
    if (!transaction.isUndecided()) {
      uploads.forEach(upload -> store.columns.uploads.abandon(upload.space, upload.number));
    }
  }
}
