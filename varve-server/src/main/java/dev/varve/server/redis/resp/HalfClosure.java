package dev.varve.server.redis.resp;

import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;

/// Keeps a Unix socket open for replies after the client has ended its output. Netty applies
/// `ALLOW_HALF_CLOSURE` only to TCP, so this hides the end of the stream from its read loop and
/// reports it as that option would.
@SuppressWarnings("deprecation")
final class HalfClosure implements RecvByteBufAllocator {
  private final DuplexChannel channel;

  HalfClosure(DuplexChannel channel) {
    this.channel = channel;
  }

  @Override
  public Handle newHandle() {
    return new DelegatingHandle(
        new AdaptiveRecvByteBufAllocator().maxMessagesPerRead(16).newHandle()) {
      @Override
      public void lastBytesRead(int bytes) {
        super.lastBytesRead(Math.max(0, bytes));
        if (bytes < 0) {
          var _ = channel.shutdownInput();
          channel.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        }
      }
    };
  }
}
