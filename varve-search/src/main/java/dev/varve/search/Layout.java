package dev.varve.search;

import dev.varve.sql.storage.DerivedView;
import dev.varve.sql.type.ValueCodec;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.IndexableField;
import org.jspecify.annotations.Nullable;

/// The part of an index that differs between text and vectors.
///
/// @param <D> a row in the form in which it is searched without Lucene
interface Layout<D> {
  /// The field with the text or the vector.
  String VALUE = "value";

  /// The field with the row key, as a term and as a doc value.
  String KEY = "key";

  /// The doc value with a checksum of the indexed values.
  String CHECKSUM = "checksum";

  /// Returns a row's fields, or none if the row is not indexed.
  List<IndexableField> fields(@Nullable Object[] values);

  /// Returns null if the row is not indexed.
  @Nullable D document(@Nullable Object[] values);

  long heapBytes(D document);

  /// Returns the analyzer and codec. While `bulk` holds, every flushed segment will be merged.
  IndexWriterConfig config(BooleanSupplier bulk);

  /// Returns the size of the largest segment that can be merged in this much heap.
  long segmentBytesMax(long heapBytes);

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
