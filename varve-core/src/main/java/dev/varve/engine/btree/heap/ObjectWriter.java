package dev.varve.engine.btree.heap;

import java.io.IOException;

/// Stores the objects of one generation in free slots.
///
/// @threads one at a time
final class ObjectWriter {
  private final HeapObjects objects;
  private final SlotWriter writer;
  private final long generation;
  private int ordinal;
  private long slotBytes;

  ObjectWriter(HeapObjects objects, SlotWriter writer, long generation, int firstOrdinal) {
    this.objects = objects;
    this.writer = writer;
    this.generation = generation;
    ordinal = firstOrdinal;
  }

  /// Returns the size of the slots that were written.
  long slotBytes() {
    return slotBytes;
  }

  /// Returns a pending object, or takes no slot.
  StoredObject store(ObjectKind kind, SlotWriter.Content content, int payloadBytes)
      throws IOException {
    SizeClasses classes = objects.classes();
    int nameLength = content.name().length;
    long objectBytes = (long) nameLength + payloadBytes;
    int[] units = objects.take(classes.ofPieces(objectBytes));
    try {
      int[] places = new int[2 * units.length];
      long done = 0;
      for (int piece = 0; piece < units.length; piece++) {
        int length = classes.first(objectBytes - done);
        SlotHeader header =
            new SlotHeader(
                length, generation, ordinal, piece, units.length, kind.code(), nameLength);
        places[2 * piece] = units[piece];
        places[2 * piece + 1] = writer.write(units[piece], header, content, done);
        done += length;
        slotBytes += classes.bytes(classes.ofPiece(length));
      }
      ordinal++;
      return new StoredObject(
          kind, content.name(), payloadBytes, generation, places, StoredObject.State.PENDING);
    } catch (Throwable failure) {
      objects.untake(units);
      throw failure;
    }
  }
}
