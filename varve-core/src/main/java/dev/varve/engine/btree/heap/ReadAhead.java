package dev.varve.engine.btree.heap;

import dev.varve.cache.MemoryBudget;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Reads a batch of small objects with few system calls, by joining those that lie close together.
///
/// It needs no reader epoch: [#take] checks the bytes against the object's checksum and generation,
/// so a slot that was reused meanwhile is only a miss. The caller reads a missed object with
/// [Heap#read], which reports corruption.
///
/// @threads one at a time
/// @lifetime until [#close]
public final class ReadAhead implements AutoCloseable {
  /// The most objects in a batch.
  public static final int OBJECTS_MAX = 256;

  private static final int BYTES_FIRST = 32 << 10;
  private static final int BYTES_MIN = 8 << 10;

  private static final int BYTES_MAX = 512 << 10;

  private static final int MEMORY_SHARE = 128;
  private static final int GROWTH = 4;

  /** Copying a gap of this size costs less than another system call. */
  private static final int GAP_MAX = 8 << 10;

  private static final byte[] NONE = {};

  private final HeapFile file;
  private final SlotReader reader;
  private final MemoryBudget budget;
  private final int bytesMax;
  private final @Nullable StoredObject[] objects = new StoredObject[OBJECTS_MAX];

  /** Where each object's slot is in the buffer, or -1. */
  private final int[] positions = new int[OBJECTS_MAX];

  /** Each slot's unit in the high half, and its object's index in the low half. */
  private final long[] slots = new long[OBJECTS_MAX];

  private final int[] lengths = new int[OBJECTS_MAX];
  private byte[] buffer = NONE;
  private int count;
  private int next;
  private int bytes;
  private int limit;

  ReadAhead(HeapFile file, SlotReader reader, MemoryBudget budget, long memoryBytes) {
    this.file = file;
    this.reader = reader;
    this.budget = budget;
    this.bytesMax = Math.clamp(memoryBytes / MEMORY_SHARE, BYTES_MIN, BYTES_MAX);
  }

  /// Begins an empty batch.
  ///
  /// @param continued whether the scan used up the previous batch, so this one may be larger
  public void begin(boolean continued) {
    limit = Math.min(bytesMax, continued ? Math.max(BYTES_FIRST, GROWTH * limit) : BYTES_FIRST);
    count = 0;
    next = 0;
    bytes = 0;
  }

  /// Adds the object that will be taken next, or returns false if the batch is full. An object that
  /// fits no batch is ignored.
  public boolean add(StoredObject object) {
    long length = reader.slotBytes(object);
    if (object.pieces() > 1 || length > limit) {
      return true;
    }
    if (count == OBJECTS_MAX || length > limit - bytes) {
      return false;
    }
    objects[count] = object;
    lengths[count] = (int) length;
    positions[count] = -1;
    slots[count] = (long) object.unit(0) << Integer.SIZE | count;
    count++;
    bytes += (int) length;
    return true;
  }

  /// Reads the batch.
  ///
  /// @throws IOException if an I/O error occurs
  public void read() throws IOException {
    int slack = bytes / 2;
    if (buffer.length < bytes + slack) {
      int length = Math.min(2 * bytes, limit + limit / 2);
      budget.use(length - buffer.length);
      buffer = new byte[length];
    }
    Arrays.sort(slots, 0, count);
    int at = 0;
    for (int first = 0; first < count; ) {
      long begin = offset(first);
      long end = begin + length(first);
      int past = first + 1;
      for (; past < count; past++) {
        long gap = offset(past) - end;
        if (gap < 0 || gap > Math.min(GAP_MAX, slack)) {
          break;
        }
        slack -= (int) gap;
        end += gap + length(past);
      }
      int found = file.read(begin, MemorySegment.ofArray(buffer).asSlice(at, end - begin));
      for (; first < past; first++) {
        int from = (int) (offset(first) - begin);
        positions[(int) slots[first]] = from + length(first) <= found ? at + from : -1;
      }
      at += (int) (end - begin);
    }
  }

  private long offset(int rank) {
    return StoredObject.offsetOf((int) (slots[rank] >>> Integer.SIZE));
  }

  private int length(int rank) {
    return lengths[(int) slots[rank]];
  }

  /// Returns where the verified and decrypted payload of an object begins in [#array], or -1 if the
  /// rest of the batch has no valid copy. Objects added before it are dropped.
  public int take(StoredObject object) {
    for (int i = next; i < count; i++) {
      if (objects[i] == object) {
        next = i + 1;
        return positions[i] < 0 ? -1 : reader.payloadIn(object, buffer, positions[i]);
      }
    }
    return -1;
  }

  /// Returns the array that holds the batch until the next [#read].
  public byte[] array() {
    return buffer;
  }

  @Override
  public void close() {
    budget.use(-buffer.length);
    buffer = NONE;
    count = 0;
  }
}
