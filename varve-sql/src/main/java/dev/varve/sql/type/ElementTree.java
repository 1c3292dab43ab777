package dev.varve.sql.type;

import static java.util.Objects.requireNonNull;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/// An immutable list that shares most of its storage with the list it was derived from. The
/// elements are the leaves of a tree with 32 children per node, and a change copies one path.
final class ElementTree extends AbstractList<@Nullable Object> implements RandomAccess {
  private static final int BITS = 5;
  private static final int WIDTH = 1 << BITS;

  private final @Nullable Object[] root;

  /// The number of low bits of a position that the nodes below the root use.
  private final int shift;

  private final int size;

  private ElementTree(@Nullable Object[] root, int shift, int size) {
    this.root = root;
    this.shift = shift;
    this.size = size;
  }

  /// Returns a tree with the elements of a list, or the list itself if it is a tree.
  static ElementTree of(List<@Nullable Object> elements) {
    if (elements instanceof ElementTree tree) {
      return tree;
    }
    @Nullable Object[] level = elements.toArray();
    int shift = 0;
    for (; level.length > WIDTH; shift += BITS) {
      @Nullable Object[] parents = new Object[Math.ceilDiv(level.length, WIDTH)];
      for (int i = 0; i < parents.length; i++) {
        parents[i] = Arrays.copyOfRange(level, i * WIDTH, Math.min(level.length, (i + 1) * WIDTH));
      }
      level = parents;
    }
    return new ElementTree(level, shift, elements.size());
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public @Nullable Object get(int position) {
    @Nullable Object[] node = root;
    for (int bits = shift; bits > 0; bits -= BITS) {
      node = (Object[]) requireNonNull(node[slot(position, bits)]);
    }
    return node[slot(position, 0)];
  }

  /// Returns the list with the element at a position replaced, or appended at its size.
  ElementTree with(int position, @Nullable Object value) {
    boolean grows = position >>> shift >= WIDTH;
    int top = grows ? shift + BITS : shift;
    return new ElementTree(
        with(grows ? new Object[] {root} : root, top, position, value),
        top,
        Math.max(size, position + 1));
  }

  private static @Nullable Object[] with(
      @Nullable Object[] node, int bits, int position, @Nullable Object value) {
    int slot = slot(position, bits);
    @Nullable Object[] copy = Arrays.copyOf(node, Math.max(node.length, slot + 1));
    copy[slot] =
        bits == 0
            ? value
            : with(
                copy[slot] instanceof Object[] child ? child : new Object[0],
                bits - BITS,
                position,
                value);
    return copy;
  }

  private static int slot(int position, int bits) {
    return (position >>> bits) & (WIDTH - 1);
  }
}
