package dev.varve.server.session;

import dev.varve.server.reply.Reply;
import dev.varve.server.shard.CommitFailure;
import dev.varve.server.wire.ReplyEncoder;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sends a [ReplyStream] to a session. An output that is not ready keeps the reply's place in the
/// session's queue, so that no message gets between its pages.
///
/// @threads the shard's thread, except [#pageWritten]
final class Streaming {
  private static final int PAGES_IN_FLIGHT = 2;

  final Output place;
  private final ReplyStream stream;
  private final AtomicInteger inFlight = new AtomicInteger();
  private volatile boolean committed;
  private volatile @Nullable CommitFailure failure;
  private boolean started;

  Streaming(ReplyStream stream, Output place) {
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

  /// Sends as many pages as may be in flight, and returns whether the reply is complete. All
  /// earlier output must have been sent.
  boolean advance(Consumer<Output> sender) {
    CommitFailure failed = committed ? failure : null;
    if (failed != null) {
      place.replies().add(Errors.reply(failed));
      return true;
    }
    for (int i = 0; i < PAGES_IN_FLIGHT && committed && inFlight.get() < PAGES_IN_FLIGHT; i++) {
      Output page = new Output(null, Output.OnFailure.KEEP, place.resp3());
      page.streaming = this;
      page.opens = started ? null : stream.listing();
      started = true;
      page.replies().addAll(stream.nextPage());
      page.bytes = ReplyEncoder.size(new Reply.Sequence(page.replies()));
      inFlight.incrementAndGet();
      sender.accept(page);
      if (stream.hasEnded()) {
        return true;
      }
    }
    return false;
  }

  void close() {
    stream.close();
  }
}
