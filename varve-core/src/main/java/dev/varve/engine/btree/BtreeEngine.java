package dev.varve.engine.btree;

import dev.varve.base.BranchNode;
import dev.varve.base.ReaderEpochs;
import dev.varve.engine.CommitMemory;
import dev.varve.engine.EmptyRanges;
import dev.varve.engine.Engine;
import dev.varve.engine.EngineContext;
import dev.varve.engine.EngineCursor;
import dev.varve.engine.EngineImage;
import dev.varve.engine.EngineRun;
import dev.varve.engine.EngineStats;
import dev.varve.engine.KeyBatch;
import dev.varve.engine.WritePlan;
import dev.varve.engine.btree.heap.Heap;
import dev.varve.engine.btree.heap.HeapEnvironment;
import dev.varve.engine.btree.heap.HeapPin;
import dev.varve.engine.btree.heap.HeapStats;
import dev.varve.engine.btree.heap.ObjectKind;
import dev.varve.engine.btree.heap.StoredObject;
import dev.varve.format.FileImage;
import dev.varve.kv.BtreeOptions;
import dev.varve.kv.BtreeStats;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyRange;
import dev.varve.kv.MutationReader;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.RangeEstimate;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// An engine that keeps its entries in the leaves of a B+Tree: those that are used in memory, all
/// of them in a heap on the device.
///
/// @threads as [Engine]
public final class BtreeEngine implements Engine {
  private static final double SQUEEZED_FILL = 0.99;

  /* A commit changes leaves in memory. The background ends an epoch between two commits, and writes what
   * changed in it (BtreeFlush, EpochFlush): all of it, or nothing, is on the device then. */

  private final EngineContext context;
  private final EmptyRanges emptyRanges;
  private final BtreeSettings settings;
  private final ReaderEpochs epochs;
  private volatile @Nullable Parts parts;

  /** What there is once it is known what is on the device. */
  record Parts(
      Heap heap,
      Tree tree,
      LeafCache cache,
      LeafLoader loader,
      LargeValueTable table,
      FlushEpochs flushEpochs,
      TreeReader reader,
      TreeWriter writer,
      BtreeFlush flush,
      TreeIngest ingest,
      AtomicLong runBytes) {}

  private final AtomicLong entriesSeen = new AtomicLong();
  private final AtomicLong keyBytesSeen = new AtomicLong();
  private final AtomicLong valueBytesSeen = new AtomicLong();
  private final AtomicLong writtenBytes = new AtomicLong();

  /** Of the commit that is being applied. */
  private long bytes;

  private BtreeEngine(EngineContext context, BtreeSettings settings) {
    this.context = context;
    this.epochs = ReaderEpochs.forBudget(context.budget().bytesMax());
    this.emptyRanges = new EmptyRanges(context.visibility(), context.budget());
    this.settings = settings;
    this.parts = null;
    begin(Heap.create(heapEnvironment(), settings.heap()));
  }

  /// Makes the engine.
  public static Engine of(EngineContext context) {
    return of(context, settings -> settings);
  }

  /// Makes the engine with other settings than its options lead to.
  public static BtreeEngine of(EngineContext context, UnaryOperator<BtreeSettings> tuning) {
    BtreeSettings settings =
        BtreeSettings.of(
            context.options(), context.budget().bytesMax(), context.services().diskBytes());
    return new BtreeEngine(context, tuning.apply(settings));
  }

  private HeapEnvironment heapEnvironment() {
    return new HeapEnvironment(
        context.fileSystem(),
        context.directory(),
        context.store(),
        context.keyspace(),
        context.clock(),
        epochs,
        context.budget());
  }

  private Parts parts() {
    Parts now = parts;
    if (now == null) {
      throw new IllegalStateException("the engine has not begun");
    }
    return now;
  }

  private void begin(Heap heap) {
    Totals totals = Totals.decode(heap.note());
    if (totals == null) {
      throw heap.corruptMap("a record of totals", heap.note().length + " bytes");
    }
    LargeValueTable table = new LargeValueTable(context.budget()::use);
    for (StoredObject object : heap.objects(ObjectKind.VALUE)) {
      if (!LargeValue.isNamed(object)) {
        throw heap.corruptMap("a large value's number and length as its name", "" + object);
      }
      table.add(new LargeValue(object));
    }
    List<Leaf> leaves = new ArrayList<>();
    List<Leaf> empty = new ArrayList<>();
    LeafCache cache = new LeafCache(context.budget(), this::wantsFlush, this::evicted);
    for (StoredObject object : heap.objects(ObjectKind.LEAF)) {
      Leaf leaf = new Leaf(object);
      leaves.add(leaf);
      cache.found(leaf);
      if (object.payloadBytes() == PageCodec.EMPTY_BYTES) {
        empty.add(leaf);
      }
    }
    if (!leaves.isEmpty() && leaves.getFirst().low().length > 0) {
      throw heap.corruptMap("a first leaf without a name", "none");
    }
    if (leaves.isEmpty()) {
      LeafEntries none =
          new LeafBuilder(new byte[0], settings.order(), settings.leafBytesFirst()).build();
      Leaf first = new Leaf(new byte[0], none);
      leaves.add(first);
      cache.made(first, none);
    }
    Tree tree = Tree.of(context.budget(), settings.order(), leaves);
    LeafLoader loader = new LeafLoader(context, heap, epochs, cache, table);
    FlushEpochs flushEpochs = new FlushEpochs();
    TreeWriter writer =
        new TreeWriter(tree, cache, loader, flushEpochs, context.visibility(), settings, totals);
    for (Leaf leaf : empty) {
      writer.foundEmpty(leaf, heap.cut());
    }
    BtreeFlush flush =
        new BtreeFlush(context, settings, heap, cache, loader, table, flushEpochs, writer);
    TreeReader reader = new TreeReader(tree, loader, epochs, context.visibility());
    TreeIngest ingest = new TreeIngest(context, heap, tree, loader, table, flushEpochs, writer);
    parts =
        new Parts(
            heap,
            tree,
            cache,
            loader,
            table,
            flushEpochs,
            reader,
            writer,
            flush,
            ingest,
            new AtomicLong());
    show(totals);
  }

  private void wantsFlush() {
    Parts now = parts;
    if (now != null) {
      now.flush.request();
    }
  }

  private void evicted(Leaf leaf, LeafEntries entries) {
    Parts now = parts;
    if (now != null) {
      now.tree.forget(leaf, entries);
    }
  }

  private void show(Totals totals) {
    entriesSeen.setRelease(totals.entries());
    keyBytesSeen.setRelease(totals.keyBytes());
    valueBytesSeen.setRelease(totals.valueBytes());
  }

  @Override
  public EngineKind kind() {
    return EngineKind.BTREE;
  }

  @Override
  public boolean prepares() {
    return true;
  }

  @Override
  public void prepare(MutationReader mutation, CommitMemory memory) {
    Parts now = parts();
    if (now.cache.isComplete()) {
      return;
    }
    switch (mutation.kind()) {
      case PUT, DELETE -> now.writer.prepare(mutation, memory);
      case DELETE_RANGE ->
          now.writer.prepareDelete(mutation.range(), memory, emptyRanges.scan(LATEST));
      case CREATE_KEYSPACE, DROP_KEYSPACE, INGEST -> {}
    }
  }

  @Override
  public void fetch(byte[] key, int offset, int length) {
    Parts now = parts();
    if (!now.cache.isComplete()) {
      now.writer.fetch(key, offset, length);
    }
  }

  @Override
  public boolean fetches() {
    return !parts().cache.isComplete();
  }

  @Override
  public void fetchRange(KeyRange range) {
    Parts now = parts();
    if (!now.cache.isComplete()) {
      now.writer.fetchRange(range, emptyRanges.scan(LATEST));
    }
  }

  @Override
  public @Nullable WritePlan plan(byte[] key, int valueLength) {
    return parts().writer.planner().plan(key, 0, key.length, valueLength);
  }

  @Override
  public boolean prefetch(KeyBatch keys) {
    return parts().writer.prefetch(keys);
  }

  /// Whether a tree is this engine's.
  boolean has(Tree tree) {
    return parts().tree == tree;
  }

  @Override
  public void apply(long sequence, MutationReader mutation) {
    apply(sequence, mutation, null);
  }

  @Override
  public void apply(long sequence, MutationReader mutation, @Nullable WritePlan plan) {
    LeafPlan planned = plan instanceof LeafPlan own && has(own.tree()) ? own : null;
    TreeWriter writer = parts().writer;
    switch (mutation.kind()) {
      case PUT -> {
        emptyRanges.put(sequence, mutation);
        writer.put(sequence, mutation, planned);
        bytes += mutation.keyLength() + mutation.valueLength();
      }
      case DELETE -> {
        writer.delete(sequence, mutation, planned);
        bytes += mutation.keyLength();
      }
      case DELETE_RANGE -> {
        writer.deleteRange(sequence, mutation.range(), emptyRanges.scan(sequence));
        bytes += mutation.keyLength() + mutation.valueLength();
      }
      case INGEST -> {
        byte[] leaves = mutation.ingestedLeaves();
        if (leaves == null) {
          throw new IllegalArgumentException("not for this engine: an ingest of sstables");
        }
        emptyRanges.ingest(sequence);
        bytes += parts().ingest.apply(sequence, leaves);
      }
      case CREATE_KEYSPACE, DROP_KEYSPACE ->
          throw new IllegalArgumentException("not for this engine: " + mutation.kind());
    }
  }

  @Override
  public void finish(long sequence) {
    parts().writer.finish();
    show(parts().writer.totals());
    writtenBytes.setRelease(writtenBytes.getPlain() + bytes);
    parts().flush.wrote(bytes);
    bytes = 0;
  }

  @Override
  public EngineRun newRun() {
    return new BtreeRun(context, settings, parts());
  }

  @Override
  public void reserveLeaves(byte[] leaves) {
    LoadedLeaves _ = parts().ingest.reserve(leaves);
  }

  @Override
  public void reclaim() {
    parts().flush.request();
  }

  @Override
  public boolean hasRoom(long entryBytes) {
    return false;
  }

  @Override
  public long drainingBytes() {
    return parts().flush.throttle().drainingBytes();
  }

  @Override
  public long bufferedBytes() {
    Parts now = parts();
    return now.flush.isRequested() || now.flush.failure() != null ? 0 : now.cache.dirtyBytes();
  }

  @Override
  public void requestFlush() {
    parts().flush.request();
  }

  @Override
  public void awaitRoom(long bytes, boolean mayRefuse) {
    parts().flush.throttle().await(bytes, mayRefuse);
  }

  @Override
  public void requireFlushable() {
    parts().flush.throttle().requireFlushable();
  }

  @Override
  public byte @Nullable [] get(byte[] key, long sequence) {
    return parts().reader.get(key, sequence);
  }

  @Override
  public long revision(byte[] key) {
    return parts().reader.revision(key);
  }

  @Override
  public boolean contains(byte[] key, long sequence) {
    return parts().reader.contains(key, sequence);
  }

  @Override
  public EngineCursor cursor(KeyRange range, long sequence) {
    return new BtreeCursor(
        parts().tree, parts().loader, range, sequence, emptyRanges.scan(sequence));
  }

  @Override
  public long count() {
    return entriesSeen.get();
  }

  @Override
  public long skippedEntries() {
    return emptyRanges.skippedEntries();
  }

  @Override
  public RangeEstimate estimate(KeyRange range) {
    double share =
        BranchNode.share(
            parts().tree.root(),
            range.from(),
            range.to(),
            Inner.class,
            (node, key) -> node.childFor(key, 0, key.length));
    return new RangeEstimate(
        Math.round(share * entriesSeen.get()),
        Math.round(share * (keyBytesSeen.get() + valueBytesSeen.get())));
  }

  @Override
  public EngineStats stats() {
    Parts now = parts();
    HeapStats heap = now.heap.stats();
    return new EngineStats(
        entriesSeen.get(),
        keyBytesSeen.get(),
        valueBytesSeen.get(),
        now.cache.bytes() + now.tree.memoryBytes() + now.table.memoryBytes() + heap.memoryBytes(),
        entriesSeen.get(),
        heap.fileBytes() + heap.mapBytes(),
        null,
        figures(now, heap));
  }

  /// Its own figures.
  public BtreeStats figures() {
    Parts now = parts();
    return figures(now, now.heap.stats());
  }

  /// How many values were kept apart so far, in the life of the keyspace.
  public long valuesKeptApart() {
    return parts().writer.totals().nextValue() - 1;
  }

  private BtreeStats figures(Parts now, HeapStats heap) {
    return new BtreeStats(
        new BtreeStats.Tree(
            now.tree.height(),
            now.tree.leafCount(),
            now.tree.order(),
            now.tree.memoryBytes(),
            now.writer.splits(),
            now.writer.merges()),
        now.cache.stats(),
        now.loader.stats(),
        now.flush.stats(),
        now.flush.throttle().stats(),
        new BtreeStats.Heap(
            heap.fileBytes(),
            heap.mapBytes(),
            heap.liveBytes(),
            heap.fill(),
            heap.leaves() + heap.values(),
            heap.values(),
            heap.bytesWritten(),
            heap.mapBytesWritten(),
            heap.mapsReplaced(),
            heap.objectsMoved(),
            heap.bytesMoved(),
            heap.unreadable(),
            heap.unreadableMessage()),
        writtenBytes.get());
  }

  @Override
  public byte[] flush(long sequence, ProgressListener listener) throws IOException {
    BtreeFlush flush = parts().flush;
    if (flush.flushedThrough() < sequence && !flush.run(sequence, listener)) {
      throw new IllegalStateException("a flush from within a commit");
    }
    return parts().heap.state();
  }

  @Override
  public void compact(KeyRange range, ProgressListener listener) throws IOException {
    // Objects of all ranges are side by side in the heap.
    parts().flush.compact(listener);
  }

  @Override
  public void reclaimDisk(boolean thorough, ProgressListener listener) throws IOException {
    BtreeFlush flush = parts().flush;
    flush.reclaim(false, listener);
    long payload = keyBytesSeen.get() + valueBytesSeen.get();
    if (thorough || parts().heap.stats().liveBytes() > 2 * payload) {
      flush.reclaim(true, listener);
    }
  }

  @Override
  public void squeeze(ProgressListener listener) throws IOException {
    parts().flush.shortenTo(SQUEEZED_FILL, listener);
  }

  @Override
  public long flushedThrough() {
    return parts().flush.flushedThrough();
  }

  @Override
  public void load(byte[] state, ProgressListener listener) throws IOException {
    if (state.length > 0) {
      Heap heap = Heap.open(heapEnvironment(), settings.heap(), state);
      Parts empty = parts();
      try {
        begin(heap);
      } catch (Throwable failure) {
        heap.close();
        throw failure;
      }
      release(empty);
    }
  }

  @Override
  public void started() {
    BtreeOptions.WarmUp kind = context.options().btree().warmUp();
    if (kind != BtreeOptions.WarmUp.NONE) {
      Parts now = parts();
      WarmUp warmUp = new WarmUp(context.budget(), now.tree, now.loader, now.flush::isClosed);
      context.services().longWork().submit(() -> warmUp.run(kind, now.heap));
    }
  }

  @Override
  public Set<String> files(byte[] state) {
    return parts().heap.files(state);
  }

  @Override
  public EngineImage image(byte[] state) {
    HeapPin pin = parts().heap.pin();
    return new EngineImage() {
      @Override
      public byte[] state() {
        return pin.state();
      }

      @Override
      public long through() {
        return pin.cut();
      }

      @Override
      public List<FileImage> files() {
        return pin.files(context.keyspace());
      }

      @Override
      public void close() {
        pin.close();
      }
    };
  }

  @Override
  public long verify(byte[] state, Consumer<String> problems) throws IOException {
    Parts now = parts();
    try {
      return now.heap.verify(problems, now.flushEpochs::linked);
    } catch (IOException e) {
      if (now.flush.isClosed()) {
        // The keyspace was dropped meanwhile, and its files were closed.
        return 0;
      }
      throw e;
    }
  }

  @Override
  public Hold hold() {
    return parts().heap.pin()::close;
  }

  @Override
  public List<String> validate() {
    Parts now = parts();
    TreeCheck check = new TreeCheck(now.tree);
    List<String> problems = check.run(now.writer.totals());
    now.flush.ifStill(
        () -> {
          check.checkObjects(
              objects(now, ObjectKind.LEAF), objects(now, ObjectKind.VALUE), now.flushEpochs.all());
          problems.addAll(now.heap.validate());
        });
    return problems;
  }

  private static List<StoredObject> objects(Parts now, ObjectKind kind) {
    List<StoredObject> all = new ArrayList<>(now.heap.objects(kind));
    now.flushEpochs.linked().stream().filter(each -> each.kind() == kind).forEach(all::add);
    return all;
  }

  @Override
  public void trim() {
    parts().flush.trim();
  }

  @Override
  public void stop() {
    parts().flush.stop();
  }

  @Override
  public void close() {
    Parts now = parts();
    emptyRanges.close();
    now.loader.close();
    now.flush.close(() -> release(now));
  }

  private static void release(Parts parts) {
    parts.cache.close();
    parts.tree.close();
    parts.table.close();
    parts.heap.close();
  }
}
