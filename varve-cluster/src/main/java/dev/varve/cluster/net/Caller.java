package dev.varve.cluster.net;

import com.google.protobuf.Any;
import com.google.protobuf.Message;
import dev.varve.server.reply.Packet;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslContext;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// One incoming connection. Unless it comes from a member, it reaches only the services that are
/// open to other clusters.
///
/// @threads the event loop only; responses may come from any thread
final class Caller {
  private static final System.Logger LOG = System.getLogger(Caller.class.getName());

  /// What all incoming connections share.
  ///
  /// @param onRefusal receives the host of a refused node, and the reason
  record Host(
      Identity identity,
      TimeLimits limits,
      Supplier<SslContext> tls,
      Requests requests,
      BooleanSupplier muted,
      BiConsumer<String, String> onRefusal) {}

  private final Host host;
  private final Channel channel;
  private final Connection connection;
  private final AtomicInteger openCalls = new AtomicInteger();
  private Hello peer = Hello.MISSING;

  Caller(Host host, Channel channel) {
    this.host = host;
    this.channel = channel;
    connection = new Connection(channel, host.limits, this::receive);
    connection.open(
        host.tls.get(),
        host.limits,
        error -> LOG.log(System.Logger.Level.DEBUG, "A peer's connection failed", error));
  }

  private void receive(Frame frame) {
    Message request = frame.message();
    if (request instanceof Any call && call.getTypeUrl().equals(Hello.SERVICE)) {
      greet(frame.id(), new Packet.Reader(call.getValue().toByteArray()));
      return;
    }
    Identity.Refusal refusal = host.identity.check(peer, true);
    if (refusal != null
        && (peer.protocol() != Identity.PROTOCOL || !host.requests.isOpenToOthers(request))) {
      report(refusal);
      respond(frame.id(), Requests.refuse(request, "the caller " + refusal.reason()));
      return;
    }
    int calls = request instanceof Any ? 1 : 0;
    openCalls.addAndGet(calls);
    host.requests.handle(
        request,
        refusal == null,
        response -> {
          openCalls.addAndGet(-calls);
          respond(frame.id(), response);
        });
  }

  private void greet(int id, Packet.Reader in) {
    boolean fromOtherSite = in.flag();
    peer = Hello.parse(in);
    Identity.Refusal refusal =
        fromOtherSite ? Identity.checkProtocol(peer) : host.identity.check(peer, true);
    if (refusal != null) {
      report(refusal);
    }
    respond(id, Requests.wrap("", host.identity.own().write(new Packet()).toBytes()));
  }

  private void report(Identity.Refusal refusal) {
    if (refusal.lasting() && channel.remoteAddress() instanceof InetSocketAddress remote) {
      host.onRefusal.accept(remote.getHostString(), refusal.reason());
    }
  }

  private void respond(int id, Message response) {
    if (host.muted.getAsBoolean() || !channel.isActive()) {
      return;
    }
    byte[] frame = new Frame(id, response).encode();
    if (channel.eventLoop().inEventLoop()) {
      var _ = connection.send(frame);
    } else if (!channel.eventLoop().isShuttingDown()) {
      channel.eventLoop().execute(() -> connection.send(frame));
    }
  }

  void close() {
    connection.close();
  }

  /// Returns whether a slow transfer has advanced.
  boolean sweep(long now) {
    return connection.sweep(now).slow();
  }

  /// Tells the peer that the answers to its calls may be waiting for a slow transfer.
  void askToWait() {
    if (openCalls.get() > 0 && !host.muted.getAsBoolean()) {
      connection.askToWait();
    }
  }
}
