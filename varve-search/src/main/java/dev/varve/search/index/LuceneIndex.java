package dev.varve.search.index;

import dev.varve.kv.Store;
import dev.varve.sql.storage.DerivedIndex;
import dev.varve.sql.storage.DerivedStorage;
import dev.varve.sql.storage.DerivedView;
import java.io.IOException;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.lucene.index.IndexReader;
import org.jspecify.annotations.Nullable;

/// A text or vector index. It caches the reader and the tail that the latest statement used.
public final class LuceneIndex<D> implements DerivedIndex {
  private static final int TAIL_BUDGET_SHARE = 16;

  /// Lucene reports on standard error whether it uses SIMD. The field keeps the logger's level
  /// alive.
  private static final Logger SIMD_LOG =
      Logger.getLogger("org.apache.lucene.internal.vectorization");

  static {
    if (SIMD_LOG.getLevel() == null) {
      SIMD_LOG.setLevel(Level.SEVERE);
    }
  }

  private record State<D>(
      long version, long generation, IndexReader reader, @Nullable Tail<D> tail) {}

  private final Layout<D> layout;
  private final Store store;
  private final Resources resources;
  private final SnapshotDirectory directory;
  private final Indexer indexer;
  private volatile @Nullable State<D> cached;
  private boolean closed;

  public LuceneIndex(String name, Layout<D> layout, DerivedStorage storage, Resources resources) {
    this.layout = layout;
    this.resources = resources;
    store = storage.store();
    OpenFiles files = new OpenFiles(store, resources);
    directory = new SnapshotDirectory(files, layout);
    indexer = new Indexer(name, layout, storage, files, resources);
  }

  @Override
  public Reader read(DerivedView view) {
    long version = view.version();
    State<D> known = cached;
    Tail<D> knownTail = known == null ? null : known.tail();
    if (known != null
        && knownTail != null
        && version != DerivedView.UNKNOWN_VERSION
        && known.version() == version
        && known.reader().tryIncRef()) {
      return layout.search(view, known.reader(), knownTail);
    }
    Manifest manifest = Manifest.decode(view.get(Manifest.KEY));
    long tailBytes = store.options().memory().bytes() / TAIL_BUDGET_SHARE;
    Tail<D> tail = new Tail<>(layout, view, manifest.isObsolete(), knownTail, tailBytes);
    indexer.found(tail.size(), manifest.isObsolete());
    return layout.search(
        view, SnapshotDirectory.at(view, () -> acquire(version, manifest, tail)), tail);
  }

  /// Returns a reader with one reference for the caller.
  private synchronized IndexReader acquire(long version, Manifest manifest, Tail<D> tail)
      throws IOException {
    State<D> known = cached;
    if (closed || (known != null && manifest.generation() < known.generation())) {
      return directory.open(manifest, null);
    }
    IndexReader reader;
    if (known != null && known.generation() == manifest.generation()) {
      reader = known.reader();
      reader.incRef();
    } else {
      reader = directory.open(manifest, known == null ? null : known.reader());
    }
    evict();
    cached =
        new State<>(
            version,
            manifest.generation(),
            reader,
            resources.tryReserve(store, tail.bytes()) ? tail : null);
    reader.incRef();
    return reader;
  }

  private void evict() {
    State<D> known = cached;
    cached = null;
    if (known != null) {
      resources.release(known.tail() == null ? 0 : known.tail().bytes());
      Search.release(known.reader());
    }
  }

  @Override
  public void build(Runnable checkCancelled) {
    indexer.build(checkCancelled);
  }

  @Override
  public int optimize(Runnable checkCancelled) {
    int segments = indexer.optimize(checkCancelled);
    synchronized (this) {
      // The cached reader keeps copies of the old files.
      evict();
    }
    return segments;
  }

  @Override
  public void committed(int changes) {
    indexer.committed(changes);
  }

  @Override
  public void close(boolean dropped) {
    indexer.close(dropped);
    synchronized (this) {
      closed = true;
      evict();
    }
  }
}
