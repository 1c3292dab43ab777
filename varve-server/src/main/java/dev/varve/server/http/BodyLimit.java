package dev.varve.server.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpRequest;

/// Chooses the size limit of each request's body from its headers, so that only a client with a
/// token can make the server hold a large one.
final class BodyLimit extends ChannelInboundHandlerAdapter {
  private static final int ANONYMOUS_BYTES = 64 << 10;
  private static final int SIGNED_IN_BYTES = 1 << 20;
  private static final String NAME = "body";

  private final Routes routes;
  private int limit = ANONYMOUS_BYTES;

  BodyLimit(Routes routes) {
    this.routes = routes;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    context.pipeline().addAfter(context.name(), NAME, new HttpObjectAggregator(limit, true));
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof HttpRequest request) {
      boolean signedIn = routes.isSignedIn(request.headers().get("Authorization", ""));
      int wanted = signedIn ? SIGNED_IN_BYTES : ANONYMOUS_BYTES;
      if (wanted != limit) {
        limit = wanted;
        context.pipeline().replace(NAME, NAME, new HttpObjectAggregator(limit, true));
      }
    }
    context.fireChannelRead(message);
  }
}
