package dev.varve.server.http;

import dev.varve.kv.UsageException;
import dev.varve.server.auth.Tls;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import dev.varve.server.datatype.Databases;
import dev.varve.server.forward.Tunnels;
import dev.varve.server.login.Clients;
import dev.varve.server.service.Service;
import dev.varve.server.socket.EventLoops;
import dev.varve.sql.monitor.PeriodicTask;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Accepts HTTP connections on an event loop of its own, so that they cannot delay Redis clients.
public final class HttpListener implements AutoCloseable {
  /// The port that the setting `auto` prefers.
  public static final int DEFAULT_PORT = 9090;

  static final int CONNECTIONS_MAX = 128;
  private static final int CONNECTIONS_PER_ADDRESS_MAX = 32;

  private final Routes routes;
  private final EventLoopGroup loop;
  private final ExecutorService workers = Executors.newVirtualThreadPerTaskExecutor();
  private final int port;
  private volatile boolean stopping;

  /// The address of each open connection. Only the event loop uses it.
  private final List<InetAddress> peers = new ArrayList<>();

  /// Binds the configured address, or throws [UsageException].
  ///
  /// @param ownDatabases returns, on the shard's thread, the databases whose keys the metrics count
  public HttpListener(Service service, Clients clients, Supplier<List<Databases>> ownDatabases) {

    routes = new Routes(service, clients, new Health(service, ownDatabases));
    loop =
        EventLoops.create(
            1, service.vitals().watching(new DefaultThreadFactory("varve-http"), () -> stopping));
    var _ =
        loop.scheduleAtFixedRate(
            new PeriodicTask(() -> workers.execute(routes::tick)),
            0,
            History.STEP_SECONDS,
            TimeUnit.SECONDS);
    ServerBootstrap bootstrap =
        new ServerBootstrap()
            .group(loop)
            .channel(NioServerSocketChannel.class)
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel channel) {
                    accept(channel, service);
                  }
                });
    port = bind(bootstrap, service.config());
    service.sql().serve(Tunnels.Kind.HTTP, tunnel -> workers.execute(() -> routes.serve(tunnel)));
  }

  private int bind(ServerBootstrap bootstrap, ServerConfig config) {
    boolean automatic = config.text(Setting.HTTP_PORT).startsWith("auto");
    int wanted =
        config.text(Setting.HTTP_PORT).equals("auto")
                && (config.number(Setting.PORT) != 0 || config.text(Setting.PORT).equals("off"))
            ? DEFAULT_PORT
            : (int) config.number(Setting.HTTP_PORT);
    ChannelFuture bound = bootstrap.bind(config.bindAddress(), wanted).awaitUninterruptibly();
    if (!bound.isSuccess() && automatic) {
      System.getLogger(HttpListener.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "port "
                  + wanted
                  + " is in use, so HTTP takes a free port; set http-port to choose one");
      bound = bootstrap.bind(config.bindAddress(), 0).awaitUninterruptibly();
    }
    if (!bound.isSuccess()) {
      close();
      throw new UsageException(
          "cannot listen on %s:%d: %s; set http-port to another port or to 'off'"
              .formatted(config.text(Setting.BIND), wanted, bound.cause().getMessage()));
    }
    return ((InetSocketAddress) bound.channel().localAddress()).getPort();
  }

  private void accept(SocketChannel channel, Service service) {
    Tls tls = service.admin().tls();
    InetAddress address = channel.remoteAddress().getAddress();
    if (peers.size() >= CONNECTIONS_MAX
        || Collections.frequency(peers, address) >= CONNECTIONS_PER_ADDRESS_MAX) {
      service.refused(channel.remoteAddress(), "the limit of HTTP connections");
      var _ = channel.close();
      return;
    }
    peers.add(address);
    service.stats().httpConnections.incrementAndGet();
    var _ =
        channel
            .closeFuture()
            .addListener(_ -> {
              peers.remove(address);
              service.stats().httpConnections.decrementAndGet();
            });
    if (tls != null) {
      channel.pipeline().addLast(tls.http().newHandler(channel.alloc()));
    }
    channel
        .pipeline()
        .addLast(
            new HttpServerCodec(),
            new BodyLimit(routes),
            new HttpConnection(routes, workers, channel.remoteAddress()));
  }

  public int port() {
    return port;
  }

  @Override
  public void close() {
    stopping = true;
    loop.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly(20, TimeUnit.SECONDS);
    routes.close();
    workers.close();
  }
}
