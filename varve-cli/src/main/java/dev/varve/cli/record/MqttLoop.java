package dev.varve.cli.record;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// The MQTT client's event loop, which stops reading while too many messages are unacknowledged.
///
/// Mosquitto 2.0 sends a whole backlog at once, and so repeats its 65,535 packet identifiers. If
/// the client reads an identifier that it has not acknowledged yet, it disconnects, or with MQTT
/// 3.1.1 can discard the message. A bounded inbox does not prevent that: acknowledgements are tasks
/// of this loop, which reads faster than it runs them.
final class MqttLoop extends MultiThreadIoEventLoopGroup {
  /// The rest of a buffer that has been read adds fewer than 10,000.
  private static final int UNACKNOWLEDGED_MAX = 8192;

  private volatile @Nullable Channel connection;

  /// Only the loop's thread uses it.
  private int unacknowledged;

  private final LargePayloads large;

  MqttLoop(LargePayloads large) {
    super(1, new DefaultThreadFactory("varve-mqtt", true), NioIoHandler.newFactory());
    this.large = large;
  }

  /// The client does not expose its channel, but registers it here.
  @Override
  protected IoEventLoop newChild(Executor executor, IoHandlerFactory handlers, Object... args) {
    return new SingleThreadIoEventLoop(this, executor, handlers) {
      @Override
      public ChannelFuture register(Channel channel) {
        connection = channel;
        channel.pipeline().addFirst(new Installer());
        return super.register(channel);
      }
    };
  }

  /// Waits for the client's decoder, which it adds after any TLS handshake and before its first
  /// packet.
  private final class Installer extends ChannelInboundHandlerAdapter {
    private static final String DECODER = "decoder";

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
      if (context.pipeline().get(DECODER) != null) {
        context.pipeline().addBefore(DECODER, null, large.handler()).remove(this);
      }
      context.fireChannelRead(bytes);
    }
  }

  /// Counts a message on the loop's thread, and returns its acknowledgement for any thread.
  Runnable counted(Runnable acknowledgement) {
    count(1);
    return () -> {
      acknowledgement.run();
      // This follows the task in which the client sends the acknowledgement.
      execute(() -> count(-1));
    };
  }

  private void count(int change) {
    unacknowledged += change;
    Channel channel = connection;
    if (channel != null) {
      channel.config().setAutoRead(unacknowledged < UNACKNOWLEDGED_MAX);
    }
  }
}
