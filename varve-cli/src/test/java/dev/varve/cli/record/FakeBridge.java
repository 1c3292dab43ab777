package dev.varve.cli.record;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketServerProtocolHandler;
import java.net.InetSocketAddress;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// A WebSocket server whose frames the test writes.
final class FakeBridge implements AutoCloseable {
  private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final BlockingQueue<Channel> connections = new LinkedBlockingQueue<>();
  private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
  private final int port;
  private Channel client;

  /// `subprotocol` is null for rosbridge.
  FakeBridge(String subprotocol) {
    ChannelInitializer<Channel> initializer =
        new ChannelInitializer<>() {
          @Override
          protected void initChannel(Channel channel) {
            channel
                .pipeline()
                .addLast(
                    new HttpServerCodec(),
                    new HttpObjectAggregator(1 << 16),
                    new WebSocketServerProtocolHandler("/", subprotocol),
                    new Handler());
          }
        };
    ServerBootstrap bootstrap =
        new ServerBootstrap()
            .group(loop)
            .channel(NioServerSocketChannel.class)
            .childHandler(initializer);
    Channel listener = bootstrap.bind("127.0.0.1", 0).syncUninterruptibly().channel();
    port = ((InetSocketAddress) listener.localAddress()).getPort();
  }

  private final class Handler extends SimpleChannelInboundHandler<TextWebSocketFrame> {
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof WebSocketServerProtocolHandler.HandshakeComplete) {
        connections.add(context.channel());
      }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, TextWebSocketFrame frame) {
      received.add(frame.text());
    }
  }

  String url() {
    return "ws://127.0.0.1:" + port;
  }

  void accept() throws InterruptedException {
    client = connections.poll(2, TimeUnit.MINUTES);
    assertNotNull(client);
  }

  /// Returns the client's next frame that contains `part`.
  String await(String part) throws InterruptedException {
    while (true) {
      String frame = received.poll(2, TimeUnit.MINUTES);
      assertNotNull(frame, part);
      if (frame.contains(part)) {
        return frame;
      }
    }
  }

  /// Sends JSON that is written with single quotes.
  void send(String json) {
    client.writeAndFlush(new TextWebSocketFrame(json.replace('\'', '"'))).syncUninterruptibly();
  }

  void send(byte[] frame) {
    client
        .writeAndFlush(new BinaryWebSocketFrame(Unpooled.wrappedBuffer(frame)))
        .syncUninterruptibly();
  }

  void disconnect() {
    client.close().syncUninterruptibly();
  }

  @Override
  public void close() {
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
  }
}
