package dev.varve.store.state;

import dev.varve.kv.FeedConsumer;
import dev.varve.kv.UsageException;
import dev.varve.log.LogHistory;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Whom the store remembers of those who follow it. The catalog keeps their positions.
///
/// @threads safe
public final class FeedConsumers {
  /// The start of the consumer name under which a backup directory retains the log.
  public static final String BACKUP_PREFIX = "backups in ";

  private final LogHistory history;
  private final NavigableMap<String, Place> places = new TreeMap<>();

  /** Where a consumer is. */
  private static final class Place {
    final LogHistory.Hold hold;
    boolean taken;

    Place(String name, LogHistory.Hold hold) {
      this.hold = name.startsWith(BACKUP_PREFIX) ? hold.withTimestamps() : hold.withoutLayers();
    }
  }

  public FeedConsumers(LogHistory history, List<FeedConsumer> known) {
    this.history = history;
    for (FeedConsumer consumer : known) {
      places.put(consumer.name(), new Place(consumer.name(), history.resume(consumer.position())));
    }
  }

  /// All of them, by name.
  public synchronized List<FeedConsumer> all() {
    return places.entrySet().stream()
        .map(each -> new FeedConsumer(each.getKey(), each.getValue().hold.position()))
        .toList();
  }

  public synchronized boolean knows(String name) {
    return places.containsKey(name);
  }

  /// Where a feed of this consumer begins, who is made known at `after` unless he is. He has one
  /// feed at a time.
  ///
  /// @throws UsageException when he has one
  /// @throws dev.varve.kv.HistoryGoneException when the log does not reach back so far
  public synchronized long take(String name, long after) {
    @Nullable Place place = places.get(name);
    if (place == null) {
      place = new Place(name, history.hold(after));
      places.put(name, place);
    }
    if (place.taken) {
      throw new UsageException(
          "the consumer '" + name + "' has a feed open already; close that, or take another name");
    }
    place.taken = true;
    return place.hold.position();
  }

  /// Ends a consumer's feed.
  public synchronized void giveBack(String name) {
    @Nullable Place place = places.get(name);
    if (place != null) {
      place.taken = false;
    }
  }

  /// Notes that a consumer has done with every commit up to this one.
  public synchronized void acknowledge(String name, long sequence) {
    @Nullable Place place = places.get(name);
    if (place != null && sequence > place.hold.position()) {
      place.hold.moveTo(sequence);
    }
  }

  /// Forgets a consumer.
  ///
  /// @throws UsageException when there is none of this name, or he has a feed open
  public synchronized void forget(String name) {
    @Nullable Place place = places.get(name);
    if (place == null) {
      throw new UsageException("there is no consumer '" + name + "' to forget");
    }
    if (place.taken) {
      throw new UsageException("the consumer '" + name + "' has a feed open; close that first");
    }
    places.remove(name);
    place.hold.close();
  }
}
