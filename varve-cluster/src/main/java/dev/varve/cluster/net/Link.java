package dev.varve.cluster.net;

import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.google.protobuf.Any;
import com.google.protobuf.Message;
import dev.varve.server.reply.Packet;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// One outgoing connection and its unanswered requests. No request leaves before the peer has said
/// which cluster it belongs to. A broken link is replaced, not reopened.
///
/// @threads the event loop only, except [#isUp] and [#refusal]
final class Link {
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final int BACKLOG_BYTES_MAX = 32 << 20;

  private static final class Pending {
    final long limitNanos;
    final CompletableFuture<Message> response;

    /// When the request was made, or last came closer to its answer.
    long since = System.nanoTime();

    byte @Nullable [] unsent;

    /// See [Connection#send].
    long end;

    Pending(byte[] frame, Duration limit, CompletableFuture<Message> response) {
      this.unsent = frame;
      this.limitNanos = limit.toNanos();
      this.response = response;
    }
  }

  private final Lane lane;
  private final Identity identity;
  private final TimeLimits limits;
  private final Map<Integer, Pending> pending = new LinkedHashMap<>();
  private final long createdAt = System.nanoTime();
  private @Nullable Connection connection;
  private @Nullable Throwable failure;
  private @Nullable Hello peer;
  private boolean greeting;
  private long greetedAt;
  private long deliveredAtSweep;

  /// The id of the oldest request that was answered since the last sweep.
  private @Nullable Integer answered;

  private volatile Identity.@Nullable Refusal refusal;
  private volatile boolean up;

  Link(Lane lane, Identity identity, TimeLimits limits) {
    this.lane = lane;
    this.identity = identity;
    this.limits = limits;
  }

  /// Returns this link, which counts as up like the one that it replaces until it fails.
  Link succeeding(Link replaced) {
    up = replaced.isUp();
    return this;
  }

  void close() {
    fail(new IOException("the connection was closed"));
  }

  void connect(EventLoop loop, SslContext tls, InetSocketAddress address) {
    if (address.isUnresolved()) {
      fail(new UnknownHostException("unknown host " + address.getHostString()));
    }
    if (failure != null) {
      return;
    }
    ChannelFuture connecting =
        new Bootstrap()
            .group(loop)
            .channel(NioSocketChannel.class)
            .handler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel created) {
                    connection = new Connection(created, limits, Link.this::receive);
                    connection.open(tls, limits, Link.this::fail);
                  }
                })
            .connect(address);
    var _ = connecting.addListener(_ -> connected(connecting));
  }

  private void connected(ChannelFuture result) {
    if (!result.isSuccess()) {
      fail(result.cause());
      return;
    }
    // A failed handshake closes the channel before it reports its cause there.
    var _ =
        result
            .channel()
            .pipeline()
            .get(SslHandler.class)
            .handshakeFuture()
            .addListener(handshake -> {
              if (handshake.cause() instanceof SSLException cause
                  && !(cause instanceof SslHandshakeTimeoutException)) {
                fail(cause);
              }
            });
    var _ = result.channel().closeFuture().addListener(_ -> close());
    greet();
  }

  private void greet() {
    if (connection != null && failure == null) {
      greeting = true;
      greetedAt = System.nanoTime();
      byte[] hello = identity.own().write(new Packet().flag(lane == Lane.SITE)).toBytes();
      var _ = connection.send(new Frame(0, Requests.wrap(Hello.SERVICE, hello)).encode());
    }
  }

  private void greeted(Message answer) {
    Hello hello =
        answer instanceof Any known
            ? Hello.parse(new Packet.Reader(known.getValue().toByteArray()))
            : Hello.MISSING;
    if (lane != Lane.SITE) {
      identity.learnFrom(hello);
    }
    greeting = false;
    peer = hello;
    var _ = check(hello);
    List.copyOf(pending.keySet()).forEach(this::transmit);
  }

  private Identity.@Nullable Refusal check(Hello hello) {
    Identity.Refusal found =
        lane == Lane.SITE ? Identity.checkProtocol(hello) : identity.check(hello, false);
    refusal = found;
    return found;
  }

  void send(int id, byte[] frame, Duration limit, CompletableFuture<Message> response) {
    if (failure != null) {
      response.completeExceptionally(failure);
      return;
    }
    pending.put(id, new Pending(frame, limit, response));
    transmit(id);
  }

  private void transmit(int id) {
    Pending request = pending.get(id);
    if (request == null || request.unsent == null || connection == null || peer == null) {
      return;
    }
    Identity.Refusal refused = check(peer);
    if (refused != null) {
      pending.remove(id);
      request.response.completeExceptionally(new IOException("it " + refused.reason()));
      if (!greeting && System.nanoTime() - greetedAt > RETRY_NANOS) {
        greet(); // Either node may have learned its cluster since.
      }
    } else if (lane != Lane.LOG && connection.backlog() > BACKLOG_BYTES_MAX) {
      // JRaft limits its appends itself, and would answer a rejection by sending them all again.
      pending.remove(id);
      request.response.completeExceptionally(new IOException("the peer reads too slowly"));
    } else {
      byte[] frame = request.unsent;
      request.unsent = null;
      request.end = connection.send(frame);
    }
  }

  private void receive(Frame frame) {
    if (greeting && frame.id() == 0) {
      greeted(frame.message());
      return;
    }
    up = true;
    Pending request = pending.remove(frame.id());
    if (request != null) {
      answered = answered == null || frame.id() - answered < 0 ? frame.id() : answered;
      request.response.complete(frame.message());
    }
  }

  /// Returns whether the peer is a member and has answered, and no request has failed since.
  boolean isUp() {
    return up && refusal == null;
  }

  Identity.@Nullable Refusal refusal() {
    return refusal;
  }

  /// Fails overdue requests, and returns whether a slow transfer has advanced.
  boolean sweep(long now) {
    boolean slow = false;
    if (connection != null && failure == null) {
      Connection.Progress progress = connection.sweep(now);
      slow = progress.slow();
      if (lane != Lane.CONTROL) {
        extend(now, progress.answerIsComing(), connection.delivered());
      }
    }
    List<Pending> overdue =
        pending.values().stream().filter(each -> now - each.since > each.limitNanos).toList();
    if (!overdue.isEmpty()) {
      up = false;
      pending.values().removeIf(each -> now - each.since > each.limitNanos);
      overdue.forEach(each -> each.response.completeExceptionally(timeout()));
    }
    if (!overdue.isEmpty() || (greeting && now - greetedAt > limits.silence().toNanos())) {
      failIfSilent(now);
    }
    return slow;
  }

  /// Restarts the limit of each request that has come closer to its answer: its bytes or those
  /// ahead of it were delivered, an earlier request was answered, or an answer is on its way.
  private void extend(long now, boolean answerIsComing, long delivered) {
    pending.forEach((id, request) -> {
      if (answerIsComing
          || (delivered > deliveredAtSweep && request.end > deliveredAtSweep)
          || (answered != null && id - answered > 0)) {
        request.since = now;
      }
    });
    deliveredAtSweep = delivered;
    answered = null;
  }

  /// After a partition, TCP may wait minutes before it retransmits.
  void failIfSilent(long now) {
    Duration limit = greeting && peer == null ? limits.handshake() : limits.silence();
    if (now - heardAt() > limit.toNanos()) {
      fail(timeout());
    }
  }

  private long heardAt() {
    return connection == null ? createdAt : connection.heardAt();
  }

  private static Exception timeout() {
    return new InvokeTimeoutException("no response in time");
  }

  /// Returns whether the link has failed, and another may be opened.
  boolean isSpent(long now) {
    return failure != null && now - heardAt() > RETRY_NANOS;
  }

  private void fail(Throwable cause) {
    if (failure != null) {
      return;
    }
    failure = cause;
    up = false;
    refusal = null;
    if (connection != null) {
      connection.close();
    }
    pending.values().forEach(each -> each.response.completeExceptionally(cause));
    pending.clear();
  }
}
