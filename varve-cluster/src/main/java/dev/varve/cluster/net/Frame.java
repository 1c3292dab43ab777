package dev.varve.cluster.net;

import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.google.protobuf.Any;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;

/// A request, or the response with the same id.
record Frame(int id, Message message) {
  static final int HEADER_BYTES = 10;
  static final int BYTES_MAX = 80 << 20;
  private static final int VERSION = 1;

  /// A type's position is its code, so new types go at the end. [Connection] uses 64 and up.
  private static final List<Message> TYPES =
      List.of(
          StringValue.getDefaultInstance(),
          RpcRequests.ErrorResponse.getDefaultInstance(),
          RpcRequests.AppendEntriesRequest.getDefaultInstance(),
          RpcRequests.AppendEntriesResponse.getDefaultInstance(),
          RpcRequests.RequestVoteRequest.getDefaultInstance(),
          RpcRequests.RequestVoteResponse.getDefaultInstance(),
          RpcRequests.ReadIndexRequest.getDefaultInstance(),
          RpcRequests.ReadIndexResponse.getDefaultInstance(),
          RpcRequests.TimeoutNowRequest.getDefaultInstance(),
          RpcRequests.TimeoutNowResponse.getDefaultInstance(),
          RpcRequests.InstallSnapshotRequest.getDefaultInstance(),
          RpcRequests.InstallSnapshotResponse.getDefaultInstance(),
          RpcRequests.GetFileRequest.getDefaultInstance(),
          RpcRequests.GetFileResponse.getDefaultInstance(),
          Any.getDefaultInstance());

  private static final List<Class<?>> CLASSES =
      TYPES.stream().<Class<?>>map(Message::getClass).toList();

  byte[] encode() {
    int size = message.getSerializedSize();
    byte[] bytes = new byte[HEADER_BYTES + size];
    var _ = putHeader(ByteBuffer.wrap(bytes), CLASSES.indexOf(message.getClass()), id, size);
    try {
      message.writeTo(CodedOutputStream.newInstance(bytes, HEADER_BYTES, size));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes;
  }

  static ByteBuffer putHeader(ByteBuffer out, int type, int number, int bodyBytes) {
    return out.putInt(HEADER_BYTES - Integer.BYTES + bodyBytes)
        .put((byte) VERSION)
        .put((byte) type)
        .putInt(number);
  }

  /// Reads a whole frame's header up to the number.
  static int readType(ByteBuffer frame) throws IOException {
    if (frame.remaining() < HEADER_BYTES || frame.getInt() != frame.remaining()) {
      throw new IOException("a frame has the wrong length");
    }
    if (frame.get() != VERSION) {
      throw new IOException("the peer uses another protocol version");
    }
    return Byte.toUnsignedInt(frame.get());
  }

  static Frame decode(ByteBuffer frame) throws IOException {
    int type = readType(frame);
    if (type >= TYPES.size()) {
      throw new IOException("unknown type of frame: " + type);
    }
    return new Frame(frame.getInt(), TYPES.get(type).getParserForType().parseFrom(frame));
  }
}
