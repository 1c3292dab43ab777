package dev.varve.server.redis.session;

import dev.varve.server.command.Errors;
import dev.varve.server.writepath.CommitFailure;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sends a [ReplyStream] to a session. An output that is not ready keeps the reply's place in the
/// session's queue, so that no message gets between its pages. Worker threads read the pages.
///
/// @threads the shard's thread, except [#settled] and [#pageWritten]
final class Streaming {
  private static final int PAGES_IN_FLIGHT = 2;

  final Output place;
  private final ClientSession session;
  private final ReplyStream stream;
  private final AtomicInteger inFlight = new AtomicInteger();
  private volatile boolean committed;
  private volatile @Nullable CommitFailure failure;
  private boolean started;
  private @Nullable CompletableFuture<Output> reading;

  Streaming(ClientSession session, ReplyStream stream, Output place) {
    this.session = session;
    this.stream = stream;
    this.place = place;
  }

  /// Reports the outcome of the writes that the snapshot shows.
  void settled(@Nullable CommitFailure outcome) {
    failure = outcome;
    committed = true;
  }

  void pageWritten() {
    inFlight.decrementAndGet();
  }

  /// Sends the page that has been read, has the next one read if it may be in flight, and returns
  /// whether the reply is complete. All earlier output must have been sent.
  boolean advance(Consumer<Output> sender) {
    CommitFailure failed = committed ? failure : null;
    if (failed != null) {
      place.replies().add(Errors.reply(failed));
      return true;
    }
    if (reading != null && reading.isDone()) {
      CompletableFuture<Output> read = reading;
      reading = null;
      if (!started && read.isCompletedExceptionally()) {
        place.replies().add(session.service.dispatcher.errorReply(read.exceptionNow()));
        return true;
      }
      started = true;
      inFlight.incrementAndGet();
      sender.accept(read.join());
      if (stream.hasEnded()) {
        return true;
      }
    }
    if (reading == null && committed && inFlight.get() < PAGES_IN_FLIGHT) {
      boolean first = !started;
      reading = CompletableFuture.supplyAsync(() -> readPage(first), session.service.readWorkers);
      var _ = reading.whenComplete((_, _) -> session.schedule());
    }
    return false;
  }

  private Output readPage(boolean first) {
    Output page = new Output(null, Output.OnFailure.KEEP, place.resp3());
    page.streaming = this;
    page.opens = first ? stream.listing() : null;
    page.replies().addAll(stream.nextPage());
    page.bytes = stream.pageSize();
    return page;
  }

  void close() {
    if (reading == null) {
      stream.close();
    } else {
      var _ = reading.whenComplete((_, _) -> stream.close());
    }
  }
}
