package dev.varve.search;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.storage.DerivedView;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.TextField;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.IndexableField;
import org.jspecify.annotations.Nullable;

/// The form of a text index in Lucene. All its columns share one field.
record TextLayout(TextAnalyzer analyzer) implements Layout<TextDocument> {
  /// A merge needs little heap, mainly to renumber documents.
  private static final int SEGMENT_BYTES_PER_HEAP_BYTE = 32;

  static TextLayout of(Index index, PluginAnalyzers plugins) {
    IndexOptions options = new IndexOptions(index);
    options.allowOnly("analyzer");
    if (usesPlugin(index)) {
      return new TextLayout(
          plugins.get(index.name(), index.options().getOrDefault("analyzer", "")));
    }
    return new TextLayout(
        TextAnalyzer.of(
            TextAnalyzer.Mode.valueOf(
                options
                    .choice("analyzer", "standard", "english", "ngram", "cjk")
                    .toUpperCase(Locale.ROOT))));
  }

  static boolean usesPlugin(Index index) {
    return index.options().getOrDefault("analyzer", "").contains(".");
  }

  @Override
  public List<IndexableField> fields(@Nullable Object[] values) {
    List<IndexableField> fields = new ArrayList<>();
    for (Object value : values) {
      if (value != null) {
        String text = value.toString();
        analyzer.check(text);
        fields.add(new TextField(VALUE, analyzer.stored(text), Field.Store.NO));
      }
    }
    return fields;
  }

  @Override
  public @Nullable TextDocument document(@Nullable Object[] values) {
    TextDocument document = new TextDocument(analyzer, values, _ -> true);
    return document.length() == 0 ? null : document;
  }

  @Override
  public long heapBytes(TextDocument document) {
    return document.heapBytes();
  }

  @Override
  public IndexWriterConfig config(BooleanSupplier bulk) {
    return new IndexWriterConfig(analyzer.lucene);
  }

  @Override
  public long segmentBytesMax(long heapBytes) {
    return Math.min(heapBytes * SEGMENT_BYTES_PER_HEAP_BYTE, 2L << 30);
  }

  @Override
  public Search<TextDocument> search(
      DerivedView view, IndexReader reader, Tail<TextDocument> tail) {
    return new TextSearch(this, view, reader, tail);
  }
}
