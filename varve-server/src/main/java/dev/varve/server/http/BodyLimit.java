package dev.varve.server.http;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;

/// Chooses the size limit of each request's body from its headers, so that only a client with a
/// token can make the server hold a large one. Clients of the line protocol have no token, so their
/// bodies share one allowance.
final class BodyLimit extends ChannelDuplexHandler {
  private static final int ANONYMOUS_BYTES = 64 << 10;
  private static final int SIGNED_IN_BYTES = 1 << 20;
  private static final String NAME = "body";

  private final Routes routes;
  private int limit = ANONYMOUS_BYTES;
  private boolean isWrite;
  private boolean discarding;
  private long held;

  BodyLimit(Routes routes) {
    this.routes = routes;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    context.pipeline().addAfter(context.name(), NAME, new HttpObjectAggregator(limit, true));
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof HttpRequest request && !discarding) {
      isWrite = WriteApi.PATHS.contains(request.uri().split("\\?", 2)[0]);
      boolean signedIn = routes.isSignedIn(request.headers().get("Authorization", ""));
      int wanted =
          isWrite ? routes.writes.bodyLimit() : signedIn ? SIGNED_IN_BYTES : ANONYMOUS_BYTES;
      if (wanted != limit) {
        limit = wanted;
        replaceAggregator(context);
      }
    }
    if (isWrite && !discarding && message instanceof HttpContent part && !hold(part)) {
      discarding = true;
      replaceAggregator(context);
      release();
    }
    if (!discarding) {
      context.fireChannelRead(message);
      return;
    }
    ReferenceCountUtil.release(message);
    // Closing earlier could reset the connection before the client has read the response.
    if (message instanceof LastHttpContent) {
      Response busy = Response.text(503, "too many writes are in progress; try again");
      var _ = context.writeAndFlush(busy.encode(false)).addListener(ChannelFutureListener.CLOSE);
    }
  }

  /// Also releases the part of a body that the aggregator has.
  private void replaceAggregator(ChannelHandlerContext context) {
    context.pipeline().replace(NAME, NAME, new HttpObjectAggregator(limit, true));
  }

  /// The aggregator rejects a body over the limit, and keeps none of it.
  private boolean hold(HttpContent part) {
    long bytes = Math.min(part.content().readableBytes(), limit - held);
    held += bytes;
    return routes.writes.hold(bytes) || bytes <= 0;
  }

  private void release() {
    var _ = routes.writes.hold(-held);
    held = 0;
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    if (message instanceof HttpResponse response && response.status().code() >= 200) {
      isWrite = false;
      release();
    }
    var _ = context.write(message, promise);
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    release();
  }
}
