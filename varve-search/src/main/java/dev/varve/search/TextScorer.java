package dev.varve.search;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.lucene.search.BooleanClause;
import org.apache.lucene.search.CollectionStatistics;
import org.apache.lucene.search.TermStatistics;
import org.apache.lucene.search.similarities.BM25Similarity;
import org.apache.lucene.search.similarities.Similarity;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.SmallFloat;
import org.jspecify.annotations.Nullable;

/// Computes for one row the BM25 score that Lucene would give it; 0 means no match.
final class TextScorer {
  private static final Similarity BM25 = new BM25Similarity();

  /// Without an index, all terms count as equally rare and rows as 100 terms long on average.
  private static final CollectionStatistics ASSUMED =
      new CollectionStatistics(Layout.VALUE, 2, 2, 200, 2);

  private static final int UNINDEXED_MAX = 32;
  private static final Map<String, TextScorer> UNINDEXED = new ConcurrentHashMap<>();

  private final TextQuery query;
  private final List<Similarity.SimScorer> scorers;

  TextScorer(
      TextQuery query,
      CollectionStatistics collection,
      Function<String, TermStatistics> statistics) {
    this.query = query;
    scorers =
        query.clauses.stream()
            .map(
                clause ->
                    BM25.scorer(
                        1,
                        collection,
                        clause.phrase().stream()
                            .map(token -> statistics.apply(token.term()))
                            .toArray(TermStatistics[]::new)))
            .toList();
  }

  static float withoutIndex(String text, @Nullable Object[] values) {
    if (UNINDEXED.size() > UNINDEXED_MAX) {
      UNINDEXED.clear();
    }
    return UNINDEXED
        .computeIfAbsent(
            text,
            _ ->
                new TextScorer(
                    new TextQuery(TextAnalyzer.of(TextAnalyzer.Mode.STANDARD), text),
                    ASSUMED,
                    term -> new TermStatistics(new BytesRef(term), 1, 1)))
        .score(values);
  }

  float score(@Nullable Object[] values) {
    return score(query.analyze(values));
  }

  float score(TextDocument document) {
    double total = 0;
    for (int i = 0; i < scorers.size(); i++) {
      TextQuery.Clause clause = query.clauses.get(i);
      int frequency = document.frequency(clause.phrase());
      boolean found =
          frequency > 0 || (clause.prefix() != null && document.hasPrefix(clause.prefix()));
      if (clause.occur() == (found ? BooleanClause.Occur.MUST_NOT : BooleanClause.Occur.MUST)) {
        return 0;
      }
      if (found) {
        total +=
            clause.prefix() != null
                ? 1
                : Math.max(
                    Float.MIN_NORMAL,
                    scorers.get(i).score(frequency, SmallFloat.intToByte4(document.length())));
      }
    }
    return (float) total;
  }
}
