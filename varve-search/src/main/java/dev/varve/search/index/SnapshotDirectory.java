package dev.varve.search.index;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.storage.DerivedView;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.IOException;
import java.util.Map;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.MultiReader;
import org.apache.lucene.index.SegmentReader;
import org.apache.lucene.util.IOUtils;
import org.jspecify.annotations.Nullable;

/// The files that the calling statement's snapshot contains.
///
/// Statements share Lucene readers, but each reads blocks through its own snapshot. A merge can
/// therefore delete files at once, and an idle index holds no snapshot.
public final class SnapshotDirectory extends BlockDirectory {
  private static final ScopedValue<DerivedView> VIEW = ScopedValue.newInstance();

  private final Layout<?> layout;
  private Map<String, Manifest.File> files = Map.of();

  SnapshotDirectory(OpenFiles openFiles, Layout<?> layout) {
    super(openFiles);
    this.layout = layout;
  }

  /// Runs Lucene code that may read blocks.
  public static <T extends @Nullable Object> T at(
      DerivedView view, ScopedValue.CallableOp<T, IOException> body) {
    try {
      return ScopedValue.where(VIEW, view).call(body);
    } catch (IOException e) {
      throw new SqlException(
          SqlState.DATA_CORRUPTED,
          "a search index is corrupt; drop it and create it again: " + e.getMessage(),
          e);
    }
  }

  /// Opens a manifest's commit, sharing unchanged segments with an older reader.
  synchronized IndexReader open(Manifest manifest, @Nullable IndexReader older) throws IOException {
    files = manifest.isObsolete() ? Map.of() : manifest.files();
    IndexReader reader = reader(older);
    // Lucene creates the context lazily and without a lock. Threads that raced to create it would
    // each get their own, and a query must not mix them.
    try {
      for (LeafReaderContext leaf : reader.leaves()) {
        layout.opened((SegmentReader) leaf.reader());
      }
    } catch (IOException | RuntimeException e) {
      IOUtils.closeWhileHandlingException(reader);
      throw e;
    }
    return reader;
  }

  private IndexReader reader(@Nullable IndexReader older) throws IOException {
    if (files.isEmpty()) {
      return new MultiReader();
    }
    if (!(older instanceof DirectoryReader previous)) {
      return DirectoryReader.open(this);
    }
    return requireNonNull(DirectoryReader.openIfChanged(previous));
  }

  @Override
  Map<String, Manifest.File> files() {
    return files;
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    DerivedView view = VIEW.get();
    view.statement().checkCancelled();
    return view.get(key);
  }
}
