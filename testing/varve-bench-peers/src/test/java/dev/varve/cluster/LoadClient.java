package dev.varve.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.cluster.group.Waits;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2ChannelDuplexHandler;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2FrameCodec;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2FrameStream;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.util.ReferenceCountUtil;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/// A benchmark client with one connection and one request in flight, for either product.
abstract class LoadClient extends ChannelInboundHandlerAdapter {
  static final int KEYS = 10_000;
  static final byte[] VALUE =
      new Random(1)
          .ints(100, 'a', 'z')
          .mapToObj(Character::toString)
          .collect(Collectors.joining())
          .getBytes(UTF_8);

  final Run run;
  private long sentAt;

  LoadClient(Run run) {
    this.run = run;
  }

  /// The latencies of all clients, which share one thread.
  static final class Run {
    final boolean writes;
    final LongStream.Builder latencies = LongStream.builder();
    private long requests;
    private long errors;

    Run(boolean writes) {
      this.writes = writes;
    }
  }

  /// A throughput and the 99th percentile of its latencies.
  record Result(long perSecond, double p99Millis, long errors) {}

  static Result measure(
      Function<Run, LoadClient> product, int port, int clients, boolean writes, Duration time) {
    Run run = new Run(writes);
    EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    long began = System.nanoTime();
    for (int client = 0; client < clients; client++) {
      var _ =
          new Bootstrap()
              .group(loop)
              .channel(NioSocketChannel.class)
              .handler(product.apply(run))
              .connect(Nodes.HOST, port);
    }
    Waits.pause(time);
    double seconds = (System.nanoTime() - began) / 1e9;
    var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    long[] sorted = run.latencies.build().sorted().toArray();
    return new Result(
        (long) (sorted.length / seconds),
        sorted.length == 0 ? 0 : sorted[(int) (sorted.length * 0.99)] / 1e6,
        run.errors);
  }

  abstract void send(ChannelHandlerContext context, String key);

  @Override
  public void channelActive(ChannelHandlerContext context) {
    sentAt = System.nanoTime();
    send(context, "key" + (KEYS + run.requests++ * 7919 % KEYS));
  }

  void completed(ChannelHandlerContext context, boolean succeeded) {
    if (succeeded) {
      run.latencies.add(System.nanoTime() - sentAt);
    } else {
      run.errors++;
    }
    channelActive(context);
  }

  /// `SET` and `GET`.
  static final class Resp extends LoadClient {
    private static final String VALUE_TEXT = new String(VALUE, UTF_8);
    private final StringBuilder reply = new StringBuilder();

    Resp(Run run) {
      super(run);
    }

    @Override
    void send(ChannelHandlerContext context, String key) {
      String request =
          run.writes
              ? "*3\r\n$3\r\nSET\r\n$8\r\n" + key + "\r\n$100\r\n" + VALUE_TEXT + "\r\n"
              : "*2\r\n$3\r\nGET\r\n$8\r\n" + key + "\r\n";
      var _ = context.writeAndFlush(ByteBufUtil.writeAscii(context.alloc(), request));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      String text = reply.append(((ByteBuf) message).toString(ISO_8859_1)).toString();
      ReferenceCountUtil.release(message);
      if (text.endsWith("\n") && !text.equals("$100\r\n")) {
        reply.setLength(0);
        completed(context, text.startsWith(run.writes ? "+OK" : "$100"));
      }
    }
  }

  /// `Put` and linearizable `Range` of etcd's gRPC interface.
  static final class Etcd extends LoadClient {
    private final Http2FrameCodec codec =
        Http2FrameCodecBuilder.forClient().gracefulShutdownTimeoutMillis(0).build();
    private final Http2ChannelDuplexHandler streams = new Http2ChannelDuplexHandler() {};
    private int received;

    Etcd(Run run) {
      super(run);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      context.pipeline().addFirst("codec", codec).addAfter("codec", "streams", streams);
    }

    @Override
    void send(ChannelHandlerContext context, String key) {
      // The gRPC prefix, then the protobuf fields 1 (key) and 2 (value).
      ByteBuf body =
          context
              .alloc()
              .buffer()
              .writeZero(5)
              .writeByte(0x0a)
              .writeByte(key.length())
              .writeBytes(key.getBytes(UTF_8));
      if (run.writes) {
        body.writeByte(0x12).writeByte(VALUE.length).writeBytes(VALUE);
      }
      body.setInt(1, body.readableBytes() - 5);
      Http2Headers headers =
          new DefaultHttp2Headers()
              .method("POST")
              .scheme("http")
              .authority(Nodes.HOST)
              .path(run.writes ? "/etcdserverpb.KV/Put" : "/etcdserverpb.KV/Range")
              .add("content-type", "application/grpc")
              .add("te", "trailers");
      Http2FrameStream stream = streams.newStream();
      received = 0;
      var _ = context.write(new DefaultHttp2HeadersFrame(headers).stream(stream));
      var _ = context.writeAndFlush(new DefaultHttp2DataFrame(body, true).stream(stream));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      if (message instanceof Http2DataFrame data) {
        received += data.content().readableBytes();
      } else if (message instanceof Http2HeadersFrame trailers && trailers.isEndStream()) {
        completed(
            context,
            trailers.headers().getInt("grpc-status", -1) == 0
                && (run.writes || received > VALUE.length));
      }
      ReferenceCountUtil.release(message);
    }
  }
}
