package dev.varve.cluster.net;

import com.google.protobuf.Any;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import dev.varve.kv.UsageException;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// A node's connections to its peers, shared by all Raft groups.
///
/// One thread completes all responses. JRaft needs that: its read quorum stores the responses of
/// all peers in one field, so concurrent callbacks could count an acknowledgment twice.
///
/// @threads safe
public final class Network implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(Network.class.getName());
  private static final int SWEEP_MILLIS = 50;
  private static final int CONNECTIONS_MAX = 512;

  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(
          1, new DefaultThreadFactory("varve-peers", true), NioIoHandler.newFactory());
  private final EventLoop loop = loops.next();
  private final ExecutorService workers =
      Executors.newCachedThreadPool(
          Thread.ofPlatform().daemon().name("varve-peer-worker-", 0).factory());
  private final ChannelGroup accepted = new DefaultChannelGroup(loop);
  private final Map<Address, Link> links = new ConcurrentHashMap<>();
  private final Map<String, Function<byte[], CompletableFuture<byte[]>>> services =
      new ConcurrentHashMap<>();
  private final AtomicInteger ids = new AtomicInteger();
  private final SslContext clientTls;
  private final SslContext serverTls;
  private final UnaryOperator<Address> route;
  private volatile boolean muted;

  /// Creates a network that reaches each peer at the address that `route` returns for it.
  public Network(ClusterKey key, UnaryOperator<Address> route) {
    this.clientTls = key.context(false);
    this.serverTls = key.context(true);
    this.route = route;
    var _ =
        loop.scheduleWithFixedDelay(
            () -> links.values().removeIf(Link::expire), 0, SWEEP_MILLIS, TimeUnit.MILLISECONDS);
  }

  /// Starts serving Raft requests, and the questions of [#ask] through `answers`.
  public void listen(InetSocketAddress address, UnaryOperator<String> answers) {
    Requests requests = new Requests(workers, answers, services);
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loops)
            .channel(NioServerSocketChannel.class)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    accept(channel, requests);
                  }
                })
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new UsageException(
          "cannot listen for peers on port "
              + address.getPort()
              + ": "
              + bound.cause().getMessage());
    }
  }

  private void accept(Channel channel, Requests requests) {
    if (accepted.size() >= CONNECTIONS_MAX) {
      var _ = channel.close();
      return;
    }
    accepted.add(channel);
    Frame.receive(
        channel,
        serverTls,
        request ->
            requests.handle(
                request.message(), response -> respond(channel, new Frame(request.id(), response))),
        error -> LOG.log(System.Logger.Level.DEBUG, "A peer's connection failed", error));
  }

  private void respond(Channel channel, Frame response) {
    if (!muted && channel.isActive()) {
      var _ = channel.writeAndFlush(response.encode());
    }
  }

  /// Sends a text request to a peer.
  public CompletableFuture<String> ask(Address peer, String question, Duration timeout) {
    CompletableFuture<Message> response = new CompletableFuture<>();
    send(peer, StringValue.of(question), timeout.toMillis(), response);
    return response.thenApply(message -> ((StringValue) message).getValue());
  }

  /// Serves the calls of a name. `service` runs on the network's thread and must not block.
  public void handle(String name, Function<byte[], CompletableFuture<byte[]>> service) {
    services.put(name, service);
  }

  /// Calls a service of a peer. The future completes on the network's thread.
  public CompletableFuture<byte[]> call(
      Address peer, String name, byte[] request, Duration timeout) {
    CompletableFuture<Message> response = new CompletableFuture<>();
    try {
      send(peer, Requests.wrap(name, request), timeout.toMillis(), response);
    } catch (RejectedExecutionException e) {
      response.completeExceptionally(e);
    }
    return response.thenApply(
        message -> {
          if (message instanceof Any result) {
            return result.getValue().toByteArray();
          }
          throw new IllegalStateException(peer + " failed: " + ((StringValue) message).getValue());
        });
  }

  /// Never blocks, and never completes `response` within the call, since JRaft holds locks.
  void send(
      Address peer, Message request, long timeoutMillis, CompletableFuture<Message> response) {
    if (muted) {
      throw new RejectedExecutionException("the node has stopped");
    }
    int id = ids.incrementAndGet();
    ByteBuf frame = new Frame(id, request).encode();
    loop.execute(
        () -> links.computeIfAbsent(peer, this::open).send(id, frame, timeoutMillis, response));
  }

  private Link open(Address peer) {
    Link link = new Link();
    Address target = route.apply(peer);
    var _ =
        CompletableFuture.supplyAsync(
                () -> new InetSocketAddress(target.host(), target.port()), workers)
            .thenAcceptAsync(resolved -> link.connect(loop, clientTls, resolved), loop);
    return link;
  }

  /// Returns whether the peer answered the latest request.
  public boolean reaches(Address peer) {
    Link link = links.get(peer);
    return link != null && link.isUp();
  }

  /// Stops sending at once. After a storage error, no vote or acknowledgment may leave the node.
  public void mute() {
    muted = true;
  }

  @Override
  public void close() {
    mute();
    var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    workers.shutdown();
  }
}
