package dev.varve.search.vector;

import static java.util.Objects.requireNonNullElse;

import dev.varve.kv.Store;
import dev.varve.search.index.Layout;
import dev.varve.search.index.Resources;
import dev.varve.search.index.Search;
import dev.varve.search.index.SegmentPolicy;
import dev.varve.search.index.Tail;
import dev.varve.search.index.Tenants;
import dev.varve.sql.storage.DerivedStorage;
import dev.varve.sql.storage.DerivedView;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.lucene.codecs.CodecUtil;
import org.apache.lucene.codecs.DocValuesFormat;
import org.apache.lucene.codecs.lucene104.Lucene104Codec;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.SortedDocValuesField;
import org.apache.lucene.document.StringField;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.IndexableField;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.SegmentReader;
import org.apache.lucene.search.Sort;
import org.apache.lucene.search.SortField;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.IOUtils;
import org.jspecify.annotations.Nullable;

/// The form of a vector index: documents with keys and tenants, and a [VectorFile] in each segment.
final class VectorLayout implements Layout<float[]> {
  /// The field that marks the rows without a distance, which an order may put first.
  static final String UNRANKED = "unranked";

  /// The documents of a null, and of a vector that has no cosine. They are compared by identity.
  static final float[] NULL = {};

  static final float[] ZERO = {};

  /// A row's key and checksum take about this much in a segment.
  private static final int KEY_BYTES = 16;

  final VectorOptions options;
  final VectorSpace space;
  final DerivedStorage storage;
  final Store store;
  final Resources resources;
  private final Map<IndexReader.CacheKey, VectorFile> files = new ConcurrentHashMap<>();

  VectorLayout(VectorOptions options, DerivedStorage storage, Resources resources) {
    this.options = options;
    this.storage = storage;
    this.resources = resources;
    store = storage.store();
    space = options.space;
  }

  @Override
  public Tenants tenants() {
    return options.tenants;
  }

  /// Returns the letter that precedes the tenant's prefix in the term of [#NULL] or [#ZERO].
  static String mark(float[] document) {
    return document == NULL ? "n" : "z";
  }

  @Override
  public List<IndexableField> fields(@Nullable Object[] values) {
    float[] document = document(values);
    String prefix = tenants().of(values);
    return document.length == 0
        ? List.of(new StringField(UNRANKED, mark(document) + prefix, Field.Store.NO))
        : List.of(
            new StringField(Tenants.FIELD, prefix, Field.Store.NO),
            new SortedDocValuesField(Tenants.FIELD, new BytesRef(prefix)));
  }

  @Override
  public float[] document(@Nullable Object[] values) {
    return values[0] == null ? NULL : requireNonNullElse(space.prepare(values[0]), ZERO);
  }

  /// Returns null if a row is not in the index, or has no distance.
  float @Nullable [] vector(@Nullable Object @Nullable [] values) {
    return values == null || values[0] == null ? null : space.prepare(values[0]);
  }

  @Override
  public long heapBytes(float[] document) {
    return (long) Float.BYTES * document.length;
  }

  /// A merge holds the graph on the heap: per row, twice `m` links, and what finds repeats.
  @Override
  public long segmentBytesMax(long heapBytes) {
    return weight(
        Math.min(
            heapBytes / (8L * options.links + 48), Integer.MAX_VALUE / (2L * options.links + 8)),
        0);
  }

  /// Counts rows as if they had the narrowest codes, since a merge's heap does not depend on them.
  @Override
  public long weight(long documents, long bytes) {
    return documents * (space.width() / 2 + 2L * options.links + KEY_BYTES);
  }

  @Override
  public IndexWriterConfig config(SegmentPolicy policy) {
    DocValuesFormat hook = new VectorFileHook(this, policy);
    return new IndexWriterConfig()
        .setIndexSort(
            new Sort(
                new SortField(Tenants.FIELD, SortField.Type.STRING, false, SortField.STRING_LAST)))
        .setCodec(
            new Lucene104Codec() {
              @Override
              public DocValuesFormat getDocValuesFormatForField(String field) {
                return hook;
              }
            });
  }

  /// A file stays open as long as a reader has its segment.
  @Override
  public void opened(SegmentReader segment) throws IOException {
    IndexReader.CacheHelper core = segment.getCoreCacheHelper();
    VectorFile file = files.containsKey(core.getKey()) ? null : VectorFile.open(space, segment);
    if (file != null) {
      files.put(core.getKey(), file);
      core.addClosedListener(key -> IOUtils.close(files.remove(key)));
    }
  }

  @Nullable VectorFile file(LeafReader segment) {
    return files.get(segment.getCoreCacheHelper().getKey());
  }

  @Override
  public void verify(LeafReader segment) throws IOException {
    VectorFile file = file(segment);
    if (file != null) {
      var _ = CodecUtil.checksumEntireFile(file.reader());
    }
  }

  @Override
  public Search<float[]> search(DerivedView view, IndexReader reader, Tail<float[]> tail) {
    return new VectorSearch(this, view, reader, tail);
  }
}
