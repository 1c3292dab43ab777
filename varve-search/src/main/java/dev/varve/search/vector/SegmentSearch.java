package dev.varve.search.vector;

import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import org.apache.lucene.util.ArrayUtil;
import org.apache.lucene.util.LongHeap;
import org.apache.lucene.util.NumericUtils;
import org.jspecify.annotations.Nullable;

/// Yields the live documents of a range by rising floor, for as long as it is asked.
///
/// It follows the range's graph with a *beam* of the best nodes so far, and widens the beam as
/// nodes are taken. A range without a graph is scanned, and so is one whose beam has grown to cost
/// as much.
final class SegmentSearch {
  /// This many nodes are taken before a beam must be twice as wide as their number.
  private static final int NODES_OF_ANY_BEAM = 16;

  /// A search of a graph compares about this many vectors for each node in its beam.
  static final int COMPARISONS_PER_NODE = 16;

  private static final int FIRST_SCANNED_NODES = 64;

  /// A search with the default beam rarely outgrows heaps of this size.
  private static final int HEAP_ENTRIES = 256;

  final SegmentCodes codes;
  private final VectorFile.Range range;
  private final Runnable checkCancelled;

  /// The nodes that have not been taken, by floor.
  private final LongHeap found = Nodes.heap(HEAP_ENTRIES);

  private @Nullable Walk walk;

  /// The nodes that the graph has yielded, and how many nodes were taken in all.
  private final Set<Integer> walked = new HashSet<>();

  private int taken;

  /// The worst node that a scan has found, and how many the next scan looks for.
  private long scanned = Long.MIN_VALUE;

  private int scanSize;

  SegmentSearch(
      SegmentCodes codes, VectorFile.Range range, int width, int linksMax, Runnable checkCancelled)
      throws IOException {
    this.codes = codes;
    this.range = range;
    this.checkCancelled = checkCancelled;
    // Certain floors are lower, so more nodes are taken.
    scanSize = codes.exact ? 16 * FIRST_SCANNED_NODES : FIRST_SCANNED_NODES;
    StoredGraph.Place graph = codes.exact ? null : codes.file.graphs.get(range.first());
    int beam = Math.max(width, NODES_OF_ANY_BEAM);
    if (graph != null && isWorthWalking(beam)) {
      walk = new Walk(new StoredGraph(codes.in, graph), beam, linksMax);
    }
    prepare();
  }

  private boolean isWorthWalking(int width) {
    return (long) width * COMPARISONS_PER_NODE < range.count();
  }

  boolean hasNext() {
    return found.size() > 0;
  }

  /// Returns the floor of the next document.
  float floor() {
    return Nodes.value(found.top());
  }

  int next() throws IOException {
    int node = (int) found.pop();
    taken++;
    if (walk != null) {
      walked.add(node);
    }
    prepare();
    return range.first() + node;
  }

  private void prepare() throws IOException {
    if (walk != null && taken >= Math.max(NODES_OF_ANY_BEAM, walk.width / 2)) {
      int wider = Math.max(2 * taken, walk.width) * 5 / 4;
      if (isWorthWalking(wider)) {
        walk.widen(wider);
      } else {
        found.clear();
      }
    }
    if (found.size() == 0) {
      walk = null;
      scan();
    }
  }

  /// Finds the best nodes after those of the last scan. Its memory does not grow with the range.
  private void scan() throws IOException {
    LongHeap best = Nodes.heap(Math.min(scanSize, range.count()) + 1);
    for (int node = 0; scanned != Long.MAX_VALUE && node < range.count(); node++) {
      if (node % 1024 == 0) {
        checkCancelled.run();
      }
      if (codes.isLive(range.first() + node)) {
        long entry = Nodes.entry(codes.floor(codes.estimate(range.first() + node)), node);
        if (entry > scanned
            && (best.size() < scanSize || ~entry > best.top())
            && !walked.contains(node)) {
          best.push(~entry);
          if (best.size() > scanSize) {
            best.pop();
          }
        }
      }
    }
    scanned = best.size() < scanSize ? Long.MAX_VALUE : ~best.top();
    scanSize = Math.min(16 * scanSize, 1 << 16);
    while (best.size() > 0) {
      found.push(~best.pop());
    }
  }

  /// A search of a graph that can be resumed.
  private final class Walk {
    private final StoredGraph graph;
    private final int first = range.first();
    private final long[] visited = new long[(range.count() + 63) >>> 6];
    private final int[] links;

    /// The nodes whose links are yet to be followed.
    private final LongHeap frontier = Nodes.heap(HEAP_ENTRIES);

    /// The complements of the best live nodes, so that the worst is on top.
    private final LongHeap beam;

    /// The nodes that have left the beam, and the complements of the numbers of those that were too
    /// far to enter it. A wider beam reconsiders both.
    private long[] spare = new long[512];

    private int spares;
    private int width;

    /// The estimate that a node must be below to enter the beam.
    private float limit = Float.POSITIVE_INFINITY;

    Walk(StoredGraph graph, int width, int linksMax) throws IOException {
      this.graph = graph;
      this.width = width;
      beam = Nodes.heap(width);
      links = new int[linksMax];
      int start = descend();
      visited[start >>> 6] |= 1L << start;
      offer(start, codes.estimate(first + start));
      converge();
    }

    /// Returns the nearest node of level 1 that greedy steps reach.
    private int descend() throws IOException {
      int[] entries = graph.place.entries();
      codes.prefetch(first, entries, entries.length);
      long nearest = Long.MAX_VALUE;
      for (int entry : entries) {
        nearest = Math.min(nearest, Nodes.entry(codes.estimate(first + entry), entry));
      }
      int best = (int) nearest;
      float cost = Nodes.value(nearest);
      for (int level = graph.place.level() - 1; level > 0; level--) {
        for (int from = -1; from != best; ) {
          from = best;
          int count = graph.read(level, from, links);
          codes.prefetch(first, links, count);
          for (int i = 0; i < count; i++) {
            float other = codes.estimate(first + links[i]);
            best = other < cost ? links[i] : best;
            cost = Math.min(cost, other);
          }
        }
      }
      return best;
    }

    private void converge() throws IOException {
      checkCancelled.run();
      while (frontier.size() > 0 && Nodes.value(frontier.top()) <= limit) {
        long parent = frontier.pop();
        int count = unvisitedLinks((int) parent);
        codes.prefetch(first, links, count);
        for (int i = 0; i < count; i++) {
          float cost = codes.estimate(first + links[i]);
          if (cost == Nodes.value(parent) && codes.hasSameCode(first + (int) parent)) {
            // Copies take no place in the beam, so that they cannot end the search early.
            accept(links[i], cost);
          } else {
            offer(links[i], cost);
          }
        }
      }
    }

    private int unvisitedLinks(int node) throws IOException {
      int count = graph.read(0, node, links);
      int kept = 0;
      for (int i = 0; i < count; i++) {
        // Without a branch, which the processor could not predict.
        int link = links[i];
        links[kept] = link;
        kept += (int) (~visited[link >>> 6] >>> link) & 1;
        visited[link >>> 6] |= 1L << link;
      }
      return kept;
    }

    private void offer(int node, float cost) {
      if (!(cost < limit) && beam.size() == width) {
        keep((long) NumericUtils.floatToSortableInt(cost) << 32 | Integer.toUnsignedLong(~node));
      } else if (accept(node, cost)) {
        enter(Nodes.entry(cost, node));
      }
    }

    /// Takes the node that was estimated last, and returns whether it is live.
    private boolean accept(int node, float cost) {
      frontier.push(Nodes.entry(cost, node));
      boolean live = codes.isLive(first + node);
      if (live) {
        found.push(Nodes.entry(codes.floor(cost), node));
      }
      return live;
    }

    private void enter(long entry) {
      if (beam.size() < width) {
        beam.push(~entry);
      } else {
        keep(Nodes.displace(beam, entry));
      }
      limit = beam.size() < width ? Float.POSITIVE_INFINITY : Nodes.value(~beam.top());
    }

    private void keep(long entry) {
      spare = ArrayUtil.grow(spare, spares + 1);
      spare[spares++] = entry;
    }

    /// Moves the best spare nodes into the beam, and goes on from them.
    void widen(int wider) throws IOException {
      int added = Math.min(spares, wider - beam.size());
      LongHeap best = Nodes.heap(added);
      int rest = 0;
      for (int i = 0; i < spares; i++) {
        long entry = spare[i];
        if (best.size() < added) {
          best.push(~entry);
        } else {
          spare[rest++] = Nodes.displace(best, entry);
        }
      }
      spares = rest;
      width = wider;
      limit = Float.POSITIVE_INFINITY;
      while (best.size() > 0) {
        long entry = ~best.pop();
        if ((int) entry >= 0) {
          enter(entry);
        } else {
          offer(~(int) entry, codes.estimate(first + ~(int) entry));
        }
      }
      converge();
    }
  }
}
