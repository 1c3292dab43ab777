package dev.varve.server.http;

import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import java.net.InetSocketAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Serves one request at a time on a worker. Pipelining, which browsers and Prometheus do not use,
/// closes the connection.
final class HttpConnection extends SimpleChannelInboundHandler<FullHttpRequest> {
  /// The time allowed for each of sending a request, processing it and reading the response.
  private static final int DEADLINE_SECONDS = 40;

  private final Routes routes;
  private final Executor workers;
  private final Peer peer;
  private @Nullable Future<?> deadline;
  private boolean busy;

  HttpConnection(Routes routes, Executor workers, InetSocketAddress remote) {
    this.routes = routes;
    this.workers = workers;
    peer = routes.newPeer(remote);
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    restartDeadline(context);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    restartDeadline(context);
    peer.disconnected();
  }

  private void restartDeadline(ChannelHandlerContext context) {
    if (deadline != null) {
      deadline.cancel(false);
    }
    if (context.channel().isActive()) {
      deadline =
          context.executor().schedule(() -> close(context), DEADLINE_SECONDS, TimeUnit.SECONDS);
    }
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, FullHttpRequest message) {
    if (busy) {
      close(context);
      return;
    }
    busy = true;
    restartDeadline(context);
    if (message.decoderResult().isFailure()) {
      send(
          context,
          Response.text(400, "the request is malformed or its headers are too long"),
          false);
      return;
    }
    Request request =
        Request.of(
            message.method().name(),
            message.uri(),
            message.headers(),
            ByteBufUtil.getBytes(message.content()));
    if (deadline != null && Routes.mayTakeLong(request)) {
      deadline.cancel(false);
    }
    boolean keepAlive = HttpUtil.isKeepAlive(message);
    workers.execute(() -> send(context, routes.handle(peer, request), keepAlive));
  }

  private void send(ChannelHandlerContext context, Response response, boolean keepAlive) {
    if (!context.channel().isActive()) {
      return;
    }
    context.executor().execute(() -> restartDeadline(context));
    // Listening before the write ensures that `busy` is cleared before the next request is read.
    var written =
        context
            .newPromise()
            .addListener(
                result -> {
                  if (keepAlive && result.isSuccess()) {
                    busy = false;
                    restartDeadline(context);
                  } else {
                    close(context);
                  }
                });
    var _ = context.writeAndFlush(response.encode(keepAlive), written);
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    context.channel().config().setAutoRead(context.channel().isWritable());
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    close(context);
  }

  private static void close(ChannelHandlerContext context) {
    var _ = context.close();
  }
}
