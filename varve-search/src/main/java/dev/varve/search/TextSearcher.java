package dev.varve.search;

import dev.varve.sql.storage.DerivedView;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.Term;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.search.CollectionStatistics;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.TermStatistics;
import org.apache.lucene.util.BytesRef;

/// Runs one query with statistics that include the tail, so that indexed and recent rows score
/// alike.
final class TextSearcher extends IndexSearcher {
  final TextQuery query;
  final TextScorer scorer;
  private final CollectionStatistics collection;
  private final Map<String, Long> rowsWithTerm = new HashMap<>();
  private long rows;
  private long length;

  TextSearcher(TextQuery query, DerivedView view, IndexReader reader, Tail<TextDocument> tail)
      throws IOException {
    super(reader);
    this.query = query;
    setQueryCache(null);
    for (LeafReaderContext leaf : reader.leaves()) {
      count(Terms.getTerms(leaf.reader(), Layout.VALUE));
    }
    tail.forEach(view, (_, document) -> count(document));
    rows = Math.max(1, rows);
    collection = new CollectionStatistics(Layout.VALUE, rows, rows, Math.max(rows, length), rows);
    scorer = new TextScorer(query, collection, this::statistics);
  }

  private void count(Terms segment) throws IOException {
    rows += segment.getDocCount();
    length += segment.getSumTotalTermFreq();
    TermsEnum terms = segment.iterator();
    for (String term : query.terms) {
      if (terms.seekExact(new BytesRef(term))) {
        rowsWithTerm.merge(term, (long) terms.docFreq(), Long::sum);
      }
    }
  }

  private void count(TextDocument document) {
    rows++;
    length += document.occurrences();
    for (String term : query.terms) {
      if (document.contains(term)) {
        rowsWithTerm.merge(term, 1L, Long::sum);
      }
    }
  }

  private TermStatistics statistics(String term) {
    long count = rowsWithTerm.getOrDefault(term, 1L);
    return new TermStatistics(new BytesRef(term), count, count);
  }

  @Override
  public CollectionStatistics collectionStatistics(String field) {
    return collection;
  }

  @Override
  public TermStatistics termStatistics(Term term, int documents, long occurrences) {
    return statistics(term.text());
  }
}
