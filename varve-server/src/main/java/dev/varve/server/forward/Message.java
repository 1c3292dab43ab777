package dev.varve.server.forward;

import dev.varve.server.reply.Packet;

/// The calls that drive a tunnel. A request is the ordinal, the tunnel's id and the fields below.
/// An answer is a status and the bytes, if any.
enum Message {
  /// The kind of tunnel, and its opening bytes.
  OPEN,
  /// Bytes for the leader; none end the input. It is answered when the leader can take more, or
  /// with `FULL` after a while. The leader keeps the bytes in both cases.
  SEND,
  /// Asks for bytes from the leader. It is answered when there are some, or empty after a while.
  RECEIVE,
  /// Cancels the running statement.
  CANCEL,
  /// Ends the session.
  CLOSE,
  /// A list of ids whose clients are still connected. The request's own id is 0.
  KEEP,
  /// Follows the answer `FULL`, and is answered like a `SEND`.
  AWAIT_ROOM;

  /// The statuses.
  static final int OK = 0;

  static final int ENDED = 1;
  static final int UNKNOWN = 2;
  static final int NOT_LEADER = 3;
  static final int NOT_SERVED = 4;
  static final int FULL = 5;

  /// The most bytes in a `SEND` or in the answer to a `RECEIVE`.
  static final int CHUNK_BYTES = 128 << 10;

  @SuppressWarnings("EnumOrdinal")
  Packet to(long tunnel) {
    return new Packet().code(ordinal()).number(tunnel);
  }

  static byte[] answer(int status) {
    return new byte[] {(byte) status};
  }
}
