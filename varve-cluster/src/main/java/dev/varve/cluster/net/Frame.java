package dev.varve.cluster.net;

import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.google.protobuf.Any;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// A request, or the response with the same id.
record Frame(int id, Message message) {
  /// A first handshake can take many seconds on a slow or busy device.
  static final Duration HANDSHAKE_TIME = Duration.ofSeconds(20);

  private static final int VERSION = 1;
  private static final int HEADER_BYTES = 10;
  private static final int BYTES_MAX = 80 << 20;

  /// A type's position is its code, so new types go at the end.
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

  ByteBuf encode() {
    int size = message.getSerializedSize();
    byte[] bytes = new byte[HEADER_BYTES + size];
    ByteBuffer.wrap(bytes)
        .putInt(bytes.length - Integer.BYTES)
        .put((byte) VERSION)
        .put((byte) CLASSES.indexOf(message.getClass()))
        .putInt(id);
    try {
      message.writeTo(CodedOutputStream.newInstance(bytes, HEADER_BYTES, size));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Unpooled.wrappedBuffer(bytes);
  }

  private static Frame decode(ByteBuf bytes) throws IOException {
    if (bytes.readByte() != VERSION) {
      throw new IOException("the peer uses another protocol version");
    }
    Message type = TYPES.get(bytes.readByte());
    return new Frame(bytes.readInt(), type.getParserForType().parseFrom(bytes.nioBuffer()));
  }

  /// Sets up a connection to pass on its frames, and to close after any error.
  static void receive(
      Channel channel, SslContext tls, Consumer<Frame> receiver, Consumer<Throwable> onError) {
    SslHandler handler = tls.newHandler(channel.alloc());
    handler.setHandshakeTimeoutMillis(HANDSHAKE_TIME.toMillis());
    channel
        .pipeline()
        .addLast(
            handler,
            new LengthFieldBasedFrameDecoder(BYTES_MAX, 0, Integer.BYTES, 0, Integer.BYTES),
            new SimpleChannelInboundHandler<ByteBuf>() {
              @Override
              protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes)
                  throws IOException {
                receiver.accept(decode(bytes));
              }

              @Override
              public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                onError.accept(cause);
                var _ = context.close();
              }
            });
  }
}
