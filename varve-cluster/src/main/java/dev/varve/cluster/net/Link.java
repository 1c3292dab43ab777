package dev.varve.cluster.net;

import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.google.protobuf.Message;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One outgoing connection and its unanswered requests. A broken link is replaced, not reopened.
///
/// @threads the event loop only, except [#isUp]
final class Link {
  private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final long RECONNECT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final int UNSENT_BYTES_MAX = 32 << 20;

  private record Pending(long deadline, CompletableFuture<Message> response) {}

  private final Map<Integer, Pending> pending = new LinkedHashMap<>();
  private final List<ByteBuf> unsent = new ArrayList<>();
  private @Nullable Channel channel;
  private @Nullable Throwable failure;
  private long heardAt = System.nanoTime();
  private long silenceNanosMax = SILENCE_NANOS;
  private volatile boolean up;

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
            .option(
                ChannelOption.WRITE_BUFFER_WATER_MARK,
                new WriteBufferWaterMark(UNSENT_BYTES_MAX, UNSENT_BYTES_MAX))
            .handler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel created) {
                    Frame.receive(created, tls, Link.this::receive, Link.this::fail);
                  }
                })
            .connect(address);
    channel = connecting.channel();
    var _ = connecting.addListener(_ -> connected(connecting));
  }

  private void connected(ChannelFuture result) {
    if (!result.isSuccess()) {
      fail(result.cause());
      return;
    }
    silenceNanosMax = Frame.HANDSHAKE_TIME.toNanos();
    var _ =
        result
            .channel()
            .closeFuture()
            .addListener(_ -> fail(new IOException("the connection was closed")));
    for (ByteBuf frame : List.copyOf(unsent)) {
      var _ = result.channel().writeAndFlush(frame);
    }
    unsent.clear();
  }

  void send(int id, ByteBuf frame, long timeoutMillis, CompletableFuture<Message> response) {
    if (failure != null) {
      response.completeExceptionally(failure);
      return;
    }
    pending.put(
        id,
        new Pending(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis), response));
    if (channel == null || !channel.isActive()) {
      unsent.add(frame);
    } else if (channel.isWritable()) {
      var _ = channel.writeAndFlush(frame);
    } else {
      pending.remove(id);
      response.completeExceptionally(new IOException("the peer reads too slowly"));
    }
  }

  private void receive(Frame frame) {
    heardAt = System.nanoTime();
    silenceNanosMax = SILENCE_NANOS;
    up = true;
    Pending request = pending.remove(frame.id());
    if (request != null) {
      request.response.complete(frame.message());
    }
  }

  /// Returns whether the peer has answered, and no request has failed since.
  boolean isUp() {
    return up;
  }

  /// Fails overdue requests, and returns whether to discard the link.
  boolean expire() {
    long now = System.nanoTime();
    List<Pending> overdue =
        pending.values().stream().filter(each -> now - each.deadline > 0).toList();
    if (!overdue.isEmpty()) {
      up = false;
      pending.values().removeIf(each -> now - each.deadline > 0);
      Exception timeout = new InvokeTimeoutException("no response in time");
      overdue.forEach(each -> each.response.completeExceptionally(timeout));
      if (now - heardAt > silenceNanosMax) {
        fail(timeout); // After a partition, TCP may wait minutes before it retransmits.
      }
    }
    return failure != null && now - heardAt > RECONNECT_NANOS;
  }

  void fail(Throwable cause) {
    if (failure != null) {
      return;
    }
    failure = cause;
    up = false;
    if (channel != null) {
      var _ = channel.close();
    }
    pending.values().forEach(each -> each.response.completeExceptionally(cause));
    pending.clear();
    unsent.clear();
  }
}
