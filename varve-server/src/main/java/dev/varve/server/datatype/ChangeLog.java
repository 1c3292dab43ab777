package dev.varve.server.datatype;

import static java.util.Objects.requireNonNull;

import dev.varve.server.writepath.Table;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/// The stored [Edits] that a value's pages lack. The newest are in the key's record, and older ones
/// in numbered segments among the value's parts.
///
/// An object signs what it appends with a random number, which an undo replaces. A position thus
/// names one history, and tells whether a copy in memory is current, behind, or was rolled back.
final class ChangeLog {
  /// The part number of the segments.
  private static final long PART = Long.MAX_VALUE;

  /// The part of a log that the key's record holds.
  ///
  /// @param writer identifies the object that appended last
  /// @param first the number of the oldest segment
  /// @param last the number that the tail will have as a segment
  /// @param array holds the tail, the newest edits, from `tailAt` on
  @SuppressWarnings("ArrayRecordComponent") // Positions are compared by matches.
  record Position(long writer, long first, long last, byte[] array, int tailAt, int tailBytes) {
    private static final int HEADER = 3 * Long.BYTES + Integer.BYTES;

    static Position read(byte[] record, int at) {
      return new Position(
          Bytes.longAt(record, at),
          Bytes.longAt(record, at + 8),
          Bytes.longAt(record, at + 16),
          record,
          at + HEADER,
          Bytes.intAt(record, at + 24));
    }

    int length() {
      return HEADER + tailBytes;
    }

    void write(byte[] record, int at) {
      Bytes.putLong(record, at, writer);
      Bytes.putLong(record, at + 8, first);
      Bytes.putLong(record, at + 16, last);
      Bytes.putInt(record, at + 24, tailBytes);
      System.arraycopy(array, tailAt, record, at + HEADER, tailBytes);
    }

    boolean matches(Position other) {
      return writer == other.writer && last == other.last && tailBytes == other.tailBytes;
    }

    private ByteBuffer tail() {
      return ByteBuffer.wrap(array, tailAt, tailBytes);
    }
  }

  private final Table parts;
  private final long id;
  private final Deque<Integer> segmentLengths = new ArrayDeque<>(0);
  private long segmentBytes;
  private long signature = ThreadLocalRandom.current().nextLong();
  private long writer = signature;
  private long last;
  private Edits tail = new Edits();

  /// Creates an empty log whose first segment will have this number.
  ChangeLog(Table parts, long id, long first) {
    this.parts = parts;
    this.id = id;
    last = first;
  }

  Position position() {
    return new Position(writer, first(), last, tail.array(), 0, tail.length());
  }

  private long first() {
    return last - segmentLengths.size();
  }

  long last() {
    return last;
  }

  long segmentBytes() {
    return segmentBytes;
  }

  int tailBytes() {
    return tail.length();
  }

  /// Returns the newest edits, for appending.
  Edits tail() {
    writer = signature;
    return tail;
  }

  /// Returns whether a stored log continues this one, and still has all edits that this one lacks.
  boolean precedes(Position stored) {
    return writer == stored.writer
        && stored.first <= last
        && (last < stored.last || (last == stored.last && tailBytes() < stored.tailBytes));
  }

  /// Advances to a stored position, and passes on the new edits of each segment.
  void follow(Position stored, Consumer<ByteBuffer> receiver) {
    while (true) {
      ByteBuffer edits =
          last == stored.last
              ? stored.tail()
              : ByteBuffer.wrap(requireNonNull(parts.getOnce(key(last)), "missing log segment"));
      tail.append(edits.position(edits.position() + tailBytes()));
      receiver.accept(edits);
      if (last == stored.last) {
        break;
      }
      startSegment();
    }
    while (first() < stored.first) {
      segmentBytes -= segmentLengths.remove();
    }
    writer = stored.writer;
    signature = ThreadLocalRandom.current().nextLong();
  }

  /// Returns to an earlier position that has the same segments.
  void rewind(Position stored) {
    tail = new Edits();
    follow(stored, _ -> {});
  }

  /// Moves the newest edits from the record to a segment.
  void storeTail() {
    parts.put(key(last), tail().toBytes());
    startSegment();
  }

  private void startSegment() {
    segmentLengths.add(tailBytes());
    segmentBytes += tailBytes();
    tail = tail.emptyLike();
    last++;
  }

  /// Deletes the segments before `needed`.
  void truncate(long needed) {
    while (first() < needed) {
      parts.delete(key(first()));
      segmentBytes -= segmentLengths.remove();
    }
  }

  /// Deletes all edits.
  void clear() {
    truncate(last);
    writer = signature;
    tail = tail.emptyLike();
    last++;
  }

  private byte[] key(long segment) {
    return Bytes.ofLongs(id, PART, segment);
  }
}
