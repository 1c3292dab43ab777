package dev.varve.search.text;

import static java.util.Objects.requireNonNull;

import dev.varve.search.index.Layout;
import dev.varve.sql.type.WorkMeter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.apache.lucene.search.BooleanClause.Occur;
import org.apache.lucene.search.CollectionStatistics;
import org.apache.lucene.search.TermStatistics;
import org.apache.lucene.search.similarities.BM25Similarity;
import org.apache.lucene.search.similarities.Similarity;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.SmallFloat;

/// Computes for one row the BM25 score that Lucene would give it; 0 means no match.
///
/// @threads safe
final class TextScorer {
  private static final Similarity BM25 = new BM25Similarity();

  /// Without statistics, all terms count as equally rare and rows as 100 terms long on average.
  private static final CollectionStatistics ASSUMED =
      new CollectionStatistics(Layout.VALUE, 2, 2, 200, 2);

  private record Part(Clause clause, int count, Similarity.SimScorer scorer) {}

  final TextQuery query;
  private final CollectionStatistics collection;
  private final ToLongFunction<String> rowsWithTerm;
  private final List<Part> parts = new ArrayList<>();

  /// Creates a scorer without statistics.
  TextScorer(TextQuery query) {
    this(query, ASSUMED, _ -> 0);
  }

  TextScorer(
      TextQuery query, CollectionStatistics collection, ToLongFunction<String> rowsWithTerm) {
    this.query = query;
    this.collection = collection;
    this.rowsWithTerm = rowsWithTerm;
    query.clauses.forEach((clause, count) -> {
      TermStatistics[] terms =
          clause.phrase().stream()
              .map(each -> statistics(each.term()))
              .toArray(TermStatistics[]::new);
      parts.add(new Part(clause, count, BM25.scorer(count, collection, terms)));
    });
  }

  TermStatistics statistics(String term) {
    long count = Math.max(1, rowsWithTerm.applyAsLong(term));
    return new TermStatistics(new BytesRef(term), count, count);
  }

  /// Returns the factor of a variant's score. A rare misspelling counts as no rarer than the word.
  float boost(Clause clause, String term) {
    float weight = requireNonNull(query.variants.get(clause)).weight(term);
    return weight == 0
        ? 0
        : weight
            * requireNonNull(query.clauses.get(clause))
            * (float) Math.min(1, rarity(clause.term()) / rarity(term));
  }

  private double rarity(String term) {
    long rows = statistics(term).docFreq();
    return Math.log(1 + (collection.docCount() - rows + 0.5) / (rows + 0.5));
  }

  float score(List<String> texts) {
    return score(query.analyze(texts));
  }

  float score(TextDocument document) {
    WorkMeter.spend(16L * parts.size());
    double total = 0;
    for (Part part : parts) {
      float score = score(part, document);
      if (part.clause.occur() == (score > 0 ? Occur.MUST_NOT : Occur.MUST)) {
        return 0;
      }
      total += score;
    }
    return (float) total;
  }

  private float score(Part part, TextDocument document) {
    Clause clause = part.clause;
    if (clause.hasVariants()) {
      WorkMeter.spend(16L * document.terms().size());
      float best = 0;
      for (String term : document.terms()) {
        float boost = boost(clause, term);
        if (boost > 0) {
          int frequency = document.frequency(List.of(new Clause.Part(term, 0)));
          best =
              Math.max(
                  best,
                  score(BM25.scorer(boost, collection, statistics(term)), frequency, document));
        }
      }
      return best;
    }
    int frequency = document.frequency(clause.phrase());
    if (clause.prefix() != null) {
      return frequency > 0 || document.hasPrefix(clause.prefix()) ? part.count : 0;
    }
    return frequency == 0 ? 0 : score(part.scorer, frequency, document);
  }

  private static float score(Similarity.SimScorer scorer, int frequency, TextDocument document) {
    return Math.max(
        Float.MIN_NORMAL, scorer.score(frequency, SmallFloat.intToByte4(document.length())));
  }
}
