package dev.varve.search.text;

import dev.varve.search.index.IndexOptions;
import dev.varve.search.index.Layout;
import dev.varve.search.index.Search;
import dev.varve.search.index.SegmentPolicy;
import dev.varve.search.index.Tail;
import dev.varve.search.index.Tenants;
import dev.varve.sql.catalog.Analyzers;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.storage.DerivedView;
import dev.varve.sql.type.Jsonb;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.IntStream;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.TextField;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.IndexableField;
import org.jspecify.annotations.Nullable;

/// The form of a text index in Lucene. All its columns share one field, in which a column's text is
/// repeated as often as its weight says.
public record TextLayout(TextAnalyzer analyzer, Tenants tenants, List<Integer> weights)
    implements Layout<TextDocument> {
  /// Ends each string of a JSON value, so that a phrase does not span two of them.
  static final char VALUE_END = '\u001e';

  private static final int WEIGHT_MAX = 10;

  /// A merge needs little heap, mainly to renumber documents.
  private static final int SEGMENT_BYTES_PER_HEAP_BYTE = 32;

  static TextLayout of(Index index, PluginAnalyzers plugins) {
    IndexOptions options = new IndexOptions(index);
    options.allowOnly(Analyzers.OPTION, Index.TENANT, "weights");
    return new TextLayout(
        TextAnalyzer.named(Analyzers.of(index), plugins, "index " + Names.quote(index.name())),
        new Tenants(index.hasTenant()),
        options.numbers("weights", index.searchedParts(), 1, WEIGHT_MAX));
  }

  static boolean usesPlugin(Index index) {
    return Analyzers.of(index).contains(".");
  }

  /// Returns the text of a value. That of a JSON value is its strings and numbers, without its
  /// keys.
  static String text(Object value) {
    if (!(value instanceof Jsonb json)) {
      return value.toString();
    }
    StringJoiner strings = new StringJoiner(String.valueOf(VALUE_END));
    for (Deque<Jsonb> pending = new ArrayDeque<>(List.of(json)); !pending.isEmpty(); ) {
      Jsonb next = pending.pop();
      switch (next.shape()) {
        case STRING, NUMBER -> strings.add(next.unquoted());
        case ARRAY -> next.elements().reversed().forEach(pending::push);
        case OBJECT ->
            IntStream.range(0, next.size())
                .forEach(i -> pending.push(next.value(next.size() - 1 - i)));
        default -> {}
      }
    }
    return strings.toString();
  }

  /// Returns the texts of values, between which no phrase matches.
  static List<String> unweighted(@Nullable Object[] values) {
    List<String> texts = new ArrayList<>(values.length);
    for (Object value : values) {
      if (value != null) {
        Collections.addAll(texts, text(value).split(String.valueOf(VALUE_END), -1));
      }
    }
    return texts;
  }

  /// Returns the texts of a row's searched values, which are in the order of the index.
  List<String> texts(@Nullable Object[] values) {
    List<String> texts = new ArrayList<>();
    for (int i = 0; i < weights.size(); i++) {
      Collections.nCopies(weights.get(i), unweighted(Arrays.copyOfRange(values, i, i + 1)))
          .forEach(texts::addAll);
    }
    return texts;
  }

  @Override
  public List<IndexableField> fields(@Nullable Object[] values) {
    List<IndexableField> fields = new ArrayList<>();
    TenantFields tenant = tenants.present() ? new TenantFields(tenants.of(values)) : null;
    List<String> texts = texts(values);
    if (texts.size() > TextAnalyzer.TEXTS_MAX) {
      throw tooManyTexts();
    }
    for (String text : texts) {
      analyzer.check(text, tenant == null ? 0 : Tenants.PREFIX_BYTES_MAX);
      String stored = analyzer.stored(text);
      fields.add(
          tenant == null ? new TextField(VALUE, stored, Field.Store.NO) : tenant.text(stored));
    }
    if (tenant != null && !fields.isEmpty()) {
      fields.add(tenant.length());
    }
    return fields;
  }

  private static SqlException tooManyTexts() {
    return new SqlException(
        SqlState.PROGRAM_LIMIT_EXCEEDED,
        "a row of a text index may have at most " + TextAnalyzer.TEXTS_MAX + " JSON strings");
  }

  /// Returns whether a row might have too many texts.
  static boolean isLarge(@Nullable Object[] values) {
    long size = 0;
    for (Object value : values) {
      size +=
          value instanceof Jsonb json
              ? json.byteSize()
              : value instanceof String text ? text.length() : 0;
    }
    return size > TextAnalyzer.TEXTS_MAX / WEIGHT_MAX;
  }

  @Override
  public @Nullable TextDocument document(@Nullable Object[] values) {
    TextDocument document = new TextDocument(analyzer, texts(values), _ -> true);
    return document.length() == 0 ? null : document;
  }

  @Override
  public long heapBytes(TextDocument document) {
    return document.heapBytes();
  }

  @Override
  public IndexWriterConfig config(SegmentPolicy policy) {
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
