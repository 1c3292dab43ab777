package dev.varve.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Connects to a ROS bridge by WebSocket. A server that accepts one of Foxglove's subprotocols is a
/// Foxglove bridge, and any other is rosbridge.
final class BridgeSource implements Source {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration TICK = Duration.ofSeconds(2);

  private final Subscription subscription;
  private final Inbox inbox;
  private final Tally tally;
  private final HttpClient http;

  BridgeSource(Subscription subscription, Inbox inbox, Tally tally) {
    this.subscription = subscription;
    this.inbox = inbox;
    this.tally = tally;

    HttpClient.Builder builder = HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY);
    http =
        (subscription.trusted() == null && subscription.certificate() == null
                ? builder
                : builder.sslContext(Trust.context(subscription)))
            .build();
  }

  @Override
  public void receive(Runnable connected) throws IOException, InterruptedException {
    Frames frames = new Frames();
    WebSocket socket =
        await(
            http.newWebSocketBuilder()
                .connectTimeout(TIMEOUT.dividedBy(3))
                .subprotocols("foxglove.sdk.v1", "foxglove.websocket.v1")
                .buildAsync(subscription.address(), frames));
    try {

      Bridge.Sender sender = text -> await(socket.sendText(text, true));
      Bridge bridge =
          socket.getSubprotocol().isEmpty()
              ? new Rosbridge(subscription, sender, inbox, tally)
              : new Foxglove(subscription, sender, inbox, tally);
      connected.run();
      try {
        run(socket, frames, bridge);
      } finally {
        bridge.close();
      }
    } finally {
      socket.abort();
      frames.close();
    }
  }

  private static void run(WebSocket socket, Frames frames, Bridge bridge)
      throws IOException, InterruptedException {
    long nextTick = System.nanoTime();
    while (true) {
      long now = System.nanoTime();
      if (now - nextTick >= 0) {
        if (now - frames.heardAt > TIMEOUT.toNanos()) {
          throw new IOException("the bridge was silent for " + TIMEOUT.toSeconds() + " seconds");
        }
        nextTick = now + TICK.toNanos();
        bridge.tick();
        await(socket.sendPing(ByteBuffer.allocate(0)));
      }
      Object event = frames.events.poll(nextTick - now, TimeUnit.NANOSECONDS);
      switch (event) {
        case null -> {
          continue;
        }
        case Received(Frame frame, boolean isText) -> {
          try (frame) {
            if (isText) {
              bridge.text(frame);
            } else {
              bridge.binary(frame);
            }
          }
        }
        default -> throw new IOException((Throwable) event);
      }
      frames.heardAt = System.nanoTime();
      socket.request(1);
    }
  }

  private static <T> T await(Future<T> future) throws IOException, InterruptedException {
    try {
      return future.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw new IOException(null, e.getCause());
    } catch (TimeoutException e) {
      throw new IOException("the bridge does not respond", e);
    }
  }

  private record Received(Frame frame, boolean isText) {}

  /// Joins the parts of a frame. After a whole one, the socket is not read until it is handled.
  private final class Frames implements WebSocket.Listener {
    /// Each is a [Received] or the `Throwable` that ended the connection.
    final BlockingQueue<Object> events = new LinkedBlockingQueue<>();

    volatile long heardAt = System.nanoTime();
    private boolean closed;
    private Frame parts = inbox.newFrame();

    @Override
    public @Nullable CompletionStage<?> onText(WebSocket socket, CharSequence text, boolean last) {
      add(socket, ByteBuffer.wrap(text.toString().getBytes(UTF_8)), last, true);
      return null;
    }

    @Override
    public @Nullable CompletionStage<?> onBinary(WebSocket socket, ByteBuffer data, boolean last) {
      add(socket, data, last, false);
      return null;
    }

    /// Counts the messages that the end of the connection has cut off or left unread.
    synchronized void close() {
      closed = true;
      events.add(new Received(parts, false));
      for (Object event : events) {
        if (event instanceof Received(Frame frame, boolean _) && frame.size() > 0) {
          frame.close();
          tally.refused("the connection ended during a message");
        }
      }
    }

    private synchronized void add(WebSocket socket, ByteBuffer part, boolean last, boolean isText) {
      heardAt = System.nanoTime();
      if (closed) {
        return;
      }
      Frame frame;
      try {
        frame = parts.add(part);
      } catch (IOException e) {
        events.add(e);
        return;
      }
      if (!last) {
        socket.request(1);
        return;
      }
      parts = inbox.newFrame();
      if (frame.fits()) {
        events.add(new Received(frame, isText));
      } else {
        inbox.skip(frame.size());
        socket.request(1);
      }
    }

    @Override
    public @Nullable CompletionStage<?> onPong(WebSocket socket, ByteBuffer data) {
      heardAt = System.nanoTime();
      socket.request(1);
      return null;
    }

    @Override
    public @Nullable CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
      events.add(new IOException("the bridge closed the connection with status " + status));
      return null;
    }

    @Override
    public void onError(WebSocket socket, Throwable error) {
      events.add(error);
    }
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
