package dev.varve.search;

import static java.util.Objects.requireNonNull;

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
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.search.ScoreDoc;
import org.jspecify.annotations.Nullable;

/// One statement's searches in a vector index.
final class VectorSearch extends Search<float[]> {
  private static final int NEAREST_MAX = 10_000;
  private static final int REMEMBERED_MAX = 16;

  private record Request(FloatBuffer query, long count) {}

  private final VectorLayout layout;
  private final Map<Request, Set<FloatBuffer>> nearestVectors = new HashMap<>();

  VectorSearch(VectorLayout layout, DerivedView view, IndexReader reader, Tail<float[]> tail) {
    super(layout, view, reader, tail);
    this.layout = layout;
  }

  @Override
  public List<Hit> best(Object query, int count) {
    float[] target = layout.space.prepare(query);
    if (target == null) {
      return List.of();
    }
    List<Hit> recent = new ArrayList<>();
    tail.forEach(
        view, (key, vector) -> recent.add(new Hit(key, layout.space.score(target, vector))));
    return merge(recent, count, width -> searchGraphs(target, width));
  }

  private ScoreDoc[] searchGraphs(float[] target, int count) throws IOException {
    int effort = layout.options.effort(view.statement(), reader.numDocs());
    // The last results of a beam are the least reliable, so a wide search keeps a margin.
    int beam = Math.max(effort, count > 2L * effort / 3 && count > 32 ? count + count / 2 : count);
    List<ScoreDoc> found = new ArrayList<>();
    for (LeafReaderContext leaf : reader.leaves()) {
      SegmentSearch search =
          new SegmentSearch(
              layout.space, leaf.reader(), target, count, view.statement()::checkCancelled);
      for (ScoreDoc document :
          beam == Integer.MAX_VALUE ? search.exact() : search.approximate(beam, layout.codes)) {
        document.doc += leaf.docBase;
        found.add(document);
      }
      found.sort((a, b) -> Float.compare(b.score, a.score));
      found.subList(Math.min(count, found.size()), found.size()).clear();
    }
    return found.toArray(new ScoreDoc[0]);
  }

  @Override
  public int candidates(int rows) {
    return layout.options.quantized ? rows + rows / 2 + 2 : rows;
  }

  @Override
  public boolean scoresAreExact() {
    return false;
  }

  @Override
  public Iterator<byte[]> matching(@Nullable Object[] operands) {
    return operands[0] instanceof float[] query && operands[1] instanceof Long count
        ? nearest(query, count).iterator()
        : Collections.emptyIterator();
  }

  /// Evaluates `KNN_SEARCH` for a row that was found in another way.
  boolean isNearest(float[] vector, float[] query, long count) {
    if (nearestVectors.size() > REMEMBERED_MAX) {
      nearestVectors.clear();
    }
    return nearestVectors
        .computeIfAbsent(
            new Request(FloatBuffer.wrap(query), count),
            _ ->
                nearest(query, count).stream()
                    .map(key -> FloatBuffer.wrap((float[]) view.values(key)[0]))
                    .collect(Collectors.toSet()))
        .contains(FloatBuffer.wrap(vector));
  }

  private List<byte[]> nearest(float[] query, long count) {
    if (count < 1 || count > NEAREST_MAX) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE,
          "the count of KNN_SEARCH must be from 1 to " + NEAREST_MAX + ", not " + count);
    }
    float[] target = layout.space.prepare(query);
    return best(query, candidates((int) count)).stream()
        .map(
            hit ->
                layout.options.quantized
                    ? new Hit(
                        hit.rowKey(),
                        layout.space.score(
                            requireNonNull(target),
                            requireNonNull(layout.document(view.values(hit.rowKey())))))
                    : hit)
        .sorted(BEST_FIRST)
        .limit(count)
        .map(Hit::rowKey)
        .toList();
  }
}
