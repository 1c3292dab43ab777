package dev.varve.cluster.net;

import com.alipay.sofa.jraft.entity.PeerId;
import com.google.protobuf.Any;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import dev.varve.kv.UsageException;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A node's connections to its peers, shared by all Raft groups. Outside [Lane#CONTROL], a
/// request's time limit counts only the time without progress.
///
/// One thread completes all responses. JRaft needs that: its read quorum stores the responses of
/// all peers in one field, so concurrent callbacks could count an acknowledgment twice.
///
/// @threads safe
public final class Network implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(Network.class.getName());
  private static final int SWEEP_MILLIS = 50;
  private static final int CONNECTIONS_MAX = 2048;
  private static final int WORKERS_MAX = 64;
  private static final int REFUSALS_LOGGED_MAX = 100;

  /// Answers the calls of one name. It runs on the network's thread and must not block.
  @FunctionalInterface
  public interface Service {
    CompletableFuture<byte[]> answer(byte[] request);
  }

  private record Target(Address peer, Lane lane) {}

  private record Limited(CompletableFuture<?> work, long nanos, long began) {
    void expire() {
      work.completeExceptionally(new TimeoutException());
    }
  }

  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(
          1, new DefaultThreadFactory("varve-peers", true), NioIoHandler.newFactory());
  private final EventLoop loop = loops.next();
  private final ExecutorService workers = BoundedPool.create("varve-peer-worker-", WORKERS_MAX);
  private final Set<Caller> callers = new HashSet<>();
  private final Set<String> loggedRefusals = new HashSet<>();
  private final Map<Target, Link> links = new ConcurrentHashMap<>();
  private final Map<String, Service> services = new ConcurrentHashMap<>();
  private final Map<String, Service> openServices = new ConcurrentHashMap<>();
  private final Set<Limited> limited = ConcurrentHashMap.newKeySet();
  private final AtomicInteger ids = new AtomicInteger();

  /// The current addresses of the replicas whose Raft names hold an earlier one.
  private final Map<String, Address> moved = new ConcurrentHashMap<>();

  /// Links that were replaced, and still wait for their answers.
  private final Set<Link> draining = new HashSet<>();

  private volatile SslContext clientTls;
  private volatile SslContext serverTls;
  private final Identity identity;
  private final TimeLimits limits;
  private final UnaryOperator<Address> route;
  private volatile boolean muted;

  /// When a slow transfer to or from this node last advanced.
  private volatile long slowTransferAt = System.nanoTime();

  /// Creates a network that reaches each peer at the address that `route` returns for it.
  public Network(
      ClusterKey key, Identity identity, TimeLimits limits, UnaryOperator<Address> route) {
    this.clientTls = key.context(false);
    this.serverTls = key.context(true);
    this.identity = identity;
    this.limits = limits;
    this.route = route;
    var _ = loop.scheduleWithFixedDelay(this::trySweep, 0, SWEEP_MILLIS, TimeUnit.MILLISECONDS);
  }

  public TimeLimits limits() {
    return limits;
  }

  /// Opens and accepts connections with another key from now on.
  public void use(ClusterKey key) {
    serverTls = key.context(true);
    clientTls = key.context(false);
  }

  /// Replaces all connections, so that none outlives the key that authenticated it. Requests in
  /// flight have `grace` to finish on the old ones.
  public void renewConnections(Duration grace) {
    loop.execute(() -> {
      List<Link> replaced = List.copyOf(links.values());
      List<Caller> accepted = List.copyOf(callers);
      draining.addAll(replaced);
      links.replaceAll((target, old) -> open(target).succeeding(old));
      var _ =
          loop.schedule(
              () -> {
                replaced.forEach(Link::close);
                replaced.forEach(draining::remove);
                accepted.forEach(Caller::close);
              },
              limits.stretch(grace).toNanos(),
              TimeUnit.NANOSECONDS);
    });
  }

  /// Closes the connections to an address, so that its name is resolved again.
  public void disconnect(Address peer) {
    loop.execute(() ->
        Stream.of(Lane.values())
            .flatMap(lane -> Stream.ofNullable(links.get(new Target(peer, lane))))
            .forEach(Link::close));
  }

  /// Records where a replica is now.
  public void locate(PeerId replica, Address current) {
    if (replica.getEndpoint().equals(current.toEndpoint())) {
      moved.remove(replica.toString());
    } else {
      moved.put(replica.toString(), current);
    }
  }

  /// Returns where a replica was last heard from, or else the address in its Raft name.
  public Address addressOf(PeerId replica) {
    Address current = movedTo(replica.toString());
    return current == null ? Address.of(replica.getEndpoint()) : current;
  }

  /// Returns where the replica with a Raft name is, or null if it is at the address in that name.
  @Nullable Address movedTo(String replica) {
    return moved.get(replica);
  }

  private void trySweep() {
    try {
      sweep();
    } catch (OutOfMemoryError _) {
      // The timer would never run a failed task again, and the heap is usually full only briefly.
    }
  }

  private void sweep() {
    long now = System.nanoTime();
    boolean slow = false;
    for (Link link : links.values()) {
      slow |= link.sweep(now);
    }
    for (Link link : draining) {
      slow |= link.sweep(now);
    }
    for (Caller caller : List.copyOf(callers)) {
      slow |= caller.sweep(now);
    }
    if (slow) {
      slowTransferAt = now;
      List.copyOf(callers).forEach(Caller::askToWait);
    }
    for (Limited each : limited) {
      if (Math.min(now - each.began, now - slowTransferAt) > each.nanos) {
        each.expire();
      }
    }
    links.forEach((target, link) -> {
      if (link.isSpent(now)) {
        discard(target, now);
      }
    });
  }

  /// Only the control lane is never idle, so it also reveals that the others are dead.
  private void discard(Target target, long now) {
    links.remove(target);
    for (Lane lane : target.lane == Lane.CONTROL ? List.of(Lane.values()) : List.<Lane>of()) {
      Link other = links.get(new Target(target.peer, lane));
      if (other != null) {
        other.failIfSilent(now);
      }
    }
  }

  /// Starts serving Raft requests, and the questions of [#ask] through `answers`.
  public void listen(InetSocketAddress address, UnaryOperator<String> answers) {
    Requests requests = new Requests(workers, answers, services, openServices, this::movedTo);
    Caller.Host host =
        new Caller.Host(identity, limits, () -> serverTls, requests, () -> muted, this::logRefusal);
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loops)
            .channel(NioServerSocketChannel.class)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    accept(channel, host);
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

  private void accept(Channel channel, Caller.Host host) {
    if (callers.size() >= CONNECTIONS_MAX) {
      var _ = channel.close();
      return;
    }
    Caller caller = new Caller(host, channel);
    callers.add(caller);
    var _ = channel.closeFuture().addListener(_ -> callers.remove(caller));
  }

  private void logRefusal(String host, String reason) {
    String message = "Refusing a node on " + host + ", which " + reason;
    if (loggedRefusals.size() < REFUSALS_LOGGED_MAX && loggedRefusals.add(message)) {
      LOG.log(System.Logger.Level.WARNING, message);
    }
  }

  /// Sends a text request to a peer.
  public CompletableFuture<String> ask(Address peer, String question, Duration limit) {
    CompletableFuture<Message> response = new CompletableFuture<>();
    send(peer, Lane.CONTROL, StringValue.of(question), limit, response);
    return response.thenApply(message -> ((StringValue) message).getValue());
  }

  /// Serves the calls of a name that members make.
  public void handle(String name, Service service) {
    services.put(name, service);
  }

  /// Serves the calls of a name that nodes of other clusters make.
  public void handleOthers(String name, Service service) {
    openServices.put(name, service);
  }

  /// Calls a service of a peer. The limit is [stretched][TimeLimits#stretch], and the future
  /// completes on the network's thread.
  public CompletableFuture<byte[]> call(
      Address peer, Lane lane, String name, byte[] request, Duration limit) {
    CompletableFuture<Message> response = new CompletableFuture<>();
    try {
      send(peer, lane, Requests.wrap(name, request), limits.stretch(limit), response);
    } catch (RejectedExecutionException e) {
      response.completeExceptionally(e);
    }
    return response.thenApply(message -> {
      if (message instanceof Any result) {
        return result.getValue().toByteArray();
      }
      throw new IllegalStateException(peer + " failed: " + ((StringValue) message).getValue());
    });
  }

  /// Gives local work the time limit of a call: it times out unless it may be waiting for a slow
  /// transfer. Returns `work`.
  public <T> CompletableFuture<T> limit(CompletableFuture<T> work, Duration limit) {
    Limited entry = new Limited(work, limits.stretch(limit).toNanos(), System.nanoTime());
    limited.add(entry);
    var _ = work.whenComplete((_, _) -> limited.remove(entry));
    if (loops.isShuttingDown()) {
      entry.expire();
    }
    return work;
  }

  /// Never blocks, and never completes `response` within the call, since JRaft holds locks.
  void send(
      Address peer,
      Lane lane,
      Message request,
      Duration limit,
      CompletableFuture<Message> response) {
    if (muted) {
      throw new RejectedExecutionException("the node has stopped");
    }
    int id = ids.updateAndGet(last -> last == -1 ? 1 : last + 1); // The hello has id 0.
    byte[] frame = new Frame(id, request).encode();
    Target target = new Target(peer, lane);
    loop.execute(() -> links.computeIfAbsent(target, this::open).send(id, frame, limit, response));
  }

  private Link open(Target target) {
    Link link = new Link(target.lane, identity, limits);
    Address routed = route.apply(target.peer);
    var _ =
        CompletableFuture.supplyAsync(
                () -> new InetSocketAddress(routed.host(), routed.port()), workers)
            .thenAcceptAsync(resolved -> link.connect(loop, clientTls, resolved), loop);
    return link;
  }

  /// Returns whether the peer answered the latest request.
  public boolean reaches(Address peer) {
    Link link = links.get(new Target(peer, Lane.CONTROL));
    return link != null && link.isUp();
  }

  /// Returns why the node at an address is refused until an operator acts, or null. The text
  /// completes a sentence that begins with that node.
  public @Nullable String refusal(Address peer) {
    Link link = links.get(new Target(peer, Lane.CONTROL));
    Identity.Refusal refusal = link == null ? null : link.refusal();
    return refusal != null && refusal.lasting() ? refusal.reason() : null;
  }

  /// Returns whether this node or the peer is still joining, so that neither can tell yet whether
  /// they belong together. That needs no operator.
  public boolean isUndecided(Address peer) {
    Link link = links.get(new Target(peer, Lane.CONTROL));
    Identity.Refusal refusal = link == null ? null : link.refusal();
    return refusal != null && !refusal.lasting();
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
    limited.forEach(Limited::expire);
  }
}
