package dev.varve.search.vector;

import dev.varve.search.index.BlockInput;
import java.io.IOException;
import org.apache.lucene.store.IndexInput;
import org.apache.lucene.store.IndexOutput;
import org.apache.lucene.util.packed.PackedInts;

/// An HNSW graph in a [VectorFile]. Its lists of links are numbered: first those of level 0, by
/// node, and then those of each node that is on higher levels.
///
/// @threads one at a time
final class StoredGraph {
  /// Where a graph is in its file.
  ///
  /// @param entries see [Graph#entries]
  /// @param upper the number of nodes above level 0
  /// @param lists the number of all lists
  /// @param start the position of its tables, which its links follow
  record Place(VectorFile.Range nodes, int level, int upper, int lists, long start, int[] entries) {
    static Place read(IndexInput in) throws IOException {
      Place place =
          new Place(
              new VectorFile.Range(in.readInt(), in.readInt()),
              in.readInt(),
              in.readInt(),
              in.readInt(),
              in.readLong(),
              new int[in.readInt()]);
      in.readInts(place.entries, 0, place.entries.length);
      return place;
    }

    void write(IndexOutput out) throws IOException {
      for (int number : new int[] {nodes.first(), nodes.count(), level, upper, lists}) {
        out.writeInt(number);
      }
      out.writeLong(start);
      out.writeInt(entries.length);
      for (int entry : entries) {
        out.writeInt(entry);
      }
    }
  }

  final Place place;
  private final BlockInput in;
  private final long offsets;
  private final long links;
  private final int bits;
  private long[] packed = {};

  StoredGraph(BlockInput in, Place place) {
    this.in = in;
    this.place = place;
    offsets = place.start + 2L * Integer.BYTES * place.upper;
    links = offsets + (long) Integer.BYTES * (place.lists + 1);
    bits = PackedInts.bitsRequired(place.nodes.count() - 1L);
  }

  static Place write(Graph graph, VectorFile.Range nodes, IndexOutput out) throws IOException {
    long start = out.getFilePointer();
    int[] upper = graph.nodesOf(1);
    int lists = graph.size;
    for (int node : upper) {
      out.writeInt(node);
      out.writeInt(lists);
      lists += graph.level(node);
    }
    int[] total = {0};
    out.writeInt(0);
    visit(
        graph,
        upper,
        (_, count) -> {
          total[0] = Math.addExact(total[0], count);
          out.writeInt(total[0]);
        });
    Bits bits = new Bits(out, PackedInts.bitsRequired(graph.size - 1L));
    visit(graph, upper, bits);
    bits.finish();
    return new Place(nodes, graph.entryLevel, upper.length, lists, start, graph.entries);
  }

  private interface Lists {
    void accept(int[] list, int count) throws IOException;
  }

  private static void visit(Graph graph, int[] upper, Lists action) throws IOException {
    int[] list = new int[graph.capacity(0)];
    for (int node = 0; node < graph.size; node++) {
      action.accept(list, graph.read(0, node, list));
    }
    for (int node : upper) {
      for (int level = 1; level <= graph.level(node); level++) {
        action.accept(list, graph.read(level, node, list));
      }
    }
  }

  /// Writes numbers without gaps, lowest bit first.
  private static final class Bits implements Lists {
    private final IndexOutput out;
    private final int width;
    private long pending;
    private int used;

    Bits(IndexOutput out, int width) {
      this.out = out;
      this.width = width;
    }

    @Override
    public void accept(int[] list, int count) throws IOException {
      for (int i = 0; i < count; i++) {
        pending |= (long) list[i] << used;
        used += width;
        if (used >= Integer.SIZE) {
          out.writeInt((int) pending);
          pending >>>= Integer.SIZE;
          used -= Integer.SIZE;
        }
      }
    }

    /// A reader takes whole longs, and one more.
    void finish() throws IOException {
      out.writeLong(pending);
      out.writeLong(0);
      out.writeLong(0);
    }
  }

  /// Copies the links of a node that is on a level, and returns their number.
  int read(int level, int node, int[] into) throws IOException {
    long list = level == 0 ? node : firstUpperList(node) + level - 1;
    long ends = in.readLong(offsets + Integer.BYTES * list);
    int count = (int) (ends >>> 32) - (int) ends;
    long firstBit = (long) (int) ends * bits;
    int bit = (int) (firstBit & 7);
    int words = (bit + count * bits) / Long.SIZE + 2;
    packed = packed.length < words ? new long[words] : packed;
    in.readLongs(links + (firstBit >>> 3), packed, words);
    long mask = (1L << bits) - 1;
    for (int i = 0; i < count; i++, bit += bits) {
      // Two shifts, because a shift by 64 would do nothing.
      into[i] = (int) ((packed[bit >>> 6] >>> bit | packed[(bit >>> 6) + 1] << 1 << ~bit) & mask);
    }
    return count;
  }

  private int firstUpperList(int node) throws IOException {
    int low = 0;
    for (int high = place.upper - 1; low < high; ) {
      int middle = (low + high) >>> 1;
      if (in.readInt(place.start + (long) Long.BYTES * middle) < node) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return in.readInt(place.start + (long) Long.BYTES * low + Integer.BYTES);
  }
}
