package dev.varve.server.socket;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import java.util.concurrent.ThreadFactory;

/// Creates the listeners' threads in a way that Netty 4.1 also knows. An application's dependency
/// management may select that version, as Spring Boot 3 does.
public final class EventLoops {
  private EventLoops() {}

  /// Returns a group for NIO channels.
  @SuppressWarnings("deprecation")
  public static EventLoopGroup create(int count, ThreadFactory threads) {
    return new NioEventLoopGroup(count, threads);
  }
}
