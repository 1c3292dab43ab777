package dev.varve.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.FeedConsumer;
import dev.varve.kv.FeedOptions;
import dev.varve.kv.History;
import dev.varve.kv.History.OpenFork;
import dev.varve.kv.HistoryGoneException;
import dev.varve.kv.StoreIoException;
import dev.varve.store.commit.StoreCore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Keeps a consumer that may have followed another history from opening a feed. A restored store
/// reuses sequence numbers, so such a consumer would skip commits, and keep some that were lost.
///
/// @threads safe
final class ForkCheck {
  private static final int SNAPSHOTS_MAX = 256;

  private final StoreCore store;

  /// The latest numbers that snapshots have reported. They are known to be of this history.
  private final SequencedSet<Long> reported = new LinkedHashSet<>();

  ForkCheck(StoreCore store) {
    this.store = store;
  }

  /// Notes that a caller has got the number of a snapshot.
  void noteSnapshot(long sequence) {
    if (store.history().current().openFork() != null) {
      synchronized (reported) {
        reported.addLast(sequence);
        if (reported.size() > SNAPSHOTS_MAX) {
          reported.removeFirst();
        }
      }
    }
  }

  private boolean isOfSnapshot(long sequence) {
    synchronized (reported) {
      return reported.contains(sequence);
    }
  }

  /// Throws unless a feed is known to continue this history. A bookmark has been checked before.
  void require(FeedOptions options) {
    History history = store.history().current();
    OpenFork fork = history.openFork();
    if (fork == null || options.seen() != null) {
      return;
    }
    String name = options.consumer();
    FeedConsumer known = find(name);
    if (known != null) {
      if (!isOwn(known, history, fork)) {
        throw rejection(
            fork,
            "the consumer '"
                + name
                + "' may have seen later commits of the original. Forget it, and rebuild");
      }
      return;
    }
    // A name that is unknown here may have been registered in the original after the fork.
    long after =
        options.after() == FeedOptions.NOW && name != null
            ? store.moments().visibleThrough()
            : options.after();
    if (after > fork.after() && !isOfSnapshot(after)) {
      throw rejection(
          fork,
          options.after() == FeedOptions.NOW
              ? "the consumer '"
                  + name
                  + "' may have followed the original, and would skip the commits since. Rebuild"
              : "commit " + after + " may be one of the original. Rebuild");
    }
  }

  /// An inherited position is never after the fork.
  private static boolean isOwn(FeedConsumer consumer, History history, OpenFork fork) {
    return consumer.position() > history.forkedAfter()
        || fork.consumers().contains(hash(consumer.name()));
  }

  private @Nullable FeedConsumer find(@Nullable String name) {
    return store.consumers().all().stream()
        .filter(each -> each.name().equals(name))
        .findAny()
        .orElse(null);
  }

  private HistoryGoneException rejection(OpenFork fork, String reason) {
    return new HistoryGoneException(
        "this store was restored or copied, and has another history after commit "
            + fork.after()
            + ": "
            + reason
            + " from a snapshot and the commits after it, or resume from a bookmark. Once no"
            + " consumer has state from the original's later commits, run varve consumers"
            + " confirm-fork (Store.confirmFork)",
        store.moments().visibleThrough());
  }

  /// Records that a consumer follows this history, before it is registered or resumes.
  synchronized void admit(String name, long after) {
    History history = store.history().current();
    OpenFork fork = history.openFork();
    FeedConsumer known = find(name);
    if (fork == null
        || isOwn(known == null ? new FeedConsumer(name, after) : known, history, fork)) {
      return;
    }
    List<Long> consumers = new ArrayList<>(fork.consumers());
    consumers.add(hash(name));
    save(new OpenFork(fork.after(), consumers));
  }

  /// See [dev.varve.kv.Store#confirmFork].
  synchronized void confirm() {
    if (store.history().current().openFork() != null) {
      save(null);
    }
  }

  private void save(@Nullable OpenFork fork) {
    try {
      store.history().setOpenFork(store.fileSystem(), fork);
    } catch (IOException e) {
      throw new StoreIoException("the history in " + store.directory() + " cannot be written", e);
    }
  }

  private static long hash(String name) {
    return UUID.nameUUIDFromBytes(name.getBytes(UTF_8)).getMostSignificantBits();
  }
}
