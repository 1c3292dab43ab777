package dev.varve.search.vector;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.util.IORunnable;
import org.jspecify.annotations.Nullable;

/// Chooses the [Codebook] of a segment: the narrowest codes that tell near neighbours apart.
///
/// Some of the vectors serve as queries. A width is good enough if a search for their ten nearest
/// would read few other rows from the table. A wrong choice costs reads rather than recall, because
/// a search goes on until the errors of the codes rule out all other rows.
public final class Calibration {
  private static final int QUERIES = 16;
  private static final int WANTED = 10;
  private static final int NEIGHBOURS = 64;

  /// The further rows that a search may read, and that it may read if only floats would do better.
  private static final int EXTRA_ROWS_MAX = 12;

  private static final int EXTRA_ROWS_OF_WIDEST_MAX = 24;

  /// Shorter vectors and smaller segments would save little.
  private static final int DIMENSIONS_MIN = 17;

  private static final int VECTORS_MIN = 256;

  private record Neighbour(int ordinal, float cost) {}

  private record Query(float[] vector, List<Neighbour> nearest) {}

  private final VectorSpace space;
  private final FloatVectorValues vectors;
  private final List<Query> queries = new ArrayList<>();

  private Calibration(VectorSpace space, FloatVectorValues vectors) {
    this.space = space;
    this.vectors = vectors;
  }

  /// @param fixed the width that the index asks for, or null
  static Codebook choose(
      VectorSpace space,
      FloatVectorValues vectors,
      @Nullable CodeWidth fixed,
      IORunnable checkAborted)
      throws IOException {
    float lengthMax = 0;
    for (int i = 0; space.metric == Metric.DOT && i < vectors.size(); i++) {
      lengthMax = Math.max(lengthMax, (float) space.length(vectors.vectorValue(i)));
    }
    Codebook floats = new Codebook(space, CodeWidth.FLOAT, new float[0], 1, lengthMax);
    if (fixed == CodeWidth.FLOAT
        || !space.isNative()
        || vectors.size() < VECTORS_MIN
        || (fixed == null && space.width() < DIMENSIONS_MIN)) {
      return floats;
    }
    Calibration sample = new Calibration(space, vectors);
    sample.findNeighbours(checkAborted);
    float[] centre = Quantizer.centre(vectors);
    for (CodeWidth width :
        fixed == null ? List.of(CodeWidth.FOUR, CodeWidth.FIVE, CodeWidth.SEVEN) : List.of(fixed)) {
      Codebook book = sample.test(new Codebook(space, width, centre, 1, lengthMax), fixed != null);
      if (book != null) {
        return book;
      }
    }
    return floats;
  }

  /// Copies of a vector have equal codes at any width, so only one of them counts.
  private void findNeighbours(IORunnable checkAborted) throws IOException {
    List<TreeSet<Neighbour>> found = new ArrayList<>();
    float[][] targets = new float[QUERIES][];
    int[] ordinals =
        new SplittableRandom(vectors.size()).ints(QUERIES, 0, vectors.size()).toArray();
    for (int i = 0; i < QUERIES; i++) {
      targets[i] = vectors.vectorValue(ordinals[i]).clone();
      found.add(new TreeSet<>(Comparator.comparingDouble(Neighbour::cost)));
    }
    for (int ordinal = 0; ordinal < vectors.size(); ordinal++) {
      checkAborted.run();
      float[] vector = vectors.vectorValue(ordinal);
      for (int i = 0; i < QUERIES; i++) {
        TreeSet<Neighbour> nearest = found.get(i);
        float cost = space.cost(targets[i], vector);
        if ((nearest.size() < NEIGHBOURS || cost < nearest.getLast().cost)
            && !Arrays.equals(targets[i], vector)
            && nearest.add(new Neighbour(ordinal, cost))
            && nearest.size() > NEIGHBOURS) {
          nearest.removeLast();
        }
      }
    }
    for (int i = 0; i < QUERIES; i++) {
      queries.add(new Query(targets[i], List.copyOf(found.get(i))));
    }
  }

  /// Returns a codebook with its measured spread, or null if it is too narrow and not `forced`.
  private @Nullable Codebook test(Codebook assumed, boolean forced) throws IOException {
    Map<Integer, long[]> codes = new HashMap<>();
    double squares = 0;
    int pairs = 0;
    for (Query query : queries) {
      Estimator estimator = new Estimator(assumed, query.vector);
      for (Neighbour each : query.nearest) {
        if (!codes.containsKey(each.ordinal)) {
          codes.put(each.ordinal, assumed.encode(vectors.vectorValue(each.ordinal)));
        }
        long[] code = requireNonNull(codes.get(each.ordinal));
        double deviation = estimator.deviation(code, each.cost);
        if (deviation > 0) {
          // An estimate that is too low only costs a read.
          squares += 2 * Math.pow(Math.max(0, estimator.estimate(code) - each.cost) / deviation, 2);
          pairs++;
        }
      }
    }
    Codebook book =
        assumed.withSpread((float) Math.max(1, Math.sqrt(squares / Math.max(1, pairs))));
    long extra = 0;
    for (Query query : queries) {
      Estimator estimator = new Estimator(book, query.vector);
      for (int i = WANTED; i < query.nearest.size(); i++) {
        long[] code = requireNonNull(codes.get(query.nearest.get(i).ordinal));
        float last = space.floor(query.nearest.get(WANTED - 1).cost, 0);
        extra += estimator.floor(code, estimator.estimate(code)) < last ? 1 : 0;
      }
    }
    int allowed = book.width() == CodeWidth.SEVEN ? EXTRA_ROWS_OF_WIDEST_MAX : EXTRA_ROWS_MAX;
    return forced || extra <= (long) allowed * QUERIES ? book : null;
  }
}
