package dev.varve.search.text;

import static java.util.Objects.requireNonNull;

import dev.varve.search.index.Layout;
import dev.varve.search.index.Matches;
import dev.varve.search.index.NamedIndex;
import dev.varve.search.index.Search;
import dev.varve.search.index.SnapshotDirectory;
import dev.varve.search.index.Tail;
import dev.varve.search.index.Tenants;
import dev.varve.sql.plan.TextOptions;
import dev.varve.sql.storage.DerivedIndex;
import dev.varve.sql.storage.DerivedIndex.Hit;
import dev.varve.sql.storage.DerivedView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.lucene.index.BinaryDocValues;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.MultiDocValues;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.ScoreDoc;
import org.apache.lucene.search.TopScoreDocCollectorManager;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

/// One statement's searches in a text index.
final class TextSearch extends Search<TextDocument> {
  /// The most terms of the queries whose statistics are kept, each tenant counted apart.
  private static final int REMEMBERED_TERMS_MAX = 1 << 16;

  private static final int FIRST_HITS = 16;

  private record Request(String query, String options) {}

  /// @param index the name of the index whose statistics count, or empty for this one's
  private record Scope(Request request, String index, String prefix) {}

  private final TextLayout layout;
  private final Map<Request, TextQuery> queries = new HashMap<>();
  private final Map<Scope, TextSearcher> searchers = new HashMap<>();
  private long rememberedTerms;

  TextSearch(TextLayout layout, DerivedView view, IndexReader reader, Tail<TextDocument> tail) {
    super(layout, view, reader, tail);
    this.layout = layout;
  }

  private TextSearcher searcher(Scope scope) {
    if (rememberedTerms > REMEMBERED_TERMS_MAX && !searchers.containsKey(scope)) {
      searchers.clear();
      queries.keySet().retainAll(Set.of(scope.request));
      rememberedTerms = 0;
    }
    return searchers.computeIfAbsent(
        scope,
        _ -> {
          TextQuery query =
              queries.computeIfAbsent(
                  scope.request,
                  each ->
                      new TextQuery(
                          layout.analyzer(), TextOptions.parse(each.options), each.query));
          rememberedTerms += 4 + query.clauses.size();
          List<TextSearch> parts =
              scope.index.isEmpty()
                  ? List.of(this)
                  : NamedIndex.find(view.statement(), scope.index)
                      .readers(view.statement(), TextSearch.class);
          return new TextSearcher(
              reader, scope.prefix, new TextStatistics(query, scope.prefix, parts));
        });
  }

  /// Scores the values of a row by the statistics of an index that this one is, or is part of.
  float score(
      @Nullable Object[] values,
      String query,
      String options,
      String index,
      @Nullable Object tenant) {
    return searcher(new Scope(new Request(query, options), index, layout.tenants().prefix(tenant)))
        .scorer
        .score(layout.texts(values));
  }

  private Set<String> prefixes(@Nullable Object[] operands) {
    Set<String> wanted = layout.tenants().wanted(operands);
    if (wanted != null || !layout.tenants().present()) {
      return wanted == null ? Set.of("") : wanted;
    }
    Set<String> all = new TreeSet<>(tail.prefixes());
    return SnapshotDirectory.at(
        view,
        () -> {
          for (LeafReaderContext leaf : reader.leaves()) {
            TermsEnum terms = Terms.getTerms(leaf.reader(), Tenants.FIELD).iterator();
            for (BytesRef term = terms.next(); term != null; term = terms.next()) {
              all.add(term.utf8ToString());
            }
          }
          return all;
        });
  }

  private void tailHits(TextSearcher searcher, String prefix, Consumer<Hit> hits) {
    tail.forEach(
        view,
        prefix,
        (key, document) -> {
          float score = searcher.scorer.score(document);
          if (score > 0) {
            hits.accept(new Hit(key, score));
          }
        });
  }

  private static Request request(@Nullable Object[] operands) {
    return new Request((String) requireNonNull(operands[0]), (String) requireNonNull(operands[1]));
  }

  /// The operands are the query, its options, the index whose statistics count, and the tenants.
  @Override
  public DerivedIndex.Ranking rank(@Nullable Object[] operands, int expected, boolean complete) {
    String index = (String) requireNonNull(operands[2]);
    return new Best(
        prefixes(operands).stream().map(each -> new Scope(request(operands), index, each)).toList(),
        expected == 0 ? FIRST_HITS : expected + 1);
  }

  /// Repeats a search for ever more hits, and passes over those that it has returned.
  private final class Best implements DerivedIndex.Ranking {
    private final List<Scope> scopes;
    private final Set<BytesRef> returned = new HashSet<>();
    private Iterator<Hit> hits = Collections.emptyIterator();
    private int count;
    private boolean complete;

    Best(List<Scope> scopes, int count) {
      this.scopes = scopes;
      this.count = count;
    }

    @Override
    public @Nullable Hit next() {
      while (hits.hasNext() || !complete) {
        if (!hits.hasNext()) {
          List<Hit> best = SnapshotDirectory.at(view, this::search);
          complete = best.size() < count;
          count *= 4;
          hits = best.iterator();
          continue;
        }
        Hit hit = hits.next();
        if (returned.add(new BytesRef(hit.rowKey()))) {
          return new Hit(view.tableKey(hit.rowKey()), hit.score());
        }
      }
      return null;
    }

    /// Ties stay in the order of tenants and documents, so a longer list starts with a shorter one.
    private List<Hit> search() throws IOException {
      List<Hit> best = new ArrayList<>();
      Consumer<Hit> collect =
          hit -> {
            best.add(hit);
            if (best.size() >= 2 * count) {
              trim(best);
            }
          };
      for (Scope scope : scopes) {
        TextSearcher searcher = searcher(scope);
        indexedHits(searcher).forEach(collect);
        tailHits(searcher, scope.prefix, collect);
      }
      trim(best);
      return best;
    }

    private void trim(List<Hit> best) {
      best.sort(BEST_FIRST);
      best.subList(Math.min(count, best.size()), best.size()).clear();
    }

    /// Asks Lucene for more while too many of its hits are outdated.
    private List<Hit> indexedHits(TextSearcher searcher) throws IOException {
      Query query = searcher.query();
      for (int width = count; ; width *= 2) {
        view.statement().checkCancelled();
        ScoreDoc[] top =
            searcher.search(query, new TopScoreDocCollectorManager(width, width)).scoreDocs;
        Arrays.sort(top, Comparator.comparingInt(document -> document.doc));
        List<Hit> current = new ArrayList<>(top.length);
        BinaryDocValues keys = MultiDocValues.getBinaryValues(reader, Layout.KEY);
        for (ScoreDoc document : top) {
          byte[] key = key(keys, document.doc);
          if (!tail.contains(key)) {
            current.add(new Hit(key, document.score));
          }
        }
        if (current.size() >= count || top.length < width) {
          return current;
        }
      }
    }

    @Override
    public boolean isExact() {
      return true;
    }

    @Override
    public Iterator<byte[]> unranked(boolean nulls) {
      return Collections.emptyIterator();
    }
  }

  /// The operands are the query, its options and the tenants.
  @Override
  public Iterator<byte[]> matching(@Nullable Object[] operands) {
    if (operands[0] == null) {
      return Collections.emptyIterator();
    }
    Iterator<String> prefixes = prefixes(operands).iterator();
    return new Matches(
        this,
        new Iterator<>() {
          @Override
          public boolean hasNext() {
            return prefixes.hasNext();
          }

          @Override
          public Matches.Part next() {
            String prefix = prefixes.next();
            TextSearcher searcher = searcher(new Scope(request(operands), "", prefix));
            Iterator<byte[]> recent =
                tail.keys(view, prefix, document -> searcher.scorer.score(document) > 0);
            return new Matches.Part(recent, searcher, searcher.query());
          }
        });
  }
}
