package dev.varve.server.redis.resp;

import dev.varve.server.auth.Tls;
import dev.varve.server.command.Args;
import dev.varve.server.config.Setting;
import dev.varve.server.redis.session.ClientSession;
import dev.varve.server.redis.session.Output;
import dev.varve.server.redis.session.RedisService;
import dev.varve.server.redis.session.Transport;
import dev.varve.server.redis.wire.ReplyEncoder;
import dev.varve.server.redis.wire.RequestParser;
import dev.varve.server.reply.CommandException;
import dev.varve.server.stats.ServerStats;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// Moves requests from a socket to a [ClientSession] and replies back.
///
/// @threads the channel's event loop, except for the methods of [Transport]
final class Connection extends ChannelInboundHandlerAdapter implements Transport {
  private static final System.Logger LOG = System.getLogger(Connection.class.getName());
  private static final int LINGER_SECONDS = 1;
  private static final int UNPARSED_MAX = 2;

  /// Flow control is consulted again after this much input.
  private static final int PARSED_BYTES_MAX = 16 << 10;

  /// The memory of a queued write besides its bytes.
  private static final int WRITE_OVERHEAD = 256;

  private final DuplexChannel channel;
  private final ServerStats stats;
  private final RequestParser parser;
  private final Round round;
  private final ReplyEncoder encoder;
  private final Queue<ByteBuf> unparsed = new ArrayDeque<>(1);
  private final CompressedInput readAhead = new CompressedInput();
  private final Queue<Output> outbox = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean flushScheduled = new AtomicBoolean();
  private final ClientSession session;
  private ChannelFuture lastWrite;
  private long encodedBytes;
  private boolean endOfStream;
  private boolean ignoresInput;

  /// Whether requests must wait for the handshake and the login by the client's certificate.
  private boolean securing;

  /// Whether the current call of [#parse()] has answered requests without the evaluator.
  private boolean answeredReads;

  Connection(
      RedisService service,
      DuplexChannel channel,
      InetSocketAddress remote,
      InetSocketAddress local) {
    this.channel = channel;
    securing = channel.pipeline().get(SslHandler.class) != null;
    this.round = Round.of(service, channel.eventLoop());
    this.encoder = new ReplyEncoder(round.scratch, this::write);
    this.stats = service.stats();
    this.parser = new RequestParser(service.config().number(Setting.MAX_REQUEST));
    this.lastWrite = channel.newSucceededFuture();
    this.session = service.open(this, remote, local);
    channel
        .closeFuture()
        .addListener(_ -> {
          ignoreInput();
          session.disconnected();
        });
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    stats.inputBytes.add(bytes.readableBytes());
    if (readAhead.isEmpty() && unparsed.size() < UNPARSED_MAX) {
      unparsed.add(bytes);
    } else {
      readAhead.add(bytes);
    }
    parse();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof SslHandshakeCompletionEvent done && done.isSuccess() && securing) {
      session.logInByCertificate(
          Tls.user(Tls.client(channel.pipeline().get(SslHandler.class).engine().getSession())),
          () ->
              onEventLoop(() -> {
                securing = false;
                parse();
              }));
    } else if (event instanceof ChannelInputShutdownEvent) {
      endOfStream = true;
      parse();
      if (channel.isOutputShutdown()) {
        abort();
      }
    }
  }

  private void parse() {
    if (ignoresInput) {
      ignoreInput();
      return;
    }
    answeredReads = false;
    try {
      while (!securing && hasInput() && session.acceptsInput()) {
        if (unparsed.isEmpty()) {
          unparsed.add(readAhead.remove());
        }
        parse(unparsed.element());
        if (!unparsed.element().isReadable()) {
          unparsed.remove().release();
        }
      }
    } catch (CommandException malformed) {
      session.logDisconnection(
          "its request is malformed, or exceeds max-request or the limit before a login");
      ignoreInput();
      session.endInput(List.of(malformed.reply()));
      return;
    }
    long buffered = parser.bufferedBytes();
    for (ByteBuf waiting : unparsed) {
      buffered += waiting.capacity();
    }
    session.buffered(buffered);
    session.readAhead(readAhead.heapBytes());
    boolean reads = !hasInput() || session.readsAhead();
    if (reads != channel.config().isAutoRead()) {
      channel.config().setAutoRead(reads);
    }
    if (endOfStream && !hasInput()) {
      session.endInput(List.of());
    } else {
      round.afterTurn(!(answeredReads && session.isIdle()) && session.evaluate());
    }
  }

  private boolean hasInput() {
    return !unparsed.isEmpty() || !readAhead.isEmpty();
  }

  /// Queues the requests at the start of `bytes`; before a login, only the first.
  private void parse(ByteBuf bytes) {
    boolean loggedIn = session.isLoggedIn();
    ByteBuffer input =
        bytes.nioBuffer(bytes.readerIndex(), Math.min(PARSED_BYTES_MAX, bytes.readableBytes()));
    int available = input.remaining();
    Deque<Args> requests = new ArrayDeque<>();
    try {
      while (input.hasRemaining() && (loggedIn || requests.isEmpty())) {
        Args request = parser.next(input, loggedIn);
        if (request != null) {
          requests.add(request);
        }
      }
    } finally {
      bytes.skipBytes(available - input.remaining());
      if (!requests.isEmpty()) {
        session.buffered(0);
        answeredReads |= round.answerReads(session, requests);
      }
      if (!requests.isEmpty()) {
        session.enqueue(requests);
      }
    }
  }

  private void ignoreInput() {
    ignoresInput = true;
    unparsed.forEach(ByteBuf::release);
    unparsed.clear();
    readAhead.clear();
    channel.config().setAutoRead(channel.isActive());
  }

  @Override
  public void send(Output output) {
    outbox.add(output);
    if (!flushScheduled.getAndSet(true) && channel.isOpen()) {
      round.flushSoon(this);
    }
  }

  void flush() {
    flushScheduled.set(false);
    try {
      for (Output output = outbox.poll();
          output != null && channel.isActive();
          output = outbox.poll()) {
        encode(output);
      }
      channel.flush();
    } catch (RuntimeException | OutOfMemoryError e) {
      channel.pipeline().fireExceptionCaught(e);
    }
  }

  private void encode(Output output) {
    encodedBytes = 0;
    output.moveTo(encoder);
    session.encoded(output, encodedBytes);
    lastWrite.addListener(_ -> {
      session.written(output);
      if (output.isLast()) {
        linger();
      }
    });
  }

  private void write(byte[] bytes, int length) {
    stats.outputBytes.add(length);
    encodedBytes += length + WRITE_OVERHEAD;
    lastWrite = channel.write(channel.alloc().ioBuffer(length).writeBytes(bytes, 0, length));
  }

  /// Closes after the client has. Closing with unread input would reset the connection, and the
  /// client could lose the last replies.
  private void linger() {
    ignoreInput();
    if (endOfStream) {
      abort();
    } else {
      onEventLoop(() -> {
        var _ = channel.shutdownOutput();
      });
      var _ = channel.eventLoop().schedule(this::abort, LINGER_SECONDS, TimeUnit.SECONDS);
    }
  }

  @Override
  public boolean takesPages() {
    return true;
  }

  @Override
  public void resumeInput() {
    if (channel.isOpen()) {
      // Unlike an ordinary task, a scheduled one runs only after the next pass over the sockets.
      var _ = channel.eventLoop().schedule((Runnable) this::parse, 0, TimeUnit.NANOSECONDS);
    }
  }

  @Override
  public void abort() {
    onEventLoop(() -> {
      var _ = channel.close();
    });
  }

  private void onEventLoop(Runnable task) {
    if (channel.isOpen()) {
      channel.eventLoop().execute(task);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    boolean network = cause instanceof IOException || cause.getCause() instanceof IOException;
    LOG.log(
        network ? System.Logger.Level.DEBUG : System.Logger.Level.WARNING,
        "Closing a connection after an error",
        cause);
    var _ = channel.close();
  }
}
