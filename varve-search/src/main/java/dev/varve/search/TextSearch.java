package dev.varve.search;

import dev.varve.sql.storage.DerivedIndex.Hit;
import dev.varve.sql.storage.DerivedView;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Queue;
import org.apache.lucene.index.BinaryDocValues;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.search.ScoreMode;
import org.apache.lucene.search.Scorer;
import org.apache.lucene.search.TopScoreDocCollectorManager;
import org.apache.lucene.search.Weight;
import org.apache.lucene.util.Bits;
import org.jspecify.annotations.Nullable;

/// One statement's searches in a text index.
final class TextSearch extends Search<TextDocument> {
  private static final int QUERIES_MAX = 32;
  private static final int REMEMBERED_CHARACTERS_MAX = 128 << 10;
  private static final int KEYS_PER_READ = 256;

  private record Scored(String query, List<@Nullable Object> values) {}

  private final TextAnalyzer analyzer;
  private final Map<String, TextSearcher> searchers = new HashMap<>();

  /// A plan may filter, sort and return the same score, so recent ones are kept.
  private final Map<Scored, Float> scores = new HashMap<>();

  private long rememberedCharacters;

  TextSearch(TextLayout layout, DerivedView view, IndexReader reader, Tail<TextDocument> tail) {
    super(layout, view, reader, tail);
    analyzer = layout.analyzer();
  }

  private TextSearcher searcher(String query) {
    if (searchers.size() > QUERIES_MAX) {
      searchers.clear();
    }
    return searchers.computeIfAbsent(
        query,
        _ ->
            SnapshotDirectory.at(
                view, () -> new TextSearcher(new TextQuery(analyzer, query), view, reader, tail)));
  }

  float score(String query, @Nullable Object[] values) {
    if (rememberedCharacters > REMEMBERED_CHARACTERS_MAX) {
      scores.clear();
      rememberedCharacters = 0;
    }
    return scores.computeIfAbsent(
        new Scored(query, Arrays.asList(values)),
        _ -> {
          for (Object value : values) {
            rememberedCharacters +=
                100 + query.length() + (value instanceof String text ? text.length() : 0);
          }
          return searcher(query).scorer.score(values);
        });
  }

  private List<Hit> tailHits(TextSearcher searcher) {
    List<Hit> hits = new ArrayList<>();
    tail.forEach(
        view,
        (key, document) -> {
          float score = searcher.scorer.score(document);
          if (score > 0) {
            hits.add(new Hit(key, score));
          }
        });
    return hits;
  }

  @Override
  public List<Hit> best(Object query, int count) {
    TextSearcher searcher = searcher((String) query);
    return merge(
        tailHits(searcher),
        count,
        width ->
            searcher.search(
                    searcher.query.toLucene(), new TopScoreDocCollectorManager(width, width))
                .scoreDocs);
  }

  @Override
  public boolean scoresAreExact() {
    return true;
  }

  @Override
  public Iterator<byte[]> matching(@Nullable Object[] operands) {
    return operands[0] instanceof String query
        ? SnapshotDirectory.at(view, () -> new Matches(searcher(query)))
        : Collections.emptyIterator();
  }

  /// Streams the keys of all matching rows: the tail's, then each segment's.
  private final class Matches implements Iterator<byte[]> {
    private final Queue<byte[]> ready = new ArrayDeque<>();
    private final Iterator<LeafReaderContext> leaves = reader.leaves().iterator();
    private final Weight weight;
    private @Nullable DocIdSetIterator documents;
    private BinaryDocValues keys = DocValues.emptyBinary();
    private @Nullable Bits live;

    Matches(TextSearcher searcher) throws IOException {
      tailHits(searcher).forEach(hit -> ready.add(hit.rowKey()));
      weight =
          searcher.createWeight(
              searcher.rewrite(searcher.query.toLucene()), ScoreMode.COMPLETE_NO_SCORES, 1);
    }

    @Override
    public boolean hasNext() {
      return !ready.isEmpty() || SnapshotDirectory.at(view, this::read);
    }

    @Override
    public byte[] next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      return view.tableKey(ready.remove());
    }

    private boolean read() throws IOException {
      while (ready.size() < KEYS_PER_READ && (documents != null || leaves.hasNext())) {
        if (documents == null) {
          enter(leaves.next());
        } else if (documents.nextDoc() == DocIdSetIterator.NO_MORE_DOCS) {
          documents = null;
        } else if (live == null || live.get(documents.docID())) {
          byte[] key = key(keys, documents.docID());
          if (!tail.contains(key)) {
            ready.add(key);
          }
        }
      }
      return !ready.isEmpty();
    }

    private void enter(LeafReaderContext leaf) throws IOException {
      Scorer scorer = weight.scorer(leaf);
      documents = scorer == null ? null : scorer.iterator();
      keys = DocValues.getBinary(leaf.reader(), Layout.KEY);
      live = leaf.reader().getLiveDocs();
    }
  }
}
