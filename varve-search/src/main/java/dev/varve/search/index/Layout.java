package dev.varve.search.index;

import dev.varve.sql.storage.DerivedView;
import dev.varve.sql.type.ValueCodec;
import java.io.IOException;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.IndexableField;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.SegmentReader;
import org.jspecify.annotations.Nullable;

/// The part of an index that differs between text and vectors.
///
/// @param <D> a row in the form in which it is searched without Lucene
public interface Layout<D> {
  /// The field with the text.
  String VALUE = "value";

  /// The field with the row key, as a term and as a doc value.
  String KEY = "key";

  /// The doc value with a checksum of the indexed values.
  String CHECKSUM = "checksum";

  Tenants tenants();

  /// Returns a row's fields, or none if the row is not indexed.
  List<IndexableField> fields(@Nullable Object[] values);

  /// Returns null if the row is not indexed.
  @Nullable D document(@Nullable Object[] values);

  long heapBytes(D document);

  /// Returns the analyzer and codec.
  IndexWriterConfig config(SegmentPolicy policy);

  /// Returns the [#weight] of the largest segment that can be merged in this much heap.
  long segmentBytesMax(long heapBytes);

  /// Returns the bytes that a segment counts for in a merge.
  default long weight(long documents, long bytes) {
    return bytes;
  }

  /// Opens the files of a segment that Lucene does not know, while its directory still lists them.
  default void opened(SegmentReader segment) throws IOException {}

  /// Checks those files.
  default void verify(LeafReader segment) throws IOException {}

  Search<D> search(DerivedView view, IndexReader reader, Tail<D> tail);

  static long checksum(@Nullable Object[] values) {
    CRC32C crc = new CRC32C();
    for (Object value : values) {
      if (value != null) {
        crc.update(ValueCodec.toBytes(value));
      }
    }
    return crc.getValue();
  }
}
