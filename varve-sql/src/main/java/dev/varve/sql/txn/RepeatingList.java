package dev.varve.sql.txn;

import static java.util.Objects.requireNonNull;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/// A list that changes in size only at its end, and stores a repeating pattern of objects once.
///
/// A bulk insert logs the same few markers millions of times. In one array, the garbage collector
/// would follow each of these references at every collection.
///
/// @threads one at a time
final class RepeatingList<E> extends AbstractList<E> implements RandomAccess {
  /// Every pattern of up to eight elements divides this.
  static final int CHUNK = 840;

  private static final @Nullable Object[] EMPTY = {};

  /// The full chunks. Equal neighbors are one array.
  private final List<@Nullable Object[]> chunks = new ArrayList<>();

  /// The chunks whose array may be used twice, and so must be copied before a change.
  private @Nullable BitSet shared;

  private @Nullable Object[] tail = EMPTY;
  private int tailSize;
  private int size;

  @Override
  public int size() {
    return size;
  }

  @Override
  @SuppressWarnings("unchecked") // The arrays hold only elements.
  public E get(int index) {
    int chunk = Objects.checkIndex(index, size) / CHUNK;
    return (E) requireNonNull((chunk < chunks.size() ? chunks.get(chunk) : tail)[index % CHUNK]);
  }

  @Override
  public E set(int index, E element) {
    E previous = get(index);
    int chunk = index / CHUNK;
    (chunk < chunks.size() ? unshared(chunk) : tail)[index % CHUNK] = element;
    return previous;
  }

  @Override
  public boolean add(E element) {
    prepareAdd();
    tail[tailSize++] = element;
    size++;
    return true;
  }

  /// Allocates what the next [#add] needs, so that it cannot run out of memory.
  void prepareAdd() {
    if (tailSize == CHUNK) {
      storeTail();
    } else if (tailSize == tail.length) {
      tail = Arrays.copyOf(tail, Math.clamp(2L * tailSize, 8, CHUNK));
    }
  }

  private void storeTail() {
    int count = chunks.size();
    if (count > 0 && isTail(chunks.getLast())) {
      shared = shared == null ? new BitSet() : shared;
      shared.set(count - 1, count + 1);
      chunks.add(chunks.getLast());
      Arrays.fill(tail, null);
    } else {
      @Nullable Object[] next = new Object[CHUNK];
      chunks.add(tail);
      tail = next;
    }
    tailSize = 0;
  }

  private boolean isTail(@Nullable Object[] chunk) {
    for (int i = 0; i < CHUNK; i++) {
      if (chunk[i] != tail[i]) {
        return false;
      }
    }
    return true;
  }

  private @Nullable Object[] unshared(int chunk) {
    if (shared != null && shared.get(chunk)) {
      chunks.set(chunk, chunks.get(chunk).clone());
      shared.clear(chunk);
    }
    return chunks.get(chunk);
  }

  @Override
  public E removeLast() {
    E last = getLast();
    if (tailSize == 0) {
      // The tail has its full length once there are chunks, so undoing allocates nothing.
      System.arraycopy(chunks.removeLast(), 0, tail, 0, CHUNK);
      tailSize = CHUNK;
    }
    tail[--tailSize] = null;
    size--;
    return last;
  }

  @Override
  public void clear() {
    chunks.clear();
    shared = null;
    tail = EMPTY;
    tailSize = 0;
    size = 0;
  }
}
