package dev.varve.search.vector;

import static java.util.Objects.requireNonNull;

import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// An HNSW graph on the heap, whose nodes have their levels from the start.
///
/// @threads a node's links are changed under its [#lock]; see [#read]
final class Graph {
  private static final int LOCKS = 1024;

  /// Level 0 is stored in arrays of this many nodes.
  private static final int PAGE_NODES = 1024;

  private static final int ENTRIES_MAX = 160;

  final int size;
  final int links;

  /// The first node of the top level.
  final int entry;

  /// All nodes of one high level. Greedy steps from a single node can stay in the wrong cluster, so
  /// a search starts at the nearest of these.
  final int[] entries;

  final int entryLevel;

  /// A list is the number of its links, followed by space for the most that it may have.
  private final int[][] bottom;

  private final int[] @Nullable [] upper;
  private final Object[] locks = new Object[LOCKS];

  /// Creates nodes without links. Those that `flat` accepts stay on level 0.
  Graph(int size, int links, IntPredicate flat) {
    this.size = size;
    this.links = links;
    bottom = new int[Math.ceilDiv(size, PAGE_NODES)][Math.min(size, PAGE_NODES) * (2 * links + 1)];
    upper = new int[size][];
    SplittableRandom random = new SplittableRandom(size);
    int highest = 0;
    for (int node = 0; node < size; node++) {
      int level = (int) (-Math.log(1 - random.nextDouble()) / Math.log(links));
      if (level > 0 && !flat.test(node)) {
        upper[node] = new int[level * (links + 1)];
        highest = level > level(highest) ? node : highest;
      }
    }
    entry = highest;
    int level = level(highest);
    while (level > 1 && nodesOf(level - 1).length <= ENTRIES_MAX) {
      level--;
    }
    entryLevel = level;
    entries = level == 0 ? new int[] {highest} : nodesOf(level);
    for (int i = 0; i < LOCKS; i++) {
      locks[i] = new Object();
    }
  }

  /// Returns the highest level that a node is on.
  int level(int node) {
    int[] lists = upper[node];
    return lists == null ? 0 : lists.length / (links + 1);
  }

  /// Returns the nodes that are on a level.
  int[] nodesOf(int level) {
    return IntStream.range(0, size).filter(node -> level(node) >= level).toArray();
  }

  int capacity(int level) {
    return level == 0 ? 2 * links : links;
  }

  Object lock(int node) {
    return locks[node % LOCKS];
  }

  private int[] array(int level, int node) {
    return level == 0 ? bottom[node / PAGE_NODES] : requireNonNull(upper[node]);
  }

  private int offset(int level, int node) {
    return level == 0 ? node % PAGE_NODES * (2 * links + 1) : (level - 1) * (links + 1);
  }

  /// Copies a node's links and returns their number. Level 0 may be read without the lock: a race
  /// can mix old and new links, but every number that it yields is a node of that level.
  int read(int level, int node, int[] into) {
    int[] array = array(level, node);
    int offset = offset(level, node);
    int count = array[offset];
    System.arraycopy(array, offset + 1, into, 0, count);
    return count;
  }

  void write(int level, int node, int[] from, int count) {
    int[] array = array(level, node);
    int offset = offset(level, node);
    System.arraycopy(from, 0, array, offset + 1, count);
    array[offset] = count;
  }
}
