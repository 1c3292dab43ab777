package dev.varve.server.redis.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.kv.UsageException;
import dev.varve.server.auth.Tls;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import dev.varve.server.redis.session.RedisService;
import dev.varve.server.reply.CommandException;
import dev.varve.server.socket.EventLoops;
import dev.varve.server.socket.KeepAlive;
import dev.varve.server.socket.SocketListener;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.DuplexChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Accepts Redis connections.
public final class RespListener implements AutoCloseable {
  private static final int DRAIN_SECONDS = 5;

  private final RedisService service;
  private final EventLoopGroup loops;
  private final ChannelGroup connections = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE);
  private @Nullable Channel listener;
  private @Nullable SocketListener socket;
  private volatile boolean stopping;

  /// Binds the configured address and socket, or throws [UsageException].
  public RespListener(RedisService service) {
    this.service = service;
    ServerConfig config = service.config();

    int threads = Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 8);
    loops =
        EventLoops.create(
            threads,
            service
                .server
                .vitals()
                .watching(new DefaultThreadFactory("varve-resp"), () -> stopping));
    try {
      if (!config.text(Setting.PORT).equals("off")) {
        listen(config);
      }
      Path file = config.path(Setting.SOCKET);
      if (file != null) {
        socket =
            new SocketListener(file, (int) config.number(Setting.SOCKET_MODE), port(), this::adopt);
        service.server.vitals().watch("varve-socket", socket::hasCrashed);
      }
    } catch (RuntimeException e) {
      stopLoops();
      throw e;
    }
  }

  private void listen(ServerConfig config) {
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loops)
            .channel(NioServerSocketChannel.class)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel channel) {
                    KeepAlive.after(service.config().number(Setting.TCP_KEEPALIVE))
                        .applyTo((option, value) ->
                            channel.config().setOption(NioChannelOption.of(option), value));
                    accept(
                        channel,
                        channel.remoteAddress(),
                        channel.localAddress(),
                        service.server.admin().tls());
                  }
                })
            .bind(config.bindAddress(), (int) config.number(Setting.PORT))
            .awaitUninterruptibly();
    listener = bound.channel();
    if (!bound.isSuccess()) {
      throw new UsageException(
          "cannot listen on %s:%s: %s; choose another port or bind address"
              .formatted(
                  config.text(Setting.BIND),
                  config.text(Setting.PORT),
                  bound.cause().getMessage()));
    }
  }

  /// Hands a connection of the Unix socket to an event loop. It is never encrypted.
  private void adopt(java.nio.channels.SocketChannel connection, InetSocketAddress address) {
    NioDomainSocketChannel channel = new NioDomainSocketChannel(connection);
    channel.config().setRecvByteBufAllocator(new HalfClosure(channel));
    channel
        .pipeline()
        .addLast(
            new ChannelInitializer<DuplexChannel>() {
              @Override
              protected void initChannel(DuplexChannel registered) {
                accept(registered, address, address, null);
              }
            });
    var _ = loops.register(channel);
  }

  private void accept(
      DuplexChannel channel, InetSocketAddress remote, InetSocketAddress local, @Nullable Tls tls) {
    connections.add(channel);
    if (tls != null) {
      channel.pipeline().addLast(tls.clients().newHandler(channel.alloc()));
    }
    try {
      channel.pipeline().addLast(new Connection(service, channel, remote, local));
    } catch (CommandException full) {
      if (tls == null) {
        var _ =
            channel.writeAndFlush(
                Unpooled.copiedBuffer("-" + full.getMessage() + "\r\n", ISO_8859_1));
      }
      var _ = channel.close();
    }
  }

  /// Returns the TCP port, or 0 if it is off.
  public int port() {
    return listener == null ? 0 : ((InetSocketAddress) listener.localAddress()).getPort();
  }

  /// Returns the path of the Unix socket, if there is one.
  public Optional<Path> socket() {
    return Optional.ofNullable(socket).map(SocketListener::file);
  }

  /// Stops accepting, gives clients a few seconds to read their replies, and disconnects them.
  /// Every wait has a limit, because a dead event loop completes nothing.
  @Override
  public void close() {
    if (socket != null) {
      socket.close();
    }
    if (listener != null) {
      listener.close().awaitUninterruptibly(DRAIN_SECONDS, TimeUnit.SECONDS);
    }
    service.drain();
    connections.newCloseFuture().awaitUninterruptibly(DRAIN_SECONDS, TimeUnit.SECONDS);
    connections.close().awaitUninterruptibly(DRAIN_SECONDS, TimeUnit.SECONDS);
    stopLoops();
  }

  private void stopLoops() {
    stopping = true;
    loops
        .shutdownGracefully(0, DRAIN_SECONDS, TimeUnit.SECONDS)
        .awaitUninterruptibly(4 * DRAIN_SECONDS, TimeUnit.SECONDS);
  }
}
