package dev.varve.store;

import dev.varve.kv.Change;
import dev.varve.kv.ChangeFeed;
import dev.varve.kv.Commit;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.HistoryGoneException;
import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.MutationReader;
import dev.varve.kv.StoreClosedException;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.UsageException;
import dev.varve.log.LogCursor;
import dev.varve.log.LogHistory;
import dev.varve.log.RecordKind;
import dev.varve.log.RecordVisitor;
import dev.varve.store.commit.StoreCore;
import dev.varve.store.state.KeyspaceState;
import dev.varve.store.state.KeyspaceTable;
import dev.varve.store.state.LeakDetector;
import dev.varve.store.state.OwnKeyspaces;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// A feed of an open store's commits, read from its log.
///
/// @threads one at a time; [#close] any
final class StoreFeed implements ChangeFeed {
  /// Which changes are told: those of these keyspaces, all where there are none, and of keys in
  /// this range.
  record Filter(Set<String> keyspaces, KeyRange range) {}

  /** Every so many commits what was read is given up. */
  private static final int HOLD_MASK = 63;

  private final StoreCore store;
  private final Filter filter;
  private final @Nullable String consumer;
  private final LogHistory.Hold hold;
  private final LogCursor cursor;
  private final LeakDetector.Handle handle;

  /** The names of keyspaces by number, as far as the feed has come. */
  private final Map<Integer, String> names = new HashMap<>();

  private final MutationReader reader = new MutationReader();
  private final List<Change> changes = new ArrayList<>();
  private final RecordVisitor take = this::take;
  private volatile boolean closed;

  private StoreFeed(
      OpenStore owner, Filter filter, @Nullable String consumer, LogHistory.Hold hold) {
    this.store = owner.core();
    this.filter = filter;
    this.consumer = consumer;
    this.hold =
        filter.keyspaces.stream().anyMatch(OwnKeyspaces::isOwn) ? hold : hold.withoutLayers();
    this.cursor = store.log().read(hold);
    this.handle =
        store.leaks().track(this, "a change feed", new Release(store, consumer, hold, cursor));
  }

  /** What a feed has of the store. It must not know the feed, which may be forgotten. */
  private record Release(
      StoreCore store, @Nullable String consumer, LogHistory.Hold hold, LogCursor cursor)
      implements Runnable {
    @Override
    public void run() {
      synchronized (cursor) {
        try {
          cursor.close();
        } catch (IOException e) {
          // It was only read from.
        }
      }
      hold.close();
      if (consumer != null) {
        store.consumers().giveBack(consumer);
      }
    }
  }

  /// Opens a feed of what comes behind `after`.
  ///
  /// @param consumer the name of whom the store remembers, and who has a feed from now on, or null
  /// @throws HistoryGoneException when the log does not reach back so far
  static StoreFeed open(OpenStore owner, Filter filter, @Nullable String consumer, long after) {
    StoreCore store = owner.core();
    LogHistory.Hold hold;
    try {
      hold = store.log().history().hold(after);
    } catch (HistoryGoneException e) {
      if (consumer != null) {
        store.consumers().giveBack(consumer);
      }
      throw e;
    }
    StoreFeed feed = new StoreFeed(owner, filter, consumer, hold);
    store.pipeline().lockLanes();
    try {
      for (KeyspaceTable.Dropped dropped : store.keyspaceTable().droppedAfter(0)) {
        feed.names.put(dropped.id(), dropped.name());
      }
      for (KeyspaceState keyspace : store.keyspaceTable().all()) {
        feed.names.put(keyspace.id(), keyspace.name());
      }
    } finally {
      store.pipeline().unlockAll();
    }
    return feed;
  }

  /// Passes the last commit to `open`, and ensures that all later ones log their sorted runs.
  static ChangeFeed fromNow(StoreCore store, LongFunction<ChangeFeed> open) {
    try (LogHistory.Hold _ = store.log().history().resume(store.moments().visibleThrough())) {
      // Waits for a commit that has not seen the hold.
      store.pipeline().lockLanes();
      store.pipeline().unlockAll();
      return open.apply(store.moments().visibleThrough());
    }
  }

  @Override
  public @Nullable Commit next(Duration timeout) {
    long deadline = store.clock().nanos() + timeout.toNanos();
    // What is there by now is looked through, however much of it is left out.
    long there = store.moments().visibleThrough();
    while (true) {
      requireOpen();
      long durable = Math.min(store.log().durableThrough(), store.moments().visibleThrough());
      while (read(durable)) {
        if (!changes.isEmpty()) {
          return new Commit(cursor.position(), changes);
        }
      }
      if (cursor.position() >= there && store.clock().nanos() - deadline >= 0) {
        return null;
      }
      long visible = store.moments().visibleThrough();
      if (cursor.position() < visible) {
        store.log().awaitGroup(visible);
      } else if (!await()) {
        return null;
      }
    }
  }

  /** Waits for a commit, for a while. Answers false when the thread was interrupted. */
  private boolean await() {
    if (store.failure().isFailed()) {
      throw store.pipeline().failed();
    }
    try {
      store.moments().awaitCommit(cursor.position());
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Reads the next commit into `changes`, unless it lies behind `through`. */
  private boolean read(long through) {
    changes.clear();
    try {
      synchronized (cursor) {
        requireOpen();
        boolean read = cursor.next(through, take);
        if (read && (cursor.position() & HOLD_MASK) == 0) {
          hold.moveTo(cursor.position());
        }
        return read;
      }
    } catch (CorruptionException | IOException e) {
      requireOpen();
      if (hold.isCut()) {
        long keptAfter = store.log().history().keptAfter();
        throw new HistoryGoneException(
            "the feed is at commit "
                + cursor.position()
                + " and lags more than 'history-held' allows: the log starts after "
                + keptAfter
                + ". Rebuild from a snapshot and the commits after it",
            keptAfter);
      }
      throw e instanceof CorruptionException damaged
          ? damaged
          : new StoreIoException(
              "the log in " + store.directory() + " cannot be read", (IOException) e);
    }
  }

  private void take(RecordKind kind, long sequence, byte[] array, int offset, int length) {
    if (kind != RecordKind.COMMIT) {
      return;
    }
    reader.reset(array, offset, offset + length);
    while (reader.next()) {
      if (reader.kind() == MutationReader.Kind.CREATE_KEYSPACE) {
        names.put(reader.keyspace(), reader.name());
      }
      String name = names.get(reader.keyspace());
      if (name == null) {
        throw damaged(sequence, "to name an existing keyspace", "keyspace " + reader.keyspace());
      }
      boolean wanted =
          filter.keyspaces.isEmpty() ? !OwnKeyspaces.isOwn(name) : filter.keyspaces.contains(name);
      if (wanted) {
        @Nullable Change change = change(name);
        if (change != null) {
          changes.add(change);
        }
      }
    }
    if (reader.problem() != null) {
      throw damaged(sequence, "to hold mutations", reader.problem());
    }
  }

  private CorruptionException damaged(long sequence, String expected, String found) {
    return new CorruptionException(
        store.directory(), 0, "commit " + sequence + " " + expected, found);
  }

  /** What the reader's mutation says, or null where that is outside the range. */
  private @Nullable Change change(String name) {
    return switch (reader.kind()) {
      case PUT -> {
        byte[] key = reader.key();
        yield filter.range.contains(key) ? new Change.Put(name, key, reader.value()) : null;
      }
      case DELETE -> {
        byte[] key = reader.key();
        yield filter.range.contains(key) ? new Change.Delete(name, key) : null;
      }
      case DELETE_RANGE -> {
        KeyRange both = reader.range().intersect(filter.range);
        yield both.isEmpty() ? null : new Change.DeleteRange(name, both);
      }
      case INGEST -> new Change.Load(name, reader.ingestedEntries());
      case CREATE_KEYSPACE ->
          new Change.CreateKeyspace(name, KeyspaceOptions.parse(reader.optionsText()));
      case DROP_KEYSPACE -> new Change.DropKeyspace(name);
    };
  }

  private void requireOpen() {
    if (closed) {
      throw new StoreClosedException("the change feed is closed; open another one");
    }
    store.pipeline().requireOpen();
  }

  @Override
  public long position() {
    return cursor.position();
  }

  @Override
  public void acknowledge(long sequence) {
    requireOpen();
    if (consumer == null) {
      throw new UsageException(
          "this feed has no registered consumer: open it with FeedOptions.withConsumer, or store"
              + " the position elsewhere");
    }
    if (sequence > cursor.position()) {
      throw new UsageException(
          "the feed is at commit " + cursor.position() + " and has not delivered " + sequence);
    }
    store.consumers().acknowledge(consumer, sequence);
  }

  @Override
  public void close() {
    closed = true;
    handle.close();
  }
}
