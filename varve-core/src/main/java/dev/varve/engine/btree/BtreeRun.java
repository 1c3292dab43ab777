package dev.varve.engine.btree;

import dev.varve.base.Bytes;
import dev.varve.engine.EngineContext;
import dev.varve.engine.EngineRun;
import dev.varve.engine.btree.heap.HeapLoad;
import dev.varve.engine.btree.heap.HeapPin;
import dev.varve.engine.btree.heap.ObjectKind;
import dev.varve.kv.ByteSize;
import dev.varve.kv.ByteSlice;
import dev.varve.kv.IngestedFile;
import dev.varve.kv.KeyRange;
import dev.varve.kv.LimitException;
import dev.varve.kv.MutationWriter;
import dev.varve.kv.SortedRun;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A sorted run as full leaves in free slots of the heap file.
///
/// @threads as [EngineRun]
final class BtreeRun implements EngineRun {
  /// A large value's number is this bit, the generation, and a count. Recovery repeats the tree's
  /// own numbering, so a run cannot draw from that.
  private static final long VALUE_FLAG = 1L << 62;

  private static final int VALUE_COUNT_BITS = 24;

  /// The memory that describes a leaf or a large value, besides keys.
  private static final int OBJECT_BYTES = 144;

  /// Each leaf costs memory even when it is not cached. Once that is this share of the budget, new
  /// leaves double in size, and again with each further step.
  private static final int GROWTH_SHARE = 16;

  private static final int GROWTH_STEP_SHARE = 64;
  private static final int DOUBLINGS_MAX = 7;

  /// No leaf exceeds this share of the budget.
  private static final int LEAF_SHARE = 128;

  private record Buffers(PageDraft draft, PageCodec pages, LargeValueCodec values) {}

  private final EngineContext context;
  private final BtreeEngine.Parts engine;
  private final BtreeSettings settings;
  private final HeapLoad load;
  private final LoadedLeaves run;
  private final RunCache cache;

  /// Null once the run is finished.
  private @Nullable Buffers buffers;

  private int inlineBytesMax;
  private int largeValues;
  private long memoryBytes;

  /// Keeps the slots from being reused once they are handed over.
  private @Nullable HeapPin pin;

  BtreeRun(EngineContext context, BtreeSettings settings, BtreeEngine.Parts engine) {
    this.context = context;
    this.engine = engine;
    cache = new RunCache(context.budget());
    this.settings = settings;
    load = engine.heap().beginLoad();
    run = new LoadedLeaves(load.generation(), new ArrayList<>());
    buffers =
        new Buffers(
            new PageDraft(),
            new PageCodec(settings.codec()),
            new LargeValueCodec(settings.codec()));
    sizeLeaf(buffers.draft);
  }

  private void sizeLeaf(PageDraft draft) {
    long budget = context.budget().bytesMax();
    long excess = engine.runBytes().get() + engine.tree().memoryBytes() - budget / GROWTH_SHARE;
    int doublings = Math.clamp(Math.ceilDiv(excess, budget / GROWTH_STEP_SHARE), 0, DOUBLINGS_MAX);
    int usual = settings.leafBytesMax();
    int bytes = Math.clamp(budget / LEAF_SHARE, usual, usual << doublings);
    draft.limit(Math.min(Short.MAX_VALUE, engine.tree().order() << doublings), bytes);
    // A value that is stored apart costs as much memory as a leaf.
    inlineBytesMax = Math.max(settings.inlineBytesMax(), (bytes - usual) / 2);
  }

  @Override
  public void append(ByteSlice key, ByteSlice value) throws IOException {
    Buffers open = Objects.requireNonNull(buffers);
    boolean large = value.length() > inlineBytesMax;
    if (!open.draft.fits(key.length() + (large ? Long.BYTES : value.length()))) {
      engine.flush().writeLoad(() -> storeLeaf(open));
    }
    if (large) {
      engine.flush().writeLoad(() -> open.draft.add(key, storeValue(open, value.toArray())));
    } else {
      open.draft.add(key, value);
    }
  }

  private void storeLeaf(Buffers open) throws IOException {
    byte[] first = open.draft.key(0);
    charge(OBJECT_BYTES + 2L * first.length);
    PageCodec.Page page = open.pages.encode(open.draft);
    run.leaves()
        .add(open.draft.stored(load.store(ObjectKind.LEAF, first, page.bytes(), page.length())));
    sizeLeaf(open.draft);
  }

  private LargeValue storeValue(Buffers open, byte[] value) throws IOException {
    if (largeValues == 1 << VALUE_COUNT_BITS) {
      throw new LimitException(
          "a sorted run has at most " + largeValues + " large values; use several runs");
    }
    charge(OBJECT_BYTES);
    long number = VALUE_FLAG | run.generation() << VALUE_COUNT_BITS | largeValues++;
    byte[] encoded = open.values.encode(value);
    return new LargeValue(
        load.store(
            ObjectKind.VALUE, new LargeValue(number, value).name(), encoded, encoded.length));
  }

  /// Each leaf stays in memory, and ingesting it briefly takes as much again.
  private void charge(long bytes) {
    memoryBytes += bytes;
    context.budget().use(bytes);
    long loaded = engine.runBytes().addAndGet(bytes);
    if (2 * (loaded + engine.tree().memoryBytes()) > context.budget().bytesMax()) {
      throw new LimitException(
          "the B+Tree '"
              + context.name()
              + "' would have more leaves than "
              + ByteSize.ofBytes(context.budget().bytesMax()).rounded()
              + " of memory can index. Use the engine LSM, or raise the option 'memory' (and"
              + " -Xmx)");
    }
  }

  @Override
  public void finish() throws IOException {
    Buffers open = Objects.requireNonNull(buffers);
    buffers = null;
    if (open.draft.keys > 0) {
      engine.flush().writeLoad(() -> storeLeaf(open));
    }
    engine.flush().writeLoad(load::finish);
  }

  @Override
  public void sync() throws IOException {
    engine.flush().writeLoad(load::sync);
    engine.flush().createMap();
  }

  @Override
  public boolean needsCatalog() {
    return true;
  }

  private LeafEntries entries(int index, boolean keep) {
    LeafEntries entries = cache.find(index);
    if (entries == null) {
      LoadedLeaf leaf = run.leaves().get(index);
      entries = engine.loader().read(leaf.object(), leaf);
      if (keep) {
        cache.add(index, entries);
      }
    }
    return entries;
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    int index = run.floor(key);
    if (index < 0 || Bytes.compare(key, run.leaves().get(index).last()) > 0) {
      return null;
    }
    LeafEntries entries = entries(index, true);
    int record = entries.find(key, 0, key.length);
    return record == 0 ? null : engine.loader().value(entries, record);
  }

  @Override
  public SortedRun.Scan scan(KeyRange range, boolean reverse) {
    return new LeafScan(range, reverse);
  }

  private final class LeafScan implements SortedRun.Scan {
    private final KeyRange range;
    private final int step;
    private final byte @Nullable [] start;
    private final LeafOrder order = new LeafOrder();
    private final ByteSlice key = new ByteSlice();
    private final ByteSlice value = new ByteSlice();
    private LeafEntries entries = LeafEntries.NONE;
    private int nextLeaf;
    private int keys;
    private int rank;

    LeafScan(KeyRange range, boolean reverse) {
      this.range = range;
      step = reverse ? -1 : 1;
      start = reverse ? range.to() : range.from();
      nextLeaf =
          start != null ? Math.max(0, run.floor(start)) : reverse ? run.leaves().size() - 1 : 0;
    }

    @Override
    public boolean next() {
      rank += step;
      while (rank < 0 || rank >= keys) {
        if (nextLeaf < 0 || nextLeaf >= run.leaves().size()) {
          return false;
        }
        // Only the first leaf is cached, which serves short scans.
        entries = entries(nextLeaf, keys == 0);
        nextLeaf += step;
        keys = order.take(entries);
        rank = (start != null ? order.rankOf(start) : step < 0 ? keys : 0) + Math.min(0, step);
      }
      byte[] found = entries.key(order.newest(rank));
      key.wrap(found);
      return step < 0 ? !range.isBelow(found) : !range.isAbove(found);
    }

    @Override
    public ByteSlice key() {
      return key;
    }

    @Override
    public ByteSlice value() {
      return value.wrap(engine.loader().value(entries, order.newest(rank)));
    }

    @Override
    public void close() {}
  }

  @Override
  public long ingestBytes(List<byte[]> changed, Set<Object> counted, long limit) {
    return engine.ingest().memoryBytes(run, changed, counted, limit);
  }

  @Override
  public void describe(int keyspace, MutationWriter record, List<IngestedFile> files) {
    record.ingestLeaves(
        keyspace, run.leaves().stream().mapToLong(LoadedLeaf::keys).sum(), run.encode());
  }

  @Override
  public void handOver() {
    pin = engine.heap().pin();
    engine.ingest().expect(run);
  }

  @Override
  public void takeBack() {
    engine.ingest().forget(run);
    Objects.requireNonNull(pin).close();
    pin = null;
  }

  @Override
  public void close() {
    cache.close();
    if (pin != null) {
      pin.close();
    } else {
      load.discard();
      // A flush may have stored leaves after the run's, which now keep the file from shrinking.
      engine.flush().shortenLater();
    }
    context.budget().use(-memoryBytes);
    engine.runBytes().addAndGet(-memoryBytes);
  }
}
