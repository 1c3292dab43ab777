package dev.varve.server.redis.session;

import dev.varve.server.command.Args;
import dev.varve.server.login.CommandSession;
import dev.varve.server.login.Identity;
import dev.varve.server.reply.Reply;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// A session whose replies complete futures.
final class LocalSession implements CommandSession {
  private static final Reply CLOSED = Reply.error("ERR the session is closed");

  private final Queue<CompletableFuture<Reply>> pending = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean closed = new AtomicBoolean();
  private final @Nullable Identity identity;
  private final ClientSession session;

  LocalSession(RedisService service, InetSocketAddress remote, @Nullable Identity identity) {
    this.identity = identity;
    session =
        service.openWithReserve(
            new Replies(), remote, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
  }

  @Override
  public synchronized CompletableFuture<Reply> execute(Args args) {
    if (args.size() == 0
        || args.word(0).endsWith("subscribe")
        || args.is(0, "monitor")
        || (args.is(0, "client") && args.is(1, "tracking"))
        || (args.is(0, "client") && args.is(1, "reply"))) {
      return CompletableFuture.completedFuture(
          Reply.error("ERR this command needs a Redis connection"));
    }
    CompletableFuture<Reply> reply = new CompletableFuture<>();
    pending.add(reply);
    session.enqueue(new ArrayDeque<>(List.of(args)));
    session.schedule();
    if (closed.get()) {
      close();
    }
    return reply;
  }

  @Override
  public void close() {
    if (!closed.getAndSet(true)) {
      session.disconnected();
    }
    while (!pending.isEmpty()) {
      answer(CLOSED);
    }
  }

  private void answer(Reply reply) {
    CompletableFuture<Reply> oldest = pending.poll();
    if (oldest != null) {
      oldest.complete(closed.get() ? CLOSED : reply);
    }
  }

  /// Completes the futures in order.
  private final class Replies implements Transport {
    @Override
    public void send(Output output) {
      // Another client may redirect its invalidations here.
      output.replies().stream()
          .filter(reply -> !(reply instanceof Reply.Push))
          .forEach(LocalSession.this::answer);
      session.written(output);
      if (output.isLast()) {
        close();
      }
    }

    @Override
    public @Nullable Identity identity() {
      return identity;
    }

    @Override
    public void resumeInput() {}

    @Override
    public void abort() {
      close();
    }
  }
}
