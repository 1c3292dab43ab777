package dev.varve.cluster.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One end of a connection. It carries frames in order, large ones in acknowledged parts, and
/// closes after any error.
///
/// @threads the event loop only
final class Connection {
  private static final int PART = 64;
  private static final int ACKNOWLEDGE = 65;
  private static final int WAIT = 66;

  /// A transfer that takes longer is slow enough to explain a late answer.
  private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final Channel channel;
  private final Window window;
  private final Consumer<Frame> receiver;
  private final Deque<ByteBuffer> queue = new ArrayDeque<>();
  private @Nullable ByteBuffer assembly;
  private boolean flushing;
  private long queuedBytes;
  private long partBytesEver;
  private int unacknowledged;
  private long sendingSince;
  private long assemblingSince;
  private long heardAt = System.nanoTime();

  // What happened since the last sweep.
  private boolean gotBytes;
  private boolean gotFrame;
  private boolean gotPart;
  private boolean gotAcknowledgment;
  private boolean askedToWait;

  /// What a connection did between two sweeps.
  ///
  /// @param answerIsComing whether data is arriving, or the peer asked for patience
  /// @param slow whether a transfer that has already taken long advanced
  record Progress(boolean answerIsComing, boolean slow) {}

  Connection(Channel channel, TimeLimits limits, Consumer<Frame> receiver) {
    this.channel = channel;
    this.receiver = receiver;
    window = new Window(limits.queueing());
  }

  /// Starts receiving, under TLS.
  void open(SslContext tls, TimeLimits limits, Consumer<Throwable> onError) {
    SslHandler handler = tls.newHandler(channel.alloc());
    handler.setHandshakeTimeoutMillis(limits.handshake().toMillis());
    channel
        .pipeline()
        .addLast(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelRead(ChannelHandlerContext context, Object bytes) {
                heardAt = System.nanoTime();
                gotBytes = true;
                context.fireChannelRead(bytes);
              }
            },
            handler,
            new LengthFieldBasedFrameDecoder(Frame.BYTES_MAX, 0, Integer.BYTES),
            new SimpleChannelInboundHandler<ByteBuf>() {
              @Override
              protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes)
                  throws IOException {
                read(bytes.nioBuffer());
              }

              @Override
              public void channelReadComplete(ChannelHandlerContext context) {
                if (unacknowledged > 0) {
                  signal(ACKNOWLEDGE, unacknowledged);
                  unacknowledged = 0;
                }
              }

              @Override
              public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                onError.accept(cause);
                close();
              }
            });
  }

  /// Queues an encoded frame. It has arrived, or is about to, once [#delivered] reaches the result.
  long send(byte[] frame) {
    if (queue.isEmpty() && window.inFlight() == 0) {
      sendingSince = System.nanoTime();
    }
    queue.add(ByteBuffer.wrap(frame));
    queuedBytes += frame.length;
    partBytesEver += isSplit(frame.length) ? frame.length : 0;
    write();
    return partBytesEver;
  }

  private static boolean isSplit(int frameBytes) {
    return frameBytes > Window.PART_BYTES_MAX;
  }

  private void write() {
    long now = System.nanoTime();
    for (ByteBuffer frame = queue.peek(); frame != null; frame = queue.peek()) {
      boolean split = isSplit(frame.limit());
      if (split && !window.isOpen(now)) {
        break;
      }
      int bytes = split ? Math.min(window.partBytes(), frame.remaining()) : frame.remaining();
      ByteBuf data = Unpooled.wrappedBuffer(frame.slice(frame.position(), bytes));
      if (split) {
        window.sent(bytes, now);
        data = Unpooled.wrappedBuffer(header(PART, frame.limit(), bytes), data);
      }
      var _ = channel.write(data);
      queuedBytes -= bytes;
      if (!frame.position(frame.position() + bytes).hasRemaining()) {
        queue.remove();
      }
    }
    flushSoon();
  }

  /// The frames of one turn of the event loop share a TLS record and a system call.
  private void flushSoon() {
    if (!flushing) {
      flushing = true;
      channel
          .eventLoop()
          .execute(() -> {
            flushing = false;
            channel.flush();
          });
    }
  }

  private static ByteBuf header(int type, int number, int bodyBytes) {
    return Unpooled.wrappedBuffer(
        Frame.putHeader(ByteBuffer.allocate(Frame.HEADER_BYTES), type, number, bodyBytes).flip());
  }

  private void signal(int type, int number) {
    var _ = channel.writeAndFlush(header(type, number, 0));
  }

  /// Takes one frame, with its length.
  void read(ByteBuffer frame) throws IOException {
    gotFrame = true;
    ByteBuffer body = frame.slice();
    int type = Frame.readType(body);
    int number = body.getInt();
    switch (type) {
      case PART -> assemble(number, body);
      case ACKNOWLEDGE -> {
        window.acknowledge(number, System.nanoTime());
        gotAcknowledgment = true;
        write();
      }
      case WAIT -> askedToWait = true;
      default -> receiver.accept(Frame.decode(frame));
    }
  }

  private void assemble(int frameBytes, ByteBuffer part) throws IOException {
    ByteBuffer frame = assembly;
    if (frame == null && frameBytes > 0 && frameBytes <= Frame.BYTES_MAX) {
      frame = ByteBuffer.allocate(frameBytes);
      assemblingSince = System.nanoTime();
    }
    if (frame == null || frame.limit() != frameBytes || frame.remaining() < part.remaining()) {
      throw new IOException("a part does not fit its frame");
    }
    gotPart = true;
    unacknowledged += part.remaining();
    assembly = frame.put(part).hasRemaining() ? frame : null;
    if (assembly == null) {
      receiver.accept(Frame.decode(frame.flip()));
    }
  }

  /// Returns the progress since the last call. If only a piece of a frame has arrived, it tells the
  /// peer, which has no other way to know.
  Progress sweep(long now) {
    boolean trickles = gotBytes && !gotFrame;
    if (trickles) {
      askToWait();
    }
    boolean sends = window.inFlight() > 0 && now - sendingSince > SLOW_NANOS;
    boolean assembles = assembly != null && now - assemblingSince > SLOW_NANOS;
    Progress progress =
        new Progress(
            trickles || gotPart || askedToWait,
            (sends && (gotAcknowledgment || askedToWait)) || (assembles && gotBytes));
    gotBytes = false;
    gotFrame = false;
    gotPart = false;
    gotAcknowledgment = false;
    askedToWait = false;
    return progress;
  }

  /// Restarts the time limits of the peer's requests.
  void askToWait() {
    signal(WAIT, 0);
  }

  /// Returns the bytes of parts that the peer has acknowledged.
  long delivered() {
    return window.acknowledged();
  }

  /// Returns roughly the bytes that the operating system has not taken yet.
  long backlog() {
    return queuedBytes + (channel.isActive() ? channel.bytesBeforeWritable() : 0);
  }

  long heardAt() {
    return heardAt;
  }

  void close() {
    queue.clear();
    var _ = channel.close();
  }
}
