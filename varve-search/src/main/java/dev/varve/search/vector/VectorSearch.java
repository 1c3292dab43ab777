package dev.varve.search.vector;

import static java.util.Objects.requireNonNull;

import dev.varve.search.index.Matches;
import dev.varve.search.index.Search;
import dev.varve.search.index.SnapshotDirectory;
import dev.varve.search.index.Tail;
import dev.varve.search.index.Tenants;
import dev.varve.sql.storage.DerivedIndex;
import dev.varve.sql.storage.DerivedIndex.Hit;
import dev.varve.sql.storage.DerivedView;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.IOException;
import java.nio.FloatBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.Term;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.PrefixQuery;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.TermInSetQuery;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.LongHeap;
import org.jspecify.annotations.Nullable;

/// One statement's searches in a vector index.
public final class VectorSearch extends Search<float[]> {
  private static final int NEAREST_MAX = 10_000;
  private static final int REMEMBERED_MAX = 16;

  private record Request(FloatBuffer query, long count) {}

  private final VectorLayout layout;
  private final Map<Request, Set<FloatBuffer>> nearestVectors = new HashMap<>();

  VectorSearch(VectorLayout layout, DerivedView view, IndexReader reader, Tail<float[]> tail) {
    super(layout, view, reader, tail);
    this.layout = layout;
  }

  /// The operands are the query and the tenants.
  @Override
  public DerivedIndex.@Nullable Ranking rank(
      @Nullable Object[] operands, int expected, boolean complete) {
    float[] target = layout.space.prepare(requireNonNull(operands[0]));
    int effort =
        complete ? VectorOptions.EXACT : layout.options.effort(view.statement(), reader.numDocs());
    return target == null || tail.isWhole
        ? null
        : SnapshotDirectory.at(
            view, () -> new Nearest(target, layout.tenants().wanted(operands), effort));
  }

  /// Merges the searches of all segments with the tail. A hit's score is its negated floor.
  private final class Nearest implements DerivedIndex.Ranking {
    private record Part(SegmentCodes codes, VectorFile.Range range) {}

    private final @Nullable Set<String> prefixes;
    private final List<SegmentSearch> searches = new ArrayList<>();

    /// The searches that have more documents, by their numbers.
    private final LongHeap heads = Nodes.heap(1);

    private final List<byte[]> recentKeys = new ArrayList<>();
    private final LongHeap recent = Nodes.heap(1);
    private final List<byte[]> recentNulls = new ArrayList<>();
    private final List<byte[]> recentZeros = new ArrayList<>();

    Nearest(float[] target, @Nullable Set<String> prefixes, int effort) throws IOException {
      this.prefixes = prefixes;
      for (String prefix : prefixes == null ? tail.prefixes() : prefixes) {
        tail.forEach(view, prefix, (key, vector) -> addRecent(key, vector, target));
      }
      List<Part> parts = new ArrayList<>();
      for (LeafReaderContext leaf : reader.leaves()) {
        VectorFile file = layout.file(leaf.reader());
        List<VectorFile.Range> ranges = file == null ? List.of() : ranges(file, leaf.reader());
        if (file != null && !ranges.isEmpty()) {
          SegmentCodes codes =
              new SegmentCodes(file, leaf.reader(), target, effort == VectorOptions.EXACT);
          ranges.forEach(range -> parts.add(new Part(codes, range)));
        }
      }
      double total = parts.stream().mapToLong(part -> part.range.count()).sum();
      for (Part part : parts) {
        // A part holds only its share of the nearest, and widens its beam if it yields more.
        int width = (int) Math.ceil(effort * Math.sqrt(part.range.count() / total));
        searches.add(
            new SegmentSearch(
                part.codes,
                part.range,
                width,
                2 * layout.options.links,
                view.statement()::checkCancelled));
        enqueue(searches.size() - 1);
      }
    }

    private void addRecent(byte[] key, float[] vector, float[] target) {
      if (vector == VectorLayout.NULL) {
        recentNulls.add(key);
      } else if (vector == VectorLayout.ZERO) {
        recentZeros.add(key);
      } else {
        VectorSpace space = layout.space;
        double scale = space.metric == Metric.DOT ? space.length(target) * space.length(vector) : 0;
        recent.push(Nodes.entry(space.floor(space.cost(target, vector), scale), recentKeys.size()));
        recentKeys.add(key);
      }
    }

    /// Returns the wanted tenants' documents, or else each graph and what lies between them.
    private List<VectorFile.Range> ranges(VectorFile file, LeafReader segment) throws IOException {
      List<VectorFile.Range> ranges = new ArrayList<>();
      if (prefixes != null) {
        TermsEnum tenants = Terms.getTerms(segment, Tenants.FIELD).iterator();
        for (String prefix : prefixes) {
          if (tenants.seekExact(new BytesRef(prefix))) {
            int first = tenants.postings(null, PostingsEnum.NONE).nextDoc();
            ranges.add(new VectorFile.Range(first, tenants.docFreq()));
          }
        }
        return ranges;
      }
      int next = 0;
      for (StoredGraph.Place graph : file.graphs.values()) {
        ranges.add(new VectorFile.Range(next, graph.nodes().first() - next));
        ranges.add(graph.nodes());
        next = graph.nodes().first() + graph.nodes().count();
      }
      ranges.add(new VectorFile.Range(next, file.size - next));
      ranges.removeIf(range -> range.count() == 0);
      return ranges;
    }

    private void enqueue(int search) {
      if (searches.get(search).hasNext()) {
        heads.push(Nodes.entry(searches.get(search).floor(), search));
      }
    }

    @Override
    public @Nullable Hit next() {
      Hit hit = SnapshotDirectory.at(view, this::take);
      return hit == null ? null : new Hit(view.tableKey(hit.rowKey()), hit.score());
    }

    private @Nullable Hit take() throws IOException {
      while (heads.size() > 0 && (recent.size() == 0 || heads.top() < recent.top())) {
        long head = heads.pop();
        SegmentSearch search = searches.get((int) head);
        byte[] key = search.codes.key(search.next());
        enqueue((int) head);
        if (!tail.contains(key)) {
          return new Hit(key, -Nodes.value(head));
        }
      }
      if (recent.size() == 0) {
        return null;
      }
      long head = recent.pop();
      return new Hit(recentKeys.get((int) head), -Nodes.value(head));
    }

    @Override
    public boolean isExact() {
      return false;
    }

    @Override
    public Iterator<byte[]> unranked(boolean nulls) {
      if (!nulls && layout.space.metric != Metric.COSINE) {
        return Collections.emptyIterator();
      }
      String mark = VectorLayout.mark(nulls ? VectorLayout.NULL : VectorLayout.ZERO);
      Query marked =
          prefixes == null
              ? new PrefixQuery(new Term(VectorLayout.UNRANKED, mark))
              : new TermInSetQuery(
                  VectorLayout.UNRANKED,
                  prefixes.stream().map(each -> new BytesRef(mark + each)).toList());
      IndexSearcher searcher = new IndexSearcher(reader);
      searcher.setQueryCache(null);
      return new Matches(
          VectorSearch.this,
          List.of(
                  new Matches.Part(
                      (nulls ? recentNulls : recentZeros).iterator(), searcher, marked))
              .iterator());
    }
  }

  @Override
  public Iterator<byte[]> matching(@Nullable Object[] operands) {
    return operands[0] instanceof float[] query && operands[1] instanceof Long count
        ? nearest(query, count).stream().map(view::tableKey).iterator()
        : Collections.emptyIterator();
  }

  /// Evaluates `KNN_SEARCH` for a row that was found in another way.
  public boolean isNearest(float[] vector, float[] query, long count) {
    if (nearestVectors.size() > REMEMBERED_MAX) {
      nearestVectors.clear();
    }
    return nearestVectors
        .computeIfAbsent(
            new Request(FloatBuffer.wrap(query), count),
            _ ->
                nearest(query, count).stream()
                    .map(key -> FloatBuffer.wrap((float[]) requireNonNull(view.values(key))[0]))
                    .collect(Collectors.toSet()))
        .contains(FloatBuffer.wrap(vector));
  }

  /// Ranks hits by their rows until no further one can be among the nearest.
  private List<byte[]> nearest(float[] query, long count) {
    if (count < 1 || count > NEAREST_MAX) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE,
          "the count of KNN_SEARCH must be from 1 to " + NEAREST_MAX + ", not " + count);
    }
    float[] target = layout.space.prepare(query);
    if (target == null) {
      return List.of();
    }
    PriorityQueue<Hit> worstFirst = new PriorityQueue<>(BEST_FIRST.reversed());
    BiConsumer<byte[], float[]> offer =
        (key, vector) -> {
          if (vector.length > 0) {
            worstFirst.add(new Hit(key, -layout.space.floor(layout.space.cost(target, vector), 0)));
          }
          if (worstFirst.size() > count) {
            worstFirst.remove();
          }
        };
    if (tail.isWhole) {
      tail.forEach(view, "", offer);
    } else {
      int effort = layout.options.effort(view.statement(), reader.numDocs());
      Nearest hits = SnapshotDirectory.at(view, () -> new Nearest(target, null, effort));
      for (Hit hit = SnapshotDirectory.at(view, hits::take);
          hit != null && (worstFirst.size() < count || hit.score() > worstFirst.element().score());
          hit = SnapshotDirectory.at(view, hits::take)) {
        offer.accept(hit.rowKey(), requireNonNull(layout.vector(view.values(hit.rowKey()))));
      }
    }
    return worstFirst.stream().sorted(BEST_FIRST).map(Hit::rowKey).toList();
  }
}
