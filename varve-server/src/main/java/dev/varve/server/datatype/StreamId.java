package dev.varve.server.datatype;

import dev.varve.server.reply.Reply;

/// The id of a stream entry. Both parts are unsigned.
public record StreamId(long millis, long sequence) {
  public static final StreamId MIN = new StreamId(0, 0);
  public static final StreamId MAX = new StreamId(-1, -1);

  static final int BYTES = 16;

  static StreamId at(byte[] bytes, int offset) {
    return new StreamId(Bytes.longAt(bytes, offset), Bytes.longAt(bytes, offset + 8));
  }

  /// Returns 16 bytes that sort as the ids do.
  public byte[] bytes() {
    return Bytes.ofLongs(millis, sequence);
  }

  public boolean isBefore(StreamId other) {
    return (millis == other.millis
            ? Long.compareUnsigned(sequence, other.sequence)
            : Long.compareUnsigned(millis, other.millis))
        < 0;
  }

  /// Returns the next id, wrapping around after [#MAX].
  public StreamId next() {
    return new StreamId(sequence == -1 ? millis + 1 : millis, sequence + 1);
  }

  /// Returns the previous id, wrapping around before [#MIN].
  public StreamId previous() {
    return new StreamId(sequence == 0 ? millis - 1 : millis, sequence - 1);
  }

  public Reply reply() {
    return Reply.bulk(toString());
  }

  @Override
  public String toString() {
    return Long.toUnsignedString(millis) + "-" + Long.toUnsignedString(sequence);
  }
}
