package dev.varve.search.index;

import dev.varve.kv.MemoryReservation;
import dev.varve.kv.Store;
import dev.varve.kv.VarveException;
import dev.varve.sql.storage.DerivedStorage;
import dev.varve.sql.storage.DerivedView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.lucene.document.BinaryDocValuesField;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.NumericDocValuesField;
import org.apache.lucene.document.StringField;
import org.apache.lucene.index.ConcurrentMergeScheduler;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig.OpenMode;
import org.apache.lucene.index.IndexableField;
import org.apache.lucene.index.MergePolicy;
import org.apache.lucene.index.Term;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.IOUtils;
import org.jspecify.annotations.Nullable;

/// A Lucene writer on an index's storage, sized by the store's memory budget.
///
/// @threads one at a time; merges run on their own
final class SegmentWriter {
  private static final double MIB = 1 << 20;
  private static final int MERGE_BUDGET_SHARE = 4;

  private final Layout<?> layout;
  private final WriterDirectory directory;
  private final SegmentPolicy policy;
  private final Merges merges;
  private final IndexWriter writer;
  private boolean filled;

  SegmentWriter(Layout<?> layout, DerivedStorage storage, OpenFiles files, Runnable afterMerge)
      throws IOException {
    this.layout = layout;
    Store store = storage.store();
    long mergeHeap = store.options().memory().bytes() / MERGE_BUDGET_SHARE;
    long segmentBytes = layout.segmentBytesMax(mergeHeap);
    directory = new WriterDirectory(storage, files);
    policy = new SegmentPolicy(layout, segmentBytes, storage.expiresRows());
    merges = new Merges(store, layout, (double) mergeHeap / segmentBytes, afterMerge);
    writer =
        new IndexWriter(
            directory,
            layout
                .config(policy)
                .setOpenMode(directory.wasObsolete ? OpenMode.CREATE : OpenMode.CREATE_OR_APPEND)
                .setMergePolicy(policy)
                .setMergeScheduler(merges)
                .setRAMBufferSizeMB(bufferBytes(store) / MIB)
                .setUseCompoundFile(false)
                .setMaxFullFlushMergeWaitMillis(0)
                .setCommitOnClose(false));
  }

  static long bufferBytes(Store store) {
    return Math.min(store.options().memory().bytes() / 16, 32 << 20);
  }

  /// Adds, replaces or deletes a row's document.
  void put(byte[] rowKey, @Nullable Object @Nullable [] values) {
    Term key = new Term(Layout.KEY, new BytesRef(rowKey));
    List<IndexableField> fields =
        new ArrayList<>(values == null ? List.of() : layout.fields(values));
    try {
      if (values == null || fields.isEmpty()) {
        writer.deleteDocuments(key);
        return;
      }
      fields.add(new StringField(Layout.KEY, key.bytes(), Field.Store.NO));
      fields.add(new BinaryDocValuesField(Layout.KEY, key.bytes()));
      fields.add(new NumericDocValuesField(Layout.CHECKSUM, Layout.checksum(values)));
      writer.updateDocument(key, fields);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void publish(List<DerivedView.Change> applied) throws IOException {
    requireHealthy();
    if (!applied.isEmpty() || writer.hasUncommittedChanges() || directory.hasObsoleteFiles()) {
      writer.commit();
      directory.publish(applied);
    }
  }

  /// Reports the cause of a failed merge, such as a full disk.
  private void requireHealthy() throws IOException {
    Throwable failure = writer.getTragicException();
    if (failure != null) {
      throw IOUtils.rethrowAlways(failure);
    }
  }

  /// Returns whether it has dropped the documents of an earlier format, and lacks all rows.
  boolean needsRows() {
    return directory.wasObsolete && !filled;
  }

  /// Defers all merging, and building graphs, to [#compact].
  void startBulk() {
    policy.bulk = true;
    filled = true;
  }

  /// Merges into as few segments as the size limit allows, without deleted documents.
  void compact(Runnable checkCancelled) throws IOException {
    BooleanSupplier patient =
        () -> {
          checkCancelled.run();
          return true;
        };
    writer.flush();
    awaitMerges(patient);
    policy.compacting = true;
    writer.maybeMerge();
    awaitMerges(patient);
    policy.compacting = false;
    policy.bulk = false;
  }

  void awaitMerges(BooleanSupplier keepWaiting) throws IOException {
    while (isMerging() && keepWaiting.getAsBoolean()) {
      requireHealthy();
      LockSupport.parkNanos(2_000_000);
    }
    requireHealthy();
  }

  private boolean isMerging() {
    synchronized (writer) {
      return !writer.getMergingSegments().isEmpty();
    }
  }

  int segments() {
    return (int) directory.files().keySet().stream().filter(name -> name.endsWith(".si")).count();
  }

  /// Stops the merges and drops what was not published.
  void abort() {
    IOUtils.closeWhileHandlingException(writer);
  }

  /// Runs merges on their own threads, and charges their heap to the budget.
  private static final class Merges extends ConcurrentMergeScheduler {
    private final Store store;
    private final Layout<?> layout;
    private final double heapPerByte;
    private final Runnable afterMerge;

    Merges(Store store, Layout<?> layout, double heapPerByte, Runnable afterMerge) {
      this.store = store;
      this.layout = layout;
      this.heapPerByte = heapPerByte;
      this.afterMerge = afterMerge;
      setMaxMergesAndThreads(2, 1);
    }

    @Override
    protected void doMerge(MergeSource source, MergePolicy.OneMerge merge) throws IOException {
      MemoryReservation memory = null;
      try {
        memory = store.memoryReservation();
        memory.reserve(
            (long) (heapPerByte * layout.weight(merge.totalNumDocs(), merge.totalBytesSize())));
      } catch (VarveException _) {
        // The merge must run even on a failed store, or the writer would wait for it forever.
      }
      try (MemoryReservation _ = memory) {
        super.doMerge(source, merge);
      } finally {
        afterMerge.run();
      }
    }

    /// The writer keeps the failure, and its next use reports it.
    @Override
    protected void handleMergeException(Throwable failure) {}
  }
}
