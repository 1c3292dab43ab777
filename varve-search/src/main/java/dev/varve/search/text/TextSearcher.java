package dev.varve.search.text;

import static java.util.Objects.requireNonNull;

import dev.varve.search.index.Layout;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Gatherers;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.Term;
import org.apache.lucene.search.BooleanClause;
import org.apache.lucene.search.BooleanClause.Occur;
import org.apache.lucene.search.BooleanQuery;
import org.apache.lucene.search.BoostQuery;
import org.apache.lucene.search.CollectionStatistics;
import org.apache.lucene.search.ConstantScoreQuery;
import org.apache.lucene.search.DisjunctionMaxQuery;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.PhraseQuery;
import org.apache.lucene.search.PrefixQuery;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.QueryVisitor;
import org.apache.lucene.search.ScoreMode;
import org.apache.lucene.search.TermQuery;
import org.apache.lucene.search.TermStatistics;
import org.apache.lucene.search.Weight;
import org.jspecify.annotations.Nullable;

/// Runs one query in Lucene on the rows of one tenant, with [TextStatistics] in place of Lucene's.
final class TextSearcher extends IndexSearcher {
  /// Lucene limits the clauses of one query, but not of nested ones.
  private static final int CLAUSES_MAX = 512;

  final TextScorer scorer;
  private final TextStatistics statistics;
  private final String prefix;

  TextSearcher(IndexReader reader, String prefix, TextStatistics statistics) {
    super(reader);
    this.prefix = prefix;
    this.statistics = statistics;
    scorer = statistics.scorer();
    setQueryCache(null);
  }

  Query query() {
    List<BooleanClause> clauses = new ArrayList<>();
    scorer.query.clauses.forEach(
        (clause, count) -> clauses.add(new BooleanClause(query(clause, count), clause.occur())));
    return combined(clauses);
  }

  private static Query all(List<BooleanClause> clauses) {
    return new BooleanQuery.Builder().add(clauses).build();
  }

  /// Only a query without operators is long enough to be nested.
  private static Query combined(List<BooleanClause> clauses) {
    if (clauses.size() <= 2 * CLAUSES_MAX) {
      return all(clauses);
    }
    return combined(
        clauses.stream()
            .gather(Gatherers.windowFixed(CLAUSES_MAX))
            .map(part -> new BooleanClause(new Nested(all(part)), Occur.SHOULD))
            .toList());
  }

  /// Keeps Lucene from merging a query's clauses into those of the query around it.
  private static final class Nested extends Query {
    private final Query query;

    Nested(Query query) {
      this.query = query;
    }

    @Override
    public Weight createWeight(IndexSearcher searcher, ScoreMode mode, float boost)
        throws IOException {
      return searcher.rewrite(query).createWeight(searcher, mode, boost);
    }

    @Override
    public void visit(QueryVisitor visitor) {
      query.visit(visitor);
    }

    @Override
    public String toString(String field) {
      return query.toString(field);
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Nested nested && query.equals(nested.query);
    }

    @Override
    public int hashCode() {
      return query.hashCode();
    }
  }

  private Term term(String text) {
    return new Term(Layout.VALUE, prefix + text);
  }

  private Query query(Clause clause, int count) {
    if (clause.hasVariants()) {
      return new DisjunctionMaxQuery(
          requireNonNull(statistics.variants.get(clause)).stream()
              .map(each -> new BoostQuery(new TermQuery(term(each)), scorer.boost(clause, each)))
              .toList(),
          0);
    }
    PhraseQuery.Builder phrase = new PhraseQuery.Builder();
    clause.phrase().forEach(part -> phrase.add(term(part.term()), part.position()));
    Query exact = clause.phrase().size() == 1 ? new TermQuery(term(clause.term())) : phrase.build();
    return new BoostQuery(
        clause.prefix() == null
            ? exact
            : new ConstantScoreQuery(
                new BooleanQuery.Builder()
                    .add(exact, Occur.SHOULD)
                    .add(new PrefixQuery(term(clause.prefix())), Occur.SHOULD)
                    .build()),
        count);
  }

  /// Unlike Lucene's own, this accepts any number of nested clauses.
  @Override
  public Query rewrite(Query original) throws IOException {
    Query query = original;
    for (Query next = query.rewrite(this); next != query; next = query.rewrite(this)) {
      query = next;
    }
    return query;
  }

  @Override
  public CollectionStatistics collectionStatistics(String field) {
    return statistics.collection();
  }

  @Override
  public TermStatistics termStatistics(Term term, int documents, long occurrences) {
    return scorer.statistics(term.text().substring(prefix.length()));
  }
}
