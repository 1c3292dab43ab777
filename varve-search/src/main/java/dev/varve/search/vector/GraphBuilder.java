package dev.varve.search.vector;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.lucene.search.TaskExecutor;
import org.apache.lucene.util.IORunnable;
import org.apache.lucene.util.IOSupplier;
import org.apache.lucene.util.NumericUtils;
import org.apache.lucene.util.hnsw.UpdateableRandomVectorScorer;

/// Links the nodes of a new graph. Each thread has its own builder, and they take nodes in turns.
///
/// Copies of a vector are left out at first, and then form a chain that hangs from the original.
final class GraphBuilder {
  /// Runs each task on a new thread.
  static final Executor THREADS =
      task -> Thread.ofPlatform().daemon().name("varve-graph-builder").start(task);

  private static final int THREADS_MAX = 16;
  private static final int NODES_PER_THREAD_MIN = 2048;

  /// The diversity test scores this many links at once.
  private static final int BATCH = 4;

  private final Graph graph;
  private final Repeats repeats;
  private final UpdateableRandomVectorScorer scorer;

  /// The best nodes of a search as [#candidate]s, best first.
  private final long[] beam;

  private int beamSize;

  /// A node was visited by the current search if it has that search's mark.
  private final byte[] visited;

  private byte mark;
  private final int[] nodes;
  private final float[] scores;
  private final long[] overflow;
  private final int[] batch = new int[BATCH];

  private GraphBuilder(
      Graph graph, Repeats repeats, UpdateableRandomVectorScorer scorer, int width) {
    this.graph = graph;
    this.repeats = repeats;
    this.scorer = scorer;
    beam = new long[width];
    visited = new byte[graph.size];
    nodes = new int[graph.capacity(0) + 1];
    scores = new float[nodes.length];
    overflow = new long[nodes.length];
  }

  /// Builds a graph, on all processors if `parallel`.
  static Graph build(
      VectorOptions options,
      Repeats repeats,
      IOSupplier<UpdateableRandomVectorScorer> scorers,
      boolean parallel,
      IORunnable checkAborted)
      throws IOException {
    Graph graph = new Graph(repeats.size(), options.links, repeats::isCopy);
    int processors =
        parallel ? Math.min(THREADS_MAX, Runtime.getRuntime().availableProcessors()) : 1;
    GraphBuilder first = new GraphBuilder(graph, repeats, scorers.get(), options.efConstruction);
    for (int node : graph.entries) {
      if (node != graph.entry) {
        first.add(node, graph.entry, graph.level(graph.entry));
      }
    }
    AtomicInteger next = new AtomicInteger();
    List<Callable<Boolean>> workers = new ArrayList<>();
    while (workers.size() < Math.clamp(graph.size / NODES_PER_THREAD_MIN, 1, processors)) {
      var builder = new GraphBuilder(graph, repeats, scorers.get(), options.efConstruction);
      workers.add(() -> builder.addAll(next, checkAborted));
    }
    var _ = new TaskExecutor(THREADS).invokeAll(workers);
    chainCopies(graph, repeats);
    return graph;
  }

  private boolean addAll(AtomicInteger next, IORunnable checkAborted) throws IOException {
    try {
      for (int node = next.getAndIncrement(); node < graph.size; node = next.getAndIncrement()) {
        checkAborted.run();
        if (node != graph.entry
            && graph.level(node) < Math.max(1, graph.entryLevel)
            && !repeats.isCopy(node)) {
          add(node, nearestEntry(node), Math.max(0, graph.entryLevel - 1));
        }
      }
      return true;
    } finally {
      // After a failure, this stops the other threads.
      next.set(graph.size);
    }
  }

  private static void chainCopies(Graph graph, Repeats repeats) {
    int[] list = new int[graph.capacity(0)];
    for (int node = 0; node < graph.size; node++) {
      if (repeats.isCopy(node)) {
        int previous = repeats.previousCopy(node);
        int count = graph.read(0, previous, list);
        list[count] = node;
        graph.write(0, previous, list, count + 1);
        graph.write(0, node, new int[] {previous}, 1);
      }
    }
  }

  /// Packs a node so that better scores sort first. The lowest bit marks an expanded node.
  private static long candidate(int node, float score) {
    return ((long) ~NumericUtils.floatToSortableInt(score) << 32) | ((long) node << 1);
  }

  private static int node(long candidate) {
    return (int) candidate >>> 1;
  }

  private static float score(long candidate) {
    return NumericUtils.sortableIntToFloat(~(int) (candidate >> 32));
  }

  private int nearestEntry(int node) throws IOException {
    scorer.setScoringOrdinal(node);
    long best = Long.MAX_VALUE;
    for (int entry : graph.entries) {
      best = Math.min(best, candidate(entry, scorer.score(entry)));
    }
    return node(best);
  }

  /// Links a node, searching down from another that is on a level at least as high as its own.
  private void add(int node, int from, int top) throws IOException {
    int[][] chosen = new int[graph.level(node) + 1][];
    int start = from;
    for (int level = top; level >= 0; level--) {
      search(level, node, start, level < chosen.length ? beam.length : 1);
      start = node(beam[0]);
      if (level < chosen.length) {
        int count = select(beam, beamSize, limit(level, node), graph.links / 2);
        chosen[level] = Arrays.copyOf(nodes, count);
      }
    }
    // Other threads can reach the node only when it has all its own links.
    synchronized (graph.lock(node)) {
      for (int level = 0; level < chosen.length; level++) {
        graph.write(level, node, chosen[level], chosen[level].length);
      }
    }
    for (int level = 0; level < chosen.length; level++) {
      for (int neighbour : chosen[level]) {
        link(level, neighbour, node);
      }
    }
  }

  /// Leaves space for the link to a first copy.
  private int limit(int level, int node) {
    return graph.capacity(level) - (level == 0 && repeats.hasCopy(node) ? 1 : 0);
  }

  /// Fills the beam with the nodes of a level that are nearest to the target.
  private void search(int level, int target, int start, int width) throws IOException {
    if (++mark == 0) {
      Arrays.fill(visited, (byte) 0);
      mark = 1;
    }
    visited[target] = mark;
    visited[start] = mark;
    scorer.setScoringOrdinal(target);
    nodes[0] = start;
    scorer.bulkScore(nodes, scores, 1);
    beam[0] = candidate(start, scores[0]);
    beamSize = 1;
    for (int next = 0; next < beamSize; ) {
      next = (beam[next] & 1) == 0 ? expand(level, next, width) : next + 1;
    }
  }

  /// Offers the neighbours of a node to the beam, and returns the first place that has changed.
  private int expand(int level, int place, int width) throws IOException {
    beam[place] |= 1;
    int count = unvisitedLinks(level, node(beam[place]));
    scorer.bulkScore(nodes, scores, count);
    int first = place + 1;
    for (int i = 0; i < count; i++) {
      long candidate = candidate(nodes[i], scores[i]);
      if (beamSize < width || candidate < beam[width - 1]) {
        int at = ~Arrays.binarySearch(beam, 0, beamSize, candidate);
        beamSize = Math.min(width, beamSize + 1);
        System.arraycopy(beam, at, beam, at + 1, beamSize - 1 - at);
        beam[at] = candidate;
        first = Math.min(first, at);
      }
    }
    return first;
  }

  private int unvisitedLinks(int level, int node) {
    int count;
    if (level == 0) {
      count = graph.read(level, node, nodes);
    } else {
      synchronized (graph.lock(node)) {
        count = graph.read(level, node, nodes);
      }
    }
    int kept = 0;
    for (int i = 0; i < count; i++) {
      // Without a branch, which the processor could not predict.
      int neighbour = nodes[i];
      nodes[kept] = neighbour;
      kept += -((visited[neighbour] ^ mark) & 0xff) >>> 31;
      visited[neighbour] = mark;
    }
    return kept;
  }

  /// Chooses up to `most` of the sorted candidates into `nodes`, and returns their number. It
  /// passes over those that are nearer to a chosen one than to their target, except to reach
  /// `least`. The candidates are overwritten.
  private int select(long[] candidates, int count, int most, int least) throws IOException {
    int chosen = 0;
    int passed = 0;
    for (int i = 0; i < count && chosen < most; i++) {
      if (isCovered(candidates[i], chosen)) {
        candidates[passed++] = candidates[i];
      } else {
        nodes[chosen++] = node(candidates[i]);
      }
    }
    for (int i = 0; i < passed && chosen < least; i++) {
      nodes[chosen++] = node(candidates[i]);
    }
    return chosen;
  }

  private boolean isCovered(long candidate, int chosen) throws IOException {
    scorer.setScoringOrdinal(node(candidate));
    for (int from = 0; from < chosen; from += BATCH) {
      int count = Math.min(BATCH, chosen - from);
      System.arraycopy(nodes, from, batch, 0, count);
      if (scorer.bulkScore(batch, scores, count) >= score(candidate)) {
        return true;
      }
    }
    return false;
  }

  /// Adds a link. A full list loses up to a quarter of its links, so that it is not pruned again
  /// for every new one.
  private void link(int level, int from, int to) throws IOException {
    int limit = limit(level, from);
    synchronized (graph.lock(from)) {
      int count = graph.read(level, from, nodes);
      nodes[count++] = to;
      if (count > limit) {
        scorer.setScoringOrdinal(from);
        scorer.bulkScore(nodes, scores, count);
        for (int i = 0; i < count; i++) {
          overflow[i] = candidate(nodes[i], scores[i]);
        }
        Arrays.sort(overflow, 0, count);
        count = select(overflow, count, limit, limit - limit / 4);
      }
      graph.write(level, from, nodes, count);
    }
  }
}
